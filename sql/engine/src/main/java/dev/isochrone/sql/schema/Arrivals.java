package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoredTables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/**
 * Fits the definitions that a restore or an undrop brings back into the cluster's present schema.
 * Pure.
 *
 * <p>The <b>saved</b> schema is that of the backup or the drop, and the <b>live</b> schema is the
 * present one. The saved objects that come back are the <b>arrivals</b>. An object's <b>live
 * form</b> is its counterpart in the live schema, which may have changed since. A <b>copy</b> is a
 * table that is restored under another name.
 *
 * <p>Every SQL object is a stored table with a definition. Beside the id of that table, {@code
 * spec().id()}, it has an <b>id</b> of its own: a random number by which other definitions refer to
 * it. A definition also has <b>texts</b>, such as defaults and checks, which name other objects.
 * {@code namedIds} records the id that each such name means.
 *
 * <p>An arrival takes nothing from a live object. If its id is in use, it gets a new one, which
 * only the other arrivals refer to. Indexes, sequences and types also get new names if their names
 * are in use. For example, {@code users} returns beside its renamed original with {@code
 * users_id_seq_2}.
 */
public final class Arrivals {
  private final Schema saved;
  private final Schema live;
  private final long salt;
  private final HlcTimestamp savedAt;

  /**
   * The stored tables of the arriving objects, with their names, definitions and links.
   *
   * @param tables by the ids of the saved tables
   * @param notes what differs from the saved objects, for people
   */
  public record Fitted(SortedMap<Integer, TableSpec> tables, List<String> notes) {}

  /**
   * Prepares the fitting of objects from the saved schema into the live one.
   *
   * @param salt new ids are derived from it, so an interrupted restore with the same salt finds the
   *     same ids again
   * @param savedAt roles that were dropped or created since then get no saved rights; MAX if roles
   *     go by name
   */
  public Arrivals(Schema saved, Schema live, long salt, HlcTimestamp savedAt) {
    this.savedAt = savedAt;
    this.saved = saved;
    this.live = live;
    this.salt = salt;
  }

  /** The wanted objects, with what they own, and with all that they need and the cluster lacks. */
  public List<SqlObject> withNeeds(Collection<SqlObject> wanted) {
    return ImmutableList.copyOf(Traverser.forGraph(this::needsOf).breadthFirst(wanted));
  }

  /**
   * What must arrive together with an object: its partitions; the sequences and tables of index
   * entries that it owns, unless their column or index does not come back; and the objects on which
   * it depends, unless they are live.
   */
  private List<SqlObject> needsOf(SqlObject object) {
    Dependencies graph = saved.dependencies();
    return Streams.concat(
            saved.asTable(object).stream()
                .flatMap(table -> table.partitions().stream())
                .map(Table::object),
            graph.ownedBy(object).stream()
                .filter(owned -> hasColumn(object, owned) && !lacksType(object, owned)),
            graph.of(object).stream().map(Dependency::target).filter(target -> !isLive(target)))
        .toList();
  }

  /**
   * Whether {@code owned} has the entries of an index that can't come back, because the index's
   * texts name an object, such as a type, that is gone, or a function that has changed. The OID of
   * an index is that of its table plus its number among the table's parts.
   */
  private boolean lacksType(SqlObject owner, SqlObject owned) {
    Dependencies graph = saved.dependencies();
    return graph.namesIn(owner).stream()
        .filter(name ->
            name.kind() == Dependency.Kind.INDEX
                && !isBuiltIn(owner, name)
                && (graph.meaningOf(owner, name).isEmpty() || computesOtherEntries(owner, name)))
        .anyMatch(name ->
            saved.relation(owner.oid() + name.number()).orElse(null) instanceof Index index
                && index.definition().entries() == owned.id());
  }

