package dev.isochrone.model.table;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** Checks documents against the columns that their table declares. */
public final class DeclaredColumns {
  /** Maximum number of columns that an error message lists. */
  private static final int NAMED_MAX = 8;

  private DeclaredColumns() {}

  /**
   * Checks that all fields of a document are declared columns of the right type. Columns may be
   * absent or null. A table that declares no columns accepts any document.
   *
   * @return {@code INVALID_DOCUMENT} with the name of the field; empty if the document is valid
   */
  public static Optional<Refusal> validate(TableSpec table, Document document) {
    if (table.columns().isEmpty()) {
      return Optional.empty();
    }
    SortedMap<String, Value> fields = document.fields();
    int declared = 0;
    for (Column column : table.columns()) {
      Value value = fields.get(column.name());
      if (value != null) {
        declared++;
        // A value with REFERENCE_TAG stands for a large value that is stored in chunks, so its tag
        // says nothing about its type.
        if (value != Value.Null.NULL
            && value.tag() != column.type().tag()
            && !(value instanceof Value.Unknown other
                && other.tag() == DocumentCodec.REFERENCE_TAG)) {
          return Optional.of(typeMismatch(table, column, value));
        }
      }
    }
    return declared == fields.size() ? Optional.empty() : undeclared(table, fields);
  }

  private static Refusal typeMismatch(TableSpec table, Column column, Value value) {
    return invalid(
        column.name()
            + ": the document has type "
            + typeName(value)
            + ", but "
            + table.label()
            + " declares "
            + name(column.type()));
  }

  private static Optional<Refusal> undeclared(TableSpec table, SortedMap<String, Value> fields) {
    List<String> names = table.columns().stream().map(Column::name).toList();
    for (Map.Entry<String, Value> field : fields.entrySet()) {
      String name = field.getKey();
      if (names.contains(name)) {
        continue;
      }
      String prefix = name + " (" + typeName(field.getValue()) + "): ";
      if (table.key().stream().anyMatch(column -> column.name().equals(name))) {
        return Optional.of(
            invalid(
                prefix
                    + "a key column of "
                    + table.label()
                    + ", which can't be part of the document"));
      }
      return Optional.of(
          invalid(
              prefix
                  + "not declared by "
                  + table.label()
                  + ", which declares "
                  + describe(table.columns())
                  + "; remove the field, or add the column first"));
    }
    return Optional.empty();
  }

  private static String describe(List<Column> columns) {
    List<String> named =
        columns.stream()
            .limit(NAMED_MAX)
            .map(column -> column.name() + " (" + name(column.type()) + ")")
            .toList();
    int omittedCount = columns.size() - named.size();
    return String.join(", ", named) + (omittedCount == 0 ? "" : " and " + omittedCount + " more");
  }

  private static String typeName(Value value) {
    return ValueType.tagged(value.tag())
        .map(DeclaredColumns::name)
        .orElseGet(() -> "unknown type (" + value.tag() + ")");
  }

  private static String name(ValueType type) {
    return type.name().toLowerCase(Locale.ROOT);
  }

  private static Refusal invalid(String message) {
    return Refusal.of(RefusalCode.INVALID_DOCUMENT, message);
  }
}
