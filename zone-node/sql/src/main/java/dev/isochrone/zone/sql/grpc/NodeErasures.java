package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.api.v1.CascadeAnswer;
import dev.isochrone.api.v1.CascadeRequest;
import dev.isochrone.api.v1.ErasureGrpc;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.backup.ErasureEffect;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Services;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreErasures;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.zone.boot.SqlLayer;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import dev.isochrone.zone.sql.DefinedTables;
import dev.isochrone.zone.sql.NodeStores;
import dev.isochrone.zone.sql.StoreContext;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.sql.erasure.Cascade;
import dev.isochrone.zone.sql.erasure.NamedRows;
import dev.isochrone.zone.sql.erasure.Reach;
import dev.isochrone.zone.transaction.protocol.Routes;
import io.grpc.Context;
import io.grpc.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs erasures for callers of SQL and gRPC. An erasure deletes rows and hides their past, and
 * <b>cascades</b> to all that depends on them. Its {@link Reach} is the tables and views that it
 * can change, found by following the foreign keys from the table of the named rows.
 *
 * <p>It checks the caller's grants on all these tables first. It then deletes with the node's
 * rights, so that the audit log gets no keys. Thread-safe.
 */
final class NodeErasures implements AutoCloseable {
  private static final int THREADS_MAX = 16;
  private static final int WAITING_MAX = 64;
  private static final String CALL = "Erasure/Cascade";

  private final StoreContext context;
  private final NodeStores stores;
  private final Engine engine;
  private final Caller ofNode;
  private final ExecutorService pool;
  private final SubjectErasures subjects;
  private final UnfinishedErasures unfinished;

  NodeErasures(
      StoreContext context,
      NodeStores stores,
      Engine engine,
      SqlLayer.Parts parts,
      DirectorySpread spread) {
    this.context = context;
    this.stores = stores;
    this.engine = engine;
    this.ofNode = parts.access().callerOfNode();
    this.pool = Threads.workers("erasures-" + context.node().self().id(), THREADS_MAX, WAITING_MAX);
    this.subjects = new SubjectErasures(parts.node(), parts.subjects(), spread, this);
    this.unfinished = new UnfinishedErasures(context.node().ticker());
    context.node().stalls().addSource(unfinished::list);
    parts.subjects().eraseWith(subjects::start);
    stores.eraseWith(OfCaller::new);
  }

  void declare(Permissions permissions) {
    permissions.declare(
        ErasureGrpc.getCascadeMethod(),
        (rows, q) ->
            Demand.toChange(Action.SCHEMA, Permissions.flag(q.getPreview(), "preview"))
                .on(rows.table(q.getTableId())));
  }

  /** Runs work on a thread for erasures. */
  <T> CompletableFuture<Outcome<T>> start(Function<Waiter, T> work) {
    return DefinedTables.on(
        pool, () -> work.apply(new Waiter(context.node().ticker(), this::checkOpen)));
  }

  void serve(Services clients, Services servers) {
    servers.add(
        ErasureStepsGrpc.getEraseScopesMethod(),
        request -> start(waiter -> subjects.takeStep(request, waiter)),
        answer -> answer);
    clients.add(ErasureGrpc.getCascadeMethod(), this::cascade, this::toAnswer);
  }

  /**
   * Serves the gRPC call that erases the rows with a prefix of the key. It places the prefix only
   * to refuse an invalid one before the erasure begins.
   */
  private CompletableFuture<Outcome<List<ErasureEffect>>> cascade(CascadeRequest request)
      throws RefusedException {
    FieldPath path = FieldPath.of("prefix");
    Key prefix =
        ScanWire.bound(request.getPrefix(), path)
            .orElseThrow(() -> path.refused(RefusalCode.INVALID_REQUEST, "is required"));
    Directory directory = context.gateway().directory();
    TableSpec table = new Routes(directory).table(request.getTableId());
    var unusedCheck =
        RangePlacement.place(
                directory, table, ScanRange.of(prefix), context.gateway().localRegion())
            .orThrow();
    Context call = Context.current();
    var erasures =
        new OfCaller(AccessInterceptor.CALLER.get().copy(), /* pid= */ 0, () -> checkAwaited(call));
    return DefinedTables.on(
        pool, () -> erasures.run(table, prefix, NamedRows::ofPrefix, request.getPreview()));
  }

  private CascadeAnswer toAnswer(List<ErasureEffect> effects) {
    var answer = CascadeAnswer.newBuilder().setHlc(context.node().clock().now().packed());
    effects.forEach(each ->
        answer
            .addEffectBuilder()
            .setRelation(each.relation())
            .setAction(each.action())
            .setRows(each.rows()));
    return answer.build();
  }

  /** The erasures of one caller: a session of SQL with its process id, or a call of gRPC with 0. */
  private final class OfCaller implements StoreErasures {
    private final Caller caller;
    private final int pid;
    private final Waiter waiter;

    OfCaller(Caller caller, int pid, Runnable checkCancelled) {
      this.caller = caller;
      this.pid = pid;
      this.waiter = new Waiter(context.node().ticker(), checkCancelled);
    }

    @Override
    public List<ErasureEffect> erase(TableSpec table, Key values, boolean isPreview) {
      return run(table, values, NamedRows::ofPrimaryKey, isPreview);
    }

