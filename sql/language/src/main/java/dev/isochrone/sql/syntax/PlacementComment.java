package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Isochrone's placement options, written within a comment of SQL that begins with the word {@code
 * isochrone}, followed by options such as {@code home = 'eu-west'}. PostgreSQL skips the comment,
 * so one dump restores into both databases. Such a comment counts after a constraint, before the
 * query of a materialized view, and at the end of a sequence's description.
 */
public final class PlacementComment {
  /**
   * The name of a dummy check in a dump. A table without a primary key gets it only so that the
   * comment has a constraint to follow.
   */
  public static final String CARRIER = "isochrone_placement";

  /** The hidden column that has the home of each row. */
  public static final String HOME_COLUMN = "sql_home";

  private static final String START = "/*isochrone ";
  private static final String END = "*/";

  private PlacementComment() {}

  /** Takes options as {@code name=value}. The result begins with a space, or is empty. */
  public static String print(List<String> options) {
    return options.isEmpty()
        ? ""
        : options.stream()
            .map(option -> option.split("=", 2))
            .map(parts -> parts[0] + " = " + quote(parts[1]))
            .collect(Collectors.joining(", ", " " + START, " " + END));
  }

  /**
   * Quotes a value. Stars are escaped, so that a value such as a column's name can neither end the
   * comment nor begin a nested one.
   */
  private static String quote(String value) {
    String escaped = value.replace("\\", "\\\\").replace("*", "\\x2A");
    return (escaped.equals(value) ? "'" : "E'") + escaped.replace("'", "''") + "'";
  }

  /** The options of the comment with which a text ends, if it does. */
  public static List<Option> parse(String text) {
    int start = text.lastIndexOf(START);
    int end = text.stripTrailing().length() - END.length();
    if (start < 0 || !text.startsWith(END, end)) {
      return List.of();
    }
    try {
      Tokens in = new Tokens(text.substring(start + START.length(), end));
      List<Option> options = in.list(TableParser::option);
      in.require(in.is(Token.Kind.END));
      return options;
    } catch (SqlException e) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid placement comment: %s", e.getMessage());
    }
  }

  /** A text without the comment that {@link #parse} has found. */
  public static String remove(String text) {
    return text.substring(0, text.lastIndexOf(START)).stripTrailing();
  }
}
