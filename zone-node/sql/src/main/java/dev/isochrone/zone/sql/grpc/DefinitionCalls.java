package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.ChangeTablesAnswer;
import dev.isochrone.api.internal.v1.ChangeTablesRequest;
import dev.isochrone.api.internal.v1.CheckFenceRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Calls the controllers for DDL, and repeats calls whose answers get lost. Thread-safe.
 *
 * <p>A change of tables has three steps: a <b>probe</b> makes sure that the other regions can take
 * part, the controllers change the directory, and the caller waits until the nodes know the change
 * and its fence has ended. The change names its <b>basis</b>, a digest of the tables for which it
 * was planned, and fails if they have changed.
 *
 * <p>The fence stops writers that still use a table's old definition. So it leaves out new tables,
 * tables without rows, and <b>closed</b> tables, whose partitions already keep all writers out. A
 * <b>held</b> table is closed in this way until the next freeze.
 */
record DefinitionCalls(NodeParts node, DirectorySpread spread) {
  private static final String WITHOUT_CONTROLLERS =
      "this cluster has no controllers; its tables are defined in the cluster file of its nodes";

  /** How long DDL waits for regions that are down or lag. */
  private static final Duration REGIONS_WAIT = Duration.ofSeconds(30);

  /**
   * How long regions have to show that they can take part, before any table is closed or changed.
   */
  static final Duration PROBE_MAX = Duration.ofSeconds(10);

  /**
   * Changes tables in the three steps. If tables are held, the change fails with {@code
   * CONDITION_FAILED} unless the directory still has the home version of these holds.
   *
   * @param held the ids of the held tables
   * @param heldAt the home version of the holds; empty if no table is held
   */
  void change(TableChange change, Set<Integer> held, OptionalInt heldAt, Waiter waiter) {
    probe(change, held, waiter);
    ChangeTablesRequest.Builder request =
        toProto(newId(), change, node.clock().now().next()).toBuilder();
    heldAt.ifPresent(
        version -> request.setBasis(new SqlTables(change.basis().all()).digestAt(version)));
    Waiter toEnd = waiter.uncancellable();
    Outcome<ChangeTablesAnswer> answer =
        insist(DefinitionsGrpc.getChangeMethod(), request.build(), toEnd);
    // After a refusal for an outdated basis, onBasis waits until this node has other tables. A
    // change with held tables skips that wait: it is also refused if only the home version has
    // risen, and the tables then stay the same. Its next attempt closes these tables, and gets the
    // newer directory that way.
    awaitObeyed(
        change,
        SqlErrors.valueOf(held.isEmpty() ? onBasis(change.basis(), toEnd, answer) : answer),
        held,
        toEnd);
  }

  /**
   * Refuses a change whose fence would wait for another region. It asks whether the fence of the
   * present home version has ended in all regions. That starts no new fence, and so disturbs no
   * transaction.
   */
  void probe(TableChange change, Set<Integer> closed, Waiter waiter) {
    probe(fencedTables(change, closed), waiter);
  }

  void probe(List<Integer> tables, Waiter waiter) {
    if (FormatFeature.STAGED_COMMITS.isOn(node.formatLevel()) && !otherHolders(tables).isEmpty()) {
      int homeVersion = node.directory().get().overrides().versions().current();
      SqlErrors.throwIfRefused(
          awaitFence(tables, homeVersion, TimeLimit.in(PROBE_MAX, node.ticker()), waiter)
              .map(why -> Refusal.of(RefusalCode.REGION_BUSY, why.message())));
    }
  }

  /** The regions besides this node's that may hold any of these tables. */
  List<Region> otherHolders(List<Integer> tableIds) {
    Directory directory = node.directory().get();
    List<TableSpec> tables = tableIds.stream().flatMap(id -> directory.table(id).stream()).toList();
    return directory.regions().keySet().stream()
        .filter(region -> !region.equals(node.region().region()))
        .filter(region -> tables.stream().anyMatch(table -> directory.mayHold(table, region)))
        .toList();
  }

  ChangeTablesRequest toProto(String id, TableChange change, HlcTimestamp at) {
    return ChangeTablesRequest.newBuilder()
        .setClusterId(node.cluster().hex())
        .setRequest(id)
        .setHlc(at.packed())
        .setBasis(new SqlTables(change.basis().all()).digest())
        .addAllCreated(Lists.transform(change.created(), TableWire::toProto))
        .addAllChanged(Lists.transform(change.changed(), TableWire::toProto))
        .addAllDropped(Lists.transform(change.dropped(), TableSpec::id))
        .build();
  }

