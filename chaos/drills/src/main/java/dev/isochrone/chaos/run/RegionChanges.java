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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Lets regions join a cluster, or return to it after the others have dropped the changes that they
 * lack. In both cases they get copies of all rows. Not thread-safe.
 */
record RegionChanges(
    LocalDeployment deployment,
    Ticker ticker,
    StopSignal stopSignal,
    Consumer<CheckResult> checkResults) {
  private static final Duration START_MAX = Duration.ofMinutes(3);
  private static final Duration ADAPT_MAX = Duration.ofMinutes(3);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
  private static final String CLUSTER = "cluster";
  private static final double ROWS_MIN = 0.9;

  /** Longer than a killed leader needs to be replaced. */
  private static final String SMALL_OUTBOX = "disk: {outbox-age: 20s}\n";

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
    deployment.up(START_MAX, waitedFor -> {});
    return () -> checkAllRows(joined, beginNanos);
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
    limitOutboxes(region);
    check(
        "is given up",
        region,
        ticker.nanos(),
        nodes -> wrongLink(nodes, region, RegionChanges::isGivenUp));
    long beginNanos = ticker.nanos();
    deployment.start(servers);
    check(
        "is back", region, beginNanos, nodes -> wrongLink(nodes, region, link -> !isGivenUp(link)));
    return () -> checkAllRows(region, beginNanos);
  }

  /** Restarts the nodes of the other regions with the limit, unless they have it. */
  private void limitOutboxes(Region away) throws IOException, InterruptedException {
    List<String> changed = new ArrayList<>();
    for (LocalDeployment.Server server : deployment.servers()) {
      Path config = deployment.data(server.name()).resolveSibling("server.yaml");
      if (server.kind() == LocalDeployment.Kind.NODE
          && !server.region().equals(away)
          && !Files.readString(config).contains(SMALL_OUTBOX)) {
        Files.writeString(config, SMALL_OUTBOX, StandardOpenOption.APPEND);
        changed.add(server.name());
      }
    }
    deployment.stop(changed);
    deployment.start(changed);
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
    check(
        "has all rows",
        region,
        beginNanos,
        nodes ->
            missingRows(nodes, region)
                .or(() -> wrongLink(nodes, region, RegionChanges::hasAllRows)));
  }

  /** Waits until the status of the nodes shows no problem. */
  private void check(
      String question,
      Region region,
      long beginNanos,
      Function<List<NodeStatus>, Optional<String>> finder)
      throws IOException {
    TimeLimit deadline = TimeLimit.in(ADAPT_MAX, ticker);
    Optional<String> problem = problem(finder);
    while (problem.isPresent() && !deadline.isExpired() && !stopSignal.isRequested()) {
      try {
        stopSignal.sleep(RETRY_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while " + region + " changed", e);
      }
      problem = problem(finder);
    }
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
    Long own = rows.get(region);
    return own != null && own < most * ROWS_MIN
        ? Optional.of(region + " has " + own + " rows, and others have " + most)
        : Optional.empty();
  }

  private Optional<String> problem(Function<List<NodeStatus>, Optional<String>> finder) {
    try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
      List<NodeStatus> nodes =
          client.status().values().stream()
              .flatMap(outcome -> outcome.fold(List::of, refusal -> List.<NodeStatus>of()).stream())
              .toList();
      return finder.apply(nodes);
    } catch (RefusedException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<String> wrongLink(
      List<NodeStatus> nodes, Region region, Predicate<ReplicaStatus.Link> condition) {
    List<ReplicaStatus.Link> links =
        nodes.stream()
            .flatMap(node -> node.replicas().stream())
            .flatMap(replica -> replica.outbox().links().stream())
            .filter(link -> link.peer().equals(region))
            .toList();
    return links.isEmpty()
        ? Optional.of("no link to " + region)
        : links.stream()
            .filter(condition.negate())
            .findFirst()
            .map(link -> "a link to " + region + " is " + link.state() + ": " + link.why());
  }
}
