package dev.isochrone.backup.restore;

import com.google.common.collect.Maps;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.ErasureRecord;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All erasures that a restore must respect, whatever its moment, so that it does not bring erased
 * rows back. They come from the table {@code backups.erasures}, both in the backups and in the
 * cluster. It takes about 200 bytes for each erasure. Not thread-safe.
 *
 * <p>A record's key is a digest of the erased key prefix, so the table reveals no keys. Its fields
 * have the time, and an {@code ErasureScope} that names the table and the key columns. Records of
 * release 0.3.0 have only the table's name, and go to {@link NamedErasures}.
 */
final class Erasures {
  /** The cluster from which the backups were taken. */
  private final ClusterId source;

  private final Map<Kind, ErasedPrefixes> byScope = new HashMap<>();
  private final NamedErasures byName;

  /**
   * What a group of erasures has in common.
   *
   * @param homes present only for erasures that follow foreign keys. If their prefixes are unique
   *     only within a residency domain, it lists that domain's homes
   */
  private record Kind(ErasureScope scope, Optional<String> homes) {
    ErasedPrefixes newPrefixes() {
      return new ErasedPrefixes(
          scope.key(), prefix -> scope.keyOf(prefix, homes.orElse("")), homes);
    }
  }

  /** Knows no erasures yet. */
  Erasures(List<Backup> backups, Directory cluster) {
    Backup newest =
        Collections.max(backups, Comparator.comparing(backup -> backup.manifest().readAt()));
    this.source = newest.manifest().source().cluster();
    this.byName = new NamedErasures(newest, cluster);
  }

  void addAll(Backup backup) throws IOException, FormatException {
    for (SavedTable table : backup.manifest().tables().values()) {
      if (table.spec().name().equals(BackupTables.ERASURES)) {
        for (String file : table.lastWithBase().map(Chain::fileNames).orElse(List.of())) {
          for (SavedRows.Row row : backup.archive().readRows(file).rows()) {
            for (Bytes payload : row.payloads()) {
              add(source, KeyTuple.decode(row.key()), DocumentCodec.decode(payload));
            }
          }
        }
      }
    }
  }

  void addAll(IsochroneClient client) throws RefusedException, IOException {
    Optional<Table> records = client.backups().find(BackupTables.ERASURES);
    if (records.isPresent()) {
      try (RowScan scan = records.get().scan(ScanRange.ALL)) {
        for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
          add(client.directory().cluster().id(), row.get().key(), row.get().documents().get(0));
        }
      }
    }
  }

  private void add(ClusterId cluster, Key digest, Document row) throws IOException {
    try {
      var time = new HlcTimestamp(row.getLong(ErasureScope.TIME));
      // Only the records in the form of 0.3.0 have the field "table". Those that are marked as
      // duplicates exist only for that release.
      if (!row.fields().containsKey("table")) {
        Optional<String> homes =
            Optional.of(ErasureScope.HOMES)
                .filter(name -> row.fields().containsKey(name))
                .map(row::getString);
        byScope
            .computeIfAbsent(new Kind(row.as(ErasureScope.class), homes), Kind::newPrefixes)
            .add(digest, time);
      } else if (!row.fields().containsKey(ErasureRecord.IS_DUPLICATE)) {
        byName.add(
            cluster,
            TableName.parse(row.getString("table")),
            row.getLong("components"),
            digest,
            time);
      }
    } catch (IllegalArgumentException e) {
      // Any writer of the table can put such a row, and it must not stop a restore.
    }
  }

  /**
   * The erasures that apply to a saved table as of a moment.
   *
   * <p>An erasure in this very table always counts. An erasure in a related table, such as a
   * restored copy of it, counts only if it is after the moment. If it is earlier, the saved table
   * was still in use after that erasure, which has not deleted its rows, so the restore must bring
   * them back.
   */
  List<ErasedPrefixes> of(TableSpec saved, HlcTimestamp moment, Consumer<String> notes) {
    List<ErasedPrefixes> all = new ArrayList<>(byName.of(saved, moment, notes));
    Maps.filterKeys(byScope, kind -> kind.scope.covers(source, saved))
        .forEach((kind, prefixes) ->
            all.add(kind.scope.isOf(source, saved) ? prefixes : prefixes.after(moment)));
    return all;
  }

  /**
   * Whether an erasure in a related table has spared this restored table, because it existed
   * already at that time.
   */
  boolean hasSpared(TableSpec restored) {
    Ancestry ancestry = restored.attributes().ancestry();
    return byScope.keySet().stream()
        .map(Kind::scope)
        .anyMatch(scope ->
            scope.root().equals(ancestry.root()) && scope.spared().contains(ancestry.copy()));
  }
}
