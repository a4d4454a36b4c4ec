package dev.isochrone.consensus;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * A complete state of a {@link ReplicatedStateMachine} at one log position, which Raft calls a
 * snapshot. One member exports it, and another installs it in place of the log entries up to that
 * position. It can be read once.
 */
public interface StateSource extends Closeable {
  LogPosition position();

  /** The position of each state machine's part; several in a shared log. */
  default List<LogPosition> positions() {
    return List.of(position());
  }

  /**
   * Called before an install. From then on a fetched state survives a crash of this member.
   *
   * @throws IOException if the state can't be installed; the member is unchanged
   */
  default void persist() throws IOException {}

  /**
   * Called before {@link #close} when the state is installed durably and the source is no longer
   * needed. If this was not called, the same state may be requested again after a crash.
   */
  default void onInstalled() throws IOException {}

  /**
   * Called before {@link #close} if the state will never be installed. Frees the disk space that it
   * uses.
   */
  default void discard() throws IOException {}

  /** The state in the format of the {@link ReplicatedStateMachine} that exported it. */
  InputStream open() throws IOException;
}
