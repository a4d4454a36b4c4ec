package dev.isochrone.sql.schema;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * All SQL objects at one moment. Immutable; callers cache it while the stored tables are the same.
 */
public final class Schema {
  public static final String PUBLIC = "public";

  private static final int PUBLIC_OID = 2200;

  /**
   * A schema in the sense of {@code CREATE SCHEMA}.
   *
   * @param stored the namespace of its tables
   * @param object empty if it exists only because the namespace has tables
   */
  public record Namespace(int oid, String name, String stored, Optional<SqlObject> object) {}

  /** An enum type. The OID of its array type is the next one. */
  public record Enumeration(SqlObject object, Type type) {}

  private final StoredTables stored;
  private final Formula.Binder binder;
  private final Map<String, Namespace> namespaces = new TreeMap<>();
  private final Map<Integer, SqlObject> objects = new LinkedHashMap<>();
  private final Map<TableName, SqlObject> objectsByName = new HashMap<>();
  private final Map<Long, SqlObject> objectsById = new HashMap<>();

  /** The hidden tables of materialized views, by the ids of their owners. */
  private final Map<Long, SqlObject> viewStates = new HashMap<>();

  private final SortedMap<Integer, Relation> relations = new TreeMap<>();
  private final Map<List<String>, Relation> relationsByName = new HashMap<>();
  private final List<Enumeration> enumerations = new ArrayList<>();
  private final ListMultimap<Integer, Reference> parents = ArrayListMultimap.create();
  private final ListMultimap<Integer, Reference> children = ArrayListMultimap.create();
  private final Dependencies dependencies;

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
    return new Schema(stored, binder);
  }

  /** The schema of other tables, with the same binder. */
  public Schema with(StoredTables other) {
    return of(other, binder);
  }

  private Schema(StoredTables stored, Formula.Binder binder) {
    this.stored = stored;
    this.binder = binder;
    List<TableSpec> specs =
        stored.all().stream()
            .sorted(Comparator.comparing(TableSpec::firstId).thenComparing(TableSpec::id))
            .toList();
    Map<String, String> names = new HashMap<>();
    addNamespace(names, PUBLIC_OID, PUBLIC, TableName.DEFAULT_NAMESPACE, Optional.empty());
    // Schemas name the other objects, and columns need their enum types.
    for (int pass = 0; pass < DefinitionCodec.PASSES; pass++) {
      for (TableSpec spec : specs) {
        if (DefinitionCodec.passOf(spec.attributes().definition()) == pass) {
          decode(spec).ifPresent(definition -> addObject(names, spec, definition));
        }
      }
    }
    objects.values().forEach(this::addRelation);
    tables().forEach(this::addReferences);
    this.dependencies = new Dependencies(this);
  }

  private Optional<ObjectDefinition> decode(TableSpec spec) {
    Bytes bytes = spec.attributes().definition();
    if (bytes.isEmpty()) {
      return Optional.of(DeclaredTables.describe(spec));
    }
    try {
      ObjectDefinition read = DefinitionCodec.decode(bytes, this::enumWithId);
      return Optional.of(
          read.body() instanceof TableDefinition table
              ? read.with(DeclaredTables.complete(table, spec))
              : read);
    } catch (FormatException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  /** The labels are stored as text, so they remain readable without their type. */
  private Type enumWithId(long id) {
    return object(id).flatMap(object -> type(object.oid())).orElse(Types.TEXT);
  }

  private void addNamespace(
      Map<String, String> names,
      int oid,
      String wanted,
      String storedName,
      Optional<SqlObject> object) {
    if (!names.containsKey(storedName)) {
      String name = StoredNames.unused(wanted, this::hasSchema);
      names.put(storedName, name);
      namespaces.put(name, new Namespace(oid, name, storedName, object));
    }
  }

  private void addObject(Map<String, String> names, TableSpec spec, ObjectDefinition definition) {
    String namespace = spec.name().namespace();
    // A restored table that has subjects shares the first id of its original.
    boolean isShared = objects.containsKey(SqlObject.oidOf(spec.firstId()));
    int oid = SqlObject.oidOf(isShared ? spec.id() : spec.firstId());
    if (definition.body() instanceof ObjectDefinition.Namespace) {
      SqlObject object = new SqlObject(spec, oid, definition.name(), definition);
      addNamespace(names, oid, definition.name(), namespace, Optional.of(object));
    }
    addNamespace(names, oid, namespace, namespace, Optional.empty());
    SqlObject object = new SqlObject(spec, oid, requireNonNull(names.get(namespace)), definition);
    objects.put(oid, object);
    objectsByName.put(spec.name(), object);
    if (definition.id() != 0 && !object.isCopy()) {
      objectsById.put(definition.id(), object);
      if (definition.body() instanceof ObjectDefinition.Materialized view) {
        viewStates.put(view.owner(), object);
      }
    }
    if (definition.body() instanceof ObjectDefinition.Labels labels) {
      Type type = Types.enumeration(oid, oid + 1, object.name(), labels.labels());
      enumerations.add(new Enumeration(object, type));
    }
  }

  private void addRelation(SqlObject object) {
    ObjectDefinition.Body body = object.definition().body();
    if (body instanceof TableDefinition) {
      Table table =
          new Table(
              object,
              id -> object(id).filter(entries -> !object.isCopy()).map(SqlObject::spec),
              materialization(object),
              (owner, text) -> binder.bind(this, owner, text));
      add(table);
      table.allIndexes().forEach(this::add);
    } else if (body instanceof SequenceDefinition sequence) {
      add(new Sequence(object, sequence));
    } else if (body instanceof ObjectDefinition.Query query) {
      add(view(object, query));
    }
  }

  private Optional<Materialization> materialization(SqlObject table) {
    return Optional.ofNullable(viewStates.get(table.definition().id()))
        .filter(any -> !table.isCopy())
        .map(
            state ->
                new Materialization(
                    view(
                        table, ((ObjectDefinition.Materialized) state.definition().body()).query()),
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

  private void add(Relation relation) {
    relations.put(relation.oid(), relation);
    // Names can collide if a table was created outside SQL. The older relation keeps the name, but
    // an index yields.
    relationsByName.merge(
        List.of(relation.schema(), relation.name()),
        relation,
        (older, newer) -> older instanceof Index ? newer : older);
  }

  private void addReferences(Table child) {
    for (Part.ForeignKey key : child.parts(Part.ForeignKey.class)) {
      Optional<Table> parent =
          table(key.parent()).filter(table -> table.uniqueIndex(key.parentColumns()).isPresent());
      if (parent.isPresent() && !child.object().isCopy()) {
        Reference reference = new Reference(child, key, parent.get());
        parents.put(child.oid(), reference);
        children.put(parent.get().oid(), reference);
      }
    }
  }

  public StoredTables stored() {
    return stored;
  }

  public Dependencies dependencies() {
    return dependencies;
  }

  public boolean hasSchema(String name) {
    return namespaces.containsKey(name);
  }

  public Optional<Namespace> namespace(String name) {
    return Optional.ofNullable(namespaces.get(name));
  }

  public List<Namespace> namespaces() {
    return List.copyOf(namespaces.values());
  }

  /** All stored tables that could be read, including hidden ones. */
  public List<SqlObject> objects() {
    return List.copyOf(objects.values());
  }

  public Optional<SqlObject> object(TableName storedName) {
    return Optional.ofNullable(objectsByName.get(storedName));
  }

  /** See {@link ObjectDefinition#id}. */
  public Optional<SqlObject> object(long id) {
    return Optional.ofNullable(objectsById.get(id));
  }

  /** The object that defines a relation or an enum type. For an index, that is its table. */
  public Optional<SqlObject> objectWithOid(int oid) {
    return oid < SqlObject.FIRST_OID
        ? Optional.empty()
        : Optional.ofNullable(objects.get(SqlObject.oidOfOwner(oid)));
  }

  public Optional<Relation> relation(String schema, String name) {
    return Optional.ofNullable(relationsByName.get(List.of(schema, name)));
  }

  public Optional<Relation> relation(int oid) {
    return Optional.ofNullable(relations.get(oid));
  }

  /** All relations by ascending OID, including indexes that are not valid. */
  public List<Relation> relations() {
    return List.copyOf(relations.values());
  }

  public <T extends Relation> List<T> relations(Class<T> kind) {
    return relations.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  public List<Table> tables() {
    return relations(Table.class);
  }

  /** See {@link ObjectDefinition#id}. */
  public Optional<Table> table(long id) {
    return object(id).flatMap(this::asTable);
  }

  public Optional<Table> table(TableName storedName) {
    return object(storedName).flatMap(this::asTable);
  }

  public Optional<Table> asTable(SqlObject object) {
    return relation(object.oid()).filter(Table.class::isInstance).map(Table.class::cast);
  }

  public List<Enumeration> enumerations() {
    return Collections.unmodifiableList(enumerations);
  }

  /** An enum type. */
  public Optional<Type> type(String schema, String name) {
    return enumerations.stream()
        .filter(each -> each.object().schema().equals(schema) && each.type().name().equals(name))
        .map(Enumeration::type)
        .findFirst();
  }

  /** An enum type or its array. */
  public Optional<Type> type(int oid) {
    return enumerations.stream()
        .map(Enumeration::type)
        .filter(type -> type.oid() == oid || type.oid() + 1 == oid)
        .map(type -> type.oid() == oid ? type : type.array())
        .findFirst();
  }

  /** The continuous views that have been populated. */
  public List<Table> continuousViews() {
    return viewStates.keySet().stream()
        .flatMap(id -> table(id).stream())
        .filter(
            table ->
                table
                    .materialization()
                    .filter(view -> view.isContinuous() && view.definition().isPopulated())
                    .isPresent())
        .toList();
  }

  /** The foreign keys of a table, without those whose parent is gone. */
  public List<Reference> referencesFrom(Table child) {
    return Collections.unmodifiableList(parents.get(child.oid()));
  }

  /** The foreign keys that refer to a table. */
  public List<Reference> referencesTo(Table parent) {
    return Collections.unmodifiableList(children.get(parent.oid()));
  }

  /** The sequences that belong to columns of a table. */
  public List<Sequence> sequencesOf(Table table) {
    return relations(Sequence.class).stream()
        .filter(
            each -> each.definition().owner().filter(by -> by.table() == table.id()).isPresent())
        .filter(any -> !table.object().isCopy()) // A restored copy has the id of its original.
        .toList();
  }

  /** An index or foreign key that can't be enforced, because its other table is gone. */
  public Optional<Part> lostPart(Table table) {
    for (Part part : table.definition().parts()) {
      boolean isLost =
          part instanceof Part.ForeignKey
              ? referencesFrom(table).stream().noneMatch(each -> each.key().equals(part))
              : relations.get(table.oid(part)) instanceof Index index && index.isLost();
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
        definition, type -> objectWithOid(type.oid()).orElseThrow().id(), ids);
  }
}
