package dev.isochrone.cli;

import java.util.List;
import java.util.regex.Pattern;

/** Reads the examples in a command's help as a shell does. */
public final class HelpExamples {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

  private HelpExamples() {}

  /** The lines of the help's last paragraph. A backslash joins two lines. */
  public static List<String> in(String help) {
    String[] parts = help.split("\nExamples?:\n", -1);
    return parts.length < 2 ? List.of() : parts[1].replace("\\\n", "").lines().toList();
  }

  /** Splits a line, without the command itself and up to a redirection or comment. */
  public static String[] words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
        .skip(1)
        .takeWhile(word -> !List.of(">", "|", "#", "<").contains(word))
        .toArray(String[]::new);
  }
}
