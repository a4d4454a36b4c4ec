package dev.isochrone.sql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Ascii;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.type.Encoding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The checked options of a {@code COPY}.
 *
 * @param forced the positions of the columns that each {@code force_} option names
 */
record CopyFormat(
    Kind kind,
    Header header,
    Encoding encoding,
    char delimiter,
    String nullText,
    char quote,
    char escape,
    Map<String, Set<Integer>> forced) {
  static final Bytes SIGNATURE = Bytes.wrap("PGCOPY\n\377\r\n\0".getBytes(ISO_8859_1));

  private static final Set<String> NAMES =
      Set.of("format", "freeze", "delimiter", "null", "header", "quote", "escape", "encoding");

  enum Kind {
    TEXT,
    CSV,
    BINARY
  }

  enum Header {
    NONE,
    PRESENT,
    MATCH
  }

  boolean isForced(String option, int column) {
    return forced.getOrDefault(option, Set.of()).contains(column);
  }

  /**
   * Checks options with PostgreSQL's rules and SQLSTATEs.
   *
   * @param columns the names of the copied columns
   * @param isIn true for {@code COPY FROM}, false for {@code COPY TO}
   */
  static CopyFormat of(
      Control.CopyOptions options, List<String> columns, boolean isIn, Encoding ofClient) {
    Map<String, String> values = values(options.values());
    Kind kind = kind(values.getOrDefault("format", "text"));
    boolean isCsv = kind == Kind.CSV;
    if (kind == Kind.BINARY && (values.containsKey("delimiter") || values.containsKey("null"))) {
      throw SqlState.SYNTAX_ERROR.error("cannot specify DELIMITER or NULL in BINARY mode");
    }
    require(
        isCsv
            || !(values.containsKey("quote")
                || values.containsKey("escape")
                || !options.columns().isEmpty()),
        "COPY quote, escape and force options are available only in CSV mode");

    String quote = values.getOrDefault("quote", "\"");
    CopyFormat format =
        new CopyFormat(
            kind,
            header(values.getOrDefault("header", "false")),
            kind == Kind.BINARY
                ? ofClient
                : Encoding.named(values.getOrDefault("encoding", ofClient.name())),
            character("delimiter", values.getOrDefault("delimiter", isCsv ? "," : "\t")),
            values.getOrDefault("null", isCsv ? "" : "\\N"),
            character("quote", quote),
            character("escape", values.getOrDefault("escape", quote)),
            forced(options.columns(), columns, isIn));
    format.check(isIn);
    return format;
  }

  private void check(boolean isIn) {
    String reserved =
        kind == Kind.CSV ? "\r\n" + quote : "\r\n\\.abcdefghijklmnopqrstuvwxyz0123456789";
    if (reserved.indexOf(delimiter) >= 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("COPY delimiter cannot be \"%s\"", delimiter);
    } else if (nullText.contains("\r") || nullText.contains("\n")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "COPY null representation cannot use newline or carriage return");
    }
    require(kind != Kind.BINARY || header == Header.NONE, "cannot specify HEADER in BINARY mode");
    require(isIn || header != Header.MATCH, "cannot use \"match\" with HEADER in COPY TO");
    require(
        nullText.indexOf(delimiter) < 0 && (kind != Kind.CSV || nullText.indexOf(quote) < 0),
        "COPY delimiter and quote must not appear in the NULL specification");
  }

  private static Map<String, String> values(List<Option> options) {
    Map<String, String> values = new HashMap<>();
    for (Option option : options) {
      if (!NAMES.contains(option.name())) {
        throw unknown(option.name()).at(option.at());
      } else if (values.put(option.name(), option.value()) != null) {
        throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options").at(option.at());
      }
    }
    return values;
  }

  private static Kind kind(String name) {
    return switch (name) {
      case "text" -> Kind.TEXT;
      case "csv" -> Kind.CSV;
      case "binary" -> Kind.BINARY;
      default ->
          throw SqlState.INVALID_PARAMETER_VALUE.error("COPY format \"%s\" not recognized", name);
    };
  }

  private static Header header(String value) {
    return switch (Ascii.toLowerCase(value)) {
      case "true", "on", "1" -> Header.PRESENT;
      case "false", "off", "0" -> Header.NONE;
      case "match" -> Header.MATCH;
      default -> throw SqlState.SYNTAX_ERROR.error("header requires a Boolean value or \"match\"");
    };
  }

  private static char character(String option, String value) {
    require(
        value.length() == 1 && value.charAt(0) <= Ascii.MAX,
        "COPY " + option + " must be a single one-byte character");
    return value.charAt(0);
  }

  private static Map<String, Set<Integer>> forced(
      Map<String, List<String>> options, List<String> columns, boolean isIn) {
    Map<String, Set<Integer>> forced = new HashMap<>();
    options.forEach((option, names) -> {
      if (!Set.of("force_quote", "force_null", "force_not_null").contains(option)) {
        throw unknown(option);
      }
      require(
          isIn != option.equals("force_quote"),
          "COPY " + option + " is not available in this direction");
      for (String name : names) {
        if (!columns.contains(name)) {
          throw SqlState.UNDEFINED_COLUMN.error("column \"%s\" is not referenced by COPY", name);
        }
      }
      forced.put(
          option,
          IntStream.range(0, columns.size())
              .filter(i -> names.isEmpty() || names.contains(columns.get(i)))
              .boxed()
              .collect(Collectors.toSet()));
    });
    return forced;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("%s", message);
    }
  }

  private static SqlException unknown(String option) {
    return SqlState.SYNTAX_ERROR.error("option \"%s\" not recognized", option);
  }
}
