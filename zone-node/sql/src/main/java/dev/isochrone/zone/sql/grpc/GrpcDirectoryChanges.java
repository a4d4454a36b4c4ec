package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.BeginLoadRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.RelayedRequest;
import dev.isochrone.api.internal.v1.ReserveTableIdsAnswer;
import dev.isochrone.api.internal.v1.ReserveTableIdsRequest;
import dev.isochrone.api.v1.LoadAnswer;
import dev.isochrone.api.v1.LoadRequest;
import dev.isochrone.api.v1.LoadsGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.DirectoryChanges;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Changes tables at the controllers, and waits until the nodes obey. Thread-safe. */
final class GrpcDirectoryChanges implements DirectoryChanges {
  /** A statement may sort or compute for a while without a request. */
  private static final Duration IDLE_UNREPORTED_MAX = Duration.ofMinutes(1);

  private final NodeParts node;
  private final DirectorySpread spread;
  private final DefinitionCalls calls;
  private final Queue<Integer> reservedIds = new ConcurrentLinkedQueue<>();
  private final Set<GrpcCommit> commits = ConcurrentHashMap.newKeySet();
  private final Set<OpenLoad> loads = ConcurrentHashMap.newKeySet();

  GrpcDirectoryChanges(NodeParts node, DirectorySpread spread) {
    this.node = node;
    this.spread = spread;
    this.calls = new DefinitionCalls(node, spread);
  }

  @Override
  public void change(TableChange change, Waiter waiter) {
    calls.change(change, waiter);
  }

  @Override
  public int reserveTableId(Waiter waiter) {
    Integer spare = reservedIds.poll();
    if (spare != null) {
      return spare;
    }
    var request =
        ReserveTableIdsRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setRequest(calls.newId())
            .build();
    ReserveTableIdsAnswer ids =
        SqlErrors.valueOf(
            waiter.repeat(
                waiter.deadline(),
                DefinitionCalls::isWorthRepeating,
                deadline -> calls.call(DefinitionsGrpc.getReserveTableIdsMethod(), request)));
    IntStream.range(1, ids.getCount()).forEach(i -> reservedIds.add(ids.getFirst() + i));
    return ids.getFirst();
  }

  @Override
  public Commit begin(String id, Waiter waiter) {
    return new GrpcCommit(calls, commits, id, waiter);
  }

  @Override
  public void takeOver(String id, Waiter waiter, Runnable applyPatches) {
    new GrpcCommit(calls, commits, id, waiter).takeOver(applyPatches);
  }

  @Override
  public Load load(StoredTables basis, List<TableSpec> successors, Waiter waiter) {
    LoadRequest.Builder steps = LoadRequest.newBuilder().setLoad(calls.newId());
    successors.forEach(
        table -> steps.addTableBuilder().setName(table.name().toString()).setId(table.id()));
    BeginLoadRequest begin =
        BeginLoadRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setLoad(steps.getLoad())
            .setBasis(new SqlTables(basis.all()).digest())
            .addAllSuccessor(Lists.transform(successors, TableWire::toProto))
            .build();
    OpenLoad load = new OpenLoad(Relays.wrap(node.cluster(), steps.build()), successors, waiter);
    loads.add(load);
    try {
      Outcome<LoadAnswer> begun =
          waiter.repeat(
              waiter.deadline(),
              refusal -> refusal.code() == RefusalCode.LOCKED,
              deadline ->
                  CompletableFuture.completedFuture(
                      calls.insist(DefinitionsGrpc.getBeginLoadMethod(), begin, waiter)));
      load.open(SqlErrors.valueOf(calls.onBasis(basis, waiter, begun)));
      return load;
    } catch (RuntimeException e) {
      load.rollBack();
      throw e;
    }
  }

  /** Keeps loads and commits alive, and rolls back those of idle connections. Never blocks. */
  void renewLoads() {
    commits.forEach(GrpcCommit::renewOrExpire);
    loads.forEach(OpenLoad::renewOrExpire);
  }

  /** The tables that idle connections keep closed. Never blocks. */
  List<Stall> findIdleLoads() {
    return Stream.concat(
            loads.stream()
                .flatMap(
                    load ->
                        load.tables.stream().map(table -> describe(table, load.waiter.idleFor()))),
            commits.stream()
                .flatMap(
                    commit -> commit.closedNames().map(table -> describe(table, commit.idleFor()))))
        .filter(stall -> stall.lasted().compareTo(IDLE_UNREPORTED_MAX) > 0)
        .toList();
  }

