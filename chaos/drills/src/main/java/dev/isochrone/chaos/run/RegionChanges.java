package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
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
 * Lets regions join a cluster, or return to it after the others have dropped the changes that they
 * lack. In both cases they get copies of all rows. Not thread-safe.
 */
record RegionChanges(
    LocalDeployment deployment,
    StepKills stepKills,
    Ticker ticker,
    StopSignal stopSignal,
    Consumer<CheckResult> checkResults) {
  private static final Duration START_MAX = Duration.ofMinutes(3);
  private static final Duration ADAPT_MAX = Duration.ofMinutes(3);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final Duration STATUS_MAX = Duration.ofSeconds(2);
  private static final String CLUSTER = "cluster";
  private static final double ROWS_MIN = 0.9;

  /** The links say that all rows have arrived, so only the latest writes may be missing. */
  private static final Duration ROWS_MAX = Duration.ofSeconds(15);

  /**
   * Adds a region.
   *
   * @return waits until it has copies of all rows, and checks that
   */
  Nemesis.FaultRemoval join(Region like) throws IOException, InterruptedException {
    Region joined = new Region(like + "-2");
    List<Zone> zones =
        Optional.ofNullable(deployment.file().regions().get(like.name())).stream()
            .flatMap(part -> part.nodes().values().stream())
            .map(node -> new Zone(node.zone()))
            .distinct()
            .toList();
    long beginNanos = ticker.nanos();
    deployment.addRegion(joined, zones);
    startServers();
    return () -> checkAllRows(joined, beginNanos);
  }

  /** Repeats {@code local up} if it fails while the drill kills a server. */
  private void startServers() throws IOException, InterruptedException {
    while (true) {
      int kills = stepKills.count();
      stepKills.awaitRestarts();
      try {
        deployment.up(START_MAX, waitedFor -> {});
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
    deployment.kill(servers);
    SmallOutboxes.limitOthers(deployment, region);
    check("is given up", region, ticker.nanos(), awaitLinks(region, RegionChanges::isGivenUp));
    long beginNanos = ticker.nanos();
    deployment.start(servers);
    check("is back", region, beginNanos, awaitLinks(region, link -> !isGivenUp(link)));
    return () -> checkAllRows(region, beginNanos);
  }

  private static boolean isGivenUp(ReplicaStatus.Link link) {
    return link.why().contains("too many changes");
  }

  private static boolean hasAllRows(ReplicaStatus.Link link) {
    return link.state() == ReplicaStatus.LinkState.STREAMING
        && !link.why().contains("copy")
        && link.behind().lag().isPresent();
  }

  private void checkAllRows(Region region, long beginNanos) throws IOException {
    Optional<String> problem = awaitLinks(region, RegionChanges::hasAllRows);
    if (problem.isEmpty()) {
      problem = await(ROWS_MAX, nodes -> missingRows(nodes, region));
    }
    check("has all rows", region, beginNanos, problem);
  }

  private Optional<String> awaitLinks(Region region, Predicate<ReplicaStatus.Link> condition)
      throws IOException {
    return await(ADAPT_MAX, nodes -> wrongLink(nodes, region, condition));
  }

  /** Waits until the status of the nodes shows no problem. Returns the one that remains. */
  private Optional<String> await(
      Duration timeout, Function<List<NodeStatus>, Optional<String>> finder) throws IOException {
    TimeLimit deadline = TimeLimit.in(timeout, ticker);
    Optional<String> problem = problem(finder);
    while (problem.isPresent() && !deadline.isExpired() && !stopSignal.isRequested()) {
      try {
        stopSignal.sleep(RETRY_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while the regions changed", e);
      }
      problem = problem(finder);
    }
    return problem;
  }

  private void check(String question, Region region, long beginNanos, Optional<String> problem) {
    Figures figures =
        Figures.NONE.with("change_ms", Duration.ofNanos(ticker.nanos() - beginNanos).toMillis());
    checkResults.accept(
        new CheckResult(
            CLUSTER,
            question,
            problem.isEmpty()
                ? new Verdict.Passed(figures)
                : new Verdict.Failed(
                    List.of(
                        new Finding(
                            Violation.UNAVAILABLE, region.name(), problem.get(), List.of())),
                    figures)));
  }

  /** Clients write meanwhile, so a region may have a few rows less than another. */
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

  private Optional<String> problem(Function<List<NodeStatus>, Optional<String>> finder) {
    try (IsochroneClient client =
        IsochroneClient.connect(deployment.clientConfig().withTimeout(STATUS_MAX))) {
      List<NodeStatus> nodes =
          client.status().values().stream()
              .flatMap(outcome -> outcome.fold(List::of, refusal -> List.<NodeStatus>of()).stream())
              .toList();
      return finder.apply(nodes);
    } catch (RefusedException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Every partition of the other regions must have a link; one without a leader has none. */
  private Optional<String> wrongLink(
      List<NodeStatus> nodes, Region region, Predicate<ReplicaStatus.Link> condition) {
    SortedSet<String> unlinked = new TreeSet<>();
    deployment.servers().stream()
        .filter(server -> server.kind() == LocalDeployment.Kind.NODE)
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
