package dev.isochrone.zone.sql;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.ddl.Backfill;
import dev.isochrone.sql.ddl.ColumnUndrop;
import dev.isochrone.sql.ddl.RowUndrop;
import dev.isochrone.sql.ddl.Undrop;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.zone.admin.grpc.DefinedUndrops;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings back dropped tables and columns of SQL, and deleted rows, through the SQL engine. The
 * controllers can't do that, because they can't read SQL's definitions. Each call returns notes for
 * the user. Thread-safe; never blocks.
 */
public final class Undrops implements DefinedUndrops, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Undrops.class);
  private static final int THREADS_MAX = 8;
  private static final int WAITING_MAX = 64;

  /**
   * The foreign keys of an undropped table are validated after it is back. The answer waits this
   * long for that validation, which otherwise continues in the background.
   */
  private static final long VALIDATION_WAIT_SECONDS = 3;

  private static final String UNFINISHED =
      "the foreign keys and types hold for new rows, and the older rows are still being checked; see convalidated in pg_constraint, and the log of this node";

  private final NodeStores stores;
  private final Engine engine;
  private final ExecutorService pool;

  public Undrops(NodeStores stores, Engine engine) {
    this.stores = stores;
    this.engine = engine;
    this.pool =
        Threads.workers(
            "sql-undrops-" + stores.context().node().self().id(), THREADS_MAX, WAITING_MAX);
  }

  /**
   * Finds a dropped table that this class must undrop: one that is still kept, and that SQL has
   * defined. Empty for any other id, and before the format level at which SQL can undrop tables.
   */
  @Override
  public Optional<TableSpec> find(int id) {
    return stores
        .context()
        .directory()
        .table(id)
        .filter(table -> table.dropped().isPresent() && table.attributes().hasDefinition())
        .filter(any -> FormatFeature.ALL_DROPS_KEPT.isOn(stores.context().node().formatLevel()));
  }

  @Override
  public CompletableFuture<Outcome<List<String>>> run(Caller caller, TableSpec dropped) {
    Store store = stores.storeOf(caller.copy());
    return DefinedTables.on(pool, () -> undrop(store, dropped));
  }

  @Override
  public CompletableFuture<Outcome<List<String>>> undropRows(
      Caller caller, int tableId, HlcTimestamp moment, boolean isCascade, boolean skipsConflicts) {
    var options = new RowUndrop.Options(moment, isCascade, skipsConflicts);
    Backfill backfill = backfill(stores.storeOf(caller.copy()), tableId);
    return DefinedTables.on(pool, () -> RowUndrop.run(backfill, tableId, options));
  }

  @Override
  public CompletableFuture<Outcome<List<String>>> undropColumn(
      Caller caller, int tableId, String column) {
    Backfill backfill = backfill(stores.storeOf(caller.copy()), tableId);
    return DefinedTables.on(pool, () -> ColumnUndrop.run(backfill, tableId, column));
  }

  @Override
  public CompletableFuture<Outcome<List<String>>> gatherRows(Caller caller, int tableId) {
    Backfill backfill = backfill(stores.storeOf(caller.copy()), tableId);
    return DefinedTables.on(pool, () -> Undrop.gatherRows(backfill, tableId));
  }

  /**
   * A {@code Backfill} writes any number of rows in small transactions. This one runs in the
   * default database.
   */
  private Backfill backfill(Store store) {
    return new Backfill(engine.library(), store, transaction -> engine.context(store, transaction));
  }

  /**
   * A {@code Backfill} that runs in the database of a table. For an unknown table it returns the
   * default one, and the undrop refuses that table.
   */
  private Backfill backfill(Store store, int tableId) {
    return stores
        .context()
        .directory()
        .table(tableId)
        .map(table ->
            new Backfill(
                engine.library(),
                store,
                transaction ->
                    engine.context(store, transaction, StoreLocks.IGNORED, table.name())))
        .orElseGet(() -> backfill(store));
  }

  private List<String> undrop(Store store, TableSpec dropped) {
    Undrop undrop;
    try {
      undrop = Undrop.run(engine.library(), backfill(store).context(), dropped);
    } catch (SqlException e) {
      // A client repeats a slow call at another node, and either attempt can win. The loser no
      // longer finds the dropped table. store.tables() has only the tables in use, so if this id is
      // among them, the other attempt has brought the table back, and this one succeeds too.
      if (e.state() == SqlState.UNDEFINED_TABLE
          && store.tables().all().stream().anyMatch(table -> table.id() == dropped.id())) {
        return List.of();
      }
      throw e;
    }
    List<String> failures =
        CompletableFuture.supplyAsync(() -> validate(undrop), pool)
            .copy() // A future that has timed out would skip its task.
            .completeOnTimeout(List.of(UNFINISHED), VALIDATION_WAIT_SECONDS, TimeUnit.SECONDS)
            .join();
    return Stream.concat(undrop.notes().stream(), failures.stream()).toList();
  }

  /** Logs the failures, because the caller may have its answer already. */
  private static List<String> validate(Undrop undrop) {
    List<String> failures = undrop.validate();
    failures.forEach(failure -> LOG.warn("Undrop: {}", failure));
    return failures;
  }

  @Override
  public void close() {
    pool.shutdown();
  }
}
