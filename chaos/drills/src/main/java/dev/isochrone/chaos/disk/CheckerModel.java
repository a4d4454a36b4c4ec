package dev.isochrone.chaos.disk;

import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.offline.LoggedEntry;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts the log entries and rows that a drill reads from a replica's disk into the model of the
 * checkers, which have their own types for times, versions and rows.
 */
final class CheckerModel {
  private final Map<Integer, String> tableNames = new HashMap<>();
  private final Map<Integer, Boolean> isInAllRegions = new HashMap<>();

  /** A row, and whether every region has all rows of its table. */
  record Row(ReplicaDump.Row row, boolean shared) {}

  CheckerModel(Directory directory) {
    directory
        .tables()
        .values()
        .forEach(table -> {
          tableNames.put(table.id(), table.name().toString());
          isInAllRegions.put(
              table.id(),
              directory.regions().keySet().stream()
                  .allMatch(region -> directory.holdsAll(table, region)));
        });
  }

  /**
   * Converts a log entry of the region with this origin. The entry's writes get consecutive
   * timestamps, beginning with the entry's own. Each write counts as a version, even if it was
   * rejected, because no other write gets its timestamp.
   */
  static PartitionLog.Entry entry(LoggedEntry loggedEntry, int origin) {
    LogEntry entry = loggedEntry.entry();
    return new PartitionLog.Entry(
        loggedEntry.index(),
        loggedEntry.term(),
        time(entry.at()),
        time(entry.end()),
        time(entry.closed()),
        versions(entry, origin),
        hex(loggedEntry.digest()));
  }

  private static List<ObservedVersion> versions(LogEntry entry, int origin) {
    List<ObservedVersion> versions = new ArrayList<>();
    HlcTimestamp at = entry.at();
    for (Command command : entry.commands()) {
      if (command instanceof RowCommand.Write write) {
        int homeEpoch =
            write.mutations().get(0).routedBy().homeEpoch(); // Equal in all mutations of a write.
        versions.add(new ObservedVersion(homeEpoch, time(at), origin));
        at = at.next();
      }
    }
    return versions;
  }

  /**
   * Converts a row with all its versions. A table that is not in the directory was dropped.
   *
   * @throws UncheckedIOException if the row is corrupt, because then there is nothing to compare
   */
  Row row(KeyedRow keyedRow) {
    StoredKey key = keyedRow.key();
    try {
      List<ReplicaDump.StoredVersion> members =
          versions(key, keyedRow.row().record()).stream().map(CheckerModel::member).toList();
      String table = tableNames.getOrDefault(key.tableId(), "table " + key.tableId());
      String text = table + " " + KeyText.format(KeyTuple.decode(key.tuple()));
      return new Row(
          new ReplicaDump.Row(text, members), isInAllRegions.getOrDefault(key.tableId(), false));
    } catch (FormatException e) {
      throw new UncheckedIOException(new IOException("corrupt row in table " + key.tableId(), e));
    }
  }

  private static Collection<RowVersion> versions(StoredKey key, Bytes record)
      throws FormatException {
    return RecordCodec.isSiblings(record)
        ? SiblingCodec.decode(key, record).versions().values()
        : List.of(RecordCodec.decode(key, record));
  }

  private static ReplicaDump.StoredVersion member(RowVersion row) {
    SortedMap<String, String> metadata = new TreeMap<>();
    metadata.put("schema", Integer.toString(row.writtenBy().schemaVersion()));
    metadata.put("policy", Integer.toString(row.writtenBy().policyVersion()));
    if (row.cause().cause() != Cause.WRITE) {
      metadata.put("cause", row.cause().cause() + " " + row.cause().id().toHex());
    }
    if (!row.context().isEmpty()) {
      metadata.put("context", row.context().upTo().toString());
    }
    Stamp stamp = row.version().stamp();
    return new ReplicaDump.StoredVersion(
        new ObservedVersion(row.version().homeEpoch(), time(stamp.at()), stamp.origin().number()),
        row.tombstone() ? Optional.empty() : Optional.of(row.payload().toHex()),
        metadata);
  }

  private static HybridTime time(HlcTimestamp at) {
    return new HybridTime(at.millis(), (int) at.logical());
  }

  private static String hex(Digest digest) {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(digest.high()) + hex.toHexDigits(digest.low());
  }
}
