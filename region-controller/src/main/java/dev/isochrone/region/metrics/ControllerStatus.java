package dev.isochrone.region.metrics;

import dev.isochrone.wire.cluster.NodeReport;
import java.util.List;

/**
 * The status of a controller.
 *
 * @param votes its Raft groups
 * @param directories its view of the region directory and of the global directory, replicated or
 *     copied
 * @param advice empty unless it leads the region
 */
public record ControllerStatus(
    List<Vote> votes, Known directories, List<NodeReport.Advice> advice) {
  public ControllerStatus {
    votes = List.copyOf(votes);
    advice = List.copyOf(advice);
  }

  /**
   * The controller as a member of a directory's Raft group.
   *
   * @param directory {@code region} or {@code global}
   * @param isLeaderKnown whether it leads or knows the leader
   * @param appliedIndex index of the last applied log entry; -1 if there is none
   * @param logBytes size of its log on disk
   */
  public record Vote(
      String directory,
      boolean isLeader,
      boolean isLeaderKnown,
      long term,
      long appliedIndex,
      long logBytes) {}

  /**
   * The contents of the directories.
   *
   * @param globalVersion 0 before the cluster exists
   * @param regionVersion 0 before the region is bound to the cluster
   * @param isReverted whether a server has a newer global directory than the controllers
   */
  public record Known(
      long globalVersion,
      long regionVersion,
      int nodes,
      int regions,
      int tables,
      boolean isReverted) {}
}
