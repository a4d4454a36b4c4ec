package dev.isochrone.zone.store.runs;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.Sets;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.MergingIterator;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * All runs of a store at one commit, read as one sorted map. The keys are divided into ranges, and
 * each range has a {@link RunStack}, whose newest run with a key has its value. An empty value is a
 * deletion.
 *
 * <p>Earlier releases kept the rows in the embedded database Xodus. A <b>conversion</b> copies them
 * into runs in key order. Until it ends, reads use Xodus, and writes go to both.
 *
 * @param stacks ascending. The first one also has the keys before its own begin
 * @param unconverted present while Xodus still has all rows, before the end of a {@link
 *     Conversion}. The runs then have each change, but may lack the unchanged entries from this key
 *     on
 * @param cleared the ids of dropped tables that readers skip, until neither Xodus nor a stack has
 *     their entries
 * @param withoutTuples the ids of tables that have no {@linkplain RunKeys tuple entries}: the small
 *     second entry of each row, which orders a table by its primary key across slots. An index can
 *     do without them. Empty during a conversion
 */
record RunList(
    List<RunStack> stacks,
    Optional<Bytes> unconverted,
    Set<Integer> cleared,
    Set<Integer> withoutTuples) {
  /** The list's key in {@link ColumnFamily#META}. Earlier releases refuse a store that has it. */
  static final Bytes KEY = Bytes.wrap(new byte[] {11});

  static final RunList EMPTY = new RunList(List.of(), Optional.empty(), Set.of(), Set.of());

  /**
   * The list of a store that has no runs yet, and which earlier releases can read. It is not
   * stored.
   */
  static final RunList NONE = new RunList(List.of(), Optional.of(Bytes.EMPTY), Set.of(), Set.of());

  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("list of runs", 1);

  RunList {
    stacks = List.copyOf(stacks);
    cleared = ImmutableSortedSet.copyOf(cleared);
    withoutTuples = ImmutableSortedSet.copyOf(withoutTuples);
  }

  RunList withStacks(List<RunStack> others) {
    return new RunList(others, unconverted, cleared, withoutTuples);
  }

  RunList withUnconverted(Optional<Bytes> rest) {
    return new RunList(stacks, rest, cleared, withoutTuples);
  }

  RunList withCleared(Set<Integer> tables) {
    return new RunList(stacks, unconverted, tables, Sets.difference(withoutTuples, tables));
  }

  RunList withoutTuplesOf(Set<Integer> tables) {
    return new RunList(stacks, unconverted, cleared, Sets.union(withoutTuples, tables));
  }

  boolean hasRows(int table) {
    Range<Bytes> rows = RunKeys.rangesOf(table).get(0);
    return scan(rows.lowerEndpoint(), rows.upperEndpoint(), ScanDirection.ASCENDING).hasNext();
  }

  /** Whether the runs have all rows, so that reads use them instead of Xodus. */
  boolean isComplete() {
    return unconverted.isEmpty();
  }

  Stream<Run> runs() {
    return stacks.stream().flatMap(stack -> stack.runs().stream());
  }

  long bytes() {
    return runs().mapToLong(Run::bytes).sum();
  }

  /**
   * The list in which {@code others} take the place of {@code count} stacks, from position {@code
   * first} on.
   */
  RunList replace(int first, int count, List<RunStack> others) {
    List<RunStack> next = new ArrayList<>(stacks);
    next.subList(first, first + count).clear();
    next.addAll(first, others);
    return withStacks(next);
  }

  /** The position of the stack whose range has a key. */
  int positionOf(Bytes key) {
    int low = 0;
    int high = stacks.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (stacks.get(middle).from().compareTo(key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  Optional<Bytes> get(Bytes key) {
    return get(key, /* caches= */ true);
  }

  /**
   * The value of a key; empty if it is absent, deleted or of a cleared table.
   *
   * @param caches whether a block that is read from the disk is kept in the cache
   */
  Optional<Bytes> get(Bytes key, boolean caches) {
    return (stacks.isEmpty() || isCleared(key))
        ? Optional.empty()
        : stacks.get(positionOf(key)).get(key, caches);
  }

  /** Whether a get of this key would have to read a file. */
  boolean needsDisk(Bytes key) {
    return !stacks.isEmpty() && stacks.get(positionOf(key)).needsDisk(key);
  }

  /** The entries at or above {@code from} and below {@code to}. Lazy. */
  Iterator<KvEntry> scan(Bytes from, Bytes to, ScanDirection direction) {
    return Iterators.filter(
        scan(Run.Walk.ofEntries(from, to, direction), KvEntry::key), this::isVisible);
  }

  /**
   * Scans in the form that the walk's reader gives. It includes the entries that are not
   * {@linkplain #isVisible visible}.
   */
  <T> Iterator<T> scan(Run.Walk<T> walk, Function<T, Bytes> keyOf) {
    if (stacks.isEmpty() || walk.from().compareTo(walk.to()) >= 0) {
      return Collections.emptyIterator();
    }
    List<RunStack> touched = stacks.subList(positionOf(walk.from()), positionOf(walk.to()) + 1);
    Iterator<Iterator<T>> parts =
        Iterators.transform(
            (walk.direction() == ScanDirection.ASCENDING ? touched : Lists.reverse(touched))
                .iterator(),
            stack ->
                MergingIterator.of(
                    Lists.transform(stack.runs(), run -> run.scan(walk)), keyOf, walk.direction()));
    return Iterators.concat(parts);
  }

  /** Whether an entry is neither a deletion, nor of a cleared table. */
  boolean isVisible(KvEntry entry) {
    return !entry.value().isEmpty() && !isCleared(entry.key());
  }

  private boolean isCleared(Bytes key) {
    return !cleared.isEmpty() && cleared.contains(RunKeys.tableIdOf(key));
  }

  Bytes encode() {
    return FORMAT.encode(out -> {
      out.varint(stacks.size());
      for (RunStack stack : stacks) {
        out.bytes(stack.from()).varint(stack.runs().size());
        stack.runs().forEach(run -> run.description().write(out));
      }
      // The remaining fields are optional, and known by their order: the cleared tables, the key of
      // a conversion, and the tables without tuple entries. Each is also written if a later one is.
      if (!cleared.isEmpty() || unconverted.isPresent() || !withoutTuples.isEmpty()) {
        out.varint(cleared.size());
        cleared.forEach(out::u32);
        unconverted.ifPresent(out::bytes);
      }
      // The format puts these tables after the key of a conversion. There is no conversion here, so
      // an empty key fills the place, and decode ignores it.
      if (!withoutTuples.isEmpty()) {
        out.bytes(Bytes.EMPTY).varint(withoutTuples.size());
        withoutTuples.forEach(out::u32);
      }
    });
  }

  /** Decodes a list, and opens its runs. */
  static RunList decode(Bytes encoded, RunFiles files) {
    try {
      ByteReader in = FORMAT.decode(encoded);
      List<RunStack> stacks =
          in.list(
              2,
              stack ->
                  new RunStack(
                      stack.bytes(), stack.list(1, run -> files.open(Run.Description.read(run)))));
      Set<Integer> cleared = readTables(in);
      Optional<Bytes> unconverted =
          in.remaining() == 0 ? Optional.empty() : Optional.of(in.bytes());
      Set<Integer> withoutTuples = readTables(in);
      return new RunList(
          stacks, unconverted.filter(any -> withoutTuples.isEmpty()), cleared, withoutTuples);
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.META, e);
    }
  }

  private static Set<Integer> readTables(ByteReader in) throws FormatException {
    return in.remaining() == 0 ? Set.of() : Set.copyOf(in.list(Integer.BYTES, ByteReader::u32));
  }
}
