package dev.isochrone.chaos.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AdviceTest {
  private static final String FAILED_OVER =
      "bring east back, then: isochrone region failback east. If it is lost for good: isochrone"
          + " region forget east --lost";

  @Test
  void of_regionThatCanReturn_startsItAndDoesNotForgetIt() {
    assertThat(Advice.of("east", FAILED_OVER, Set.of("west"), /* isUpgradeFinal= */ true))
        .isEqualTo(new Advice(/* startsServers= */ true, List.of("region failback east")));
  }

  @Test
  void of_lostRegion_forgetsIt() {
    assertThat(
            Advice.of("east", FAILED_OVER, Set.of("east"), /* isUpgradeFinal= */ true).commands())
        .contains("region forget east --lost --yes");
  }

  @Test
  void of_lostHeir_failsItOverBeforeItForgetsIt() {
    String next =
        "start east. If it is lost: isochrone region failover east, then: isochrone region forget east --lost";

    assertThat(Advice.of("east", next, Set.of("east"), /* isUpgradeFinal= */ true).commands())
        .containsExactly("region failover east", "region forget east --lost --yes");
  }

  @Test
  void of_commandWithOptions_takesItWholeAndStartsNothing() {
    assertThat(
            Advice.of(
                "east/0 -> west",
                "isochrone replication resume --from east --to west",
                Set.of(),
                /* isUpgradeFinal= */ true))
        .isEqualTo(
            new Advice(
                /* startsServers= */ false, List.of("replication resume --from east --to west")));
  }

  @Test
  void of_lostChanges_acceptsTheLossOnlyDuringAnUpgrade() {
    String next = "start the servers, and wait. Otherwise follow docs/recovery/lost-changes.md";

    assertThat(Advice.of("east/1", next, Set.of(), /* isUpgradeFinal= */ false).commands())
        .containsExactly("replication accept-loss --from east");
    assertThat(Advice.of("east/1", next, Set.of(), /* isUpgradeFinal= */ true).commands())
        .isEmpty();
  }

  @Test
  void regionToGiveUp_problemThatSaysSo_namesIt() {
    String problem = "Otherwise stop the region, and run 'isochrone region forget east --lost'";

    assertThat(Advice.regionToGiveUp(problem)).contains("east");
    assertThat(Advice.regionToGiveUp(FAILED_OVER)).isEmpty();
  }

  @Test
  void of_commandThatRepairsNothing_doesNothing() {
    assertThat(
            Advice.of(
                "east/0",
                "isochrone debug collect, if this lasts",
                Set.of(),
                /* isUpgradeFinal= */ true))
        .isEqualTo(new Advice(/* startsServers= */ false, List.of()));
  }
}
