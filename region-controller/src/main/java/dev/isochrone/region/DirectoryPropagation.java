package dev.isochrone.region;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.region.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.control.DirectoryWaits;
import dev.isochrone.region.control.GlobalDirectory;
import dev.isochrone.region.control.MirroredGlobalDirectory;
import dev.isochrone.region.control.VotingGlobalDirectory;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.grpc.ControllerPeerClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Passes changes of the global directory on at once, because moved rows pause until the nodes of
 * their new home know of the move. Heartbeats and polls remain for what this misses. Thread-safe;
 * never blocks.
 */
final class DirectoryPropagation {
  /** Far below the timeout of a call. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  private final RegionControllerConfig config;
  private final GlobalDirectory directory;
  private final DirectoryWaits waits;
  private final Function<ControllerEntry, ControllerPeerClient> peers;
  private final ScheduledExecutorService thread;
  private final Ticker ticker;

  // The thread alone uses the following.

  /** The voters at which a request waits. */
  private final Set<ControllerEntry> asked = new HashSet<>();

  private HomeVersions announced = HomeVersions.NONE;

  /**
   * Creates an instance that does nothing before {@link #start}.
   *
   * @param thread a single one
   */
  DirectoryPropagation(
      RegionControllerConfig config,
      GlobalDirectory directory,
      DirectoryWaits waits,
      Function<ControllerEntry, ControllerPeerClient> peers,
      ScheduledExecutorService thread,
      Ticker ticker) {
    this.config = config;
    this.directory = directory;
    this.waits = waits;
    this.peers = peers;
    this.thread = thread;
    this.ticker = ticker;
  }

  void start() {
    if (directory instanceof VotingGlobalDirectory voted) {
      voted.group().onChange(() -> execute(() -> onApplied(voted)));
    } else if (directory instanceof MirroredGlobalDirectory mirror) {
      var unused =
          thread.scheduleWithFixedDelay(
              () -> sources().stream().filter(asked::add).forEach(voter -> ask(voter, mirror)),
              0,
              config.reconcileInterval().toNanos(),
              TimeUnit.NANOSECONDS);
    }
  }

  /** Followers learn of a commit only with the next message of the leader, so it sends one. */
  private void onApplied(VotingGlobalDirectory voted) {
    GlobalDirectoryState state = voted.state();
    HomeVersions versions = state.homes().versions();
    if (!versions.equals(announced) && voted.group().isLeader()) {
      // Without effect, because the cluster exists.
      var unused =
          voted.propose(new GlobalDirectoryCommand.Init(state.cluster().orElseThrow(), List.of()));
    }
    announced = versions;
    waits.check();
  }

  /** The voters of this region. Without any, all of them: the leader knows first. */
  private List<ControllerEntry> sources() {
    List<ControllerEntry> voters = config.withoutRemoved(directory.state().departures()).voters();
    List<ControllerEntry> near =
        voters.stream().filter(voter -> voter.region().equals(config.self().region())).toList();
    return near.isEmpty() ? voters : near;
  }

  private void ask(ControllerEntry voter, MirroredGlobalDirectory mirror) {
    long known = mirror.state().version();
    TimeLimit tooSoon = TimeLimit.in(WAIT.dividedBy(2), ticker);
    var unused =
        peers
            .apply(voter)
            .mirror(known, WAIT)
            .thenAccept(
                answer -> {
                  answer
                      .fold(copy -> copy, refusal -> Optional.<GlobalDirectoryState>empty())
                      .ifPresent(mirror::updateIfNewer);
                  boolean isUseful = mirror.state().version() > known || tooSoon.isExpired();
                  execute(
                      () -> {
                        waits.check();
                        if (isUseful && sources().contains(voter)) {
                          ask(voter, mirror);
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
