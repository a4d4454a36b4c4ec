package dev.isochrone.chaos.check.transaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** Says which transactions must come before which. No serial order exists if it has a cycle. */
final class DependencyGraph {
  /** The first transaction comes before the second one. */
  record Edge(ListTransaction from, ListTransaction to, String reason) {}

  /** By the id of the transaction at which they end. */
  private final Map<Long, List<Edge>> incoming = new LinkedHashMap<>();

  void add(ListTransaction from, ListTransaction to, String reason) {
    if (from.id() != to.id()) {
      incoming.computeIfAbsent(to.id(), id -> new ArrayList<>()).add(new Edge(from, to, reason));
    }
  }

  /**
   * Returns a copy that has only these transactions, with an added edge wherever one was
   * acknowledged before another began.
   */
  DependencyGraph inRealTime(List<ListTransaction> transactions) {
    DependencyGraph copy = new DependencyGraph();
    Set<Long> ids = new HashSet<>(transactions.stream().map(ListTransaction::id).toList());
    edges(edge -> ids.contains(edge.from().id()) && ids.contains(edge.to().id()))
        .forEach(edge -> copy.add(edge.from(), edge.to(), edge.reason()));
    Deque<ListTransaction> unacknowledged =
        new ArrayDeque<>(
            transactions.stream()
                .sorted(Comparator.comparingLong(ListTransaction::acknowledgedNanos))
                .toList());
    // `latest` has the acknowledged transactions that precede no other acknowledged one. Edges from
    // these imply those from the earlier transactions, which keeps the graph small.
    List<ListTransaction> latest = new ArrayList<>();
    for (ListTransaction next :
        transactions.stream()
            .sorted(Comparator.comparingLong(ListTransaction::invokedNanos))
            .toList()) {
      while (unacknowledged.element().precedes(next)) {
        ListTransaction acknowledged = unacknowledged.remove();
        latest.removeIf(earlier -> earlier.precedes(acknowledged));
        latest.add(acknowledged);
      }
      latest.forEach(earlier -> copy.add(earlier, next, "was acknowledged before the start of"));
    }
    return copy;
  }

  /** The edges of one cycle, in their order; empty if there is none. */
  List<Edge> findCycle() {
    // Removes transactions without successors until only cycles and their predecessors are left.
    Map<Long, Integer> successors = new HashMap<>();
    edges(any -> true).forEach(edge -> successors.merge(edge.from().id(), 1, Integer::sum));
    Deque<Long> removable = new ArrayDeque<>(incoming.keySet());
    removable.removeIf(successors::containsKey);
    while (!removable.isEmpty()) {
      for (Edge edge : incoming.getOrDefault(removable.remove(), List.of())) {
        if (successors.merge(edge.from().id(), -1, Integer::sum) == 0) {
          removable.add(edge.from().id());
        }
      }
    }
    Map<Long, Long> next = new LinkedHashMap<>();
    edges(edge -> successors.getOrDefault(edge.to().id(), 0) > 0)
        .forEach(edge -> next.putIfAbsent(edge.from().id(), edge.to().id()));
    if (next.isEmpty()) {
      return List.of();
    }
    // Every remaining transaction has a remaining successor, so following them reaches a cycle.
    long onCycle = next.keySet().iterator().next();
    for (Set<Long> visited = new HashSet<>(); visited.add(onCycle); ) {
      onCycle = Objects.requireNonNull(next.get(onCycle));
    }
    return shortestCycle(onCycle);
  }

  /**
   * Returns the shortest cycle through a transaction that is on one. Searches backwards along the
   * edges, breadth first.
   */
  private List<Edge> shortestCycle(long start) {
    Map<Long, Edge> towardsStart = new HashMap<>();
    Deque<Long> queue = new ArrayDeque<>(List.of(start));
    while (!towardsStart.containsKey(start)) {
      for (Edge edge : incoming.getOrDefault(queue.remove(), List.of())) {
        if (towardsStart.putIfAbsent(edge.from().id(), edge) == null) {
          queue.add(edge.from().id());
        }
      }
    }
    List<Edge> cycle = new ArrayList<>();
    long at = start;
    do {
      Edge edge = Objects.requireNonNull(towardsStart.get(at));
      cycle.add(edge);
      at = edge.to().id();
    } while (at != start);
    return cycle;
  }

  private List<Edge> edges(Predicate<Edge> filter) {
    return incoming.values().stream().flatMap(List::stream).filter(filter).toList();
  }
}
