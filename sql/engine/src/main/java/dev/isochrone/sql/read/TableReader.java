package dev.isochrone.sql.read;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.RowScan.Order;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.ChunkReader;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads tables in a transaction, lazily: by scans, keys and indexes. A row has the table's columns,
 * followed by its {@link Key}.
 *
 * <p>A secondary index is a hidden table of <b>entries</b>, each of which names a row. A lookup
 * reads entries, gets their rows in batches, and drops each entry that is left over because its row
 * is gone or has other values. Its <b>prefixes</b> are the wanted values of the index's leading
 * columns: {@code a IN (1, 2)} has two. A lookup is <b>covered</b> if the entries have all values
 * that the caller reads, so that it needs no rows.
 *
 * <p>Three kinds of index are read differently. The table's key ({@code isKey}) has no entries. An
 * <b>inverted</b> index finds rows by the tokens of their values. In a <b>per-copy</b> index, as
 * multi-master tables have, each replica derives the entries from its own rows, so a lookup is a
 * filtered scan of the table itself. In a table with a locality, each stored key begins with the
 * name of a home, so a lookup must first choose its homes.
 *
 * <p>The {@link Guard} of a read says what protects it against other writers. {@code NONE} adds
 * nothing to the isolation level. {@code PRESENCE} reads the present, and keeps the rows that it
 * finds from being removed.
 */
public final class TableReader {
  /** The rows that a lookup first fetches for each prefix, because its caller may stop early. */
  public static final int FIRST_BATCH_ROWS = 128;

  /** The keys of one get. */
  public static final int BATCH_KEYS_MAX = 1_000;

  /** Without push-down, each value of the home column costs a scan of its home. */
  private static final int HOME_VALUES_MAX = 16;

  private final SqlTransaction transaction;
  private final Context context;

  public TableReader(SqlTransaction transaction, Context context) {
    this.transaction = transaction;
    this.context = context;
  }

  public HomeSearch homesOf(Table table) {
    return new HomeSearch(this, transaction, context, table);
  }

  /** Reads all rows. */
  public Iterator<@Nullable Object[]> scan(Table table, Guard guard) {
    return scan(table, homeRanges(table, homesOf(table).all()), guard);
  }

  /** Reads all rows, for a caller that will take all of them and not stop early. */
  public Iterator<@Nullable Object[]> scanToEnd(Table table, Guard guard) {
    return scanToEnd(table, table.codec()::decode, guard);
  }

  /**
   * Reads all rows to their end with a decoder, which may leave out columns: {@link
   * RowCodec#decoderOf}.
   */
  public Iterator<@Nullable Object[]> scanToEnd(
      Table table, BiFunction<Key, Document, @Nullable Object[]> decoder, Guard guard) {
    RowScan all = RowScan.of(homeRanges(table, homesOf(table).all())).toEnd();
    Iterator<Row> stored = cancellable(transaction.table(table.spec()).scan(all, guard));
    return Iterators.transform(
        new ChunkReader(transaction, table.spec(), guard).read(stored),
        row -> decoder.apply(row.key(), row.document()));
  }

