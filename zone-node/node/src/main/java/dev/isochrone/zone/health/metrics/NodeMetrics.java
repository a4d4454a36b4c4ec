package dev.isochrone.zone.health.metrics;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.http.HttpPage;
import dev.isochrone.server.metrics.PrometheusPage;
import dev.isochrone.wire.cluster.BalancerTargets;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.cluster.ReplicaStatus.LinkState;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.stats.RequestKind;
import dev.isochrone.zone.health.stats.RequestOutcome;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/**
 * The metrics of a node. Values are computed when a page is requested, so that requests of clients
 * pay nothing for naming, tagging or lookups. A test checks that the manual lists each metric.
 * Thread-safe: pages are produced one at a time.
 */
public final class NodeMetrics {
  /** The refusals that redirect a client to another server or region. */
  private static final List<RequestOutcome> REDIRECTS =
      Stream.of(RefusalCode.NOT_LEADER, RefusalCode.NOT_HOME, RefusalCode.NOT_RESIDENT)
          .map(RequestOutcome::of)
          .toList();

  private final Supplier<NodeStatus> status;
  private final Supplier<Directory> directory;
  private final NodeStats stats;
  private final Counts counts;
  private final RemoteClockMeters clockMeters;
  private final DirectoryMeters directoryMeters;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Map<MultiGauge, ToDoubleFunction<ReplicaStatus>> gauges = new LinkedHashMap<>();
  private final MultiGauge frontier;
  private final MultiGauge linkState;
  private final Map<MultiGauge, Function<ReplicaStatus.Link, Optional<Double>>> linkGauges =
      new LinkedHashMap<>();

  /** The node's status as of the current page. */
  private NodeStatus nodeStatus;

  /**
   * Counters of other components.
   *
   * @param clockRejections the number of timestamps from other regions that were too far ahead
   * @param conflicts the number of this region's versions with the given conflict state, by
   *     partition; counted while this node leads the partition
   * @param removed the number of expired rows and conflict records that were removed
   */
  public record Counts(
      LongSupplier clockRejections,
      ToLongBiFunction<Integer, ConflictRecord.State> conflicts,
      LongSupplier removed) {}

  /** Creates the metrics of a node, whose current status and directory the suppliers return. */
  public NodeMetrics(
      Supplier<NodeStatus> status, Supplier<Directory> directory, NodeStats stats, Counts counts) {
    this.status = status;
    this.directory = directory;
    this.stats = stats;
    this.counts = counts;
    this.clockMeters = new RemoteClockMeters(registry);
    this.directoryMeters = new DirectoryMeters(registry);
    this.nodeStatus = status.get();
    frontier =
        MultiGauge.builder("isochrone_replication_frontier_seconds")
            .description(
                "The node's clock minus the frontier of the changes received from a region")
            .register(registry);
    linkState =
        MultiGauge.builder("isochrone_link_state")
            .description("1 for the current state of the link, else 0")
            .register(registry);
    registerReplicaGauges();
    registerStorageGauges();
    registerLinkGauges();

    registerFormatLevel();
    registerFailingKeys("region", keys -> keys.ofRegion() ? 1 : 0);
    registerFailingKeys("subjects", NodeStatus.FailingKeys::ofSubjects);
    registerRequestCounters();
    registry
        .getPrometheusRegistry()
        .register(
            new RequestHistogram(
                "isochrone_request_seconds",
                "Time from a client's request to its answer",
                stats.clients()));
  }

  private void registerReplicaGauges() {
    gauge(
        "leads",
        "1 if this replica leads the partition, else 0",
        r -> r.leadership().leads() ? 1 : 0);
    gauge("term", "The Raft term", r -> r.leadership().term());
    gauge("applied_index", "Index of the last applied log entry", r -> r.progress().appliedIndex());
    gauge(
        "stored_index",
        "Index of the last log entry in the store on disk",
        r -> r.progress().storedIndex());
    gauge(
        "standing_still_seconds",
        "For how long this replica, or a responsive follower of it, has applied nothing although log"
            + " entries are available; 0 below 10 s",
        r -> r.progress().longestStill().toMillis() / 1e3);
    gauge(
        "disk_used_ratio",
        "Used fraction of the log's file system",
        r -> r.storage().diskUsedPermille() / 1_000.0);
    gauge(
        "outbox_changes",
        "Changes that at least one peer region has not acknowledged",
        r -> r.outbox().last() - r.outbox().trimmed());
    gauge(
        "changes_lost",
        "1 if this replica leads a partition that lost changes and serves no writes",
        r -> r.leadership().hasLostChanges() ? 1 : 0);
    gauge(
        "live_rows",
        "Rows that are not deleted",
        r -> r.rows().stream().mapToLong(ReplicaStatus.RowCount::live).sum());
    gauge(
        "closed_ts_lag_seconds",
        "The node's clock minus the partition's closed timestamp",
        r -> Math.max(0, nodeStatus.clock().millis() - r.closed().millis()) / 1e3);
  }

