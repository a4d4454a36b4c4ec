package dev.isochrone.region.core;

import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;
import static dev.isochrone.server.FutureOutcomes.unless;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.store.Codec;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.region.store.Term;
import dev.isochrone.server.Stalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives all features of a controller their access to the two directories. The <b>global
 * directory</b> has the regions, tables and homes of the cluster. The <b>region directory</b> has
 * the nodes and partitions of this controller's region.
 *
 * <p>A directory has <b>reverted</b>, or gone back in time, if controllers have started from older
 * disks and lack changes that they had acknowledged. That shows when a server has a newer version
 * than they have, so requests pass the versions that their callers know to the {@link RevertGuard}.
 *
 * <p>A request to change the global directory passes these checks: it names this cluster, the
 * format level supports its command, the directory stays small enough ({@link SizeLimit}), and the
 * directory has not reverted. Thread-safe.
 */
public final class ControlPlane {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final ControllerIdentity identity;
  private final GlobalDirectory globalDirectory;
  private final ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory;

  private final RevertGuard revertGuard;
  private final SizeLimit sizeLimit;
  private final Stalls stalls;
  private final PhysicalClock clock;
  private volatile Optional<DirectoryView> lastView = Optional.empty();
  private volatile Optional<LostCluster> lostCluster = Optional.empty();

  /**
   * The controller's region and configured cluster name.
   *
   * @param clusterIds generates the id of a new cluster
   */
  public record ControllerIdentity(
      Region region, String clusterName, Supplier<ClusterId> clusterIds) {}

  /**
   * A cluster whose directory this controller lacks, and the internal endpoint of a node that has a
   * copy.
   */
  public record LostCluster(ClusterId cluster, Endpoint node) {}

  /**
   * The parameters of cluster initialisation.
   *
   * @param id empty to generate one
   */
  public record ClusterInit(String name, Optional<ClusterId> id, List<RegionSpec> regions) {}

  public ControlPlane(
      ControllerIdentity identity,
      GlobalDirectory globalDirectory,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory,
      Codec<GlobalDirectoryState> codec,
      Stalls stalls,
      PhysicalClock clock) {
    this.stalls = stalls;
    this.identity = identity;
    this.globalDirectory = globalDirectory;
    this.regionDirectory = regionDirectory;
    this.revertGuard = new RevertGuard(globalDirectory);
    this.sizeLimit = new SizeLimit(codec);
    this.clock = clock;
  }

  /**
   * Creates the cluster if it does not exist yet, and returns its id. A new cluster begins at the
   * newest format level.
   *
   * <p>It is refused if this controller has no directory, but a node has reported a copy of one.
   * The controller may then have lost its disk, and must not found a second cluster beside the
   * first.
   */
  public CompletableFuture<Outcome<ClusterId>> init(ClusterInit request) {
    if (!request.name().equals(identity.clusterName())) {
      return refused(
          Refusal.of(
              RefusalCode.WRONG_CLUSTER,
              "this controller is configured for cluster %s, not for %s"
                  .formatted(identity.clusterName(), request.name())));
    }
    Optional<Outcome<ClusterId>> existing = findCluster(request);
    if (existing.isPresent()) {
      return CompletableFuture.completedFuture(existing.get());
    }
    Optional<LostCluster> lost = lostCluster;
    if (lost.isPresent()) {
      return refused(
          Refusal.later(
              RefusalCode.NOT_READY,
              "node "
                  + lost.get().node().node()
                  + " belongs to cluster "
                  + lost.get().cluster()
                  + ". If this controller lost that cluster's directory, see 'A lost disk' in"
                  + " docs/recovery/failures.md. Otherwise stop the node, and restart this"
                  + " controller",
              RETRY_DELAY));
    }
    ClusterId id = request.id().orElseGet(identity.clusterIds());
    GlobalDirectoryCommand init =
        new GlobalDirectoryCommand.Init(
            new Directory.Cluster(id, request.name()), request.regions());
    return then(
            revertGuard.propose(new GlobalDirectoryCommand.RaiseFormatLevel(FormatLevel.NEWEST)),
            raised -> revertGuard.propose(init))
        .thenApply(outcome ->
            // With two concurrent requests, the second one finds the cluster of the first.
            outcome instanceof Outcome.Refused<GlobalDirectoryState> refused
                ? findCluster(request).orElseGet(refused::as)
                : Outcome.done(id));
  }

  private Optional<Outcome<ClusterId>> findCluster(ClusterInit request) {
    return globalDirectory
        .state()
        .cluster()
        .map(cluster ->
            request.id().isEmpty() || request.id().get().equals(cluster.id())
                ? Outcome.done(cluster.id())
                : Outcome.refused(otherCluster(cluster.id(), request.id().get())));
  }

