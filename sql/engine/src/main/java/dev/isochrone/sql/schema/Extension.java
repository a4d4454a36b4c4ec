package dev.isochrone.sql.schema;

import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The extensions that are built in. A database sees the names of those that it has created. */
public enum Extension implements AddOn {
  /** Every database has it, without a stored object. */
  PLPGSQL("plpgsql", "1.0", "PL/pgSQL procedural language"),
  CITEXT("citext", "1.6", "data type for case-insensitive character strings"),
  PGCRYPTO("pgcrypto", "1.3", "cryptographic functions"),
  UUID_OSSP("uuid-ossp", "1.1", "generate universally unique identifiers (UUIDs)");

  private static final Pattern OF_CITEXT =
      Pattern.compile("min|max|strpos|replace|split_part|regexp_(match|replace|split).*");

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

  /** The name of the built-in routine behind one of its functions. */
  public Optional<String> routine(QualifiedName function) {
    String name = function.name();
    boolean isAlsoInCatalog =
        switch (this) {
          case PGCRYPTO -> name.equals("gen_random_uuid");
          case CITEXT -> OF_CITEXT.matcher(name).matches();
          case PLPGSQL, UUID_OSSP -> false;
        };
    return isAlsoInCatalog
        ? function.schema().map(any -> name)
        : Optional.of(sqlName + "." + name).filter(Routines::isBuiltIn);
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