  private void registerStorageGauges() {
    gauge("log_bytes", "Size of the log on disk", r -> r.storage().logBytes());
    gauge(
        "checkpoint_index", "Log index of the last checkpoint", r -> r.storage().checkpointIndex());
    gauge(
        "memory_bytes",
        "Memory used by rows and changes that are not in the store on disk yet",
        r -> r.storage().memoryBytes());
    gauge(
        "flush_overdue_seconds",
        "For how long a flush to the store on disk has not ended; 0 below a minute",
        r -> r.storage().overdue().flush().toMillis() / 1e3);
    gauge(
        "checkpoint_overdue_seconds",
        "For how long this replica has failed to make checkpoints",
        r -> r.storage().overdue().checkpoint().toMillis() / 1e3);
    gauge(
        "purge_overdue_seconds",
        "For how long the log has been much larger than purging leaves it",
        r -> r.storage().overdue().purge().toMillis() / 1e3);
    gauge("row_cache_bytes", "Memory used by the row cache", r -> r.rowCache().bytes());
    gauge("queue_commands", "Commands waiting for a log entry", r -> r.queue().commands());
    gauge("queue_bytes", "Size of the commands waiting for a log entry", r -> r.queue().bytes());
    gauge(
        "entries_in_flight",
        "Proposed log entries without a result",
        r -> r.queue().entriesInFlight());
  }

  private void registerLinkGauges() {
    link(
        "replication_lag_seconds",
        "The leader's clock minus the frontier that the other region has acknowledged",
        link -> link.behind().lag().map(lag -> lag.toMillis() / 1e3));
    link(
        "replication_lag_ops",
        "Changes that the other region has not acknowledged",
        link -> value((double) link.behind().rows()));
    link(
        "outbox_bytes",
        "Size of the changes that the other region has not acknowledged",
        link -> value((double) link.behind().bytes()));
    link(
        "rpo_seconds",
        "Time span of the latest writes that the other region would lack if this region were lost now",
        link ->
            value(
                link.behind()
                    .loss()
                    .map(lost -> lost.toMillis() / 1e3)
                    .orElse(Double.POSITIVE_INFINITY)));
    link(
        "wrong_copies",
        "Rows whose copies in the other region were wrong when the leader last compared them",
        link -> link.wrongCopies().map(Integer::doubleValue));
  }

  private static Optional<Double> value(double value) {
    return Optional.of(value);
  }

  private void registerFormatLevel() {
    Gauge.builder("isochrone_format_level", this, page -> page.nodeStatus.around().formatLevel())
        .description("What servers may write; 1 until the upgrade from 0.1.0 is final")
        .register(registry);
  }

  private void registerFailingKeys(String of, ToDoubleFunction<NodeStatus.FailingKeys> count) {
    Gauge.builder(
            "isochrone_wrapping_keys_failing",
            this,
            page -> count.applyAsDouble(page.nodeStatus.around().failingKeys()))
        .description("Wrapping keys that failed at the node's last attempt to unwrap with them")
        .tag("of", of)
        .register(registry);
  }

  private void registerRequestCounters() {
    counter(
        "isochrone_hlc_rejected",
        "Timestamps of other regions that were too far ahead of this node's clock",
        Tags.empty(),
        page -> page.counts.clockRejections().getAsLong());
    counter(
        "isochrone_removed",
        "Expired rows and conflict records that were removed",
        Tags.empty(),
        page -> page.counts.removed().getAsLong());
    counter(
        "isochrone_follower_reads",
        "Eventual reads, served by this node or redirected to another",
        Tags.of("result", "served"),
        page -> page.stats.clients().count(RequestKind.GET_EVENTUAL, RequestOutcome.DONE));
    counter(
        "isochrone_follower_reads",
        "Eventual reads, served by this node or redirected to another",
        Tags.of("result", "redirected"),
        page ->
            REDIRECTS.stream()
                .mapToLong(outcome -> page.stats.clients().count(RequestKind.GET_EVENTUAL, outcome))
                .sum());
    for (RequestKind kind : RequestKind.values()) {
      for (RequestOutcome outcome : RequestOutcome.all()) {
        FunctionCounter.builder(
                "isochrone_requests", this, page -> page.stats.clients().count(kind, outcome))
            .description("Completed requests of clients")
            .tags("kind", kind.label(), "outcome", outcome.label())
            .register(registry);
      }
      FunctionCounter.builder(
              "isochrone_forwarded_requests", this, page -> page.stats.gateways().count(kind))
          .description("Completed requests that other nodes forwarded to this one")
          .tags("kind", kind.label())
          .register(registry);
    }
  }

