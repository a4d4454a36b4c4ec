package dev.isochrone.sql.catalog;

import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.TypeName;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Translates between OIDs and names, for the types {@code regclass}, {@code regtype}, {@code
 * regproc} and the like. A parameter {@code regTypeOid} says which of these types is meant. A name
 * is printed with its schema only if the search path would not find it. An OID that the session may
 * not see is printed as a number.
 */
record ObjectNames(Visible visible) {
  /** Fails if nothing has the name. */
  long oidOf(int regTypeOid, String text) {
    if (regTypeOid == Types.REGCLASS.oid()) {
      QualifiedName name = name(text);
      return relation(name).orElseThrow(() -> missing(name, SqlState.UNDEFINED_TABLE, "relation"));
    } else if (regTypeOid == Types.REGTYPE.oid()) {
      TypeName name = typeName(text);
      return type(name)
          .orElseThrow(() -> missing(name.name(), SqlState.UNDEFINED_OBJECT, "type"))
          .catalogOid();
    } else if (regTypeOid == Types.REGNAMESPACE.oid()) {
      return namespace(text).orElseThrow(() -> noSchema(name(text).name()));
    } else if (regTypeOid == Types.REGROLE.oid()) {
      return Roles.oidOf(visible.context().authority().roles().require(name(text).name()));
    }
    // The type is `regproc` or `regprocedure`. Of the built-in functions, only the input functions
    // of types have OIDs.
    Integer input = TypeRows.INPUT_FUNCTIONS.get(text.replaceAll("^pg_catalog[.]|[(].*", ""));
    return input != null ? input : FunctionTexts.oidOf(visible.context(), text);
  }

  String nameOf(int regTypeOid, long oid) {
    Optional<String> name;
    if (regTypeOid == Types.REGCLASS.oid()) {
      name = visible.entry(oid).map(entry -> relationName(entry.schema(), entry.name()));
    } else if (regTypeOid == Types.REGTYPE.oid()) {
      name = visible.type(oid).map(type -> typeName(type, type.toString()));
    } else if (regTypeOid == Types.REGNAMESPACE.oid()) {
      name = keyOf(visible.namespaces(), oid).map(Names::quote);
    } else if (regTypeOid == Types.REGROLE.oid()) {
      name = visible.context().authority().nameOf(oid).map(Names::quote);
    } else {
      name =
          keyOf(TypeRows.INPUT_FUNCTIONS, oid)
              .or(() ->
                  FunctionTexts.of(this, oid)
                      .map(
                          regTypeOid == Types.REGPROC.oid()
                              ? FunctionTexts::name
                              : FunctionTexts::signature));
    }
    return name.orElse(oid == 0 ? "-" : Long.toString(oid));
  }

  Optional<Long> relation(QualifiedName name) {
    return search(name, schema -> relation(schema, name.name())).map(Long::valueOf);
  }

  Optional<Type> type(TypeName name) {
    return search(name.name(), schema -> type(schema, name.name().name()))
        .map(type -> name.isArray() ? type.array() : type);
  }

  Optional<Long> namespace(String text) {
    return Optional.of((long) visible.namespace(name(text).toString())).filter(oid -> oid != 0);
  }

  /** Whether the search path finds this relation by its name alone. */
  boolean isOnPath(String schema, String relation) {
    return firstOnPath(each -> relation(each, relation).isPresent()).equals(Optional.of(schema));
  }

  /** Whether the search path finds this type by its name alone. */
  boolean isOnPath(Type type) {
    // A type that an object defines has that object's name. A type of an extension has its own, and
    // an array that of its element.
    String name =
        visible
            .schema()
            .objectWithOid(type.catalogOid())
            .filter(owner -> !(owner.definition().body() instanceof Extension))
            .map(SqlObject::name)
            .orElse(type.element().orElse(type).name());
    return firstOnPath(each -> type(each, name).isPresent())
        .equals(Optional.of(visible.schemaOf(type)));
  }

  String relationName(String schema, String name) {
    return isOnPath(schema, name) ? Names.quote(name) : qualified(schema, name);
  }

  /** Puts the schema before a printed type, if it is needed. */
  String typeName(Type type, String printed) {
    return visible.schemaOf(type).equals(Visible.CATALOG) || isOnPath(type)
        ? printed
        : Names.quote(visible.schemaOf(type)) + "." + printed;
  }

