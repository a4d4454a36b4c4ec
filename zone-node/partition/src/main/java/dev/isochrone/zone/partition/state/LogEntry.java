package dev.isochrone.zone.partition.state;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.partition.rows.RowCommand;
import java.util.List;

/**
 * One entry of a partition's log. It carries its own timestamps, so replaying it later gives the
 * same result.
 *
 * <p>The i-th command that uses a timestamp has {@code at + i}, counted from 0, even if it is
 * refused. An entry has no effect unless {@code at} is above the log's greatest timestamp.
 *
 * @param at the timestamp of its first write; increases in log order
 * @param closed the closed timestamp: no later entry creates a local version at or below it
 * @param commands applied in this order; an entry without commands is a CLOSE, which only advances
 *     time
 */
public record LogEntry(HlcTimestamp at, HlcTimestamp closed, List<Command> commands) {
  public LogEntry {
    commands = List.copyOf(commands);
  }

  /**
   * The number of consecutive timestamps, from {@code at} on, that an entry with these commands
   * uses.
   */
  public static int timestampCount(List<Command> commands) {
    int writes = 0;
    for (Command command : commands) {
      writes += command.usesTimestamp() ? 1 : 0;
    }
    return Math.max(1, writes);
  }

  /** The last timestamp that the entry uses. */
  public HlcTimestamp end() {
    return at.plus(timestampCount(commands) - 1);
  }

  /**
   * Whether peers receive this entry's closed timestamp. They do if the entry has writes, a freeze,
   * only {@code Started} commands (which name the time at which the leader's replica was opened),
   * or no commands at all. Entries that only record what peers sent are not announced, or two idle
   * regions would answer each other without end.
   */
  public boolean isAnnounced() {
    return isAnnounced(commands);
  }

  public static boolean isAnnounced(List<Command> commands) {
    return commands.stream().allMatch(LossCommand.Started.class::isInstance)
        || hasWrites(commands)
        || commands.stream().anyMatch(OwnershipCommand.FreezeHomes.class::isInstance);
  }

  /**
   * Whether the entry can contain data of rows. False if it has only commands that never do, like
   * all entries of a cluster that was never written to.
   */
  public boolean mayHaveRows() {
    return !commands.stream()
        .allMatch(command ->
            command instanceof PreambleCommand.Init
                || command instanceof PreambleCommand.Rule
                || command instanceof OutboxCommand.PeerAcked
                || command instanceof LossCommand.Started
                || command instanceof LossCommand.Unverified
                || command instanceof RetentionCommand.Detach
                || command instanceof RetentionCommand.Clear
                || command instanceof OwnershipCommand.KeepUndecided
                || command instanceof OwnershipCommand.FreezeHomes
                || command instanceof AdvanceCursors
                || (command instanceof RowCommand.Remote remote
                    && remote.batch().changes().isEmpty()));
  }

  /** Whether the entry only closes a time or advances frontiers, as those of idle partitions do. */
  public boolean hasOnlyTimes() {
    for (Command command : commands) {
      if (!(command instanceof AdvanceCursors)
          && !(command instanceof RowCommand.Remote remote && remote.batch().changes().isEmpty())) {
        return false;
      }
    }
    return true;
  }

  public boolean hasWrites() {
    return hasWrites(commands);
  }

  private static boolean hasWrites(List<Command> commands) {
    return commands.stream().anyMatch(Command::usesTimestamp);
  }
}
