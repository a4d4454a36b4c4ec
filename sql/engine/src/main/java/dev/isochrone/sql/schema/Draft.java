package dev.isochrone.sql.schema;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Grouping;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Collects changes of definitions in memory, and shows the schema as it would be with them. {@link
 * #apply} then stores all changes at once.
 *
 * <p>Every object of SQL, even a view or a type, is stored as a table with a definition. So "table"
 * here means any object.
 */
public final class Draft {
  /** How often {@link #apply} tries. A concurrent change of any table makes an attempt fail. */
  private static final int ATTEMPTS_MAX = 50;

  private static final Grouping<TableName, TableSpec> BY_NAME =
      new Grouping<>(TableSpec::id, spec -> List.of(spec.name()));

  private final Schema basis;

  /** The tables of the basis, by id. */
  private final SharedMap<Integer, TableSpec> original;

  /** The tables with the changes so far, by id. */
  private SharedMap<Integer, TableSpec> specs;

  /** The ids of the tables that this draft creates, changes or drops. */
  private final Set<Integer> touched = new TreeSet<>();

  private final Set<Integer> created = new HashSet<>();

  /** Gives ids to new tables. If it is empty, they count up from {@code lastId}. */
  private final Optional<ToIntFunction<TableName>> ids;

  private int lastId;
  private Schema schema;
  private boolean isSchemaOutdated;

  /** Has every type that a column may have, including those that this draft drops. */
  private Schema types;

  public Draft(Schema basis) {
    this(basis, Optional.empty());
  }

  /** A draft whose new tables take their ids from this source. */
  public Draft(Schema basis, ToIntFunction<TableName> ids) {
    this(basis, Optional.of(ids));
  }

  private Draft(Schema basis, Optional<ToIntFunction<TableName>> ids) {
    this.ids = ids;
    this.basis = basis;
    this.schema = basis;
    this.types = basis;
    this.original = basis.stored().byId();
    this.specs = original;
    this.lastId = specs.isEmpty() ? 0 : specs.lastKey();
  }

  /**
   * Edits the newest tables and stores the result. It edits again if they change meanwhile.
   *
   * @param similar gives the drafts their binder and database
   */
  @CanIgnoreReturnValue
  public static <T> T apply(
      Store store, Schema similar, Runnable checkCancelled, Function<Draft, T> edit) {
    for (int attempt = 1; ; attempt++) {

      Draft draft = new Draft(similar.with(store.tables()));
      T result = edit.apply(draft);
      try {
        if (!draft.isEmpty()) {
          store.change(draft.toChange(store), checkCancelled);
        }
        return result;
      } catch (SqlException e) {
        if (e.state() != SqlState.SERIALIZATION_FAILURE || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  public Schema basis() {
    return basis;
  }

  /** The schema with the changes so far. The OIDs of new objects are not final. */
  public Schema schema() {
    if (isSchemaOutdated) {
      isSchemaOutdated = false;
      schema =
          schema.with(
              new StoredTables(basis.stored().version(), specs.values(), basis.stored().border()));
    }
    return schema;
  }

  /**
   * A provisional id for a new table. The store gives the table its final id when it stores the
   * change.
   */
  public int newTableId(TableName name) {
    int id = ids.isPresent() ? ids.get().applyAsInt(name) : ++lastId;
    created.add(id);
    return id;
  }

  public boolean isNew(TableSpec spec) {
    return created.contains(spec.id());
  }

  /** Whether a table has this name, or had it before this draft. */
  public boolean isUsed(TableName name) {
    return Stream.of(original, specs).anyMatch(all -> !BY_NAME.find(all.values(), name).isEmpty());
  }

  /** The existing tables that this draft changes or drops, as they were before. */
  public List<TableSpec> affected() {
    return touched.stream().map(original::get).filter(Objects::nonNull).toList();
  }

  /** The objects that this draft creates or changes, as they are now. */
  public List<SqlObject> results() {
    return touched.stream()
        .map(specs::get)
        .filter(Objects::nonNull)
        .flatMap(spec -> schema().object(spec.name()).stream())
        .toList();
  }

  /** Creates a table, or changes the one that has its id. */
  public void put(TableSpec spec, ObjectDefinition definition) {
    add(define(spec, definition));
  }

  private TableSpec define(TableSpec spec, ObjectDefinition definition) {
    Bytes bytes = types.encode(definition, LongUnaryOperator.identity());
    if (bytes.length() > TableAttributes.DEFINITION_BYTES_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "the definition of \"%s\" has more than %s bytes",
          definition.name(), TableAttributes.DEFINITION_BYTES_MAX);
    }
    return spec.with(spec.attributes().withDefinition(bytes));
  }

  /**
   * Adds the tables that a restore or an undrop brings back, after {@link Arrivals} has fitted them
   * into the present schema. A table that keeps its stored rows keeps its id. The others become new
   * tables, with ids above {@code lastKeptId}.
   */
  public void bringBack(
      Collection<TableSpec> tables, Predicate<TableSpec> keepsRows, int lastKeptId) {
    lastId = Math.max(lastId, lastKeptId);
    for (TableSpec table : tables) {
      add(
          keepsRows.test(table)
              ? table
              : table.as(newTableId(table.name()), table.name(), LoadState.NONE));
    }
    types = schema();
  }

  /**
   * Adds copies of objects, which refer to each other as the originals do.
   *
   * @param salt random. Definitions refer to objects by random numbers, which are not the ids of
   *     their tables. A copy's number is that of its original, mixed with this salt
   */
  public void copy(List<SqlObject> originals, UnaryOperator<TableName> names, long salt) {
    for (SqlObject original : originals) {
      TableAttributes attributes = original.spec().attributes();
      if (attributes.hasDefinition()) {
        // The numbers are odd, so that none is 0, which stands for no object. The shift keeps them
        // odd.
        attributes =
            attributes.withDefinition(
                basis.encode(
                    original.definition().copy(names), id -> id == 0 ? 0 : (id ^ (salt << 1))));
      }
      TableName name = names.apply(original.spec().name());
      add(
          original
              .spec()
              .as(newTableId(name), name, LoadState.NONE)
              .with(attributes.with(attributes.links().renaming(names)).with(Ancestry.NONE)));
    }
    types = schema();
  }

  /** Lets further definitions use the types that this draft has created. */
  public void refreshTypes() {
    types = schema();
  }

  private void add(TableSpec spec) {
    specs = specs.with(spec.id(), spec);
    touch(spec);
  }

  public void put(SqlObject object, ObjectDefinition.Body body) {
    put(object.spec(), object.definition().with(body));
  }

  public void drop(TableSpec spec) {
    specs = specs.without(spec.id());
    touch(spec);
  }

  /** Makes {@link #apply} store nothing. */
  public void discard() {
    touched.clear();
  }

  private void touch(TableSpec spec) {
    touched.add(spec.id());
    isSchemaOutdated = true;
  }

  public boolean isEmpty() {
    return touched.isEmpty();
  }

  /** The changes, in the formats that all nodes of a store can read. */
  public TableChange toChange(Store store) {
    boolean storesIds = store.isOn(FormatFeature.REFERENCES_BY_ID);
    List<TableSpec> remaining =
        touched.stream()
            .map(specs::get)
            .filter(Objects::nonNull)
            .map(spec -> withReferences(spec, storesIds))
            .toList();
    return new TableChange(
        basis.stored(),
        remaining.stream().filter(this::isNew).toList(),
        remaining.stream().filter(spec -> !isNew(spec)).toList(),
        affected().stream().filter(spec -> !specs.containsKey(spec.id())).toList());
  }

  /**
   * Adds a table's links to other tables, and the ids of the names in its texts if the cluster can
   * store those. If it can't, the definition also loses its severed parts: the foreign keys and
   * policies that drops have removed, and that are kept for an undrop.
   */
  private TableSpec withReferences(TableSpec spec, boolean storesIds) {
    if (!spec.attributes().hasDefinition()) {
      return spec;
    }
    SqlObject object = schema().object(spec.name()).orElseThrow();
    Dependencies graph = schema().dependencies();
    Links links = graph.linksOf(object);
    if (!links.isInternal() && graph.queryOf(object).isPresent()) {
      // This is a materialized view. It may still have rows of a source that it no longer reads, so
      // it keeps the links to former sources that still exist.
      Set<TableName> former =
          Sets.filter(
              spec.attributes().links().parents(), name -> schema().object(name).isPresent());
      links = Links.table(Sets.union(links.parents(), former));
    }
    return define(
        spec.with(spec.attributes().with(links)),
        storesIds
            ? object.definition().withNamedIds(graph.idsOfNames(object))
            : object.definition().withSevered(List.of()));
  }
}
