package dev.isochrone.cli.sql;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads SQL text statement by statement. It reads no further than it must, so people can type it.
 */
final class Script {
  /**
   * Matches a semicolon, and the start of anything that can hide one: a comment, a quote, a
   * parenthesis, an escape string ({@code E'}) or a dollar quote.
   */
  private static final Pattern SPECIAL =
      Pattern.compile("--|/\\*|[;'\"()]|(?<![\\w$])(?:[eE]'|\\$(?:[\\p{L}_][\\p{L}\\w]*+)?\\$)");

  private static final Pattern COMMENT_EDGE = Pattern.compile("/\\*|\\*/");
  private static final Pattern ESCAPE_OR_QUOTE = Pattern.compile("\\\\.|''|'");

  private final BufferedReader in;

  /** The text of the statement so far. */
  private final StringBuilder statement = new StringBuilder();

  /** The input line that is being read. Its text before {@code position} is consumed. */
  private String line = "";

  private int position;

  Script(Reader in) {
    this.in = new BufferedReader(in);
  }

  /** The next statement, without its semicolon and the comments before it. */
  Optional<String> next() throws IOException {
    statement.setLength(0);
    int depth = 0;
    for (String token = copyTo(SPECIAL); !token.isEmpty(); token = copyTo(SPECIAL)) {
      int start = statement.length() - token.length();
      switch (token) {
        case "(" -> depth++;
        case ")" -> depth--;
        case ";" -> {
          if (isBlankBefore(start)) {
            statement.setLength(0);
          } else if (depth <= 0) {
            return Optional.of(statement.substring(0, start).strip());
          }
        }
        case "--", "/*" -> {
          if (copyComment(token) && isBlankBefore(start)) {
            statement.setLength(0);
          }
        }
        case "e'", "E'" -> {
          // A longer match is an escape or a doubled quote, and does not end the string.
          while (copyTo(ESCAPE_OR_QUOTE).length() > 1) {}
        }
        // A quote or dollar quote ends at the next occurrence of the same token.
        default -> copyTo(Pattern.compile(Pattern.quote(token)));
      }
    }
    return Optional.of(statement.toString().strip()).filter(text -> !text.isEmpty());
  }

  /** The next line of the data after a {@code COPY}, with its end; empty at {@code \.}. */
  Optional<String> nextDataLine() throws IOException {
    String data = readLine();
    return data.isEmpty() || data.stripTrailing().equals("\\.")
        ? Optional.empty()
        : Optional.of(data);
  }

  private boolean isBlankBefore(int end) {
    return statement.chars().limit(end).allMatch(Character::isWhitespace);
  }

  /** Returns whether the comment ends. */
  private boolean copyComment(String start) throws IOException {
    if (start.equals("--")) {
      statement.append(line, position, line.length());
      position = line.length();
      return true;
    }
    for (int depth = 1; depth > 0; ) {
      String edge = copyTo(COMMENT_EDGE);
      if (edge.isEmpty()) {
        return false;
      }
      depth += edge.equals("/*") ? 1 : -1;
    }
    return true;
  }

  /** Adds the text up to and with the next match. Returns the match, or "" at the end. */
  @CanIgnoreReturnValue
  private String copyTo(Pattern pattern) throws IOException {
    do {
      Matcher match = pattern.matcher(line);
      boolean isFound = match.find(position);
      int end = isFound ? match.end() : line.length();
      statement.append(line, position, end);
      position = end;
      if (isFound) {
        return match.group();
      }
      line = readLine();
      position = 0;
    } while (!line.isEmpty());
    return "";
  }

  /** Keeps the line's end as it is, because it may be part of a value. */
  private String readLine() throws IOException {
    StringBuilder next = new StringBuilder();
    for (int c = in.read(); c >= 0; c = c == '\n' ? -1 : in.read()) {
      next.append((char) c);
    }
    return next.toString();
  }
}
