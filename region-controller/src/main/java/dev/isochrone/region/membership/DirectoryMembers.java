package dev.isochrone.region.membership;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.leadership.MemberMover;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.region.directory.DiskName;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one disk of each controller as a member of a directory's Raft group: if a disk is lost, the
 * controller's next one replaces it. Each disk is a member of its own, because a new one lacks the
 * votes of the former. The second disk of {@code c1} has the name {@code c1-disk2}. Acts on the
 * member that leads. Used by one thread.
 */
public final class DirectoryMembers {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryMembers.class);

  private final String directory;
  private volatile String lastLogged = "";

  /**
   * A mover changes a group's members step by step. A step in a group that this controller has left
   * may never end, so each group gets its own mover.
   */
  private final Map<Group<?>, MemberMover> movers = new HashMap<>();

  /**
   * @param directory its name in log messages
   */
  public DirectoryMembers(String directory) {
    this.directory = directory;
  }

  /**
   * Starts the next change of members, if one is due.
   *
   * @param voters the controllers that shall vote, with their Raft endpoints
   * @param controllers all of the cluster, which may have similar names
   * @param disks the ids of all controllers' disks that the cluster knows
   */
  public void advance(
      Group<?> group,
      Map<NodeId, Endpoint> voters,
      Collection<NodeId> controllers,
      Collection<NodeId> disks) {
    movers.keySet().removeIf(former -> !former.equals(group));
    Optional<Set<MemberId>> members = group.settledMembers();
    if (members.isPresent() && group.status().role() instanceof MemberStatus.Leader leader) {
      List<Member> target =
          voters.values().stream()
              .map(raft -> member(raft, members.get(), leader, controllers, disks))
              .toList();
      // The mover is called even if the group has the right members already, because it also
      // notices when the leader sends nothing to one of them.
      if (!target.isEmpty()) {
        boolean _ = movers.computeIfAbsent(group, any -> newMover()).advance(group, target);
      }
    }
  }

  private MemberMover newMover() {
    return new MemberMover(
        // A new member always counts as ready. If it has not opened the group yet, Ratis repeats
        // what it misses.
        member -> CompletableFuture.completedFuture(Optional.empty()),
        event -> {
          if (!event.equals(lastLogged)) {
            lastLogged = event;
            LOG.info("{} directory: {}", directory, event);
          }
        });
  }

  /**
   * The Raft member that a controller should have. That is its present member, with one exception:
   * the controller has a newer disk, and the present member does not answer or is not in the group.
   * Then it is the member on the newest disk.
   *
   * <p>The length of the silence does not matter, because the earlier disk can't come back. The
   * later disk has already waited for the earlier one before it got its name ({@link FirstStart}),
   * and the earlier one is not allowed to return ({@link LaterDisk}). A wait here would also be
   * unreliable: a leader counts silence only from its election, so each election would restart the
   * wait.
   */
  private static Member member(
      Endpoint raft,
      Set<MemberId> members,
      MemberStatus.Leader leader,
      Collection<NodeId> controllers,
      Collection<NodeId> disks) {
    List<NodeId> voting = members.stream().map(member -> new NodeId(member.name())).toList();
    DiskName present = newest(raft.node(), controllers, voting);
    DiskName newest = newest(raft.node(), controllers, disks);
    MemberId id = new MemberId(present.id().name());
    boolean isLost = !members.contains(id) || leader.unresponsive().containsKey(id);
    return member(raft, isLost && newest.number() > present.number() ? newest : present);
  }

  /**
   * The controller's disk with the highest number among these names; its first disk if none of the
   * names is the controller's.
   */
  private static DiskName newest(
      NodeId controller, Collection<NodeId> controllers, Collection<NodeId> disks) {
    return disks.stream()
        .flatMap(disk -> DiskName.of(disk, controllers).stream())
        .filter(disk -> disk.server().equals(controller))
        .max(Comparator.comparingInt(DiskName::number))
        .orElseGet(() -> DiskName.first(controller));
  }

  /** The Raft member on this disk of the controller with this endpoint. */
  static Member member(Endpoint raft, DiskName disk) {
    return new Member(new MemberId(disk.id().name()), raft.host(), raft.port());
  }
}
