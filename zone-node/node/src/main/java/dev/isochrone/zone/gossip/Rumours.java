package dev.isochrone.zone.gossip;

import dev.isochrone.model.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node has heard by gossip about the health of each node, and which of that its next message
 * passes on. A <b>rumour</b> says that a node is alive, or that it is suspected of having failed.
 * Of two rumours about a node, the one with the greater <b>incarnation</b> wins, and with equal
 * ones the suspicion does. Only the node itself raises that number. Not thread-safe.
 */
final class Rumours {
  /**
   * The maximum number of rumours in a message, so that its size does not grow with the cluster.
   */
  private static final int PER_MESSAGE_MAX = 16;

  /** A node passes a rumour on this often for each doubling of the cluster. */
  private static final int SENDS_PER_DOUBLING = 2;

  private final NodeId self;
  private final SortedMap<NodeId, Rumour> newest = new TreeMap<>();

  /** For each node whose rumour is being spread, how many more messages shall carry it. */
  private final Map<NodeId, Integer> sendsLeft = new TreeMap<>();

  /** In how many messages this node passes a new rumour on. */
  private int sends = 1;

  /** Rotates through the suspected nodes, one of which each message repeats. */
  private int reminders;

  Rumours(NodeId self) {
    this.self = self;
  }

  void setMembers(Set<NodeId> members) {
    newest.keySet().retainAll(members);
    sendsLeft.keySet().retainAll(members);
    members.forEach(
        member -> newest.putIfAbsent(member, new Rumour(member, 0, /* isSuspected= */ false)));
    sends = SENDS_PER_DOUBLING * (Integer.SIZE - Integer.numberOfLeadingZeros(members.size()));
  }

  boolean isSuspected(NodeId node) {
    Rumour known = newest.get(node);
    return known != null && known.isSuspected();
  }

  List<NodeId> suspected() {
    return newest.values().stream().filter(Rumour::isSuspected).map(Rumour::node).toList();
  }

  /** Returns the suspicion that this node would raise now. */
  Optional<Rumour> suspicionOf(NodeId node) {
    return Optional.ofNullable(newest.get(node))
        .map(known -> new Rumour(node, known.incarnation(), /* isSuspected= */ true));
  }

  /**
   * Takes a rumour, and spreads it if it is news. This node refutes a suspicion of itself by
   * raising its incarnation. An outdated rumour makes this node spread the newer one again.
   */
  void hear(Rumour heard) {
    Rumour known = newest.get(heard.node());
    if (known == null || heard.equals(known)) {
      return;
    }
    if (heard.replaces(known)) {
      boolean isRefuted = heard.node().equals(self) && heard.isSuspected();
      newest.put(
          heard.node(),
          isRefuted ? new Rumour(self, heard.incarnation() + 1, /* isSuspected= */ false) : heard);
    }
    sendsLeft.put(heard.node(), sends);
  }

  /**
   * Chooses the rumours for a message, and counts them as sent:
   *
   * <ul>
   *   <li>a suspicion of the receiver, so that the receiver can refute it;
   *   <li>the rumours that were sent least often;
   *   <li>one of the present suspicions, in turn, in case the receiver has missed it, or this node
   *       has missed its refutation.
   * </ul>
   */
  List<Rumour> forMessageTo(NodeId receiver) {
    Set<NodeId> subjects = new LinkedHashSet<>();
    if (isSuspected(receiver)) {
      subjects.add(receiver);
    }
    // The limit leaves room for the suspicion of the receiver, and for the repeated suspicion.
    List<NodeId> fresh =
        sendsLeft.entrySet().stream()
            .sorted(Map.Entry.<NodeId, Integer>comparingByValue().reversed())
            .limit(PER_MESSAGE_MAX - 2)
            .map(Map.Entry::getKey)
            .toList();
    fresh.forEach(
        node -> sendsLeft.computeIfPresent(node, (any, left) -> left == 1 ? null : left - 1));
    subjects.addAll(fresh);
    List<NodeId> suspected = suspected();
    if (!suspected.isEmpty()) {
      subjects.add(suspected.get(Math.floorMod(reminders++, suspected.size())));
    }
    return subjects.stream().map(node -> Objects.requireNonNull(newest.get(node))).toList();
  }
}
