package dev.isochrone.chaos.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the simulator detects deliberate bugs in moves and failovers. */
@Tag("full")
class HomeMutantsTest {
  private static final int SEEDS = 600;

  /** Deliberate bugs, each inserted at one mutation point. */
  enum Mutant implements MutationPoints {
    /** A new home serves rows without waiting for the freezes of former ones. */
    NO_WAIT(Scenario.Homes.MOVE) {
      @Override
      public Directory gatewayDirectory(Directory original, boolean isForWrite) {
        return isForWrite ? withoutFormerHomes(original) : original;
      }
    },
    /** Staleness and sessions count the present home only. */
    NO_FORMER_WRITERS(Scenario.Homes.MOVE) {
      @Override
      public Directory gatewayDirectory(Directory original, boolean isForWrite) {
        return isForWrite ? original : withoutFormerHomes(original);
      }
    },
    /** No freeze stops a write, because all writes claim a home version of the future. */
    IGNORED_VERSION(Scenario.Homes.MOVE) {
      @Override
      public Directory gatewayDirectory(Directory original, boolean isForWrite) {
        HomeVersions future = new HomeVersions(1_000, new TreeMap<>());
        return isForWrite ? with(original, original.overrides().byTable(), future) : original;
      }
    },
    /** A client repeats a write at the new home without asking the old one. */
    BLIND_RETRY(Scenario.Homes.MOVE) {
      @Override
      public boolean followsWithUnknownOutcome() {
        return true;
      }
    },
    /** An heir applies late writes. */
    APPLIED_LATE(Scenario.Homes.FAIL_OVER) {
      @Override
      public Directory classifyingDirectory(Directory original) {
        return withoutFormerHomes(original);
      }
    };

    /** The scenarios that can show the bug. */
    private final Scenario.Homes homes;

    Mutant(Scenario.Homes homes) {
      this.homes = homes;
    }
  }

  @ParameterizedTest
  @EnumSource(Mutant.class)
  void run_withMutant_fails(Mutant mutant) {
    assertThatThrownBy(() -> runSeeds(mutant)).hasCauseInstanceOf(AssertionError.class);
  }

  private static void runSeeds(Mutant mutant) {
    for (int i = 0; i < SEEDS; i++) {
      long seed = Scenario.FIRST_SEED_WITH_MOVES + i;
      if (Scenario.of(seed).homes() == mutant.homes) {
        var _ = SimulationResult.run(Scenario.of(seed), seed, mutant);
      }
    }
  }

  private static Directory withoutFormerHomes(Directory original) {
    SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> byTable = new TreeMap<>();
    original
        .overrides()
        .byTable()
        .forEach((table, homes) -> {
          SortedMap<Bytes, HomeOverrides.MovedHome> plain = new TreeMap<>(homes);
          plain.replaceAll(
              (token, moved) -> new HomeOverrides.MovedHome(moved.home(), moved.epoch()));
          byTable.put(table, plain);
        });
    return with(original, byTable, original.overrides().versions());
  }

  private static Directory with(
      Directory original,
      SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> byTable,
      HomeVersions versions) {
    return new Directory(
        original.version(),
        original.cluster(),
        original.regions(),
        original.tables(),
        original.domains(),
        new HomeOverrides(original.overrides().secret(), byTable, versions));
  }
}