  /**
   * Whether an index names a function that has changed, so that its saved entries may be wrong. In
   * {@code namedIds}, the key of such a name ends with {@code #} and a hash of the function's
   * sources. {@code name.key()} has the hash of the function in the saved schema.
   *
   * <p>The function can have changed in two periods. If the table has stored the same key with
   * another hash, the function changed between the storing of the table's definition and the saved
   * schema, for example while the table was dropped. If the function's live form differs from the
   * saved one, it has changed since.
   */
  private boolean computesOtherEntries(SqlObject table, Dependencies.Name name) {
    String withoutHash = name.key().replaceFirst("#-?[0-9]+$", "#");
    if (!withoutHash.equals(name.key())
        && table.definition().namedIds().keySet().stream()
            .anyMatch(key -> key.startsWith(withoutHash) && !key.equals(name.key()))) {
      return true;
    }
    return name.kind() == Dependency.Kind.INDEX
        && saved
            .dependencies()
            .meaningOf(table, name)
            .flatMap(old ->
                liveFormOf(old)
                    .filter(
                        now -> !Programs.behavior(saved, old).equals(Programs.behavior(live, now))))
            .isPresent();
  }

  /**
   * False for a sequence whose column the saved table lacks. That happens if the table is from an
   * earlier time than the sequence.
   */
  private static boolean hasColumn(SqlObject owner, SqlObject owned) {
    return !(owned.definition().body() instanceof SequenceDefinition sequence)
        || (owner.definition().body() instanceof TableDefinition table
            && table.column(sequence.owner().orElseThrow().column()).isPresent());
  }

  /** Whether the live schema has this very object, under any name. */
  public boolean isLive(SqlObject object) {
    Database database = saved.databaseOf(object.spec().name());
    ObjectDefinition.Body body = object.definition().body();
    if (body instanceof RoleDefinition) {
      return live.role(object.name()).isPresent();
    } else if ((body instanceof ObjectDefinition.DatabaseState && database.object().isEmpty())
        || (body instanceof ObjectDefinition.Namespace && object.schema().equals(Schema.PUBLIC))) {
      // The default database and the schema public always exist. Their objects only hold properties
      // such as privileges, so a live object with the same stored name counts.
      return live.object(object.spec().name()).isPresent();
    } else if (object.definition().body() instanceof ObjectDefinition.DatabaseState state) {
      // The saved state of a dropped database only reserves its name, so any live database of that
      // name counts. A saved database that exists needs a live one that exists.
      return live.database(database.name())
          .filter(found -> found.exists() || state.isDropped())
          .isPresent();
    }
    return object.definition().body() instanceof ObjectDefinition.Namespace
        ? live.in(database).hasSchema(object.schema())
        : liveFormOf(object).isPresent();
  }

  /**
   * The live object that can stand in for a saved one. Collations and extensions are found by name,
   * and other objects by id, or a function also by its signature. A live type does not count if it
   * could refuse saved values, because it lacks labels or has further checks.
   */
  private Optional<SqlObject> liveFormOf(SqlObject object) {
    if (object.definition().body() instanceof AddOn addOn) {
      Optional<SqlObject> namesake =
          live.in(saved.databaseOf(object.spec().name())).addOns(addOn.getClass()).stream()
              .filter(each ->
                  each.name().equals(object.name())
                      && (addOn instanceof Extension || each.schema().equals(object.schema())))
              .findAny();
      if (namesake
          .filter(each ->
              !each.definition().body().equals(addOn) || !each.schema().equals(object.schema()))
          .isPresent()) {
        throw SqlState.DUPLICATE_OBJECT.error(
            "the collation or extension %s has another definition now; drop that first",
            object.name());
      }
      return namesake;
    }
    Optional<UserFunction> function = UserFunction.of(object);
    if (function.isPresent() && live.object(object.id()).isEmpty()) {
      // A second function with one signature would make its calls ambiguous.
      return live
          .in(saved.databaseOf(object.spec().name()))
          .functions(object.schema(), object.name())
          .stream()
          .filter(other -> other.signature().equals(function.get().signature()))
          .map(UserFunction::object)
          .findAny();
    }
    // An id identifies neither a table without a definition, whose id is 0, nor a copy, which has
    // the id of its original. These two are found by their stored name and OID.
    return object.id() == 0 || object.isCopy()
        ? live.object(object.spec().name()).filter(found -> found.oid() == object.oid())
        : live.object(object.id())
            .filter(found -> found.definition().allowsValuesOf(object.definition()));
  }

