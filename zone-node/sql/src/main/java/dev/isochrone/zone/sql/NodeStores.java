package dev.isochrone.zone.sql;

import dev.isochrone.model.Delta;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.sql.activity.Listeners;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.session.DomainRun;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreErasures;
import dev.isochrone.sql.store.StoredTables;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@link Store}s of a node. A store is the SQL engine's view of the cluster for one
 * caller, usually a connection. All stores share the node's view of the tables. Thread-safe.
 */
public final class NodeStores {
  private final StoreContext context;
  private final DirectoryChanges changes;
  private final DiskRoom room;
  private final AuditTrail audit;
  private final Listeners listeners = new Listeners();
  private final AtomicLong lastSendTime = new AtomicLong();
  private volatile Known known = new Known(0, new StoredTables(0, List.of()));

  private volatile @Nullable Erasures erasures;

  private record Known(long directoryVersion, StoredTables tables) {}

  public NodeStores(
      StoreContext context, DirectoryChanges changes, DiskRoom room, AuditTrail audit) {
    this.context = context;
    this.changes = changes;
    this.room = room;
    this.audit = audit;
  }

  /** The store of one connection. */
  public Store storeOf(Caller caller) {
    return storeOf(new TableGrants(context, caller));
  }

  NodeStore storeOf(TableGrants grants) {
    return new NodeStore(this, grants, changes, room, audit, context.gateway().localRegion());
  }

  /** Runs a statement that a node of another region has forwarded. It blocks. */
  public StatementCalls.Answer runForwarded(
      Caller caller, Region origin, Function<Store, Bytes> statement) {
    NodeStore store = storeFrom(origin, caller);
    return new StatementCalls.Answer(statement.apply(store), store.written());
  }

  /**
   * Repeats the DDL of a gateway in another residency domain on this domain's rows, which that
   * gateway may not read. Returns the error, if there is one. It blocks.
   *
   * @param hiddenIds for each table whose rows are to be uploaded, the id of the staged commit's
   *     hidden table that takes them
   */
  public Optional<SqlException> runDelegated(
      Caller caller,
      Region origin,
      Engine engine,
      DomainWork work,
      Map<Integer, Integer> hiddenIds,
      Runnable checkCancelled) {
    NodeStore store = storeFrom(origin, caller);
    NodeCommit commit = store.newCommit(checkCancelled);
    return DomainRun.run(
        store,
        engine,
        work,
        checkCancelled,
        rows -> hiddenIds.forEach((id, hiddenId) -> commit.fill(hiddenId, rows.rowsOf(id))));
  }

  private NodeStore storeFrom(Region origin, Caller caller) {
    TableGrants grants = new TableGrants(context, caller, Optional.empty(), "sql from " + origin);
    return new NodeStore(this, grants, changes, room, audit, origin);
  }

  /** Call it once, before the first store is used. */
  public void eraseWith(Erasures factory) {
    erasures = factory;
  }

  /** Runs the erasures of a SQL session. */
  @FunctionalInterface
  public interface Erasures {
    StoreErasures of(Caller caller, int pid, Runnable checkCancelled);
  }

  StoreErasures erasuresOf(Caller caller, int pid, Runnable checkCancelled) {
    return Objects.requireNonNull(erasures).of(caller, pid, checkCancelled);
  }

  /** Runs a change if the caller may make it, once the audit log has it. */
  public void audited(Caller caller, String call, List<Demand> demands, Runnable change) {
    storeOf(new TableGrants(context, caller)).audited(call, demands, change);
  }

  Listeners listeners() {
    return listeners;
  }

  /**
   * A packed time after the present, for the key of a notification. Unlike the clock, it never
   * repeats.
   */
  long nextSendTime() {
    return lastSendTime.accumulateAndGet(
        context.node().clock().now().packed(), (last, now) -> Math.max(last, now) + 1);
  }

  StoreContext context() {
    return context;
  }

  public StoredTables tables() {
    Known last = known;
    return last.directoryVersion() == context.directory().version() ? last.tables() : update();
  }

  /**
   * Reads the tables from the newest directory. If neither they nor the domains have changed, it
   * keeps the same object, so plans stay valid while other parts of the directory change.
   *
   * <p>{@code Delta} compares by identity, so it lists a table that was only decoded anew as both
   * removed and added. Equal lists therefore mean that no table has changed. The domains are
   * compared with those of the directory in the last <b>border</b>, which tells SQL the rows that
   * belong to this node's residency domain. The initial, empty tables have no such border, and so
   * are always replaced.
   */
  private synchronized StoredTables update() {
    Directory directory = context.directory();
    List<TableSpec> all = directory.sqlTables().inUseById().values();
    StoredTables last = known.tables();
    Delta<TableSpec> delta = Delta.between(last.all(), all);
    known =
        new Known(
            directory.version(),
            (delta.removed().equals(delta.added())
                    && last.border() instanceof NodeBorder border
                    && border.directory().domains().equals(directory.domains()))
                ? last
                : new StoredTables(
                    directory.version(),
                    all,
                    new NodeBorder(directory, context.gateway().localRegion())));
    return known.tables();
  }
}
