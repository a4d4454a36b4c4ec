package dev.isochrone.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.testing.ForSeeds;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimedFaultTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "for 8s, kill leader of A",
        "for 1s, kill at every step of a copy",
        "for 8s, unplug second follower of A",
        "for 8s, move clock of leader of A 1h ahead",
        "for 8s, move clock of nodes of A 90s behind",
        "for 8s, empty disk of follower of A",
        "for 8s, lose logs of leader of B",
        "for 8s, revert disk of leader of A and nodes of B",
        "for 8s, replace follower of A",
        "for 8s, move rows of A to B",
        "for 8s, move rows of A to B without waiting, flapping 500ms",
        "for 8s, fail over A to C",
        "for 8s, fail over A",
        "for 8s, fail back A",
        "for 8s, split B",
        "for 8s, merge B",
        "for 8s, use leases of 4s",
        "for 8s, restart nodes of A in turn",
        "after 2s, for 1500ms, pause nodes of A and controllers of B",
        "for 10s, press 3 times",
        "for 10s, refuse A from others, flapping 500ms",
        "for 10s, cut others from A one way",
        "for 10s, refuse others from A one way",
        "for 10s, slow A from B by 150ms~20ms",
        "for 10s, slow A from B by 2s one way",
        "for 10s, narrow A from B to 250KB/s",
        "for 10s, slice A from B into 64B every 100us one way",
        "for 10s, reset follower of A from nodes of A after 2s"
      })
  void toString_afterParse_equalsText(String text) {
    assertThat(TimedFault.parse(text)).hasToString(text);
  }

  @Test
  void parse_validText_returnsFault() {
    assertThat(TimedFault.parse("after 2s, for 10s, cut leader of B from A one way"))
        .isEqualTo(
            new TimedFault(
                Duration.ofSeconds(2),
                Duration.ofSeconds(10),
                new Fault.DegradeNetwork(
                    ServerSelector.of(Role.LEADER, 1),
                    ServerSelector.of(Role.ALL, 0),
                    /* oneWay= */ true,
                    new Toxic.BlackHole()),
                Optional.empty()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kill leader of A",
        "for 8s, move rows of A to A",
        "for 0s, kill leader of A",
        "for 8s, kill",
        "for 8s, kill at every step of a dance",
        "for 8s, empty disk",
        "for 8s, move clock of A 1h",
        "for 8s, move clock of A 0s ahead",
        "for 8s, empty disk follower of A",
        "for 8s, revert disk of others of A",
        "for 8s, kill leader of a",
        "for 8s, kill leader of AB",
        "for 8s, press 1 times",
        "for 8s, slow A from B",
        "for 8s, cut nodes of A from nodes of A",
        "for 8s, refuse A from B, flapping 1ms",
        "for ever, kill A"
      })
  void parse_invalidText_failsWithMessage(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TimedFault.parse(text))
        .withMessageMatching(".{10,}");
  }

  @ForSeeds
  void randomDrill_writtenAndReadAgain_equalsOriginal(long seed) {
    Drill drill = RandomDrill.generate(seed, 3, /* proxies= */ true);

    assertThat(DrillFile.of(drill).toDrill()).isEqualTo(drill);
    assertThat(drill.requiredRegions()).isLessThanOrEqualTo(3);
    assertThat(RandomDrill.generate(seed, 3, /* proxies= */ false).needsProxies()).isFalse();
  }
}
