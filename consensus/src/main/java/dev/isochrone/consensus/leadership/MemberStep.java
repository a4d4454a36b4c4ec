package dev.isochrone.consensus.leadership;

import dev.isochrone.consensus.MemberId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What the leader of a Raft group does next so that the group gets the planned members. */
sealed interface MemberStep {
  /** The members are as planned, and all of them answer. */
  record End() implements MemberStep {}

  /** Nothing can be done yet. */
  record Wait(String reason) implements MemberStep {}

  /** Let this member join; the group does not have it yet. */
  record Add(MemberId member) implements MemberStep {}

  /** Let this member leave; it is not in the plan. */
  record Remove(MemberId member) implements MemberStep {}

  /** Give the leadership to this member. */
  record Transfer(MemberId to) implements MemberStep {}

  /**
   * The members of the group as its leader sees them. A member that is neither answering nor silent
   * is not in contact with this leader at all.
   *
   * @param all the members, the leader included; their last change is committed
   * @param answering those that answered recently, the leader included
   * @param silent those that the leader is in contact with, but that did not answer recently
   * @param latecomers those that this leader has added or found silent, the most recent one last.
   *     They may still be applying what they have missed
   */
  record View(
      MemberId leader,
      Set<MemberId> all,
      Set<MemberId> answering,
      Set<MemberId> silent,
      List<MemberId> latecomers) {}

  /**
   * Chooses the next step towards the target, by these rules:
   *
   * <ul>
   *   <li>A new member joins before an old one leaves.
   *   <li>But if the old member is silent, and the group has three or more members, the old member
   *       leaves first: with four members, three would have to answer. {@link MemberMover} delays
   *       that step until the new member is ready.
   *   <li>No member leaves while a member that stays is silent.
   *   <li>A leader that is not in the target hands over its leadership before it removes a member.
   *       It chooses a latecomer only if no other member can lead, because a leader serves only
   *       once it has applied its whole log.
   * </ul>
   */
  static MemberStep next(View group, Set<MemberId> target) {
    Optional<MemberId> joining = first(target, group.all());
    // Of the members that must leave, silent ones go first, and the leader goes last.
    Optional<MemberId> leaving =
        first(group.silent(), target)
            .filter(group.all()::contains)
            .or(() -> first(group.all(), union(target, group.leader())))
            .or(() -> first(group.all(), target));
    boolean isLost = leaving.isPresent() && group.silent().contains(leaving.get());
    // A member joins first unless the group already has more members than the target, or the member
    // that leaves is silent (isLost) in a group of three or more.
    boolean isAddingFirst =
        group.all().size() <= target.size() && !(isLost && group.all().size() > 2);
    // indexOf is -1 for a member that is no latecomer, so such members come first.
    Optional<MemberId> successor =
        group.answering().stream()
            .filter(member -> target.contains(member) && group.all().contains(member))
            .filter(member -> !member.equals(group.leader()))
            .min(
                Comparator.<MemberId>comparingInt(group.latecomers()::indexOf)
                    .thenComparing(Comparator.naturalOrder()));
    // A member that is neither answering nor silent is not in contact with this leader at all. The
    // leader then hands over to the successor, an answering member that stays.
    boolean isConnected =
        group.all().stream()
            .allMatch(m -> group.answering().contains(m) || group.silent().contains(m));
    if (!isConnected) {
      // After some errors Ratis 3.3.1 sends nothing to a new member. The next leader does.
      return successor
          .<MemberStep>map(Transfer::new)
          .orElseGet(() -> new Wait("no member answers"));
    } else if (joining.isPresent() && isAddingFirst) {
      return new Add(joining.get());
    }
    Optional<MemberId> silent =
        target.stream()
            .filter(member -> group.all().contains(member) && !group.answering().contains(member))
            .min(Comparator.naturalOrder());
    if (silent.isPresent()) {
      return new Wait(silent.get() + " does not answer");
    } else if (leaving.isEmpty()) {
      return new End();
    }
    // A member must leave, and all members that stay answer. A leader that must leave too hands
    // over first, if another member can lead.
    return target.contains(group.leader()) || successor.isEmpty()
        ? new Remove(leaving.get())
        : new Transfer(successor.get());
  }

  private static Set<MemberId> union(Set<MemberId> members, MemberId other) {
    Set<MemberId> all = new TreeSet<>(members);
    all.add(other);
    return all;
  }

  /** The least member of the first set that is not in the second set. */
  private static Optional<MemberId> first(Set<MemberId> of, Set<MemberId> without) {
    return new TreeSet<>(of).stream().filter(member -> !without.contains(member)).findFirst();
  }
}
