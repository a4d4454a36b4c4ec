package dev.isochrone.region.control;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Asia has just renewed a lease of ten seconds, and is declared lost. */
class RegionFailoversTest {
  private static final ClusterId CLUSTER = Places.CLUSTER.id();

  private GlobalDirectoryState state = Places.allPlaced();
  private Duration now = Duration.ZERO;
  private RegionFailovers failovers;

  @BeforeEach
  void loseAsia() {
    failovers = leader();
    apply(new GlobalDirectoryCommand.RaiseFormatLevel(FormatLevel.NEWEST));
    apply(
        new GlobalDirectoryCommand.SetLeases(
            new LeasePolicy.Settings(Duration.ofSeconds(10), Duration.ZERO)));
    apply(new GlobalDirectoryCommand.EnforceLeases(1));
    assertThat(renew()).isInstanceOf(Outcome.Done.class);
    Departure lost =
        new Departure(
            ASIA, state.origin(ASIA).orElseThrow(), Departure.Stage.LOST, HlcTimestamp.MIN);
    apply(new GlobalDirectoryCommand.BeginDeparture(lost, Optional.empty(), List.of(EU)));
  }

  @Test
  void endDepartures_lostRegionHasLease_waitsUntilItHasRunOut() {
    now = Duration.ofSeconds(10);
    assertThat(renew()).isInstanceOf(Outcome.Refused.class);
    assertThat(removesAsia()).isFalse();

    now = Duration.ofSeconds(11);
    assertThat(removesAsia()).isTrue();
  }

  @Test
  void endDepartures_newLeader_countsFromItsFirstRound() {
    now = Duration.ofSeconds(60);
    failovers = leader();
    assertThat(removesAsia()).isFalse();

    now = Duration.ofSeconds(71);
    assertThat(removesAsia()).isTrue();
  }

  @Test
  void leases_lostRegionHasLease_areNotTurnedOff() {
    assertThat(failovers.leases(CLUSTER, Optional.of(LeasePolicy.Settings.OFF)).join())
        .isInstanceOf(Outcome.Refused.class);
  }

  private boolean removesAsia() {
    var unused = failovers.endDepartures(state.departures().pending()).join();
    return state.departures().isRemoved(ASIA);
  }

  private Outcome<Integer> renew() {
    return failovers.renew(CLUSTER, ASIA, new NodeId("asia-a"), 1).join();
  }

  private void apply(GlobalDirectoryCommand command) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).isEmpty();
    state = result.state();
  }

  @SuppressWarnings("NullAway") // Leases use neither the region's directory nor its nodes.
  private RegionFailovers leader() {
    GlobalDirectory directory =
        new GlobalDirectory() {
          @Override
          public GlobalDirectoryState state() {
            return state;
          }

          @Override
          public CompletableFuture<Outcome<GlobalDirectoryState>> propose(
              GlobalDirectoryCommand command) {
            CommandResult<GlobalDirectoryState> result = state.apply(command);
            state = result.state();
            return CompletableFuture.completedFuture(result.outcome());
          }
        };
    return new RegionFailovers(
        new ControlPlane(
            new ControlPlane.ControllerIdentity(EU, "test", () -> CLUSTER), directory, null, null),
        null,
        controllers -> CompletableFuture.completedFuture(false),
        () -> now.toMillis(),
        () -> now.toNanos());
  }
}
