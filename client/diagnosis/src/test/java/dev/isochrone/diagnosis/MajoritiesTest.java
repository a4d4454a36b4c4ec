package dev.isochrone.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.diagnosis.Problem.Kind;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.DirectoryVotes.Voter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A voter's name begins with its region; a silent one's ends with "!". */
class MajoritiesTest {
  private static final Region EU = new Region("eu");
  private static final Set<Region> TWO = Set.of(EU, new Region("us"));

  @Test
  void of_oneFailureLeavesAMajority_isEmpty() {
    assertThat(problems(List.of(global("eu-0", "us-0", "wi-0")), TWO)).isEmpty();
    assertThat(problems(List.of(global("eu-0", "eu-1", "eu-2")), Set.of(EU))).isEmpty();
  }

  @Test
  void of_clusterOfOneController_isEmpty() {
    assertThat(problems(List.of(global("eu-0")), Set.of(EU))).isEmpty();
  }

  @Test
  void of_twoVotes_warnsAndNamesAWitness() {
    Problem problem = only(global("eu-0", "us-0"));

    assertThat(problem.kind()).isEqualTo(Kind.FEW_VOTES);
    assertThat(problem.kind().isFailure()).isFalse();
    assertThat(problem.says()).contains("loses one voter");
    assertThat(problem.next()).contains("witness", "isochrone region add");
  }

  @Test
  void of_oneRegionHasMostVotes_namesIt() {
    assertThat(only(global("eu-0", "eu-1", "us-0")).says()).contains("loses region eu;");
    assertThat(only(global("us-0")).says()).contains("loses region us;");
  }

  @Test
  void of_silentWitness_namesIt() {
    assertThat(only(global("eu-0", "us-0", "wi-0!")).next()).contains("controller", "wi-0");
  }

  @Test
  void of_majorityLost_namesTheRestore() {
    List<Voter> voters = global("eu-0", "eu-1!", "eu-2!").voters();

    Problem problem = only(new DirectoryVotes(Optional.of(EU), voters, /* isMajorityLost= */ true));

    assertThat(problem.kind()).isEqualTo(Kind.MAJORITY_LOST);
    assertThat(problem.says()).contains("without eu-1, eu-2");
    assertThat(problem.next()).endsWith("restore eu");
  }

  @Test
  void of_onlyACutOffControllerMissesTheMajority_namesNoRestore() {
    DirectoryVotes cutOff =
        new DirectoryVotes(
            Optional.empty(),
            global("eu-0", "us-0!", "wi-0!").voters(),
            /* isMajorityLost= */ true);

    assertThat(only(cutOff).next()).endsWith("restore global");
    assertThat(problems(List.of(cutOff, global("eu-0!", "us-0", "wi-0")), TWO)).isEmpty();
  }

  private static List<Problem> problems(List<DirectoryVotes> reports, Set<Region> regions) {
    return Majorities.of(
        reports, regions, of -> "restore " + of.map(Region::name).orElse("global"));
  }

  private static Problem only(DirectoryVotes votes) {
    List<Problem> problems = problems(List.of(votes), TWO);
    assertThat(problems).hasSize(1);
    return problems.get(0);
  }

  private static DirectoryVotes global(String... voters) {
    return new DirectoryVotes(
        Optional.empty(),
        Stream.of(voters)
            .map(name ->
                new Voter(
                    new NodeId(name.replace("!", "")),
                    new Region(name.substring(0, 2)),
                    !name.endsWith("!")))
            .toList(),
        /* isMajorityLost= */ false);
  }
}
