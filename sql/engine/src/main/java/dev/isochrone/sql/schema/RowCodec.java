package dev.isochrone.sql.schema;

import static java.util.Objects.requireNonNull;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.FieldLayout;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.ColumnReader.Form;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the rows of one table to keys and documents, and back. A row has the table's columns,
 * followed by its {@link Key}.
 *
 * <p>A column is stored in one of these forms: as a component of the key ({@code KEY}), as a field
 * of the document ({@code FIELD}), as a field that was declared outside SQL and is shown as {@code
 * jsonb} ({@code JSON_FIELD}), or as the whole document, shown as JSON ({@code DOCUMENT}). A
 * <b>source</b> says where one element of a row comes from. The <b>layout</b> gives each field a
 * position.
 */
public final class RowCodec {
  private final List<SqlColumn> columns;
  private final List<Form> forms;
  private final List<ColumnReader.Source> sources = new ArrayList<>();

  /**
   * For each component of the key, the position of its column; -1 for the hidden component, a
   * random UUID that no column shows.
   */
  private final List<Integer> keyColumns;

  private final FieldLayout layout;

  /** For each source, its position in the layout; -1 if it is no field. */
  private final int[] fieldAt;

  RowCodec(TableSpec spec, List<SqlColumn> columns) {
    this.columns = columns;
    List<String> fields = columns.stream().map(SqlColumn::field).toList();
    this.keyColumns = spec.key().stream().map(key -> fields.indexOf(key.name())).toList();
    this.forms = IntStream.range(0, columns.size()).mapToObj(i -> form(spec, i)).toList();
    for (SqlColumn column : columns) {
      int i = sources.size();
      sources.add(
          new ColumnReader.Source(
              column.type(),
              forms.get(i),
              keyColumns.indexOf(i),
              column.field(),
              column.missing()));
    }
    // The last element of a row is its whole key. That form ignores the type and the field.
    sources.add(new ColumnReader.Source(Types.BOOL, Form.ROW_KEY, -1, "", Value.Null.NULL));
    this.layout =
        new FieldLayout(
            sources.stream()
                .filter(ColumnReader.Source::isField)
                .map(ColumnReader.Source::field)
                .toList());
    this.fieldAt =
        sources.stream().map(ColumnReader.Source::field).mapToInt(layout::positionOf).toArray();
  }

  /**
   * The form of a column. One without a field name shows the whole document. A {@code jsonb} column
   * is a {@code JSON_FIELD} if the stored table declares its field with another type than a string,
   * such as a list or map.
   */
  private Form form(TableSpec spec, int position) {
    SqlColumn column = columns.get(position);
    if (keyColumns.contains(position)) {
      return Form.KEY;
    } else if (column.field().isEmpty()) {
      return Form.DOCUMENT;
    }
    return column.type().is(Types.JSONB)
            && spec.columns().stream()
                .anyMatch(
                    each -> each.name().equals(column.field()) && each.type() != ValueType.STRING)
        ? Form.JSON_FIELD
        : Form.FIELD;
  }

  /** The last element of a row. */
  public static Key keyOf(@Nullable Object[] row) {
    return (Key) requireNonNull(row[row.length - 1]);
  }

  /** The values at these positions of a row. */
  public static List<@Nullable Object> values(@Nullable Object[] row, List<Integer> positions) {
    List<@Nullable Object> values = new ArrayList<>(positions.size());
    positions.forEach(position -> values.add(row[position]));
    return values;
  }

  /** A copy of a row with only the values at these positions, and its key. It may be shorter. */
  public static @Nullable Object[] only(@Nullable Object[] row, List<Integer> positions) {
    @Nullable Object[] copy = new Object[Collections.max(positions) + 2];
    positions.forEach(at -> copy[at] = row[at]);
    copy[copy.length - 1] = keyOf(row);
    return copy;
  }

  /** The positions of the columns that are stored in the key. */
  public List<Integer> keyColumns() {
    return keyColumns.stream().filter(position -> position >= 0).toList();
  }

  /** Whether a column is stored as a field of its own, as {@link StoredValues} encodes it. */
  public boolean isPlainField(int position) {
    return forms.get(position) == Form.FIELD;
  }

  /** Whether the key ends with a random UUID that no column shows. */
  public boolean hasHiddenKey() {
    return keyColumns.get(keyColumns.size() - 1) < 0;
  }