  /** Reads at least the rows of the lookup, each once. The caller checks their values again. */
  public Iterator<@Nullable Object[]> find(Table table, Lookup lookup, Guard guard) {
    if (lookup.prefixes().isEmpty()) {
      return Collections.emptyIterator();
    } else if (table.locality().isPresent() && lookup.homes().isEmpty()) {
      // The lookup has no homes yet. A unique lookup in a by-row table asks the near home first,
      // and the others only for values that it has not found. Any other lookup gets all homes in
      // which it can find rows.
      HomeSearch search = homesOf(table);
      return search.isLocalFirst(lookup)
          ? inBatches(lookup.prefixes().iterator(), some -> search.find(lookup.with(some), guard))
          : find(table, search.confine(lookup, guard), guard);
    }
    Index index = lookup.index();
    int length = lookup.prefixes().get(0).size();
    boolean isNarrowed =
        length > 0 || lookup.from().isPresent() || lookup.to().isPresent() || index.isPartial();
    // Scan the table if the index is of no use: it is newer than the snapshot, the prefixes have
    // fewer columns than a lookup in it needs (prefixMin), or the lookup excludes no row. A partial
    // index excludes rows even without a value or bound.
    if (!canUse(index, transaction) || length < index.prefixMin() || !isNarrowed) {
      return scan(table, homeRanges(table, lookup.homes()), guard);
    } else if (index.isInverted()) {
      return findByTokens(lookup)
          .orElseGet(() -> scan(table, homeRanges(table, lookup.homes()), guard));
    } else if (index.isPerCopy()) {
      Iterator<Row> rows =
          transaction.table(table.spec()).scan(RowScan.of(LookupRanges.filter(lookup)), guard);
      return Iterators.filter(
          decode(table, cancellable(rows), guard), LookupRanges.matcher(lookup)::test);
    } else if (!index.isKey()) {
      return findByEntries(table, lookup, guard);
    }
    return length == index.columns().size()
        ? fetch(table, lookup.keys(), guard)
        : scan(table, LookupRanges.of(lookup), guard);
  }

  /** Reads at least the rows of a lookup in an inverted index. Empty if that needs a scan. */
  public Optional<Iterator<@Nullable Object[]>> findByTokens(Lookup lookup) {
    return keysByTokens(lookup)
        .map(keys ->
            inBatches(
                keys,
                FIRST_BATCH_ROWS,
                8,
                batch -> fetch(lookup.index().table(), batch, Guard.NONE)));
  }

  /** Like {@code findByTokens}, but returns only the keys of the rows. */
  public Optional<Iterator<Key>> keysByTokens(Lookup lookup) {
    return new TokenReader(
            transaction, context, homesOf(lookup.index().table()).confine(lookup, Guard.NONE))
        .keys();
  }

  /** Whether {@link #findInOrder} works, and costs only as much as the rows that are taken. */
  public static boolean canFindInOrder(Index index, SqlTransaction transaction) {
    return !index.isPerCopy()
        && canUse(index, transaction)
        && transaction.store().isOn(FormatFeature.ORDERED_READS);
  }

  /**
   * Reads at least the rows of a lookup in the order of its index. The table's key needs no
   * partition key here. Empty if a value is too long for an entry.
   */
  public Optional<Iterator<@Nullable Object[]>> findInOrder(
      Lookup lookup, ScanDirection direction, int rowsExpected) {
    Table table = lookup.index().table();
    return keysInOrder(lookup, direction, rowsExpected)
        .map(found ->
            lookup.index().isKey()
                ? decode(table, found, Guard.NONE)
                : inBatches(
                    found,
                    rowsExpected,
                    2,
                    batch -> fetchByEntries(table, lookup, batch, Guard.NONE)));
  }

  /**
   * Like {@link #findInOrder}, but returns the stored rows or entries, and fetches no row that an
   * entry names.
   */
  public Optional<Iterator<Row>> keysInOrder(
      Lookup lookup, ScanDirection direction, int rowsExpected) {
    Table table = lookup.index().table();
    List<ScanRange> ranges = LookupRanges.of(homesOf(table).confine(lookup, Guard.NONE));
    // The number of leading components of a stored key that precede those in the index's order,
    // such as the home.
    int skipped =
        lookup.index().isKey()
            ? (table.locality().isPresent() ? 1 : 0)
            : lookup.index().entries().skipped();
    // LookupRanges returns the range of all keys if a bound is too long for a key. That range is
    // not in the index's order if other components precede the index's own.
    if (skipped > 0 && ranges.contains(ScanRange.ALL)) {
      return Optional.empty();
    }
    Order order = new Order(skipped, direction, rowsExpected);
    return Optional.of(
        ranges.isEmpty()
            ? Collections.emptyIterator()
            : transaction.table(spec(lookup.index())).scan(RowScan.of(ranges, order), Guard.NONE));
  }

  /**
   * Whether the transaction can read by an index. Entries agree with their rows only in a snapshot
   * from after the index was built.
   */
  public static boolean canUse(Index index, SqlTransaction transaction) {
    return index.isKey() || index.isPerCopy() || !transaction.snapshot().isBeforeIndex(spec(index));
  }