  /** Adds a region and returns the origin of its first incarnation. */
  public CompletableFuture<Outcome<Origin>> join(ClusterId cluster, RegionSpec spec) {
    return change(cluster, new GlobalDirectoryCommand.AddRegion(spec))
        .thenApply(outcome -> outcome.map(state -> state.origin(spec.region()).orElseThrow()));
  }

  /** The cluster directory as this controller knows it. */
  public Outcome<DirectoryView> view(Optional<ClusterId> cluster) {
    Optional<Refusal> refusal = cluster.flatMap(this::checkCluster);
    return refusal.<Outcome<DirectoryView>>map(Outcome::refused).orElseGet(this::view);
  }

  /**
   * Returns the view of the present states, and reuses the last view if they are the same objects.
   * Every node asks every few seconds, and the time to build a view grows with the directory.
   */
  @SuppressWarnings("ReferenceEquality") // So does comparing two states.
  private Outcome<DirectoryView> view() {
    GlobalDirectoryState global = globalDirectory.state();
    RegionDirectoryState region = regionDirectory.state();
    Optional<DirectoryView> known =
        lastView.filter(view -> view.global() == global && view.region() == region);
    Outcome<DirectoryView> view =
        known.map(Outcome::done).orElseGet(() -> DirectoryView.of(global, region));
    lastView = view.toOptional();
    return view;
  }

  /**
   * The cluster directory for a node. Refused while the controllers' global directory is older than
   * one that a server has, or their region directory has reverted. A node that has no directory yet
   * could not notice that, and would accept the old one.
   *
   * <p>Only a node of this cluster can teach the guard a version. A version of another cluster says
   * nothing about this directory, and could block its changes.
   *
   * @param known the version that the node has
   */
  public Outcome<DirectoryView> fetch(Optional<ClusterId> cluster, DirectoryVersion known) {
    if (cluster.isPresent() && checkCluster(cluster.get()).isEmpty()) {
      revertGuard.learn(known);
    }
    return revertGuard
        .refusal()
        .or(this::checkRegionReverted)
        .<Outcome<DirectoryView>>map(Outcome::refused)
        .orElseGet(() -> view(cluster));
  }

  /**
   * Refuses if the region directory went back in time. A region <b>publishes</b> its nodes and
   * partitions by copying them into the global directory. So the region directory has reverted if
   * the global one has a newer copy. Only the region directory's leader can tell, because a
   * follower may just lag behind.
   */
  public Optional<Refusal> checkRegionReverted() {
    // Read the global directory first. A region publishes a change only after it has made it, so
    // the region directory that is read next must have all that is published.
    GlobalDirectoryState global = globalDirectory.state();
    return regionDirectory.isLeader()
        ? regionDirectory.state().checkPublished(global)
        : Optional.empty();
  }

  /** Learns that a node has a copy of the directories, which this controller may have lost. */
  public void hearCopy(ClusterId cluster, Endpoint node) {
    if (globalDirectory.state().cluster().isEmpty()) {
      lostCluster = Optional.of(new LostCluster(cluster, node));
    }
  }

  /** What the last node with a copy said, while this controller had no directory. */
  public Optional<LostCluster> lostCluster() {
    return lostCluster;
  }

  /**
   * Creates a table, unless the directory has gone back in time and lacks a table that the caller
   * knows. It would give that table's id to the new one.
   *
   * @param lastTableId the greatest table id that the caller knows
   */
  public CompletableFuture<Outcome<GlobalDirectoryState>> createTable(
      ClusterId cluster, GlobalDirectoryCommand command, int lastTableId) {
    if (checkCluster(cluster).isEmpty()) {
      // The version 0 stands for unknown, so the guard learns only the table id.
      revertGuard.learn(new DirectoryVersion(0, lastTableId));
    }
    return change(cluster, command);
  }

  /** Changes the global directory if it belongs to this cluster, and returns the new state. */
  public CompletableFuture<Outcome<GlobalDirectoryState>> change(
      ClusterId cluster, GlobalDirectoryCommand command) {
    Optional<Refusal> refusal = checkCluster(cluster);
    if (refusal.isPresent()) {
      return refused(refusal.get());
    } else if (command.checkSupported(global()).isEmpty()) {
      return submit(command);
    }
    // This controller may only have missed a rise of the format level, so check again with
    // everything that is committed.
    return then(
        revertGuard.confirm(),
        state -> unless(command.checkSupported(state), () -> submit(command)));
  }

