package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends one request at a time. A client with a session repeats a write with unknown outcome under
 * the same sequence number.
 */
final class SimulatedClient {
  private static final long THINK_MAX_MILLIS = 250;
  private static final long TIMEOUT_MILLIS = 2_500;
  private static final int ATTEMPTS_MAX = 3;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final SimulatedClients clients;
  private final SimulatedRegion home;
  private final long session;
  private HlcTimestamp opened = HlcTimestamp.MIN;
  private long sequence;

  /** The number of the current request; answers to earlier ones are ignored. */
  private int currentRequest;

  /**
   * Creates a client in a region.
   *
   * @param session the session id; 0 for a client without a session
   */
  SimulatedClient(
      SimulatedCluster cluster, SimulatedClients clients, SimulatedRegion home, long session) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.clients = clients;
    this.home = home;
    this.session = session;
  }

  /** Sends the next request after a random pause. */
  void sendNext() {
    int requestNumber = ++currentRequest;
    scheduler.after(
        scheduler.between(1, THINK_MAX_MILLIS),
        () -> {
          if (clients.isOpen() && requestNumber == currentRequest) {
            send();
          }
        });
  }

  private void send() {
    SimulatedRegion chosen =
        scheduler.chance(80)
            ? home
            : cluster.regions().get(scheduler.random().nextInt(cluster.regionCount()));
    // Some clients have an old directory, and stay with a removed region as long as it runs.
    SimulatedRegion heir = cluster.region(cluster.directory().home(chosen.origin()));
    SimulatedRegion target =
        heir != chosen && chosen.isOn() && scheduler.chance(50) ? chosen : heir;
    if (!target.isOn()) {
      sendNext();
      return;
    }
    if (scheduler.chance(30)) {
      read(
          target,
          scheduler.chance(50) ? clients.randomHomedKey(target) : clients.randomMultiMasterKey());
      return;
    }
    Operation operation = clients.newOperation(target);
    sequence++;
    attempt(operation, target, 1);
  }

  private void attempt(Operation operation, SimulatedRegion target, int number) {
    int requestNumber = ++currentRequest;
    SimulatedReplica simulatedReplica = selectReplica(target, operation.request().keys().get(0));
    if (!isLost()) {
      scheduler.after(
          delay(target), () -> executeWrite(operation, simulatedReplica, target, number));
    }
    scheduler.after(
        TIMEOUT_MILLIS,
        () -> {
          if (requestNumber == currentRequest) {
            onTimeout(operation, target, number);
          }
        });
  }

  private void onTimeout(Operation operation, SimulatedRegion target, int number) {
    if (session != 0 && number < ATTEMPTS_MAX) {
      scheduler.trace(operation + " repeated");
      scheduler.count("repeated");
      attempt(operation, target, number + 1);
    } else {
      complete(operation, Operation.Verdict.UNKNOWN, Optional.empty());
    }
  }

  private void executeWrite(
      Operation operation, SimulatedReplica simulatedReplica, SimulatedRegion target, int number) {
    if (!simulatedReplica.isUp()) {
      if (scheduler.chance(50)) {
        Refusal unreachable = Refusal.of(RefusalCode.HOME_UNREACHABLE, "the node is down");
        scheduler.after(
            delay(target), () -> onResponse(operation, Outcome.refused(unreachable), number));
      }
      return;
    }
    if (!isServed(simulatedReplica.node(), operation.request().keys().get(0))
        || mayLackOutbox(simulatedReplica)) {
      Refusal moved = Refusal.of(RefusalCode.RULE_CHANGED, "the row has another home");
      scheduler.after(delay(target), () -> onResponse(operation, Outcome.refused(moved), number));
      return;
    }
    if (opened.equals(HlcTimestamp.MIN)) {
      opened = simulatedReplica.node().clock().now();
    }
    int incarnation = simulatedReplica.node().incarnation();
    clients.onRequestSent();
    CompletableFuture<?> _ =
        simulatedReplica
            .replica()
            .write(command(operation, target), TimeLimit.in(REQUEST_TIMEOUT, scheduler::nanos))
            .whenComplete((outcome, failure) -> {
              clients.onRequestDone();
              if (failure != null) {
                scheduler.fail("a write failed", failure);
              } else if (simulatedReplica.node().isRunning(incarnation) && !isLost()) {
                scheduler.after(delay(target), () -> onResponse(operation, outcome, number));
              }
            });
  }

  /** Returns whether the node's gateway would pass a request on, by the directory that it has. */
  private boolean isServed(SimulatedNode node, StoredKey key) {
    Origin self = node.region().origin();
    return node.directory()
        .home(Tables.isHomed(key.tableId()) ? clients.firstHome(key) : self)
        .equals(self);
  }

  /** The checkers see writes in the outbox, which a log does not keep without peers. */
  private boolean mayLackOutbox(SimulatedReplica simulatedReplica) {
    Set<Origin> known = simulatedReplica.replica().metadata().parts().peers().keySet();
    return cluster.directory().peersOf(simulatedReplica.node().region()).stream()
        .noneMatch(peer -> known.isEmpty() || known.contains(peer.origin()));
  }

  /** One table moves like those with a region column, the other one by a rewritten rule. */
  private int homeEpoch(StoredKey key, SimulatedRegion target) {
    return key.tableId() == Tables.BOUND && !clients.firstHome(key).equals(target.origin()) ? 2 : 1;
  }

  private void onResponse(Operation operation, Outcome<Version> outcome, int number) {
    if (!operation.hasVerdict(Operation.Verdict.OPEN)) {
      return;
    }
    if (outcome instanceof Outcome.Done<Version> done) {
      complete(operation, Operation.Verdict.DONE, Optional.of(done.value()));
      return;
    }
    Refusal refusal = ((Outcome.Refused<Version>) outcome).refusal();
    scheduler.trace(operation + " " + refusal.code());
    scheduler.count(refusal.code().name());
    refusal
        .current()
        .flatMap(Refusal.CurrentRow::version)
        .ifPresent(version -> clients.addKnownVersion(operation.request().keys().get(0), version));
    boolean mayHaveTakenEffect = number > 1 || refusal.code() == RefusalCode.OUTCOME_UNKNOWN;
    if (!mayHaveTakenEffect || (session != 0 && refusal.code() == RefusalCode.CONDITION_FAILED)) {
      complete(operation, Operation.Verdict.REFUSED, Optional.empty());
    } else if (session == 0) {
      complete(operation, Operation.Verdict.UNKNOWN, Optional.empty());
    } // Otherwise the client waits for the timeout and repeats the write in its session.
  }

  private void complete(Operation operation, Operation.Verdict verdict, Optional<Version> version) {
    if (operation.complete(verdict, version.orElse(null), scheduler.millis())) {
      scheduler.trace(operation.toString());
      if (operation.request().isHomed()) {
        version.ifPresent(newVersion ->
            operation.request().keys().forEach(key -> clients.addKnownVersion(key, newVersion)));
      }
      sendNext();
    }
  }

  private void read(SimulatedRegion target, StoredKey key) {
    SimulatedReplica simulatedReplica = selectReplica(target, key);
    int requestNumber = ++currentRequest;
    long began = scheduler.millis();
    Runnable end =
        () -> {
          if (requestNumber == currentRequest) {
            sendNext();
          }
        };
    scheduler.after(delay(target), () -> executeRead(simulatedReplica, key, began, end));
    scheduler.after(TIMEOUT_MILLIS, end);
  }

  private void executeRead(
      SimulatedReplica simulatedReplica, StoredKey key, long began, Runnable end) {
    if (!simulatedReplica.isUp()) {
      return;
    }
    if (!isServed(simulatedReplica.node(), key)) {
      scheduler.after(1, end);
      return;
    }
    if (!Tables.isHomed(key.tableId())) {
      readSiblings(simulatedReplica, key);
      scheduler.after(1, end);
      return;
    }
    int incarnation = simulatedReplica.node().incarnation();
    CompletableFuture<?> _ =
        simulatedReplica
            .replica()
            .confirmLeadership(Consistency.STRONG)
            .whenComplete((refusal, failure) -> {
              if (failure != null) {
                scheduler.fail("a read failed", failure);
              } else if (refusal.isEmpty() && simulatedReplica.node().isRunning(incarnation)) {
                // A lost region that still runs can't know of its heir's writes.
                if (!cluster.directory().isLost(simulatedReplica.node().region().origin())) {
                  clients.addRead(
                      new SimulatedClients.StrongRead(
                          key, newest(simulatedReplica, key), began, scheduler.millis()));
                }
                scheduler.after(1, end);
              }
            });
  }

  /** Any replica may answer. */
  private void readSiblings(SimulatedReplica simulatedReplica, StoredKey key) {
    Outcome<Optional<SiblingSet>> row = simulatedReplica.replica().records().siblings(key);
    if (row instanceof Outcome.Done<Optional<SiblingSet>> done) {
      done.value().ifPresent(siblings -> clients.addKnownContext(key, siblings.context()));
      if (done.value().isPresent() && !done.value().get().isSingle()) {
        scheduler.count("siblings");
      }
    } else {
      scheduler.fail(simulatedReplica + " can't read a row", null);
    }
  }

  private Optional<Version> newest(SimulatedReplica simulatedReplica, StoredKey key) {
    Outcome<Optional<RowVersion>> row = simulatedReplica.replica().records().row(key);
    if (row instanceof Outcome.Done<Optional<RowVersion>> done) {
      done.value().ifPresent(version -> clients.addKnownVersion(key, version.version()));
      return done.value().map(RowVersion::version);
    }
    scheduler.fail(simulatedReplica + " can't read a row", null);
    return Optional.empty();
  }

  /**
   * Returns the leader in most cases; sometimes any replica, because clients may have outdated
   * routing information.
   */
  private SimulatedReplica selectReplica(SimulatedRegion target, StoredKey key) {
    SimulatedPartition partition = target.partition(key.slot().orElseThrow());
    Optional<SimulatedReplica> leader =
        scheduler.chance(85) ? partition.leader() : Optional.empty();
    return leader.orElseGet(
        () -> partition.replicas().get(scheduler.random().nextInt(partition.replicas().size())));
  }

  private long delay(SimulatedRegion target) {
    return target == home ? scheduler.between(1, 10) : scheduler.between(20, 150);
  }

  private boolean isLost() {
    return scheduler.chance(1);
  }

  private RowCommand.Write command(Operation operation, SimulatedRegion target) {
    Operation.Request request = operation.request();
    List<Mutation> mutations = new ArrayList<>();
    for (StoredKey key : request.keys()) {
      mutations.add(
          new Mutation(
              key,
              request.document(),
              mutations.isEmpty() ? request.condition() : Condition.None.NONE,
              new Mutation.RoutedBy(1, request.isHomed() ? homeEpoch(key, target) : 0, 0),
              new RowVersion.WrittenBy(1, 1),
              request.isHomed()
                  ? Optional.empty()
                  : cluster.mutationPoints().context(request, cluster.invariantChecker())));
    }
    return session == 0
        ? new RowCommand.Write(Optional.empty(), mutations)
        : new RowCommand.Write(
            Optional.of(new SessionSequence(session, opened, sequence, sequence)), mutations);
  }
}
