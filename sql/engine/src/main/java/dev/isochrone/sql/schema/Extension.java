package dev.isochrone.sql.schema;

import java.util.Optional;
import java.util.stream.Stream;

/** The extensions that are built in. A database sees the names of those that it has created. */
public enum Extension implements AddOn {
  /** Every database has it, without a stored object. */
  PLPGSQL("plpgsql", "1.0", "PL/pgSQL procedural language"),
  CITEXT("citext", "1.6", "data type for case-insensitive character strings"),
  PGCRYPTO("pgcrypto", "1.3", "cryptographic functions"),
  UUID_OSSP("uuid-ossp", "1.1", "generate universally unique identifiers (UUIDs)");

  private final String sqlName;
  private final String version;
  private final String comment;

  Extension(String sqlName, String version, String comment) {
    this.sqlName = sqlName;
    this.version = version;
    this.comment = comment;
  }

  public static Optional<Extension> named(String name) {
    return Stream.of(values()).filter(each -> each.sqlName.equals(name)).findAny();
  }

  public String sqlName() {
    return sqlName;
  }

  public String version() {
    return version;
  }

  public String comment() {
    return comment;
  }
}
