package dev.isochrone.region.membership;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.core.ControllerRegistry;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.directory.GlobalDirectoryCommand.BindController;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.ControllerDataDirectory;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.Seat;
import dev.isochrone.region.votes.grpc.ControllerPeerClient;
import dev.isochrone.server.RpcServer;
import dev.isochrone.server.disk.DiskAcceptance;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first start of a controller with an empty disk. The controller may have had another disk,
 * whose Raft votes it has forgotten. So it joins no Raft group until the other controllers have
 * confirmed that its disk is new ({@link DiskAcceptance}): a majority of the others of its region,
 * and a majority of the others that vote in the global directory. Controllers without a vote ask
 * the voters too, because only those remember a region that lost all its disks.
 *
 * <p>Each controller keeps <b>notes</b> of the disks that have registered with it, and refuses a
 * known name that comes with another disk. This one does so while it waits, because the others may
 * be new as well.
 *
 * <p>If there is a cluster, its global directory must accept the disk as well, because it may know
 * disks that are older than the notes of the others. It is asked last, because it would keep the
 * disk even if the others refused it.
 *
 * <p>If the controller had another disk before, the new disk becomes a Raft member of its own, with
 * the next {@link DiskName}, such as {@code eu-west-a-disk2}. {@link DirectoryMembers} lets it vote
 * instead of the lost one.
 *
 * @param listener serves the registry, which keeps the notes
 * @param stop ends the waiting when it completes
 */
