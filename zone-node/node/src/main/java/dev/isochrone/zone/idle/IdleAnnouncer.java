package dev.isochrone.zone.idle;

import static java.util.stream.Collectors.groupingBy;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.model.Origin;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Makes the {@link IdleNotice}s of the partitions that this node leads. A notice says that a
 * partition has had no write from its last change until some time. A replica that has that change
 * can then compute its staleness from the later time. Thread-safe; never blocks.
 *
 * <p>A notice is a strong read of the time of a partition's last change. The order of the steps
 * makes it true: read the clock, confirm the leadership, and then read the time of the last change.
 * No newer leader can have acknowledged a write before the clock was read, and this leader notes a
 * change before it acknowledges it.
 *
 * @param interval the time between two calls of {@link #announce}
 * @param notices takes one notice per Raft log, which several partitions can share. Called on any
 *     thread; must not block
 */
public record IdleAnnouncer(
    Origin origin, HybridClock clock, Duration interval, Consumer<IdleNotice> notices) {

  /** Announces those of the node's replicas that lead and are idle. */
  public void announce(List<PartitionReplica> replicas) {
    if (clock.tick() instanceof TickResult.Issued issued) {
      HlcTimestamp now = issued.reading().at();
      replicas.stream()
          .filter(replica -> replica.isLeader() && isIdle(replica, now))
          .collect(groupingBy(PartitionReplica::groupId))
          .forEach((log, sharing) -> announce(log, sharing, now));
    }
  }

  /**
   * Whether the partition has had no change for half an interval. A busy partition needs no
   * notices, because each write advances its closed timestamp.
   */
  private boolean isIdle(PartitionReplica replica, HlcTimestamp now) {
    return now.millis() - replica.lastChange().millis() >= interval.toMillis() / 2;
  }

  /**
   * Confirms the leadership once for all partitions of a log, through the first of them, and then
   * sends their notice. That partition can leave for another log meanwhile, and the confirmation
   * may then be that of the other log. So it counts only if the partition is still in this log
   * afterwards.
   */
  private void announce(GroupId log, List<PartitionReplica> sharing, HlcTimestamp until) {
    var _ =
        sharing
            .get(0)
            .group()
            .confirmLeadership()
            .thenAccept(confirmation -> {
              boolean isOfLog = sharing.get(0).groupId().equals(log);
              if (confirmation == Confirmation.CONFIRMED && isOfLog) {
                send(log, sharing, until);
              }
            });
  }

  private void send(GroupId log, List<PartitionReplica> sharing, HlcTimestamp until) {
    SortedMap<Integer, HlcTimestamp> since = new TreeMap<>();
    for (PartitionReplica replica : sharing) {
      PartitionMetadata metadata = replica.metadata();
      // Leave out a partition that has left for another log meanwhile, because the confirmation
      // does not cover it. Leave out one whose log has lost changes, or may have (isInDoubt). Also
      // leave out one that is about to give slots away: the other partition may have begun to write
      // them before this leader has applied the split.
      if (replica.isLeader()
          && replica.groupId().equals(log)
          && hasAllWrites(metadata)
          && !replica.isInDoubt()
          && !replica.splitPlan().isGiveDue(metadata)) {
        since.put(metadata.identity().orElseThrow().self().partition(), replica.lastChange());
      }
    }
    if (!since.isEmpty()) {
      notices.accept(new IdleNotice(origin, until, since));
    }
  }

  /**
   * Whether the partition has begun (it has its identity), and its region is not leaving the
   * cluster. The rows of such a departing region may already have a new home that writes them, so
   * this partition's last change says nothing about them.
   */
  private static boolean hasAllWrites(PartitionMetadata metadata) {
    return metadata.identity().isPresent() && !metadata.isDeparting();
  }
}