    @Override
    public void createSubject(
        String name, String wrappingKey, SetMultimap<TableSpec, ScanRange> rows) {
      asAdmin(
          "Subjects/CreateSubject", name, () -> subjects.create(name, wrappingKey, rows, waiter));
    }

    @Override
    public void eraseSubject(String name) {
      asAdmin("Subjects/EraseSubject", name, () -> subjects.erase(name, waiter));
    }

    private void asAdmin(String call, String name, Runnable change) {
      stores.audited(caller, call, List.of(Demand.toChange(Action.ADMIN, "sql", name)), change);
    }

    /**
     * Erases or previews the rows that a key names. {@code rows} says whether the key is a primary
     * key or a prefix. A real erasure runs under {@code unfinished}, which reports it in the node's
     * status if it fails after it has deleted its rows.
     */
    List<ErasureEffect> run(
        TableSpec table, Key key, BiFunction<Table, Key, NamedRows> rows, boolean isPreview) {
      Supplier<List<ErasureEffect>> work =
          () -> run(table, root -> rows.apply(root, key), isPreview);
      return isPreview ? work.get() : unfinished.track(table, key, work);
    }

    private List<ErasureEffect> run(
        TableSpec table, Function<Table, NamedRows> rows, boolean isPreview) {
      List<ErasureEffect> effects = new ArrayList<>();
      withCascade(
          table,
          caller,
          pid,
          waiter,
          cascade -> {
            Consumer<Reach> attempt =
                reach ->
                    stores.audited(
                        caller,
                        CALL,
                        demandsOf(reach, isPreview),
                        () ->
                            effects.addAll(
                                cascade.with(reach).run(rows.apply(reach.root()), isPreview)));
            try {
              attempt.accept(cascade.reach());
            } catch (SqlException e) {
              // If a constraint in a table of another owner may have kept the erasure from
              // detaching a child row, try again, and erase such children instead. That needs
              // further grants.
              attempt.accept(cascade.reach().widenAfter(e).orElseThrow(() -> e));
            }
          });
      return effects;
    }

    /**
     * The grants that an erasure needs on its tables. Views need no grant, or any reader could stop
     * an erasure. Views that the caller can't refresh are emptied.
     */
    private List<Demand> demandsOf(Reach reach, boolean isPreview) {
      RowDemands rows = new RowDemands(context.gateway().directory(), caller.clock());
      SetMultimap<Table, Action> actions = LinkedHashMultimap.create();
      reach
          .changed()
          .forEach(table -> actions.putAll(table, List.of(Action.SCHEMA, Action.DELETE)));
      return actions.entries().stream()
          .map(each ->
              Demand.toChange(each.getValue(), Permissions.flag(isPreview, "preview"))
                  .on(rows.table(each.getKey().spec())))
          .toList();
    }
  }

  /** Prepares an erasure for an administrator. */
  void withCascade(TableSpec table, Waiter waiter, Consumer<Cascade> action) {
    withCascade(table, ofNode, /* pid= */ 0, waiter, action);
  }

  /**
   * Prepares an erasure that begins in this table, and passes it to the action. The erasure gets
   * two stores. {@code store} has the node's rights, and deletes the rows. {@code viewStore} has
   * the caller's rights, and refreshes the materialized views, because a view's query can call any
   * function.
   */
  private void withCascade(
      TableSpec table, Caller caller, int pid, Waiter waiter, Consumer<Cascade> action) {
    Store store = stores.storeOf(ofNode.copy());
    Store viewStore = stores.storeOf(caller.copy());
    try (LongWork.Task task =
        context.node().work().begin("erasure in " + table.label(), "keys", pid)) {
      if (!store.isOn(FormatFeature.CASCADING_ERASURES)) {
        throw SqlException.notSupported(
            "an erasure that follows indexes and foreign keys before 'isochrone upgrade finalize'");
      }
      Schema schema = engine.schemaOf(store.tables()).around(table.name());
      Table root =
          schema
              .table(table.name())
              .filter(found -> found.spec().id() == table.id())
              .orElseThrow(() ->
                  SqlState.UNDEFINED_TABLE.error(
                      "this is no table, or it was dropped or replaced meanwhile"));
      action.accept(
          new Cascade(
              engine,
              store,
              viewStore,
              new GrpcErasureCalls(context, waiter, task),
              new Reach(
                  schema,
                  root,
                  spec -> context.gateway().directory().mayHold(spec, store.region())),
              waiter.checkCancelled()));
    } finally {
      store.locks().close();
      viewStore.locks().close();
    }
  }

  /**
   * Throws if the caller has cancelled the erasure. An erasure goes on beyond the call's deadline,
   * so an expired deadline must not count as a cancellation. But gRPC cancels the call in both
   * cases, and only the remaining time tells them apart. The caller's deadline expires a moment
   * earlier than this node's, so a cancellation in the last second is ignored as well.
   */
  private void checkAwaited(Context call) {
    checkOpen();
    Deadline deadline = call.getDeadline();
    if (call.isCancelled() && (deadline == null || deadline.timeRemaining(TimeUnit.SECONDS) > 0)) {
      throw SqlState.QUERY_CANCELED.error("the caller has cancelled the erasure");
    }
  }

  private void checkOpen() {
    if (pool.isShutdown()) {
      throw SqlState.ADMIN_SHUTDOWN.error("the node is stopping");
    }
  }

  @Override
  public void close() {
    pool.shutdown();
  }
}
