package dev.isochrone.sql.syntax;

import java.util.Optional;

/** The name of a table, type or function, folded to lower case unless it was quoted. */
public record QualifiedName(int at, Optional<String> schema, String name) {
  @Override
  public String toString() {
    return schema.map(prefix -> prefix + "." + name).orElse(name);
  }
}
