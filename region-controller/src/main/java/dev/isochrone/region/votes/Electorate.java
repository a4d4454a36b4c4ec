package dev.isochrone.region.votes;

import dev.isochrone.model.NodeId;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.votes.Seat.Role;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The controllers that may vote in one directory, and what those that answered a survey say about
 * its Raft group. From that it concludes whether the group has a majority, and who may
 * <b>restore</b> it: found a new group after the majority is lost for good.
 *
 * <p>The group's members are <b>disks</b>: a controller that has lost its disk returns under a new
 * name ({@link DiskName}). It has the role {@code WAITING} until its new disk is <b>accepted</b>.
 * Each restore founds a new group, the next {@link Generation}, and only the members of the latest
 * one count as voters.
 *
 * @param controllers all that stay in the cluster
 * @param seats the answers, by controller. Each gives the controller's disk, role and term, and the
 *     members that it knows
 */
public record Electorate(Set<NodeId> controllers, SortedMap<NodeId, Seat> seats) {
  public Electorate {
    controllers = Set.copyOf(controllers);
    seats = Collections.unmodifiableSortedMap(new TreeMap<>(seats));
  }

  /** The latest generation that a controller is in. */
  public Generation generation() {
    return seats.values().stream()
        .map(Seat::generation)
        .max(Comparator.naturalOrder())
        .orElse(Generation.FIRST);
  }

  /**
   * The disks that vote, as the voter with the highest term knows them, the leader if it answers.
   * None if no voter answers.
   */
  public List<NodeId> members() {
    return answeringVoters()
        .map(Map.Entry::getValue)
        .max(Comparator.comparingLong(Seat::term).thenComparing(Seat::role))
        .map(Seat::members)
        .orElse(List.of());
  }

  /** Whether this disk answers as a voter. */
  public boolean isAnswering(NodeId disk) {
    return answeringVoters().anyMatch(voter -> voter.getValue().disk().equals(disk));
  }

  /** Whether a leader answers whose members are not changing. */
  public boolean hasLeader() {
    return has(Role.LEADER) || isReverted();
  }

  /** Whether the group has a leader, or enough voters answer to elect one. */
  public boolean hasMajority() {
    List<NodeId> members = members();
    return hasLeader() || 2 * members.stream().filter(this::isAnswering).count() > members.size();
  }

  /** Whether the leader refuses changes, because the directory went back in time. */
  public boolean isReverted() {
    return has(Role.REVERTED);
  }

  /**
   * Whether the group has committed the removal of this member, and has not admitted it again up to
   * the member's term.
   *
   * <p>The proof is a leader of the member's generation that does not list the member. The role
   * {@code LEADER} means that its members are not changing, so the removal is committed. Its term
   * must be at least the member's: an earlier leader may have been replaced by one that has
   * admitted the member again.
   */
  public boolean hasDismissed(Seat member) {
    return answeringVoters()
        .map(Map.Entry::getValue)
        .anyMatch(seat ->
            seat.role() == Role.LEADER
                && seat.generation().equals(member.generation())
                && seat.term() >= member.term()
                && !seat.members().contains(member.disk()));
  }

  /**
   * The controller that restores the directory: the first voter by name, because it has a log.
   * Without any voter, it is the first controller whose disk was accepted.
   */
  public Optional<NodeId> restorer() {
    return answeringVoters()
        .findFirst()
        .or(() ->
            seats.entrySet().stream()
                .filter(seat -> seat.getValue().role() != Role.WAITING)
                .filter(seat -> controllers.contains(seat.getKey()))
                .findFirst())
        .map(Map.Entry::getKey);
  }

  /**
   * Whether exactly one voter answers, in a group of one or two. Every majority includes that
   * voter, so its log has every commit.
   */
  public boolean hasCompleteLog() {
    return answeringVoters().count() == 1 && members().size() <= 2;
  }

  /**
   * Whether the controllers may restore the directory without an operator. The majority must be
   * gone for good, and the restore must lose no commit that still exists. So all of this must hold:
   *
   * <ol>
   *   <li>There is no majority.
   *   <li>Every controller answers, and expects no former disk back. So each missing vote is on a
   *       disk that another one has replaced.
   *   <li>Every member is a disk of one of these controllers. Otherwise the second condition says
   *       nothing about that member, and its vote could return.
   *   <li>Waiting gains nothing: no log remains, or the remaining one has every commit.
   *   <li>No member runs without answering as a voter. Such a member has only yet to learn of its
   *       admission, so its vote is not lost.
   * </ol>
   */
  public boolean isRestorable() {
    return !hasMajority()
        && controllers.stream().allMatch(this::hasFinalDisk)
        && members().stream().allMatch(disk -> DiskName.of(disk, controllers).isPresent())
        && (members().isEmpty() || hasCompleteLog())
        && members().stream().allMatch(disk -> isAnswering(disk) || !isRunning(disk));
  }

  /**
   * Whether a controller answers, and its former disk is not expected back. That holds if its disk
   * was accepted, or if it asks for a later name, which it does only after it has waited for the
   * former disk. A first disk has the controller's own name, so any other name is a later one.
   */
  private boolean hasFinalDisk(NodeId controller) {
    Seat seat = seats.get(controller);
    return seat != null && (seat.role() != Role.WAITING || !seat.disk().equals(controller));
  }

  /**
   * Whether a controller runs with this disk. A member that has not learned of its admission yet
   * runs, but does not answer as a voter.
   */
  private boolean isRunning(NodeId disk) {
    return seats.values().stream()
        .anyMatch(seat -> seat.disk().equals(disk) && seat.role() != Role.WAITING);
  }

  private boolean has(Role role) {
    return answeringVoters().anyMatch(voter -> voter.getValue().role() == role);
  }

  /**
   * The answers from members of the latest generation. It leaves out the members of a group whose
   * leader has the role {@code EMPTY}. That group has no directory, because the cluster is new or
   * all its disks are, so its members have no log that would count.
   */
  private Stream<Map.Entry<NodeId, Seat>> answeringVoters() {
    Generation latest = generation();
    List<NodeId> empty =
        seats.values().stream()
            .filter(seat -> seat.role() == Role.EMPTY)
            .flatMap(seat -> seat.members().stream())
            .toList();
    return seats.entrySet().stream()
        .filter(seat -> seat.getValue().isMember() && seat.getValue().generation().equals(latest))
        .filter(seat -> !empty.contains(seat.getValue().disk()));
  }
}
