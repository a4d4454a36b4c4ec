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
 * Makes the idle notices of the partitions that this node leads. Thread-safe; never blocks.
 *
 * <p>A notice is a strong read of the time of the last change. The order of the steps makes it
 * true: read the clock, confirm the leadership, then read that time. No other leader can have
 * acknowledged a write before the clock was read, and this one notes a change before it answers.
 *
 * @param interval the time between two calls of {@link #announce}
 * @param notices takes one notice per Raft log, on any thread; must not block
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

  /** Each write closes its own time, so a busy partition needs no notices. */
  private boolean isIdle(PartitionReplica replica, HlcTimestamp now) {
    return now.millis() - replica.lastChange().millis() >= interval.toMillis() / 2;
  }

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
      // The confirmation says nothing about a partition that has left for another log meanwhile,
      // nor about a child that may have begun before this leader has applied the split.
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

  /** The rows of a frozen partition may have a new home that writes them. */
  private static boolean hasAllWrites(PartitionMetadata metadata) {
    return metadata.identity().isPresent() && !metadata.isDeparting();
  }
}
