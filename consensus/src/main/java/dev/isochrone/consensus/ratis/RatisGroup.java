package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ProposeOutcome.Reason;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.leadership.ConfirmationRounds;
import dev.isochrone.consensus.leadership.LeadershipConfirmer;
import dev.isochrone.consensus.leadership.Timeouts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Group} on a {@link RatisNode}: this node's member of one Raft group, which Ratis calls a
 * division. A dedicated thread appends proposals, because Ratis takes locks for an append and can
 * wait for the disk queue, while callers must not block.
 */
final class RatisGroup<P extends Proposal> implements Group<P> {
  private static final Logger LOG = LoggerFactory.getLogger(RatisGroup.class);

  /** How many election timeouts a leadership transfer may take. */
  private static final int TRANSFER_ELECTIONS = 4;

  /**
   * A member counts as responsive if it was heard within this many election timeouts. A leader also
   * waits this long for a majority before it steps down.
   */
  private static final int RECENT_ELECTIONS = 2;

  /**
   * A leader under load steps down if no majority has answered within this many election timeouts.
   * Silent connections are replaced sooner than that, so a leader that has only lost its
   * connections can stay.
   */
  private static final int RECENT_ELECTIONS_UNDER_LOAD = 4;

  private final GroupId id;
  private final RaftGroupId raftId;
  private final MemberId self;
  private final GroupConfig config;
  private final RaftServer server;
  private final Path logDirectory;

  /** Removes this member from the Ratis server. */
  private final Closeable leave;

  private final MemberChanges memberChanges;
  private final LeadershipConfirmer leadershipConfirmer;
  private final PendingProposals<P> pendingProposals;
  private final SerializedStateMachine<P> stateMachine;
  private final RatisStateMachine<P> ratisStateMachine;
  private final ThreadPoolExecutor appender;
  private final AtomicLong adminCalls = new AtomicLong();
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile RaftServer.@Nullable Division division;
  private volatile @Nullable KnownLeader knownLeader;

  /** The last known leader, cached because every answer contains it. */
  private record KnownLeader(RaftPeerId peer, Optional<MemberId> member) {}

