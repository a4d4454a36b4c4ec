package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.Iterables;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.diagnosis.Diagnosis;
import dev.isochrone.diagnosis.OpenFailovers;
import dev.isochrone.diagnosis.PendingDepartures;
import dev.isochrone.diagnosis.Problem;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.PendingRemovals;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * After the faults, takes the steps that the product's status names, until all rows are served and
 * all copies are equal.
 */
final class Recovery {
  private static final long ROUND_MILLIS = 1_000;
  private static final long MILLIS_MAX = 90_000;

  /** Longer than elections, splits and moves take, and than a lag that the status tolerates. */
  private static final long UNREPORTED_MILLIS_MAX = 15_000;

  private final World world;
  private final SimulationScheduler scheduler;
  private final Operator operator;
  private final Clients clients;
  private final TransactionClients transactions;
  private final Relocator relocator;

  /** The regions whose failback the status has named. */
  private final Set<Site> failedOver = new LinkedHashSet<>();

  Recovery(
      World world,
      Operator operator,
      Clients clients,
      TransactionClients transactions,
      Relocator relocator) {
    this.relocator = relocator;
    this.transactions = transactions;
    this.world = world;
    this.scheduler = world.scheduler();
    this.operator = operator;
    this.clients = clients;
  }

  void run() {
    awaitLeaders();
    long end = scheduler.millis() + MILLIS_MAX;
    long explainedMillis = scheduler.millis();
    while (true) {
      finishOwnWork();
      List<Problem> problems = status();
      problems.forEach(this::takeStep);
      if (problems.isEmpty() && world.global().openRelocation().isEmpty()) {
        failedOver.forEach(operator::failBack);
        failedOver.clear();
      }
      scheduler.runUntil(scheduler.millis() + ROUND_MILLIS);
      Optional<String> obstacle =
          problems.stream().map(Problem::says).reduce((a, b) -> a + "; " + b);
      if (obstacle.isPresent()) {
        explainedMillis = scheduler.millis();
      }
      obstacle = obstacle.or(this::findUnserved).or(this::findUnsettled);
      if (obstacle.isEmpty()) {
        return;
      } else if (scheduler.millis() > explainedMillis + UNREPORTED_MILLIS_MAX) {
        throw new AssertionError("the status finds no problems, but " + obstacle.get());
      } else if (scheduler.millis() > end) {
        throw new AssertionError("the steps of the status don't help: " + obstacle.get());
      }
    }
  }

  /** Partitions of which most replicas run need neither an operator nor a controller. */
  private void awaitLeaders() {
    // A leader without a majority takes this long to step down.
    scheduler.runUntil(scheduler.millis() + 2 * RaftLog.CONFIG.electionTimeoutMax().toMillis());
    long end = scheduler.millis() + UNREPORTED_MILLIS_MAX;
    for (Site site : world.members()) {
      for (PartitionEntry partition :
          site.directory().layout().map(Layout::partitions).orElse(List.of())) {
        while (site.hasMajority(partition) && site.findLeader(partition.id()).isEmpty()) {
          scheduler.require(
              scheduler.millis() < end,
              () ->
                  "most replicas of " + site + "/" + partition.id() + " run, but it has no leader");
          scheduler.runUntil(scheduler.millis() + ROUND_MILLIS);
        }
      }
    }
  }

  /** An operator needs no status to complete the commands that it has begun. */
  private void finishOwnWork() {
    operator.undrop();
    for (Site site : world.members()) {
      if (world.global().directory().region(site.region()).isEmpty()) {
        bringBack(site);
      }
    }
  }

  /** The problems that {@code isochrone status} reports as failures. */
  private List<Problem> status() {
    Directory directory = world.global().directory();
    SortedMap<NodeId, Outcome<NodeStatus>> answers = new TreeMap<>();
    world
        .survey(operator, directory)
        .forEach(status -> answers.put(status.node(), Outcome.done(status)));
    return Stream.of(
            PendingDepartures.of(directory, this::removalWaitsFor),
            OpenFailovers.of(directory),
            Diagnosis.of(new StatusResponses(directory, answers)))
        .flatMap(List::stream)
        .filter(problem -> problem.kind().isFailure())
        .toList();
  }

