package dev.isochrone.sql.schema;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.model.Delta;
import dev.isochrone.model.Grouping;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The decoded definitions of all stored tables, with maps that find them by OID, id, name and use.
 * Every object of SQL, even a schema, type or view, is stored as a table with a definition.
 * Immutable.
 *
 * <p>An object has several numbers. Its table has a present id, which a load or rewrite replaces,
 * and a <b>first id</b>, which stays and gives the OID. The id of {@code withId} and {@code using}
 * is a third one, which the definition stores, and by which other definitions refer to the object.
 *
 * <p>After DDL, {@code with} returns the next instance. It decodes only the tables that have
 * changed, and those that get an OID or a type from them.
 *
 * <p>Decoding takes three <b>passes</b>: schemas first, then types, then the other objects. The
 * objects are ordered by their <b>rank</b>: by pass, and then by age. All lists have this order.
 */
record Definitions(SharedMap<Long, Decoded> byRank, Namespaces namespaces) {
  static final Definitions NONE =
      new Definitions(SharedMap.empty(), new Namespaces(List.of(), List.of()));

  private static final Grouping<Integer, Decoded> BY_OID = by(object -> List.of(object.oid()));
  private static final Grouping<Integer, Decoded> BY_FIRST_OID =
      by(object -> List.of(firstOid(object.spec())));

  /**
   * Leaves out the objects without an id, and the copies that a restore has made under another
   * name, which have the id of their original.
   */
  private static final Grouping<Long, Decoded> BY_ID =
      by(object -> (object.id() == 0 || object.isCopy()) ? List.of() : List.of(object.id()));

  private static final Grouping<TableName, Decoded> BY_STORED_NAME =
      by(object -> List.of(object.spec().name()));
  private static final Grouping<String, Decoded> BY_NAMESPACE =
      by(object -> List.of(object.spec().name().namespace()));
  private static final Grouping<String, Decoded> BY_KIND =
      by(object -> List.of(object.definition().body().getClass().getName()));
  private static final Grouping<String, Decoded> BY_NAME = by(Definitions::names);
  private static final Grouping<String, Decoded> BY_MENTION = by(Dependencies::mentions);
  private static final Grouping<String, Decoded> BY_ROLE =
      by(object -> object.definition().roles());
  private static final Grouping<Long, Decoded> BY_USED_ID =
      new Grouping<>(Decoded::rank, Decoded::usedIds);
  private static final Grouping<Long, Decoded> BY_TYPE_ID =
      new Grouping<>(Decoded::rank, decoded -> decoded.usedTypes().keySet());

  /**
   * An object with what its decoding has found.
   *
   * @param type the type that it defines
   * @param usedIds the ids in its definition, also those of objects that are gone
   * @param usedTypes what the ids of its types meant when it was decoded
   */
  record Decoded(
      SqlObject object,
      Optional<Type> type,
      Set<Long> usedIds,
      Map<Long, Optional<Type>> usedTypes) {
    long rank() {
      return rankOf(object.spec());
    }
  }

  private static <K extends Comparable<K>> Grouping<K, Decoded> by(
      Function<SqlObject, List<K>> keys) {
    return new Grouping<>(Decoded::rank, decoded -> keys.apply(decoded.object()));
  }

  /**
   * Packs the pass in which a table is decoded, its first id and its present id into one sortable
   * number.
   */
  static long rankOf(TableSpec spec) {
    return ((passOf(spec) - 1L) << 62) + ((long) spec.firstId() << 31) + spec.id();
  }

  private static int passOf(TableSpec spec) {
    return DefinitionCodec.passOf(spec.attributes().definition());
  }

  private static int firstOid(TableSpec spec) {
    return SqlObject.oidOf(spec.firstId());
  }

  private static List<String> names(SqlObject object) {
    return Stream.concat(Stream.of(object.name()), parts(object.definition()).map(Part::name))
        .map(name -> object.spec().name().namespace() + "." + name)
        .toList();
  }

  private static Stream<Part> parts(ObjectDefinition definition) {
    return definition.body() instanceof TableDefinition table
        ? table.parts().stream()
        : Stream.empty();
  }

