package dev.isochrone.sql.schema;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The extensions that are built in. A database sees the names of those that it has created. */
public enum Extension implements AddOn {
  /** Every database has it, without a stored object. */
  PLPGSQL("plpgsql", "1.0", "PL/pgSQL procedural language"),
  BTREE_GIN("btree_gin", "1.3", "support for indexing common datatypes in GIN"),
  BTREE_GIST("btree_gist", "1.7", "support for indexing common datatypes in GiST"),
  CITEXT("citext", "1.6", "data type for case-insensitive character strings"),
  FUZZYSTRMATCH("fuzzystrmatch", "1.1", "determine similarities and distance between strings"),
  HSTORE("hstore", "1.8", "data type for storing sets of (key, value) pairs"),
  LTREE("ltree", "1.2", "data type for hierarchical tree-like structures"),
  PG_TRGM("pg_trgm", "1.6", "text similarity measurement and index searching based on trigrams"),
  PGCRYPTO("pgcrypto", "1.3", "cryptographic functions"),
  PGSTATTUPLE("pgstattuple", "1.5", "show tuple-level statistics"),
  UNACCENT("unaccent", "1.1", "text search dictionary that removes accents"),
  UUID_OSSP("uuid-ossp", "1.1", "generate universally unique identifiers (UUIDs)");

  /**
   * The functions of {@code citext} that are built in under their plain names, like those of {@code
   * pg_catalog}.
   */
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

  /**
   * The name of the built-in routine behind one of its functions; empty if it has no such function.
   * Most routines are named {@code extension.function}. A function that {@code pg_catalog} has too
   * keeps its plain name, and counts as the extension's only if the call names a schema.
   */
  public Optional<String> routine(QualifiedName function) {
    String name = function.name();
    boolean isAlsoInCatalog =
        switch (this) {
          case PGCRYPTO -> name.equals("gen_random_uuid");
          case CITEXT -> OF_CITEXT.matcher(name).matches();
          default -> false;
        };
    return isAlsoInCatalog
        ? function.schema().map(any -> name)
        : Optional.of(sqlName + "." + name).filter(Routines::isBuiltIn);
  }

  /** The extension that has a type, or the elements of an array type. */
  static Optional<Extension> of(Type type) {
    Type plain = type.element().orElse(type);
    return Stream.of(values()).filter(each -> each.types().stream().anyMatch(plain::is)).findAny();
  }

  public List<Type> types() {
    return switch (this) {
      case CITEXT -> List.of(Types.CITEXT);
      case HSTORE -> List.of(Types.HSTORE);
      case LTREE -> List.of(Types.LTREE, Types.LQUERY);
      default -> List.of();
    };
  }

  /** What a cluster needs to store it. */
  public FormatFeature feature() {
    return this == CITEXT || this == PGCRYPTO || this == UUID_OSSP
        ? FormatFeature.SQL_OBJECTS
        : FormatFeature.MORE_EXTENSIONS;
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
