package dev.isochrone.model.table;

import java.util.regex.Pattern;

/**
 * Validates column names: 1 to 63 ASCII letters, digits and underscores, not beginning with a
 * digit. Upper and lower case differ.
 */
final class ColumnName {
  private static final Pattern FORM = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,62}");

  private ColumnName() {}

  static boolean isValid(String name) {
    return FORM.matcher(name).matches();
  }

  static void check(String name) {
    if (!isValid(name)) {
      throw new IllegalArgumentException("not a column name: " + name);
    }
  }
}
