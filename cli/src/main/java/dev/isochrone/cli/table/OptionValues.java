package dev.isochrone.cli.table;

import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/** Converts between enum constants and their names in options and files. */
public final class OptionValues {
  private OptionValues() {}

  /** Lets options take names of tables, and constants in the spelling of {@link #format(Enum)}. */
  public static CommandLine addConverters(CommandLine line) {
    return line.registerConverter(
            TableLocality.class,
            word -> parse(TableLocality.class, word, listed -> listed != TableLocality.GLOBAL))
        .registerConverter(TableName.class, TableName::parse)
        .registerConverter(ConflictPolicy.class, word -> parse(ConflictPolicy.class, word))
        .registerConverter(Partitioning.class, word -> parse(Partitioning.class, word))
        .registerConverter(FollowUsers.Mode.class, word -> parse(FollowUsers.Mode.class, word))
        .registerConverter(FollowUsers.Unit.class, word -> parse(FollowUsers.Unit.class, word));
  }

  /** Returns the constant's name in lower case with hyphens. */
  static String format(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the constant of this name.
   *
   * @throws TypeConversionException there is none; the message lists the valid names
   */
  static <E extends Enum<E>> E parse(Class<E> type, String word) {
    return parse(type, word, constant -> true);
  }

  /**
   * Returns the constant of this name.
   *
   * @param isListed whether the message for an unknown name lists the constant
   */
  private static <E extends Enum<E>> E parse(Class<E> type, String word, Predicate<E> isListed) {
    return Arrays.stream(type.getEnumConstants())
        .filter(constant -> format(constant).equalsIgnoreCase(word))
        .findAny()
        .orElseThrow(() ->
            new TypeConversionException(
                "'"
                    + word
                    + "' is not one of "
                    + Arrays.stream(type.getEnumConstants())
                        .filter(isListed)
                        .map(OptionValues::format)
                        .collect(Collectors.joining(", "))));
  }
}
