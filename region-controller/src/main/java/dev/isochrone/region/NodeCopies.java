package dev.isochrone.region;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.directory.NodeCopy;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.server.encryption.RegionKeys;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the nodes' copies of the directories, to restore them after a region's only controller lost
 * its disk. Every node has a copy, and has acted on no newer directory than that. So the newest
 * copy of all nodes with partitions has every change that took effect. Used by one thread.
 */
final class NodeCopies {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCopies.class);

  /** After this time, the copies of most nodes must do. */
  private static final Duration COMPLETE_WITHIN = Duration.ofMinutes(5);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /**
   * Keys count first: a node that missed a change of keys may have followed a directory that went
   * back in time, up to a higher version.
   */
  private static final Comparator<RegionDirectoryState> NEWER =
      Comparator.comparingLong(
              (RegionDirectoryState state) -> state.keys().map(RegionKeys::version).orElse(0L))
          .thenComparingLong(RegionDirectoryState::version);

  private final Reader nodes;
  private final Ticker ticker;

  /** The time of the first question; empty before. */
  private Optional<Long> beginNanos = Optional.empty();

  private long lastNanos;
  private final Map<NodeId, NodeCopy> copies = new ConcurrentHashMap<>();
  private final Map<NodeId, String> refusals = new ConcurrentHashMap<>();

  /** Reads the copy that a node has. The future never fails. */
  @FunctionalInterface
  interface Reader {
    CompletableFuture<Outcome<NodeCopy>> read(Endpoint node, ClusterId cluster);
  }

  NodeCopies(Reader nodes, Ticker ticker) {
    this.nodes = nodes;
    this.ticker = ticker;
    this.lastNanos = ticker.nanos() - RETRY_INTERVAL.toNanos();
  }

  /**
   * Asks the nodes that have not answered yet. Returns the newest state of both directories once
   * enough have.
   *
   * @param published the region as the global directory or a node knows it
   */
  Optional<NodeCopy> newest(ClusterId cluster, PublishedRegion published) {
    NavigableSet<NodeId> missing = new TreeSet<>();
    published.layout().partitions().forEach(partition -> missing.addAll(partition.replicas()));
    int needed = missing.size();
    missing.removeAll(copies.keySet());
    long now = ticker.nanos();
    beginNanos = beginNanos.or(() -> Optional.of(now));
    boolean isLate = now - beginNanos.get() > COMPLETE_WITHIN.toNanos();
    if (missing.isEmpty() || (isLate && missing.size() * 2 < needed)) {
      LOG.warn(
          "restoring a directory from the copies of {}{}",
          copies.keySet(),
          missing.isEmpty() ? "" : ", without " + missing);
      return copies.values().stream()
          .reduce(
              (a, b) ->
                  new NodeCopy(
                      a.global().version() < b.global().version() ? b.global() : a.global(),
                      NEWER.compare(a.region(), b.region()) < 0 ? b.region() : a.region()));
    } else if (now - lastNanos >= RETRY_INTERVAL.toNanos()) {
      lastNanos = now;
      LOG.info("a directory is lost; asking {} for copies", missing);
      missing.forEach(
          node ->
              Optional.ofNullable(published.nodes().get(node)).ifPresent(it -> ask(it, cluster)));
    }
    return Optional.empty();
  }

  private void ask(NodeEntry node, ClusterId cluster) {
    var unused =
        nodes
            .read(node.internal(), cluster)
            .thenAccept(
                answer -> {
                  if (answer instanceof Outcome.Done<NodeCopy> done) {
                    copies.put(node.id(), done.value());
                  } else if (answer instanceof Outcome.Refused<NodeCopy> refused) {
                    String reason = refused.refusal().message();
                    if (!reason.equals(refusals.put(node.id(), reason))) {
                      LOG.warn(
                          "a directory is lost, and {} has no copy: {}. Start the node,"
                              + " or the controller with its old disk",
                          node.id(),
                          reason);
                    }
                  }
                });
  }
}
