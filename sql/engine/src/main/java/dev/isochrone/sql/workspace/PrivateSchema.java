package dev.isochrone.sql.workspace;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.model.Delta;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The schema as one transaction sees it: the committed schema, its <b>basis</b>, with the
 * transaction's uncommitted DDL applied. Immutable.
 *
 * <p>The edits are kept as the old and new forms of stored tables, which stand for all SQL objects.
 * When another transaction commits DDL, {@code rebase} applies the same edits to the newer basis,
 * unless the two conflict. At the commit, {@code toChange} gives all edits as one change.
 */
public final class PrivateSchema {
  private final Schema basis;

  /** By their ids, the tables of the basis that were changed or dropped. */
  private final Map<Integer, TableSpec> before;

  /** By their ids, the tables that were changed or created. */
  private final Map<Integer, TableSpec> after;

  /**
   * Tables refer to their owners and parents by name, in their {@code Links}. If a rename changes
   * the links of a table that is not edited itself, this map has its stored links.
   */
  private final Map<Integer, Links> storedLinks = new HashMap<>();

  private final Schema schema;

  PrivateSchema(Schema basis) {
    this(basis, Map.of(), Map.of(), basis, basis);
  }

  /**
   * Builds the schema with these edits.
   *
   * @param similar a schema from which the new one is derived
   * @param start the schema to which the edits are applied: the basis, or one that has some of them
   *     already
   */
  private PrivateSchema(
      Schema basis,
      Map<Integer, TableSpec> before,
      Map<Integer, TableSpec> after,
      Schema similar,
      Schema start) {
    this.basis = basis;
    this.before = before;
    this.after = after;
    this.schema = hasEdits() ? similar.with(merge(start.stored())) : basis;
  }

  /**
   * Applies the edits to these tables. It also updates the links of unedited tables that refer to a
   * renamed one, and notes their former links in {@code storedLinks}.
   */
  private StoredTables merge(StoredTables start) {
    Map<TableName, TableName> renames =
        renames(after.values(), table -> Optional.ofNullable(before.get(table.id())));
    List<TableSpec> edited = new ArrayList<>(after.values());
    for (TableName renamed : renames.keySet()) {
      for (TableSpec table : new SqlTables(basis.stored().all()).linkedTo(renamed)) {
        if (!before.containsKey(table.id())) {
          storedLinks.put(table.id(), table.attributes().links());
          edited.add(relink(table, renames));
        }
      }
    }
    return start.with(-1, edited, Sets.difference(before.keySet(), after.keySet()));
  }

  public Schema schema() {
    return schema;
  }

  public Schema basis() {
    return basis;
  }

  boolean hasEdits() {
    return !before.isEmpty() || !after.isEmpty();
  }

  boolean hasPermanentEdits() {
    return hasEdits()
        && !Iterables.all(Iterables.concat(before.values(), after.values()), Temporary::has);
  }

  /** Whether the transaction has created or changed a table. */
  public boolean isEdited(TableSpec table) {
    return isEdited(table.id());
  }

  public boolean isEdited(int tableId) {
    return !after.isEmpty() && after.containsKey(tableId);
  }

  /**
   * Whether a change of an object outside this transaction would conflict with these edits. It
   * would if they change the object or a query that uses it, or rename something that the object
   * needs.
   */
  public boolean involves(SqlObject object) {
    Dependencies graph = schema.dependencies();
    return isEdited(object.spec())
        || graph.on(object.oid()).stream()
            .anyMatch(
                edge -> edge.kind() == Dependency.Kind.QUERY && isEdited(edge.dependent().spec()))
        || graph.of(object).stream().anyMatch(edge -> isRenamed(edge.target()));
  }

  private boolean isRenamed(SqlObject object) {
    return basis
        .object(stored(object.spec()).name())
        .filter(old -> !old.name().equals(object.name()))
        .isPresent();
  }

  public boolean isNew(TableSpec table) {
    return isEdited(table) && !before.containsKey(table.id());
  }

  /**
   * Returns a table as the cluster knows it, without the edits. A table that the transaction has
   * created comes back unchanged.
   */
  public TableSpec stored(TableSpec table) {
    if (before.isEmpty()) {
      return table;
    }
    Links links = storedLinks.get(table.id());
    return links == null
        ? before.getOrDefault(table.id(), table)
        : table.with(table.attributes().with(links));
  }

