package dev.isochrone.sql.read;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads tables in a transaction, lazily and in no useful order. A row has the table's columns,
 * followed by its {@link Key}.
 */
public final class TableReader {
  /** The keys of one get. */
  private static final int BATCH_KEYS_MAX = 1_000;

  private final StoreTransaction transaction;
  private final Environment environment;

  public TableReader(StoreTransaction transaction, Environment environment) {
    this.transaction = transaction;
    this.environment = environment;
  }

  /** Reads all rows. */
  public Iterator<@Nullable Object[]> scan(Table table, Guard guard) {
    return scan(table, List.of(ScanRange.ALL), guard);
  }

  /** Reads at least the rows of the lookup, each once. The caller checks their values again. */
  public Iterator<@Nullable Object[]> find(Table table, Lookup lookup, Guard guard) {
    if (lookup.prefixes().isEmpty()) {
      return Collections.emptyIterator();
    }
    Index index = lookup.index();
    int length = lookup.prefixes().get(0).size();
    Lookup bounded = bounded(lookup);
    boolean hasBound = bounded.from().isPresent() || bounded.to().isPresent();
    if (!canUse(index, transaction) || length < index.prefixMin() || (length == 0 && !hasBound)) {
      return scan(table, guard);
    } else if (!index.isKey()) {
      return findByEntries(table, bounded, guard);
    }
    return length == index.columns().size()
        ? fetch(table, keys(lookup, each -> key(index, each)).iterator(), guard)
        : scan(table, ranges(lookup), guard);
  }

  /** Entries agree with their rows only in a strong snapshot. */
  public static boolean canUse(Index index, StoreTransaction transaction) {
    return index.isKey() || transaction.isStrong();
  }

  private static Lookup bounded(Lookup lookup) {
    int length = lookup.prefixes().get(0).size();
    return length < lookup.index().columns().size()
            && KeyValues.keepsOrder(type(lookup.index(), length))
        ? lookup
        : Lookup.of(lookup.index(), lookup.prefixes());
  }

