package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.FailureListener;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.PeerTermClient;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateTransfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A complete Raft group in memory, for deterministic simulation. Its events run as actions of the
 * network's scheduler. Faults such as {@link #crash} are injected between two actions. Not
 * thread-safe; all calls must be made on the simulation's thread.
 */
public final class SimulatedGroup<P extends Proposal> {
  private final SimulatedMember.Shared shared;
  private final @Nullable MemberFactory<P> memberFactory;
  private final Map<MemberId, MemberLog> logs = new TreeMap<>();
  private final Map<MemberId, RunningMember<P>> runningMembers = new TreeMap<>();

  private record RunningMember<P extends Proposal>(
      SimulatedMember<P> member, ReplicatedStateMachine<P> state) {}

  private SimulatedGroup(
      GroupId id,
      List<MemberId> members,
      GroupConfig config,
      SimulatedNetwork network,
      @Nullable MemberFactory<P> memberFactory) {
    this.shared =
        new SimulatedMember.Shared(
            id,
            new ArrayList<>(new TreeSet<>(members)),
            new TreeMap<>(),
            config,
            network,
            this::changeMembers);
    this.memberFactory = memberFactory;
  }

  /** Creates what a member needs each time it starts. */
  public interface MemberFactory<P extends Proposal> {
    /** The state machine of a starting member, with what was durable when it last stopped. */
    ReplicatedStateMachine<P> createState(MemberId member);

    /** The listener that is notified if this run of the member fails. */
    FailureListener failureListener(MemberId member);
  }

  /** Creates a group and starts all its members. */
  public static <P extends Proposal> SimulatedGroup<P> start(
      GroupId id,
      List<MemberId> members,
      GroupConfig config,
      SimulatedNetwork network,
      MemberFactory<P> memberFactory) {
    SimulatedGroup<P> group = create(id, members, config, network, memberFactory);
    group.members().forEach(group::restart);
    return group;
  }

  /** Creates a group without starting its members; {@link #restart} starts them. */
  public static <P extends Proposal> SimulatedGroup<P> create(
      GroupId id,
      List<MemberId> members,
      GroupConfig config,
      SimulatedNetwork network,
      MemberFactory<P> memberFactory) {
    return new SimulatedGroup<>(id, members, config, network, memberFactory);
  }

  /** Creates a group of real servers, which {@link #join} it with their own states. */
  public static SimulatedGroup<Proposal> create(
      GroupId id, List<Member> founders, GroupConfig config, SimulatedNetwork network) {
    SimulatedGroup<Proposal> group = new SimulatedGroup<>(id, List.of(), config, network, null);
    group.foundIfEmpty(founders);
    return group;
  }

  /** Sets the first members, unless the group has some. */
  public void foundIfEmpty(List<Member> founders) {
    if (shared.ids().isEmpty()) {
      founders.forEach(member -> shared.addresses().put(member.id(), member));
      shared.ids().addAll(founders.stream().map(Member::id).sorted().toList());
    }
  }

  /** The present members, ascending. */
  public List<MemberId> members() {
    return List.copyOf(shared.ids());
  }

  /**
   * Changes the members on all disks at once, instead of through the log. That is safe if every
   * next majority has the leader's term and commits, and no next member has a later term. A member
   * that leaves can't have won an election alone.
   */
  private Optional<String> changeMembers(Group<?> leader, List<MemberId> next) {
    Optional<LogPosition> committed = log(leader.self()).positionAt(leader.commitIndex());
    long complete =
        next.stream()
            .map(this::log)
            .filter(log -> log.term() == leader.term() && log.syncedIndex() >= leader.commitIndex())
            .filter(log -> log.positionAt(leader.commitIndex()).equals(committed))
            .count();
    if (!leader.isLeader()
        || next.stream().anyMatch(member -> log(member).term() > leader.term())) {
      return Optional.of("this member does not lead");
    } else if (2 * complete < next.size()) {
      return Optional.of("too few members have the whole log");
    }
    shared.ids().clear();
    shared.ids().addAll(next);
    runningMembers.values().forEach(running -> running.member().onMembersChanged());
    return Optional.empty();
  }

  /** The last entry on the member's disk. */
  public LogPosition last(MemberId member) {
    return log(member).last();
  }

  /** Copies the disk of a stopped member. The result puts the copy back, once. */
  public Runnable backUp(MemberId member) {
    MemberLog copy = log(member).copy();
    return () -> logs.put(member, copy);
  }

  /**
   * Lets a member that has not started begin with its entries of another group, up to a position.
   */
  public void found(MemberId member, SimulatedGroup<?> former, LogPosition end) {
    logs.put(member, former.log(member).copyUpTo(end));
  }

  /** Empties the disk of a stopped member. */
  public void erase(MemberId member) {
    logs.remove(member);
  }

  /** The current run of the member, or the last one if it is not running. */
  public Group<P> member(MemberId member) {
    return runningMember(member).member();
  }

