package dev.isochrone.client.routing;

import com.google.common.hash.Hashing;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.NodeEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Chooses the replica for a read, as a {@link Balancing} says. The <b>candidates</b> are the nodes
 * that routing has found for the read. The balancer never leaves the region of the first candidate,
 * because routing has chosen that region by residency and distance. Thread-safe.
 *
 * <p>It avoids a node that has failed repeatedly, and whose circuit breaker in {@link NodeHealth}
 * is therefore <b>open</b>. A node that is avoided as failing or slow is <b>due</b> for another try
 * once nothing was sent to it for a second.
 *
 * <p>It also plans <b>hedges</b>: a get that takes unusually long is sent to a second replica too.
 */
public final class Balancer {
  /**
   * The least delay of a hedge. With less, most hedges would be caused by the client's own pauses.
   */
  private static final long HEDGE_NANOS_MIN = Duration.ofMillis(1).toNanos();

  /** At most one get in this many is hedged, so that an overload does not double. */
  private static final int GETS_PER_HEDGE = 10;

  private static final int HEDGES_AT_ONCE_MAX = 20;

  private final Balancing balancing;
  private final int client;
  private final Map<NodeId, NodeHealth> nodes = new ConcurrentHashMap<>();
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * Limits the hedges like a token bucket: each get adds 1, and a hedge costs {@code
   * GETS_PER_HEDGE}.
   */
  private final AtomicInteger hedgeCredit = new AtomicInteger(HEDGES_AT_ONCE_MAX * GETS_PER_HEDGE);

  /** A second replica for a get, and how long to wait for the first one. */
  public record Hedge(Endpoint server, long afterNanos) {}

  /** The name of the client decides its replicas with the policy {@code CLIENT_HASH}. */
  public Balancer(Balancing balancing, String clientName) {
    this.balancing = balancing;
    this.client = clientName.hashCode();
  }

  public NodeHealth healthOf(NodeId node) {
    return nodes.computeIfAbsent(node, any -> new NodeHealth());
  }

  /** Returns the candidates, in which the chosen replica has changed places with the first one. */
  public List<Endpoint> order(
      List<Endpoint> candidates, RoutingTable routes, Slot slot, long nowNanos) {
    List<NodeEntry> near = routes.inRegionOfFirst(candidates);
    if (near.size() < 2) {
      return candidates;
    }
    // Keeps the nodes that are not avoided, or are due for another try.
    near =
        narrow(near, node -> !healthOf(node.id()).isOpen() || healthOf(node.id()).isDue(nowNanos));
    if (balancing.zone().isPresent()) {
      near = narrow(near, node -> node.zone().equals(balancing.zone().get()));
    }
    List<Endpoint> ordered = new ArrayList<>(candidates);
    Collections.swap(ordered, 0, candidates.indexOf(choose(near, slot, nowNanos).client()));
    return ordered;
  }

  /**
   * Plans the hedge of a get that goes to the first candidate: at the quickest other replica, once
   * that would almost certainly have answered.
   */
  public Optional<Hedge> planHedge(List<Endpoint> candidates, RoutingTable routes) {
    if (!balancing.hedges()) {
      return Optional.empty();
    }
    if (hedgeCredit.get() < HEDGES_AT_ONCE_MAX * GETS_PER_HEDGE) {
      hedgeCredit.incrementAndGet();
    }
    NodeId first = candidates.get(0).node();
    Hedge best = null;
    for (NodeEntry other : routes.inRegionOfFirst(candidates)) {
      NodeHealth health = healthOf(other.id());
      // usualNanosMax is the time within which a node almost always answers; 0 if it has never
      // answered.
      long usual = health.usualNanosMax() > 0 ? health.usualNanosMax() : guessUsualNanos(first);
      if (!other.id().equals(first)
          && !health.isOpen()
          && usual > 0
          && (best == null || usual < best.afterNanos())) {
        best = new Hedge(other.client(), Math.max(HEDGE_NANOS_MIN, usual));
      }
    }
    return Optional.ofNullable(best);
  }

  /**
   * Guesses the response time of a replica that has never answered, from that of the first one.
   * With a preferred zone or a policy by hash, only a hedge would ever ask the other replica, and
   * the first one may have been slow from the start. So the guess is then at most {@code
   * HEDGE_NANOS_MIN}, which gives the other replica a chance. Returns 0 if the first one has never
   * answered either.
   */
  private long guessUsualNanos(NodeId first) {
    long ofFirst = healthOf(first).usualNanosMax();
    boolean isPinned =
        balancing.zone().isPresent()
            || balancing.policy() == Balancing.Policy.CLIENT_HASH
            || balancing.policy() == Balancing.Policy.KEY_HASH;
    return isPinned ? Math.min(ofFirst, HEDGE_NANOS_MIN) : ofFirst;
  }

  /** Returns whether a hedge that is due may be sent, and counts it. */
  public boolean admitHedge() {
    return hedgeCredit.getAndUpdate(
            credit -> credit < GETS_PER_HEDGE ? credit : credit - GETS_PER_HEDGE)
        >= GETS_PER_HEDGE;
  }

  private NodeEntry choose(List<NodeEntry> near, Slot slot, long nowNanos) {
    return switch (balancing.policy()) {
      case ROUND_ROBIN -> inTurn(near);
      case WEIGHTED -> byWeight(near);
      case LEAST_CONNECTIONS -> {
        long fewest = least(near, NodeHealth::waiting);
        yield inTurn(narrow(near, node -> healthOf(node.id()).waiting() <= fewest));
      }
      case LEAST_RESPONSE_TIME -> {
        long shortest = least(near, NodeHealth::expectedNanos);
        // Takes turns among the nodes that are at most twice as slow as the quickest. A slower node
        // that is due gets a request too, or its time would never be measured again.
        yield inTurn(
            narrow(
                near,
                node ->
                    healthOf(node.id()).expectedNanos() <= 2 * shortest
                        || healthOf(node.id()).isDue(nowNanos)));
      }
      case CLIENT_HASH -> byHash(near, client);
      case KEY_HASH -> byHash(near, slot.number());
    };
  }

  private long least(List<NodeEntry> near, ToLongFunction<NodeHealth> figure) {
    long least = Long.MAX_VALUE;
    for (NodeEntry node : near) {
      least = Math.min(least, figure.applyAsLong(healthOf(node.id())));
    }
    return least;
  }

  private NodeEntry inTurn(List<NodeEntry> near) {
    return near.get(Math.floorMod(turn.getAndIncrement(), near.size()));
  }

  private NodeEntry byWeight(List<NodeEntry> near) {
    int rest =
        Math.floorMod(turn.getAndIncrement(), near.stream().mapToInt(NodeEntry::weight).sum());
    int index = 0;
    while (rest >= near.get(index).weight()) {
      rest -= near.get(index++).weight();
    }
    return near.get(index);
  }

  /** Rendezvous hashing: if a node drops out, only its share goes elsewhere. */
  private static NodeEntry byHash(List<NodeEntry> near, int value) {
    return Collections.max(
        near,
        Comparator.comparingInt(node ->
            Hashing.murmur3_32_fixed()
                .hashLong((long) value << 32 ^ node.id().name().hashCode())
                .asInt()));
  }

  /** The nodes that pass; all of them if none does. */
  private static List<NodeEntry> narrow(List<NodeEntry> near, Predicate<NodeEntry> passes) {
    List<NodeEntry> passed = new ArrayList<>(near);
    passed.removeIf(passes.negate());
    return passed.isEmpty() ? near : passed;
  }
}