  private Stall describe(TableName table, Duration idle) {
    return new Stall(
        table.toString(),
        "an idle SQL transaction at %s has closed %s, whose writers wait"
            .formatted(node.self().id(), table),
        idle,
        "commit it, or close its connection; pg_stat_activity at that node lists it, and pg_terminate_backend ends it. After five idle minutes it is rolled back",
        /* isFailure= */ true);
  }

  /** The steps of a load after its begin: docs/loads.md. */
  private final class OpenLoad implements Load {
    private final RelayedRequest request;
    private final List<TableName> tables;
    private final Waiter waiter;
    private volatile boolean isExpired;
    private List<TableSpec> hidden = List.of();

    OpenLoad(RelayedRequest request, List<TableSpec> successors, Waiter waiter) {
      this.tables = successors.stream().map(TableSpec::visibleName).distinct().toList();
      this.request = request;
      this.waiter = waiter;
    }

    void open(LoadAnswer begun) {
      List<TableName> names = Lists.transform(begun.getHiddenTableList(), TableName::parse);
      awaitRegions();
      SqlErrors.throwIfRefused(
          waiter.await(
              spread.awaitHere(() -> node.directory().get().tables().keySet().containsAll(names))));
      hidden =
          names.stream().map(name -> node.directory().get().table(name).orElseThrow()).toList();
    }

    @Override
    public List<TableSpec> hidden() {
      return hidden;
    }

    /** If the rollback gets lost, the controllers end the load for its silence. */
    void renewOrExpire() {
      if (waiter.idleFor().compareTo(TransactionLimits.AGE_MAX) >= 0) {
        isExpired = true;
        loads.remove(this);
      }
      var step = isExpired ? LoadsGrpc.getRollBackMethod() : LoadsGrpc.getRenewMethod();
      var unused = calls.call(Relays.methodFor(step), request);
    }

    @Override
    public void checkNotExpired() {
      if (isExpired) {
        throw SqlErrors.of(Transaction.TOO_OLD);
      }
    }

    @Override
    public void commit() {
      checkNotExpired();
      LoadAnswer unused = SqlErrors.valueOf(step(LoadsGrpc.getPrepareMethod()));
      awaitRegions();
      if (step(LoadsGrpc.getCommitMethod()) instanceof Outcome.Refused<LoadAnswer> refused) {
        // An attempt may still be on its way; the rollback decides.
        Optional<LoadAnswer> ended = step(LoadsGrpc.getRollBackMethod()).toOptional();
        if (ended.isEmpty()) {
          throw SqlErrors.of(
              Refusal.of(
                  RefusalCode.OUTCOME_UNKNOWN,
                  "the load may have committed: " + refused.refusal().message()));
        } else if (!ended.get().getCommitted()) {
          throw SqlErrors.of(
              Refusal.of(RefusalCode.TRANSACTION_CONFLICT, refused.refusal().message()));
        }
      }
      loads.remove(this);
      awaitEnd();
    }

    @Override
    public void rollBack() {
      if (loads.remove(this) && step(LoadsGrpc.getRollBackMethod()) instanceof Outcome.Done) {
        awaitEnd();
      }
    }

    /** A node that lags refuses the next statements on these tables, but only for a moment. */
    private void awaitEnd() {
      BooleanSupplier hasEnded =
          () ->
              hidden.stream()
                  .noneMatch(table -> node.directory().get().tables().containsKey(table.name()));
      var unused =
          waiter
              .uncancellable()
              .await(
                  spread
                      .awaitHere(hasEnded)
                      .thenCompose(any -> spread.awaitEverywhere(spread.version())));
    }

    private Outcome<LoadAnswer> step(MethodDescriptor<LoadRequest, LoadAnswer> method) {
      return calls.insist(Relays.methodFor(method), request, waiter.uncancellable());
    }

    private void awaitRegions() {
      LoadAnswer unused =
          SqlErrors.valueOf(
              waiter.repeat(
                  calls.regionsWait(),
                  DefinitionCalls::isWorthRepeating,
                  deadline ->
                      calls
                          .call(Relays.methodFor(LoadsGrpc.getRenewMethod()), request)
                          .thenApply(answer -> answer.flatMap(OpenLoad::unlessWaiting))));
    }

    private static Outcome<LoadAnswer> unlessWaiting(LoadAnswer answer) {
      return answer.getWaitsFor().isEmpty()
          ? Outcome.done(answer)
          : Outcome.refused(Refusal.of(RefusalCode.REGION_BUSY, answer.getWaitsFor()));
    }
  }
}
