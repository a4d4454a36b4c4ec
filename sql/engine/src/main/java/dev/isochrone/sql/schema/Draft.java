package dev.isochrone.sql.schema;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects changes of definitions, which {@link #apply} then stores at once. */
public final class Draft {
  /** Any change of any table makes an attempt fail. */
  private static final int ATTEMPTS_MAX = 50;

  private final Schema basis;
  private final Map<Integer, TableSpec> specs = new TreeMap<>();
  private final Set<Integer> touched = new TreeSet<>();
  private final int firstNewId;
  private int nextId;
  private @Nullable Schema schema;

  public Draft(Schema basis) {
    this.basis = basis;
    this.schema = basis;
    basis.stored().all().forEach(spec -> specs.put(spec.id(), spec));
    this.firstNewId =
        1
            + specs.values().stream()
                .mapToInt(spec -> Math.max(spec.id(), spec.firstId()))
                .max()
                .orElse(0);
    this.nextId = firstNewId;
  }

  /** Edits the newest tables and stores the result. It edits again if they change meanwhile. */
  @CanIgnoreReturnValue
  public static <T> T apply(Store store, Runnable checkCancelled, Function<Draft, T> edit) {
    for (int attempt = 1; ; attempt++) {
      StoredTables before = store.tables();
      Draft draft = new Draft(Schema.of(before));
      T result = edit.apply(draft);
      try {
        if (!draft.touched.isEmpty()) {
          store.change(draft.toChange(), checkCancelled);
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
    if (schema == null) {
      schema = Schema.of(new StoredTables(basis.stored().version(), List.copyOf(specs.values())));
    }
    return schema;
  }

  /** An id for a new table. The store gives it another one. */
  public int newTableId() {
    return nextId++;
  }

  public boolean isNew(TableSpec spec) {
    return spec.id() >= firstNewId;
  }

  /** Whether a table has this name, or had it before this draft. */
  public boolean isUsed(TableName name) {
    return Stream.concat(specs.values().stream(), basis.stored().all().stream())
        .anyMatch(spec -> spec.name().equals(name));
  }

  /** The existing tables that this draft changes or drops, as they were before. */
  public List<TableSpec> affected() {
    return basis.stored().all().stream().filter(spec -> touched.contains(spec.id())).toList();
  }

  /** Creates a table, or changes the one that has its id. */
  public void put(TableSpec spec, ObjectDefinition definition) {
    Bytes bytes = basis.encode(definition);
    if (bytes.length() > TableAttributes.DEFINITION_BYTES_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "the definition of \"%s\" has more than %s bytes",
          definition.name(), TableAttributes.DEFINITION_BYTES_MAX);
    }
    specs.put(spec.id(), spec.with(spec.attributes().withDefinition(bytes)));
    touch(spec);
  }

  public void put(SqlObject object, ObjectDefinition.Body body) {
    put(object.spec(), object.definition().with(body));
  }

  public void drop(TableSpec spec) {
    specs.remove(spec.id());
    touch(spec);
  }

  /** Makes {@link #apply} store nothing. */
  public void discard() {
    touched.clear();
  }

  private void touch(TableSpec spec) {
    touched.add(spec.id());
    schema = null;
  }

  private TableChange toChange() {
    List<TableSpec> kept =
        touched.stream().map(specs::get).filter(Objects::nonNull).map(this::withLinks).toList();
    return new TableChange(
        basis.stored(),
        kept.stream().filter(this::isNew).toList(),
        kept.stream().filter(spec -> !isNew(spec)).toList(),
        affected().stream().filter(spec -> !specs.containsKey(spec.id())).toList());
  }

  /** Repeats a definition's references for the servers, which can't read it. */
  private TableSpec withLinks(TableSpec spec) {
    ObjectDefinition.Body body = schema().object(spec.name()).orElseThrow().definition().body();
    Links links = Links.NO_ROWS;
    if (body instanceof TableDefinition) {
      Table table = schema().table(spec.name()).orElseThrow();
      Stream<Table> parents =
          Stream.concat(
              schema().referencesFrom(table).stream().map(Reference::parent),
              table.materialization().stream()
                  .flatMap(view -> schema().sourcesOf(view.query()).stream()));
      links = Links.table(parents.map(parent -> parent.spec().name()).toList());
    } else if (body instanceof ObjectDefinition.Materialized view) {
      links = Links.index(storedName(view.owner()).orElseThrow());
    } else if (body instanceof ObjectDefinition.Entries entries) {
      links = Links.index(storedName(entries.owner()).orElseThrow());
    } else if (body instanceof SequenceDefinition sequence) {
      links = Links.sequence(sequence.owner().flatMap(owner -> storedName(owner.table())));
    }
    return spec.with(spec.attributes().with(links));
  }

  private Optional<TableName> storedName(long id) {
    return schema().object(id).map(object -> object.spec().name());
  }
}