  /**
   * Fits objects of the saved schema. A foreign key to a live table arrives as not valid. A
   * default, check, index or foreign key that lacks its target is left out.
   *
   * @throws SqlException the name of a table or view is in use, or a name in a view has another
   *     meaning now
   */
  public Fitted fit(Collection<SqlObject> objects) {
    return fit(objects, Map.of());
  }

  /**
   * Like {@link #fit(Collection)}, for a restore that is resumed.
   *
   * @param begun the tables that it has created, by the ids of the saved ones. They keep their
   *     names and ids, and must not be in the live schema
   */
  public Fitted fit(Collection<SqlObject> objects, Map<Integer, TableSpec> begun) {
    return new Fitting(objects, begun).result();
  }

  /**
   * The names of roles that get none of their saved rights. A role is identified by its name and
   * its time of creation. There are two cases:
   *
   * <ul>
   *   <li>The live role of that name was created after the save, so it is another role.
   *   <li>{@code CREATE ROLE} had made the saved role ({@code isDeclared}), the cluster no longer
   *       has that very role, and it is not among the arrivals.
   * </ul>
   *
   * <p>If {@code savedAt} is MAX, roles go by name, and neither case applies.
   */
  private Set<String> findFormerRoles(Collection<SqlObject> arriving) {
    Set<String> names = new TreeSet<>();
    live.roles().stream()
        .filter(role -> bodyOf(role).createdAt().isAfter(savedAt))
        .forEach(role -> names.add(role.name()));
    for (SqlObject role : savedAt.equals(HlcTimestamp.MAX) ? List.<SqlObject>of() : saved.roles()) {
      boolean isSame =
          live.role(role.name())
              .map(Arrivals::bodyOf)
              .filter(now -> now.isDeclared() && now.createdAt().equals(bodyOf(role).createdAt()))
              .isPresent();
      if (bodyOf(role).isDeclared() && !isSame && !arriving.contains(role)) {
        names.add(role.name());
      }
    }
    return names;
  }

  private static RoleDefinition bodyOf(SqlObject role) {
    return (RoleDefinition) role.definition().body();
  }

  /**
   * One call of {@code fit}. It chooses all names and ids, then rewrites each definition with them,
   * and at last resolves the names in a schema that has both the live objects and the arrivals.
   */
  private final class Fitting {
    private final List<SqlObject> objects;
    private final Map<Integer, TableSpec> begun;
    private final Schema begunSchema;

    /** For the saved id of each arrival, the id that it gets. */
    private final Map<Long, Long> ids = new HashMap<>();

    /** The definitions with their new names, by their saved OIDs. */
    private final Map<Integer, ObjectDefinition> renamed = new HashMap<>();

    /**
     * The SQL names in use, each as database, schema and name: those of live relations and types,
     * and those that arrivals have chosen.
     */
    private final Set<List<String>> names = new HashSet<>();

    private final Set<TableName> storedNames = new HashSet<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> formerRoles;

    Fitting(Collection<SqlObject> arriving, Map<Integer, TableSpec> begun) {
      this.begun = begun;
      this.formerRoles = findFormerRoles(arriving);
      this.begunSchema = Schema.of(new StoredTables(0, List.copyOf(begun.values())));
      begun.values().forEach(table -> storedNames.add(table.name()));
      // Objects that can't be renamed choose their names first.
      objects =
          arriving.stream()
              .sorted(Comparator.comparing(Arrivals::canGiveWay).thenComparingInt(SqlObject::oid))
              .toList();
      live.stored().all().forEach(table -> storedNames.add(table.name()));
      live.relations()
          .forEach(relation ->
              names.add(fullName(live, relation.spec(), relation.schema(), relation.name())));
      live.userTypes()
          .forEach(type ->
              names.add(
                  fullName(
                      live, type.object().spec(), type.object().schema(), type.object().name())));
    }

