package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.ReplicatedStateMachine;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link LogShelf} of each Raft group of a node. Ratis reads its whole log at a start, although
 * the store already contains most of it. So before the start, this class <b>shelves</b> the old
 * segments: it renames them, so that Ratis ignores them. Only a recovery from the last checkpoint
 * needs them, so they are deleted once a later checkpoint has passed them.
 *
 * <p>Failures are only logged, because the next start finds the segments under either name.
 * Thread-safe.
 */
final class LogShelves {
  private static final Logger LOG = LoggerFactory.getLogger(LogShelves.class);

  private final Map<GroupId, Shelved> shelves = new ConcurrentHashMap<>();

  /** The old segments of a log, and the state whose next checkpoint replaces them. */
  private record Shelved(LogShelf shelf, ReplicatedStateMachine<?> state) {}

  /**
   * Shelves what the durable state contains, before Ratis opens the log.
   *
   * @param keptBytes how much of the log before the state stays with Ratis
   */
  void shelve(GroupId id, LogShelf shelf, ReplicatedStateMachine<?> state, long keptBytes) {
    shelves.put(id, new Shelved(shelf, state));
    try {
      shelf.shelveBefore(state.durableUpTo().index(), keptBytes);
      shelf.shelveDamagedBefore(state.durableUpTo().index());
    } catch (IOException e) {
      LOG.warn("{}: old log segments were not shelved, so the start takes longer", id, e);
    }
  }

  /** Deletes a few of the segments that a checkpoint has passed. */
  void deleteOutdated() {
    shelves.forEach((id, shelved) -> {
      try {
        shelved.shelf().deleteBefore(shelved.state().checkpointedUpTo().index());
      } catch (IOException e) {
        LOG.warn("{}: an old log segment was not deleted; it stays until a restart", id, e);
      }
    });
  }

  /**
   * Renames the group's shelved segments back, so that earlier releases can read the log. Ratis
   * must have closed the log.
   */
  void restore(GroupId id) {
    Shelved shelved = shelves.remove(id);
    try {
      if (shelved != null) {
        shelved.shelf().restore();
      }
    } catch (IOException e) {
      LOG.warn("{}: old log segments stay shelved until the next start", id, e);
    }
  }

  /** Restores the logs of all groups. */
  void restoreAll() {
    shelves.keySet().forEach(this::restore);
  }
}
