package dev.isochrone.consensus.leadership;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes the members of a Raft group that this process leads, until they are the planned ones (the
 * <i>target</i>). The caller calls {@code advance} regularly, and each call starts at most one
 * {@link MemberStep}. If the leadership changes, the next leader continues. Used by one thread.
 */
public final class MemberMover {
  /** A new member that is silent for this long no longer holds up other changes. */
  private static final Duration JOIN_SILENCE_MAX = Duration.ofSeconds(60);

  private final Function<MemberId, CompletableFuture<Optional<String>>> checkReady;
  private final Consumer<String> log;

  /** Completes when the step that was started last has ended. */
  private CompletableFuture<?> step = CompletableFuture.completedFuture(null);

  /** The target for which the last step was started. */
  private Set<MemberId> stepTarget = Set.of();

  /** The member that the last step adds; empty for other steps. */
  private Optional<MemberId> joining = Optional.empty();

  /**
   * The members that this leader has added or found silent, the most recent one last. They may
   * still be applying what they have missed, so they are the last choice for the next leader.
   */
  private final List<MemberId> latecomers = new ArrayList<>();

  /**
   * Creates a mover for one group.
   *
   * @param checkReady asks a new member whether it has opened the group; completes with the reason
   *     if it has not
   * @param log takes each event, on any thread; often repeats the last one
   */
  public MemberMover(
      Function<MemberId, CompletableFuture<Optional<String>>> checkReady, Consumer<String> log) {
    this.checkReady = checkReady;
    this.log = log;
  }

  /**
   * Starts the next step, unless another one is under way. Never blocks.
   *
   * @return whether the group has these members and all of them answer
   */
  public boolean advance(Group<?> group, List<Member> target) {
    return advance(group, target, member -> false);
  }

  /**
   * Starts the next step for a group whose log alone does not give a member its whole state. No
   * step is made while a follower that stays is still fetching a part of its state.
   *
   * @param isIncomplete whether a member still fetches a part of its state; asked about the
   *     followers that stay and answer; may block
   * @return whether the group has these members and all of them answer
   */
  public boolean advance(Group<?> group, List<Member> target, Predicate<MemberId> isIncomplete) {
    Set<MemberId> ids = target.stream().map(Member::id).collect(Collectors.toSet());
    if (group.status().role() instanceof MemberStatus.Leader leader) {
      leader.unresponsive().keySet().forEach(this::noteLate);
    }
    if (!step.isDone()) {
      resignIfStuck(group, ids);
      return false;
    }
    Optional<Set<MemberId>> members = group.settledMembers();
    if (members.isEmpty() || !(group.status().role() instanceof MemberStatus.Leader leader)) {
      return false;
    }
    Set<MemberId> answering = new HashSet<>(leader.followers().keySet());
    answering.add(group.self());
    MemberStep next =
        MemberStep.next(
            new MemberStep.View(
                group.self(),
                members.get(),
                answering,
                leader.unresponsive().keySet(),
                List.copyOf(latecomers)),
            ids);
    // Only followers that are members now and stay members count.
    Optional<MemberId> incomplete =
        leader.followers().keySet().stream()
            .filter(ids::contains)
            .filter(members.get()::contains)
            .filter(isIncomplete)
            .findFirst();
    if (incomplete.isPresent()) {
      next = new MemberStep.Wait(incomplete.get() + " still fetches a part of its state");
    }
    stepTarget = ids;
    joining = next instanceof MemberStep.Add add ? Optional.of(add.member()) : Optional.empty();
    joining.ifPresent(this::noteLate);
    step = perform(next, group, members.get(), target);
    return next instanceof MemberStep.End;
  }

  private void noteLate(MemberId member) {
    latecomers.remove(member);
    latecomers.add(member);
  }

  private CompletableFuture<?> perform(
      MemberStep next, Group<?> group, Set<MemberId> members, List<Member> target) {
    if (next instanceof MemberStep.Add add) {
      return changeIfReady(add.member(), group, with(group.members(), add.member(), target))
          .thenAccept(problem -> onChanged(add.member() + " has joined", problem));
    } else if (next instanceof MemberStep.Remove remove) {
      return remove(remove.member(), group, members, target)
          .thenAccept(problem -> onChanged(remove.member() + " has left", problem));
    } else if (next instanceof MemberStep.Transfer transfer) {
      log.accept("gets the leader " + transfer.to());
      return group.transfer(transfer.to());
    } else if (next instanceof MemberStep.Wait wait) {
      log.accept("waits: " + wait.reason());
    }
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Removes a member. If the group would shrink below its planned size, the removal happens only if
   * a new member is ready to join. Otherwise the group could give up a member that merely restarts,
   * and stay too small for as long as the new member is down.
   */
  private CompletableFuture<Optional<String>> remove(
      MemberId leaving, Group<?> group, Set<MemberId> members, List<Member> target) {
    List<Member> rest =
        group.members().stream()
            .filter(member -> members.contains(member.id()) && !member.id().equals(leaving))
            .toList();
    Optional<MemberId> replacement =
        target.stream()
            .map(Member::id)
            .filter(member -> !members.contains(member))
            .min(Comparator.naturalOrder());
    return rest.size() < target.size() && replacement.isPresent()
        ? changeIfReady(replacement.get(), group, rest)
        : group.changeMembers(rest);
  }

  /** Changes the members if a new one has opened the group. Completes with the reason if not. */
  private CompletableFuture<Optional<String>> changeIfReady(
      MemberId newMember, Group<?> group, List<Member> next) {
    return checkReady
        .apply(newMember)
        .thenCompose(problem ->
            problem.isPresent()
                ? CompletableFuture.completedFuture(
                    Optional.of(newMember + " is not ready: " + problem.get()))
                : group.changeMembers(next));
  }

  private static List<Member> with(List<Member> members, MemberId added, List<Member> target) {
    return Stream.concat(
            members.stream(), target.stream().filter(member -> member.id().equals(added)))
        .toList();
  }

  private void onChanged(String done, Optional<String> problem) {
    log.accept(problem.map(reason -> "could not change its members: " + reason).orElse(done));
  }

  /**
   * Resigns if the running step may never end, because Ratis has no other way to cancel it.
   * Resigning costs an election, so the leader does it only in two cases:
   *
   * <ul>
   *   <li>The joining member has been silent for so long that it counts as dead.
   *   <li>The target has changed since the step began, and either the joining member is no longer
   *       wanted or some member is silent.
   * </ul>
   */
  private void resignIfStuck(Group<?> group, Set<MemberId> target) {
    boolean isAnySilent =
        group.status().role() instanceof MemberStatus.Leader own && !own.unresponsive().isEmpty();
    boolean isOutdated =
        !stepTarget.equals(target)
            && (isAnySilent || joining.filter(member -> !target.contains(member)).isPresent());
    // A silent follower that is not among the settled members is the one that is joining.
    Set<MemberId> members = group.settledMembers().orElse(Set.of());
    boolean isDead =
        !members.isEmpty()
            && group.status().role() instanceof MemberStatus.Leader leader
            && leader.unresponsive().entrySet().stream()
                .anyMatch(silent ->
                    !members.contains(silent.getKey())
                        && silent.getValue().compareTo(JOIN_SILENCE_MAX) > 0);
    if (isOutdated || isDead) {
      log.accept("gives up a change of its members; another member becomes the leader");
      group.resign();
    }
  }
}
