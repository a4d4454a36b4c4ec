package dev.isochrone.sql.schema;

import static java.util.Objects.requireNonNull;

import dev.isochrone.model.bytes.ByteWriter;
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
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTransaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an index, which are the rows of its hidden table.
 *
 * <pre>
 * key       the columns of the home rule, if any | bucket | values | row
 * document  {unique_row}, if row is empty
 * </pre>
 *
 * <p>The key ends with the key of the indexed row, unless the values must be unique. The bucket is
 * a hash of the first value outside the home rule. So equal values are in one partition, and a
 * range needs {@value #BUCKETS} scans. Rows whose first value is null have no entry.
 */
public final class EntryCodec {
  private static final int BUCKETS = 16;
  private static final int OWN_KEY_COLUMNS = 3;
  private static final String ROW_FIELD = "sql_unique_row";

  // Each value begins with one of the first two marks.
  private static final int VALUE = 1;
  private static final int NULL = 2;
  private static final int ABOVE_ALL = 3;

  private final TableSpec spec;
  private final List<SqlColumn> columns;
  private final boolean isUnique;

  /** The positions in the index of the columns of the home rule. */
  private final List<Integer> homes;

  private final int hashed;

  EntryCodec(TableSpec spec, List<SqlColumn> columns, boolean isUnique) {
    this.spec = spec;
    this.columns = columns;
    this.isUnique = isUnique;
    List<String> fields = columns.stream().map(SqlColumn::field).toList();
    this.homes =
        spec.key().stream()
            .limit(Math.max(0, spec.key().size() - OWN_KEY_COLUMNS))
            .map(column -> fields.indexOf(column.name()))
            .toList();
    this.hashed =
        IntStream.range(0, columns.size()).filter(i -> !homes.contains(i)).findFirst().orElse(0);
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

  int prefixMin() {
    return homes.stream().mapToInt(position -> position + 1).max().orElse(0);
  }

  /** The entry of a row with these values of the indexed columns. */
  public Optional<StoreTransaction.Row> entry(List<? extends @Nullable Object> values, Key row) {
    if (values.get(0) == null) {
      return Optional.empty();
    }
    Bytes rowBytes = KeyTuple.encode(row);
    return Optional.of(
        isUnique && values.stream().allMatch(Objects::nonNull)
            ? new StoreTransaction.Row(
                uniqueKey(values), Document.of(Map.of(ROW_FIELD, new Value.Binary(rowBytes))))
            : new StoreTransaction.Row(
                key(values, bucket(values), encode(values).toBytes(), rowBytes), Document.EMPTY));
  }

  /** The key of the only entry that these values can have in a unique index. */
  public Key uniqueKey(List<? extends @Nullable Object> values) {
    return key(values, bucket(values), encode(values).toBytes(), Bytes.EMPTY);
  }

  /**
   * The entry that stands in for a unique one while another row has that. It ends with its row's
   * key, so a range finds both. No transaction commits it.
   */
  public static StoreTransaction.Row provisional(StoreTransaction.Row entry) {
    List<KeyPart> parts = new ArrayList<>(entry.key().parts());
    parts.set(parts.size() - 1, new KeyPart.Binary(KeyTuple.encode(rowOf(entry))));
    return new StoreTransaction.Row(new Key(parts), Document.EMPTY);
  }

  /** A partition key with the home of the entries that begin with these values. */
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
      return KeyTuple.decode(
          isUnique(entry.key())
              ? entry.document().get(ROW_FIELD, Value.Binary.class).value()
              : rowBytes(entry.key()));
    } catch (FormatException | MappingException e) {
      throw SqlState.DATA_CORRUPTED.error(
          "an index has a damaged entry; drop it and create it again");
    }
  }

  private static Bytes rowBytes(Key entry) {
    return ((KeyPart.Binary) KeyValues.last(entry)).value();
  }

  /**
   * The ranges of the entries that begin with these values, and whose next value is within the
   * inclusive bounds. The prefix must have the columns of the home rule.
   */
  public List<ScanRange> ranges(List<Object> prefix, Optional<Object> from, Optional<Object> to) {
    Bytes lower = encode(extended(prefix, from)).toBytes();
    int end = to.isEmpty() && from.isPresent() ? NULL : ABOVE_ALL;
    Bytes upper = encode(extended(prefix, to)).u8(end).toBytes();
    if (lower.compareTo(upper) >= 0) {
      return List.of();
    }
    IntStream buckets =
        hashed < prefix.size() ? IntStream.of(bucket(prefix)) : IntStream.range(0, BUCKETS);
    return buckets
        .mapToObj(
            bucket -> {
              Key first = key(prefix, bucket, lower);
              return ScanRange.of(first.prefix(homes.size() + 1))
                  .from(first)
                  .to(key(prefix, bucket, upper));
            })
        .toList();
  }

  private static List<Object> extended(List<Object> prefix, Optional<Object> next) {
    return Stream.concat(prefix.stream(), next.stream()).toList();
  }

  private Key key(List<? extends @Nullable Object> values, int bucket, Bytes... rest) {
    List<KeyPart> parts = new ArrayList<>();
    homes.forEach(home -> parts.add(part(home, requireNonNull(values.get(home)))));
    parts.add(new KeyPart.Int64(bucket));
    Arrays.stream(rest).forEach(bytes -> parts.add(new KeyPart.Binary(bytes)));
    return new Key(parts);
  }

  private int bucket(List<? extends @Nullable Object> values) {
    Object value = values.get(hashed);
    return value == null ? 0 : Math.floorMod(Murmur3.of(bytes(hashed, value)).low(), BUCKETS);
  }

  private ByteWriter encode(List<? extends @Nullable Object> values) {
    ByteWriter out = new ByteWriter();
    for (int i = 0; i < values.size(); i++) {
      Object value = values.get(i);
      if (value == null) {
        out.u8(NULL);
      } else {
        out.u8(VALUE).raw(bytes(i, value));
      }
    }
    return out;
  }

  private Bytes bytes(int position, Object value) {
    return KeyTuple.encode(Key.of(part(position, value)));
  }

  private KeyPart part(int position, Object value) {
    return KeyValues.encode(columns.get(position).type(), value);
  }
}
