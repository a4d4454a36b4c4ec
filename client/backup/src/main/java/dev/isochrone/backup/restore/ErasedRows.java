package dev.isochrone.backup.restore;

import com.google.common.collect.SetMultimap;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.ErasureRecord;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableName;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The erasures that backups and a cluster know, whatever the moment of a restore. It takes about
 * 200 bytes for each erasure of a restored table. Not thread-safe.
 */
final class ErasedRows {
  private final SetMultimap<TableName, TableName> names;
  private final Set<String> tables;
  private final Map<String, Set<Long>> prefixLengths = new HashMap<>();
  private final Map<Bytes, Long> times = new HashMap<>();

  /** Knows no erasures yet, and will keep those of these tables, under any of their names. */
  ErasedRows(SetMultimap<TableName, TableName> names) {
    this.names = names;
    this.tables = names.values().stream().map(TableName::toString).collect(Collectors.toSet());
  }

  void addAll(Backup backup) throws IOException, FormatException {
    for (SavedTable table : backup.manifest().tables().values()) {
      if (table.spec().name().equals(BackupTables.ERASURES)) {
        for (String file : table.lastWithBase().map(Chain::fileNames).orElse(List.of())) {
          for (SavedRows.Row row : backup.archive().readRows(file).rows()) {
            for (Bytes payload : row.payloads()) {
              add(row.key(), DocumentCodec.decode(payload));
            }
          }
        }
      }
    }
  }

  void addAll(IsochroneClient client) throws RefusedException {
    Optional<Table> records = client.backups().find(BackupTables.ERASURES);
    if (records.isPresent()) {
      try (RowScan scan = records.get().scan(ScanRange.ALL)) {
        for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
          add(KeyTuple.encode(row.get().key()), row.get().documents().get(0));
        }
      }
    }
  }

  private void add(Bytes key, Document row) {
    try {
      ErasureRecord erasure = row.as(ErasureRecord.class);
      if (tables.contains(erasure.table()) && erasure.components() > 0) {
        prefixLengths
            .computeIfAbsent(erasure.table(), any -> new HashSet<>())
            .add(erasure.components());
        times.merge(key, erasure.time(), Math::max);
      }
    } catch (MappingException e) {
      // Any writer of the table can put such a row, and it must not stop a restore.
    }
  }

  /** Whether this version of a row was erased. */
  boolean contains(TableName table, Key key, HlcTimestamp time) {
    return !times.isEmpty()
        && names.get(table).stream().anyMatch(name -> isErasedAs(name, key, time));
  }

  private boolean isErasedAs(TableName table, Key key, HlcTimestamp time) {
    for (long length : prefixLengths.getOrDefault(table.toString(), Set.of())) {
      if (length <= key.parts().size()
          && time.packed()
              <= times.getOrDefault(
                  KeyTuple.encode(ErasureRecord.keyOf(table, key.prefix((int) length))), -1L)) {
        return true;
      }
    }
    return false;
  }
}
