package dev.isochrone.zone;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.PartitionReplica;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of this node's partitions to other nodes while its wall clock is wrong.
 * A partition that no other node can lead stays here; its timestamps follow the other nodes' time
 * even then. Not thread-safe.
 */
final class WrongClockGuard {
  /** A transfer interrupts the writes of a partition, so a failed one is not repeated at once. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(WrongClockGuard.class);

  private final BooleanSupplier isClockWrong;
  private final Supplier<RegionEntry> region;
  private final Gateway.Replicas replicas;
  private final Ticker ticker;

  /** The last transfer of each partition. */
  private final Map<Integer, Attempt> attempts = new HashMap<>();

  private record Attempt(int number, long nanos) {}

  /**
   * Creates a guard.
   *
   * @param isClockWrong whether this node must not lead
   */
  WrongClockGuard(
      BooleanSupplier isClockWrong,
      Supplier<RegionEntry> region,
      Gateway.Replicas replicas,
      Ticker ticker) {
    this.isClockWrong = isClockWrong;
    this.region = region;
    this.replicas = replicas;
    this.ticker = ticker;
  }

  /** Starts the transfers that are necessary now. Call it about every 200 ms. */
  void tick() {
    if (!isClockWrong.getAsBoolean()) {
      attempts.clear();
      return;
    }
    for (PartitionEntry partition : region.get().layout().partitions()) {
      replicas
          .find(partition.id())
          .ifPresent(
              replica -> {
                if (replica.isLeader()) {
                  transfer(partition.id(), replica);
                } else {
                  attempts.remove(partition.id());
                }
              });
    }
  }

  private void transfer(int partition, PartitionReplica replica) {
    Attempt last = attempts.get(partition);
    long nanos = ticker.nanos();
    if (last != null && nanos - last.nanos() < RETRY_INTERVAL.toNanos()) {
      return;
    }
    List<MemberId> candidates = candidates(replica);
    if (candidates.isEmpty()) {
      return;
    }
    int number = last == null ? 0 : last.number() + 1;
    attempts.put(partition, new Attempt(number, nanos));
    NodeId to = new NodeId(candidates.get(number % candidates.size()).name());
    LOG.warn(
        "this node's clock is wrong; it transfers the leadership of partition {} to {}",
        partition,
        to);
    var unused = replica.transferLeadership(to);
  }

  /** The followers that answer, the most advanced first. */
  private static List<MemberId> candidates(PartitionReplica replica) {
    return replica.status().role() instanceof MemberStatus.Leader leader
        ? leader.followers().entrySet().stream()
            .sorted(Map.Entry.<MemberId, Long>comparingByValue().reversed())
            .map(Map.Entry::getKey)
            .toList()
        : List.of();
  }
}
