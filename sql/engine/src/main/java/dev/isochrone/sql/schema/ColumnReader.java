package dev.isochrone.sql.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.type.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes some columns of stored rows, and skips the others. It needs no schema. Immutable. */
public final class ColumnReader {
  /** Where and how a column is stored. The names are part of the format of fragments. */
  public enum Form {
    KEY,
    FIELD,
    /** A list or map that was declared outside SQL, and is shown as {@code jsonb}. */
    JSON_FIELD,
    DOCUMENT,
    /** The whole key, which follows the columns of a row. */
    ROW_KEY
  }

  /**
   * The place of one column.
   *
   * @param keyPart its position in the key, if it is there
   * @param missing see {@link SqlColumn#missing}
   */
  public record Source(Type type, Form form, int keyPart, String field, Value missing) {
    /** The value is that of its field, if it has one, or of the whole document. */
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
  private final List<Bytes> names;

  /** For each source, the position of its field among the names; -1 if it has none. */
  private final int[] fields;

  private final boolean needsKey;

  /** Whether the row may be written next, which must delete the chunks of dropped columns too. */
  private final boolean hasRowKey;

  public ColumnReader(List<Source> sources) {
    this.sources = sources;
    this.names = sources.stream().filter(Source::isField).map(ColumnReader::name).sorted().toList();
    this.fields =
        sources.stream()
            .mapToInt(each -> each.isField() ? names.indexOf(name(each)) : -1)
            .toArray();
    this.hasRowKey = sources.stream().anyMatch(each -> each.form() == Form.ROW_KEY);
    this.needsKey = hasRowKey || sources.stream().anyMatch(each -> each.form() == Form.KEY);
  }

  private static Bytes name(Source source) {
    return Bytes.wrap(source.field().getBytes(UTF_8));
  }

  /**
   * Takes an encoded key tuple and document. Throws {@link LargeValueException} if it needs chunks.
   */
  public @Nullable Object[] read(Bytes tuple, Bytes document) throws FormatException {
    if (hasRowKey && !Chunks.references(DocumentCodec.fromVerifiedRecord(document)).isEmpty()) {
      throw new LargeValueException();
    }
    Key key = needsKey ? KeyTuple.decode(tuple) : null;
    @Nullable Value[] values = DocumentCodec.decodeSome(document, names);
    @Nullable Object[] row = new Object[fields.length];
    for (int i = 0; i < row.length; i++) {
      Source source = sources.get(i);
      row[i] =
          source.decode(
              key,
              fields[i] >= 0
                  ? values[fields[i]]
                  : source.form() == Form.DOCUMENT
                      ? new Value.Mapping(
                          DocumentCodec.decode(document, Chunks.ROW_BYTES_MAX).fields())
                      : null);
    }
    return row;
  }
}
