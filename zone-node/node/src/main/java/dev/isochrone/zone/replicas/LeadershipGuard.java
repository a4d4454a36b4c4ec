package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.disk.RegionDisks;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of this node's logs to other nodes while its disk is full or its wall
 * clock is wrong, and does so again if the node is elected again. If no other member has room on
 * its disk, the node keeps the leadership. Even with a wrong wall clock, its timestamps then follow
 * the other nodes' time. Not thread-safe.
 */
public final class LeadershipGuard {
  /** A transfer interrupts the writes of a log, so a failed one is not repeated at once. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(LeadershipGuard.class);

  private final BooleanSupplier isClockWrong;
  private final RegionDisks disks;
  private final Supplier<RegionEntry> region;
  private final LocalReplicas replicas;
  private final Ticker ticker;

  /**
   * For each log, the last transfer that was started. Its number counts the attempts, so that each
   * goes to the next candidate.
   */
  private final Map<Integer, Attempt> attempts = new HashMap<>();

  private record Attempt(int number, long nanos) {}

  public LeadershipGuard(
      BooleanSupplier isClockWrong,
      RegionDisks disks,
      Supplier<RegionEntry> region,
      LocalReplicas replicas,
      Ticker ticker) {
    this.isClockWrong = isClockWrong;
    this.disks = disks;
    this.region = region;
    this.replicas = replicas;
    this.ticker = ticker;
  }

  /** Starts the transfers that are necessary now. Call it about every 200 ms. */
  public void tick() {
    // The two cases treat a node that has not reported on its disk differently. With a full disk,
    // this node hands over only to a node that has said that it has room. With a wrong clock, any
    // node will do unless it has said that its disk is full.
    if (disks.own().isFull()) {
      transferAll("disk is full", disks::hasRoom);
    } else if (isClockWrong.getAsBoolean()) {
      transferAll("clock is wrong", node -> !disks.isFull(node));
    } else {
      attempts.clear();
    }
  }

  private void transferAll(String reason, Predicate<NodeId> canLead) {
    RegionEntry current = region.get();
    for (PartitionEntry partition : current.layout().partitions()) {
      int log = partition.log();
      // Several partitions can share a log, which has the id of its first partition. So this visits
      // each log once.
      if (partition.id() == log) {
        // While a log moves to other nodes, only the nodes of its target are candidates. A member
        // that is about to leave would hand the log back.
        Predicate<NodeId> isCandidate = canLead.and(current.target(log)::contains);
        replicas
            .findLeader(log)
            .ifPresentOrElse(
                replica -> transfer(log, replica, reason, isCandidate), () -> attempts.remove(log));
      }
    }
  }

  private void transfer(
      int log, PartitionReplica replica, String reason, Predicate<NodeId> isCandidate) {
    Attempt last = attempts.get(log);
    long nanos = ticker.nanos();
    if (last != null && nanos - last.nanos() < RETRY_INTERVAL.toNanos()) {
      return;
    }
    List<NodeId> candidates = followers(replica).stream().filter(isCandidate).toList();
    if (candidates.isEmpty()) {
      return;
    }
    int number = last == null ? 0 : last.number() + 1;
    attempts.put(log, new Attempt(number, nanos));
    NodeId to = candidates.get(number % candidates.size());
    LOG.warn("this node's {}; it transfers the leadership of log {} to {}", reason, log, to);
    var _ = replica.transferLeadership(to);
  }

  /** The followers that answer, the most advanced first. */
  private static List<NodeId> followers(PartitionReplica replica) {
    return replica.status().role() instanceof MemberStatus.Leader leader
        ? leader.followers().entrySet().stream()
            .sorted(Map.Entry.<MemberId, Long>comparingByValue().reversed())
            .map(follower -> new NodeId(follower.getKey().name()))
            .toList()
        : List.of();
  }
}
