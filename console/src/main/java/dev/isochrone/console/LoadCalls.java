package dev.isochrone.console;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeSample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The console's calls for charts and rates. They add up the load samples of the nodes by region. A
 * chart has one point for each <i>step</i> of ten seconds.
 */
final class LoadCalls {
  /** Long enough that every running node has a sample in each step. */
  static final long STEP_MILLIS = 10_000;

  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  /**
   * A region during one step.
   *
   * @param nodes how many nodes have a sample of that time. The requests of the others are missing
   * @param requests per second
   * @param latency the mean in milliseconds; empty without requests
   * @param lag the lag of the slowest link from the region
   * @param disk the used percentage of the fullest disk
   */
  record Point(
      Region region,
      long at,
      int nodes,
      double requests,
      Optional<Double> latency,
      Optional<Duration> lag,
      double disk) {}

  record Throughput(Region from, Region to, double bytesPerSecond) {}

  private LoadCalls() {}

  /** The steps that have ended and begin at {@code from} or later, within the last hour. */
  static List<Point> charts(Visit visit) throws RefusedException {
    long now = visit.caller().clock().millis();
    long from = stepOf(Math.max(visit.arguments().path("from").asLong(), now - HOUR_MILLIS));
    List<Point> points = new ArrayList<>();
    samples(visit, from - 1).forEach((region, nodes) -> points.addAll(points(region, nodes)));
    return points.stream().filter(point -> point.at() < stepOf(now)).toList();
  }

  /** The latest rates of the links. A region that does not answer has none. */
  static List<Throughput> throughput(Visit visit) throws RefusedException {
    List<Throughput> links = new ArrayList<>();
    samples(visit, visit.caller().clock().millis() - STEP_MILLIS)
        .forEach((from, nodes) -> {
          Map<Region, Double> sums = new TreeMap<>();
          nodes.forEach(samples ->
              samples
                  .get(samples.size() - 1)
                  .linkBytesPerSecond()
                  .forEach((to, bytes) -> sums.merge(to, bytes, Double::sum)));
          sums.forEach((to, bytes) -> links.add(new Throughput(from, to, bytes)));
        });
    return links;
  }

  /** The statements of the last minute. A region is absent unless all its nodes report theirs. */
  static Map<Region, NodeSample.Statements> statements(Visit visit) throws RefusedException {
    Map<Region, NodeSample.Statements> sums = new TreeMap<>();
    Map<Region, List<List<NodeSample>>> samples =
        samples(visit, visit.caller().clock().millis() - Duration.ofMinutes(1).toMillis());
    for (RegionEntry entry : visit.client().directory().regions().values()) {
      sum(samples.getOrDefault(entry.region(), List.of()), entry.nodes().size())
          .ifPresent(sum -> sums.put(entry.region(), sum));
    }
    return sums;
  }

  static Optional<NodeSample.Statements> sum(List<List<NodeSample>> reported, int nodes) {
    List<Optional<NodeSample.Statements>> all =
        reported.stream().flatMap(List::stream).map(NodeSample::statements).toList();
    return reported.size() < nodes || all.contains(Optional.empty())
        ? Optional.empty()
        : all.stream().flatMap(Optional::stream).reduce(NodeSample.Statements::plus);
  }

  /** The samples of each node that has any. */
  private static Map<Region, List<List<NodeSample>>> samples(Visit visit, long afterMillis)
      throws RefusedException {
    IsochroneClient client = visit.monitor();
    Map<NodeId, Outcome<List<NodeSample>>> answers = client.monitoring().samples(afterMillis);
    Map<Region, List<List<NodeSample>>> byRegion = new TreeMap<>();
    client
        .directory()
        .regions()
        .forEach((region, entry) ->
            byRegion.put(
                region,
                entry.nodes().keySet().stream()
                    .flatMap(node ->
                        Optional.ofNullable(answers.get(node))
                            .flatMap(Outcome::toOptional)
                            .stream())
                    .filter(samples -> !samples.isEmpty())
                    .toList()));
    return byRegion;
  }

  static List<Point> points(Region region, List<List<NodeSample>> nodes) {
    Map<Long, List<List<NodeSample>>> steps = new TreeMap<>();
    for (List<NodeSample> samples : nodes) {
      samples.stream()
          .collect(Collectors.groupingBy(sample -> stepOf(sample.atMillis())))
          .forEach((at, ofNode) -> steps.computeIfAbsent(at, any -> new ArrayList<>()).add(ofNode));
    }
    return steps.entrySet().stream()
        .map(step -> point(region, step.getKey(), step.getValue()))
        .toList();
  }

  private static Point point(Region region, long at, List<List<NodeSample>> nodes) {
    List<NodeSample> all = nodes.stream().flatMap(List::stream).toList();
    double requests = sumOfMeans(nodes, NodeSample::requestsPerSecond);
    double millis =
        sumOfMeans(nodes, sample -> sample.requestsPerSecond() * sample.meanLatencyMillis());
    return new Point(
        region,
        at,
        nodes.size(),
        requests,
        requests == 0 ? Optional.empty() : Optional.of(millis / requests),
        all.stream().flatMap(sample -> sample.lag().stream()).max(Comparator.naturalOrder()),
        all.stream().mapToInt(NodeSample::diskUsedPermille).max().orElseThrow() / 10.0);
  }

  private static double sumOfMeans(
      List<List<NodeSample>> nodes, ToDoubleFunction<NodeSample> value) {
    return nodes.stream()
        .mapToDouble(samples -> samples.stream().mapToDouble(value).average().orElseThrow())
        .sum();
  }

  private static long stepOf(long millis) {
    return millis - millis % STEP_MILLIS;
  }
}
