package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Optional;

/** The name of a table, type or function, folded to lower case unless it was quoted. */
public record QualifiedName(int at, Optional<String> schema, String name) {
  /** The name of the one database of a cluster. */
  public static final String DATABASE = "isochrone";

  static QualifiedName of(int at, String name) {
    return new QualifiedName(at, Optional.empty(), name);
  }

  /** The name that was written as these parts, of which the first may be the database. */
  public static QualifiedName of(int at, List<String> parts) {
    int count = parts.size();
    if (count > 3) {
      throw SqlState.SYNTAX_ERROR.error("improper qualified name (too many dotted names)").at(at);
    }
    if (count == 3 && !parts.get(0).equals(DATABASE)) {
      throw SqlException.notSupported("cross-database references").at(at);
    }
    Optional<String> schema = count == 1 ? Optional.empty() : Optional.of(parts.get(count - 2));
    return new QualifiedName(at, schema, parts.get(count - 1));
  }

  @Override
  public String toString() {
    return schema.map(prefix -> prefix + "." + name).orElse(name);
  }
}
