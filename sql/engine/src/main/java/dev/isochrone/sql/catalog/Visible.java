package dev.isochrone.sql.catalog;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The objects that a session may see: those of the system, and those to which it has a right. The
 * classes that fill system tables read the schema through it.
 *
 * @param keys present in a <b>lookup</b>, a query such as {@code WHERE relname = 'orders'} that
 *     needs only the rows for some OIDs ({@code Long}) or names. The lists of relations then have
 *     only the relations that have such an OID or name, or whose indexes or constraints have one.
 *     The indexes of these relations are listed too
 * @param isStandard whether it is for {@code information_schema}, which hides what a role can't use
 */
record Visible(Context context, Optional<Set<Object>> keys, boolean isStandard) {
  static final String CATALOG = "pg_catalog";

  private static final ImmutableMap<String, Integer> SYSTEM_SCHEMAS =
      ImmutableMap.of(CATALOG, 11, "information_schema", 13_207);
  private static final ImmutableMap<Integer, RelationEntry> SYSTEM_TABLES =
      Maps.uniqueIndex(
          Declaration.ALL.values().stream().map(RelationEntry::of).toList(), RelationEntry::oid);

  Visible(Context context) {
    this(context, Optional.empty(), /* isStandard= */ false);
  }

  static Visible of(FunctionCall call) {
    return new Visible((Context) call.environment());
  }

  Schema schema() {
    return context.schema();
  }

  <T extends Relation> List<T> relations(Class<T> kind) {
    return keys.map(this::find)
        .orElseGet(() -> schema().relations().stream())
        .filter(kind::isInstance)
        .filter(this::canSee)
        .map(kind::cast)
        .toList();
  }

  private Stream<Relation> find(Set<Object> wanted) {
    return wanted.stream()
        .flatMap(key ->
            key instanceof Long oid
                ? schema().relationsAround(oid.intValue())
                : schema().relationsAround(key.toString()))
        .distinct()
        .sorted(Comparator.comparingInt(Relation::oid));
  }

  /** All objects, or in a lookup those of its OIDs. It checks no right. */
  List<SqlObject> objects() {
    if (keys.isEmpty()) {
      return schema().objects();
    }
    return keys.get().stream()
        .flatMap(oid -> schema().objectWithOid(((Long) oid).intValue()).stream())
        .filter(schema()::isListed)
        .distinct()
        .toList();
  }

  private boolean isWanted(RelationEntry entry) {
    return keys.isEmpty()
        || keys.get().contains((long) entry.oid())
        || keys.get().contains(entry.name());
  }

  <T extends Relation> Optional<T> relation(long oid, Class<T> kind) {
    return schema()
        .relation((int) oid)
        .filter(kind::isInstance)
        .filter(this::canSee)
        .map(kind::cast);
  }

  List<RelationEntry> entries() {
    return Streams.concat(
            SYSTEM_TABLES.values().stream().filter(this::isWanted),
            schema().userTypes().stream()
                .flatMap(type -> RelationEntry.ofComposite(type.object()).stream())
                .filter(this::isWanted),
            relations(Relation.class).stream().map(RelationEntry::of))
        .toList();
  }

  Optional<RelationEntry> entry(long oid) {
    return Optional.ofNullable(SYSTEM_TABLES.get((int) oid))
        .or(() -> relation(oid, Relation.class).map(RelationEntry::of))
        .or(() -> schema().objectWithOid((int) oid).flatMap(RelationEntry::ofComposite));
  }

  /** The table to which the OID of an index or constraint belongs. */
  Optional<Table> tableOfPart(long oid) {
    return relation(SqlObject.oidOfOwner((int) oid), Table.class);
  }

  /** The table of an owned sequence. */
  Optional<Table> owner(Sequence sequence) {
    return sequence.definition().owner().flatMap(owner -> schema().table(owner.table()));
  }

  /** The sequence that a column owns. */
  Optional<Sequence> sequence(Table table, SqlColumn column) {
    var owner = Optional.of(new SequenceDefinition.Owner(table.id(), column.number()));
    return schema().sequencesOf(table).stream()
        .filter(sequence -> sequence.definition().owner().equals(owner))
        .filter(sequence -> !column.isIdentity() || sequence.isIdentityOf(column))
        .findFirst();
  }

  /**
   * Finds a type by its OID. Only the row type of a relation needs a right: the session must see
   * that relation.
   */
  Optional<Type> type(long oid) {
    return Types.withOid((int) oid)
        .or(() ->
            schema()
                .type((int) oid)
                .filter(any ->
                    schema().relation(SqlObject.oidOfOwner((int) oid)).stream()
                        .allMatch(this::canSee)));
  }

  String schemaOf(Type type) {
    return schema().objectWithOid(type.catalogOid()).map(SqlObject::schema).orElse(CATALOG);
  }

  /** The OIDs of all schemas, by name. */
  Map<String, Integer> namespaces() {
    Map<String, Integer> all = new LinkedHashMap<>(SYSTEM_SCHEMAS);
    schema().namespaces().forEach(each -> all.putIfAbsent(each.name(), each.oid()));
    return all;
  }

  /** The OID of a schema, or 0. */
  int namespace(String name) {
    return SYSTEM_SCHEMAS.getOrDefault(
        name, schema().namespace(name).map(Schema.Namespace::oid).orElse(0));
  }

  /** The schemas of the search path that exist. */
  List<String> path(boolean withImplicit) {
    List<String> path = new ArrayList<>(context.explicitSearchPath());
    if (withImplicit && !path.contains(CATALOG)) {
      path.add(0, CATALOG);
    }
    if (withImplicit && !path.contains(QualifiedName.TEMPORARY)) {
      path.add(0, QualifiedName.TEMPORARY);
    }
    return path.stream().filter(name -> namespace(name) != 0).distinct().toList();
  }

  private boolean canSee(Relation relation) {
    return context.authority().canSee(relation.spec())
        && (!isStandard || shows(actor -> actor.hasAnyRight(Guarded.of(schema(), relation))));
  }

  /**
   * Whether {@code information_schema} shows an object that needs this right. A caller that {@code
   * CREATE ROLE} has not made skips the test. It sees all objects that its grants on the cluster
   * name.
   */
  boolean shows(Predicate<Actor> hasRight) {
    Authority authority = context.authority();
    return !authority.roles().definition(authority.user()).isDeclared()
        || hasRight.test(authority.current());
  }

  List<UserFunction> functions() {
    return schema().functions().stream()
        .filter(function -> shows(actor -> actor.hasAnyRight(Guarded.of(function.object()))))
        .toList();
  }
}
