package dev.isochrone.region.store;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.DiskName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * This controller's member of the Raft group of one directory. It reads the member's state, and
 * proposes commands of type {@code C} that change the state {@code S}. After a restore, the same
 * object continues in the new group. Thread-safe; never blocks.
 */
public final class ReplicatedDirectory<C, S> implements AutoCloseable {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final Map<NodeId, MemberEndpoint> members;
  private volatile Replica<C, S> replica;
  private volatile Runnable onChange = () -> {};

  private record Replica<C, S>(
      DirectoryStateMachine<C, S> stateMachine, Group<DirectoryProposal<S>> group) {}

  /** A member's region and its endpoint for other servers. */
  public record MemberEndpoint(Region region, Endpoint internal) {}

  /** Joins the Raft group that drives the directory. */
  @FunctionalInterface
  public interface GroupFactory<S> {
    Group<DirectoryProposal<S>> join(DirectoryStateMachine<?, S> state) throws IOException;
  }

  private ReplicatedDirectory(
      DirectoryStateMachine<C, S> stateMachine,
      Group<DirectoryProposal<S>> group,
      Map<NodeId, MemberEndpoint> members) {
    this.replica = new Replica<>(stateMachine, group);
    this.members = members;
  }

  /**
   * Joins the directory's Raft group.
   *
   * @param members all controllers that may be in the group, so that a refusal can name the
   *     leader's endpoint. Not copied, so it may grow
   */
  public static <C, S> ReplicatedDirectory<C, S> open(
      DirectoryStateMachine<C, S> stateMachine,
      Map<NodeId, MemberEndpoint> members,
      GroupFactory<S> groupFactory)
      throws IOException {
    return new ReplicatedDirectory<>(stateMachine, groupFactory.join(stateMachine), members);
  }

  /** The state of this member; a follower's state may be behind the leader's. */
  public S state() {
    return replica.stateMachine().state();
  }

  /**
   * Continues as the member of another group, or of the same one with an empty log. This object
   * takes over the member that {@code next} has opened, and keeps its own task for changes.
   */
  public void continueWith(ReplicatedDirectory<C, S> next) {
    next.onChange(onChange);
    replica = next.replica;
  }

  /**
   * The state after all entries in the log of this closed member, committed or not. Blocks.
   *
   * @param raft the directory of the controller's Raft logs
   */
  public S stateAfterLog(Path raft) throws IOException {
    for (OfflineLog log : OfflineLog.list(raft)) {
      if (log.group().equals(id())) {
        return replica.stateMachine().stateAfter(log);
      }
    }
    throw new IOException("the log of group " + id() + " is missing in " + raft);
  }

  /** Whether this member's log names it as a member. */
  public boolean isMember() {
    Group<?> group = group();
    return group.members().stream().anyMatch(member -> member.id().equals(group.self()));
  }

  /** Runs the task on the log's thread after each command. It must not block. */
  public void onChange(Runnable task) {
    onChange = task;
    replica.stateMachine().onChange(task);
  }

  /** The directory's Raft group. */
  public Group<?> group() {
    return replica.group();
  }

  /** The id of the directory's Raft group. */
  public GroupId id() {
    return group().id();
  }

  /** This member's present term. */
  public Term term() {
    Group<?> group = group();
    return new Term(group.id(), group.term());
  }

  /** The state of this member with its log position, for another member. */
  public ExportedCheckpoint export() {
    return replica.stateMachine().export();
  }

  /** Whether this member believes that it leads and accepts commands. */
  public boolean isLeader() {
    return group().isLeader();
  }

  /** Whether this member leads or knows the leader. */
  public boolean isLeaderKnown() {
    return group().isLeader() || group().leader().isPresent();
  }

  /**
   * The controllers in the group, without the silent ones. Only a leader knows which members are
   * silent, so a follower lists all. The group's members are named after the controllers' disks,
   * which {@code DiskName} translates.
   */
  public List<NodeId> answeringMembers() {
    Set<MemberId> silent =
        group().status().role() instanceof MemberStatus.Leader leader
            ? leader.unresponsive().keySet()
            : Set.of();
    return group().members().stream()
        .map(Member::id)
        .filter(id -> !silent.contains(id))
        .flatMap(id -> DiskName.of(new NodeId(id.name()), members.keySet()).stream())
        .map(DiskName::server)
        .toList();
  }

  /**
   * Applies the command through the log and returns the state after it. {@code NOT_LEADER} names
   * the member to ask. After {@code OUTCOME_UNKNOWN} the same command may be proposed again.
   */
  public CompletableFuture<Outcome<S>> propose(C command) {
    return propose(command, Optional.empty());
  }

  /**
   * Like {@link #propose(Object)}.
   *
   * @param onlyIn the only term in which the command may enter the log; empty for any term
   */
  public CompletableFuture<Outcome<S>> propose(C command, Optional<Term> onlyIn) {
    Replica<C, S> own = replica;
    GroupId group = own.group().id();
    DirectoryProposal<S> proposal;
    try {
      proposal =
          own.stateMachine()
              .proposal(command, term -> onlyIn.stream().allMatch(new Term(group, term)::equals));
    } catch (IllegalArgumentException e) {
      return refused(Refusal.of(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
    }
    return own.group().propose(proposal).thenApply(outcome -> toOutcome(proposal, outcome));
  }

  private Outcome<S> toOutcome(DirectoryProposal<S> proposal, ProposeOutcome outcome) {
    return switch (outcome) {
      case ProposeOutcome.Applied _ -> proposal.result().outcome();
      case ProposeOutcome.Refused refused -> Outcome.refused(toRefusal(refused));
      case ProposeOutcome.Unknown _ ->
          Outcome.refused(
              Refusal.of(
                  RefusalCode.OUTCOME_UNKNOWN,
                  "the command may have been applied; it is safe to send it again"));
      default -> throw new AssertionError(outcome);
    };
  }

  private Refusal toRefusal(ProposeOutcome.Refused refused) {
    return switch (refused.reason()) {
      case NOT_LEADER -> notLeader(refused.leader());
      case OVERLOADED ->
          Refusal.later(
              RefusalCode.OVERLOADED, "too many pending commands; try again later", RETRY_DELAY);
      case TOO_LARGE -> Refusal.of(RefusalCode.TOO_LARGE, "the command is too large for the log");
      case CLOSED ->
          Refusal.later(RefusalCode.NOT_READY, "the controller is stopping", RETRY_DELAY);
    };
  }

  private Refusal notLeader(Optional<MemberId> leader) {
    return leader
        .flatMap(id -> DiskName.of(new NodeId(id.name()), members.keySet()))
        .map(disk -> members.get(disk.server()))
        .map(memberEndpoint ->
            Refusal.notLeader(memberEndpoint.region(), Optional.of(memberEndpoint.internal())))
        .orElseGet(() ->
            Refusal.later(
                RefusalCode.NO_LEADER,
                "the directory has no known leader; an election takes a few seconds",
                RETRY_DELAY));
  }

  /** Stops this member. It remains a member of the group. */
  @Override
  public void close() {
    group().close();
  }
}
