package dev.isochrone.model.access;

import dev.isochrone.model.table.TableName;

/**
 * The tables of a grant: {@code *}, {@code namespace.*} or one table. A grant names tables, so it
 * also covers those that are created later.
 *
 * @param namespace {@code *} for all
 * @param table {@code *} for all
 */
public record TablePattern(String namespace, String table) {
  private static final String ANY = "*";

  public static final TablePattern ALL = new TablePattern(ANY, ANY);

  public TablePattern {
    if (!namespace.equals(ANY) || !table.equals(ANY)) {
      TableName unused = new TableName(namespace, table.equals(ANY) ? "any" : table);
    }
  }

  /** Parses the text form. A table without a namespace is in {@code default}. */
  public static TablePattern parse(String text) {
    int dot = text.indexOf('.');
    if (dot >= 0) {
      return new TablePattern(text.substring(0, dot), text.substring(dot + 1));
    }
    return text.equals(ANY) ? ALL : new TablePattern(TableName.DEFAULT_NAMESPACE, text);
  }

  public boolean isAll() {
    return namespace.equals(ANY);
  }

  public boolean matches(TableName name) {
    return isAll()
        || (namespace.equals(name.namespace())
            && (table.equals(ANY) || table.equals(name.table())));
  }

  @Override
  public String toString() {
    return isAll() ? ANY : namespace + "." + table;
  }
}
