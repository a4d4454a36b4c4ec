package dev.isochrone.consensus;

import java.io.IOException;
import java.nio.file.FileSystemException;

/**
 * Fetches a copy of the replicated state from another member of the Raft group, for a member that
 * can't catch up from the log. The node implements this, because this module has no connections for
 * it.
 */
@FunctionalInterface
public interface StateTransfer {
  /**
   * Returns the state that {@link ReplicatedStateMachine#export} creates on that member. May block.
   *
   * @throws FileSystemException if this member's disk does not take the state
   * @throws IOException if the state is not available now; the caller tries again later
   */
  StateSource fetch(MemberId member) throws IOException;
}
