package dev.isochrone.zone.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.TwoRegions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HistoryUpkeepTest {
  @Test
  void withWholePatches_windowBeginsWithinAPatch_keepsAllItsHistory() {
    TableSpec table =
        TwoRegions.cities("FR").with(TableAttributes.NONE.withHistory(Duration.ofSeconds(10)));
    var open =
        new LoadState.Open("commit", table.name(), 9, LoadState.Role.PATCH)
            .withDecision(second(70));
    var published = new LoadState.Span(second(20), second(49), second(50));
    TableSpec patched =
        table.with(
            new LoadState(
                0,
                HlcTimestamp.MIN,
                Optional.of(open),
                List.of(published),
                /* hasLostMoves= */ false));

    assertThat(
            Stream.of(25, 59, 60, 999)
                .map(end -> HistoryUpkeep.withWholePatches(patched, second(end))))
        .containsExactly(second(25), second(30), second(60), second(80));
  }

  private static HlcTimestamp second(int number) {
    return HlcTimestamp.of(number * 1_000L, 0);
  }
}
