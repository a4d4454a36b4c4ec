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
    assertThat(answers(nodes).wrappingKey()).isEqualTo(expected);
  }

  /** The nodes of a region call its wrapping key unavailable. */
  @ParameterizedTest
  @CsvSource({
    "EXISTS NOT_NEEDED, destroy that key",
    "GONE GONE, destroy the backups",
    "EXISTS UNAVAILABLE, do not destroy",
    "EXISTS silent, do not destroy"
  })
  void nextStep_keyMayProtectARegion_isNotToDestroyIt(String nodes, String expected) {
    assertThat(SubjectEraseCommand.nextStep(answers(nodes))).startsWith(expected);
  }

  private static NodeAnswers answers(String nodes) {
    SortedMap<NodeId, Outcome<List<Status>>> answers = new TreeMap<>();
    for (String node : nodes.split(" ", -1)) {
      answers.put(new NodeId("n" + answers.size()), answer(node));
    }
    return new NodeAnswers("c42", answers);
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