  private void counter(String name, String help, Tags tags, ToDoubleFunction<NodeMetrics> value) {
    FunctionCounter.builder(name, this, value).description(help).tags(tags).register(registry);
  }

  /** The registry behind the page; the process may add meters. */
  public PrometheusMeterRegistry registry() {
    return registry;
  }

  /**
   * {@code /metrics}. Partitions and peer regions come and go, so each page registers their
   * counters again, which keeps the existing ones, and replaces the rows of the gauges. In the
   * meters' functions, {@code page} is this object.
   */
  public synchronized HttpPage.Content metrics() {
    nodeStatus = status.get();
    nodeStatus.replicas().forEach(replica -> registerCacheCounters(replica.partition()));
    nodeStatus.replicas().forEach(replica -> registerConflicts(replica.partition()));
    registerResidency();
    registerTraffic();
    clockMeters.update(nodeStatus);
    directoryMeters.update(directory.get(), nodeStatus.region());
    gauges.forEach((gauge, value) ->
        gauge.register(
            nodeStatus.replicas().stream()
                .map(replica -> MultiGauge.Row.of(tags(replica), value.applyAsDouble(replica)))
                .toList(),
            /* overwrite= */ true));
    frontier.register(
        nodeStatus.replicas().stream().flatMap(this::frontiers).toList(), /* overwrite= */ true);
    linkState.register(
        nodeStatus.replicas().stream().flatMap(this::linkStates).toList(), /* overwrite= */ true);
    linkGauges.forEach((gauge, value) ->
        gauge.register(
            nodeStatus.replicas().stream().flatMap(replica -> linkValues(replica, value)).toList(),
            /* overwrite= */ true));
    return PrometheusPage.of(registry);
  }

  /**
   * {@code /readyz}: ready if this node knows the leader of each of its partitions, and its clock
   * is not stalled where it leads. A node is not ready for some seconds after its start.
   */
  public HttpPage.Content ready() {
    List<Integer> leaderless =
        status.get().replicas().stream()
            .filter(
                replica -> !replica.leadership().leads() && replica.leadership().leader().isEmpty())
            .map(ReplicaStatus::partition)
            .toList();
    if (!leaderless.isEmpty()) {
      return HttpPage.Content.unavailable("no known leader for partitions " + leaderless);
    }
    return status.get().replicas().stream()
        .flatMap(replica -> replica.leadership().writesRefused().stream())
        .filter(refusal -> refusal.code() == RefusalCode.CLOCK_STALLED)
        .findAny()
        .map(refusal -> HttpPage.Content.unavailable(refusal.message()))
        .orElseGet(() -> HttpPage.Content.ok("ready"));
  }

  /**
   * {@code /balancer}: like {@link #ready}, but 503 from the time when the node's last partitions
   * begin to move away.
   */
  public HttpPage.Content balancer(NodeId self) {
    boolean staysInUse =
        directory.get().regions().values().stream()
            .anyMatch(region -> BalancerTargets.contains(region, self));
    return staysInUse
        ? ready()
        : HttpPage.Content.unavailable("drained: no partition stays on this node");
  }

  private Stream<MultiGauge.Row<?>> frontiers(ReplicaStatus replica) {
    return replica.arrived().stream()
        .map(arrived ->
            MultiGauge.Row.of(
                tags(replica)
                    .and("src", arrived.region().name())
                    .and("src_partition", Integer.toString(arrived.origin().partition()))
                    .and("dst", nodeStatus.region().name()),
                arrived.lag().toMillis() / 1e3));
  }

  private Stream<MultiGauge.Row<?>> linkStates(ReplicaStatus replica) {
    return replica.outbox().links().stream()
        .flatMap(link ->
            Arrays.stream(LinkState.values())
                .map(state ->
                    MultiGauge.Row.of(
                        tags(replica, link).and("state", state.name().toLowerCase(Locale.ROOT)),
                        link.state() == state ? 1 : 0)));
  }