  /** Adds a change whose basis is {@link #schema}. */
  PrivateSchema with(TableChange change) {
    Map<Integer, TableSpec> nextBefore = new TreeMap<>(before);
    for (TableSpec table : Iterables.concat(change.changed(), change.dropped())) {
      if (!isEdited(table)) {
        nextBefore.put(table.id(), stored(change.before(table).orElseThrow()));
      }
    }
    Map<TableName, TableName> renames = renames(change.changed(), change::before);
    Map<Integer, TableSpec> nextAfter =
        new LinkedHashMap<>(Maps.transformValues(after, table -> relink(table, renames)));
    change.dropped().forEach(table -> nextAfter.remove(table.id()));
    for (TableSpec table : Iterables.concat(change.changed(), change.created())) {
      // An edited form does not keep the state of a load or staged commit that is under way.
      nextAfter.put(table.id(), table.with(table.load().with(Optional.empty())));
    }
    // Usually the edits are applied on top of the present schema. After a rename or a drop, they
    // are applied to the basis again, so that the links of unedited tables are derived anew.
    boolean keepsLinks = renames.isEmpty() && change.dropped().isEmpty();
    return new PrivateSchema(basis, nextBefore, nextAfter, schema, keepsLinks ? schema : basis);
  }

  private static Map<TableName, TableName> renames(
      Collection<TableSpec> tables, Function<TableSpec, Optional<TableSpec>> former) {
    Map<TableName, TableName> renames = new HashMap<>();
    for (TableSpec table : tables) {
      former
          .apply(table)
          .filter(old -> !old.name().equals(table.name()))
          .ifPresent(old -> renames.put(old.name(), table.name()));
    }
    return renames;
  }

  private static TableSpec relink(TableSpec table, Map<TableName, TableName> renames) {
    Links links = table.attributes().links();
    Links next =
        renames.isEmpty() ? links : links.renaming(name -> renames.getOrDefault(name, name));
    return next.equals(links) ? table : table.with(table.attributes().with(next));
  }

  /**
   * Applies the same edits to a newer basis. Returns empty if they conflict with what others have
   * committed:
   *
   * <ul>
   *   <li>Others have changed or dropped a table that the edits change or drop, or have taken one
   *       of its names.
   *   <li>Others have changed which databases survive a region, or the edits do that while others
   *       have added or changed tables.
   *   <li>With both sets of changes, an object of either side would lose its name, or something
   *       that it depends on.
   * </ul>
   */
  Optional<PrivateSchema> rebase(Schema newest) {
    if (!hasEdits()) {
      return Optional.of(new PrivateSchema(newest));
    }
    Delta<TableSpec> delta = Delta.between(basis.stored().all(), newest.stored().all());
    // The tables that others have created or changed.
    List<TableSpec> theirs = delta.added().stream().filter(table -> !has(basis, table)).toList();
    Set<TableName> ownNames =
        after.values().stream().map(TableSpec::name).collect(Collectors.toSet());
    // In this order: they have changed a table that the edits change or drop; they have taken an
    // edited table's name; they have changed which databases survive a region; or the edits do that
    // while they have added or changed tables.
    if (!before.values().stream().allMatch(table -> has(newest, table))
        || theirs.stream().anyMatch(table -> ownNames.contains(table.name()))
        || !survivors(newest).equals(survivors(basis))
        || (!theirs.isEmpty() && !survivors(schema).equals(survivors(basis)))) {
      return Optional.empty();
    }
    // The edited tables that their changes could affect, so that only these need checking.
    // `delta.removed()` has the old forms of all that they have changed or dropped, which an edited
    // table may need. And their new forms may take an edited table's names.
    List<TableSpec> exposed =
        Stream.concat(
                objectsOf(basis, delta.removed()).flatMap(this::mayNeed),
                objectsOf(newest, theirs).flatMap(object -> mayCollideWith(newest, object)))
            .filter(this::isEdited)
            .distinct()
            .toList();
    // The combined schema must keep what each side has relied on in its own schema.
    return Optional.of(new PrivateSchema(newest, before, after, schema, newest))
        .filter(both -> both.keeps(schema, exposed) && both.keeps(newest, theirs));
  }

  /** Returns the edited tables that depend on an object of the basis, and possibly more. */
  private Stream<TableSpec> mayNeed(SqlObject object) {
    return isOfTable(object)
        ? schema.dependencies().on(object.oid()).stream().map(edge -> edge.dependent().spec())
        : editsAround(basis, object);
  }

