package dev.isochrone.region.directory;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.server.encryption.RegionKeys;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A change of a region directory. Commands are idempotent and may arrive late. */
public sealed interface RegionDirectoryCommand {
  /**
   * Binds the directory to its region. Always the first command; a different binding is refused.
   */
  record Bind(RegionBinding binding) implements RegionDirectoryCommand {}

  /** Registers a starting node. Refused if the id belongs to another data directory. */
  record Register(RegisteredNode node) implements RegionDirectoryCommand {}

  /** Places the region's partitions for the first time. */
  record Place(List<PartitionEntry> partitions) implements RegionDirectoryCommand {
    public Place {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Records how far the Raft logs of nodes reach. Controllers of the first release can't read this
   * command.
   *
   * @param logs by node and partition, the last committed entry that is on the node's disk
   */
  record RecordLogs(SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs)
      implements RegionDirectoryCommand {
    public RecordLogs {
      logs = Collections.unmodifiableSortedMap(new TreeMap<>(logs));
    }
  }

  /**
   * Lets a log move to these nodes. If it is already moving, they replace the former target.
   * Controllers of the first release can't read this command.
   */
  record StartMove(int log, List<NodeId> to) implements RegionDirectoryCommand {
    public StartMove {
      to = to.stream().sorted().distinct().toList();
    }
  }

  /**
   * Ends the move that began with this version: a confirmed leader has committed that its group
   * consists of the move's target. Ignored if there is another move.
   */
  record EndMove(int log, long version) implements RegionDirectoryCommand {}

  /**
   * Removes a node that stores nothing. If it still runs, it registers again at its next start.
   * Controllers of the first release can't read this command.
   */
  record RemoveNode(NodeId node) implements RegionDirectoryCommand {}

  /**
   * Gives some of the partitions with a log another one, so that they can move alone. Refused while
   * the log moves. Controllers of the first release can't read this command.
   *
   * @param partitions at least two, and two others keep the log
   */
  record DivideLog(int log, SortedSet<Integer> partitions) implements RegionDirectoryCommand {
    public DivideLog {
      partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    }
  }

  /**
   * Gives the upper half of a partition's slots to a new partition: docs/adr/0038. Refused while a
   * log moves or splits. Controllers of the first release can't read this command.
   *
   * @param number counts the region's splits from 1, so that a repetition does nothing
   */
  record SplitPartition(int partition, long number) implements RegionDirectoryCommand {
    public SplitPartition {
      if (partition < 0 || number < 1) {
        throw new IllegalArgumentException(
            "there is no partition " + partition + " for split " + number);
      }
    }
  }

  /**
   * Returns a child's slots to its nearest ancestor: docs/adr/0040. The child's log first moves to
   * that one's nodes. Refused while another log moves. Controllers of the first release can't read
   * this command.
   */
  record MergePartition(int partition) implements RegionDirectoryCommand {
    public MergePartition {
      if (partition < 0) {
        throw new IllegalArgumentException("there is no partition " + partition);
      }
    }
  }

  /**
   * Notes whether an operator takes the node away. Such a node stores nothing new. Controllers of
   * the first release can't read this command.
   */
  record SetLeaving(NodeId node, boolean isLeaving) implements RegionDirectoryCommand {}

  /**
   * Restores the directory on the new disk of the region's only controller. Ignored if it is not
   * empty. Controllers of the first release can't read this command.
   *
   * @param copy the newest one that a node has
   */
  record Restore(RegionDirectoryState copy) implements RegionDirectoryCommand {}

  /**
   * Replaces the region's keys. Refused unless they follow the present ones. Controllers of the
   * first release can't read this command.
   */
  record SetKeys(RegionKeys keys) implements RegionDirectoryCommand {}
}
