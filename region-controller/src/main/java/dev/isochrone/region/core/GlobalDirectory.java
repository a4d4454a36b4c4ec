package dev.isochrone.region.core;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.concurrent.CompletableFuture;

/**
 * The global directory, which all regions share, as one controller sees it. A controller that votes
 * is a member of the directory's Raft group, and any other has a copy from a voter. Thread-safe.
 */
public interface GlobalDirectory {
  /** The current state. It may be older than that of other controllers, but never goes back. */
  GlobalDirectoryState state();

  /**
   * Applies the command and returns the state after it. {@code NOT_LEADER} names the controller to
   * ask instead. Never blocks.
   */
  CompletableFuture<Outcome<GlobalDirectoryState>> propose(GlobalDirectoryCommand command);
}
