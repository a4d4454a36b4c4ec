package dev.isochrone.region.membership;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.core.DirectoryWaits;
import dev.isochrone.region.core.VotingGlobalDirectory;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.ReplicatedDirectory.MemberEndpoint;
import dev.isochrone.server.Threads;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Passes changes of the global directory on at once, because DDL and moved rows wait until nodes
 * know of them. Heartbeats and polls remain for what this misses. Thread-safe; never blocks.
 */
public final class DirectoryPropagation {
  /** Far below the timeout of a call. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  private final RegionControllerConfig config;
  private final VotingGlobalDirectory directory;
  private final DirectoryWaits waits;
  private final ControllerRoster roster;
  private final ScheduledExecutorService thread;
  private final Ticker ticker;

  // The thread alone uses the following.

  /** The voters at which a request waits. */
  private final Set<MemberEndpoint> asked = new HashSet<>();

  private long announcedVersion;

  /**
   * Creates an instance that does nothing before {@link #start}.
   *
   * @param thread a single one
   */
  public DirectoryPropagation(
      RegionControllerConfig config,
      VotingGlobalDirectory directory,
      DirectoryWaits waits,
      ControllerRoster roster,
      ScheduledExecutorService thread,
      Ticker ticker) {
    this.config = config;
    this.directory = directory;
    this.waits = waits;
    this.roster = roster;
    this.thread = thread;
    this.ticker = ticker;
  }

  public void start() {
    directory.group().onChange(() -> execute(this::onApplied));
    Threads.every(
        thread,
        Duration.ZERO,
        config.reconcileInterval(),
        () -> sources().stream().filter(asked::add).forEach(this::ask));
  }

  /** Followers learn of a commit only with the next message of the leader, so it sends one. */
  private void onApplied() {
    GlobalDirectoryState state = directory.state();
    waits.check();
    if (state.version() != announcedVersion
        && state.cluster().isPresent()
        && directory.group().isLeader()
        && directory.group().group().members().size() > 1) {
      // Without effect, because the cluster exists.
      var _ =
          directory.propose(
              new GlobalDirectoryCommand.Init(state.cluster().orElseThrow(), List.of()));
    }
    announcedVersion = state.version();
  }

  /** Without a voter in this region, all of them: the leader knows first. */
  private List<MemberEndpoint> sources() {
    return directory.group().isMember() ? List.of() : roster.nearestVoters();
  }

  private void ask(MemberEndpoint voter) {
    GlobalDirectoryState known = directory.state();
    TimeLimit tooSoon = TimeLimit.in(WAIT.dividedBy(2), ticker);
    var _ =
        roster
            .client(List.of(voter))
            .mirror(known, WAIT)
            .thenAccept(answer -> {
              answer.toOptional().flatMap(copy -> copy).ifPresent(directory::updateIfNewer);
              boolean isUseful =
                  directory.state().version() > known.version() || tooSoon.isExpired();
              execute(() -> {
                waits.check();
                if (isUseful && sources().contains(voter)) {
                  ask(voter);
                } else {
                  asked.remove(voter);
                }
              });
            });
  }

  private void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      // The controller is stopping.
    }
  }
}
