package dev.isochrone.region.nodes;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand.RecordLogs;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Collects how far the Raft logs of a region's nodes reach. The region directory records these
 * positions, to recognise a node that starts from an older copy of its disk.
 *
 * <p>One command records the reports of all nodes. It is due when any node reports for the second
 * time, which happens once per reporting interval, however many nodes there are. If this controller
 * stops, the next leader soon has newer reports. Thread-safe.
 */
final class LogReports {
  private final SortedMap<NodeId, SortedMap<Integer, LogPosition>> waiting = new TreeMap<>();

  /**
   * Adds a report.
   *
   * @return the command to propose now; empty if none is due, or if it would change nothing
   */
  synchronized Optional<RecordLogs> add(
      NodeId node, SortedMap<Integer, LogPosition> logs, RegionDirectoryState state) {
    boolean isDue = waiting.containsKey(node);
    waiting.put(node, logs);
    if (!isDue) {
      return Optional.empty();
    }
    RecordLogs command = new RecordLogs(waiting);
    waiting.clear();
    return Optional.of(command).filter(due -> !state.apply(due).state().equals(state));
  }

  /**
   * Keeps a report without making a command due, for use while the format level does not allow that
   * command. The report is only in memory, and is lost when this controller stops.
   */
  synchronized void keep(NodeId node, SortedMap<Integer, LogPosition> logs) {
    waiting.put(node, logs);
  }

  /**
   * The state as it will be when all reports are recorded. The disk of a starting node is checked
   * against it, so that the newest reports count too.
   */
  synchronized RegionDirectoryState addTo(RegionDirectoryState state) {
    return state.apply(new RecordLogs(waiting)).state();
  }
}
