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
 * The controllers that may vote in one directory, and what those that answer say about its group.
 *
 * @param controllers all that stay in the cluster
 * @param seats the answers, by controller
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

  /** The disks that vote, as the best informed voter knows them; none if no voter answers. */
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
   * Whether the group has committed the departure of this member, and has not admitted it again up
   * to the member's term.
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

  /** The controller that restores the directory: a voter if there is one, for its log. */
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

  /** Whether one voter answers, and every majority includes it. Its log then has every commit. */
  public boolean hasCompleteLog() {
    return answeringVoters().count() == 1 && members().size() <= 2;
  }

  /**
   * Whether the controllers may restore the directory without an operator. Every controller
   * answers, so each missing vote is on a disk that another one has replaced. And waiting gains
   * nothing: the remaining log is complete, or none remains.
   */
  public boolean isRestorable() {
    return !hasMajority()
        && controllers.stream().allMatch(this::hasFinalDisk)
        && members().stream().allMatch(disk -> DiskName.of(disk, controllers).isPresent())
        && (members().isEmpty() || hasCompleteLog())
        && members().stream().allMatch(disk -> isAnswering(disk) || !isRunning(disk));
  }

  /** A new disk takes a later name only after it has waited for the former one. */
  private boolean hasFinalDisk(NodeId controller) {
    Seat seat = seats.get(controller);
    return seat != null && (seat.role() != Role.WAITING || !seat.disk().equals(controller));
  }

  /** A member that has not learned of its admission yet runs, but does not answer as a voter. */
  private boolean isRunning(NodeId disk) {
    return seats.values().stream()
        .anyMatch(seat -> seat.disk().equals(disk) && seat.role() != Role.WAITING);
  }

  private boolean has(Role role) {
    return answeringVoters().anyMatch(voter -> voter.getValue().role() == role);
  }

  /** The members of the latest generation, unless their group has no directory. */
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
