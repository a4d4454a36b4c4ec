package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.shared.SharedLog;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.Advance;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Advances the cursors of many senders in the partitions of one log. */
class AdvanceCursorsTest {
  private static final int PARTITIONS = 8;
  private static final int SENDERS = 64;
  private static final MemberId MEMBER = new MemberId("a");

  private final List<PartitionReplica> replicas = new ArrayList<>();
  private LinkedRegions regions;

  @BeforeEach
  void open() throws IOException {
    regions = new LinkedRegions(Entries.REMOTE);
    HybridClock clock = HybridClock.unbounded(() -> 1_000, HybridClock.OFFSET_MAX);
    // An entry has room for the command once, but not twice.
    SharedLog log =
        new SharedLog(
            new GroupId(new UUID(0, 1)),
            0,
            MEMBER,
            140 * SENDERS,
            regions.responses,
            (position, leaving) -> {});
    for (int id : IntStream.range(0, PARTITIONS).toArray()) {
      LogPreamble preamble =
          new LogPreamble(
              new PartitionIdentity(
                  new OriginPartition(Entries.LOCAL, id), 1, List.of(SlotRange.ALL)),
              List.of(Entries.REMOTE),
              List.of(),
              0,
              List.of(),
              HomeVersions.NONE,
              0,
              SplitPlan.NONE,
              List.of(),
              /* checksStart= */ false);
      replicas.add(
          regions.open(
              Stores.inMemory(),
              preamble,
              clock,
              new PartitionReplica.GroupFactory() {
                @Override
                public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
                  return log.add(id, state, from -> state.export());
                }
              }));
    }
    log.start((state, transfer) -> new SingleMemberGroup<>(state, MEMBER, regions.logs));
    replicas.forEach(PartitionReplica::tick);
  }

  @AfterEach
  void close() {
    regions.close();
  }

  @Test
  void advance_equalPartitions_shareOneEntryAndOneResult() {
    advance(0, 5, Map.of());

    PartitionMetadata first = replicas.get(0).metadata();
    assertThat(OriginFrontier.resolved(first, Entries.REMOTE)).isEqualTo(Entries.at(1_005));
    assertThat(first.time().closed()).isGreaterThan(Entries.at(1_005));
    for (PartitionReplica replica : replicas) {
      assertThat(replica.metadata().applied()).isEqualTo(first.applied());
      assertThat(replica.metadata().time().closed()).isEqualTo(first.time().closed());
      assertThat(replica.metadata().parts().cursors()).isSameAs(first.parts().cursors());
    }
  }

  @Test
  void advance_partitionLacksItsRows_staysBehind() {
    advance(0, 3, Map.of(1, Advance.LEFT_OUT));
    advance(0, 5, Map.of(1, 3L, 2, 3L, 3, 4L));
    advance(5, 6, Map.of());

    assertThat(replicas)
        .extracting(replica -> replica.frontier(Entries.REMOTE).sequence())
        .startsWith(6L, 0L, 6L, 3L, 6L);
    assertThat(replicas.get(2).metadata().parts().cursors())
        .isSameAs(replicas.get(0).metadata().parts().cursors());
  }

  private void advance(long from, long to, Map<Integer, Long> after) {
    List<Advance> advances = new ArrayList<>();
    for (int id = 0; id < SENDERS; id++) {
      OriginPartition sender = new OriginPartition(Entries.REMOTE, id);
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(sender, 1, SENDERS),
              new ChangeBatch.Interval(from, to, 0, to - from),
              false,
              Entries.at(1_000 + to),
              0,
              List.of(),
              Freeze.NONE);
      advances.add(new Advance(sender, Optional.of(batch), new TreeMap<>(after)));
    }
    assertThat(PartitionReplica.advance(replicas, new AdvanceCursors(1, advances)))
        .isCompletedWithValue(Optional.empty());
  }
}
