package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.BeginLoadRequest;
import dev.isochrone.api.internal.v1.ChangeTablesAnswer;
import dev.isochrone.api.internal.v1.ChangeTablesRequest;
import dev.isochrone.api.internal.v1.CheckFenceRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.RelayedRequest;
import dev.isochrone.api.v1.LoadAnswer;
import dev.isochrone.api.v1.LoadRequest;
import dev.isochrone.api.v1.LoadsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.table.Links;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Changes tables at the controllers, and waits until the nodes obey. Thread-safe. */
final class GrpcDirectoryChanges implements DirectoryChanges {
  private static final String WITHOUT_CONTROLLERS =
      "this cluster has no controllers; its tables are defined in the cluster file of its nodes";

  /** How long DDL waits for regions that are down or lag. */
  private static final Duration REGIONS_WAIT = Duration.ofSeconds(30);

  /** A statement may sort or compute for a while without a request. */
  private static final Duration IDLE_UNREPORTED_MAX = Duration.ofMinutes(1);

  private final NodeParts node;
  private final DirectorySpread spread;
  private final Set<OpenLoad> loads = ConcurrentHashMap.newKeySet();

  GrpcDirectoryChanges(NodeParts node, DirectorySpread spread) {
    this.node = node;
    this.spread = spread;
  }

  @Override
  public void change(TableChange change, Waiter waiter) {
    ChangeTablesRequest request =
        ChangeTablesRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setRequest(newId())
            .setHlc(node.clock().now().next().packed())
            .setBasis(new SqlTables(change.basis().all()).digest())
            .addAllCreated(Lists.transform(change.created(), TableWire::toProto))
            .addAllChanged(Lists.transform(change.changed(), TableWire::toProto))
            .addAllDropped(Lists.transform(change.dropped(), TableSpec::id))
            .build();
    Waiter toEnd = waiter.uncancellable();
    ChangeTablesAnswer answer =
        onBasis(
            change.basis(), toEnd, () -> insist(DefinitionsGrpc.getChangeMethod(), request, toEnd));
    Optional<Refusal> behind = toEnd.await(spread.awaitEverywhere(answer.getGlobalVersion()));
    Optional<Refusal> unfenced =
        behind.or(() -> awaitFence(change, answer.getHomeVersion(), waiter));
    if (unfenced.isPresent()) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.OUTCOME_UNKNOWN,
              "the tables have changed, but not all servers are known to obey yet: "
                  + unfenced.get().message()));
    }
  }

  private Optional<Refusal> awaitFence(TableChange change, int homeVersion, Waiter waiter) {
    CheckFenceRequest request =
        CheckFenceRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setHomeVersion(homeVersion)
            .addAllTableId(
                change.changed().stream()
                    .filter(table -> table.attributes().links().kind() != Links.Kind.NO_ROWS)
                    .filter(table -> change.before(table).isPresent())
                    .map(TableSpec::id)
                    .toList())
            .build();
    return request.getTableIdCount() == 0
        ? Optional.empty()
        : waiter
            .repeat(
                regionsWait(),
                GrpcDirectoryChanges::isWorthRepeating,
                deadline -> call(DefinitionsGrpc.getCheckFenceMethod(), request))
            .fold(done -> Optional.empty(), Optional::of);
  }

  @Override
  public Load load(StoredTables basis, List<TableSpec> successors, Waiter waiter) {
    LoadRequest.Builder steps = LoadRequest.newBuilder().setLoad(newId());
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
      load.open(
          onBasis(
              basis, waiter, () -> insist(DefinitionsGrpc.getBeginLoadMethod(), begin, waiter)));
      return load;
    } catch (RuntimeException e) {
      load.rollBack();
      throw e;
    }
  }

  /** Keeps the open loads alive, and rolls back those of idle connections. Never blocks. */
  void renewLoads() {
    loads.forEach(OpenLoad::renewOrExpire);
  }

  /** The tables that idle connections keep closed. Never blocks. */
  List<Stall> findIdleLoads() {
    return loads.stream()
        .flatMap(load -> load.tables.stream().map(table -> describe(table, load.waiter.idleFor())))
        .filter(stall -> stall.lasted().compareTo(IDLE_UNREPORTED_MAX) > 0)
        .toList();
  }

  private Stall describe(TableName table, Duration idle) {
    return new Stall(
        table.toString(),
        "an idle SQL transaction at %s has truncated or filled %s, whose writers wait"
            .formatted(node.self().id(), table),
        idle,
        "commit it, or close its connection; pg_stat_activity at that node lists it, and pg_terminate_backend ends it. After five idle minutes it is rolled back",
        /* isFailure= */ true);
  }

  /** After a refusal for an outdated basis, this node has newer tables for the next attempt. */
  private <A> A onBasis(StoredTables basis, Waiter waiter, Supplier<Outcome<A>> command) {
    Outcome<A> outcome = command.get();
    if (outcome instanceof Outcome.Refused<A> refused
        && refused.refusal().code() == RefusalCode.CONDITION_FAILED) {
      long digest = new SqlTables(basis.all()).digest();
      var unused =
          waiter.await(
              spread.awaitHere(() -> node.directory().get().sqlTables().digest() != digest));
    }
    return SqlErrors.valueOf(outcome);
  }

  /**
   * Repeats a command until its outcome is certain. A refusal after a lost answer proves nothing,
   * unless the directory gave it.
   */
  private <Q, A> Outcome<A> insist(MethodDescriptor<Q, A> method, Q request, Waiter waiter) {
    AtomicReference<Optional<Refusal>> unknown = new AtomicReference<>(Optional.empty());
    Outcome<A> outcome =
        waiter.repeat(
            waiter.deadline(),
            refusal -> {
              unknown.updateAndGet(
                  earlier ->
                      refusal.kind() == RefusalKind.UNKNOWN ? Optional.of(refusal) : earlier);
              return isWorthRepeating(refusal);
            },
            deadline -> call(method, request));
    return outcome instanceof Outcome.Refused<A> refused && isWorthRepeating(refused.refusal())
        ? Outcome.refused(Objects.requireNonNull(unknown.get()).orElse(refused.refusal()))
        : outcome;
  }

  private static boolean isWorthRepeating(Refusal refusal) {
    return Waiter.isTransient(refusal) || refusal.kind() == RefusalKind.UNKNOWN;
  }

  private <Q, A> CompletableFuture<Outcome<A>> call(MethodDescriptor<Q, A> method, Q request) {
    return node.controllers().callLeader(method, request, WITHOUT_CONTROLLERS);
  }

  private TimeLimit regionsWait() {
    return TimeLimit.in(REGIONS_WAIT, node.ticker());
  }

  private String newId() {
    return "sql-" + Long.toHexString(node.random().getAsLong());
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
      var unused = call(Relays.methodFor(step), request);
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
      return insist(Relays.methodFor(method), request, waiter.uncancellable());
    }

    private void awaitRegions() {
      LoadAnswer unused =
          SqlErrors.valueOf(
              waiter.repeat(
                  regionsWait(),
                  GrpcDirectoryChanges::isWorthRepeating,
                  deadline ->
                      call(Relays.methodFor(LoadsGrpc.getRenewMethod()), request)
                          .thenApply(answer -> answer.flatMap(OpenLoad::unlessWaiting))));
    }

    private static Outcome<LoadAnswer> unlessWaiting(LoadAnswer answer) {
      return answer.getWaitsFor().isEmpty()
          ? Outcome.done(answer)
          : Outcome.refused(Refusal.of(RefusalCode.REGION_BUSY, answer.getWaitsFor()));
    }
  }
}
