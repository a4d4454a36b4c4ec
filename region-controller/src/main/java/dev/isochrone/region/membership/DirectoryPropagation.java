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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Passes changes of the global directory on at once, because DDL and moved rows wait until nodes
 * know of them. Thread-safe; never blocks.
 *
 * <ul>
 *   <li>After a change, the leader sends its followers another entry, which tells them of the
 *       commit.
 *   <li>A controller without a vote keeps a request for a newer directory open at the voters.
 *   <li>Each controller then answers the requests that wait in its own {@link DirectoryWaits}.
 * </ul>
 *
 * <p>Heartbeats and polls remain for what this misses.
 */
public final class DirectoryPropagation {
  /** How long a voter may hold a request; far below the timeout of a call. */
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

  /**
   * Runs after each applied command. Followers learn of a commit only with the leader's next
   * message, so after a change the leader proposes a command without effect.
   */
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
              new GlobalDirectoryCommand.Init(state.cluster().orElseThrow(), List.of()),
              Optional.empty());
    }
    announcedVersion = state.version();
  }

  /**
   * The voters at which this controller keeps a request open; none if it votes itself. If its
   * region has no voter, it asks those of all regions, because the leader among them knows of a
   * change first.
   */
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
              // Ask again at once only if the voter had news, or has held the request. After a
              // quick answer without news, such as a refusal, the next periodic round asks again.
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