  /** Waits until the nodes know a change, and for the fence of the tables that were not closed. */
  void awaitObeyed(
      TableChange change, ChangeTablesAnswer answer, Set<Integer> closed, Waiter waiter) {
    CompletableFuture<Optional<Refusal>> known = spread.awaitEverywhere(answer.getGlobalVersion());
    Optional<Refusal> open =
        awaitFence(fencedTables(change, closed), answer.getHomeVersion(), regionsWait(), waiter);
    Optional<Refusal> unfenced = waiter.uncancellable().await(known).or(() -> open);
    if (unfenced.isPresent()) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.OUTCOME_UNKNOWN,
              "the tables have changed, but not all servers are known to obey yet: "
                  + unfenced.get().message()));
    }
  }

  /**
   * The ids of the tables that a change must fence: those that it alters, unless they have no rows,
   * are closed, or did not exist before.
   */
  private static List<Integer> fencedTables(TableChange change, Set<Integer> closed) {
    return change.changed().stream()
        .filter(table -> table.attributes().links().kind() != Links.Kind.NO_ROWS)
        .filter(table -> !closed.contains(table.id()) && change.before(table).isPresent())
        .map(TableSpec::id)
        .toList();
  }

  /**
   * Waits for the fence of this home version in these tables. Empty once the fence has ended;
   * otherwise the last refusal.
   */
  private Optional<Refusal> awaitFence(
      List<Integer> tableIds, int homeVersion, TimeLimit limit, Waiter waiter) {
    CheckFenceRequest request =
        CheckFenceRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setHomeVersion(homeVersion)
            .addAllTableId(tableIds)
            .build();
    return request.getTableIdCount() == 0
        ? Optional.empty()
        : waiter
            .repeat(
                limit,
                DefinitionCalls::isWorthRepeating,
                deadline -> call(DefinitionsGrpc.getCheckFenceMethod(), request))
            .fold(done -> Optional.empty(), Optional::of);
  }

  /**
   * Returns the outcome. If that is a refusal for an outdated basis, it first waits until this node
   * has newer tables for the next attempt.
   */
  <A> Outcome<A> onBasis(StoredTables basis, Waiter waiter, Outcome<A> outcome) {
    if (outcome instanceof Outcome.Refused<A> refused
        && refused.refusal().code() == RefusalCode.CONDITION_FAILED) {
      long digest = new SqlTables(basis.all()).digest();
      var _ =
          waiter.await(
              spread.awaitHere(() -> node.directory().get().sqlTables().digest() != digest));
    }
    return outcome;
  }

  /**
   * Repeats a command until its outcome is certain, or the time is over.
   *
   * <p>An attempt whose answer was lost may have taken effect. A later refusal of the passing kind,
   * such as a missing leader, says nothing about that attempt. So if the call ends with such a
   * refusal, the result is the earlier unknown outcome. Any other refusal is final, and is returned
   * as it is.
   */
  <Q, A> Outcome<A> insist(MethodDescriptor<Q, A> method, Q request, Waiter waiter) {
    AtomicReference<Optional<Refusal>> unknown = new AtomicReference<>(Optional.empty());
    Outcome<A> outcome =
        waiter.repeat(
            waiter.deadline(),
            refusal -> {
              unknown.updateAndGet(earlier ->
                  refusal.kind() == RefusalKind.UNKNOWN ? Optional.of(refusal) : earlier);
              return isWorthRepeating(refusal);
            },
            deadline -> call(method, request));
    return outcome instanceof Outcome.Refused<A> refused
            && (Waiter.isTransient(refused.refusal()) || isWorthRepeating(refused.refusal()))
        ? Outcome.refused(Objects.requireNonNull(unknown.get()).orElse(refused.refusal()))
        : outcome;
  }

  /**
   * Whether to send a command again: after a passing refusal or a lost answer. {@code LOCKED} is
   * passing too, but means that another load or commit has to end first, so it goes to the caller.
   */
  static boolean isWorthRepeating(Refusal refusal) {
    return (Waiter.isTransient(refusal) && refusal.code() != RefusalCode.LOCKED)
        || refusal.kind() == RefusalKind.UNKNOWN;
  }

  <Q, A> CompletableFuture<Outcome<A>> call(MethodDescriptor<Q, A> method, Q request) {
    return node.controllers().callLeader(method, request, WITHOUT_CONTROLLERS);
  }

  TimeLimit regionsWait() {
    return TimeLimit.in(REGIONS_WAIT, node.ticker());
  }

  String newId() {
    return "sql-" + Long.toHexString(node.random().getAsLong());
  }
}
