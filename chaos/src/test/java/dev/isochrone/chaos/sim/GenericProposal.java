package dev.isochrone.chaos.sim;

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
import dev.isochrone.consensus.StateSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets one group run state machines whose proposal type is private to the replica. */
record GenericProposal<P extends Proposal>(P proposal) implements Proposal {
  @Override
  public byte[] entry() {
    return proposal.entry();
  }

  @Override
  public Set<Integer> sharers() {
    return proposal.sharers();
  }

  /**
   * The state machine that the group drives.
   *
   * @param onApplied called after each applied entry
   * @param onInstalled called after a state was installed
   */
  public record GenericStateMachine<P extends Proposal>(
      ReplicatedStateMachine<P> state, Consumer<ByteBuffer> onApplied, Runnable onInstalled)
      implements ReplicatedStateMachine<GenericProposal<?>> {
    @Override
    public void onAppend(GenericProposal<?> proposal) {
      state.onAppend(unwrap(proposal));
    }

    @SuppressWarnings("unchecked") // All replicas have the same type of proposal.
    private P unwrap(GenericProposal<?> proposal) {
      return (P) proposal.proposal();
    }

    @Override
    public void apply(
        LogPosition position, ByteBuffer entry, @Nullable GenericProposal<?> proposal) {
      ByteBuffer unread = entry.duplicate();
      state.apply(position, entry, proposal == null ? null : unwrap(proposal));
      onApplied.accept(unread);
    }

    @Override
    public void onSharedEntry(LogPosition position, int bytesOfOthers) {
      state.onSharedEntry(position, bytesOfOthers);
    }

    @Override
    public void onLeadershipChange(long term, boolean isLeader) {
      state.onLeadershipChange(term, isLeader);
    }

    @Override
    public LogPosition durableUpTo() {
      return state.durableUpTo();
    }

    @Override
    public LogPosition checkpointedUpTo() {
      return state.checkpointedUpTo();
    }

    @Override
    public StateSource export() throws IOException {
      return state.export();
    }

    @Override
    public void install(StateSource source) throws IOException {
      state.install(source);
      onInstalled.run();
    }
  }

  /** The group as the replica sees it. */
  public record GenericGroup<P extends Proposal>(Group<GenericProposal<?>> group)
      implements Group<P> {
    @Override
    public GroupId id() {
      return group.id();
    }

    @Override
    public MemberId self() {
      return group.self();
    }

    @Override
    public CompletableFuture<ProposeOutcome> propose(P proposal) {
      return group.propose(new GenericProposal<>(proposal));
    }

    @Override
    public long term() {
      return group.term();
    }

    @Override
    public boolean isLeader() {
      return group.isLeader();
    }

    @Override
    public Optional<MemberId> leader() {
      return group.leader();
    }

    @Override
    public CompletableFuture<Confirmation> confirmLeadership() {
      return group.confirmLeadership();
    }

    @Override
    public CompletableFuture<Confirmation> confirmLease() {
      return group.confirmLease();
    }

    @Override
    public CompletableFuture<Boolean> transfer(MemberId to) {
      return group.transfer(to);
    }

    @Override
    public List<Member> members() {
      return group.members();
    }

    @Override
    public Optional<Set<MemberId>> settledMembers() {
      return group.settledMembers();
    }

    @Override
    public CompletableFuture<Optional<String>> changeMembers(List<Member> target) {
      return group.changeMembers(target);
    }

    @Override
    public void resign() {
      group.resign();
    }

    @Override
    public long logBytes() {
      return group.logBytes();
    }

    @Override
    public long commitIndex() {
      return group.commitIndex();
    }

    @Override
    public MemberStatus status() {
      return group.status();
    }

    @Override
    public void close() {
      group.close();
    }
  }
}
