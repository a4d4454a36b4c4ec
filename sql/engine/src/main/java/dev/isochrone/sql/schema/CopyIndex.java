package dev.isochrone.sql.schema;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.store.IndexFilter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An index of a multi-master table. It has no hidden table: each replica derives the entries from
 * its own rows. This class gives each row its <b>position</b> in the index, which is the encoded
 * values of the index's keys.
 *
 * <p>Replicas can't refuse a row of another region. So long values are cut, and a row whose values
 * can't be computed has a special position that every lookup reads. Immutable.
 */
public final class CopyIndex {
  private static final int POSITION_BYTES_MAX = 256;

  /** The position of a row whose values can't be computed. Every {@code filter} includes it. */
  private static final Bytes UNKNOWN = Bytes.wrap(new byte[] {-1});

  private final Index index;
  private final IndexValues encoding;

  /** The positions in the table of the columns that the index reads. */
  private final List<Integer> inputs;

  private final ColumnReader reader;
  private final long id;

  public CopyIndex(Index index) {
    this.index = index;
    this.encoding = new IndexValues(index::keys);
    this.inputs = index.inputs().stream().distinct().toList();
    List<ColumnReader.Source> sources = inputs.stream().map(index.table().codec()::source).toList();
    this.reader = new ColumnReader(sources);
    ByteWriter meaning = new ByteWriter().u32(index.spec().id()).u64(index.definition().entries());
    index.shape().texts().forEach(meaning::string);
    sources.forEach(each -> meaning.u32(each.type().oid()).u32(each.type().modifier()));
    sources.forEach(each -> each.type().collation().ifPresent(own -> own.write(meaning)));
    this.id = Murmur3.of(meaning.toBytes()).low();
  }

  /**
   * A hash of all that decides the positions of rows. It changes with {@code REINDEX}, and with
   * every definition that could give a row another position.
   */
  public long id() {
    return id;
  }

  public TableSpec table() {
    return index.spec();
  }

  public String name() {
    return index.name();
  }

  /** Empty if a partial index leaves the row out. */
  public Optional<Bytes> position(@Nullable Object[] row) {
    try {
      return index.accepts(row, () -> {})
          ? Optional.of(cut(encoding.encode(index.values(row, () -> {})).toBytes()))
          : Optional.empty();
    } catch (SqlException e) {
      return Optional.of(UNKNOWN);
    }
  }

  /** The position of a stored row, given its encoded key tuple and its document. */
  public Optional<Bytes> position(Bytes tuple, Bytes document) throws FormatException {
    try {
      @Nullable Object[] values = reader.read(new RowBytes(tuple, document));
      // The last element of a row is for its key, and stays null here.
      @Nullable Object[] row = new Object[index.table().columns().size() + 1];
      for (int i = 0; i < values.length; i++) {
        row[inputs.get(i)] = values[i];
      }
      return position(row);
    } catch (SqlException | LargeValueException e) {
      return Optional.of(UNKNOWN);
    }
  }

  /**
   * Returns the ranges of positions that a lookup must read. They have all rows whose leading index
   * values equal one of the prefixes, and whose next values are within the bounds. They can have
   * other rows too, because long positions are cut, and because they include {@code UNKNOWN}.
   */
  public IndexFilter filter(
      List<List<@Nullable Object>> prefixes, Optional<Bound> lower, Optional<Bound> upper) {
    RangeSet<Bytes> positions = TreeRangeSet.create();
    positions.add(Range.closedOpen(UNKNOWN, after(UNKNOWN)));
    for (List<@Nullable Object> prefix : prefixes) {
      Range<Bytes> range = encoding.range(prefix, lower, upper);
      Bytes end = range.upperEndpoint();
      positions.add(
          Range.closedOpen(
              cut(range.lowerEndpoint()),
              end.length() > POSITION_BYTES_MAX ? after(cut(end)) : end));
    }
    return new IndexFilter(id, positions);
  }

  /**
   * The key of a row's entry in the index: its position, a zero byte, and the row's stored key. If
   * a range of a {@link #filter} contains the position, it also contains this key.
   */
  public static Bytes entry(Bytes position, StoredKey row) {
    return new ByteWriter().raw(position).u8(0).raw(row.bytes()).toBytes();
  }

  /** A bound above all entries with this position, because these continue with a zero byte. */
  private static Bytes after(Bytes position) {
    return new ByteWriter().raw(position).u8(1).toBytes();
  }

  private static Bytes cut(Bytes values) {
    return values.length() > POSITION_BYTES_MAX ? values.slice(0, POSITION_BYTES_MAX) : values;
  }
}