public record FirstStart(
    RegionControllerConfig config,
    ControllerDataDirectory disk,
    ControllerRoster roster,
    Listener listener,
    CompletableFuture<?> stop) {
  private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

  /** Stands for the whole global directory where {@code await} expects the name of a controller. */
  private static final NodeId GLOBAL_DIRECTORY = new NodeId("global-directory");

  /** How long a start waits to hear of a later disk. The other controllers may all be down. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

  /** Ends the search for a free name if a controller of the first release refuses all of them. */
  private static final int DISKS_MAX = 100;

  /** Opens the port for other servers. */
  @FunctionalInterface
  public interface Listener {
    RpcServer listen(ControllerRegistry registry, Supplier<ControllerReport> report)
        throws IOException;
  }

  /**
   * Returns once the controller may join its groups; at once if its disk was accepted before.
   *
   * @throws IOException another controller knows this one with another disk, or {@code stop}
   *     completed
   */
  public void await() throws IOException {
    if (disk.isAccepted()) {
      checkNotReplaced();
      return;
    }
    ControllerRegistry registry =
        new ControllerRegistry(
            config.clusterName(),
            config.controller(),
            config.ids(),
            disk,
            () -> GlobalDirectoryState.EMPTY);
    AtomicReference<NodeId> asked = new AtomicReference<>(config.controller());
    Supplier<Seat> seat = () -> Seat.waiting(Objects.requireNonNull(asked.get()));
    RpcServer server = listener.listen(registry, () -> roster.report(disk, seat.get(), seat.get()));
    try {
      NodeId member = awaitFreeName(asked::set);
      if (!member.equals(config.controller())) {
        LOG.warn(
            "this disk is new, so it is the member {} of the directories. It replaces that of {}",
            member,
            config.controller());
      }
      disk.rename(member);
      disk.accept();
    } catch (RefusedException e) {
      throw new IOException(explain(config.controller(), e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the other controllers");
    } finally {
      server.close();
    }
  }

  /**
   * Refuses to start on a disk that a later one has replaced. Otherwise a region with one
   * controller would get two directories.
   */
  private void checkNotReplaced() throws IOException {
    Optional<Refusal> refusal =
        LaterDisk.of(config, disk.member(), roster)
            .find(GlobalDirectoryState.EMPTY)
            .completeOnTimeout(Optional.empty(), ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (refusal.isPresent()) {
      throw new IOException(refusal.get().message());
    }
  }

  /**
   * Returns the first name that no other disk has; a name that is taken is refused with {@code
   * WRONG_CLUSTER}. Before it replaces an earlier disk, it waits once, because that disk may still
   * exist and only not be mounted yet.
   *
   * @param onName notified of each name that it asks for
   */
  private NodeId awaitFreeName(Consumer<NodeId> onName)
      throws RefusedException, InterruptedException {
    DiskName name = DiskName.of(disk.member(), List.of(config.controller())).orElseThrow();
    boolean hasWaited = false;
    while (true) {
      BindController bind = new BindController(name.id(), disk.instance());
      onName.accept(name.id());
      try {
        awaitAcceptance(bind);
        return name.id();
      } catch (RefusedException e) {
        if (e.refusal().code() != RefusalCode.WRONG_CLUSTER || name.number() == DISKS_MAX) {
          throw e;
        }
        if (!hasWaited) {
          LOG.warn(
              "controller {} had another disk. In {} s, this one replaces it. If the other one"
                  + " exists, start the controller with that",
              config.controller(),
              config.lostAfter().toSeconds());
          pause(config.lostAfter());
          hasWaited = true;
        }
        name = name.next();
      }
    }
  }

  /**
   * Waits until the disk is accepted under one name. Votes <b>move</b> if the leader of the global
   * directory decides which controllers vote, which needs a cluster with the format level for it.
   * Who is asked depends on the cluster:
   *
   * <ul>
   *   <li>If there is no cluster yet, or its votes don't move, the configuration names the voters.
   *       The controllers are asked, and then the global directory if one of them belongs to a
   *       cluster.
   *   <li>If votes move, and the global directory knows a disk of this controller, that directory
   *       alone decides. A later disk replaces one that it knows.
   *   <li>If it knows none, the region's controllers are asked first. A configured voter also asks
   *       the other configured voters, because only these can have voted before the global
   *       directory knew their disks.
   * </ul>
   */
  private void awaitAcceptance(BindController bind) throws RefusedException, InterruptedException {
    GlobalDirectoryState global = roster.fetchNewest();
    roster.learn(global);
    // Whether the global directory must accept the disk at the end. It is not asked if there is no
    // cluster yet. Nor is it asked if this controller is its only configured voter, because it
    // could not answer before this controller has joined it.
    boolean needsDirectory = true;
    if (!global.hasMovingVotes()) {
      boolean votesAlone = config.voters().equals(List.of(config.self()));
      needsDirectory = awaitControllers(bind, config.voters()) && !votesAlone;
    } else if (global.controllers().containsKey(config.controller())) {
      // Throws WRONG_CLUSTER if the fetched directory has another disk under this name, so that the
      // caller tries the next name.
      Checks.require(ControllerRegistry.findOtherDisk(bind, global));
    } else {
      var _ = awaitControllers(bind, config.self().votes() ? config.voters() : List.of());
    }
    if (needsDirectory && !roster.others().isEmpty()) {
      ControllerPeerClient all = roster.client(roster.others());
      await(List.of(Set.of(GLOBAL_DIRECTORY)), directory -> all.submit(bind));
    }
  }

  /**
   * Waits for this time. It throws if {@code stop} completes before that, so the timeout is the
   * normal end.
   */
  private void pause(Duration duration) throws RefusedException, InterruptedException {
    try {
      var _ = stop.get(duration.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
    throw Refusal.later(RefusalCode.NOT_READY, "the controller is stopping", Duration.ZERO)
        .asException();
  }

  /**
   * Registers the disk with the other controllers, and waits until a majority of the others of this
   * region, and a majority of the other {@code voters}, have noted it. Returns whether any
   * controller that has answered belongs to a cluster.
   */
  private boolean awaitControllers(BindController bind, List<ControllerEntry> voters)
      throws RefusedException, InterruptedException {
    Map<NodeId, ControllerEntry> entries =
        config.controllers().stream().collect(Collectors.toMap(ControllerEntry::id, each -> each));
    AtomicBoolean hasCluster = new AtomicBoolean();
    await(
        List.of(ids(config.regionMembers()), ids(voters)),
        member ->
            roster
                .clientOf(List.of(Objects.requireNonNull(entries.get(member), member.name())))
                .register(config.clusterName(), bind)
                .thenApply(outcome -> {
                  if (outcome instanceof Outcome.Done<Boolean> done && done.value()) {
                    hasCluster.set(true);
                  }
                  return outcome;
                }));
    return hasCluster.get();
  }

  /**
   * Calls {@code register} for the other members of each group, and returns once a majority of them
   * has noted the disk in every group. Any two such majorities share a member, and that member
   * refuses a second disk under the same name. A member that does not answer never counts as a yes.
   */
  private void await(
      List<Set<NodeId>> groups,
      Function<NodeId, ? extends CompletableFuture<? extends Outcome<?>>> register)
      throws RefusedException, InterruptedException {
    DiskAcceptance.Server self =
        new DiskAcceptance.Server(config.controller(), waiting(config.controller()));
    try (DiskAcceptance acceptance = DiskAcceptance.start(self, groups, register)) {
      var _ = stop.thenRun(acceptance::close);
      acceptance.await();
    }
  }

  private static Set<NodeId> ids(List<ControllerEntry> controllers) {
    return controllers.stream().map(ControllerEntry::id).collect(Collectors.toSet());
  }

  private static String waiting(NodeId self) {
    return "controller "
        + self
        + " has an empty disk and joins no directory until most of the other controllers of its"
        + " region, and most of those that vote, confirm that it is new. Start them, or start this"
        + " controller with its old disk";
  }

  private static String explain(NodeId self, RefusedException refused) {
    String message = refused.refusal().message();
    return refused.refusal().code() == RefusalCode.WRONG_CLUSTER
        ? "controller %s joins no directory: %s. If its disk was replaced, start it with the old one; if that is lost, see 'A lost disk' in docs/recovery/failures.md"
            .formatted(self, message)
        : message;
  }
}
