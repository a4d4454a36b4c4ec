package dev.isochrone.region;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.ControllerRegistry;
import dev.isochrone.region.core.RevertGuard;
import dev.isochrone.region.core.VotingGlobalDirectory;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.ReconcileSteps;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.region.membership.ControllerRoster;
import dev.isochrone.region.membership.LaterDisk;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.store.ControllerDataDirectory;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.region.store.ReplicatedDirectory.MemberEndpoint;
import dev.isochrone.region.votes.grpc.ControllerPeerClient;
import dev.isochrone.server.Stalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A controller's periodic housekeeping. The <b>global directory</b> is shared by all regions, and
 * only some controllers, its <b>voters</b>, are in its Raft group. Each region also has a directory
 * of its own. Controllers are members of these groups by their <b>disks</b>: a controller that has
 * lost its disk returns with a new one, under a new name.
 *
 * <p>Each call of {@code reconcile} is one round, which:
 *
 * <ul>
 *   <li>registers this controller's disk in the global directory, and notes the cluster's id on the
 *       disk;
 *   <li>fetches a copy (a "mirror") of the global directory, if this controller has no vote in it;
 *   <li>asks whether the global directory has gone back in time, if there is a sign of that;
 *   <li>proposes the next of the {@link ReconcileSteps} or else of {@link
 *       dev.isochrone.region.nodes.Upkeep}, if this controller leads its region.
 * </ul>
 *
 * <p>Not thread-safe. Each kind of call keeps its future in a field, and is not started again while
 * that future is running.
 */
