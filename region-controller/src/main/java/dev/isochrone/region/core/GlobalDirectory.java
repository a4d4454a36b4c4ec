package dev.isochrone.region.core;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.Term;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The global directory, which all regions share, as one controller sees it. A controller that votes
 * is a member of the directory's Raft group, and any other has a copy from a voter. Thread-safe.
 */
public interface GlobalDirectory {
  /** The current state. It may be older than that of other controllers, but never goes back. */
  GlobalDirectoryState state();

  /** This controller's present Raft term; empty if it does not vote. */
  Optional<Term> term();

  /**
   * Applies the command and returns the state after it. {@code NOT_LEADER} names the controller to
   * ask instead. Never blocks.
   *
   * @param onlyIn the only term in which the command may enter the log; empty for any term
   */
  CompletableFuture<Outcome<GlobalDirectoryState>> propose(
      GlobalDirectoryCommand command, Optional<Term> onlyIn);
}