    Fitted result() {
      objects.forEach(this::chooseNames);
      keepStoredReferences();
      List<TableSpec> unlinked = objects.stream().map(this::define).toList();
      Schema after = besideLive(unlinked);
      SortedMap<Integer, TableSpec> tables = new TreeMap<>();
      Streams.forEachPair(
          objects.stream(),
          unlinked.stream(),
          (object, table) -> tables.put(table.id(), link(object, table, after)));
      return new Fitted(tables, List.copyOf(notes));
    }

    /**
     * Keeps the ids that an interrupted restore has chosen. A definition that it has stored already
     * refers to its owner and its parents by id, so these arrivals must get the same ids again.
     */
    private void keepStoredReferences() {

      for (SqlObject object : objects) {
        definedBefore(object)
            .ifPresent(defined -> {
              Map<Integer, Long> storedIds = referencesOf(defined);
              Maps.filterKeys(referencesOf(object), storedIds::containsKey)
                  .forEach((part, id) -> keepId(id, storedIds.getOrDefault(part, id)));
            });
      }
    }

    private Optional<SqlObject> definedBefore(SqlObject object) {
      return Optional.ofNullable(begun.get(object.spec().id()))
          .filter(table -> table.attributes().hasDefinition())
          .flatMap(table -> begunSchema.object(table.name()));
    }

    /**
     * Gives an arrival the id that a stored definition already uses for it. Does nothing if the
     * object is no arrival. Throws if a live object has taken that id meanwhile, because the stored
     * definition would then refer to the live object.
     */
    private void keepId(long savedId, long storedId) {
      if (ids.replace(savedId, storedId) != null && live.object(storedId).isPresent()) {
        throw SqlState.DUPLICATE_TABLE.error(
            "%s was undropped during the restore; drop it, finish the restore, and undrop it then",
            live.object(storedId).orElseThrow().name());
      }
    }

    /**
     * Chooses an arrival's stored name, its SQL name and its id. What an interrupted restore has
     * already stored is kept. Only relations and types need a free SQL name. A copy gets no entry
     * in {@code ids}, because its id is that of its original.
     */
    private void chooseNames(SqlObject object) {
      TableName old = object.spec().name();
      Optional<TableSpec> created = Optional.ofNullable(begun.get(object.spec().id()));
      TableName stored = created.map(TableSpec::name).orElseGet(() -> freeName(old));
      boolean hasName =
          saved.relation(object.oid()).isPresent() || saved.type(object.oid()).isPresent();
      String name =
          definedBefore(object)
              .map(SqlObject::name)
              .orElseGet(() -> hasName ? freeName(object, object.name()) : object.name());
      if (!canGiveWay(object) && !name.equals(object.name())) {
        throw SqlState.DUPLICATE_TABLE.error(
            "another table is called %s now; rename or drop that first", old);
      }
      renamed.put(object.oid(), object.definition().named(stored, name));
      if (!object.isCopy()) {
        ids.put(
            object.id(),
            created
                .map(DefinitionCodec::idOf)
                .filter(id -> id != 0)
                .orElseGet(() -> freeId(object.id())));
      }
    }

    private TableName freeName(TableName wanted) {
      String namespace = wanted.namespace();
      return new TableName(
          namespace,
          StoredNames.unused(
              wanted.table(), each -> !storedNames.add(new TableName(namespace, each))));
    }

    private String freeName(SqlObject object, String wanted) {
      String name =
          StoredNames.unused(
              wanted, each -> !names.add(fullName(saved, object.spec(), object.schema(), each)));
      if (!name.equals(wanted)) {
        notes.add("%s is now called %s, because its name is in use".formatted(wanted, name));
      }
      return name;
    }

