package dev.isochrone.region.nodes;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegisteredNode;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of the nodes of a region, or of the partitions that they store. Partitions on the same
 * nodes share a Raft <b>log</b>, which has the id of its first partition. Logs move between nodes
 * as a whole. A split gives some slots of a partition, the <b>parent</b>, to a new partition, its
 * <b>child</b>.
 */
public sealed interface LayoutCommand extends RegionDirectoryCommand.Feature {
  @Override
  default CommandResult<RegionDirectoryState> applyTo(RegionDirectoryState state) {
    return new NodeChanges(state).apply(this);
  }

  /** Registers a starting node. Refused if the id belongs to another data directory. */
  record Register(RegisteredNode node) implements LayoutCommand {}

  /**
   * Records how far the Raft logs of nodes reach. Controllers of the first release can't read this
   * command.
   *
   * @param logs by node and partition, the last committed entry that is on the node's disk
   */
  record RecordLogs(SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs)
      implements LayoutCommand {
    public RecordLogs {
      logs = Collections.unmodifiableSortedMap(new TreeMap<>(logs));
    }
  }

  /**
   * Removes a node that stores nothing. If it still runs, it registers again at its next start.
   * Controllers of the first release can't read this command.
   */
  record RemoveNode(NodeId node) implements LayoutCommand {}

  /**
   * Notes whether an operator is taking the node out of the region. Such a node gets no new
   * replicas. Controllers of the first release can't read this command.
   */
  record SetLeaving(NodeId node, boolean isLeaving) implements LayoutCommand {}

  /**
   * Lets a log move to these nodes. If it is already moving, they replace the former target.
   * Controllers of the first release can't read this command.
   */
  record StartMove(int log, List<NodeId> to) implements LayoutCommand {
    public StartMove {
      to = to.stream().sorted().distinct().toList();
    }
  }

  /**
   * Ends the move that began with this version: a confirmed leader has committed that its group
   * consists of the move's target. Ignored if there is another move.
   */
  record EndMove(int log, long version) implements LayoutCommand {}

  /**
   * Gives some of the partitions that share a log a new log of their own, so that they can move
   * alone. Refused while the log moves. Controllers of the first release can't read this command.
   *
   * @param partitions not the log's first one, whose id the old log keeps. While the region may
   *     have nodes of 0.3.0, each of the two logs must get at least two partitions ({@link
   *     LogMoves#sharingMin})
   */
  record DivideLog(int log, SortedSet<Integer> partitions) implements LayoutCommand {
    public DivideLog {
      partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    }
  }

  /**
   * Gives the upper half of a partition's slots, with their rows, to a new partition. Refused while
   * a log moves or splits. Controllers of the first release can't read this command.
   *
   * @param number counts the region's splits from 1, so that a repetition does nothing
   */
  record SplitPartition(int partition, long number) implements LayoutCommand {
    public SplitPartition {
      if (partition < 0 || number < 1) {
        throw new IllegalArgumentException(
            "there is no partition " + partition + " for split " + number);
      }
    }
  }

  /**
   * Returns a child's slots to its nearest ancestor, which copies their rows. The child's log first
   * moves to the ancestor's nodes. Refused while another log moves. Controllers of the first
   * release can't read this command.
   */
  record MergePartition(int partition) implements LayoutCommand {
    public MergePartition {
      if (partition < 0) {
        throw new IllegalArgumentException("there is no partition " + partition);
      }
    }
  }

  /**
   * A split whose child begins in its parent's log, with the parent's files instead of a copy of
   * the rows. Controllers of 0.3.0 can't read it.
   */
  record Fork(SplitPartition split) implements LayoutCommand {}

  /**
   * A command whose split or merge copies the rows before their slots change hands. Controllers of
   * 0.2.0 can't read it.
   */
  record CopyFirst(LayoutCommand command) implements LayoutCommand {
    public CopyFirst {
      if (!mayBeginTransfer(command)) {
        throw new IllegalArgumentException("no split or merge begins with " + command);
      }
    }

    /**
     * Whether a command can begin the copying of rows. That includes {@code EndMove}, because a
     * merge can begin when the child's log has moved.
     */
    public static boolean mayBeginTransfer(RegionDirectoryCommand command) {
      return command instanceof SplitPartition
          || command instanceof MergePartition
          || command instanceof EndMove;
    }
  }
}
