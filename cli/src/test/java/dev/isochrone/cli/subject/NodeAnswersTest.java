package dev.isochrone.cli.subject;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.SubjectAdmin.KeyState;
import dev.isochrone.client.SubjectAdmin.Status;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeAnswersTest {
  @ParameterizedTest
  @CsvSource({
    "GONE GONE, GONE",
    "GONE NOT_NEEDED, GONE",
    "GONE EXISTS, EXISTS",
    "silent EXISTS, EXISTS",
    "GONE UNAVAILABLE, UNKNOWN",
    "NOT_NEEDED NOT_NEEDED, UNKNOWN",
    "GONE silent, UNKNOWN",
    "GONE active, UNKNOWN",
    "GONE ignorant, UNKNOWN"
  })
  void wrappingKey_isGoneOnlyIfEveryNodeSaysSo(
      String nodes, NodeAnswers.WrappingKeyState expected) {
    SortedMap<NodeId, Outcome<List<Status>>> answers = new TreeMap<>();
    for (String node : nodes.split(" ", -1)) {
      answers.put(new NodeId("n" + answers.size()), answer(node));
    }

    assertThat(new NodeAnswers("c42", answers).wrappingKey()).isEqualTo(expected);
  }

  private static Outcome<List<Status>> answer(String node) {
    return switch (node) {
      case "silent" -> Outcome.refused(Refusal.of(RefusalCode.HOME_UNREACHABLE, "no answer"));
      case "ignorant" -> Outcome.done(List.of());
      case "active" ->
          Outcome.done(
              List.of(new Status("c42", List.of(), "file:/k", false, KeyState.NOT_NEEDED, "")));
      default ->
          Outcome.done(
              List.of(new Status("c42", List.of(), "file:/k", true, KeyState.valueOf(node), "")));
    };
  }
}
