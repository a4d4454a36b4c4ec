package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;

/**
 * The progress of a <b>scrub</b>: a pass that reads all runs of a store, and adds up the digests of
 * their entries. At its end the sum must equal the partition's digest, or an entry was lost or
 * changed. The pass goes stack by stack; a <b>stack</b> has the runs of one range of keys.
 *
 * <p>The pass holds no snapshot. Instead, each flush, which writes the changes in memory into new
 * runs, corrects the sum for the changed keys that the pass has read already, and commits it. So a
 * pass also continues after a restart.
 *
 * @param endedMillis Unix time at which the last successful pass ended
 * @param next the key at which the pass continues; empty between passes
 * @param sum of the entries below that key
 */
record Scrub(long endedMillis, Bytes next, Digest sum) {
  /** The time between passes. */
  static final Duration PAUSE = Duration.ofDays(1);

  /** A flush reads at most this much of the tables that it clears. */
  private static final long CLEARED_BYTES_MAX = 16L << 20;

  /** Lies below every key of a run. It is not empty, so the pass counts as under way. */
  private static final Bytes BELOW_ALL = Bytes.wrap(new byte[] {0});

  /** The key under which the progress is stored, in the column family of digests. */
  static final Bytes KEY = Bytes.wrap(new byte[] {1});

  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("scrub", 1);

  static Scrub endedAt(long millis) {
    return new Scrub(millis, Bytes.EMPTY, Digest.ZERO);
  }

  boolean isUnderWay() {
    return !next.isEmpty();
  }

  /** A pass that is under way begins again. */
  Scrub restarted() {
    return isUnderWay() ? new Scrub(endedMillis, BELOW_ALL, Digest.ZERO) : this;
  }

  /**
   * Checks all blocks of the stacks from {@code next} up to a key, and adds the entries of that
   * range. The stack that has {@code next} is always checked, and each further stack if it begins
   * before {@code end}.
   *
   * @param end exclusive; the pass continues there
   * @param step runs again and again during the work, for example after each entry
   */
  Scrub advance(RunList list, Bytes end, ContentDigest digest, Runnable step) {
    int first = list.positionOf(next);
    for (int i = first;
        i < list.stacks().size() && (i == first || list.stacks().get(i).from().compareTo(end) < 0);
        i++) {
      list.stacks().get(i).runs().forEach(run -> run.verify(step));
    }
    Digest total = sum;
    for (Iterator<KvEntry> entries = list.scan(next, end, ScanDirection.ASCENDING);
        entries.hasNext();
        step.run()) {
      total = total.plus(contribution(entries.next(), list.withoutTuples(), digest));
    }
    return new Scrub(endedMillis, end, total);
  }

  /**
   * Corrects the sum for an entry that a flush adds to a list, if the pass has read its key
   * already. That costs a get of the replaced entry.
   */
  Scrub follow(RunList list, KvEntry added, Set<Integer> withoutTuples, ContentDigest digest) {
    if (added.key().compareTo(next) >= 0) {
      return this;
    }
    KvEntry replaced = new KvEntry(added.key(), list.get(added.key()).orElse(Bytes.EMPTY));
    return new Scrub(
        endedMillis,
        next,
        sum.plus(contribution(added, withoutTuples, digest))
            .minus(contribution(replaced, withoutTuples, digest)));
  }

  /**
   * Corrects the sum for tables that a flush removes from a list. If the pass has read much of
   * them, it begins again instead.
   */
  Scrub without(RunList list, Set<Integer> tables, ContentDigest digest) {
    Iterator<KvEntry> passed = TableRemoval.entriesBelow(list, tables, next);
    Digest rest = sum;
    for (long bytes = 0; bytes < CLEARED_BYTES_MAX && passed.hasNext(); ) {
      KvEntry entry = passed.next();
      rest = rest.minus(contribution(entry, list.withoutTuples(), digest));
      bytes += entry.key().length() + entry.value().length();
    }
    return passed.hasNext() ? restarted() : new Scrub(endedMillis, next, rest);
  }

  /**
   * What an entry adds to the sum. An entry is a row, a conflict record, or a <b>tuple entry</b>: a
   * small second entry of a row, which orders its table by primary key. An empty value is a
   * deletion.
   *
   * <p>To check the tuple entries, which the partition's digest does not cover, a row also adds the
   * hash of its key, and its tuple entry subtracts that hash. So a missing or surplus tuple entry
   * makes the sum wrong.
   *
   * @param withoutTuples the ids of the tables that have no tuple entries
   */
  private static Digest contribution(
      KvEntry entry, Set<Integer> withoutTuples, ContentDigest digest) {
    Bytes key = entry.key();
    if (entry.value().isEmpty()) {
      return Digest.ZERO;
    } else if (key.at(0) == ColumnFamily.ROWS.number()) {
      return digest
          .of(ColumnFamily.ROWS, RunKeys.toEngine(key, entry.value()))
          .plus(
              withoutTuples.contains(RunKeys.tableIdOf(key))
                  ? Digest.ZERO
                  : Digest.of(key, Bytes.EMPTY));
    } else if (key.at(0) == ColumnFamily.CONFLICTS.number()) {
      return digest.of(ColumnFamily.CONFLICTS, RunKeys.toEngine(key, entry.value()));
    }
    return Digest.ZERO.minus(Digest.of(RunKeys.rowOf(entry), Bytes.EMPTY));
  }

  KvChange.Put change() {
    return new KvChange.Put(
        ColumnFamily.DIGESTS,
        KEY,
        FORMAT.encode(out -> out.u64(endedMillis).bytes(next).u64(sum.high()).u64(sum.low())));
  }

  static Optional<Scrub> read(KvEngine records) {
    try (KvSnapshot snapshot = records.snapshot()) {
      Optional<Bytes> stored = snapshot.get(ColumnFamily.DIGESTS, KEY);
      if (stored.isEmpty()) {
        return Optional.empty();
      }
      ByteReader in = FORMAT.decode(stored.get());
      return Optional.of(new Scrub(in.u64(), in.bytes(), new Digest(in.u64(), in.u64())));
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.DIGESTS, e);
    }
  }
}
