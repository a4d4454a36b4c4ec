package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.ConflictState;
import dev.isochrone.chaos.check.FailoverChecker;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.history.VersionedValue;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.UnaryOperator;

/**
 * Reads the final rows of a workload's table in one region, and converts them for the checkers.
 *
 * <p>The checkers compare them with the <b>history</b>, here the record of the clients' operations.
 * The history has each key with the workload's name before it, as in {@code name/key}.
 */
record FinalState(WorkloadContext context, Region region, Table table) {

  /** Reads through a client in this region. */
  static FinalState in(Region region, WorkloadContext context) throws RefusedException {
    return new FinalState(context, region, context.table(region));
  }

  /** Scans all rows in each region that has not left. */
  static List<ReplicaDump> scanAllRegions(WorkloadContext context) throws RefusedException {
    List<ReplicaDump> dumps = new ArrayList<>();
    for (Region region : context.remainingRegions()) {
      dumps.add(in(region, context).scanAll());
    }
    return dumps;
  }

  /** Scans all rows. A row that the scan returns twice stays twice, so that checkers find it. */
  ReplicaDump scanAll() throws RefusedException {
    return new ReplicaDump(
        region.name(),
        scan().stream().map(this::row).sorted(Comparator.comparing(ReplicaDump.Row::key)).toList());
  }

  /** Returns the rows of the region's own copy. */
  List<ScannedRow> scan() throws RefusedException {
    List<ScannedRow> rows = new ArrayList<>();
    ScanOptions options = ScanOptions.DEFAULT.withConsistency(Consistency.EVENTUAL);
    try (RowScan scan = table.scan(ScanRange.ALL, options)) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        rows.add(row.get());
      }
    }
    return rows;
  }

  private ReplicaDump.Row row(ScannedRow row) {
    return new ReplicaDump.Row(
        context.historyKey(KeyText.format(row.key())),
        new ReplicaDump.StoredVersion(
            AnswerConverter.version(row.version()), row.document().map(AnswerConverter::value)));
  }

  /**
   * Reads the rows with these keys, including siblings and deletions, which a scan does not return.
   *
   * @param keys as in the history
   */
  ReplicaDump read(SortedSet<String> keys) throws RefusedException {
    List<ReplicaDump.Row> rows = new ArrayList<>();
    for (String key : keys) {
      List<VersionedValue> cells =
          AnswerConverter.values(table.get(context.tableKey(key), Consistency.REGION_STRONG));
      if (!cells.isEmpty()) {
        rows.add(new ReplicaDump.Row(key, cells.stream().map(FinalState::storedVersion).toList()));
      }
    }
    return new ReplicaDump(region.name(), rows);
  }

  private static ReplicaDump.StoredVersion storedVersion(VersionedValue versionedValue) {
    return new ReplicaDump.StoredVersion(
        versionedValue.version().orElseThrow(), versionedValue.value());
  }

  /** Returns the region's conflict log. */
  List<ConflictState.LossRecord> losses() throws RefusedException {
    return conflicts().stream().map(this::loss).toList();
  }

  /**
   * Returns the conflict log of a table with homes, whose records are the late writes of failed
   * regions.
   *
   * @param historyKey turns a row's key, with the workload's name before it, into the key under
   *     which the history has the operations on that row
   */
  List<FailoverChecker.LateWrite> lateWrites(UnaryOperator<String> historyKey)
      throws RefusedException {
    return conflicts().stream()
        .map(conflict ->
            new FailoverChecker.LateWrite(
                historyKey.apply(context.historyKey(KeyText.format(conflict.key()))),
                AnswerConverter.version(conflict.loser().version()),
                conflict.document().map(AnswerConverter::value)))
        .toList();
  }

  private List<Conflict> conflicts() throws RefusedException {
    List<Conflict> conflicts = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    do {
      ConflictPage page = table.conflicts(from, /* max= */ 0);
      conflicts.addAll(page.conflicts());
      from = page.next();
    } while (!from.isEmpty());
    return conflicts;
  }

  private ConflictState.LossRecord loss(Conflict conflict) {
    return new ConflictState.LossRecord(
        context.historyKey(KeyText.format(conflict.key())),
        AnswerConverter.version(conflict.loser().version()),
        AnswerConverter.version(conflict.winner().version()),
        conflict.withdrawn());
  }
}
