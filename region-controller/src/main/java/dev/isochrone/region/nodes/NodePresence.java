package dev.isochrone.region.nodes;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * For how long each node has been silent. A node is heard when it calls the controller that leads
 * the region, and when another node reports that it answers, as the leader of one of its partitions
 * or after a probe. Silence counts at most from the beginning of this controller's leadership,
 * because only the leader gets reports. Thread-safe.
 */
public final class NodePresence {
  private final Ticker ticker;
  private final Map<NodeId, Long> lastHeard = new ConcurrentHashMap<>();
  private volatile long sinceNanos;

  public NodePresence(Ticker ticker) {
    this.ticker = ticker;
    this.sinceNanos = ticker.nanos();
  }

  /** Begins again; called while this controller does not lead. */
  public void restart() {
    lastHeard.clear();
    sinceNanos = ticker.nanos();
  }

  /** Notes that these nodes answer. */
  void hear(Collection<NodeId> nodes) {
    long now = ticker.nanos();
    nodes.forEach(node -> lastHeard.put(node, now));
  }

  /** What is known about these nodes. */
  Upkeep.Presence of(Collection<NodeId> nodes) {
    long now = ticker.nanos();
    long since = sinceNanos;
    SortedMap<NodeId, Duration> silence = new TreeMap<>();
    nodes.forEach(
        node -> silence.put(node, Duration.ofNanos(now - lastHeard.getOrDefault(node, since))));
    return new Upkeep.Presence(silence, Duration.ofNanos(now - since));
  }
}
