package dev.isochrone.chaos.run;

import static dev.isochrone.chaos.result.CheckResult.CLUSTER;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.RemovalPreview;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The faults of a drill that concern whole regions. A new region joins, or a region returns after
 * the others have <b>given it up</b>: they have dropped the changes that it lacks from their
 * outboxes. In both cases the region must get a copy of all rows. A region can also be removed, as
 * an operator does it. Not thread-safe.
 *
 * <p>Each fault returns a {@code FaultRemoval}, which the drill runs when the fault's time is over.
 * Here it undoes nothing, but waits for the change to end, and checks the result.
 *
 * @param workloads learn which writes the preview of a removal named as possibly lost
 * @param stepKills kills servers at the steps of a protocol, on other threads, if the drill has
 *     that fault
 */
record RegionChanges(
    DrillRun.Params params,
    ClusterObserver observer,
    WorkloadGroup workloads,
    StepKills stepKills,
    Consumer<CheckResult> checkResults) {
  private static final Duration START_MAX = Duration.ofMinutes(3);
  private static final Duration ADAPT_MAX = Duration.ofMinutes(3);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final Duration STATUS_MAX = Duration.ofSeconds(2);

  /** The share of the fullest region's rows that a region must have after its copy. */
  private static final double ROWS_MIN = 0.9;

  /** The controllers may have to elect a leader first, or to start again. */
  private static final Duration REMOVAL_BEGIN_MAX = Duration.ofMinutes(2);

  /**
   * How long to wait for the row counts. The links already say that all rows have arrived, so only
   * the latest writes may be missing.
   */
  private static final Duration ROWS_MAX = Duration.ofSeconds(15);

  /**
   * Adds a region.
   *
   * @return waits until it has copies of all rows, and checks that
   */
  Nemesis.FaultRemoval join(Region like) throws IOException, InterruptedException {
    Region joined = new Region(like + "-2");
    List<Zone> zones =
        params.deployment().file().part(like).nodes().values().stream()
            .map(node -> new Zone(node.zone()))
            .distinct()
            .toList();
    long beginNanos = params.ticker().nanos();
    params.deployment().addRegion(joined, zones);
    startServers();
    return () -> checkAllRows(joined, beginNanos);
  }

  /** Repeats {@code local up} if it fails while the drill kills a server. */
  private void startServers() throws IOException, InterruptedException {
    while (true) {
      int kills = stepKills.count();
      stepKills.awaitRestarts();
      try {
        params.deployment().up(START_MAX, waitedFor -> {});
        return;
      } catch (IOException e) {
        if (stepKills.count() == kills) {
          throw e;
        }
      }
    }
  }

  /**
   * Kills a region until the others keep no more changes for it. Returns when it runs again and its
   * copy has begun.
   *
   * @return checks that it gets copies of all rows
   */
  Nemesis.FaultRemoval outlast(Region region, SortedSet<String> servers)
      throws IOException, InterruptedException {
    params.deployment().kill(servers);
    SmallOutboxes.limitOthers(params.deployment(), region);
    checkChange(
        "is given up",
        region,
        params.ticker().nanos(),
        awaitLinks(region, RegionChanges::isGivenUp));
    long beginNanos = params.ticker().nanos();
    params.deployment().start(servers);
    checkChange("is back", region, beginNanos, awaitLinks(region, link -> !isGivenUp(link)));
    return () -> checkAllRows(region, beginNanos);
  }

  /**
   * Begins a removal.
   *
   * @return waits for its end, and stops the region's servers for good
   */
  Nemesis.FaultRemoval remove(RemovalOrder order) throws IOException, InterruptedException {
    try (IsochroneClient client =
        IsochroneClient.connect(
            params.deployment().clientConfig().withTimeout(REMOVAL_BEGIN_MAX))) {
      RegionEntry region = client.directory().region(order.region()).orElseThrow();
      Map<TableName, HlcTimestamp> lostAfter = new TreeMap<>();
      // If a kill hides the answer, the client repeats the order. The region may be removed by
      // then, so that only the dry run names the lost writes.
      for (RemovalPreview preview :
          List.of(client.removals().preview(order), client.removals().begin(order))) {
        for (RemovalPreview.TableChange table : preview.tables()) {
          table
              .lostAfter()
              .ifPresent(time -> lostAfter.merge(table.table(), time, HlcTimestamp::max));
        }
      }
      workloads.onRemoved(region, lostAfter);
    } catch (RefusedException e) {
      throw new IOException(order.region() + " could not be removed: " + e.getMessage(), e);
    }
    return () -> checkRemoved(order.region());
  }

  private void checkRemoved(Region region) throws IOException, InterruptedException {
    Optional<String> problem = Optional.empty();
    try (IsochroneClient client = IsochroneClient.connect(params.deployment().clientConfig())) {
      // Nodes that were killed are awaited in the healing phase.
      SortedSet<NodeId> _ = client.removals().await(region, ADAPT_MAX, waitsFor -> {});
      params.deployment().dropRemovedRegions();
      observer.refresh();
    } catch (RefusedException e) {
      problem = Optional.of(e.refusal().message());
    }
    check("region is removed", region, Figures.NONE, problem);
  }

  private static boolean isGivenUp(ReplicaStatus.Link link) {
    return link.why().contains("too many changes");
  }

  private static boolean hasAllRows(ReplicaStatus.Link link) {
    return link.state() == ReplicaStatus.LinkState.STREAMING
        && !link.why().contains("copy")
        && link.behind().lag().isPresent();
  }

  private void checkAllRows(Region region, long beginNanos) throws InterruptedException {
    Optional<String> problem = awaitLinks(region, RegionChanges::hasAllRows);
    if (problem.isEmpty()) {
      problem = await(ROWS_MAX, nodes -> missingRows(nodes, region));
    }
    checkChange("has all rows", region, beginNanos, problem);
  }

  private Optional<String> awaitLinks(Region region, Predicate<ReplicaStatus.Link> condition)
      throws InterruptedException {
    return await(ADAPT_MAX, nodes -> wrongLink(nodes, region, condition));
  }

  /** Waits until the status of the nodes shows no problem. Returns the one that remains. */
  private Optional<String> await(
      Duration timeout, Function<List<NodeStatus>, Optional<String>> finder)
      throws InterruptedException {
    return params
        .stopSignal()
        .await(params.deadline(timeout), RETRY_INTERVAL, () -> finder.apply(status()));
  }

  private List<NodeStatus> status() throws RefusedException {
    try (IsochroneClient client =
        IsochroneClient.connect(params.deployment().clientConfig().withTimeout(STATUS_MAX))) {
      return ClusterObserver.answers(client.status());
    }
  }

  private void check(String question, Region region, Figures figures, Optional<String> problem) {
    Verdict verdict = Verdict.of(Violation.UNAVAILABLE, region.name(), problem, figures);
    checkResults.accept(new CheckResult(CLUSTER, question, verdict));
  }

  private void checkChange(
      String question, Region region, long beginNanos, Optional<String> problem) {
    check(question, region, params.millisSince("change_ms", beginNanos), problem);
  }

  /**
   * Reports a region that has clearly fewer rows than the fullest one. Clients write meanwhile, so
   * a small difference is allowed.
   */
  private static Optional<String> missingRows(List<NodeStatus> nodes, Region region) {
    SortedMap<Region, Long> rows = new TreeMap<>();
    for (NodeStatus node : nodes) {
      node.replicas().stream()
          .filter(replica -> replica.leadership().leads())
          .flatMap(replica -> replica.rows().stream())
          .forEach(count -> rows.merge(node.region(), count.live(), Long::sum));
    }
    long most = rows.values().stream().mapToLong(Long::longValue).max().orElse(0);
    long own = rows.getOrDefault(region, 0L);
    return own < most * ROWS_MIN
        ? Optional.of(region + " has " + own + " rows, and others have " + most)
        : Optional.empty();
  }

  /**
   * Describes a link to the region that does not meet the condition, or is missing. Every partition
   * of the other regions must have such a link; a partition without a leader has none.
   */
  private Optional<String> wrongLink(
      List<NodeStatus> nodes, Region region, Predicate<ReplicaStatus.Link> condition) {
    SortedSet<String> unlinked = new TreeSet<>();
    // Partition 0 is expected even of a region none of whose nodes answers.
    params.deployment().nodes().stream()
        .filter(server -> !server.region().equals(region))
        .forEach(server -> unlinked.add(server.region() + "/0"));
    Set<String> linked = new HashSet<>();
    for (NodeStatus node : nodes) {
      for (ReplicaStatus replica : node.replicas()) {
        String partition = node.region() + "/" + replica.partition();
        if (!node.region().equals(region)) {
          unlinked.add(partition);
        }
        for (ReplicaStatus.Link link : replica.outbox().links()) {
          if (link.peer().equals(region)) {
            if (!condition.test(link)) {
              return Optional.of("a link to " + region + " is " + link.state() + ": " + link.why());
            }
            linked.add(partition);
          }
        }
      }
    }
    unlinked.removeAll(linked);
    return unlinked.isEmpty()
        ? Optional.empty()
        : Optional.of("partitions " + unlinked + " have no link to " + region);
  }
}
