package dev.isochrone.zone.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.isochrone.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Finds out which nodes have probably failed: one node's part of SWIM (Das, Gupta and Motivala,
 * 2002). The node probes its peers in turn. If a peer does not answer, the node asks other peers,
 * the <b>helpers</b>, to probe it too. If that fails, the peer becomes <b>suspected</b>. Suspicions
 * and their refutations travel as {@link Rumour}s on the probes and their answers.
 *
 * <p>The class has no clock, thread or socket: a driver calls {@link #tick} twice a second, and
 * delivers the probes and their answers. Not thread-safe.
 *
 * <pre>
 * state of a peer   event                              effect
 * alive             its turn                           probe it
 * probed            an answer, also through a helper   alive
 * probed            a tick                             probe it again, also through three helpers
 * probed            the sixth tick                     suspected; spread that
 * suspected         a rumour of a later incarnation    alive
 * </pre>
 *
 * <p>Time is counted in ticks, so a node that was paused suspects no other. A <b>ring</b> orders
 * all nodes by a hash of their names. A node probes only its successor on each of six different
 * rings, as in Rapid (Suresh et al., 2018). So it keeps few connections, and about six nodes watch
 * each node.
 */
public final class FailureDetector {
  public static final Duration TICK = Duration.ofMillis(500);

  private static final int RINGS = 6;
  private static final int HELPERS = 3;
  private static final int TICKS_UNTIL_SUSPECTED = 6;

  /** Asks {@code to} whether {@code target} is alive; they are equal in a direct probe. */
  public record Probe(NodeId to, NodeId target, List<Rumour> rumours) {}

  /**
   * A probe without an answer so far.
   *
   * @param suspicion the rumour to spread if no answer comes. It names the target's incarnation at
   *     the time of the probe, so a refutation meanwhile makes it void
   */
  private record Unanswered(int ticks, Rumour suspicion) {}

  private final NodeId self;
  private final Rumours rumours;
  private final Map<NodeId, Unanswered> unanswered = new TreeMap<>();

  /** The nodes that are still to be probed in this round, one in each tick. */
  private final Deque<NodeId> round = new ArrayDeque<>();

  private Set<NodeId> members = Set.of();

  /** The other members, from this node's successor on, in the order of each ring. */
  private List<List<NodeId>> rings = List.of();

  private int rounds;

  /** Rotates the choice of helpers. */
  private int helped;

  public FailureDetector(NodeId self) {
    this.self = self;
    this.rumours = new Rumours(self);
  }

  /** Takes the nodes of the directory. */
  public void setMembers(Set<NodeId> all) {
    if (!all.equals(members)) {
      members = Set.copyOf(all);
      rings = IntStream.range(0, RINGS).mapToObj(this::ring).toList();
      rumours.setMembers(members);
      unanswered.keySet().retainAll(members);
      round.clear();
    }
  }

  /** The suspected nodes, in the order of their names. */
  public List<NodeId> suspected() {
    return rumours.suspected();
  }

  /** Returns the probes to send. */
  public List<Probe> tick() {
    List<Probe> probes = new ArrayList<>();
    unanswered.replaceAll((target, probe) -> new Unanswered(probe.ticks() + 1, probe.suspicion()));
    for (Unanswered probe : List.copyOf(unanswered.values())) {
      NodeId target = probe.suspicion().node();
      // Stop probing after the last tick, or if another node's rumour has made the target
      // suspected.
      if (probe.ticks() == TICKS_UNTIL_SUSPECTED || rumours.isSuspected(target)) {
        unanswered.remove(target);
        rumours.hear(probe.suspicion());
      } else {
        probes.add(probe(target, target));
        helpersFor(target).forEach(helper -> probes.add(probe(helper, target)));
      }
    }
    // A suspected target is probed too, so that it can refute the suspicion. But no answer is
    // awaited, because its silence would be no news.
    nextTarget()
        .filter(target -> !unanswered.containsKey(target))
        .ifPresent(target -> {
          probes.add(probe(target, target));
          rumours
              .suspicionOf(target)
              .filter(any -> !rumours.isSuspected(target))
              .ifPresent(suspicion -> unanswered.put(target, new Unanswered(0, suspicion)));
        });
    return probes;
  }

  /**
   * Takes a probe from another node. If this node is asked as a helper, returns the probe to send
   * to the target; the received probe succeeds only if that one does. Empty if this node is the
   * target.
   */
  public Optional<Probe> onProbe(Probe received) {
    received.rumours().forEach(rumours::hear);
    return received.target().equals(self)
        ? Optional.empty()
        : Optional.of(probe(received.target(), received.target()));
  }

  /** Returns the rumours for the answer to a probe of this node. */
  public List<Rumour> answerTo(NodeId prober) {
    return rumours.forMessageTo(prober);
  }

  /** Takes the answer to a probe, however late. */
  public void onAnswer(Probe sent, List<Rumour> heard) {
    unanswered.remove(sent.target());
    heard.forEach(rumours::hear);
  }

  private Probe probe(NodeId to, NodeId target) {
    return new Probe(to, target, rumours.forMessageTo(to));
  }

  /**
   * The next node to probe. A round has all neighbours, and also one suspected node. Otherwise the
   * two sides of a network partition would never probe each other again after it has healed.
   */
  private Optional<NodeId> nextTarget() {
    if (round.isEmpty()) {
      round.addAll(neighbours());
      List<NodeId> suspected = suspected();
      if (!suspected.isEmpty()) {
        round.add(
            suspected.get(Math.floorMod(self.name().hashCode() + rounds++, suspected.size())));
      }
    }
    return Optional.ofNullable(round.poll());
  }

  private List<NodeId> helpersFor(NodeId target) {
    List<NodeId> helpers = new ArrayList<>(neighbours());
    helpers.remove(target);
    helped += HELPERS;
    Collections.rotate(helpers, helped);
    return helpers.subList(0, Math.min(HELPERS, helpers.size()));
  }

  /** On each ring, the next node that is neither suspected nor the neighbour on an earlier ring. */
  private Set<NodeId> neighbours() {
    Set<NodeId> neighbours = new LinkedHashSet<>();
    rings.forEach(ring ->
        ring.stream()
            .filter(node -> !rumours.isSuspected(node) && !neighbours.contains(node))
            .findFirst()
            .ifPresent(neighbours::add));
    return neighbours;
  }

  private List<NodeId> ring(int number) {
    long start = position(number, self);
    SortedMap<Long, NodeId> byDistance = new TreeMap<>(Long::compareUnsigned);
    members.stream()
        .filter(node -> !node.equals(self))
        .forEach(node -> byDistance.put(position(number, node) - start, node));
    return List.copyOf(byDistance.values());
  }

  private static long position(int ring, NodeId node) {
    return Hashing.murmur3_128(ring).hashString(node.name(), UTF_8).asLong();
  }
}
