package dev.isochrone.cli.table;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiFunction;
import picocli.CommandLine.TypeConversionException;

/** Parses columns of options: {@code name:type}, or a name alone for type string. */
final class ColumnText {
  private ColumnText() {}

  /** Parses a key column, as in {@code --key region,id:int64}. */
  static KeyColumn key(String option, String text) throws InputException {
    return parse(option, text, KeyType.class, KeyColumn::new);
  }

  /**
   * Parses a declared column, as in {@code --columns
   * name,population:int64,views:counter,seen:max:timestamp}.
   */
  static Column column(String option, String text) throws InputException {
    String[] parts = text.split(":", 3);
    Optional<MergeType> merge =
        Arrays.stream(MergeType.values())
            .filter(type -> parts.length > 1 && type.toString().equalsIgnoreCase(parts[1]))
            .findAny();
    if (merge.isEmpty()) {
      return parse(option, text, ValueType.class, Column::new);
    }
    String type = parts.length == 3 ? parts[2] : OptionValues.format(merge.get().defaultType());
    return parse(
        option,
        parts[0] + ":" + type,
        ValueType.class,
        (name, parsed) -> new Column(name, parsed, merge));
  }

  private static <E extends Enum<E>, C> C parse(
      String option, String text, Class<E> types, BiFunction<String, E, C> column)
      throws InputException {
    String[] parts = text.split(":", 2);
    try {
      return column.apply(
          parts[0], OptionValues.parse(types, parts.length == 2 ? parts[1] : "string"));
    } catch (IllegalArgumentException | TypeConversionException e) {
      throw new InputException(option + " " + text + ": " + e.getMessage());
    }
  }
}