  /**
   * Changes the global directory on behalf of another controller, or of a driver, the background
   * task that advances a long operation. Unlike {@code change}, it checks neither the cluster nor
   * the format level.
   */
  public CompletableFuture<Outcome<GlobalDirectoryState>> submit(GlobalDirectoryCommand command) {
    return submit(command, Optional.empty());
  }

  /** The same, but the command enters the log only in this term, if one is given. */
  public CompletableFuture<Outcome<GlobalDirectoryState>> submit(
      GlobalDirectoryCommand command, Optional<Term> onlyIn) {
    int before = global().homes().versions().current();
    return sizeLimit
        .guard(global(), command, () -> revertGuard.propose(withTime(command), onlyIn))
        .thenApply(outcome -> {
          outcome.toOptional().ifPresent(state -> logHomeChanges(before, state));
          return outcome;
        });
  }

  /** Adds the time to a command that changes tables, so that the history of tables records it. */
  private GlobalDirectoryCommand withTime(GlobalDirectoryCommand command) {
    Optional<HlcTimestamp> at = command.changesTablesAt(HlcTimestamp.of(clock.millis(), 0));
    return at.isPresent() && FormatFeature.TABLE_HISTORY.isOn(global().formatLevel())
        ? new GlobalDirectoryCommand.Timed(at.get(), command)
        : command;
  }

  /**
   * Logs the changes of homes that are newer than a home version. Drills wait for these log lines
   * to kill servers.
   */
  private static void logHomeChanges(int after, GlobalDirectoryState state) {
    for (HomeChange change : state.homes().history()) {
      if (change.version() > after) {
        LOG.info(
            "home version %s is recorded (%s): rows move from %s to %s"
                .formatted(change.version(), change.reason().text(), change.from(), change.to()));
      }
    }
  }

  /**
   * Returns the global directory with everything that is committed. Refused with {@code
   * DIRECTORY_REVERTED} if it has not reached a version that a server of the cluster has.
   *
   * @param known a version that the caller knows of
   */
  public CompletableFuture<Outcome<GlobalDirectoryState>> confirm(
      ClusterId cluster, DirectoryVersion known) {
    Optional<Refusal> refusal = checkCluster(cluster);
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }
    revertGuard.learn(known);
    return revertGuard.confirm();
  }

  /**
   * Runs a request with a global directory that has everything that is committed. Refused unless
   * this controller leads the global directory.
   */
  public <T> CompletableFuture<Outcome<T>> withConfirmed(
      ClusterId cluster, Function<GlobalDirectoryState, CompletableFuture<Outcome<T>>> request) {
    return then(confirm(cluster, DirectoryVersion.UNKNOWN), request);
  }

  /** Refuses changes while a server has a newer global directory than the controllers. */
  public RevertGuard revertGuard() {
    return revertGuard;
  }

  /** The global directory as this controller knows it. */
  public GlobalDirectoryState global() {
    return globalDirectory.state();
  }

  /** The group of the global directory, if this controller votes in it. */
  public Optional<ReplicatedDirectory<?, ?>> votedDirectory() {
    return globalDirectory instanceof VotingGlobalDirectory voted && voted.group().isMember()
        ? Optional.of(voted.group())
        : Optional.empty();
  }

  /** This controller's Raft term in the global directory, if it votes there. */
  public Optional<Term> globalTerm() {
    return globalDirectory.term();
  }

  /** Where the drivers of long operations report their attempts. */
  public Stalls stalls() {
    return stalls;
  }

  /** The region of this controller. */
  public Region region() {
    return identity.region();
  }

  /** Whether this controller believes that it leads the global directory. */
  public boolean isGlobalLeader() {
    return votedDirectory().filter(ReplicatedDirectory::isLeader).isPresent();
  }

  /** Refuses requests of another cluster, and all before this controller has one. */
  public Optional<Refusal> checkCluster(ClusterId clusterId) {
    Optional<ClusterId> localCluster = globalDirectory.state().cluster().map(Directory.Cluster::id);
    if (localCluster.isEmpty()) {
      return Optional.of(
          Refusal.later(
              RefusalCode.NOT_READY, "this controller has not joined a cluster yet", RETRY_DELAY));
    }
    return localCluster.get().equals(clusterId)
        ? Optional.empty()
        : Optional.of(otherCluster(localCluster.get(), clusterId));
  }

  private static Refusal otherCluster(ClusterId clusterId, ClusterId requested) {
    return Refusal.of(
        RefusalCode.WRONG_CLUSTER, "this cluster is " + clusterId + ", not " + requested);
  }
}
