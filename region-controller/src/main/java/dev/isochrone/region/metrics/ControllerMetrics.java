package dev.isochrone.region.metrics;

import dev.isochrone.region.metrics.ControllerStatus.Vote;
import dev.isochrone.server.http.HttpPage;
import dev.isochrone.server.metrics.PrometheusPage;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of a controller. Values are read when the page is rendered. A test checks that the
 * manual lists each metric. Thread-safe: rendering is synchronized.
 */
public final class ControllerMetrics {
  private final Supplier<ControllerStatus> status;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Map<MultiGauge, ToDoubleFunction<Vote>> gauges = new LinkedHashMap<>();
  private final MultiGauge advisedNodes =
      MultiGauge.builder("isochrone_controller_advised_nodes")
          .description("The nodes that a zone needs")
          .register(registry);

  /**
   * Creates the metrics.
   *
   * @param status returns the current status
   */
  public ControllerMetrics(Supplier<ControllerStatus> status) {
    this.status = status;
    registerVoteGauge(
        "leads", "1 if this controller leads the directory, else 0", v -> v.isLeader() ? 1 : 0);
    registerVoteGauge(
        "leader_known",
        "1 if this controller leads or knows the leader, else 0",
        v -> v.isLeaderKnown() ? 1 : 0);
    registerVoteGauge("term", "The Raft term", Vote::term);
    registerVoteGauge("applied_index", "Index of the last applied log entry", Vote::appliedIndex);
    registerVoteGauge("log_bytes", "Size of the log on disk", Vote::logBytes);
    registerGauge("global_version", "Version of the global directory", k -> k.globalVersion());
    registerGauge("region_version", "Version of the region directory", k -> k.regionVersion());
    registerGauge("registered_nodes", "Nodes registered in the region", k -> k.nodes());
    registerGauge("regions", "Regions of the cluster", k -> k.regions());
    registerGauge("tables", "Tables of the cluster", k -> k.tables());
    registerGauge(
        "reverted",
        "1 if the global directory is older than that of another server, else 0",
        k -> k.isReverted() ? 1 : 0);
  }

  private void registerVoteGauge(String name, String help, ToDoubleFunction<Vote> value) {
    gauges.put(
        MultiGauge.builder("isochrone_controller_" + name).description(help).register(registry),
        value);
  }

  private void registerGauge(
      String name, String help, ToDoubleFunction<ControllerStatus.Known> value) {
    Gauge.builder(
            "isochrone_controller_" + name,
            this,
            page -> value.applyAsDouble(page.status.get().directories()))
        .description(help)
        .register(registry);
  }

  /** The registry behind the page. Callers may add meters. */
  public PrometheusMeterRegistry registry() {
    return registry;
  }

  /** The page {@code /metrics}. */
  public synchronized HttpPage.Content metrics() {
    ControllerStatus now = status.get();
    advisedNodes.register(
        now.advice().stream()
            .map(zone -> MultiGauge.Row.of(Tags.of("zone", zone.zone().name()), zone.advised()))
            .toList(),
        /* overwrite= */ true);
    List<Vote> votes = now.votes();
    gauges.forEach((gauge, value) ->
        gauge.register(
            votes.stream()
                .map(vote ->
                    MultiGauge.Row.of(
                        Tags.of("directory", vote.directory()), value.applyAsDouble(vote)))
                .toList(),
            /* overwrite= */ true));
    return PrometheusPage.of(registry);
  }

  /** The page {@code /readyz}: ready if the leaders of all its directories are known. */
  public HttpPage.Content ready() {
    List<String> waiting =
        status.get().votes().stream()
            .filter(vote -> !vote.isLeaderKnown())
            .map(Vote::directory)
            .toList();
    return waiting.isEmpty()
        ? HttpPage.Content.ok("ready")
        : HttpPage.Content.unavailable("no known leader of the directories " + waiting);
  }
}
