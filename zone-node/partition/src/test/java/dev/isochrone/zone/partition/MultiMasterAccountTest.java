package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.ConflictRecord.State;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;

/**
 * Checks every acknowledged write after regions wrote the same rows with delayed replication,
 * crashes and replays. Exactly one of these is true: the write is visible, a writer that had seen
 * it replaced it, or it is recorded as lost. All regions agree.
 */
@Tag("ci")
class MultiMasterAccountTest {
  private static final int STEPS = 120;

  @ForSeeds(300)
  void acknowledgedWrites_areVisibleOverwrittenOrRecorded(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    try (MultiMasterHarness harness = new MultiMasterHarness(random, 2 + (int) (seed % 2))) {
      for (int i = 0; i < STEPS; i++) {
        harness.step();
        assertThat(harness.regions).allMatch(MultiMasterHarness.Member::hasAnnouncedAll);
      }
      harness.deliverAll();

      requireConverged(harness);
      requireAccountedFor(harness);
    }
  }

  private static void requireConverged(MultiMasterHarness harness) {
    MultiMasterHarness.Member first = harness.regions.get(0);
    for (MultiMasterHarness.Member region : harness.regions) {
      for (StoredKey key : MultiMasterHarness.keys()) {
        Optional<StoredRow> row = region.store().newest(key);
        assertThat(row).isEqualTo(first.store().newest(key));
      }
      assertThat(region.conflicts()).isEqualTo(first.conflicts());
    }
  }

  private static void requireAccountedFor(MultiMasterHarness harness) {
    MultiMasterHarness.Member region = harness.regions.get(0);
    Set<Stamp> visible = new HashSet<>();
    for (StoredKey key : MultiMasterHarness.keys()) {
      region.row(key).ifPresent(row -> visible.addAll(row.versions().keySet()));
    }
    Set<Stamp> overwritten = new HashSet<>();
    harness.acknowledged.values().forEach(write -> overwritten.addAll(write.seen()));
    Map<Stamp, ConflictRecord> conflicts = region.conflicts();

    assertThat(harness.acknowledged.keySet()).containsAll(conflicts.keySet());
    assertThat(harness.acknowledged.keySet()).containsAll(visible);
    for (MultiMasterHarness.Acknowledged write : harness.acknowledged.values()) {
      ConflictRecord conflict = conflicts.get(write.stamp());
      boolean recorded = conflict != null && conflict.state() == State.RECORDED;
      assertThat(count(visible, write) + count(overwritten, write) + (recorded ? 1 : 0))
          .as("accounts of %s: %s", write.stamp(), conflict)
          .isEqualTo(1);
      if (conflict != null) {
        assertThat(write.key().tableId()).isEqualTo(MultiMasterHarness.LWW);
        assertThat(conflict.winner().stamp()).isGreaterThan(write.stamp());
      }
      if (conflict != null && conflict.state() == State.WITHDRAWN) {
        assertThat(overwritten).contains(write.stamp());
      }
    }
  }

  private static int count(Set<Stamp> among, MultiMasterHarness.Acknowledged write) {
    return among.contains(write.stamp()) ? 1 : 0;
  }
}
