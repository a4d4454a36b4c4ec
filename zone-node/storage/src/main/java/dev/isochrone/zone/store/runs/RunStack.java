package dev.isochrone.zone.store.runs;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.MergingIterator;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The runs that hold one range of a store's keys. A store divides its keys into such ranges. Within
 * a range, the runs lie on top of each other, and a newer run's entry hides the older entries of
 * its key. An entry with an empty value is a deletion.
 *
 * @param from the range's lower bound; the range ends where that of the next stack begins
 * @param runs newest first; at least one
 */
record RunStack(Bytes from, List<Run> runs) {
  RunStack {
    runs = List.copyOf(runs);
  }

  Run oldest() {
    return runs.get(runs.size() - 1);
  }

  long bytes() {
    return runs.stream().mapToLong(Run::bytes).sum();
  }

  /** No entry has a higher key. */
  Bytes lastKey() {
    return runs.stream().map(Run::lastKey).reduce(from, Comparators::max);
  }

  /** The stack in which a run replaces this many of the newest ones. */
  RunStack with(Run run, int replaced) {
    return new RunStack(from, Stream.concat(Stream.of(run), runs.stream().skip(replaced)).toList());
  }

  /** The stack without all but this many of the newest runs. */
  RunStack newest(int count) {
    return new RunStack(from, runs.subList(0, count));
  }

  /**
   * The newest value of a key; empty if it has none, or is deleted.
   *
   * @param caches whether the cache keeps the blocks that are read from the disk
   */
  Optional<Bytes> get(Bytes key, boolean caches) {
    long hash = BloomFilter.hash(key);
    for (Run run : runs) {
      Bytes value = run.get(key, hash, caches);
      if (value != null) {
        return value.isEmpty() ? Optional.empty() : Optional.of(value);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether {@link #get} would read a file. The answer can be wrong if a Bloom filter reports a key
   * that its run lacks.
   */
  boolean needsDisk(Bytes key) {
    long hash = BloomFilter.hash(key);
    for (Run run : runs) {
      Run.Location location = run.locate(key, hash);
      if (location != Run.Location.ABSENT) {
        return location == Run.Location.FILE;
      }
    }
    return false;
  }

  /**
   * The entries that are certainly the newest of their keys, although blocks may be damaged.
   * Ascending and lazy.
   */
  Iterator<KvEntry> intactEntries() {
    List<Iterator<KvEntry>> parts = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      List<Run> newer = runs.subList(0, i);
      parts.add(
          Iterators.filter(
              runs.get(i).intactEntries(),
              entry -> newer.stream().noneMatch(run -> run.mayHave(entry.key()))));
    }
    return MergingIterator.of(parts, KvEntry::key, ScanDirection.ASCENDING);
  }

  /**
   * The newest entry of each key, including deletions: at or above the bound if ascending, and
   * below it if descending.
   */
  Iterator<KvEntry> scan(Bytes bound, ScanDirection direction) {
    return MergingIterator.of(
        Lists.transform(runs, run -> run.scan(bound, direction)), KvEntry::key, direction);
  }
}