  /**
   * Returns the definitions after some stored tables were removed and added; a changed table is in
   * both groups. It takes out all affected objects, and decodes those that remain again, together
   * with the added ones, pass by pass. All tables that share a first OID are affected together, so
   * {@code oids} need not know the others.
   */
  Definitions with(Delta<TableSpec> delta) {
    SharedMap<Long, Decoded> next = byRank;
    Map<Long, TableSpec> due = findAffected(delta);
    for (long rank : due.keySet()) {
      next = next.without(rank);
    }
    delta.removed().forEach(spec -> due.remove(rankOf(spec)));
    delta.added().forEach(spec -> due.put(rankOf(spec), spec));

    Set<Integer> oids = new HashSet<>();
    // An OID follows from a table's first id. A restored table that has subjects shares the first
    // id of its original, so the later of the two uses its present id instead.
    ToIntFunction<TableSpec> freeOid =
        spec -> oids.add(firstOid(spec)) ? firstOid(spec) : SqlObject.oidOf(spec.id());
    for (int pass = 0; pass < DefinitionCodec.PASSES; pass++) {
      Definitions earlier = new Definitions(next, namespaces); // Columns need their enum types.
      for (TableSpec spec : due.values()) {
        Optional<Decoded> decoded =
            passOf(spec) == pass ? earlier.decode(spec, freeOid) : Optional.empty();
        next = decoded.isPresent() ? next.with(rankOf(spec), decoded.get()) : next;
      }
    }
    return new Definitions(next, namespaces).withFinalTypes(due.keySet()).withNewNamespaces();
  }

  /**
   * Decodes again the objects that were decoded before one of their types had its final form. Each
   * round completes one level of nested types.
   */
  private Definitions withFinalTypes(Set<Long> ranks) {
    Definitions all = this;
    for (int round = 0; round <= TypeDefinition.DEPTH_MAX; round++) {
      List<Decoded> outdated =
          ranks.stream()
              .map(all.byRank::get)
              .filter(Objects::nonNull)
              .filter(all::hasOutdatedType)
              .toList();
      if (outdated.isEmpty()) {
        break;
      }
      SharedMap<Long, Decoded> next = all.byRank;
      for (Decoded old : outdated) {
        next =
            next.with(
                old.rank(), all.decode(old.object().spec(), any -> old.object().oid()).orElse(old));
      }
      all = new Definitions(next, namespaces);
    }
    return all;
  }

  @SuppressWarnings("ReferenceEquality") // Equal types can differ in the checks of their domains.
  private boolean hasOutdatedType(Decoded user) {
    return user.usedTypes().entrySet().stream()
        .anyMatch(used -> used.getValue().orElse(null) != typeWithId(used.getKey()).orElse(null));
  }

  private Optional<Type> typeWithId(long id) {
    return withId(id).flatMap(this::typeOf);
  }

  /**
   * The present tables that a change forces to be decoded again, by ascending rank. They share the
   * first OID of a changed table or use its type, directly or not.
   */
  private Map<Long, TableSpec> findAffected(Delta<TableSpec> delta) {
    Map<Long, TableSpec> affected = new TreeMap<>();
    Queue<TableSpec> causes = new ArrayDeque<>(delta.both().toList());
    while (!causes.isEmpty()) {
      TableSpec cause = causes.remove();
      List<SqlObject> users =
          find(BY_TYPE_ID, DefinitionCodec.idIn(cause.attributes().definition()));
      for (SqlObject object : Iterables.concat(find(BY_FIRST_OID, firstOid(cause)), users)) {
        if (affected.put(rankOf(object.spec()), object.spec()) == null) {
          causes.add(object.spec());
        }
      }
    }
    return affected;
  }

