package dev.isochrone.zone.partition;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ReplicatedStateMachine;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A group of one member that commits immediately: a proposal is committed and applied before the
 * call returns. It leads as long as the test says so. Not thread-safe.
 */
public final class SingleMemberGroup<P extends Proposal> implements Group<P> {
  /** Group behaviour that the test can change at any time. */
  public static final class Settings {
    public boolean isLeader = true;
    public long term = 1;
    public Optional<MemberId> leader = Optional.empty();
    public Confirmation confirmation = Confirmation.CONFIRMED;

    /** Runs the append of each proposal, and then its apply. A test can hold either back. */
    public Executor appends = Runnable::run;

    public Executor applies = Runnable::run;
  }

  private static final GroupId ID = new GroupId(new UUID(0, 1));

  private final ReplicatedStateMachine<P> state;
  private final MemberId self;
  private final Settings settings;
  private long index;

  /** Drives the state machine as its only member. */
  public SingleMemberGroup(ReplicatedStateMachine<P> state, MemberId self, Settings settings) {
    this.state = state;
    this.self = self;
    this.settings = settings;
    this.index = state.durableUpTo().index() + 1;
  }

  @Override
  public GroupId id() {
    return ID;
  }

  @Override
  public MemberId self() {
    return self;
  }

  @Override
  public CompletableFuture<ProposeOutcome> propose(P proposal) {
    if (!settings.isLeader) {
      return CompletableFuture.completedFuture(
          new ProposeOutcome.Refused(ProposeOutcome.Reason.NOT_LEADER, settings.leader));
    }
    CompletableFuture<ProposeOutcome> outcome = new CompletableFuture<>();
    settings.appends.execute(() -> {
      state.onAppend(proposal);
      settings.applies.execute(() -> outcome.complete(apply(proposal)));
    });
    return outcome;
  }

  private ProposeOutcome apply(P proposal) {
    LogPosition position = new LogPosition(settings.term, index++);
    state.apply(position, ByteBuffer.wrap(proposal.entry()).asReadOnlyBuffer(), proposal);
    return new ProposeOutcome.Applied(position);
  }

  @Override
  public long term() {
    return settings.term;
  }

  @Override
  public boolean isLeader() {
    return settings.isLeader;
  }

  @Override
  public Optional<MemberId> leader() {
    return settings.isLeader ? Optional.of(self) : settings.leader;
  }

  @Override
  public CompletableFuture<Confirmation> confirmLeadership() {
    return CompletableFuture.completedFuture(settings.confirmation);
  }

  @Override
  public CompletableFuture<Confirmation> confirmLease() {
    return confirmLeadership();
  }

  @Override
  public CompletableFuture<Boolean> transfer(MemberId to) {
    return CompletableFuture.completedFuture(false);
  }

  @Override
  public List<Member> members() {
    return List.of(new Member(self, "localhost", 7402));
  }

  @Override
  public Optional<Set<MemberId>> settledMembers() {
    return Optional.of(Set.of(self));
  }

  @Override
  public CompletableFuture<Optional<String>> changeMembers(List<Member> target) {
    return CompletableFuture.completedFuture(Optional.of("this group has one member"));
  }

  @Override
  public void resign() {
    settings.isLeader = false;
  }

  @Override
  public long logBytes() {
    return 0;
  }

  @Override
  public long commitIndex() {
    return index - 1;
  }

  @Override
  public MemberStatus status() {
    return new MemberStatus(
        true,
        1,
        index - 1,
        index - 1,
        index - 1,
        settings.isLeader
            ? new MemberStatus.Leader(new TreeMap<>(), Collections.emptySortedMap())
            : new MemberStatus.Disconnected());
  }

  @Override
  public void close() {
    settings.isLeader = false;
  }
}
