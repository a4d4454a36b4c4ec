package dev.isochrone.diagnosis;

import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.Stall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reports the work that does not advance on nodes and controllers. Pure. */
final class StalledWork {
  private StalledWork() {}

  /**
   * Returns one problem for each piece of work, however many servers report it. {@code Stall.where}
   * names the work. A report that calls it a failure wins over one that only calls it a wait.
   */
  static List<Problem> of(StatusResponses responses) {
    Map<String, Problem> byPlace = new TreeMap<>();
    for (NodeStatus node : responses.responding()) {
      List<Stall> stalls = new ArrayList<>(node.around().stalls());
      node.around().controllers().forEach(controller -> stalls.addAll(controller.stalls()));
      for (Stall stall : stalls) {
        byPlace.merge(
            stall.where(),
            describe(node, stall),
            (first, second) -> first.kind().isFailure() ? first : second);
      }
    }
    return List.copyOf(byPlace.values());
  }

  private static Problem describe(NodeStatus node, Stall stall) {
    return new Problem(
        stall.isFailure() ? Problem.Kind.STALLED : Problem.Kind.HELD_UP,
        stall.where(),
        stall.says(),
        Optional.of(StatusResponses.timeBefore(node, stall.lasted())),
        stall.next());
  }
}
