package dev.isochrone.sql.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.FieldFinder;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes some columns of stored rows, and skips the others. A stored row is a key and a document
 * of named fields. The reader needs no schema, because each column's {@code Source} says where its
 * value is. Immutable.
 */
public final class ColumnReader {
  /**
   * Where and how a column is stored. The names must not change, because they are part of the
   * encoded plans (fragments) that nodes send to each other.
   */
  public enum Form {
    /** A component of the key. */
    KEY,
    /** A field of the document. */
    FIELD,
    /** A list or map that was declared outside SQL, and is shown as {@code jsonb}. */
    JSON_FIELD,
    /** The whole document, shown as JSON. */
    DOCUMENT,
    /** The whole key, which follows the columns of a row. */
    ROW_KEY
  }

  /**
   * The place of one column.
   *
   * @param keyPart its position in the key, if it is there
   * @param missing the value of rows that lack the field, because they were written before the
   *     column was added
   */
  public record Source(Type type, Form form, int keyPart, String field, Value missing) {
    /**
     * Decodes the column's value.
     *
     * @param stored the value of its field, or the whole document for the form {@code DOCUMENT};
     *     null if the row lacks the field
     */
    @Nullable Object decode(@Nullable Key key, @Nullable Value stored) {
      Value value = stored == null ? missing : stored;
      return switch (form) {
        case KEY -> KeyValues.decode(type, requireNonNull(key).parts().get(keyPart));
        case FIELD -> StoredValues.decode(type, value);
        case JSON_FIELD -> value == Value.Null.NULL ? null : JsonValues.toJson(value);
        case DOCUMENT -> JsonValues.toJson(value);
        case ROW_KEY -> key;
      };
    }

    boolean isField() {
      return form == Form.FIELD || form == Form.JSON_FIELD;
    }
  }

  private final List<Source> sources;
  private final FieldFinder finder;

  /** For each source, the position of its field among the names; -1 if it has none. */
  private final int[] fields;

  public ColumnReader(List<Source> sources) {
    this.sources = sources;
    List<Bytes> names =
        sources.stream().filter(Source::isField).map(ColumnReader::name).sorted().toList();
    this.fields =
        sources.stream()
            .mapToInt(each -> each.isField() ? names.indexOf(name(each)) : -1)
            .toArray();
    this.finder = new FieldFinder(names);
  }

  public static SqlException damaged() {
    return SqlState.DATA_CORRUPTED.error("a stored row can't be decoded");
  }

  private static Bytes name(Source source) {
    return Bytes.wrap(source.field().getBytes(UTF_8));
  }

  /**
   * The values of all columns. Throws {@link LargeValueException} if it meets a large value, which
   * is stored in further rows (chunks) that the caller must read first.
   */
  public @Nullable Object[] read(RowBytes row) throws FormatException {
    int[] offsets = new int[finder.size()];
    finder.find(row.array(), row.from(), row.to(), offsets, 0);
    @Nullable Object[] values = new Object[fields.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = read(row, i, offset(offsets, 0, i));
    }
    return values;
  }

  /** The value of one column, given its {@link #offset}. */
  public @Nullable Object read(RowBytes row, int column, int offset) throws FormatException {
    Source source = sources.get(column);
    return switch (source.form()) {
      case FIELD, JSON_FIELD ->
          source.decode(
              null,
              offset == FieldFinder.ABSENT
                  ? null
                  : DocumentCodec.decodeValue(
                      new ByteReader(row.array(), offset, row.to() - offset)));
      case KEY -> {
        var tuple =
            new ByteReader(
                row.key().shared(), row.tupleFrom(), row.key().length() - row.tupleFrom());
        yield KeyValues.decode(source.type(), KeyTuple.decodePart(tuple, source.keyPart()));
      }
      case DOCUMENT ->
          source.decode(
              null,
              new Value.Mapping(
                  DocumentCodec.decode(row.document(), Chunks.ROW_BYTES_MAX).fields()));
      case ROW_KEY -> rowKey(row);
    };
  }

  /**
   * The key of a row. It throws for a row with any large value, even in a column that is not read:
   * the row may be written next, and that write must delete the chunks of dropped columns too.
   */
  private static Key rowKey(RowBytes row) throws FormatException {
    if (!Chunks.references(DocumentCodec.fromVerifiedRecord(row.document())).isEmpty()) {
      throw new LargeValueException();
    }
    return KeyTuple.decode(row.tuple());
  }

  /** Finds the fields of rows, for {@link #offset}. */
  public int[] locate(List<RowBytes> rows) throws FormatException {
    int[] offsets = new int[rows.size() * finder.size()];
    for (int i = 0; i < rows.size(); i++) {
      RowBytes row = rows.get(i);
      finder.find(row.array(), row.from(), row.to(), offsets, i * finder.size());
    }
    return offsets;
  }

  /** Where the value of a column begins in its row's array, or {@link FieldFinder#ABSENT}. */
  public int offset(int[] offsets, int row, int column) {
    return fields[column] < 0 ? FieldFinder.ABSENT : offsets[row * finder.size() + fields[column]];
  }
}
