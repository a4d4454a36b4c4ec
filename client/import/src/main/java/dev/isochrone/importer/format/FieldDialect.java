package dev.isochrone.importer.format;

import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.document.ValueType;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * How the fields of a TSV or CSV file are to be read where their text alone is ambiguous. Without a
 * setting, such a field is refused, and the reason names the option.
 *
 * @param nullWord fields with exactly this text are null
 * @param hasDecimalComma whether numbers look like 1.234,50
 * @param zone the time zone of times without an offset from UTC
 * @param dateOrder the order in dates such as 03/04/2020
 */
public record FieldDialect(
    Optional<String> nullWord,
    boolean hasDecimalComma,
    Optional<ZoneId> zone,
    Optional<DateOrder> dateOrder) {
  /** The order of day, month and year. */
  public enum DateOrder {
    DMY,
    MDY,
    YMD
  }

  /** Without settings. */
  public static final FieldDialect PLAIN =
      new FieldDialect(
          Optional.empty(), /* hasDecimalComma= */ false, Optional.empty(), Optional.empty());

  private static final Set<String> NULL_WORDS = Set.of("null", "nil", "none", "na", "n/a", "#n/a");
  private static final Pattern DECIMAL_COMMA =
      Pattern.compile("[+-]?([0-9]{1,3}(\\.[0-9]{3})*|[0-9]+)(,[0-9]+)?");

  static boolean isNumber(ValueType type) {
    return type == ValueType.DOUBLE || type == ValueType.DECIMAL || type == ValueType.INT64;
  }

  boolean isNull(String text) {
    return nullWord.isPresent() && nullWord.get().equals(text);
  }

  /** Returns the field in the form that {@link ScalarText} reads. */
  String normalize(ValueType type, String text) throws InvalidLineException {
    String word = text.strip();
    if (isNumber(type)) {
      return number(type, text, word);
    } else if (type == ValueType.TIMESTAMP && ScalarText.isTimeWithoutOffset(word)) {
      if (zone.isEmpty()) {
        throw ambiguous(type, text, "it lacks its offset from UTC; set one with --time-zone");
      }
      return word + offset(text, word, zone.get());
    }
    return type == ValueType.STRING ? text : notNull(type, text, word);
  }

  private String number(ValueType type, String text, String word) throws InvalidLineException {
    if (hasDecimalComma && DECIMAL_COMMA.matcher(word).matches()) {
      return word.replace(".", "").replace(',', '.');
    } else if (hasDecimalComma && word.indexOf('.') >= 0) {
      throw ambiguous(type, text, "with --decimal-comma, a point separates thousands");
    }
    return notNull(type, text, word);
  }

  private static String notNull(ValueType type, String text, String word)
      throws InvalidLineException {
    if (NULL_WORDS.contains(word.toLowerCase(Locale.ROOT))) {
      throw ambiguous(type, text, "if it means null, use --null " + word);
    }
    return text;
  }

  private static ZoneOffset offset(String text, String word, ZoneId zone)
      throws InvalidLineException {
    List<ZoneOffset> offsets;
    try {
      offsets = zone.getRules().getValidOffsets(LocalDateTime.parse(word.replace(' ', 'T')));
    } catch (DateTimeParseException e) {
      return ZoneOffset.UTC; // ScalarText explains what is wrong.
    }
    if (offsets.size() != 1) {
      throw ambiguous(
          ValueType.TIMESTAMP,
          text,
          "because of daylight saving time, "
              + zone
              + " has this time "
              + (offsets.isEmpty() ? "never" : "twice"));
    }
    return offsets.get(0);
  }

  static InvalidLineException ambiguous(ValueType type, String text, String cause) {
    return new InvalidLineException(
        String.valueOf(ScalarText.invalid(text, type, cause).getMessage()));
  }
}