  /** Returns the rows in the order of the keys. Each access decodes its row, which may be large. */
  public List<Optional<@Nullable Object[]>> get(Table table, List<Key> keys, Guard guard) {
    context.checkCancelled();
    List<Optional<Document>> documents =
        keys.isEmpty() ? List.of() : transaction.table(table.spec()).get(keys, guard);
    ChunkReader chunks = new ChunkReader(transaction, table.spec(), guard);
    return Lists.transform(
        ContiguousSet.closedOpen(0, keys.size()).asList(),
        i ->
            documents
                .get(i)
                .map(row -> table.codec().decode(keys.get(i), chunks.read(keys.get(i), row))));
  }

  /** The homes of the rows that a lookup can find. If it must search, the one where it begins. */
  public static SortedSet<Region> homes(Store store, Lookup lookup) {
    Index index = lookup.index();
    TableSpec rows = index.table().spec();
    if (index.table().locality().isPresent()) {
      return HomeSearch.firstHomes(lookup, store.region()).stream()
          .flatMap(home -> store.homes(rows, Optional.of(Key.of(home))).stream())
          .collect(Collectors.toCollection(TreeSet::new));
    } else if (index.prefixMin() == 0) {
      return store.homes(rows, Optional.empty());
    }
    SortedSet<Region> homes = new TreeSet<>();
    for (List<Object> prefix : lookup.prefixes()) {
      homes.addAll(
          index.isKey()
              ? store.homes(rows, Optional.of(key(index, prefix).prefix(index.prefixMin())))
              : store.homes(
                  index.entries().spec(),
                  Optional.of(index.entries().partitionKey(prefix.subList(0, index.prefixMin())))));
    }
    return homes;
  }

  /**
   * The ranges of the rows in some of the {@link Table#homes}. If these are all of them, a single
   * range of all keys does the same. That does not hold for a global table, which stores each row
   * under every home.
   */
  public static List<ScanRange> homeRanges(Table table, List<String> homes) {
    return (!table.isGlobal()
            && homes.containsAll(table.homes())
            && table.homes().containsAll(homes))
        ? List.of(ScanRange.ALL)
        : homes.stream().map(home -> HomeKeys.under(home, ScanRange.ALL)).toList();
  }

  /** Ranges with at least the rows that have these values of the {@link Table#homeColumn}. */
  public static List<ScanRange> valueRanges(Table table, List<Object> values) {
    if (values.size() > HOME_VALUES_MAX) {
      return List.of(ScanRange.ALL);
    }
    Type type = table.columns().get(table.homeColumn().orElseThrow()).type();
    return values.stream()
        .map(value -> Key.of(KeyValues.encode(type, value)))
        .filter(KeyValues::fits)
        .distinct()
        .map(ScanRange::of)
        .toList();
  }

  private Iterator<@Nullable Object[]> findByEntries(Table table, Lookup lookup, Guard guard) {
    // A guess is tried if the lookup has exactly one key in a unique index (one prefix, in at most
    // one home), and must get the row anyway, because it is not covered. Reads with a guard, and
    // lookups of claims, always read the entry itself.
    if (guard == Guard.NONE
        && lookup.prefixes().size() == 1
        && lookup.homes().size() < 2
        && lookup.isUnique()
        && !lookup.isCovered()
        && !lookup.index().isClaims()) {
      return inBatches(lookup.keys().iterator(), keys -> findUnique(table, lookup, keys.get(0)));
    } else if (guard != Guard.PRESENCE) {
      return rowsOf(table, lookup, entries(lookup, guard), guard);
    }
    // Getting a row may wait for the holder of its lock, which may change the entry meanwhile. So
    // the entries are read again, until they stay the same.
    for (List<Row> entries = Lists.newArrayList(entries(lookup, guard)); ; ) {
      List<@Nullable Object[]> rows =
          Lists.newArrayList(rowsOf(table, lookup, entries.iterator(), guard));
      List<Row> now = Lists.newArrayList(entries(lookup, guard));
      if (now.equals(entries)) {
        return rows.iterator();
      }
      entries = now;
    }
  }

