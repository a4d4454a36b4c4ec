package dev.isochrone.sql.syntax;

import java.util.Optional;

/**
 * The name of a table, type or function, folded to lower case unless it was quoted.
 *
 * @param at the index of its first character in the SQL text, for error messages
 * @param isOnly whether {@code ONLY} stands before the name of a table
 */
public record QualifiedName(int at, Optional<String> schema, String name, boolean isOnly) {
  /** The name of the default database. */
  public static final String DATABASE = "isochrone";

  /** The schema of a session's temporary objects. */
  public static final String TEMPORARY = "pg_temp";

  public QualifiedName(int at, Optional<String> schema, String name) {
    this(at, schema, name, /* isOnly= */ false);
  }

  static QualifiedName of(int at, String name) {
    return new QualifiedName(at, Optional.empty(), name);
  }

  public boolean isTemporary() {
    return schema.equals(Optional.of(TEMPORARY));
  }

  public QualifiedName in(String otherSchema) {
    return new QualifiedName(at, Optional.of(otherSchema), name);
  }

  @Override
  public String toString() {
    return schema.map(prefix -> prefix + "." + name).orElse(name);
  }
}