  /**
   * Copies the columns of a row and appends its key.
   *
   * @param hidden gives the hidden component of the key
   */
  public @Nullable Object[] withKey(@Nullable Object[] row, Supplier<KeyPart> hidden) {
    List<KeyPart> parts = new ArrayList<>(keyColumns.size());
    for (int at : keyColumns) {
      parts.add(
          at < 0
              ? hidden.get()
              : KeyValues.encode(columns.get(at).type(), requireNonNull(row[at])));
    }
    @Nullable Object[] result = Arrays.copyOf(row, columns.size() + 1);
    result[columns.size()] = new Key(parts);
    return result;
  }

  public StoreTransaction.Row encode(@Nullable Object[] row) {
    @Nullable Value[] values = new Value[layout.size()];
    Document whole = null;
    for (int i = 0; i < columns.size(); i++) {
      SqlColumn column = columns.get(i);
      Object value = row[i];
      if (value == null) {
        // An absent field means the value of rows from before the column was added. If that value
        // is not null, a null must be stored.
        if (fieldAt[i] >= 0 && column.missing() != Value.Null.NULL) {
          values[fieldAt[i]] = Value.Null.NULL;
        }
      } else if (forms.get(i) == Form.KEY) {
        StoredValues.checkRange(value);
      } else if (forms.get(i) == Form.FIELD) {
        values[fieldAt[i]] = StoredValues.encode(value);
      } else if (forms.get(i) == Form.JSON_FIELD) {
        values[fieldAt[i]] = JsonValues.toValue((Json) value);
      } else if (forms.get(i) == Form.DOCUMENT) {
        whole = new Document(JsonValues.toFields((Json) value));
      }
    }
    Document fields = layout.toDocument(values);
    return new StoreTransaction.Row(keyOf(row), whole == null ? fields : whole.with(fields));
  }

  /**
   * The row as a later read would return it, at least at these positions. It differs only for JSON
   * that is stored as fields, which can change its text.
   */
  @Nullable Object[] asStored(@Nullable Object[] row, List<Integer> positions) {
    for (int at : positions) {
      if (forms.get(at) == Form.DOCUMENT || forms.get(at) == Form.JSON_FIELD) {
        return decode(keyOf(row), encode(row).document());
      }
    }
    return row;
  }

  /** Where the value at a position of a row comes from. */
  public ColumnReader.Source source(int position) {
    return sources.get(position);
  }

  /** Returns what decodes at least the columns at these positions and those of the key. */
  public BiFunction<Key, Document, @Nullable Object[]> decoderOf(Collection<Integer> positions) {
    if (forms.contains(Form.DOCUMENT)) {
      return this::decode;
    }
    int[] wanted =
        positions.stream().filter(at -> sources.get(at).isField()).mapToInt(at -> at).toArray();
    FieldLayout some =
        new FieldLayout(Arrays.stream(wanted).mapToObj(at -> source(at).field()).toList());
    int[] places = Arrays.stream(wanted).map(at -> some.positionOf(source(at).field())).toArray();
    return (key, document) -> {
      @Nullable Object[] row = decodeKey(key);
      @Nullable Value[] values = some.toValues(document);
      for (int i = 0; i < wanted.length; i++) {
        row[wanted[i]] = source(wanted[i]).decode(key, values[places[i]]);
      }
      return row;
    };
  }

  public @Nullable Object[] decode(Key key, Document document) {
    @Nullable Object[] row = new Object[sources.size()];
    @Nullable Value[] values = layout.toValues(document);
    for (int i = 0; i < row.length; i++) {
      ColumnReader.Source source = sources.get(i);
      Value field = fieldAt[i] < 0 ? null : values[fieldAt[i]];
      row[i] =
          source.decode(
              key, source.form() == Form.DOCUMENT ? new Value.Mapping(document.fields()) : field);
    }
    return row;
  }

  /** A row with nulls in all columns outside its key. */
  public @Nullable Object[] decodeKey(Key key) {
    @Nullable Object[] row = new Object[sources.size()];
    row[row.length - 1] = key;
    for (int at : keyColumns) {
      if (at >= 0) {
        row[at] = source(at).decode(key, null);
      }
    }
    return row;
  }
}