  private Stream<MultiGauge.Row<?>> linkValues(
      ReplicaStatus replica, Function<ReplicaStatus.Link, Optional<Double>> value) {
    return replica.outbox().links().stream()
        .flatMap(link ->
            value.apply(link).stream()
                .map(number -> MultiGauge.Row.of(tags(replica, link), number)));
  }

  /** Counts what residency rules withheld, by links and by refused requests. */
  private void registerResidency() {
    Stream<Region> peers =
        nodeStatus.replicas().stream()
            .flatMap(replica -> replica.outbox().links().stream())
            .map(ReplicaStatus.Link::peer);
    String help =
        "Changes and requests withheld from a region by residency rules or the number of copies";
    peers
        .distinct()
        .forEach(peer ->
            counter(
                "isochrone_residency_denied",
                help,
                Tags.of("path", "replication", "dst", peer.name()),
                page -> page.heldBack(peer)));
    counter(
        "isochrone_residency_denied",
        help,
        Tags.of("path", "request", "dst", nodeStatus.region().name()),
        page ->
            Arrays.stream(RequestKind.values())
                .mapToLong(kind ->
                    page.stats.clients().count(kind, RequestOutcome.of(RefusalCode.NOT_RESIDENT)))
                .sum());
  }

  private void registerConflicts(int partition) {
    for (ConflictRecord.State state :
        List.of(ConflictRecord.State.RECORDED, ConflictRecord.State.WITHDRAWN)) {
      counter(
          "isochrone_conflicts",
          "Writes of this region that lost against a concurrent write, and losses that were withdrawn",
          Tags.of(
              "partition",
              Integer.toString(partition),
              "verdict",
              state.name().toLowerCase(Locale.ROOT)),
          page -> page.counts.conflicts().applyAsLong(partition, state));
    }
  }

  /** Counts the bytes sent by links, before and after compression. */
  private void registerTraffic() {
    for (Region peer : stats.links().regions()) {
      String help = "Bytes of changes sent to a region";
      Tags ends = Tags.of("src", nodeStatus.region().name(), "dst", peer.name());
      counter(
          "isochrone_link_bytes",
          help,
          ends.and("form", "raw"),
          page -> page.stats.links().rawBytes(peer));
      counter(
          "isochrone_link_bytes",
          help,
          ends.and("form", "wire"),
          page -> page.stats.links().wireBytes(peer));
    }
  }

  private double heldBack(Region peer) {
    return nodeStatus.replicas().stream()
        .flatMap(replica -> replica.outbox().links().stream())
        .filter(link -> link.peer().equals(peer))
        .mapToLong(ReplicaStatus.Link::heldBack)
        .sum();
  }

  private void link(
      String name, String help, Function<ReplicaStatus.Link, Optional<Double>> value) {
    linkGauges.put(
        MultiGauge.builder("isochrone_" + name).description(help).register(registry), value);
  }

  private void gauge(String name, String help, ToDoubleFunction<ReplicaStatus> value) {
    gauges.put(MultiGauge.builder("isochrone_" + name).description(help).register(registry), value);
  }

  /** Registers the counters of a replica; existing ones are kept. */
  private void registerCacheCounters(int partition) {
    counter(
        "isochrone_row_cache_hits",
        "Reads answered by the row cache",
        tags(partition),
        page -> page.ofCache(partition, ReplicaStatus.RowCache::hits));
    counter(
        "isochrone_row_cache_misses",
        "Reads that needed the store on disk",
        tags(partition),
        page -> page.ofCache(partition, ReplicaStatus.RowCache::misses));
  }

  private double ofCache(int partition, ToDoubleFunction<ReplicaStatus.RowCache> value) {
    return nodeStatus.replicas().stream()
        .filter(replica -> replica.partition() == partition)
        .map(ReplicaStatus::rowCache)
        .mapToDouble(value)
        .sum();
  }

  private Tags tags(ReplicaStatus replica, ReplicaStatus.Link link) {
    return tags(replica).and("src", nodeStatus.region().name()).and("dst", link.peer().name());
  }

  private static Tags tags(ReplicaStatus replica) {
    return tags(replica.partition());
  }

  private static Tags tags(int partition) {
    return Tags.of("partition", Integer.toString(partition));
  }
}