  /**
   * A stored expression with the schemas that the session's search path makes necessary. Its
   * unqualified names are taken to mean objects in {@code public}.
   */
  String respell(String text) {
    return respell(text, List.of(Schema.PUBLIC));
  }

  /**
   * Adds the necessary schemas to a text that was written with the search path {@code writtenWith}.
   * An unqualified name gets its schema if the session's path would find another object, or none.
   */
  String respell(String text, List<String> writtenWith) {
    Dependencies graph = visible.schema().dependencies();
    List<String> path = visible.path(/* withImplicit= */ true);
    return Mention.replace(
        text,
        mention -> {
          String written = text.substring(mention.name().at(), mention.end());
          if (needsNoSchema(mention)) {
            return Optional.of(mention.name().name());
          }
          // A regclass or regtype is named inside a string literal, so its schema goes into the
          // quotes.
          boolean isString =
              mention.kind() == Mention.Kind.RELATION || mention.kind() == Mention.Kind.REGTYPE;
          return graph
              .schemaOf(mention, writtenWith)
              .filter(schema ->
                  mention.name().schema().isEmpty()
                      && !graph.schemaOf(mention, path).equals(Optional.of(schema)))
              .map(schema ->
                  isString
                      ? "'" + qualified(schema, mention.name().name()).replace("'", "''") + "'"
                      : Names.quote(schema) + "." + written);
        });
  }

  /**
   * Whether a stored call can lose its prefix {@code pg_catalog}. Stored texts qualify the built-in
   * functions that a user's function of the same name would hide, which is needless while no such
   * function exists.
   */
  private boolean needsNoSchema(Mention mention) {
    String name = mention.name().name();
    return mention.kind() == Mention.Kind.FUNCTION
        && Routines.isYielding(name)
        && mention.name().schema().equals(Optional.of(Visible.CATALOG))
        && visible.schema().functions().stream().noneMatch(own -> own.name().equals(name));
  }

  static String qualified(String schema, String name) {
    return Names.quote(schema) + "." + Names.quote(name);
  }

  /** Parses a name that is a value, so an error has no position in the statement. */
  QualifiedName name(String text) {
    try {
      return Parser.name(text, visible.schema().database().name()::equals);
    } catch (SqlException e) {
      throw e.state() == SqlState.FEATURE_NOT_SUPPORTED
          ? e.state().error("%s", e.getMessage())
          : SqlState.INVALID_NAME.error("invalid name syntax");
    }
  }

  static TypeName typeName(String text) {
    try {
      return Parser.typeName(text);
    } catch (SqlException e) {
      throw e.state().error("%s", e.getMessage());
    }
  }

  /**
   * The OID of a relation in a schema: a system table, a user's relation, or a composite type,
   * which PostgreSQL also lists as a relation.
   */
  private Optional<Integer> relation(String schema, String name) {
    return Optional.ofNullable(Declaration.ALL.get(name))
        .filter(table -> table.schema().equals(schema))
        .map(Declaration::oid)
        .or(() -> visible.schema().relation(schema, name).map(Relation::oid))
        .or(() -> visible.schema().type(schema, name).filter(Type::isComposite).map(Type::oid));
  }

  private Optional<Type> type(String schema, String name) {
    if (schema.equals(Visible.CATALOG)) {
      return Types.named(name);
    }
    Optional<Type> type = visible.schema().type(schema, name);
    // PostgreSQL names an array type by an underscore and the name of its element.
    return type.isEmpty() && name.startsWith("_")
        ? visible.schema().type(schema, name.substring(1)).map(Type::array)
        : type;
  }

  private <T> Optional<T> search(QualifiedName name, Function<String, Optional<T>> inSchema) {
    return name.schema()
        .or(() -> firstOnPath(schema -> inSchema.apply(schema).isPresent()))
        .flatMap(inSchema);
  }

  private Optional<String> firstOnPath(Predicate<String> hasIt) {
    return visible.path(/* withImplicit= */ true).stream().filter(hasIt).findFirst();
  }

  private SqlException missing(QualifiedName name, SqlState state, String kind) {
    return name.schema()
        .filter(schema -> visible.namespace(schema) == 0)
        .map(ObjectNames::noSchema)
        .orElseGet(() -> state.error("%s \"%s\" does not exist", kind, name));
  }

  private static SqlException noSchema(String name) {
    return SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", name);
  }

  private static Optional<String> keyOf(Map<String, Integer> oids, long oid) {
    return oids.entrySet().stream()
        .filter(entry -> entry.getValue() == oid)
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