  /**
   * Finds the row of one unique value. It first tries an entry that the node knows without a
   * request, and that may be outdated. If that entry's row has the value, no other row does, which
   * saves reading the entry from its leader.
   */
  private Iterator<@Nullable Object[]> findUnique(Table table, Lookup lookup, Key entry) {
    return transaction
        .table(table.spec())
        .guessEntry(spec(lookup.index()), entry)
        .map(guess -> fetchByEntries(table, lookup, List.of(guess), Guard.NONE))
        .filter(Iterator::hasNext)
        .orElseGet(() -> rowsOf(table, lookup, entries(lookup, Guard.NONE), Guard.NONE));
  }

  private Iterator<@Nullable Object[]> rowsOf(
      Table table, Lookup lookup, Iterator<Row> entries, Guard guard) {
    return inBatches(
        entries,
        FIRST_BATCH_ROWS * lookup.prefixes().size(),
        8,
        batch -> fetchByEntries(table, lookup, batch, guard));
  }

  /** The rows of some entries of a lookup. */
  public Iterator<@Nullable Object[]> fetchByEntries(
      Table table, Lookup lookup, List<Row> entries, Guard guard) {
    Index index = lookup.index();
    // A read of the past gets the rows of a unique index even if the index covers it. The history
    // of a unique entry keeps an erased row if another row has had the value, too.
    boolean isAsOf = transaction.stored().options().level().moment().isPresent();
    if (lookup.isCovered() && !(index.isUnique() && isAsOf)) {
      return Iterators.transform(entries.iterator(), index::coveredRow);
    }
    var rows = get(table, entries.stream().map(EntryCodec::rowOf).toList(), guard);
    return IntStream.range(0, entries.size())
        .mapToObj(i -> rows.get(i).filter(row -> hasEntry(index, row, entries.get(i).key())))
        .flatMap(Optional::stream)
        .iterator();
  }

  /**
   * Returns those of these stored keys of a unique index that are in use by a row. An entry that is
   * left over does not count.
   */
  public Set<Key> taken(Index index, List<Key> keys, Guard guard) {
    List<Row> found = Lists.newArrayList(existing(spec(index), keys, guard, () -> Row::new));
    if (index.isKey()) {
      return Set.copyOf(Lists.transform(found, Row::key));
    }
    var rows = get(index.table(), Lists.transform(found, EntryCodec::rowOf), guard);
    return IntStream.range(0, found.size())
        .filter(
            i -> rows.get(i).filter(row -> hasEntry(index, row, found.get(i).key())).isPresent())
        .mapToObj(i -> found.get(i).key())
        .collect(Collectors.toSet());
  }

  /**
   * Whether a row is indexed under this key. If not, an entry that names it is left over.
   *
   * <p>In a deferrable unique index, a row has a <b>provisional</b> entry while another row still
   * has the unique entry of its values. That entry ends with the row's key, so the row's own entry
   * is converted to this form for the comparison.
   */
  public static boolean hasEntry(Index index, @Nullable Object[] row, Key entry) {
    return index
        .allEntries(row, () -> {})
        .map(own ->
            (index.isDeferrable() && !EntryCodec.isUnique(entry))
                ? EntryCodec.provisional(own)
                : own)
        .anyMatch(own -> own.key().equals(entry));
  }

  private Iterator<Row> entries(Lookup lookup, Guard guard) {
    Index index = lookup.index();
    EntryCodec codec = index.entries();
    if (lookup.isUnique()) {
      return existing(codec.spec(), lookup.keys(), guard, () -> Row::new);
    }
    List<ScanRange> ranges = LookupRanges.of(lookup);
    // LookupRanges returns the range of all keys if a bound is too long for a key. With a locality,
    // that range also has the claims, and the entries that a global table repeats under its other
    // homes. So read only all entries of the lookup's homes.
    if (!lookup.homes().isEmpty()
        && ranges.contains(ScanRange.ALL)) { // That has claims and replicas.
      ranges = LookupRanges.of(Lookup.of(index, List.of(List.of())).in(lookup.homes()));
    }
    return read(codec.spec(), ranges, guard);
  }