    /**
     * The wanted id if no live object has it, and otherwise a hash of it. The lowest bit of the
     * hash is set, because the id 0 means that there is no definition.
     */
    private long freeId(long wanted) {
      long id = wanted;
      while (live.object(id).isPresent()) {
        id = Murmur3.of(new ByteWriter().u64(id).u64(salt).toBytes()).high() | 1;
      }
      return id;
    }

    /**
     * The id by which the arrivals refer to a saved object. An arrival has its chosen id. A
     * function that does not arrive has the id of its live form, which may have been found by its
     * signature. Any other id stays.
     */
    private long newId(long id) {
      return ids.getOrDefault(
          id,
          saved
              .object(id)
              .filter(object -> UserFunction.of(object).isPresent())
              .flatMap(Arrivals.this::liveFormOf)
              .map(SqlObject::id)
              .orElse(id));
    }

    private TableSpec define(SqlObject object) {
      ObjectDefinition definition = Objects.requireNonNull(renamed.get(object.oid()));
      TableSpec table =
          object.spec().as(object.spec().id(), definition.storedName(), object.spec().load());
      if (!table.attributes().hasDefinition()) {
        return table;
      } else if (definition.body() instanceof TableDefinition body) {
        definition =
            definition.with(fitPartitions(object, fitParts(object, fitTexts(object, body))));
      } else if (definition.body() instanceof TypeDefinition type) {
        definition = definition.withShape(fitTexts(object, type.shape()));
      }
      for (String role : formerRoles) {
        definition = withoutRole(definition, role);
      }
      if (saved.databaseOf(object.spec().name()).object().isEmpty()) {
        // The object is of the default database. It keeps its own default collation, but that
        // collation must not become the default of the live database.
        definition = live.in(Database.DEFAULT).admit(definition);
      }
      if (object.isCopy()) { // The name of its original marks it as a copy.
        definition = definition.named(object.definition().storedName(), object.definition().name());
      }
      return table.with(table.attributes().withDefinition(saved.encode(definition, this::newId)));
    }

    /**
     * Takes ownership, privileges, permissive policies and memberships from a former role.
     * Restrictive policies keep the role, because they only take rights away.
     */
    private ObjectDefinition withoutRole(ObjectDefinition before, String role) {
      Protection protection = before.protection();
      if (protection.owner().equals(role)) {
        protection =
            protection
                .givenTo(Protection.NONE.owner())
                .with(Protection.Flag.OWNED, false)
                .without(Protection.NONE.owner());
      }
      ObjectDefinition next = before.with(protection.without(role));
      for (Part.Policy policy : Iterables.filter(before.policies(), Part.Policy::isPermissive)) {
        next = next.with(policy.without(role, (TableDefinition) next.body()));
      }
      if (next.body() instanceof RoleDefinition member) {
        next =
            next.with(
                member.withMemberships(
                    Maps.filterKeys(member.memberships(), each -> !each.equals(role))));
      }
      if (!next.equals(before)) {
        notes.add(
            "%s gives the role %s nothing, because the role of that name was dropped"
                .formatted(before.name(), role));
      }
      return next;
    }

