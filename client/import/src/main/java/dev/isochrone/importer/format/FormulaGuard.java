package dev.isochrone.importer.format;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps a spreadsheet from running an exported cell as a formula (CWE-1236). The <b>guard</b> is an
 * apostrophe before the text: {@code =1+2} becomes {@code '=1+2}. A text that already looks guarded
 * gets one more, so that {@link #remove} restores every text.
 *
 * <p>A guarded file also has an apostrophe before the name of its first column, the <b>mark</b>. An
 * import removes guards only from a file with this mark. A program that drops the guards drops the
 * mark with them.
 */
final class FormulaGuard {
  private static final String GUARD = "'";

  /** Spreadsheets may trim a cell, and some accept the full-width forms of the signs. */
  private static final String START = "[\\p{Cc}\\p{Z}]*+[-=+@\uFF0D\uFF1D\uFF0B\uFF20]";

  private static final Pattern FORMULA = Pattern.compile(START);
  private static final Pattern NEEDS_GUARD = Pattern.compile("'*+" + START);
  private static final Pattern MARKED_NAME = Pattern.compile("'\\w+");

  private FormulaGuard() {}

  static boolean isFormula(String text) {
    return FORMULA.matcher(text).lookingAt();
  }

  static String add(String text) {
    return NEEDS_GUARD.matcher(text).lookingAt() ? GUARD + text : text;
  }

  static String remove(String text) {
    return text.startsWith(GUARD) && NEEDS_GUARD.matcher(text).lookingAt()
        ? text.substring(1)
        : text;
  }

  /** Marks the name of the first column, which is a key column. */
  static String mark(String name) {
    return GUARD + name;
  }

  /** Returns the position of the marked name, also if a person moved that key column; else -1. */
  static int findMark(List<String> header, List<String> keyColumns) {
    for (int i = 0; i < header.size(); i++) {
      String name = header.get(i);
      if (MARKED_NAME.matcher(name).matches()
          && (i == 0 || keyColumns.contains(name.substring(1)))) {
        return i;
      }
    }
    return -1;
  }
}
