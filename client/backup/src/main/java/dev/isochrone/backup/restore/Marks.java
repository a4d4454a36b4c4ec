package dev.isochrone.backup.restore;

import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The <b>marks</b> of restores in a cluster. A mark is a row that says which saved table is being
 * restored under a name, to which moment, and how many of its files are written. An interrupted
 * restore continues from its marks. Not thread-safe.
 */
final class Marks {
  /** An eventual scan could reach a replica that is far behind, and miss rows of any age. */
  private static final ReadLevel RECENT = ReadLevel.within(Duration.ofSeconds(5));

  private final IsochroneClient client;
  private final Map<Key, RestoreMark> all = new HashMap<>();

  /** Reads the marks from the cluster, and keeps those whose tables exist. */
  Marks(IsochroneClient client, Directory directory) throws RefusedException {
    this.client = client;
    for (RestoreMark mark :
        client.backups().readState(RestoreMark.ALL, row -> row.as(RestoreMark.class))) {
      if (mark.isCurrentIn(directory.tables())) {
        all.put(mark.key(), mark);
      }
    }
  }

  /** Names a saved table in its marks. */
  static String sourceOf(ClusterId cluster, TableSpec saved) {
    return cluster.hex() + "/" + saved.id();
  }

  List<RestoreMark> all() {
    return List.copyOf(all.values());
  }

  /** The stored form of a mark; empty if its restore has not begun. */
  Optional<RestoreMark> find(RestoreMark wanted) {
    return Optional.ofNullable(all.get(wanted.key())).filter(wanted::hasSameRowsAs);
  }

  void save(RestoreMark mark) throws RefusedException, InterruptedException {
    var _ =
        client
            .backups()
            .open(BackupTables.defineState())
            .put(new KeyForm.Typed(mark.key()), Document.from(mark));
    all.put(mark.key(), mark);
  }

  /** Whether any restore has created this table and not finished it. */
  boolean isUnfinished(TableSpec present) {
    return all.values().stream().anyMatch(mark -> !mark.isDone() && mark.isOf(present));
  }

  /**
   * Refuses a table that exists, unless a restore of the same saved table to the same moment has
   * created it. That restore may have been for another residency domain. Each domain has its own
   * mark, so several marks can match.
   *
   * <p>A mark with the table id 0 was saved just before its table was to be created. Another client
   * may have created a table of that name instead, so such a mark accounts only for an empty table.
   * A mark with the table's real id is proof, and is preferred.
   */
  void requireOwn(TableSpec present, RestoreMark wanted) throws BackupException, RefusedException {
    Optional<RestoreMark> found =
        all.values().stream()
            .filter(mark -> mark.isOf(present) && mark.source().equals(wanted.source()))
            .max(Comparator.comparingLong(RestoreMark::tableId));
    if (found.isEmpty() || (found.get().tableId() == 0 && hasRows(present))) {
      throw new BackupException(
          "the table %s exists; drop or rename it, or restore it beside itself with --table and --as"
              .formatted(present.name()));
    } else if (found.get().moment() != wanted.moment()) {
      throw new BackupException(
          "the table %s exists from a restore to another moment; continue that with --at %s, or drop the table"
              .formatted(present.label(), new HlcTimestamp(found.get().moment())));
    }
  }

  private boolean hasRows(TableSpec table) throws RefusedException {
    ReadLevel level =
        table.placement().locality().isHomed() ? RECENT : ReadLevel.of(Consistency.REGION_STRONG);
    try (RowScan scan =
        client
            .table(table.name().toString())
            .scan(ScanRange.ALL, ScanOptions.DEFAULT.withLevel(level).withLimit(1))) {
      return scan.next().isPresent();
    }
  }
}