final class ControllerReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerReconciler.class);

  /** The controller asks every ten seconds whether a later disk has replaced its own. */
  private static final int ROUNDS_PER_QUESTION = 20;

  private final Region region;
  private final GlobalDirectoryCommand.BindController self;
  private final ControllerDataDirectory disk;
  private final VotingGlobalDirectory globalDirectory;
  private final ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory;

  private final RevertGuard revertGuard;
  private final Stalls stalls;
  private final RegionNodes nodes;
  private final ControllerRoster roster;

  /** Whether this is the controller's original disk, which has the controller's own name. */
  private final boolean isFirstDisk;

  private int rounds;

  /** How often {@code askNextController} has asked; it chooses whom to ask next. */
  private int questions;

  // These two fields are replaced when a region is removed, so that they leave out its controllers.
  private RegionControllerConfig config;
  private LaterDisk laterDisk;

  // The voters as the roster named them last, and their client.
  private List<MemberEndpoint> knownVoters;
  private ControllerPeerClient voters;

  /** The last question whether a later disk has replaced this one. */
  private CompletableFuture<Optional<Refusal>> replaced =
      CompletableFuture.completedFuture(Optional.empty());

  private CompletableFuture<?> step = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> binding = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> mirroring = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> confirming = CompletableFuture.completedFuture(null);

  /** Whether the voters last sent an older global directory than this controller already had. */
  private volatile boolean isCopyOlder;

  /** The last logged result of each kind of step; written by any thread. */
  private final Map<String, String> lastLogged = new ConcurrentHashMap<>();

  ControllerReconciler(
      RegionControllerConfig config,
      ControllerDataDirectory disk,
      VotingGlobalDirectory globalDirectory,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory,
      ControlPlane controlPlane,
      RegionNodes nodes,
      ControllerRoster roster) {
    this.region = config.self().region();
    this.self = new GlobalDirectoryCommand.BindController(disk.member(), disk.instance());
    this.disk = disk;
    this.globalDirectory = globalDirectory;
    this.regionDirectory = regionDirectory;
    this.config = config;

    this.roster = roster;
    this.knownVoters = roster.voters();
    this.voters = roster.client(knownVoters);
    this.revertGuard = controlPlane.revertGuard();
    this.stalls = controlPlane.stalls();
    this.nodes = nodes;
    this.laterDisk = LaterDisk.of(config, disk.member(), roster);
    this.isFirstDisk = disk.member().equals(config.controller());
  }

  /**
   * Starts the next steps.
   *
   * @throws RefusedException if the cluster knows this controller with another disk, so that it
   *     must stop
   */
  void reconcile() throws RefusedException {
    followRemovals();
    if (!roster.voters().equals(knownVoters)) {
      knownVoters = roster.voters();
      voters = roster.client(knownVoters);
    }
    if (globalDirectory.group().isMember()) {
      isCopyOlder = false;
    } else if (mirroring.isDone()) {
      mirroring = voters.mirror(globalDirectory.state()).thenAccept(this::updateMirror);
    }
    bind();
    if (!regionDirectory.isMember()) {
      log(
          "Join",
          "waits until the region's other controllers accept this disk. If most of them are lost,"
              + " see 'The majority is lost' in docs/recovery/failures.md");
    }
    if (confirming.isDone()) {
      confirming = confirmNewestVersion();
    }
    if (!regionDirectory.isLeader()) {
      nodes.forgetPresence();
    } else if (step.isDone() && !globalDirectory.state().departures().isRemoved(region)) {
      reconcileRegion();
    }
  }

  /**
   * Stops calling the controllers of removed regions, and finds out whether this controller's own
   * region was removed. The Raft group no longer tells a removed voter anything. So a voter asks
   * the other controllers while its region is departing, or while it knows no leader.
   */
  private void followRemovals() {
    GlobalDirectoryState global = globalDirectory.state();
    RegionControllerConfig remaining = config.withoutRemoved(global.departures());
    if (!remaining.equals(config)) {
      config = remaining;

      laterDisk = LaterDisk.of(config, disk.member(), roster);
    }
    if (global.departures().isRemoved(region)) {
      log("Removed", "was removed from the cluster; stop its servers");
    }
    if (globalDirectory.group().isMember()
        && mirroring.isDone()
        && (global.departures().contains(region) || !globalDirectory.group().isLeaderKnown())) {
      disk.cluster().ifPresent(this::askNextController);
    }
  }

  /**
   * Asks one other controller for its global directory, and takes the copy only if it says that
   * this region was removed. Each call asks the next controller, because a controller that answers
   * may have been removed too, and have an outdated copy.
   */
  private void askNextController(ClusterId cluster) {
    List<MemberEndpoint> others = roster.others();
    if (!others.isEmpty()) {
      mirroring =
          roster
              .client(List.of(others.get(Math.floorMod(questions++, others.size()))))
              .mirror(globalDirectory.state())
              .thenAccept(answer ->
                  answer
                      .toOptional()
                      .flatMap(copy -> copy)
                      .filter(copy -> copy.departures().isRemoved(region))
                      .filter(copy -> copy.cluster().orElseThrow().id().equals(cluster))
                      .ifPresent(globalDirectory::updateIfNewer));
    }
  }

  /** Starts the next step if a new cluster waits for this region to place its partitions. */
  void advanceFounding() {
    if (regionDirectory.isLeader()
        && step.isDone()
        && globalDirectory.state().unplacedRegions().contains(region)) {
      reconcileRegion();
    }
  }

  /**
   * Proposes the next step that brings the two directories in line, or else one of the nodes'
   * upkeep. It proposes nothing if the global directory has this region's partitions while the
   * region's own directory is empty. That directory was lost, and must be restored instead of begun
   * anew.
   */
  private void reconcileRegion() {
    GlobalDirectoryState global = globalDirectory.state();
    boolean isPublished =
        Optional.ofNullable(global.regions().get(region))
            .flatMap(RegionRecord::published)
            .isPresent();
    if (isPublished && regionDirectory.state().binding().isEmpty()) {
      return; // The region's directory is lost; see DirectoryRestore.
    }
    ReconcileSteps steps = ReconcileSteps.next(region, global, regionDirectory.state());
    steps.regionCommand().ifPresent(this::changeRegionDirectory);
    steps.globalCommand().ifPresent(this::changeGlobalDirectory);
    if (steps.equals(ReconcileSteps.NONE)) {
      nodes.upkeep().ifPresent(this::changeRegionDirectory);
    }
  }

  /**
   * Asks the leader whether the global directory has gone back in time, and gives the answer to the
   * {@link RevertGuard}, which refuses changes of such a directory. It asks only if there is a sign
   * of that: a server has a newer directory than this controller ({@code isBehind}), or this
   * controller has a newer one than the voters ({@code isCopyOlder}). Without a sign, it tells the
   * guard that all is well.
   */
  private CompletableFuture<?> confirmNewestVersion() {
    GlobalDirectoryState global = globalDirectory.state();
    if (isCopyOlder) {
      revertGuard.learn(DirectoryVersion.of(global));
    }
    if (global.cluster().isEmpty() || !(isCopyOlder || revertGuard.isBehind())) {
      revertGuard.onAnswer(Outcome.done(true));
      return CompletableFuture.completedFuture(null);
    }
    return voters
        .confirm(global.cluster().get().id(), revertGuard.newest())
        .thenAccept(revertGuard::onAnswer);
  }

  /**
   * Registers this controller's disk in the global directory, and afterwards notes the cluster's id
   * on the disk. The order matters. Earlier releases stored only the cluster's id, so a disk with
   * that id counts as accepted by the cluster. A disk that got the id first would pass for an
   * accepted one after a restart.
   *
   * @throws RefusedException if the directory has another disk under this name, or a later disk has
   *     replaced this one
   */
  private void bind() throws RefusedException {
    GlobalDirectoryState global = globalDirectory.state();
    Checks.require(
        ControllerRegistry.findOtherDisk(self, global).or(() -> replaced.getNow(Optional.empty())));
    if (replaced.isDone() && ++rounds % ROUNDS_PER_QUESTION == 0) {
      replaced = laterDisk.find(global);
    }
    if (global.cluster().isEmpty()) {
      // A disk that replaces a lost one has no directory yet. It registers itself all the same,
      // because the voters' leader lets it join, and so get the directory, only once it is
      // registered.
      if (!isFirstDisk && binding.isDone()) {
        binding = voters.submit(self).thenAccept(outcome -> log(self.getClass(), outcome));
      }
      return;
    }
    boolean isRegistered = global.controllers().containsKey(self.controller());
    if (isRegistered || disk.cluster().isPresent()) {
      bindDisk(global.cluster().get().id());
    }
    if (!isRegistered && binding.isDone()) {
      binding = voters.submit(self).thenAccept(outcome -> log(self.getClass(), outcome));
    }
  }

  private void bindDisk(ClusterId cluster) {
    try {
      disk.bind(cluster);
      disk.raiseFormatLevel(globalDirectory.state().formatLevel());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void updateMirror(Outcome<Optional<GlobalDirectoryState>> answer) {
    if (!(answer instanceof Outcome.Done<Optional<GlobalDirectoryState>> done)) {
      return;
    }
    GlobalDirectoryState copy = done.value().orElseGet(globalDirectory::state);
    boolean isSameCluster = globalDirectory.updateIfNewer(copy);
    isCopyOlder = isSameCluster && copy.version() < globalDirectory.state().version();
    if (!isSameCluster) {
      LOG.error(
          "a controller that is known as a voter belongs to another cluster; ignoring its"
              + " directory");
    }
  }

  private void changeRegionDirectory(RegionDirectoryCommand command) {
    take(command.getClass(), regionDirectory.propose(command));
  }

  private void changeGlobalDirectory(GlobalDirectoryCommand command) {
    take(command.getClass(), voters.submit(command));
  }

  /** Makes a proposal the running step, and reports its outcome to the stalls and the log. */
  private void take(Class<?> kind, CompletableFuture<? extends Outcome<?>> answer) {
    String work = "the step %s of %s".formatted(kind.getSimpleName(), region);
    step =
        answer
            .whenComplete((outcome, failure) -> stalls.onEnd(work, outcome, failure))
            .thenAccept(outcome -> log(kind, outcome));
  }

  /** Logs the result of a step if it changed. Refused steps are tried again at the next call. */
  private void log(Class<?> step, Outcome<?> outcome) {
    String message =
        outcome.fold(
            done -> step.getSimpleName() + " completed",
            refusal ->
                step.getSimpleName()
                    + " was refused ("
                    + refusal.code()
                    + ": "
                    + refusal.message()
                    + ")");
    log(step.getSimpleName(), message);
  }

  private void log(String step, String message) {
    if (!message.equals(lastLogged.put(step, message))) {
      LOG.info("{}: {}", region, message);
    }
  }
}
