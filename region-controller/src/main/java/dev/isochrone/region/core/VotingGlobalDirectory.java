package dev.isochrone.region.core;

import static dev.isochrone.server.FutureOutcomes.unless;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.region.store.ReplicatedDirectory.MemberEndpoint;
import dev.isochrone.region.store.Term;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The global directory as one controller has it. While the controller votes, it is a member of the
 * directory's Raft group, and reads that member's state. Otherwise it has a copy from a voter, and
 * sends the callers of {@code propose} to a voter.
 */
public final class VotingGlobalDirectory implements GlobalDirectory {
  private final ReplicatedDirectory<GlobalDirectoryCommand, GlobalDirectoryState> group;
  private final Supplier<Optional<MemberEndpoint>> voter;

  /**
   * The newest state that this controller has seen. It stays when the controller leaves or joins
   * the group, so that the state never goes back.
   */
  private final AtomicReference<GlobalDirectoryState> newest =
      new AtomicReference<>(GlobalDirectoryState.EMPTY);

  /**
   * Creates the directory.
   *
   * @param voter where callers are sent while this controller has no vote; it knows the leader
   */
  public VotingGlobalDirectory(
      ReplicatedDirectory<GlobalDirectoryCommand, GlobalDirectoryState> group,
      Supplier<Optional<MemberEndpoint>> voter) {
    this.group = group;
    this.voter = voter;
  }

  /** This controller's member of the Raft group, which may not have admitted it. */
  public ReplicatedDirectory<GlobalDirectoryCommand, GlobalDirectoryState> group() {
    return group;
  }

  /**
   * The newest state that this controller has seen. A leader returns the state of its own log
   * instead, even if that went back in time, because commands apply to that state.
   */
  @Override
  public GlobalDirectoryState state() {
    boolean isLeader = group.isLeader();
    GlobalDirectoryState replicated = group.state();
    GlobalDirectoryState known = newest.accumulateAndGet(replicated, VotingGlobalDirectory::newer);
    return isLeader ? replicated : known;
  }

  /**
   * Takes another controller's state if it is newer.
   *
   * @return whether it belongs to the same cluster; a state of another cluster is ignored
   */
  public synchronized boolean updateIfNewer(GlobalDirectoryState copy) {
    GlobalDirectoryState own = state();
    boolean isSame =
        own.cluster().isEmpty() || copy.cluster().isEmpty() || own.cluster().equals(copy.cluster());
    if (isSame) {
      newest.accumulateAndGet(copy, VotingGlobalDirectory::newer);
    }
    return isSame;
  }

  private static GlobalDirectoryState newer(GlobalDirectoryState own, GlobalDirectoryState other) {
    // Before the cluster exists, the version stays 0 even if the format level changes. So any state
    // replaces one with version 0.
    return own.version() < other.version() || own.version() == 0 ? other : own;
  }

  @Override
  public Optional<Term> term() {
    return group.isMember() ? Optional.of(group.term()) : Optional.empty();
  }

  @Override
  public CompletableFuture<Outcome<GlobalDirectoryState>> propose(
      GlobalDirectoryCommand command, Optional<Term> onlyIn) {
    Optional<MemberEndpoint> other = group.isMember() ? Optional.empty() : voter.get();
    return unless(
        other.map(at -> Refusal.notLeader(at.region(), Optional.of(at.internal()))),
        () -> group.propose(command, onlyIn));
  }
}
