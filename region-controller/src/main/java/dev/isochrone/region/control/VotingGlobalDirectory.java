package dev.isochrone.region.control;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.ReplicatedDirectory;
import java.util.concurrent.CompletableFuture;

/** The global directory of a controller that is a voting member of its Raft group. */
public final class VotingGlobalDirectory implements GlobalDirectory {
  private final ReplicatedDirectory<GlobalDirectoryCommand, GlobalDirectoryState> group;

  /** The copy that a controller follows after its region's removal has ended its membership. */
  private volatile GlobalDirectoryState afterRemoval = GlobalDirectoryState.EMPTY;

  public VotingGlobalDirectory(
      ReplicatedDirectory<GlobalDirectoryCommand, GlobalDirectoryState> group) {
    this.group = group;
  }

  /** This controller's member of the Raft group. */
  public ReplicatedDirectory<GlobalDirectoryCommand, GlobalDirectoryState> group() {
    return group;
  }

  @Override
  public GlobalDirectoryState state() {
    GlobalDirectoryState replicated = group.state();
    GlobalDirectoryState copy = afterRemoval;
    return copy.version() > replicated.version() ? copy : replicated;
  }

  /**
   * Takes another controller's newer state if it says that this controller's region was removed.
   */
  public synchronized void updateIfRemoved(
      ClusterId cluster, Region self, GlobalDirectoryState copy) {
    if (copy.cluster().filter(other -> other.id().equals(cluster)).isPresent()
        && copy.version() > state().version()
        && copy.departures().isRemoved(self)) {
      afterRemoval = copy;
    }
  }

  @Override
  public CompletableFuture<Outcome<GlobalDirectoryState>> propose(GlobalDirectoryCommand command) {
    return group.propose(command);
  }
}
