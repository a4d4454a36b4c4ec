package dev.isochrone.zone.admin;

import com.google.common.collect.EvictingQueue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.NodeSample;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.stats.RequestKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A node's load in the last hour, for the console's charts. Thread-safe. */
public final class LoadSamples {
  public static final Duration PERIOD = Duration.ofSeconds(5);

  private final ClusterView view;
  private final NodeStats stats;
  private final Supplier<Requests> sql;

  @GuardedBy("this") private final EvictingQueue<NodeSample> samples =
      EvictingQueue.create((int) Duration.ofHours(1).dividedBy(PERIOD));

  @GuardedBy("this") private Counters last;

  /**
   * Running totals of SQL statements.
   *
   * @param nanos the sum of their times
   * @param withTables how many queries and writes have needed another region, and how many have not
   */
  public record Requests(long count, long nanos, NodeSample.Statements withTables) {}

  private record Counters(
      long atNanos,
      long requests,
      long requestNanos,
      Map<Region, Long> linkBytes,
      NodeSample.Statements statements) {}

  public LoadSamples(ClusterView view, NodeStats stats, Supplier<Requests> sql) {
    this.view = view;
    this.stats = stats;
    this.sql = sql;
    this.last = read();
  }

  /** The samples after this time, the oldest first. */
  public synchronized List<NodeSample> after(long millis) {
    return samples.stream().filter(sample -> sample.atMillis() > millis).toList();
  }

  /** Adds a sample of the time since the last one. */
  public synchronized void take() {
    Counters before = last;
    Counters now = read();
    last = now;
    double seconds = Math.max(1, now.atNanos() - before.atNanos()) / 1e9;
    long requests = now.requests() - before.requests();
    Map<Region, Double> links = new HashMap<>();
    now.linkBytes()
        .forEach((peer, bytes) ->
            links.put(peer, (bytes - before.linkBytes().getOrDefault(peer, 0L)) / seconds));
    samples.add(
        new NodeSample(
            view.clock().now().millis(),
            requests / seconds,
            requests == 0 ? 0 : (now.requestNanos() - before.requestNanos()) / 1e6 / requests,
            view.greatestLag(),
            view.diskUsedPermille(),
            links,
            Optional.of(now.statements().minus(before.statements()))));
  }

  private Counters read() {
    Requests statements = sql.get();
    long requests = statements.count();
    long nanos = statements.nanos();
    for (RequestKind kind : RequestKind.values()) {
      requests += stats.clients().count(kind);
      nanos += stats.clients().latencies(kind).totalNanos();
    }
    Map<Region, Long> links = new HashMap<>();
    stats.links().regions().forEach(peer -> links.put(peer, stats.links().wireBytes(peer)));
    return new Counters(stats.clients().nanos(), requests, nanos, links, statements.withTables());
  }
}
