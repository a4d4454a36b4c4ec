package dev.isochrone.zone.sql.grpc;

import dev.isochrone.api.internal.v1.LostRecordsAnswer;
import dev.isochrone.api.internal.v1.LostRecordsGrpc;
import dev.isochrone.api.internal.v1.LostRecordsRequest;
import dev.isochrone.api.v1.LostTransactionsGrpc;
import dev.isochrone.api.v1.SettleLostRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Services;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.conflict.ConflictsWire;
import dev.isochrone.wire.conflict.LostTransaction;
import dev.isochrone.wire.conflict.LostWire;
import dev.isochrone.zone.boot.SqlLayer;
import dev.isochrone.zone.conflicts.ConflictSettler;
import dev.isochrone.zone.conflicts.grpc.DefinedReplays;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import dev.isochrone.zone.sql.DefinedTables;
import dev.isochrone.zone.sql.LostTransactions;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;

/**
 * Serves the calls that list, show and settle the transactions that a failover has lost. To
 * <b>settle</b> one is to replay or drop it.
 *
 * <p>A lost transaction remains as conflict records in the partitions of its rows. A client calls
 * {@code isochrone.v1.LostTransactions} on any node. That node finds, reads and marks the records
 * by calling {@code LostRecords} on the leaders of the partitions. This class serves both.
 */
final class LostFeature implements DefinedReplays {
  private static final int THREADS_MAX = 4;
  private static final int WAITING_MAX = 64;

  private final SqlLayer.Parts parts;
  private final StoreFeature stores;
  private final LostTransactions.Cursors cursors = new LostTransactions.Cursors();
  private final ExecutorService calls;

  /**
   * The threads for {@code LostRecords}. They are separate from {@code calls}, whose threads wait
   * for them.
   */
  private final ExecutorService reads;

  LostFeature(SqlLayer.Parts parts, StoreFeature stores) {
    this.parts = parts;
    this.stores = stores;
    NodeId self = parts.node().self().id();
    this.calls = Threads.workers("lost-calls-" + self, THREADS_MAX, WAITING_MAX);
    this.reads = Threads.workers("lost-reads-" + self, THREADS_MAX, WAITING_MAX);
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.needs(LostTransactionsGrpc.getListMethod(), Demand.toInspect(Action.ADMIN));
    permissions.needs(LostTransactionsGrpc.getShowMethod(), Demand.toInspect(Action.ADMIN));
    permissions.needs(
        LostTransactionsGrpc.getSettleMethod(),
        q ->
            Demand.toChange(
                Action.ADMIN, q.getSettlement(), Permissions.flag(q.getPartial(), "partial")));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(
        LostTransactionsGrpc.getListMethod(),
        q -> run(lost -> lost.list(q.getAfter(), q.getWithSettled())),
        (LostTransaction.Page page) -> LostWire.toProto(page));
    clients.add(
        LostTransactionsGrpc.getShowMethod(),
        q -> run(lost -> lost.show(q.getId(), Integer.toUnsignedLong(q.getSkip()))),
        (LostTransaction.Page page) -> LostWire.toProto(page));
    clients.add(LostTransactionsGrpc.getSettleMethod(), this::settle, LostWire::toProto);
    servers.add(
        LostRecordsGrpc.getFindMethod(), q -> lead(q).then(it -> read(it::find)).future(), a -> a);
    servers.add(
        LostRecordsGrpc.getReadMethod(), q -> lead(q).then(it -> read(it::read)).future(), a -> a);
    servers.add(
        LostRecordsGrpc.getRecallMethod(),
        q -> lead(q).then(it -> read(it::recall)).future(),
        a -> a);
    servers.add(
        LostRecordsGrpc.getMarkMethod(),
        q -> lead(q).then(LostRecordServer::mark).future(),
        a -> a);
  }

  private CompletableFuture<Outcome<LostTransaction.Settled>> settle(SettleLostRequest request)
      throws RefusedException {
    Settlement how =
        ConflictsWire.settlement(request.getSettlementValue(), FieldPath.of("settlement"));
    return request.hasAllAfter()
        ? run(lost -> lost.settleAll(request.getAllAfter(), how, request.getPartial()))
        : run(lost -> lost.settle(request.getId(), how, request.getPartial()));
  }

  @Override
  public ConflictSettler.Replay of(Caller caller) {
    return (id, committedAt, how) -> run(caller, lost -> lost.replayRow(id, committedAt, how));
  }

  private <T> CompletableFuture<Outcome<T>> run(Function<LostTransactions, T> call) {
    return run(AccessInterceptor.CALLER.get().copy(), call);
  }

  private <T> CompletableFuture<Outcome<T>> run(Caller caller, Function<LostTransactions, T> call) {
    RowSealer sealer = parts.scans().context().localNode().sealer();
    var records = new GrpcLostRecords(parts.node(), parts.gateway(), sealer);
    return DefinedTables.on(
        calls,
        () ->
            call.apply(
                new LostTransactions(
                    stores.nodeStores(), stores.engine(), records, cursors, caller)));
  }

  private Step<LostRecordsAnswer> read(DefinedTables.Work<LostRecordsAnswer> work) {
    return new Step<>(DefinedTables.on(reads, work));
  }

  /**
   * Returns the server for a call of {@code LostRecords}, if this node leads the partition and has
   * the same directory as the caller. It confirms the leadership first, because only a confirmed
   * leader is sure to have all records of its rows.
   */
  private Step<LostRecordServer> lead(LostRecordsRequest request) {
    Routes routes = new Routes(parts.gateway().directory());
    RegionEntry own = parts.scans().context().localNode().region();
    var leader = parts.scans().context().replicas().findLeader(request.getPartition()).orElse(null);
    if (leader == null) {
      return Step.refused(
          Refusal.of(RefusalCode.NO_LEADER, "a partition of " + own.region() + " has no leader"));
    } else if (own.origin().number() != request.getOrigin()
        || own.layout().version() != request.getLayoutVersion()
        || routes.homeVersion() != request.getHomeVersion()) {
      return Step.refused(Refusals.OTHER_DIRECTORY);
    }
    var server = Outcome.done(new LostRecordServer(routes, own.region(), leader, request));
    return new Step<>(
        leader
            .confirmLeadership(Consistency.STRONG)
            .thenApply(refusal -> refusal.isEmpty() ? server : Outcome.refused(refusal.get())));
  }

  @Override
  public void close() {
    calls.shutdown();
    reads.shutdown();
  }

  @Override
  public void kill() {
    close();
  }
}