    /**
     * Removes the defaults, checks, indexes and triggers whose texts name an object that is gone or
     * has changed. In the remaining texts, it replaces the names of renamed objects.
     */
    private TableDefinition fitTexts(SqlObject object, TableDefinition body) {
      Dependencies graph = saved.dependencies();
      TableDefinition next = body;
      for (Dependencies.Name name : graph.namesIn(object)) {
        if (isBuiltIn(object, name)
            || (graph.meaningOf(object, name).flatMap(this::nameOf).isPresent()
                && !computesOtherEntries(object, name))) {
          continue;
        }
        switch (name.kind()) {
          case DEFAULT -> {
            SqlColumn column = body.column(name.number()).orElseThrow();
            next =
                next.with(
                    column.withDefault(Optional.empty()).withIdentity(SqlColumn.Identity.NONE));
            noteLoss(object, "the default of " + column.name());
          }
          case TRIGGER -> {
            Part part = body.part(name.number()).orElseThrow();
            next = next.without(part);
            noteLoss(object, "the trigger " + part.name());
          }
          case CHECK, INDEX -> {
            Part part = body.part(name.number()).orElseThrow();
            if (part instanceof Part.Policy policy) {
              // Leaving out a restrictive policy would let the other policies show more rows.
              next = next.with(policy.closed());
              notes.add(
                  "the policy %s of %s accepts no row, because its target is gone or has changed"
                      .formatted(part.name(), object.name()));
            } else {
              next = next.without(part);
              noteLoss(
                  object, (part instanceof Part.Check ? "the check " : "the index ") + part.name());
            }
          }
          default -> {}
        }
      }
      return next.respelled(mention ->
          graph
              .meaningOf(object, mention)
              .filter(target -> !target.isAddOn())
              .flatMap(target ->
                  nameOf(target)
                      .map(name -> SqlObject.textOf(mention.kind(), schemaOf(target), name))));
    }

    private String schemaOf(SqlObject object) {
      return liveFormOf(object)
          .filter(any -> !renamed.containsKey(object.oid()))
          .orElse(object)
          .schema();
    }

    /** The name that a saved object has afterwards; empty if it will not exist. */
    private Optional<String> nameOf(SqlObject object) {
      return Optional.ofNullable(renamed.get(object.oid()))
          .map(ObjectDefinition::name)
          .or(() -> liveFormOf(object).map(SqlObject::name));
    }

    /**
     * Gives the indexes free names, and removes the triggers and foreign keys that lack their
     * targets. A foreign key stays valid only if its parent arrives too, and {@code keepsHomes}
     * holds. A live parent may have lost rows since the save. The parts of a copy stay as they are.
     */
    private TableDefinition fitParts(SqlObject object, TableDefinition body) {
      TableDefinition next = body;
      for (Part part : object.isCopy() ? List.<Part>of() : body.parts()) {
        if (part instanceof Part.Indexed) {
          next = next.with(part.with(freeName(object, part.name()), part.isValid()));
        } else if (part instanceof Part.Trigger trigger
            && trigger.builtIn().isEmpty()
            && !ids.containsKey(trigger.function())
            && live.object(trigger.function()).isEmpty()) {
          next = next.without(part);
          noteLoss(object, "the trigger " + part.name());
        } else if (part instanceof Part.ForeignKey key) {
          boolean isArriving = ids.containsKey(key.parent());
          Table child = saved.asTable(object).orElseThrow();
          if ((isArriving ? saved : live)
              .table(key.parent())
              .filter(parent -> new Reference(child, key, parent).isEnforceable())
              .isPresent()) {
            next =
                next.with(
                    key.with(key.name(), isArriving && key.isValid() && keepsHomes(body, key)));
          } else {
            next = next.without(key);
            noteLoss(object, "the foreign key " + key.name());
          }
        }
      }
      return next;
    }

    /**
     * A partition stays one only if it arrives with its parent, whose other bounds are as they
     * were.
     */
    private TableDefinition fitPartitions(SqlObject object, TableDefinition body) {
      Table table = saved.asTable(object).orElse(null);
      if (table == null || object.isCopy()) {
        return body;
      } else if (table.isPartitioned()) {
        List<Long> arriving =
            table.partitions().stream().map(Table::id).filter(ids::containsKey).toList();
        if (arriving.size() < table.partitionBy().partitions().size()) {
          noteLoss(object, "a partition");
        }
        return body.with(table.partitionBy().withPartitions(arriving));
      } else if (!body.isInPartitioning()
          || table.partitionParent().filter(parent -> ids.containsKey(parent.id())).isPresent()) {
        return body;
      }
      notes.add(
          "%s is no partition now; use ALTER TABLE ... ATTACH PARTITION".formatted(object.name()));
      return body.without(table.partitionOf());
    }