  /** Returns the edited tables whose names an object of another schema takes, and possibly more. */
  private Stream<TableSpec> mayCollideWith(Schema other, SqlObject object) {
    return isOfTable(object)
        ? relationsOf(other, object)
            .flatMap(relation -> namesake(schema, relation).stream())
            .flatMap(oid -> schema.objectWithOid(oid).stream())
            .map(SqlObject::spec)
        : editsAround(other, object);
  }

  /**
   * Whether an object is a table, sequence or index. Other objects, such as types and schemas, can
   * concern every object of their database.
   */
  private static boolean isOfTable(SqlObject object) {
    ObjectDefinition.Body body = object.definition().body();
    return body instanceof TableDefinition
        || body instanceof SequenceDefinition
        || body instanceof ObjectDefinition.Entries;
  }

  /** The edited tables in the same database as an object. */
  private Stream<TableSpec> editsAround(Schema other, SqlObject object) {
    String database = other.databaseOf(object.spec().name()).prefix();
    return after.values().stream()
        .filter(table -> schema.databaseOf(table.name()).prefix().equals(database));
  }

  private static Stream<SqlObject> objectsOf(Schema schema, Collection<TableSpec> tables) {
    return tables.stream().flatMap(table -> schema.object(table.name()).stream());
  }

  /**
   * The databases whose new tables inherit {@code survive = 'region'}. A change of that setting
   * must see every new table.
   */
  private static List<String> survivors(Schema schema) {
    return schema.databases().stream()
        .filter(Database::survivesRegion)
        .map(Database::prefix)
        .toList();
  }

  /** Whether a schema has this table in the same version. */
  private static boolean has(Schema schema, TableSpec table) {
    return schema
        .object(table.name())
        .map(SqlObject::spec)
        .filter(found ->
            found.id() == table.id()
                && found.versions().equals(table.versions())
                && found.attributes().equals(table.attributes()))
        .isPresent();
  }

  /**
   * Whether, in this schema, the given objects of another schema still have their names and all
   * that they depend on.
   */
  private boolean keeps(Schema other, Collection<TableSpec> tables) {
    return objectsOf(other, tables)
        .allMatch(object ->
            keepsNames(other, object)
                && other.dependencies().of(object).stream().allMatch(this::keepsTarget));
  }

  /**
   * Whether the names of an object and of its indexes mean the same relations here as in the other
   * schema.
   */
  private boolean keepsNames(Schema other, SqlObject object) {
    return relationsOf(other, object)
        .allMatch(relation -> namesake(other, relation).equals(namesake(schema, relation)));
  }

  private static Stream<Relation> relationsOf(Schema other, SqlObject object) {
    Stream<Index> indexes =
        other.asTable(object).stream().flatMap(table -> table.allIndexes().stream());
    return Stream.concat(other.relation(object.oid()).stream(), indexes);
  }

  /** The OID of the relation that has this relation's name in a schema. */
  private static Optional<Integer> namesake(Schema schema, Relation relation) {
    return schema
        .around(relation.spec().name())
        .relation(relation.schema(), relation.name())
        .map(Relation::oid);
  }

  /**
   * Whether the target of a dependency still exists here, and still allows the same values. A
   * stored query also needs its target's columns, so there the definition must be unchanged.
   */
  private boolean keepsTarget(Dependency edge) {
    TableSpec target = edge.target().spec();
    return schema
        .object(target.name())
        .filter(found -> found.oid() == edge.target().oid())
        .filter(found -> found.definition().allowsValuesOf(edge.target().definition()))
        .filter(found ->
            edge.kind() != Dependency.Kind.QUERY
                || found.spec().attributes().definition().equals(target.attributes().definition()))
        .isPresent();
  }

  /** All edits as one change of the basis. */
  TableChange toChange() {
    return new TableChange(
        basis.stored(),
        after.values().stream().filter(this::isNew).toList(),
        after.values().stream().filter(table -> !isNew(table)).toList(),
        before.values().stream().filter(table -> !isEdited(table)).toList());
  }

  /** An estimate of the memory that a decoded table takes. */
  static long bytesOf(TableSpec table) {
    return 2_048 + 5L * table.attributes().definition().length();
  }

  /**
   * Estimates the memory that a change adds. A drop frees nothing, because savepoints keep the
   * dropped table.
   */
  static long growthBy(TableChange change) {
    return Stream.concat(change.created().stream(), change.changed().stream())
        .mapToLong(table ->
            Math.max(
                0, bytesOf(table) - change.before(table).map(PrivateSchema::bytesOf).orElse(0L)))
        .sum();
  }
}