  RatisGroup(
      GroupId id,
      ReplicatedStateMachine<P> state,
      GroupContext context,
      RatisConfig ratisConfig,
      RaftServer server,
      Timeouts timeouts,
      Closeable leave) {
    this.id = id;
    this.raftId = RaftGroupId.valueOf(id.value());
    this.self = ratisConfig.listen().id();
    this.config = ratisConfig.groups();
    this.server = server;
    this.logDirectory = new GroupFiles(RatisNode.groupsIn(ratisConfig.directory()), id).log();
    this.leave = leave;
    this.appender =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(ratisConfig.pendingMax()),
            RatisNode.daemons("append-" + id));
    this.memberChanges = new MemberChanges(server, raftId, this::division, appender);
    this.leadershipConfirmer =
        new LeadershipConfirmer(
            self,
            this::term,
            context.peerTerms(),
            new ConfirmationRounds<>(memberChanges::newest, ratisConfig.confirmationsMax()),
            timeouts,
            config.confirmTimeout());
    this.pendingProposals =
        new PendingProposals<>(ratisConfig.pendingMax(), ratisConfig.pendingBytesMax());
    this.stateMachine =
        new SerializedStateMachine<>(
            id, state, context, this::term, leadershipConfirmer, pendingProposals);
    this.ratisStateMachine =
        new RatisStateMachine<>(
            state,
            stateMachine,
            pendingProposals,
            new AnnouncedMembers(config.electionTimeoutMax().multipliedBy(RECENT_ELECTIONS)),
            config.keptEntriesMax());
  }

  RatisStateMachine<P> ratisStateMachine() {
    return ratisStateMachine;
  }

  @Override
  public GroupId id() {
    return id;
  }

  @Override
  public MemberId self() {
    return self;
  }

  @Override
  public CompletableFuture<ProposeOutcome> propose(P proposal) {
    if (proposal.entry().length > config.entryBytesMax()) {
      return refused(Reason.TOO_LARGE);
    }
    if (stateMachine.isStopped()) {
      return refused(Reason.CLOSED);
    }
    if (!stateMachine.isServing()) {
      return refused(Reason.NOT_LEADER);
    }
    PendingProposal<P> pendingProposal = pendingProposals.add(proposal);
    if (pendingProposal == null) {
      return refused(Reason.OVERLOADED);
    }
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(pendingProposals.client())
            .setServerId(server.getId())
            .setGroupId(raftId)
            .setCallId(pendingProposal.callId())
            // Wrapped without a copy, because onAppend changes the bytes that are about to be
            // logged.
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(proposal.entry())))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    try {
      appender.execute(() -> append(request, pendingProposal));
    } catch (RejectedExecutionException e) {
      pendingProposal.fail(Reason.CLOSED, Optional.empty(), "closed");
    }
    return pendingProposal.outcome();
  }

  private void append(RaftClientRequest request, PendingProposal<P> pendingProposal) {
    CompletableFuture<?> _ =
        submit(request).whenComplete((reply, error) -> onReply(pendingProposal, reply, error));
  }

  /**
   * Submits a request directly to the division if possible; the server would pass it to another
   * thread and wait.
   */
  private CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
    try {
      return division() instanceof RaftClientAsynchronousProtocol direct
          ? direct.submitClientRequestAsync(request)
          : server.submitClientRequestAsync(request);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Handles Ratis' answer to a request. A successful proposal was completed when it was applied, so
   * a proposal that is still open here counts as failed, even if the answer has no exception.
   * {@code fail} refuses it with the reason only if it was never appended to the log. Otherwise
   * another leader may still commit it, so {@code fail} reports an unknown outcome.
   */
  private void onReply(
      PendingProposal<P> pendingProposal,
      @Nullable RaftClientReply reply,
      @Nullable Throwable error) {
    if (pendingProposal.outcome().isDone()) {
      return;
    }
    Throwable failure = error == null && reply != null ? reply.getException() : error;
    Reason reason =
        failure instanceof ResourceUnavailableException
            ? Reason.OVERLOADED
            : stateMachine.isStopped() ? Reason.CLOSED : Reason.NOT_LEADER;
    pendingProposal.fail(
        reason, leaderFor(reason), failure == null ? "lost leadership" : failure.toString());
  }

  private CompletableFuture<ProposeOutcome> refused(Reason reason) {
    return CompletableFuture.completedFuture(new ProposeOutcome.Refused(reason, leaderFor(reason)));
  }

  private Optional<MemberId> leaderFor(Reason reason) {
    return reason == Reason.NOT_LEADER
        ? leader().filter(leader -> !leader.equals(self))
        : Optional.empty();
  }

  @Override
  public long term() {
    return division().getInfo().getCurrentTerm();
  }

  @Override
  public boolean isLeader() {
    return stateMachine.isServing();
  }

  @Override
  public Optional<MemberId> leader() {
    RaftPeerId leader = division().getInfo().getLeaderId();
    KnownLeader cached = knownLeader;
    if (leader == null) {
      return Optional.empty();
    } else if (cached == null || !cached.peer().equals(leader)) {
      cached = new KnownLeader(leader, Optional.of(new MemberId(leader.toString())));
      knownLeader = cached;
    }
    return cached.member();
  }

  @Override
  public CompletableFuture<Confirmation> confirmLeadership() {
    return stateMachine.isServing() ? leadershipConfirmer.confirm() : notConfirmed();
  }

  /**
   * Confirms at once while Ratis' leader lease is valid, which the followers' answers renew and
   * which relies on the members' clocks. Without a lease, it asks a majority.
   */
  @Override
  public CompletableFuture<Confirmation> confirmLease() {
    return stateMachine.isServing() && RatisLease.isHeld(division())
        ? CompletableFuture.completedFuture(Confirmation.CONFIRMED)
        : confirmLeadership();
  }

  private static CompletableFuture<Confirmation> notConfirmed() {
    return CompletableFuture.completedFuture(Confirmation.NOT_CONFIRMED);
  }

  @Override
  public CompletableFuture<Boolean> transfer(MemberId to) {
    if (!stateMachine.isServing()) {
      return CompletableFuture.completedFuture(false);
    }
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            pendingProposals.client(),
            server.getId(),
            raftId,
            adminCalls.incrementAndGet(),
            RaftPeerId.valueOf(to.name()),
            config.electionTimeoutMax().multipliedBy(TRANSFER_ELECTIONS).toMillis());
    try {
      return server
          .transferLeadershipAsync(request)
          .handle((reply, error) ->
              error == null && reply.isSuccess() && leader().equals(Optional.of(to)));
    } catch (IOException e) {
      LOG.warn("{}: could not transfer the leadership to {}", id, to, e);
      return CompletableFuture.completedFuture(false);
    }
  }

  /**
   * Gives up the leadership if no majority has answered recently. Ratis 3.3.1 checks this only if
   * nothing was appended for an election timeout. Under load, a leader without a majority would
   * keep the leadership, and its proposals would wait.
   */
  void stepDownWithoutMajority() {
    if (!stateMachine.isServing() || ratisStatus(RECENT_ELECTIONS_UNDER_LOAD).hasMajority()) {
      return;
    }
    LOG.info("{}: stepping down, because no majority answers", id);
    resign();
  }

  @Override
  public void resign() {
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            pendingProposals.client(),
            server.getId(),
            raftId,
            adminCalls.incrementAndGet(),
            /* newLeader= */ null,
            config.electionTimeoutMax().toMillis());
    try {
      var _ = server.transferLeadershipAsync(request);
    } catch (IOException e) {
      LOG.debug("{}: could not step down", id, e); // It is closing, or tries again later.
    }
  }

  @Override
  public List<Member> members() {
    return division().getRaftConf().getAllPeers().stream()
        .map(RatisGroup::member)
        .sorted(Comparator.comparing(Member::id))
        .toList();
  }

  @Override
  public Optional<Set<MemberId>> settledMembers() {
    return memberChanges.settled();
  }

  @Override
  public CompletableFuture<Optional<String>> changeMembers(List<Member> target) {
    return stateMachine.isServing()
        ? memberChanges.change(target, pendingProposals.client(), adminCalls.incrementAndGet())
        : CompletableFuture.completedFuture(Optional.of("this member is not the leader"));
  }

  private static Member member(RaftPeer peer) {
    String address = peer.getAddress();
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, colon);
    return new Member(
        new MemberId(peer.getId().toString()),
        host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
        Integer.parseInt(address.substring(colon + 1)));
  }

  @Override
  public long logBytes() {
    return DiskUsage.sizeOf(logDirectory);
  }

  @Override
  public long commitIndex() {
    return division().getRaftLog().getLastCommittedIndex();
  }

  @Override
  public MemberStatus status() {
    RatisMemberStatus ratisStatus = ratisStatus(RECENT_ELECTIONS);
    return new MemberStatus(
        !stateMachine.isStopped() && ratisStatus.alive(),
        term(),
        division().getRaftLog().getFlushIndex(),
        commitIndex(),
        ratisStatus.appliedIndex(),
        stateMachine.isInstalling() ? new MemberStatus.Disconnected() : ratisStatus.role());
  }

  private RatisMemberStatus ratisStatus(int recentElections) {
    return new RatisMemberStatus(
        division(), config.electionTimeoutMax().multipliedBy(recentElections));
  }

  @Override
  public void close() {
    if (beginClose()) {
      try {
        leave.close();
      } catch (IOException e) {
        LOG.warn("{}: Raft member did not shut down cleanly", id, e);
      } finally {
        endClose();
      }
    }
  }

  /**
   * Stops serving. Returns false if the group was already closed; otherwise the caller must call
   * {@link #endClose}.
   */
  boolean beginClose() {
    boolean first = closed.compareAndSet(false, true);
    if (first) {
      stateMachine.beginClose();
    }
    return first;
  }

  /** Completes everything that still waits. Called after Ratis has removed the member. */
  void endClose() {
    appender.shutdown(); // queued tasks still run, but can't append anything any more
    stateMachine.endClose();
  }

  /** The division of this member. Cached, so that status methods work after the member has left. */
  RaftServer.Division division() {
    RaftServer.Division current = division;
    if (current == null) {
      try {
        current = server.getDivision(raftId);
      } catch (IOException e) {
        throw new IllegalStateException("this node is not a member of group " + id, e);
      }
      division = current;
    }
    return current;
  }
}
