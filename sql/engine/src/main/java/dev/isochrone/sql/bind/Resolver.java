package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.SystemTable;
import dev.isochrone.sql.schema.AddOn;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.DeclaredType;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.TypeName;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Collations;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds relations and types by their names, along the search path. */
public record Resolver(Library library, Context context, List<String> searchPath) {
  private static final String CATALOG = "pg_catalog";

  public Resolver(Library library, Context context) {
    this(library, context, context.searchPath());
  }

  /** In a view, names mean what they meant when the view was made. */
  Resolver within(Scope scope) {
    return scope.view().map(view -> new Resolver(library, context, view.searchPath())).orElse(this);
  }

  public Optional<Relation> find(QualifiedName name) {
    return search(name, schema -> context.schema().relation(schema, name.name()));
  }

  public Relation relation(QualifiedName name) {
    boolean isOfCatalog =
        name.schema()
            .map(schema -> schema.equals(CATALOG) || schema.equals("information_schema"))
            .orElse(name.name().startsWith("pg_"));
    return find(name)
        .orElseThrow(() ->
            (isOfCatalog
                    ? SqlException.notSupported("this use of the catalog's " + name)
                    : SqlState.UNDEFINED_TABLE.error("relation \"%s\" does not exist", name))
                .at(name.at()));
  }

  /**
   * The functions of users with this name, in the order of the search path. A temporary function is
   * found only if the name has its schema.
   */
  public List<UserFunction> functions(QualifiedName name) {
    List<UserFunction> found = new ArrayList<>(0);
    for (String schema : name.schema().map(List::of).orElse(searchPath)) {
      if (name.isTemporary() || !schema.equals(QualifiedName.TEMPORARY)) {
        found.addAll(context.schema().functions(schema, name.name()));
      }
    }
    return found;
  }

  Optional<SystemTable> systemTable(QualifiedName name) {
    return search(
        name,
        schema ->
            library.tables().stream()
                .filter(table -> table.name().equals(name.name()) && table.schema().equals(schema))
                .findAny());
  }

  /**
   * Renames a call of an extension's function to the built-in routine that implements it. Other
   * calls stay as they are, as does one that a user's function with as many parameters could take.
   */
  Expr.Call throughExtensions(Expr.Call call) {
    QualifiedName name = call.name();
    if (name.schema().isEmpty() && Routines.isBuiltIn(name.name())) {
      return call;
    }
    return search(name, schema -> context.schema().extensionWith(schema, name))
        .filter(any ->
            functions(name).stream()
                .noneMatch(own -> own.definition().parameters().size() == call.arguments().size()))
        .flatMap(found -> ((Extension) found.definition().body()).routine(name))
        .map(routine -> call.named(new QualifiedName(name.at(), Optional.empty(), routine)))
        .orElse(call);
  }

  /** Applies {@code COLLATE}. */
  Type collated(Type type, QualifiedName name) {
    if (!type.isCollatable()) {
      throw SqlState.DATATYPE_MISMATCH
          .error("collations are not supported by type %s", type)
          .at(name.at());
    }
    Collation collation = collation(name).orElseThrow(() -> undefinedCollation(name).at(name.at()));
    // The context has no default collation during an upgrade, while all text has the collation C.
    // Only C and its synonym POSIX are accepted then, and they change nothing.
    if (context.collation().isPresent()) {
      return type.withCollation(Optional.of(collation.with(Collation.Derivation.EXPLICIT)));
    } else if (!collation.isAscii()) {
      throw FormatChecks.notSupported(
          context.store().hasControllers(), "collations other than \"C\"");
    }
    return type;
  }

  public Optional<Collation> collation(QualifiedName name) {
    return search(
        name,
        schema -> {
          if (!schema.equals(CATALOG)) {
            return context
                .schema()
                .collationObject(schema, name.name())
                .map(found -> ((AddOn.OfCollation) found.definition().body()).collation());
          }
          return name.name().equals(Collation.DEFAULT_NAME)
              ? Optional.of(context.collation().orElse(Collation.C))
              : Collations.named(name.name());
        });
  }

  public static SqlException undefinedCollation(QualifiedName name) {
    return SqlState.UNDEFINED_OBJECT.error(
        "collation \"%s\" for encoding \"UTF8\" does not exist", name);
  }

  public Type type(TypeName written) {
    Type type = plainType(written);
    return written.collation().map(name -> collated(type, name).asColumn()).orElse(type);
  }

  private Type plainType(TypeName written) {
    QualifiedName name = written.name();
    try {
      Type type =
          search(
                  name,
                  schema ->
                      schema.equals(CATALOG)
                          ? Types.named(name.name())
                          : context.schema().type(schema, name.name()))
              .orElseThrow(() ->
                  find(name).filter(Table.class::isInstance).isPresent()
                      ? SqlException.notSupported(
                          "the row type of a table that was not created in SQL")
                      : SqlState.UNDEFINED_OBJECT.error("type \"%s\" does not exist", name));
      // The row type of a relation would reveal its columns, so the session must be allowed to see
      // that relation.
      if (type.isComposite()
          && context
              .schema()
              .relation(type.oid())
              .filter(owner -> !context.authority().canSee(owner.spec()))
              .isPresent()) {
        throw SqlState.INSUFFICIENT_PRIVILEGE.error("permission denied for type %s", name);
      }
      checkFormat(type);
      Type modified = Types.withModifiers(type, written.modifiers());
      return written.isArray() ? modified.array() : modified;
    } catch (SqlException e) {
      throw e.at(name.at());
    }
  }

  /** Refuses a type that older nodes could not read in a definition or a fragment. */
  void checkFormat(Type type) {
    if (type.needsMoreExtensions()) {
      requireMoreExtensions("the type " + type);
    }
  }

  /**
   * Refuses a feature until the format level has it. A context without a session skips the check:
   * it binds the stored expression of an index, which has passed the check before.
   */
  void requireMoreExtensions(String what) {
    if (context.hasAuthority()) {
      FormatChecks.require(context.store(), FormatFeature.MORE_EXTENSIONS, what);
    }
  }

  /** Resolves the declared type of a variable: a name, or {@code table.column%TYPE}. */
  public Type declaredType(DeclaredType declared) {
    if (declared instanceof DeclaredType.Named named) {
      return type(named.name());
    }
    List<String> parts = Lists.reverse(((DeclaredType.Copied) declared).parts());
    if (parts.size() < 2) {
      throw SqlState.SYNTAX_ERROR.error("invalid type name \"%s%%TYPE\"", parts.get(0));
    }
    Type row =
        type(
            new TypeName(
                new QualifiedName(-1, parts.stream().skip(2).findFirst(), parts.get(1)),
                List.of(),
                /* isArray= */ false));
    return Composites.field(new Scalar.Constant(row, null), parts.get(0)).type();
  }

  /** The type of a function's parameter or result. Only a domain keeps its modifier. */
  public Type parameterType(DeclaredType declared) {
    Type type = declaredType(declared);
    return type.isUserDefined() ? type : type.withoutModifier().withoutCollation();
  }

  /**
   * Looks in the name's schema if it has one. Otherwise it looks in {@code pg_catalog} first, and
   * then along the search path.
   */
  private <T> Optional<T> search(QualifiedName name, Function<String, Optional<T>> inSchema) {
    if (name.schema().isPresent()) {
      return inSchema.apply(name.schema().get());
    }
    Optional<T> found = inSchema.apply(CATALOG);
    for (String schema : searchPath) {
      found = found.or(() -> inSchema.apply(schema));
    }
    return found;
  }
}
