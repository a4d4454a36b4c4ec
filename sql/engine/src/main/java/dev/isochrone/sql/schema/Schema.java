package dev.isochrone.sql.schema;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.Delta;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All SQL objects of the cluster at one moment: the catalog, and not a schema of {@code CREATE
 * SCHEMA}, which is a {@code Namespace}. Immutable; callers cache it while the stored tables are
 * the same. It builds relations on demand from its {@link Definitions}.
 *
 * <p>Every object, also a view, function or role, is a stored table with a definition: a {@code
 * SqlObject}. Its <b>OID</b> is the number that SQL shows. Its <b>id</b> is a random number by
 * which other definitions refer to it, and is 0 if no definition is stored. A <b>copy</b> is an
 * object that a restore has stored under another name. It has the id of its original, so lookups
 * through ids leave it out. A <b>part</b> of a table is an index, constraint or trigger.
 *
 * <p>SQL names are resolved in one {@link Database}, which consists of the stored namespaces with
 * one prefix, such as {@code shop__}. That is the default database, whose prefix is empty, unless
 * {@link #in} has chosen another. Lists such as {@code tables} have the objects of all databases
 * until {@code in} has chosen one. Ids, OIDs and stored names are unique in the cluster.
 */
public final class Schema {
  public static final String PUBLIC = "public";

  /**
   * A schema in the sense of {@code CREATE SCHEMA}.
   *
   * @param stored the namespace of its tables
   * @param object empty if it exists only because the namespace has tables
   */
  public record Namespace(int oid, String name, String stored, Optional<SqlObject> object) {}

  /** An enum, composite type or domain. The OID of its array type is the next one. */
  public record UserType(SqlObject object, Type type) {}

  private final StoredTables stored;
  private final Formula.Binder binder;
  private final Definitions definitions;

  /** The prefix of the chosen database. */
  private final Optional<String> scope;

  private final Map<String, Schema> byPrefix = new ConcurrentHashMap<>();
  private final Map<Integer, Relation> byOid = new ConcurrentHashMap<>();

  // These caches go by the OIDs of objects. A table's defaults and checks are bound to one schema,
  // so schemas share no relations.
  private final Map<Integer, List<Relation>> relations = new ConcurrentHashMap<>();
  private final Map<Integer, List<Reference>> parents = new ConcurrentHashMap<>();
  private final Map<Integer, List<Reference>> children = new ConcurrentHashMap<>();

  private final Supplier<List<Relation>> allRelations = Suppliers.memoize(this::listRelations);
  private final Supplier<Optional<Collation>> collation = Suppliers.memoize(this::findCollation);

  /** A schema for work on definitions alone. Its indexes can't compute their expressions. */
  public static Schema of(StoredTables stored) {
    return of(
        stored,
        (schema, table, text) -> {
          throw new IllegalStateException("this schema has no binder");
        });
  }

  /** Never fails: it leaves out a table whose definition is damaged or from a newer release. */
  public static Schema of(StoredTables stored, Formula.Binder binder) {
    return new Schema(
        stored,
        binder,
        Definitions.NONE.with(new Delta<>(List.of(), stored.all())),
        Optional.empty());
  }

  /**
   * The schema of other tables, with the same binder. It reuses the objects of unchanged tables.
   */
  public Schema with(StoredTables other) {
    return new Schema(
        other, binder, definitions.with(Delta.between(stored.all(), other.all())), scope);
  }

  /** The same objects as a database sees them. Each call returns the same instance. */
  public Schema in(Database database) {
    return scope.filter(database.prefix()::equals).isPresent()
        ? this
        : byPrefix.computeIfAbsent(
            database.prefix(),
            prefix -> new Schema(stored, binder, definitions, Optional.of(prefix)));
  }

  /** The objects as the database of a stored table sees them. */
  public Schema around(TableName table) {
    return in(databaseOf(table));
  }

  private Schema(
      StoredTables stored, Formula.Binder binder, Definitions definitions, Optional<String> scope) {
    this.scope = scope;
    this.stored = stored;
    this.binder = binder;
    this.definitions = definitions;
  }

  private List<Relation> listRelations() {
    return objects().stream()
        .flatMap(this::relationsOf)
        .sorted(Comparator.comparingInt(Relation::oid))
        .toList();
  }

  /** The relation that an object defines, if any, and then its indexes. */
  private Stream<Relation> relationsOf(SqlObject object) {
    return relations.computeIfAbsent(object.oid(), oid -> buildRelations(object)).stream();
  }

  private List<Relation> buildRelations(SqlObject object) {
    ObjectDefinition.Body body = object.definition().body();
    if (body instanceof TableDefinition) {
      // The first function finds the hidden table of an index. A copy gets none, because the ids in
      // its definition are those of its original's indexes.
      Table table =
          new Table(
              object,
              id -> object(id).filter(entries -> !object.isCopy()).map(SqlObject::spec),
              this::table,
              materialization(object),
              stored.border(),
              (owner, text) -> binder.bind(around(object.spec().name()), owner, text));
      return Stream.<Relation>concat(Stream.of(table), table.allIndexes().stream()).toList();
    } else if (body instanceof SequenceDefinition sequence) {
      return List.of(new Sequence(object, sequence));
    }
    return body instanceof ObjectDefinition.Query query ? List.of(view(object, query)) : List.of();
  }

  /**
   * Present if the table stores the rows of a materialized view. The view's query is in the
   * definition of a hidden table that this one owns. If there are several, the newest counts.
   */
  private Optional<Materialization> materialization(SqlObject table) {
    return ownedBy(table)
        .filter(state ->
            state.definition().body() instanceof ObjectDefinition.Materialized && !state.isCopy())
        .reduce((older, newer) -> newer)
        .map(state ->
            new Materialization(
                view(table, ((ObjectDefinition.Materialized) state.definition().body()).query()),
                state));
  }

  private View view(SqlObject object, ObjectDefinition.Query query) {
    Map<Integer, Integer> widths = new TreeMap<>();
    query
        .uses()
        .forEach(
            (name, use) -> object(name).ifPresent(used -> widths.put(used.oid(), use.width())));
    return new View(object, query, Collections.unmodifiableMap(widths));
  }

  private Stream<SqlObject> ownedBy(SqlObject table) {
    return definitions.using(table.id()).stream()
        .filter(object -> object.definition().owner().equals(Optional.of(table.id())))
        .filter(any -> !table.isCopy()); // A restored copy has the id of its original.
  }

  /**
   * The usable foreign keys of a table. A key is left out if its parent is gone, or has no unique
   * index on the referenced columns. A copy has none, because its keys are those of its original.
   */
  private List<Reference> findParents(int childOid) {
    List<Reference> references = new ArrayList<>();
    if (relation(childOid).orElse(null) instanceof Table child && !child.object().isCopy()) {
      for (Part.ForeignKey key : child.parts(Part.ForeignKey.class)) {
        table(key.parent())
            .filter(parent -> parent.uniqueIndex(key.parentColumns()).isPresent())
            .ifPresent(parent -> references.add(new Reference(child, key, parent)));
      }
    }
    return List.copyOf(references);
  }

  private List<Reference> findChildren(int parentOid) {
    return definitions.withOid(parentOid).stream()
        .flatMap(parent -> definitions.using(parent.id()).stream())
        .flatMap(user -> asTable(user).stream())
        .flatMap(child -> referencesFrom(child).stream())
        .filter(reference -> reference.parent().oid() == parentOid)
        .toList();
  }

  /** The objects with this name, and the tables that have a {@link Part} with it. */
  private Stream<SqlObject> named(String schema, String name) {
    return namespace(schema)
        .map(found -> definitions.named(found.stored(), name))
        .orElse(List.of())
        .stream();
  }

  public StoredTables stored() {
    return stored;
  }

  /** The stored roles. All databases share them. */
  public List<SqlObject> roles() {
    return definitions.ofKind(RoleDefinition.class).stream()
        .filter(role -> !role.isCopy())
        .toList();
  }

  public Optional<SqlObject> role(String name) {
    return definitions.named(TableName.DEFAULT_NAMESPACE, name).stream()
        .filter(each -> each.definition().body() instanceof RoleDefinition && !each.isCopy())
        .findFirst();
  }

  /** The objects of all databases that a role owns, or that have privileges or policies for it. */
  public List<SqlObject> objectsNaming(String role) {
    return definitions.namingRole(role);
  }

  /** The roles that {@link #objectsNaming} has objects for. */
  public Stream<String> namedRoles() {
    return definitions.all().stream().flatMap(each -> each.definition().roles().stream());
  }

  public Dependencies dependencies() {
    return new Dependencies(this, definitions);
  }

  /** The database whose names apply. */
  public Database database() {
    return definitions.namespaces().database(scope.orElse("")).orElseThrow();
  }

  /** The default collation of the database, once the cluster has collations. */
  public Collation collation() {
    return collation.get().orElseGet(Collation.UNICODE::asDefault);
  }

  /**
   * Finds the database's default collation. The default database need not have a stored definition,
   * so its oldest table that was made under the default tells the collation. Empty while there is
   * neither a definition nor such a table.
   *
   * <p>The candidates are the definitions of the database, and then its tables by age. A definition
   * without a collation means C. A table that a restore or an undrop has brought from a database
   * with another default is passed over, because {@code admit} has changed its derivation from
   * {@code DEFAULT}.
   */
  private Optional<Collation> findCollation() {
    return Streams.concat(
            database().object().stream(),
            definitions.ofKind(ObjectDefinition.DatabaseState.class).stream(),
            definitions.ofKind(TableDefinition.class).stream())
        .filter(each -> each.id() != 0 && isInDatabase(each))
        .map(each -> each.definition().collation().orElse(Collation.C.asDefault()))
        .filter(each -> each.derivation() == Collation.Derivation.DEFAULT)
        .findFirst();
  }

  /**
   * Adapts a definition from a backup or a drop. It keeps its own default collation. If that
   * differs from the database's, it is marked as implicit, so that it can't become the database's
   * default.
   */
  ObjectDefinition admit(ObjectDefinition arriving) {
    Collation own = arriving.defaultCollation();
    return (arriving.hasDefaultCollation() && !collation.get().orElse(own).equals(own))
        ? arriving.withCollation(own.with(Collation.Derivation.IMPLICIT))
        : arriving;
  }

  private boolean isInDatabase(SqlObject object) {
    return scope.orElse("").equals(prefixOf(object.spec().name().namespace()));
  }

  /** The extensions or collations that the database has created. */
  public List<SqlObject> addOns(Class<? extends AddOn> kind) {
    return definitions.ofKind(kind).stream().filter(this::isInDatabase).toList();
  }

  public Optional<SqlObject> extension(Extension extension) {
    return addOns(Extension.class).stream()
        .filter(each -> each.definition().body() == extension)
        .findAny();
  }

  /** The extension that has put a function into a schema. */
  public Optional<SqlObject> extensionWith(String schema, QualifiedName function) {
    return addOns(Extension.class).stream()
        .filter(each ->
            each.schema().equals(schema)
                && ((Extension) each.definition().body()).routine(function).isPresent())
        .findAny();
  }

  public Optional<SqlObject> collationObject(String schema, String name) {
    return named(schema, name)
        .filter(each -> each.definition().body() instanceof AddOn.OfCollation)
        .findAny();
  }

  /** Finds a database, also a dropped one. */
  public Optional<Database> database(String name) {
    return databases().stream().filter(each -> each.name().equals(name)).findAny();
  }

  /** All databases, also the dropped ones. */
  public List<Database> databases() {
    return definitions.namespaces().databases();
  }

  public Database databaseOf(TableName table) {
    return definitions.namespaces().database(prefixOf(table.namespace())).orElseThrow();
  }

  String prefixOf(String storedNamespace) {
    return definitions.namespaces().prefixOf(storedNamespace);
  }

  public boolean hasSchema(String name) {
    return namespace(name).isPresent();
  }

  public Optional<Namespace> namespace(String name) {
    return Optional.ofNullable(definitions.namespaces().in(scope.orElse("")).get(name));
  }

  public List<Namespace> namespaces() {
    return List.copyOf(definitions.namespaces().in(scope.orElse("")).values());
  }

  /** All stored tables that could be read, including hidden ones. */
  public List<SqlObject> objects() {
    return definitions.all().stream().filter(this::isListed).toList();
  }

  public List<SqlObject> objectsIn(Namespace namespace) {
    return definitions.inNamespace(namespace.stored());
  }

  /** Whether an object is in the chosen database. */
  public boolean isListed(SqlObject object) {
    return scope.isEmpty() || scope.get().equals(prefixOf(object.spec().name().namespace()));
  }

  public Optional<SqlObject> object(TableName storedName) {
    return definitions.storedAs(storedName);
  }

  /** Finds an object by the id in its definition, which is not the id of its stored table. */
  public Optional<SqlObject> object(long id) {
    return definitions.withId(id);
  }

  /**
   * The object that defines a relation or an enum type. For an index, that is its table. An OID
   * below {@code FIRST_OID} is built in. It has an object only if it is the type of an extension
   * that the database has created, and that extension is the object.
   */
  public Optional<SqlObject> objectWithOid(int oid) {
    return oid < SqlObject.FIRST_OID
        ? Types.withOid(oid)
            .filter(Type::isOfExtension)
            .flatMap(Extension::of)
            .flatMap(this::extension)
        : definitions.withOid(SqlObject.oidOfOwner(oid));
  }

  public Optional<Relation> relation(String schema, String name) {
    // Names can collide if a table was created outside SQL. The relations come oldest first, and
    // the older one keeps the name. But if that is an index, the newer relation gets the name.
    return named(schema, name)
        .flatMap(this::relationsOf)
        .filter(relation -> relation.name().equals(name))
        .reduce((older, newer) -> older instanceof Index ? newer : older);
  }

  public Optional<Relation> relation(int oid) {
    Relation known = byOid.get(oid);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<Relation> found =
        objectWithOid(oid)
            .flatMap(object ->
                relationsOf(object).filter(relation -> relation.oid() == oid).findFirst());
    found.ifPresent(relation -> byOid.put(oid, relation));
    return found;
  }

  /** The relation to which an OID belongs, and its indexes. */
  public Stream<Relation> relationsAround(int oid) {
    return objectWithOid(oid).filter(this::isListed).stream().flatMap(this::relationsOf);
  }

  /**
   * The relations, in all schemas, that have this name or an index or constraint with it, and their
   * indexes.
   */
  public Stream<Relation> relationsAround(String name) {
    return namespaces().stream()
        .flatMap(each -> named(each.name(), name))
        .flatMap(this::relationsOf);
  }

  public boolean hasConstraint(String schema, String name) {
    return named(schema, name)
        .anyMatch(object -> asTable(object).flatMap(table -> table.constraint(name)).isPresent());
  }

  /** All relations by ascending OID, including indexes that are not valid. */
  public List<Relation> relations() {
    return allRelations.get();
  }

  public <T extends Relation> List<T> relations(Class<T> kind) {
    return relations().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  public List<Table> tables() {
    return relations(Table.class);
  }

  /** Finds a table by the id in its definition, which is not the id of its stored table. */
  public Optional<Table> table(long id) {
    return object(id).flatMap(this::asTable);
  }

  public Optional<Table> table(TableName storedName) {
    return object(storedName).flatMap(this::asTable);
  }

  public Optional<Table> asTable(SqlObject object) {
    return relation(object.oid()).filter(Table.class::isInstance).map(Table.class::cast);
  }

  public List<UserType> userTypes() {
    return Stream.of(ObjectDefinition.Labels.class, TypeDefinition.class)
        .flatMap(kind -> definitions.ofKind(kind).stream())
        .filter(this::isListed)
        .flatMap(
            object -> definitions.typeOf(object).map(type -> new UserType(object, type)).stream())
        .toList();
  }

  /** The row type of a table. It is anonymous if the table has no definition of its own. */
  public Type rowType(Table table) {
    return type(table.oid())
        .orElseGet(() ->
            Types.record(
                Lists.transform(
                    table.visibleColumns(),
                    column -> new Type.Field(column.name(), column.type()))));
  }

  /** A {@link UserType}, or the row type of a table or view. */
  public Optional<Type> type(String schema, String name) {
    for (Type type : Types.OF_EXTENSIONS) {
      if (name.equals(type.name())
          && objectWithOid(type.oid()).filter(found -> found.schema().equals(schema)).isPresent()) {
        return Optional.of(type);
      }
    }
    return named(schema, name)
        .filter(object -> object.name().equals(name))
        .flatMap(object -> definitions.typeOf(object).stream())
        .findFirst();
  }

  /**
   * The user-defined type or row type with an OID, or the array of such a type. A row type has the
   * OID of its relation.
   */
  public Optional<Type> type(int oid) {
    // An array type has the OID after that of its element type. Both OIDs lead to the same object.
    return objectWithOid(oid)
        .flatMap(definitions::typeOf)
        .filter(type ->
            type.catalogOid() == oid || (type.catalogOid() + 1 == oid && type.arrayOid() != 0))
        .map(type -> type.catalogOid() == oid ? type : type.array());
  }

  public List<UserFunction> functions() {
    return definitions.ofKind(FunctionDefinition.class).stream()
        .filter(this::isListed)
        .flatMap(object -> UserFunction.of(object).stream())
        .toList();
  }

  /** The overloads of a name. */
  public List<UserFunction> functions(String schema, String name) {
    return named(schema, name).flatMap(object -> UserFunction.of(object).stream()).toList();
  }

  /** The continuous views that have been populated. */
  public List<Table> continuousViews() {
    return definitions.ofKind(ObjectDefinition.Materialized.class).stream()
        .flatMap(state -> state.definition().owner().flatMap(this::table).stream())
        .distinct()
        .filter(table ->
            table
                .materialization()
                .filter(view -> view.isContinuous() && view.definition().isPopulated())
                .isPresent())
        .toList();
  }

  /** The foreign keys of a table, without those whose parent is gone. */
  public List<Reference> referencesFrom(Table child) {
    return parents.computeIfAbsent(child.oid(), this::findParents);
  }

  /** The foreign keys that refer to a table. */
  public List<Reference> referencesTo(Table parent) {
    return children.computeIfAbsent(parent.oid(), this::findChildren);
  }

  /** The sequences that belong to columns of a table. */
  public List<Sequence> sequencesOf(Table table) {
    return ownedBy(table.object())
        .flatMap(this::relationsOf)
        .filter(Sequence.class::isInstance)
        .map(Sequence.class::cast)
        .toList();
  }

  /** An index or foreign key that can't be enforced, because its other table is gone. */
  public Optional<Part> lostPart(Table table) {
    for (Part part : table.definition().parts()) {
      boolean isLost =
          part instanceof Part.ForeignKey
              ? referencesFrom(table).stream().noneMatch(each -> each.key().equals(part))
              : relation(table.oid(part)).orElse(null) instanceof Index index && index.isLost();
      if (isLost) {
        return Optional.of(part);
      }
    }
    return Optional.empty();
  }

  /**
   * The bytes of a definition whose enum types are in this schema, with these ids in place of its
   * own.
   */
  Bytes encode(ObjectDefinition definition, LongUnaryOperator ids) {
    return DefinitionCodec.encode(
        definition, type -> objectWithOid(type.catalogOid()).orElseThrow().id(), ids);
  }
}
