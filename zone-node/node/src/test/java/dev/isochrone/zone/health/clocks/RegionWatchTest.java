package dev.isochrone.zone.health.clocks;

import static dev.isochrone.zone.partition.TwoRegions.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.zone.partition.TwoRegions;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RegionWatchTest {
  private final Set<NodeId> running = new HashSet<>();
  private long nanos;
  private final RegionWatch watch =
      new RegionWatch(
          TwoRegions::directory,
          () -> nanos,
          (node, callback) ->
              callback.accept(
                  Optional.of(new RemoteClocks.Reading(0, 0))
                      .filter(any -> running.contains(node.id()))));

  private boolean isAwayAfter(int ticks) {
    for (int i = 0; i < ticks; i++) {
      nanos += Duration.ofMillis(200).toNanos();
      watch.tick();
    }
    return watch.isAway(EU);
  }

  @Test
  void region_isAwayAfterTenSeconds_untilAnyNodeAnswers() {
    watch.onNoAnswer(EU);
    assertThat(isAwayAfter(49)).isFalse();
    assertThat(isAwayAfter(2)).isTrue();

    running.add(TwoRegions.NEIGHBOUR);
    assertThat(isAwayAfter(2)).isFalse();
    watch.onNoAnswer(EU);
    assertThat(isAwayAfter(100)).isFalse();
  }

  @Test
  void region_afterAPauseOfThisNode_isNotAwayAtOnce() {
    watch.onNoAnswer(EU);
    nanos += Duration.ofMinutes(1).toNanos();

    assertThat(isAwayAfter(10)).isFalse();
  }
}
