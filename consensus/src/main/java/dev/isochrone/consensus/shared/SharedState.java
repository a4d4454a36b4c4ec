package dev.isochrone.consensus.shared;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The Raft snapshot of a log that several state machines share, as the partitions on the same nodes
 * do. It has one complete state (a <b>part</b>) for each state machine (a <b>member</b>), and each
 * part has its own log position. The snapshot's position is the lowest of them. After an install
 * the log continues there, and members that are further skip the entries that they have.
 *
 * <p>A <b>fork</b> is a member that gets its first state from its parent, at one entry of the log:
 * its birth. Until then it is <b>unborn</b>.
 */
final class SharedState implements StateSource {
  /**
   * The states by number, in descending order. A fork, such as the child of a split, is thus
   * installed before its parent. Otherwise a crash could leave the fork without a state, although
   * its parent has passed the entry that would give it one.
   */
  private final SortedMap<Integer, StateSource> parts = new TreeMap<>(Comparator.reverseOrder());

  private SharedState() {}

  /** Gets the state of one state machine. */
  @FunctionalInterface
  interface Getter {
    StateSource get(SharedMember<?> member) throws IOException;
  }

  /** Gets all states, or none if one is not available. */
  static SharedState of(Collection<SharedMember<?>> members, Getter getter) throws IOException {
    SharedState all = new SharedState();
    try {
      for (SharedMember<?> member : members) {
        StateSource part = getter.get(member);
        // An unborn fork whose part is still empty is left out. It will get its state from the log:
        // members come in ascending order, so the parent's part was taken before the fork's. The
        // parent's part, and so the snapshot's position, is therefore before the birth.
        if (member.isUnborn() && part.position().equals(LogPosition.START)) {
          try (part) {
            part.discard(); // The parent's state is older, so the log has the birth.
          }
        } else {
          all.parts.put(member.number(), part);
        }
      }
      return all;
    } catch (IOException | RuntimeException e) {
      // The next attempt continues with what was fetched, so the parts are closed but kept. After
      // an error of the file system, such as a full disk, they are deleted instead.
      if (e instanceof FileSystemException) {
        all.discard();
      }
      all.close();
      throw e;
    }
  }

  /** The states, by the numbers of the state machines. */
  SortedMap<Integer, StateSource> parts() {
    return parts;
  }

  @Override
  public LogPosition position() {
    return SharedStateMachine.lowest(positions().stream());
  }

  @Override
  public List<LogPosition> positions() {
    return parts.values().stream().map(StateSource::position).toList();
  }

  @Override
  public void persist() throws IOException {
    try {
      for (StateSource part : parts.values()) {
        part.persist();
      }
    } catch (FileSystemException e) {
      discard();
      throw e;
    }
  }

  @Override
  public void discard() throws IOException {
    for (StateSource part : parts.values()) {
      part.discard();
    }
  }

  @Override
  public void onInstalled() throws IOException {
    for (StateSource part : parts.values()) {
      part.onInstalled();
    }
  }

  @Override
  public InputStream open() {
    throw new UnsupportedOperationException("read the parts: each has its own position and format");
  }

  @Override
  public void close() throws IOException {
    for (StateSource part : parts.values()) {
      part.close();
    }
  }
}
