package dev.isochrone.diagnosis;

import dev.isochrone.diagnosis.Problem.Kind;
import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds replicas that do not flush, make checkpoints or purge their log. Clients notice nothing of
 * it until a disk is full or a node must recover. Pure.
 */
final class OverdueWork {
  private final StatusResponses responses;
  private final RegionEntry region;
  private final List<Problem> problems = new ArrayList<>();

  private OverdueWork(StatusResponses responses, RegionEntry region) {
    this.responses = responses;
    this.region = region;
  }

  /** Returns the problems of a region. */
  static List<Problem> of(StatusResponses responses, RegionEntry region) {
    OverdueWork work = new OverdueWork(responses, region);
    for (PartitionEntry partition : region.layout().partitions()) {
      boolean isComplete = work.isComplete(partition);
      for (ReplicaReport report : responses.replicas(region.region(), partition.id())) {
        work.check(report, isComplete);
      }
    }
    return work.problems;
  }

  /**
   * Whether all replicas of a partition run. Otherwise the log is kept for the missing replicas, so
   * a late purge is no problem.
   */
  private boolean isComplete(PartitionEntry partition) {
    return responses.notResponding(region).keySet().stream()
            .noneMatch(partition.replicas()::contains)
        && responses.leader(region.region(), partition.id()).stream()
            .allMatch(leader -> leader.replica().leadership().silent().isEmpty());
  }

  private void check(ReplicaReport report, boolean isComplete) {
    NodeId node = report.node().node();
    String partition = region.region() + "/" + report.replica().partition();
    ReplicaStatus.Overdue overdue = report.replica().storage().overdue();
    boolean isDiskFull = report.node().around().diskRefuses().isPresent();
    if (!overdue.flush().isZero()) {
      add(
          Kind.FLUSH_OVERDUE,
          report,
          node
              + " can't write partition "
              + partition
              + " to its store on disk; it refuses writes once its memory is full",
          overdue.flush(),
          "check the disk of " + node + " (dmesg, on its machine), then restart the node");
    }
    if (!overdue.checkpoint().isZero() && !isDiskFull) {
      add(
          Kind.CHECKPOINT_OVERDUE,
          report,
          node
              + " can't make checkpoints of partition "
              + partition
              + ", so it does not purge the partition's log, which will fill its disk",
          overdue.checkpoint(),
          "read the cause in the log of " + node + ", after 'could not create a checkpoint'");
    }
    if (!overdue.purge().isZero() && overdue.checkpoint().isZero() && isComplete) {
      add(
          Kind.PURGE_OVERDUE,
          report,
          node
              + " does not purge the log of partition "
              + partition
              + ", which has "
              + (report.replica().storage().logBytes() >> 20)
              + " MiB and will fill its disk",
          overdue.purge(),
          "restart " + node + "; if this does not help, isochrone debug collect");
    }
  }

  private void add(Kind kind, ReplicaReport report, String says, Duration lasted, String next) {
    String where =
        report.node().node() + " " + region.region() + "/" + report.replica().partition();
    problems.add(new Problem(kind, where, says, Optional.of(report.timeBefore(lasted)), next));
  }
}
