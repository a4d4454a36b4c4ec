package dev.isochrone.region.votes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.region.votes.VoterPlan.Candidate;
import dev.isochrone.region.votes.VoterPlan.Claim;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterPlanTest {
  /** A controller's letter is its region. It votes (+), is ready to (?), or is a lost voter (!). */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an added region gets a vote, a0+ b0+ c0+ d0? d1?, a0 b0 c0 d0",
    "a vote stays, a0? a1+ b0+ c0+, a1 b0 c0",
    "a lost vote moves within its region, a0! a1? b0+ b1? c0+, a1 b0 c0",
    "a region keeps a lost vote that can't move, a0! b0+ b1? c0+, a0 b0 c0",
    "two regions get a third vote, a0+ a1? a2? b0+ b1?, a0 a1 b0",
    "one region gets three votes, a0? a1? a2? a3+, a0 a1 a3",
    "a third region takes the further vote, a0+ a1+ b0+ c0?, a0 b0 c0",
    "one vote gets no second, a0? b0+, b0",
    "two votes stay, a0+ b0+, a0 b0",
    "the last vote of a removed region moves, b0?, b0"
  })
  void choose_candidates_followsTheRules(String rule, String candidates, String voters) {
    List<NodeId> chosen =
        VoterPlan.choose(Stream.of(candidates.split(" ")).map(VoterPlanTest::candidate).toList());

    assertThat(chosen).map(NodeId::name).containsExactlyInAnyOrder(voters.split(" "));
  }

  private static Candidate candidate(String text) {
    return new Candidate(
        new NodeId(text.substring(0, 2)),
        new Region("region-" + text.charAt(0)),
        List.of(Claim.VOTES, Claim.IS_READY, Claim.IS_LOST).get("+?!".indexOf(text.charAt(2))));
  }
}