  /** Empty if the definition is damaged or from a newer release. */
  private Optional<Decoded> decode(TableSpec spec, ToIntFunction<TableSpec> oids) {
    if (NotificationRows.isQueue(spec)) {
      return Optional.empty();
    }
    Map<Long, Optional<Type>> usedTypes = new HashMap<>();
    ObjectDefinition definition;
    try {
      definition = read(spec, usedTypes);
    } catch (FormatException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
    Set<Long> usedIds = new HashSet<>(usedTypes.keySet());
    definition.owner().ifPresent(usedIds::add);
    usedIds.addAll(definition.namedIds().values());
    parts(definition)
        .filter(Part.Trigger.class::isInstance)
        .forEach(trigger -> usedIds.add(((Part.Trigger) trigger).function()));
    parts(definition)
        .filter(Part.ForeignKey.class::isInstance)
        .forEach(key -> usedIds.add(((Part.ForeignKey) key).parent()));

    int oid = oids.applyAsInt(spec);
    SqlObject object =
        new SqlObject(spec, oid, namespaces.nameOf(spec.name().namespace()), definition);
    return Optional.of(
        new Decoded(
            object, TypeDefinition.typeOf(object), Set.copyOf(usedIds), Map.copyOf(usedTypes)));
  }

  /**
   * Decodes a table's definition, and notes in {@code usedTypes} what the id of each of its types
   * means now. A table that was created outside SQL has no definition, and is described by its key
   * and declared columns.
   *
   * <p>A column whose type is not found is decoded as text, and then gets the type of its stored
   * field, so that it stays readable. Columns that were declared outside SQL since the definition
   * was stored are appended.
   */
  private ObjectDefinition read(TableSpec spec, Map<Long, Optional<Type>> usedTypes)
      throws FormatException {
    if (!spec.attributes().hasDefinition()) {
      return DeclaredTables.describe(spec);
    }
    ObjectDefinition read =
        DefinitionCodec.decode(
            spec.attributes().definition(),
            id -> usedTypes.computeIfAbsent(id, this::typeWithId).orElse(Types.TEXT));
    if (usedTypes.containsValue(Optional.<Type>empty())) {
      read = DeclaredTables.withStoredTypes(read, spec);
    }
    return read.body() instanceof TableDefinition table
        ? read.with(DeclaredTables.complete(table, spec))
        : read;
  }

  /**
   * Computes the SQL names of all namespaces again, each from its first object. Where a name has
   * changed, the objects in that namespace get the new one.
   */
  private Definitions withNewNamespaces() {
    List<SqlObject> founders =
        BY_NAMESPACE.firsts(byRank.values()).stream()
            .sorted(Comparator.comparingLong(Decoded::rank))
            .map(Decoded::object)
            .toList();
    Namespaces renamed = new Namespaces(founders, ofKind(ObjectDefinition.DatabaseState.class));
    SharedMap<Long, Decoded> next = byRank;
    for (SqlObject founder : founders) {
      String stored = founder.spec().name().namespace();
      String name = renamed.nameOf(stored);
      if (!name.equals(founder.schema())) {
        for (Decoded member : BY_NAMESPACE.find(byRank.values(), stored)) {
          next =
              next.with(
                  member.rank(),
                  new Decoded(
                      member.object().in(name),
                      member.type(),
                      member.usedIds(),
                      member.usedTypes()));
        }
      }
    }
    return new Definitions(next, renamed);
  }

  List<SqlObject> all() {
    return byRank.values().stream().map(Decoded::object).toList();
  }

  Optional<Type> typeOf(SqlObject object) {
    return Optional.ofNullable(byRank.get(rankOf(object.spec()))).flatMap(Decoded::type);
  }

  Optional<SqlObject> withOid(int oid) {
    return findLast(BY_OID, oid);
  }

  Optional<SqlObject> withId(long id) {
    return findLast(BY_ID, id);
  }

  Optional<SqlObject> storedAs(TableName name) {
    return findLast(BY_STORED_NAME, name);
  }

  List<SqlObject> inNamespace(String stored) {
    return find(BY_NAMESPACE, stored);
  }

  List<SqlObject> ofKind(Class<? extends ObjectDefinition.Body> kind) {
    return find(BY_KIND, kind.getName());
  }

  /** The objects that have this name, or an index or constraint with it. */
  List<SqlObject> named(String storedNamespace, String name) {
    return find(BY_NAME, storedNamespace + "." + name);
  }

  /** See {@link Dependencies#mentions}. */
  List<SqlObject> mentioning(String name) {
    return find(BY_MENTION, name);
  }

  List<SqlObject> namingRole(String role) {
    return find(BY_ROLE, role);
  }

  /** The objects whose definitions refer to this id. */
  List<SqlObject> using(long id) {
    return find(BY_USED_ID, id);
  }

  private <K extends Comparable<K>> List<SqlObject> find(Grouping<K, Decoded> index, K key) {
    return Lists.transform(index.find(byRank.values(), key), Decoded::object);
  }

  private <K extends Comparable<K>> Optional<SqlObject> findLast(
      Grouping<K, Decoded> index, K key) {
    List<SqlObject> found = find(index, key);
    return found.isEmpty() ? Optional.empty() : Optional.of(found.get(found.size() - 1));
  }
}
