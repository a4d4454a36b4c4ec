package dev.isochrone.model.access;

import dev.isochrone.model.table.TableName;

/**
 * The tables of a grant: {@code *}, {@code prefix*.*}, {@code namespace.*} or one table. A grant
 * names tables, so it also covers those that are created later.
 *
 * @param namespace {@code *} for all; it may follow a prefix
 * @param table {@code *} for all
 */
public record TablePattern(String namespace, String table) {
  private static final String ANY = "*";

  public static final TablePattern ALL = new TablePattern(ANY, ANY);

  public TablePattern {
    // Validates the names by constructing a table name from them.
    if (!namespace.equals(ANY) || !table.equals(ANY)) {
      TableName unused =
          table.equals(ANY)
              ? new TableName(withoutStar(namespace), "any")
              : new TableName(namespace, table);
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

  public boolean hasPrefix() {
    return !isAll() && namespace.endsWith(ANY);
  }

  private static String withoutStar(String namespace) {
    return namespace.endsWith(ANY) ? namespace.substring(0, namespace.length() - 1) : namespace;
  }

  public boolean matches(TableName name) {
    if (hasPrefix()) {
      // A prefix never matches the cluster's own namespaces, because these have the dropped and
      // hidden tables of all other namespaces.
      return name.namespace().startsWith(withoutStar(namespace))
          && !name.namespace().startsWith("isochrone_");
    }
    return isAll()
        || (namespace.equals(name.namespace())
            && (table.equals(ANY) || table.equals(name.table())));
  }

  @Override
  public String toString() {
    return isAll() ? ANY : namespace + "." + table;
  }
}
