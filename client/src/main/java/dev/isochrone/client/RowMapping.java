package dev.isochrone.client;

import dev.isochrone.importer.format.ConversionException;
import dev.isochrone.importer.format.JsonRowReader;
import dev.isochrone.importer.format.JsonRowWriter;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.JavaValues;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Converts the rows of a {@link TypedTable}. Every mismatch is a {@link MappingException}. */
interface RowMapping<T> {
  /** Returns the fields of a row together with its key columns. */
  Document toFields(ColumnView view, T row);

  T toRow(ColumnView view, Key key, Document document);

  /**
   * Whether the Java value of a row shows all fields of its document. If so, a field that an
   * updated row lacks was removed. If not, an update keeps the fields that the value does not show.
   */
  boolean showsAllFields();

  /** Rows as records, whose components are the key columns and the fields. */
  record Records<T extends Record>(Class<T> type) implements RowMapping<T> {
    /** Checks that the table's rows can be written and read as this type. */
    static <T extends Record> Records<T> of(ColumnView view, Class<T> type) {
      JavaValues.requireSupported(type);
      TableSpec table = view.table();
      List<String> key = table.key().stream().map(KeyColumn::name).toList();
      if (!components(type).map(view::resolve).toList().containsAll(key)) {
        throw new MappingException(
            "%s needs a component for each key column of %s: %s"
                .formatted(type.getSimpleName(), table.label(), String.join(", ", key)));
      }
      return new Records<>(type);
    }

    /**
     * Whether each component has the present name of a column. Otherwise the view, the client's
     * knowledge of the table's columns, may be outdated.
     */
    static boolean namesColumns(ColumnView view, Class<? extends Record> type) {
      return components(type)
          .allMatch(name -> view.fieldOf(name).isPresent() && view.resolve(name).equals(name));
    }

    private static Stream<String> components(Class<? extends Record> type) {
      return Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName);
    }

    @Override
    public Document toFields(ColumnView view, T row) {
      return Document.from(row);
    }

    @Override
    public T toRow(ColumnView view, Key key, Document document) {
      TableSpec table = view.table();
      Map<String, Value> fields = new HashMap<>();
      // A renamed column also answers to its stored name, the alias, which a component may still
      // use.
      BiConsumer<String, Value> add =
          (name, value) -> {
            fields.put(name, value);
            view.aliasOf(name).ifPresent(alias -> fields.putIfAbsent(alias, value));
          };
      document.fields().forEach(add);
      for (int i = 0; i < table.key().size(); i++) {
        add.accept(table.key().get(i).name(), key.parts().get(i).toValue());
      }
      return Document.of(fields).as(type);
    }

    @Override
    public boolean showsAllFields() {
      return false;
    }
  }

  /** Rows as the JSON objects of import and export. */
  record Json() implements RowMapping<String> {
    @Override
    public Document toFields(ColumnView view, String row) {
      try {
        return JsonRowReader.keyAndFields(view, row);
      } catch (ConversionException e) {
        throw new MappingException(String.valueOf(e.getMessage()));
      }
    }

    @Override
    public String toRow(ColumnView view, Key key, Document document) {
      try {
        return new JsonRowWriter(view.table()).line(key, document).stripTrailing();
      } catch (ConversionException e) {
        throw new MappingException(String.valueOf(e.getMessage()));
      }
    }

    @Override
    public boolean showsAllFields() {
      return true;
    }
  }
}
