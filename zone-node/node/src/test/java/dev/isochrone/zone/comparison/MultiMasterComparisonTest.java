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
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares and repairs the multi-master rows of three regions with real partition states. */
@Tag("ci")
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
        world.regions.get(1).apply(new OutboxCommand.Resend(key), HlcTimestamp.MIN);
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

  @ForSeeds(30)
  void compare_someRegionsForgotDeletions_findsNothingAndRowsConverge(long seed)
      throws RefusedException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    try (MultiMasterHarness world = new MultiMasterHarness(random, 3)) {
      for (int round = 0; round < 4; round++) {
        for (StoredKey key : MultiMasterHarness.keys()) {
          world.delete(world.regions.get(random.nextInt(3)), key);
          world.delete(world.regions.get(random.nextInt(3)), key);
          settle(world);
          world.regions.stream().filter(it -> random.nextBoolean()).forEach(it -> it.forget(key));
        }
        for (int i = 0; i < 3; i++) {
          assertThat(repairAll(world)).isZero();
          step(world, 6);
        }
        settle(world);
        List<Optional<SiblingSet>> first = rows(world.regions.get(0));
        world.regions.forEach(region -> assertThat(rows(region)).isEqualTo(first));
      }
    }
  }

  @Test
  void compare_siblingOfForgottenDeletionIsOnItsWay_findsNothing() throws RefusedException {
    try (MultiMasterHarness world = world(1)) {
      StoredKey key = MultiMasterHarness.keys().get(1);
      assertThat(key.tableId()).isEqualTo(MultiMasterHarness.VECTOR);
      world.delete(world.regions.get(0), key);
      settle(world);
      world.regions.get(1).forget(key);
      world.putUnread(world.regions.get(0), key);

      assertThat(repairAll(world)).isZero();

      world.lose(world.regions.get(0), world.regions.get(1));
      assertThat(repairAll(world)).isOne();
      settle(world);
      assertThat(world.regions.get(1).row(key)).isEqualTo(world.regions.get(0).row(key));
    }
  }

  private static Command delete(StoredKey key, Optional<CausalContext> context) {
    return new RowCommand.Write(
        Optional.empty(),
        List.of(
            new Mutation(
                key,
                Optional.empty(),
                Condition.None.NONE,
                new Mutation.RoutedBy(1, 0, 0),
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

  /** The rows of a region; a deleted row is as good as absent. */
  private static List<Optional<SiblingSet>> rows(Member region) {
    return MultiMasterHarness.keys().stream()
        .map(key -> region.row(key).filter(row -> !row.isTombstone()))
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
          home.apply(new OutboxCommand.Resend(difference.key()), HlcTimestamp.MIN);
          found++;
        }
      }
    }
    return found;
  }
}
