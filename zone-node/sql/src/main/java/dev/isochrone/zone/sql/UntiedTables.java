package dev.isochrone.zone.sql;

import com.google.common.collect.Lists;
import dev.isochrone.model.LastResult;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.wire.cluster.Stall;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns in {@code isochrone status} of <b>untied</b> tables. A table with a {@code home_of} column
 * puts each row into the home of its parent row, so a statement can look for children in that home
 * alone. But only one valid foreign key on that column guarantees this ({@link Reference#ofHomes}).
 * An untied table lacks such a key, or has two to different parents, so statements must search it
 * in all homes. Thread-safe; never blocks.
 */
public final class UntiedTables {
  private final NodeStores stores;

  /** The untied tables, which are searched again only when the stored tables change. */
  private final LastResult<StoredTables, List<Table>> untied;

  /** When this node first reported each table, by its OID. */
  private final Map<Integer, Long> sinceNanos = new ConcurrentHashMap<>();

  public UntiedTables(NodeStores stores, Engine engine) {
    this.stores = stores;
    this.untied = new LastResult<>(tables -> find(engine.schemaOf(tables)));
  }

  /**
   * Finds the untied tables among those that inherit their homes. It leaves out copies: tables that
   * a restore has stored under another name.
   */
  private static List<Table> find(Schema schema) {
    return schema.stored().all().stream()
        .filter(spec -> ObjectDefinition.rowHomesOf(spec).filter(Locality::isInherited).isPresent())
        .flatMap(spec -> schema.around(spec.name()).table(spec.name()).stream())
        .filter(table ->
            !table.object().isCopy()
                && Reference.ofHomes(schema.around(table.spec().name()), table).isEmpty())
        .toList();
  }

  public List<Stall> list() {
    List<Table> tables = untied.apply(stores.tables());
    sinceNanos.keySet().retainAll(Lists.transform(tables, Table::oid));
    return tables.stream().map(this::describe).toList();
  }

  private Stall describe(Table table) {
    long now = stores.context().node().ticker().nanos();
    return new Stall(
        "homes of " + table.spec().label(),
        "statements on %s ask all regions, because its home_of column lacks a valid foreign key, or has two"
            .formatted(table.spec().label()),
        Duration.ofNanos(Math.max(0, now - sinceNanos.computeIfAbsent(table.oid(), any -> now))),
        "unless an undrop or restore is running, keep one foreign key on that column, and run ALTER TABLE ... VALIDATE CONSTRAINT",
        /* isFailure= */ false);
  }
}
