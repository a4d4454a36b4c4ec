package dev.isochrone.region;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.leadership.MemberMover;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.region.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.directory.DiskName;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one disk of each controller as a member of a directory's Raft group: if a disk is lost, the
 * controller's next one replaces it. Acts on the member that leads. Used by one thread.
 */
final class DirectoryMembers {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryMembers.class);

  private final List<ControllerEntry> controllers;
  private final Collection<NodeId> allControllers;
  private final MemberMover mover;
  private volatile String lastLogged = "";

  /**
   * @param directory its name in log messages
   * @param controllers those that vote in the directory
   * @param allControllers all configured ones, which may have similar names
   */
  DirectoryMembers(
      String directory, List<ControllerEntry> controllers, Collection<NodeId> allControllers) {
    this.controllers = List.copyOf(controllers);
    this.allControllers = List.copyOf(allControllers);
    this.mover =
        new MemberMover(
            // Ratis repeats what a member misses that has not opened the group yet.
            member -> CompletableFuture.completedFuture(Optional.empty()),
            event -> {
              if (!event.equals(lastLogged)) {
                lastLogged = event;
                LOG.info("{} directory: {}", directory, event);
              }
            });
  }

  /**
   * Starts the next change of members, if one is due.
   *
   * @param disks the ids of all controllers' disks that the cluster knows
   * @param isRemoved whether the controllers of a region shall leave the group
   */
  void advance(Group<?> group, Collection<NodeId> disks, Predicate<Region> isRemoved) {
    Optional<Set<MemberId>> members = group.settledMembers();
    if (members.isPresent() && group.status().role() instanceof MemberStatus.Leader leader) {
      List<Member> target =
          controllers.stream()
              .filter(controller -> !isRemoved.test(controller.region()))
              .map(controller -> member(controller, members.get(), leader, disks))
              .toList();
      // Also if the members are right: the mover notices a leader that sends nothing to one.
      if (!target.isEmpty()) {
        boolean unused = mover.advance(group, target);
      }
    }
  }

  /**
   * The present member of a controller; its newest disk if the present one does not answer.
   *
   * <p>The length of the silence does not matter. A later disk has waited for the earlier one
   * before it got its name ({@link FirstStart}), and the earlier one may not return ({@link
   * LaterDisk}). A leader also counts silence only from its election, so each election would
   * restart a wait.
   */
  private Member member(
      ControllerEntry controller,
      Set<MemberId> members,
      MemberStatus.Leader leader,
      Collection<NodeId> disks) {
    DiskName present =
        newest(controller, members.stream().map(member -> new NodeId(member.name())).toList());
    DiskName newest = newest(controller, disks);
    MemberId id = new MemberId(present.id().name());
    boolean isLost = !members.contains(id) || leader.unresponsive().containsKey(id);
    return member(controller, isLost && newest.number() > present.number() ? newest : present);
  }

  private DiskName newest(ControllerEntry controller, Collection<NodeId> disks) {
    return disks.stream()
        .flatMap(disk -> DiskName.of(disk, allControllers).stream())
        .filter(disk -> disk.server().equals(controller.id()))
        .max(Comparator.comparingInt(DiskName::number))
        .orElseGet(() -> DiskName.first(controller.id()));
  }

  /** The Raft member on this disk of a controller. */
  static Member member(ControllerEntry controller, DiskName disk) {
    return new Member(
        new MemberId(disk.id().name()), controller.raft().host(), controller.raft().port());
  }
}
