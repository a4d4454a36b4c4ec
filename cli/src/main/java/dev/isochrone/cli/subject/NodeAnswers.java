package dev.isochrone.cli.subject;

import dev.isochrone.client.SubjectAdmin.KeyState;
import dev.isochrone.client.SubjectAdmin.Status;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * What all nodes say about one subject. A subject's rows are encrypted with its data key, which is
 * stored encrypted by a wrapping key outside the cluster. An erasure is complete when all nodes
 * have forgotten the data key, and the wrapping key is gone. Pure.
 *
 * <p>The {@code key()} of a node's status has two meanings. Before the erasure, {@code UNAVAILABLE}
 * says that the node lacks the data key. After it, the node reports that the wrapping key {@code
 * EXISTS} or is {@code GONE}, and {@code UNAVAILABLE} says that it can't tell.
 */
record NodeAnswers(String name, SortedMap<NodeId, Outcome<List<Status>>> answers) {
  /** What is known about an erased subject's wrapping key. */
  enum WrappingKeyState {
    GONE,
    EXISTS,
    UNKNOWN
  }

  static boolean isReady(Status status) {
    return !status.isErased() && status.key() != KeyState.UNAVAILABLE;
  }

  /** The answers of the nodes that know the subject. */
  List<Status> statuses() {
    return answers.values().stream().flatMap(answer -> status(answer).stream()).toList();
  }

  private Optional<Status> status(Outcome<List<Status>> answer) {
    return answer.fold(
        all -> all.stream().filter(status -> status.name().equals(name)).findAny(),
        refusal -> Optional.empty());
  }

  /** The nodes whose status is missing or not accepted, each with the reason. */
  List<String> nodesWithout(Predicate<Status> isAccepted) {
    List<String> nodes = new ArrayList<>();
    answers.forEach((node, answer) -> {
      Optional<Status> status = status(answer);
      if (status.filter(isAccepted).isEmpty()) {
        String problem =
            status
                .map(Status::problem)
                .filter(text -> !text.isEmpty())
                .orElse("it has not heard of the change");
        nodes.add(
            node
                + ": "
                + answer.fold(
                    all -> problem, refusal -> refusal.code() + ": " + refusal.message()));
      }
    });
    return nodes;
  }

  /**
   * Returns what is known about the wrapping key. It counts as gone only if every node has
   * answered, because a key file can be left on any of them.
   */
  WrappingKeyState wrappingKey() {
    List<KeyState> states = statuses().stream().filter(Status::isErased).map(Status::key).toList();
    if (states.contains(KeyState.EXISTS)) {
      return WrappingKeyState.EXISTS;
    }
    return states.size() == answers.size()
            && states.contains(KeyState.GONE)
            && !states.contains(KeyState.UNAVAILABLE)
        ? WrappingKeyState.GONE
        : WrappingKeyState.UNKNOWN;
  }

  /**
   * Returns whether every node has checked the erased subject's wrapping key. Until then, the same
   * key may also protect a region, whose nodes report it as unavailable.
   */
  boolean isSafeToDestroyKey() {
    return nodesWithout(status -> status.isErased() && status.key() != KeyState.UNAVAILABLE)
        .isEmpty();
  }

  /** The nodes that can still use the wrapping key. */
  List<NodeId> nodesWithWrappingKey() {
    return answers.entrySet().stream()
        .filter(answer ->
            status(answer.getValue()).filter(status -> status.key() == KeyState.EXISTS).isPresent())
        .map(Map.Entry::getKey)
        .toList();
  }
}
