package dev.isochrone.sql.schema;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.StoreTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the entries of an index, which are the rows of its hidden table.
 *
 * <pre>
 * key       the columns of the home rule, if any | bucket | values | row
 * document  {unique_row}, if row is empty; {covered}, if the index has included columns
 * </pre>
 *
 * <p>The <b>home rule</b> of a table says which columns choose a row's home. An entry's key ends
 * with the key of the indexed row, unless the values must be unique. Then equal values get the same
 * key, and the document names the row. The "keys" of an index, in contrast, are its indexed columns
 * and expressions.
 *
 * <p>The bucket is a hash of the first value outside the home rule. So equal values are in one
 * partition, and a range needs {@value #BUCKETS} scans. If that value is null, the row's key
 * decides the bucket.
 *
 * <p>With a {@link Locality}, each entry's key begins with a home instead. The instance methods
 * leave that to their callers.
 *
 * <p>With residency by home, an index that lacks the columns of its table's rule has one home in
 * each domain. The keys of its entries begin with the name of the domain.
 *
 * <p>An index may still have the <b>first format</b>. In that format, all indexed columns ascend,
 * and rows whose first value is null have no entry.
 */
public final class EntryCodec {
  public static final int BUCKETS = 16;
  public static final String DOMAIN_COLUMN = "sql_domain";

  /** The last three components of each key: bucket, values and row. */
  private static final int OWN_KEY_COLUMNS = 3;

  private static final int REPAIR_MARK_BUCKET = -1;
  public static final String ROW_FIELD = "sql_unique_row";
  private static final String COVERED_FIELD = "sql_covered";

  /**
   * A limit for the keys after a prefix, which are compared as a row. Without values, it only
   * excludes nulls.
   */
  public record Bound(List<Object> values, boolean isInclusive) {}

  /** The kinds of entries. Each has buckets of its own. */
  enum Space {
    /** The entries of a table without a locality. */
    PLAIN(0),
    /**
     * Entries under the home of their row. They end with the row's key without its home, so that
     * the entries of all homes sort alike.
     */
    BY_HOME(BUCKETS),
    /** Claims, which are under the arbiter of their values. */
    CLAIMS(2 * BUCKETS);

    private final int firstBucket;

    Space(int firstBucket) {
      this.firstBucket = firstBucket;
    }
  }

  private final TableSpec spec;
  private final Space space;
  private final IndexValues encoding;
  private final boolean isUnique;

  /** Whether nulls count as equal for uniqueness, as with {@code NULLS NOT DISTINCT}. */
  private final boolean areNullsEqual;

  /** Whether rows whose first value is null have entries; false in the first format. */
  private final boolean hasLeadingNulls;

  /** The positions in the index of the columns of the home rule. */
  private final List<Integer> homes;

  /** The position in the index of the key whose value chooses the bucket. */
  private final int hashed;

  /** The residency domain with which all keys begin, if the index has one home in each domain. */
  private final Optional<KeyPart> domain;

  /** {@code fields} has the stored field of each key, which is empty for an expression. */
  EntryCodec(
      TableSpec spec,
      Border border,
      Space space,
      List<String> fields,
      Supplier<List<Index.KeyPart>> keys,
      boolean isUnique,
      boolean areNullsEqual,
      boolean hasLeadingNulls) {
    this.spec = spec;
    this.space = space;
    this.encoding = new IndexValues(keys);
    this.isUnique = isUnique;
    this.areNullsEqual = areNullsEqual;
    this.hasLeadingNulls = hasLeadingNulls;
    // The index has one home in each domain if its rule reads a column that is none of its keys.
    // The values of that rule are the domains, and `narrow` leaves the one of this node.
    this.domain =
        (spec.placement().rule() instanceof HomeRule.ByValue rule
                && space == Space.PLAIN
                && !fields.contains(rule.column()))
            ? Optional.of(
                new KeyPart.Text(border.narrow(spec, List.copyOf(rule.regions().keySet())).get(0)))
            : Optional.empty();
    // The home columns are those before the last three of the hidden table's key. With a locality
    // or a domain, that first component is no key of the index, so there are none.
    this.homes =
        spec.key().stream()
            .limit(
                (space == Space.PLAIN && domain.isEmpty())
                    ? Math.max(0, spec.key().size() - OWN_KEY_COLUMNS)
                    : 0)
            .map(column -> fields.indexOf(column.name()))
            .toList();
    this.hashed =
        IntStream.range(0, fields.size()).filter(i -> !homes.contains(i)).findFirst().orElse(0);
  }

  /** The hidden table of a new index. Its rule may only read columns of the index. */
  public static TableSpec newSpec(
      int id, TableName name, TableSpec.Placement placement, TableAttributes attributes) {
    List<KeyColumn> key = new ArrayList<>(placement.rule().columns());
    key.add(new KeyColumn("sql_bucket", KeyType.INT64));
    int partitionKeyColumns = key.size();
    key.add(new KeyColumn("sql_values", KeyType.BYTES));
    key.add(new KeyColumn("sql_row", KeyType.BYTES));
    return new TableSpec(
        id,
        name,
        key,
        partitionKeyColumns,
        List.of(),
        placement,
        TableSpec.Versions.FIRST,
        attributes);
  }

  public TableSpec spec() {
    return spec;
  }

  /** Whether its keys begin with the name of a residency domain. */
  public boolean isByDomain() {
    return domain.isPresent();
  }

  /**
   * The number of leading columns whose values a lookup needs, so that it has all columns of the
   * home rule.
   */
  int prefixMin() {
    return homes.stream().mapToInt(position -> position + 1).max().orElse(0);
  }

  /** The number of components of an entry's key before those that have the order of the index. */
  public int skipped() {
    return spec.partitionKeyColumns();
  }

  /**
   * The entry of a row with these values of the keys, and of the covered columns. Empty if a null
   * needs no entry: as a claim, because it equals nothing, or as the first value in the first
   * format. Neither applies if nulls count as equal.
   *
   * <p>In a unique index, values with a null that equals nothing can occur in many rows. Their
   * entries therefore end with the row's key, like those of any other index.
   */
  Optional<StoreTransaction.Row> entry(
      List<? extends @Nullable Object> values, Key row, List<? extends @Nullable Object> covered) {
    boolean hasDistinctNull = !areNullsEqual && Iterables.any(values, Objects::isNull);
    if (hasDistinctNull && (space == Space.CLAIMS || (!hasLeadingNulls && values.get(0) == null))) {
      return Optional.empty();
    }

    Map<String, Value> fields = new HashMap<>();
    if (!covered.isEmpty()) {
      fields.put(
          COVERED_FIELD, new Value.Listing(covered.stream().map(StoredValues::encode).toList()));
    }
    if (isUnique && !hasDistinctNull) {
      fields.put(ROW_FIELD, new Value.Binary(KeyTuple.encode(row)));
      return Optional.of(new StoreTransaction.Row(uniqueKey(values), Document.of(fields)));
    }
    Bytes rowBytes = KeyTuple.encode(space == Space.BY_HOME ? HomeKeys.withoutHome(row) : row);
    @Nullable Bytes[] encoded = encoding.encodeEach(values);
    int bucket = bucket((hasLeadingNulls && encoded[hashed] == null) ? rowBytes : encoded[hashed]);
    return Optional.of(
        new StoreTransaction.Row(
            key(values, bucket, encoding.join(encoded).toBytes(), rowBytes),
            fields.isEmpty() ? Document.EMPTY : Document.of(fields)));
  }

  static List<Value> coveredBy(StoreTransaction.Row entry) {
    return entry.document().get(COVERED_FIELD, Value.Listing.class).values();
  }

  /**
   * Whether {@link #valuesOf} has the very value of the key at this position. It does not for
   * claims, nor for types whose encoding gives back only an equal value.
   */
  boolean hasValue(int key) {
    return space != Space.CLAIMS && encoding.isExact(key);
  }

  @Nullable Object[] valuesOf(Key entry) {
    try {
      return encoding.decode(
          ((KeyPart.Binary) entry.parts().get(entry.parts().size() - 2)).value());
    } catch (FormatException e) {
      throw damaged();
    }
  }

  private static SqlException damaged() {
    return SqlState.DATA_CORRUPTED.error("an index has a damaged entry; run REINDEX");
  }

  /** The key of the only entry that these values can have in a unique index. */
  public Key uniqueKey(List<? extends @Nullable Object> values) {
    @Nullable Bytes[] encoded = encoding.encodeEach(values);
    return key(values, bucket(encoded[hashed]), encoding.join(encoded).toBytes(), Bytes.EMPTY);
  }

  /**
   * The entry that a row has in a deferrable unique index while another row still has the unique
   * entry of its values. It ends with its row's key, so a range finds both entries. No transaction
   * commits it.
   */
  public static StoreTransaction.Row provisional(StoreTransaction.Row entry) {
    List<KeyPart> parts = new ArrayList<>(entry.key().parts());
    Key row = isByHome(entry.key()) ? HomeKeys.withoutHome(rowOf(entry)) : rowOf(entry);
    parts.set(parts.size() - 1, new KeyPart.Binary(KeyTuple.encode(row)));
    return new StoreTransaction.Row(new Key(parts), Document.EMPTY);
  }

  /**
   * The key that a repair deletes as a mark, when it removes a wrong entry of a row. No entry has
   * this key, and rows with equal home columns share it.
   *
   * <p>An erasure computes a row's entries from the row's versions, and would miss the wrong entry
   * in history. So it looks for the deletion of this key, and scans the index if it finds one. The
   * mark lasts for the window of history, as the wrong entry does.
   */
  public Key repairMark(TableSpec table, Key row) {
    List<String> names = Lists.transform(table.key(), KeyColumn::name);
    List<KeyPart> parts = new ArrayList<>();
    for (KeyColumn home : spec.key().subList(0, spec.key().size() - OWN_KEY_COLUMNS)) {
      parts.add(domain.orElseGet(() -> row.parts().get(names.indexOf(home.name()))));
    }
    KeyPart empty = new KeyPart.Binary(Bytes.EMPTY);
    parts.addAll(List.of(new KeyPart.Int64(REPAIR_MARK_BUCKET), empty, empty));
    return new Key(parts);
  }

  public static boolean isRepairMark(Key key) {
    return bucketOf(key) == REPAIR_MARK_BUCKET;
  }

  /**
   * A partition key with the home of the entries that begin with these values. If the prefix lacks
   * the value that chooses the bucket, it takes the first bucket, because all buckets have the same
   * home.
   */
  public Key partitionKey(List<Object> prefix) {
    return key(prefix, hashed < prefix.size() ? bucket(prefix) : 0);
  }

  /** Whether no other row may have an entry with this key. */
  public static boolean isUnique(Key entry) {
    return rowBytes(entry).isEmpty();
  }

  /** The key of the row that an entry names. */
  public static Key rowOf(StoreTransaction.Row entry) {
    try {
      if (isUnique(entry.key())) {
        return KeyTuple.decode(entry.document().get(ROW_FIELD, Value.Binary.class).value());
      }
      Key row = KeyTuple.decode(rowBytes(entry.key()));
      return isByHome(entry.key()) ? HomeKeys.under(HomeKeys.homeOf(entry.key()), row) : row;
    } catch (FormatException | MappingException e) {
      throw damaged();
    }
  }

  public static boolean isClaim(Key entry) {
    return isIn(Space.CLAIMS, entry);
  }

  private static boolean isByHome(Key entry) {
    return isIn(Space.BY_HOME, entry);
  }

  /** Whether an entry's bucket is among the {@code BUCKETS} consecutive ones of a space. */
  private static boolean isIn(Space space, Key entry) {
    long bucket = bucketOf(entry);
    return bucket - bucket % BUCKETS == space.firstBucket;
  }

  private static long bucketOf(Key entry) {
    return ((KeyPart.Int64) entry.parts().get(entry.parts().size() - OWN_KEY_COLUMNS)).value();
  }

  /** What orders the entries with equal values. */
  public static Bytes rowBytes(Key entry) {
    return ((KeyPart.Binary) KeyValues.last(entry)).value();
  }

  /**
   * Disjoint ranges with at least the entries that begin with these values, and whose next values
   * are within the bounds. The prefix must have the columns of the home rule.
   *
   * @param lower limits the values from below, whatever their direction in the index
   */
  public List<ScanRange> ranges(
      List<? extends @Nullable Object> prefix, Optional<Bound> lower, Optional<Bound> upper) {
    Range<Bytes> range = encoding.range(prefix, lower, upper);
    // No entry has a null in a home column.
    if (range.isEmpty() || homes.stream().anyMatch(home -> prefix.get(home) == null)) {
      return List.of();
    }
    // One bucket suffices if the prefix has the value that chooses it. Entries with a null there
    // are spread by their rows' keys, so a search for null reads all buckets.
    IntStream buckets =
        (hashed < prefix.size() && prefix.get(hashed) != null)
            ? IntStream.of(bucket(prefix))
            : IntStream.range(0, BUCKETS);
    return buckets
        .mapToObj(bucket ->
            ScanRange.of(key(prefix, bucket))
                .from(key(prefix, bucket, range.lowerEndpoint()))
                .to(key(prefix, bucket, range.upperEndpoint())))
        .toList();
  }

  private Key key(List<? extends @Nullable Object> values, int bucket, Bytes... rest) {
    List<KeyPart> parts = new ArrayList<>(homes.size() + 4);
    domain.ifPresent(parts::add);
    homes.forEach(home -> parts.add(encoding.part(home, requireNonNull(values.get(home)))));
    parts.add(new KeyPart.Int64(space.firstBucket + bucket));
    for (Bytes bytes : rest) {
      parts.add(new KeyPart.Binary(bytes));
    }
    return new Key(parts);
  }

  private int bucket(List<? extends @Nullable Object> values) {
    Object value = values.get(hashed);
    return bucket(value == null ? null : encoding.bytes(hashed, value));
  }

  private static int bucket(@Nullable Bytes bytes) {
    return bytes == null ? 0 : Math.floorMod(Murmur3.of(bytes).low(), BUCKETS);
  }
}
