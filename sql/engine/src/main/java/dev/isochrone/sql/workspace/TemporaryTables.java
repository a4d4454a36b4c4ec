package dev.isochrone.sql.workspace;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.sql.syntax.Definition.OnCommit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The temporary objects of a session, as its last commit has left them. They exist only in the
 * session. A transaction sees them as an addition to the cluster's schema ({@code over}), edits
 * them like the objects of the cluster, and writes their rows in place. After a commit, {@code
 * keepObjects} and {@code keepRows} take over the result. Not thread-safe.
 */
public final class TemporaryTables {
  private static final int OBJECTS_MAX = 10_000;

  /**
   * The {@code ON COMMIT} actions other than {@code PRESERVE ROWS}, by the OIDs of tables. A
   * rollback leaves entries behind, which the next commit removes.
   */
  private final Map<Integer, OnCommit> actions = new HashMap<>();

  private final PrivateSequences sequences = new PrivateSequences();
  private String namespace = "";

  /**
   * The last id that {@code newId} has given, as an offset in the range of temporary ids. It wraps.
   */
  private int lastNumber;

  private long bytes;
  private List<SqlObject> objects = List.of();

  /** The rows of each object, by the id of its table. The cluster stores none of them. */
  private Map<Integer, Overlay> rows = Map.of();

  private @Nullable Layers layers;

  /** The cluster's schema, and the same with these objects. */
  private record Layers(Schema cluster, Schema both) {}

  /** Chooses the stored namespace whose new tables are temporary. */
  public void setNamespace(String stored) {
    namespace = stored;
  }

  public void setAction(Table table, OnCommit action) {
    actions.compute(table.oid(), (oid, former) -> action == OnCommit.PRESERVE_ROWS ? null : action);
  }

  public boolean hasActions() {
    return !actions.isEmpty();
  }

  /** The tables of a schema to which each commit does this. */
  public List<Table> withAction(OnCommit action, Schema schema) {
    actions.keySet().removeIf(oid -> !(schema.relation(oid).orElse(null) instanceof Table));
    return Maps.filterValues(actions, action::equals).keySet().stream()
        .map(oid -> (Table) schema.relation(oid).orElseThrow())
        .toList();
  }

  /** An id for a new table of a schema; empty unless the table is temporary. */
  OptionalInt newId(TableName name, Schema schema) {
    if (!name.namespace().equals(namespace)) {
      return OptionalInt.empty();
    } else if (Temporary.objectsIn(schema).size() >= OBJECTS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED
          .error("a session has at most %s temporary objects", OBJECTS_MAX)
          .withHint("Drop those that are no longer needed.");
    }

    int id;
    do {
      lastNumber = (lastNumber + 1) % Temporary.IDS;
      id = Temporary.FIRST_ID + lastNumber;
    } while (rows.containsKey(id) || schema.stored().byId().containsKey(id));
    return OptionalInt.of(id);
  }

  /**
   * Returns the cluster's schema with the temporary objects added. It returns the same instance
   * until either changes. The combined tables have the version -1, which marks tables that are
   * private to a session.
   */
  Schema over(Schema cluster) {
    if (layers == null || !layers.cluster().equals(cluster)) {
      layers =
          new Layers(
              cluster,
              objects.isEmpty()
                  ? cluster
                  : cluster.with(
                      cluster
                          .stored()
                          .with(-1, Lists.transform(objects, SqlObject::spec), List.of())));
    }
    return layers.both();
  }

  /** The stored tables below the last result of {@link #over}. */
  StoredTables cluster() {
    return Objects.requireNonNull(layers).cluster().stored();
  }

  /** The estimated heap size of the objects' definitions, without their rows. */
  long bytes() {
    return bytes;
  }

  Map<Integer, Overlay> rows() {
    return rows;
  }

  /** Takes over the temporary objects of a transaction that has committed. */
  void keepObjects(Schema schema) {
    List<SqlObject> next = Temporary.objectsIn(schema);
    if (!next.equals(objects)) {
      objects = List.copyOf(next);
      bytes = next.stream().map(SqlObject::spec).mapToLong(PrivateSchema::bytesOf).sum();
      layers = null;
    }
  }

  void keepRows(Map<Integer, Overlay> overlays) {
    rows =
        objects.isEmpty()
            ? Map.of()
            : Maps.toMap(
                Lists.transform(objects, each -> each.spec().id()),
                id -> Objects.requireNonNull(overlays.get(id)));
  }

  /** The positions of the sequences, which no rollback sets back. */
  PrivateSequences sequences() {
    return sequences;
  }

  /** Call it after each transaction. */
  void onEnd() {
    sequences.retainPresent(objects);
  }

  /** The part of a change that concerns the cluster. */
  static TableChange permanentPart(TableChange change, StoredTables basis) {
    UnaryOperator<List<TableSpec>> permanent =
        all -> all.stream().filter(table -> !Temporary.has(table)).toList();
    return new TableChange(
        basis,
        permanent.apply(change.created()),
        permanent.apply(change.changed()),
        permanent.apply(change.dropped()));
  }

  /**
   * Refuses a permanent object that depends on a temporary one, and a foreign key between the two
   * kinds. Other sessions would have to know such a dependency.
   */
  static void checkApart(TableChange change, Schema after) {
    if (Temporary.namespaceIn(after).isEmpty()) {
      return;
    }
    for (TableSpec table : Iterables.concat(change.created(), change.changed())) {
      for (Dependency edge : after.dependencies().of(after.object(table.name()).orElseThrow())) {
        boolean isMixed = Temporary.has(table) != Temporary.has(edge.target().spec());
        if (isMixed && edge.kind() == Dependency.Kind.FOREIGN_KEY) {
          throw SqlState.INVALID_TABLE_DEFINITION.error(
              "constraints on %s tables may reference only %1$s tables",
              Temporary.has(table) ? "temporary" : "permanent");
        } else if (isMixed && !Temporary.has(table)) {
          throw SqlException.notSupported("a permanent object that uses a temporary one");
        }
      }
    }
  }
}
