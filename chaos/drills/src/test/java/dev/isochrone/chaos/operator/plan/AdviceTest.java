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
    assertThat(Advice.of("east", FAILED_OVER, Set.of("west")))
        .isEqualTo(new Advice(/* startsServers= */ true, List.of("region failback east")));
  }

  @Test
  void of_lostRegion_forgetsIt() {
    assertThat(Advice.of("east", FAILED_OVER, Set.of("east")).commands())
        .contains("region forget east --lost --yes");
  }

  @Test
  void of_commandWithOptions_takesItWholeAndStartsNothing() {
    assertThat(
            Advice.of(
                "east/0 -> west", "isochrone replication resume --from east --to west", Set.of()))
        .isEqualTo(
            new Advice(
                /* startsServers= */ false, List.of("replication resume --from east --to west")));
  }

  @Test
  void of_lostChanges_acceptsTheLossOfTheRegion() {
    assertThat(Advice.of("east/1", "follow docs/operating/lost-changes.md", Set.of()).commands())
        .containsExactly("replication accept-loss --from east");
  }

  @Test
  void of_commandThatRepairsNothing_doesNothing() {
    assertThat(Advice.of("east/0", "isochrone debug collect, if this lasts", Set.of()))
        .isEqualTo(new Advice(/* startsServers= */ false, List.of()));
  }
}
