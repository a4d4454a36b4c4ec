package dev.isochrone.zone.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.comparison.RowDifference;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.MultiMasterHarness;
import dev.isochrone.zone.partition.MultiMasterHarness.Member;
import dev.isochrone.zone.partition.Mutation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGeneratorFactory;

/** Compares and repairs the multi-master rows of three regions with real partition states. */
class MultiMasterComparisonTest {
  @ForSeeds(20)
  void compare_whileAllRegionsWrite_findsNothing(long seed) throws RefusedException {
    try (MultiMasterHarness world = world(seed)) {
      for (int i = 0; i < 10; i++) {
        step(world, 20);
        assertThat(repairAll(world)).isZero();
      }
    }
  }

  @ForSeeds(50)
  void resend_regionLostChanges_oneRoundRestoresAllVersions(long seed) throws RefusedException {
    try (MultiMasterHarness world = world(seed)) {
      step(world, 60);
      world.lose(world.regions.get(0), world.regions.get(1));
      settle(world);
      List<Optional<SiblingSet>> right = rows(world.regions.get(2));
      boolean isWrong = !rows(world.regions.get(1)).equals(right);

      assertThat(repairAll(world) > 0).isEqualTo(isWrong);

      settle(world);
      world.regions.forEach(region -> assertThat(rows(region)).isEqualTo(right));
      assertThat(repairAll(world)).isZero();
    }
  }

  @ForSeeds(20)
  void resend_rowsWereOverwrittenMeanwhile_inventsNoConflict(long seed) {
    try (MultiMasterHarness world = world(seed)) {
      step(world, 60);
      settle(world);
      Member writer = world.regions.get(0);
      Map<Stamp, ConflictRecord> conflicts = writer.conflicts();
      for (StoredKey key : MultiMasterHarness.keys()) {
        world.regions.get(1).apply(new Command.Resend(key), HlcTimestamp.MIN);
        writer.apply(delete(key, Optional.empty()), HlcTimestamp.MIN);
        writer.apply(delete(key, Optional.of(CausalContext.EMPTY)), HlcTimestamp.MIN);
      }
      Map<Stamp, ConflictRecord> expected = writer.conflicts();
      List<Optional<SiblingSet>> right = rows(writer);

      settle(world);

      assertThat(writer.conflicts()).containsAllEntriesOf(conflicts).isEqualTo(expected);
      world.regions.forEach(region -> assertThat(rows(region)).isEqualTo(right));
    }
  }

  private static Command delete(StoredKey key, Optional<CausalContext> context) {
    return new Command.Write(
        List.of(
            new Mutation(
                key,
                Optional.empty(),
                Condition.None.NONE,
                new Mutation.RoutedBy(1, 0),
                new RowVersion.WrittenBy(1, 1),
                context)));
  }

  private static MultiMasterHarness world(long seed) {
    return new MultiMasterHarness(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), 3);
  }

  private static void step(MultiMasterHarness world, int steps) {
    for (int i = 0; i < steps; i++) {
      world.step();
    }
  }

  /** The rows of a region; a deletion that may be forgotten is as good as absent. */
  private static List<Optional<SiblingSet>> rows(Member region) {
    return MultiMasterHarness.keys().stream()
        .map(
            key ->
                region
                    .row(key)
                    .filter(row -> key.tableId() != MultiMasterHarness.LWW || !row.isTombstone()))
        .toList();
  }

  /** Delivers all changes, and moves all frontiers past them. */
  private static void settle(MultiMasterHarness world) {
    world.deliverAll();
    for (Member from : world.regions) {
      world.regions.stream().filter(to -> !to.equals(from)).forEach(to -> world.lose(from, to));
    }
  }

  /** Compares all pairs of regions, and returns the number of differences. */
  private static int repairAll(MultiMasterHarness world) throws RefusedException {
    int found = 0;
    for (Member home : world.regions) {
      RowScope scope = new RowScope(home.self(), 0, (key, writer) -> Optional.of(writer));
      for (Member copy : world.regions) {
        CopyComparison comparison =
            new CopyComparison(new StoredRows(home.store(), scope), () -> false);
        for (int table : List.of(MultiMasterHarness.LWW, MultiMasterHarness.VECTOR)) {
          assertThat(
                  comparison.compare(
                      SlotSpan.of(table, SlotRange.ALL), new StoredRows(copy.store(), scope)))
              .isEmpty();
        }
        assertThat(comparison.staleFrontier()).isEmpty();
        for (RowDifference difference : comparison.differences()) {
          home.apply(new Command.Resend(difference.key()), HlcTimestamp.MIN);
          found++;
        }
      }
    }
    return found;
  }
}