  /**
   * The member that considers itself the serving leader; if there are several, the one with the
   * latest term.
   */
  public Optional<MemberId> leader() {
    return runningMembers.values().stream()
        .map(RunningMember::member)
        .filter(SimulatedMember::isLeader)
        .max(Comparator.comparingLong(SimulatedMember::term))
        .map(SimulatedMember::self);
  }

  /** Crashes the member: log entries that were not synced are lost. */
  public void crash(MemberId member) {
    shared.network().record(member + " crashes");
    runningMember(member).member().end("crashed");
    log(member).crash();
  }

  /** Starts the member for the first time, or again after a crash, a close or a failure. */
  public void restart(MemberId member) {
    shared.network().record(member + " starts");
    RunningMember<P> before = runningMembers.get(member);
    if (before != null) {
      before.member().end("restarted");
    }
    ReplicatedStateMachine<P> state = factory().createState(member);
    FailureListener onFailure = factory().failureListener(member);
    var _ =
        start(
            member,
            state,
            new GroupContext(peerTermsFor(member), stateTransferTo(member), onFailure));
  }

  private MemberFactory<P> factory() {
    return Objects.requireNonNull(memberFactory, "the members of this group join by themselves");
  }

  /** Starts a member. As in Ratis, a log that ends before the state's checkpoint begins anew. */
  public Group<P> join(MemberId member, ReplicatedStateMachine<P> state, GroupContext context) {
    if (log(member).last().index() < state.checkpointedUpTo().index()) {
      log(member).startAfter(state.checkpointedUpTo());
    }
    return start(member, state, context);
  }

  private Group<P> start(MemberId member, ReplicatedStateMachine<P> state, GroupContext context) {
    SimulatedMember<P> next =
        new SimulatedMember<>(
            shared,
            member,
            state,
            context,
            log(member),
            (to, message) -> send(member, to, message));
    runningMembers.put(member, new RunningMember<>(next, state));
    next.start();
    return next;
  }

  /** Like {@link #crash}, but the member's process is gone, so nothing that waits is told. */
  public void halt(MemberId member) {
    Optional.ofNullable(runningMembers.get(member)).ifPresent(running -> running.member().halt());
    log(member).crash();
  }

  /** Deletes the log of a stopped member. Its vote stays. */
  public void deleteEntries(MemberId member) {
    log(member).clear();
  }

  /** As Ratis: purges up to the checkpoint, but keeps this many of the applied entries. */
  public void purgeBeyond(MemberId member, long keptEntries) {
    RunningMember<P> running = runningMember(member);
    long upTo =
        Math.min(
            running.state().checkpointedUpTo().index() - 1,
            running.member().status().appliedIndex() - keptEntries);
    if (!running.member().hasEnded()) {
      log(member).positionAt(upTo).ifPresent(log(member)::purge);
    }
  }

  /** Purges the member's log up to the last checkpoint of its state. */
  public void purge(MemberId member) {
    LogPosition upTo = runningMember(member).state().checkpointedUpTo();
    shared.network().record(member + " purges up to " + upTo);
    log(member).purge(upTo);
  }

  /** Requests terms over the simulated network. */
  private PeerTermClient peerTermsFor(MemberId asker) {
    return (memberId, answer) ->
        shared.network().send(asker, memberId, "term?", () -> answerTerm(memberId, asker, answer));
  }

  private void answerTerm(MemberId memberId, MemberId asker, LongConsumer answer) {
    RunningMember<P> running = runningMembers.get(memberId);
    if (running != null && !running.member().hasEnded()) {
      long term = running.member().term();
      shared.network().send(memberId, asker, "term " + term, () -> answer.accept(term));
    }
  }

  /**
   * Transfers a state immediately, because the layers above simulate transfers. Fails if the other
   * member is down or disconnected.
   */
  private StateTransfer stateTransferTo(MemberId member) {
    return from -> {
      if (!runningMembers.containsKey(from)
          || runningMember(from).member().hasEnded()
          || shared.network().isCut(from, member)) {
        throw new IOException(from + " is not reachable");
      }
      return runningMember(from).state().export();
    };
  }

  private void send(MemberId from, MemberId to, RaftMessage message) {
    shared.network().send(from, to, message, () -> deliver(from, to, message));
  }

  private void deliver(MemberId from, MemberId to, RaftMessage message) {
    RunningMember<P> running = runningMembers.get(to);
    if (running != null) {
      running.member().receive(from, message);
    }
  }

  private RunningMember<P> runningMember(MemberId member) {
    RunningMember<P> running = runningMembers.get(member);
    if (running == null) {
      throw new IllegalArgumentException("no member: " + member);
    }
    return running;
  }

  private MemberLog log(MemberId member) {
    return logs.computeIfAbsent(member, any -> new MemberLog());
  }

  /** The proposed entries on a member's disk, from an index on. */
  public SortedMap<LogPosition, ByteBuffer> entries(MemberId member, long from) {
    SortedMap<LogPosition, ByteBuffer> entries = new TreeMap<>();
    for (long index = from; index <= last(member).index(); index++) {
      SimulatedLogEntry entry = log(member).entry(index);
      entry.content().ifPresent(bytes -> entries.put(entry.position(), bytes.asReadOnlyBuffer()));
    }
    return entries;
  }
}