  private String removalWaitsFor() {
    return world
        .findLeader()
        .map(
            leader ->
                leader
                    .parts()
                    .remover()
                    .pending(World.CLUSTER)
                    .join()
                    .fold(PendingRemovals::waitsFor, Refusal::message))
        .orElse("a majority of the voting controllers");
  }

  private void takeStep(Problem problem) {
    List<Site> named =
        Stream.of(problem.where().split(" -> "))
            .flatMap(
                name -> world.sites().stream().filter(site -> name.matches(site + "([-/].*)?")))
            .toList();
    if (problem.says().contains("--keep-all")) { // A link that the cut may wait for.
      failedOver.forEach(site -> operator.keepAllIfCutWaitsFor(site, "have not arrived"));
    }
    switch (problem.kind()) {
      case REGION_SILENT -> bringBack(named.get(0));
      case REGION_FAILED_OVER -> {
        if (problem.next().equals(OpenFailovers.nextStepOfCut(named.get(0).region()))) {
          operator.askAboutCut(named.get(0));
        }
        bringBack(named.get(0));
        failedOver.add(named.get(0));
      }
      case NODE_SILENT -> bringBack(named.get(0).node(new NodeId(problem.where())));
      case CONTROLLER_SILENT -> named.get(0).controller().start();
      case LINK_PAUSED -> operator.pauseLink(named.get(0), named.get(1), /* isPaused= */ false);
      case WRITES_REFUSED -> {
        if (problem.next().contains("lost-changes")) {
          operator.acceptLoss(named.get(0));
        }
      }
      default -> {} // Wait.
    }
  }

  private void bringBack(Site site) {
    if (site.isDestroyed()) {
      operator.forget(site, Optional.empty());
    } else {
      site.servers().forEach(Server::start);
    }
  }

  private void bringBack(Node node) {
    if (node.isGone()) {
      node.site().nodes().stream()
          .filter(other -> other.zone().equals(node.zone()))
          .forEach(Node::start);
      operator.replace(node.site(), node.id());
    } else {
      node.start();
    }
  }

  /** Reads every row strongly, and writes one of each partition with the concern all. */
  private Optional<String> findUnserved() {
    Directory directory = world.global().directory();
    SortedMap<String, String> unserved = new TreeMap<>();
    Set<String> written = new TreeSet<>();
    for (Row row : world.history().rows()) {
      RowPlace place = row.place(directory);
      Region home = place.home().region();
      boolean writes =
          row.deletions().findAny().isEmpty()
              && written.add(
                  home
                      + "/"
                      + directory.region(home).orElseThrow().layout().owner(place.slot()).id());
      Consumer<Outcome<?>> onLast =
          outcome ->
              unserved.compute(
                  row.toString(),
                  (name, before) ->
                      outcome instanceof Outcome.Refused<?> refused
                          ? refused.refusal().message()
                          : null);
      unserved.put(row.toString(), "no answer");
      clients.read(
          directory,
          row,
          read -> {
            if (writes && read instanceof Outcome.Done<ReadAnswer> done) {
              clients.replace(directory, row, done.value(), WriteConcern.ALL, onLast::accept);
            } else {
              onLast.accept(read);
            }
          });
    }
    scheduler.runUntil(scheduler.millis() + ROUND_MILLIS);
    return unserved.entrySet().stream()
        .map(row -> row.getKey() + " is not served: " + row.getValue())
        .findFirst();
  }

  private Optional<String> findUnsettled() {
    for (Site site : world.members()) {
      if (!site.directory().moves().isEmpty()) {
        return Optional.of(site + " still moves " + site.directory().moves());
      }
    }
    for (Row row : Iterables.concat(world.history().rows(), transactions.rows())) {
      List<Copy> copies = Copy.all(world, row);
      if (!copies.stream().allMatch(copies.get(0)::matches)) {
        return Optional.of(row + " has different copies: " + copies);
      }
    }
    return transactions
        .findUnfinished()
        .or(relocator::findUnfinished)
        .or(() -> status().stream().map(Problem::says).findFirst());
  }
}