  /** Reads at least the rows of these ranges, each once. */
  public Iterator<@Nullable Object[]> scan(Table table, List<ScanRange> ranges, Guard guard) {

    return decode(table, read(table.spec(), ranges, guard), guard);
  }

  private Iterator<@Nullable Object[]> decode(Table table, Iterator<Row> stored, Guard guard) {
    Iterator<Row> rows = new ChunkReader(transaction, table.spec(), guard).read(stored);
    return Iterators.transform(rows, row -> table.codec().decode(row.key(), row.document()));
  }

  private Iterator<Row> read(TableSpec table, List<ScanRange> ranges, Guard guard) {
    return cancellable(transaction.table(table).scan(RowScan.of(ranges), guard));
  }

  private Iterator<Row> cancellable(Iterator<Row> rows) {
    return Iterators.transform(
        rows,
        row -> {
          context.checkCancelled();
          return row;
        });
  }

  private Iterator<@Nullable Object[]> fetch(Table table, List<Key> keys, Guard guard) {
    return existing(
        table.spec(),
        keys,
        guard,
        () -> {
          ChunkReader chunks = new ChunkReader(transaction, table.spec(), guard);
          return (key, row) -> table.codec().decode(key, chunks.read(key, row));
        });
  }

  /**
   * Gets rows or entries in batches, and decodes those that exist. Each batch has its own decoder.
   */
  private <T> Iterator<T> existing(
      TableSpec table,
      List<Key> keys,
      Guard guard,
      Supplier<BiFunction<Key, Document, T>> decoders) {
    return new AbstractIterator<>() {
      private List<Optional<Document>> batch = List.of();
      private @Nullable BiFunction<Key, Document, T> decoder;
      private int next;

      @Override
      protected @Nullable T computeNext() {
        for (; next < keys.size(); next++) {
          if (decoder == null || next % BATCH_KEYS_MAX == 0) {
            context.checkCancelled();
            int end = Math.min(keys.size(), next + BATCH_KEYS_MAX);
            batch = transaction.table(table).get(keys.subList(next, end), guard);
            decoder = decoders.get();
          }
          Optional<Document> found = batch.get(next % BATCH_KEYS_MAX);
          if (found.isPresent()) {
            return decoder.apply(keys.get(next++), found.get());
          }
        }
        return endOfData();
      }
    };
  }

  private static <T, R> Iterator<R> inBatches(
      Iterator<T> inputs, Function<List<T>, Iterator<R>> read) {
    return inBatches(inputs, BATCH_KEYS_MAX, 1, read);
  }

  /**
   * Reads the inputs lazily in batches. Each batch is {@code growth} times as large as the one
   * before, up to {@code BATCH_KEYS_MAX}.
   */
  private static <T, R> Iterator<R> inBatches(
      Iterator<T> inputs, int firstSize, int growth, Function<List<T>, Iterator<R>> read) {
    return Iterators.concat(
        new Iterator<Iterator<R>>() {
          private int size = Math.min(firstSize, BATCH_KEYS_MAX);

          @Override
          public boolean hasNext() {
            return inputs.hasNext();
          }

          @Override
          public Iterator<R> next() {
            // Iterators.partition would allocate a whole batch for a single key.
            List<T> batch = Lists.newArrayList(Iterators.limit(inputs, size));
            size = Math.min(growth * size, BATCH_KEYS_MAX);
            return read.apply(batch);
          }
        });
  }

  /** The first components of a table's key. */
  public static Key key(Index index, List<Object> values) {
    List<KeyPart> parts = new ArrayList<>(values.size());
    for (int i = 0; i < values.size(); i++) {
      parts.add(KeyValues.encode(index.keys().get(i).type(), values.get(i)));
    }
    return new Key(parts);
  }

  static TableSpec spec(Index index) {
    return index.isKey() ? index.table().spec() : index.entries().spec();
  }
}
