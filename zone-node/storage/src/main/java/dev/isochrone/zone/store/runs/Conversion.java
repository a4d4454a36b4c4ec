package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Copies the rows and conflict records of an earlier release from Xodus, the embedded database that
 * stored them, into runs, while the store serves. It copies in the order of keys. The store's
 * <b>list</b> of runs ({@link RunList}) notes the key at which the copy continues. Each step is one
 * commit, so a restart continues where the last one ended.
 *
 * <p>At the end, a <b>scrub</b> reads all runs, and compares the sum of their checksums with the
 * <b>digest</b>, the sum that the partition expects.
 *
 * <pre>
 *   state        list         reads   writes   left by
 *   former       none         Xodus   Xodus    the first step, once the format level allows it
 *   converting   incomplete   Xodus   both     the step that reaches the end
 *   copied       incomplete   Xodus   both     a scrub that finds the digest in the runs
 *   converted    complete     runs    runs     never; the next step empties Xodus' families
 * </pre>
 */
final class Conversion {
  private Conversion() {}

  /** Whether Xodus has entries that belong into runs. */
  static boolean hasEntries(KvEngine records) {
    try (KvSnapshot snapshot = records.snapshot()) {
      return RunKeys.FAMILIES.stream()
          .anyMatch(family -> snapshot.from(family, Bytes.EMPTY).hasNext());
    }
  }

  static boolean isCopied(RunList list) {
    return list.unconverted().equals(Optional.of(RunKeys.END));
  }

  /**
   * The room on the disk that the rest of the copy needs. The runs can be half as large again as
   * the former store: they have a small second entry for each row, which orders it by primary key,
   * and they contain replaced rows.
   */
  static long bytesNeeded(KvEngine records, RunList list) {
    long former = records.storedBytes();
    return Math.max(former * 3 / 2 - list.bytes(), former / 8);
  }

  /** Copies the next entries, and returns the list that has them. */
  static RunList step(KvEngine records, RunList list, ListEditor editor) throws IOException {
    Bytes from = list.unconverted().orElseThrow();
    List<KvChange> copied = new ArrayList<>();
    Optional<Bytes> rest;
    try (KvSnapshot snapshot = records.snapshot()) {
      rest = read(WithoutTables.of(snapshot, list.cleared()), from, editor, copied);
    }
    return editor.add(list, RunKeys.entriesOf(copied)).withUnconverted(rest);
  }

  /**
   * Adds about one file's worth of entries from this key on to {@code copied}, and returns the key
   * at which it has stopped. A key of the runs is one byte for the column family, followed by the
   * key in Xodus.
   */
  private static Optional<Bytes> read(
      KvSnapshot snapshot, Bytes from, ListEditor editor, List<KvChange> copied) {
    long bytes = 0;
    for (ColumnFamily family : RunKeys.FAMILIES) {
      if (from.compareTo(RunKeys.endOf(family)) >= 0) {
        continue;
      }
      boolean isBegun = from.startsWith(RunKeys.of(family, Bytes.EMPTY));
      Iterator<KvEntry> entries =
          snapshot.from(family, isBegun ? from.slice(1, from.length()) : Bytes.EMPTY);
      while (entries.hasNext()) {
        KvEntry entry = entries.next();
        if (bytes >= editor.policy().fileBytesMin()) {
          // For a row, the copy continues at its key without the version. A newer version has a
          // lower key in Xodus. If the row is overwritten before the next step, a position with the
          // present version would lie behind the row, and that step would skip it.
          return Optional.of(
              RunKeys.of(
                  family,
                  family == ColumnFamily.ROWS ? RowKey.rowOf(entry.key()).bytes() : entry.key()));
        }
        copied.add(new KvChange.Put(family, entry.key(), entry.value()));
        bytes += entry.key().length() + entry.value().length();
        editor.step().run();
      }
    }
    return Optional.of(RunKeys.END);
  }
}
