package dev.isochrone.zone.sql.grpc;

import dev.isochrone.api.internal.v1.AccessDirectoryGrpc;
import dev.isochrone.api.internal.v1.CheckFenceRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.ReserveTableIdsAnswer;
import dev.isochrone.api.internal.v1.ReserveTableIdsRequest;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.directory.AccessDirectoryClient;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.DirectoryChanges;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Changes tables at the controllers, and waits until the nodes obey. Thread-safe. */
final class GrpcDirectoryChanges implements DirectoryChanges {
  /**
   * An idle transaction that keeps tables closed is reported to operators only after this time,
   * because a statement may sort or compute for a while without a request.
   */
  private static final Duration IDLE_UNREPORTED_MAX = Duration.ofMinutes(1);

  private final NodeParts node;

  private final DefinitionCalls calls;

  /**
   * Spare ids from a batch that the controllers have set aside, and that no table will get as its
   * present id. A table that a migration creates takes one as its <b>first id</b>: the id that
   * gives its OID, and stays when a load or rewrite replaces the table.
   */
  private final Queue<Integer> reservedIds = new ConcurrentLinkedQueue<>();

  /**
   * The staged commits that are under way on this node, which {@code renewCommitsAndLoads} keeps
   * alive.
   */
  private final Set<GrpcCommit> commits = ConcurrentHashMap.newKeySet();

  /** The same for the loads that stand in for staged commits at older format levels. */
  private final Set<LoadCommit> loads = ConcurrentHashMap.newKeySet();

  GrpcDirectoryChanges(NodeParts node, DirectorySpread spread) {
    this.node = node;

    this.calls = new DefinitionCalls(node, spread);
  }

  @Override
  public void change(TableChange change, Waiter waiter) {
    calls.change(change, Set.of(), OptionalInt.empty(), waiter);
  }

  @Override
  public void changeHeld(TableChange change, Set<Integer> held, int homeVersion, Waiter waiter) {
    calls.change(change, held, OptionalInt.of(homeVersion), waiter);
  }

  @Override
  public boolean isAvailable(Waiter waiter) {
    // The fence check for no tables changes nothing, and so serves as a ping.
    var noTables = CheckFenceRequest.newBuilder().setClusterId(node.cluster().hex()).build();
    return waiter.await(calls.call(DefinitionsGrpc.getCheckFenceMethod(), noTables))
        instanceof Outcome.Done;
  }

  @Override
  public void changeAccess(AccessChange change, Waiter waiter) {
    var request = AccessDirectoryClient.request(Optional.of(node.cluster()), change);
    long version =
        SqlErrors.valueOf(
                waiter.await(calls.call(AccessDirectoryGrpc.getChangeAccessMethod(), request)))
            .getPolicyVersion();
    DirectorySpread spread = calls.spread();
    SqlErrors.throwIfRefused(
        waiter.await(
            spread.awaitHere(() ->
                node.controllers()
                    .newestCopy()
                    .filter(copy -> copy.access().version() >= version)
                    .isPresent())));
    var _ = waiter.await(spread.awaitOthers(spread.version()));
  }

  @Override
  public int reserveTableId(Waiter waiter) {
    if (!FormatFeature.STAGED_COMMITS.isOn(node.formatLevel())) {
      throw FormatChecks.notSupported(
          node.controllers().hasControllers(), "this migration or large transaction");
    }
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
    return FormatFeature.STAGED_COMMITS.isOn(node.formatLevel())
        ? new GrpcCommit(calls, commits, id, waiter)
        : new LoadCommit(calls, loads, waiter);
  }

  @Override
  public void takeOver(String id, Waiter waiter, Runnable applyPatches) {
    new GrpcCommit(calls, commits, id, waiter).takeOver(applyPatches);
  }

  /** Keeps loads and commits alive, and rolls back those of idle connections. Never blocks. */
  void renewCommitsAndLoads() {
    commits.forEach(GrpcCommit::renewOrExpire);
    loads.forEach(LoadCommit::renewOrExpire);
  }

  /** The tables that idle connections keep closed. Never blocks. */
  List<Stall> findIdleLoads() {
    return Stream.concat(
            loads.stream()
                .flatMap(load -> load.closedNames().map(table -> describe(table, load.idleFor()))),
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

  @Override
  public void probe(List<Integer> tableIds, Waiter waiter) {
    calls.probe(tableIds, waiter);
  }
}