    /**
     * Whether the saved rows are certainly in the homes of this key's parents. A valid key of the
     * {@code home_of} column, which gives each row the home of its parent, promises that. If that
     * column has a second key whose parent does not arrive, the rows can be with the second key's
     * parents instead. True for a key of other columns, which promises nothing about homes.
     */
    private boolean keepsHomes(TableDefinition body, Part.ForeignKey key) {
      return body.locality()
              .filter(own -> key.columns().equals(List.of(own.parentColumn())))
              .isEmpty()
          || Iterables.all(
              Iterables.filter(body.parts(), Part.ForeignKey.class),
              other -> !other.columns().equals(key.columns()) || ids.containsKey(other.parent()));
    }

    private void noteLoss(SqlObject table, String what) {
      notes.add(
          "%s lacks %s, because its target is gone or has changed".formatted(table.name(), what));
    }

    /** A schema with the live tables and these arrivals, which get provisional table ids. */
    private Schema besideLive(List<TableSpec> tables) {
      List<TableSpec> all = new ArrayList<>(live.stored().all());
      int lastId = all.stream().mapToInt(TableSpec::id).max().orElse(0);
      for (TableSpec table : tables) {
        all.add(table.as(++lastId, table.name(), LoadState.NONE));
      }
      return Schema.of(new StoredTables(0, all));
    }

    /** Stores the ids of the names in an arrival's texts, and its links to other tables. */
    private TableSpec link(SqlObject object, TableSpec table, Schema after) {
      if (!table.attributes().hasDefinition()) {
        return table;
      }
      SqlObject arrived = after.object(table.name()).orElseThrow();
      SortedMap<String, Long> named = after.dependencies().idsOfNames(arrived);
      checkQuery(object, named);
      // A definition of 0.3.0 keeps its format, so a cluster at that level can read it.
      ObjectDefinition definition =
          object.definition().namedIds().isEmpty()
              ? arrived.definition()
              : arrived.definition().withNamedIds(named);
      return table.with(
          table
              .attributes()
              .withDefinition(after.encode(definition, LongUnaryOperator.identity()))
              .with(after.dependencies().linksOf(arrived)));
    }

    /** The text of a view stays as it was written, so its names must keep their meanings. */
    private void checkQuery(SqlObject view, Map<String, Long> named) {
      Map<String, Long> meant = new HashMap<>(saved.dependencies().idsOfNames(view));
      meant.putAll(view.definition().namedIds());
      for (Dependencies.Name name : saved.dependencies().namesIn(view)) {
        Long id = meant.get(name.key());
        if (name.kind() == Dependency.Kind.QUERY
            && id != null
            && !Objects.equals(named.get(name.key()), newId(id))) {
          throw SqlState.UNDEFINED_OBJECT.error(
              "the view %s uses an object that is gone or has another name now (%s); create the view again",
              view.name(), name.key());
        }
      }
    }
  }

  private static List<String> fullName(Schema all, TableSpec table, String schema, String name) {
    return List.of(all.databaseOf(table.name()).name(), schema, name);
  }

  /** Whether a name means no object of a user: none has the name, and no id is stored for it. */
  private static boolean isBuiltIn(SqlObject object, Dependencies.Name name) {
    return name.holder().isEmpty() && !object.definition().namedIds().containsKey(name.key());
  }

  /** The ids of the parents by the numbers of their foreign keys, and that of the owner by 0. */
  private static Map<Integer, Long> referencesOf(SqlObject object) {
    Map<Integer, Long> ids = new HashMap<>();
    object.definition().owner().ifPresent(owner -> ids.put(0, owner));
    if (object.definition().body() instanceof TableDefinition table) {
      Iterables.filter(table.parts(), Part.ForeignKey.class)
          .forEach(key -> ids.put(key.number(), key.parent()));
    }
    return ids;
  }

  /** Whether an object may be renamed if its name is in use. Tables and views may not. */
  private static boolean canGiveWay(SqlObject object) {
    ObjectDefinition.Body body = object.definition().body();
    return !(body instanceof TableDefinition || body instanceof ObjectDefinition.Query);
  }
}
