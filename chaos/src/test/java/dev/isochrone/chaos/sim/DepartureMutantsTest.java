package dev.isochrone.chaos.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.departures.FlushRounds;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.homes.DepartureRelay;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.outbox.PeerCopier;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.Departures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the simulator detects deliberate bugs in the departure of regions. */
@Tag("full")
class DepartureMutantsTest {
  private static final int SEEDS = 200;

  /** Deliberate bugs, each inserted at one mutation point. */
  enum Mutant implements MutationPoints {
    /** Survivors don't exchange what they have of a lost region. */
    NO_RELAY("[LOSE]") {
      @Override
      public Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> relay(
          DepartureRelay relay, PartitionReplica replica) {
        Departures departures = replica.metadata().parts().departures();
        return departures
            .relayed()
            .map(key -> new RowStep(key, key, /* isLast= */ true, List.of()))
            .map(step -> replica.propose(new OwnershipCommand.Relay(departures.seals(), step)));
      }
    },

    /** The relay begins a second after the least frontier. */
    SHORT_RELAY("[LOSE]") {
      @Override
      public Departure departure(Departure original, SimulatedRegion region) {
        return new Departure(
            original.region(),
            original.origin(),
            original.stage(),
            original.sharedUpTo().plus(1_000L << 16));
      }
    },

    /** Survivors keep no versions that their region has yet to decide about. */
    NO_UNDECIDED("[LOSE]") {
      @Override
      public void prepare(DepartureRelay relay) {
        // The log never gets the command.
      }
    },

    /** A leaving region takes writes until it learns of its removal. */
    NO_FREEZE("[LEAVE]") {
      @Override
      public Departure departure(Departure original, SimulatedRegion region) {
        return original.origin().equals(region.origin())
            ? Departure.leaving(new Region("nowhere"), new Origin(99))
            : original;
      }
    },

    /** A region is removed without waiting for its last changes. */
    NO_FLUSH("[LEAVE]") {
      @Override
      public FlushRounds rounds(FlushRounds original) {
        return new FlushRounds(original.departures(), original.partitions(), 0, original.waiting());
      }
    },

    /** A leaving region is removed before it has decided about its last versions. */
    ONE_ROUND("[LEAVE]") {
      @Override
      public FlushRounds rounds(FlushRounds original) {
        return new FlushRounds(original.departures(), original.partitions(), 1, original.waiting());
      }
    },

    /** No region copies inherited rows to one that joins. */
    NO_OWNER("[LOSE, JOIN]") {
      @Override
      public PeerCopier.Owners owners(PeerCopier.Owners original) {
        return (key, writer) -> Optional.of(new Origin(99));
      }
    },

    /** A lost region that comes back ignores what its links are told. */
    IGNORED_REMOVAL("[LOSE]") {
      @Override
      public void onRegionRemoved(LinkedOutbox outbox, LinkSource sender) {
        // The region goes on taking writes.
      }
    };

    /** The steps of the scenarios that can show the bug. */
    private final String steps;

    Mutant(String steps) {
      this.steps = steps;
    }
  }

  @ParameterizedTest
  @EnumSource(Mutant.class)
  void run_withMutant_fails(Mutant mutant) {
    assertThatThrownBy(() -> runSeeds(mutant)).hasCauseInstanceOf(AssertionError.class);
  }

  private static void runSeeds(Mutant mutant) {
    for (int i = 0; i < SEEDS; i++) {
      long seed = Scenario.FIRST_SEED_WITH_STEPS + i;
      if (Scenario.of(seed).steps().toString().equals(mutant.steps)) {
        var _ = SimulationResult.run(Scenario.of(seed), seed, mutant);
      }
    }
  }
}