  /** Returns the rows in the order of the keys. */
  public List<Optional<@Nullable Object[]>> get(Table table, List<Key> keys, Guard guard) {
    environment.checkCancelled();
    List<Optional<Document>> documents =
        keys.isEmpty() ? List.of() : transaction.get(table.spec(), keys, guard);
    List<Optional<@Nullable Object[]>> rows = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      Key key = keys.get(i);
      rows.add(documents.get(i).map(document -> table.codec().decode(key, document)));
    }
    return rows;
  }

  /** The homes of the rows that a lookup can find. */
  public static SortedSet<Region> homes(Store store, Lookup lookup) {
    Index index = lookup.index();
    TableSpec rows = index.table().spec();
    if (index.prefixMin() == 0) {
      return store.homes(rows, Optional.empty());
    }
    SortedSet<Region> homes = new TreeSet<>();
    for (List<Object> prefix : lookup.prefixes()) {
      homes.addAll(
          index.isKey()
              ? store.homes(rows, Optional.of(key(index, prefix).prefix(index.prefixMin())))
              : store.homes(
                  index.entries().spec(), Optional.of(index.entries().partitionKey(prefix))));
    }
    return homes;
  }

  /** The ranges of a lookup by a part of the table's key. */
  public static List<ScanRange> ranges(Lookup lookup) {
    return keys(lookup, each -> key(lookup.index(), each)).stream()
        .flatMap(prefix -> range(bounded(lookup), prefix).stream())
        .toList();
  }

  /** The ranges of the rows with these values of the {@link Table#homeColumn}. */
  public static List<ScanRange> homeRanges(Table table, List<Object> values) {
    Type type = table.columns().get(table.homeColumn().orElseThrow()).type();
    return values.stream()
        .map(value -> Key.of(KeyValues.encode(type, value)))
        .filter(KeyValues::fits)
        .distinct()
        .map(ScanRange::of)
        .toList();
  }

  private static Optional<ScanRange> range(Lookup lookup, Key prefix) {
    Type type = type(lookup.index(), prefix.parts().size());
    Optional<KeyPart> from = lookup.from().map(value -> KeyValues.encode(type, value));
    Optional<KeyPart> to = lookup.to().flatMap(value -> successor(KeyValues.encode(type, value)));
    if (from.isPresent() && to.isPresent() && !from.get().sortsBefore(to.get())) {
      return Optional.empty();
    }
    Function<KeyPart, Key> extend =
        next -> new Key(Stream.concat(prefix.parts().stream(), Stream.of(next)).toList());
    return Optional.of(
        storable(new ScanRange(Optional.of(prefix), from.map(extend), to.map(extend))));
  }

  /** The next greater component. Types that rarely have ranges get none, so the range is open. */
  private static Optional<KeyPart> successor(KeyPart part) {
    if (part instanceof KeyPart.Int64 number && number.value() < Long.MAX_VALUE) {
      return Optional.of(new KeyPart.Int64(number.value() + 1));
    } else if (part instanceof KeyPart.Timestamp at && at.micros() < Long.MAX_VALUE) {
      return Optional.of(new KeyPart.Timestamp(at.micros() + 1));
    } else if (part instanceof KeyPart.Date date && date.epochDay() < Integer.MAX_VALUE) {
      return Optional.of(new KeyPart.Date(date.epochDay() + 1));
    }
    return part instanceof KeyPart.Text text
        ? Optional.of(new KeyPart.Text(text.value() + '\0'))
        : Optional.empty();
  }

  /** Leaves out bounds that are longer than any key. */
  private static ScanRange storable(ScanRange range) {
    return new ScanRange(
        range.prefix(), range.from().filter(KeyValues::fits), range.to().filter(KeyValues::fits));
  }

  private Iterator<@Nullable Object[]> findByEntries(Table table, Lookup lookup, Guard guard) {
    Index index = lookup.index();
    if (guard != Guard.PRESENCE) {
      return rowsOf(table, index, entries(lookup, guard), guard);
    }
    // The holder for which a row's lock has waited may have changed the entry.
    for (List<Row> entries = Lists.newArrayList(entries(lookup, guard)); ; ) {
      List<@Nullable Object[]> rows =
          Lists.newArrayList(rowsOf(table, index, entries.iterator(), guard));
      List<Row> now = Lists.newArrayList(entries(lookup, guard));
      if (now.equals(entries)) {
        return rows.iterator();
      }
      entries = now;
    }
  }

  private Iterator<@Nullable Object[]> rowsOf(
      Table table, Index index, Iterator<Row> entries, Guard guard) {
    return inBatches(
        entries,
        batch -> {
          var rows = get(table, batch.stream().map(EntryCodec::rowOf).toList(), guard);
          return IntStream.range(0, batch.size())
              .mapToObj(i -> rows.get(i).filter(row -> hasEntry(index, row, batch.get(i).key())))
              .flatMap(Optional::stream)
              .iterator();
        });
  }

  /** Whether a row is indexed under this key. If not, an entry that names it is left over. */
  public static boolean hasEntry(Index index, @Nullable Object[] row, Key entry) {
    return index
        .entry(row)
        .map(
            own ->
                (index.isDeferrable() && !EntryCodec.isUnique(entry))
                    ? EntryCodec.provisional(own)
                    : own)
        .filter(own -> own.key().equals(entry))
        .isPresent();
  }

  private Iterator<Row> entries(Lookup lookup, Guard guard) {
    Index index = lookup.index();
    EntryCodec codec = index.entries();
    if (index.isUnique()
        && !index.isDeferrable()
        && lookup.prefixes().get(0).size() == index.columns().size()) {
      return inBatches(
          keys(lookup, codec::uniqueKey).iterator(),
          keys ->
              Streams.zip(
                      keys.stream(),
                      transaction.get(codec.spec(), keys, guard).stream(),
                      (key, found) -> found.map(document -> new Row(key, document)))
                  .flatMap(Optional::stream)
                  .iterator());
    }
    List<ScanRange> ranges =
        lookup.prefixes().stream()
            .flatMap(
                prefix ->
                    codec
                        .ranges(
                            prefix,
                            lookup.from().map(TableReader::inclusive),
                            lookup.to().map(TableReader::inclusive))
                        .stream())
            .filter(range -> range.prefix().filter(KeyValues::fits).isPresent())
            .distinct()
            .toList();
    boolean isStorable = ranges.stream().allMatch(range -> storable(range).equals(range));
    // Without their bounds, ranges could overlap.
    return read(codec.spec(), isStorable ? ranges : List.of(ScanRange.ALL), guard);
  }

  /** Reads at least the rows of these ranges, each once. */
  public Iterator<@Nullable Object[]> scan(Table table, List<ScanRange> ranges, Guard guard) {

    return Iterators.transform(
        read(table.spec(), ranges, guard), row -> table.codec().decode(row.key(), row.document()));
  }

  private Iterator<Row> read(TableSpec table, List<ScanRange> ranges, Guard guard) {
    return Iterators.transform(
        transaction.scan(table, ranges, guard),
        row -> {
          environment.checkCancelled();
          return row;
        });
  }

  private Iterator<@Nullable Object[]> fetch(Table table, Iterator<Key> keys, Guard guard) {
    return inBatches(
        keys, batch -> get(table, batch, guard).stream().flatMap(Optional::stream).iterator());
  }

  private static <T, R> Iterator<R> inBatches(
      Iterator<T> inputs, Function<List<T>, Iterator<R>> read) {
    return Iterators.concat(
        new Iterator<Iterator<R>>() {
          @Override
          public boolean hasNext() {
            return inputs.hasNext();
          }

          @Override
          public Iterator<R> next() {
            // Iterators.partition would allocate a whole batch for a single key.
            return read.apply(Lists.newArrayList(Iterators.limit(inputs, BATCH_KEYS_MAX)));
          }
        });
  }

  private static Set<Key> keys(Lookup lookup, Function<List<Object>, Key> encode) {
    Set<Key> keys = new LinkedHashSet<>();
    lookup.prefixes().forEach(prefix -> keys.add(encode.apply(prefix)));
    keys.removeIf(key -> !KeyValues.fits(key));
    return keys;
  }

  /** The first components of a table's key. */
  public static Key key(Index index, List<Object> values) {
    List<KeyPart> parts = new ArrayList<>(values.size());
    for (int i = 0; i < values.size(); i++) {
      parts.add(KeyValues.encode(type(index, i), values.get(i)));
    }
    return new Key(parts);
  }

  private static Type type(Index index, int position) {
    return index.keys().get(position).type();
  }

  private static EntryCodec.Bound inclusive(Object value) {
    return new EntryCodec.Bound(List.of(value), /* isInclusive= */ true);
  }
}
