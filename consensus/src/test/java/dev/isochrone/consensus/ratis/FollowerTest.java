package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.testing.TestPorts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower by sending it the messages of a simulated leader. */
@Tag("ci")
class FollowerTest {
  /**
   * Greater than any term the follower reaches through its own elections; its other peers do not
   * exist.
   */
  private static final long TERM = 1_000_000;

  /** The term of an earlier leader that wrote its first entries and reached no other member. */
  private static final long FORMER_TERM = TERM - 1;

  /** The commit index of a leader that knows no committed entry. */
  private static final long NOTHING = -1;

  /** Number of group starts, enough for some requests to arrive during a start. */
  private static final int STARTS = 40;

  /** A hook of Ratis, in the thread that writes a log. */
  private static final String LOG_WORKER_STARTS = "SegmentedRaftLogWorker.runWorker";

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration HEARTBEAT = Duration.ofMillis(100);

  /** Elections are effectively disabled during a test. */
  private static final GroupConfig PATIENT =
      new GroupConfig(
          Duration.ofMinutes(1),
          Duration.ofMinutes(2),
          Duration.ofSeconds(1),
          64 * 1024,
          /* keptEntriesMax= */ Long.MAX_VALUE);

  private final List<Member> members;
  private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);

  FollowerTest() throws IOException {
    members =
        TestPorts.free(3).stream()
            .map(port -> new Member(new MemberId("m" + port), "127.0.0.1", port))
            .toList();
  }

  @AfterEach
  void stop() {
    scheduler.shutdownNow();
  }

  /**
   * After an error, a leader reconnects and sends the same entries and more, while the first ones
   * are still being written. With its default settings, Ratis confused the two requests, because
   * they begin at the same index. It acknowledged entries that it had not stored, which counted for
   * a majority, and the member never caught up.
   */
  @Test
  void append_longerRequestWithSameStart_isAcknowledgedOnlyWhenStored(@TempDir Path directory)
      throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      follower.join(id, members, new RecordingStateMachine(), singleMemberContext());

      leader.append(entries(TERM, 3), NOTHING);
      leader.append(entries(TERM, 5), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(2);
      AppendEntriesReplyProto longer = leader.reply();
      leader.heartbeatAfter(4, NOTHING);
      AppendEntriesReplyProto heartbeat = leader.reply();

      assertThat(longer.getResult()).isEqualTo(AppendResult.SUCCESS);
      assertThat(longer.getMatchIndex()).isEqualTo(4);
      assertThat(heartbeat.getResult()).isEqualTo(AppendResult.SUCCESS);
      assertThat(heartbeat.getNextIndex()).isEqualTo(5);
    }
  }

  /**
   * A leader whose connection broke has lost track of what it sent, and asks with heartbeats. Ratis
   * did not report the match index in its answers, so a leader that waits for these entries to
   * commit before it appends more was blocked.
   */
  @Test
  void heartbeat_previousEntryStored_reportsMatchIndex(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(entries(TERM, 5), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(4);

      leader.connect();
      leader.heartbeatAfter(3, NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(3);
      leader.heartbeatAfter(7, NOTHING);
      assertThat(leader.reply().getResult()).isEqualTo(AppendResult.INCONSISTENCY);
      leader.heartbeat(NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(NOTHING);
    }
  }

  /**
   * A leader sends only heartbeats to a member that has failed for a while. If these named an entry
   * within the member's state, Ratis sent the leader further back, and the member never caught up.
   */
  @Test
  void heartbeat_previousEntryOnlyInTheState_sendsTheLeaderPastIt(@TempDir Path directory)
      throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    RecordingStateMachine ahead = new RecordingStateMachine();
    ahead.onLogEnd(new LogPosition(TERM, 30));
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      follower.join(id, members, new RecordingStateMachine(), singleMemberContext()).close();
      follower.join(id, members, ahead, singleMemberContext());

      leader.heartbeatAfter(3, 40);
      assertThat(leader.reply().getNextIndex()).isEqualTo(31);
      leader.heartbeatAfter(30, 40);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(30);
    }
  }

  /**
   * If the leader's log was purged and the leader had lost track, Ratis fetched a complete state
   * unnecessarily.
   */
  @Test
  void installRequest_nothingMissing_isAlreadyInstalled(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      // Nothing is known to be committed, as after a restart.
      leader.append(entries(TERM, 5), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(4);
      InstallSnapshotReplyProto stored = leader.requestInstall(3);
      leader.heartbeatAfter(4, 4);
      assertThat(leader.reply().getResult()).isEqualTo(AppendResult.SUCCESS);
      InstallSnapshotReplyProto committed = leader.requestInstall(3);

      assertThat(stored.getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
      assertThat(stored.getSnapshotIndex()).isEqualTo(3);
      assertThat(committed.getSnapshotIndex()).isEqualTo(4);
      assertThat(leader.requestInstall(5).getResult()).isEqualTo(InstallSnapshotResult.IN_PROGRESS);
    }
  }

  /**
   * A member that was elected and reached no other member has its own first entry. When a heartbeat
   * without a previous entry announced a committed entry, Ratis considered entry 0 committed, even
   * if a former leader wrote it. Leaders send such heartbeats while their first entries are on
   * their way, and to members that were down. The member then applied its own entry and rejected
   * the leader's entries permanently.
   */
  @Test
  void heartbeat_withoutPreviousEntry_commitsNothing(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group =
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(FORMER_TERM, entries(FORMER_TERM, 1), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isZero();

      leader.heartbeat(2);
      AppendEntriesReplyProto heartbeat = leader.reply();
      leader.append(entries(TERM, 3), 2);
      AppendEntriesReplyProto append = leader.reply();

      assertThat(heartbeat.getResult()).isEqualTo(AppendResult.SUCCESS);
      assertThat(heartbeat.getFollowerCommit()).isEqualTo(NOTHING);
      assertThat(append.getResult()).isEqualTo(AppendResult.SUCCESS);
      assertThat(append.getMatchIndex()).isEqualTo(2);
      await().atMost(PATIENCE).until(() -> group.status().appliedIndex() == 2);
    }
  }

  /** The same, one entry later: Ratis assumed a previous entry with index 0. */
  @Test
  void append_withoutPreviousEntry_commitsOnlyItsEntries(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(FORMER_TERM, entries(FORMER_TERM, 2), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(1);

      leader.append(entries(FORMER_TERM, 1), 1);

      assertThat(leader.reply().getFollowerCommit()).isZero();
    }
  }

  /**
   * One request replaces the follower's uncommitted entries and also changes the members. Without
   * {@link MembersGuard}, Ratis forgets that change.
   */
  @Test
  void append_replacesEntriesAndChangesMembers_hasTheNewMembers(@TempDir Path directory)
      throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    List<Member> two = members.subList(0, 2);
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group =
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(FORMER_TERM, entries(FORMER_TERM, 2), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(1);

      leader.append(withChange(entries(TERM, 3), two), NOTHING);
      leader.awaitProcessed(1);

      assertThat(group.members()).containsExactlyInAnyOrderElementsOf(two);
    }
  }

  /** Ratis forgot all changes from the first entry of a request on, although the log kept them. */
  @Test
  void append_repeatsEntriesBeforeAChange_keepsTheNewMembers(@TempDir Path directory)
      throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    List<Member> two = members.subList(0, 2);
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group =
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(withChange(entries(TERM, 3), two), NOTHING);

      leader.append(entries(TERM, 2), NOTHING);
      leader.awaitProcessed(2);

      assertThat(group.members()).containsExactlyInAnyOrderElementsOf(two);
    }
  }

  @Test
  void append_replacesAChange_hasTheFormerMembers(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group =
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(
          FORMER_TERM, withChange(entries(FORMER_TERM, 1), members.subList(0, 2)), NOTHING);

      leader.append(entries(TERM, 3), NOTHING);
      leader.awaitProcessed(2);

      assertThat(group.members()).containsExactlyInAnyOrderElementsOf(members);
    }
  }

  /** Ratis refused the request, but took its members. */
  @Test
  void installRequest_ofDeposedLeader_keepsTheMembers(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    List<Member> two = members.subList(0, 2);
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0));
        Leader deposed = new Leader(id, members.get(2), members.get(0))) {
      Group<?> group =
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(withChange(entries(TERM, 3), two), NOTHING);
      leader.awaitProcessed(1);

      InstallSnapshotReplyProto reply =
          deposed.requestInstall(FORMER_TERM, 1, Optional.of(change(0, members)));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
      assertThat(group.members()).containsExactlyInAnyOrderElementsOf(two);
    }
  }

  @Test
  void installRequest_overtakenByALaterOne_keepsTheMembers(@TempDir Path directory)
      throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    List<Member> two = members.subList(0, 2);
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group =
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.announce(change(8, two), 10);

      leader.announce(change(0, members), 7);

      assertThat(group.members()).containsExactlyInAnyOrderElementsOf(two);
    }
  }

  /**
   * Ratis kept a deposed leader's entries if they reached beyond the state. The member voted by
   * them, and as a leader it would have sent them to others as committed ones.
   */
  @Test
  void install_longerLogOfDeposedLeader_dropsThatLog(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    RecordingStateMachine leaders = new RecordingStateMachine();
    leaders.onLogEnd(new LogPosition(TERM, 10));
    RecordingStateMachine own = new RecordingStateMachine();
    GroupContext context = contextWith(member -> leaders.export());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group = follower.join(id, members, own, context);
      leader.append(FORMER_TERM, entries(FORMER_TERM, 15), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(14);

      await()
          .atMost(PATIENCE)
          .until(() -> leader.announce(change(3, members), 10).getSnapshotIndex() == 10);
      leader.appendAfter(TERM, 10, entries(TERM, 12).subList(11, 12));
      leader.awaitProcessed(1);
      group.close();

      var restarted = (RatisGroup<?>) follower.join(id, members, own.afterCrash(), context);
      assertThat(restarted.division().getRaftLog().getStartIndex()).isEqualTo(11);
      assertThat(restarted.division().getRaftLog().getNextIndex()).isEqualTo(12);
    }
  }

  /** An older change that is applied after the install would replace the members on disk. */
  @Test
  void install_whileAnOlderChangeAwaitsTheDisk_waitsForIt(@TempDir Path directory)
      throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    CompletableFuture<Boolean> diskWorks = new CompletableFuture<>();
    LogEntryProto announced = change(3, members.subList(0, 2));
    CodeInjectionForTesting.put(
        LOG_WORKER_STARTS,
        (self, none, queue) ->
            members.get(0).id().name().equals(String.valueOf(self)) && diskWorks.join());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      var group =
          (RatisGroup<?>)
              follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      AnnouncedMembers known = group.ratisStateMachine().announcedMembers();
      InstallSnapshotRequestProto earlier =
          AnnouncedMembers.covering(9, leader.installRequest(TERM, 5, Optional.of(announced)));
      try {
        leader.append(withChange(entries(TERM, 1), members), 1);
        await().atMost(PATIENCE).until(() -> group.division().getRaftLog().getNextIndex() == 2);
        leader.announce(announced, 10);
        leader.announce(announced, 10); // The guard is done with the first one now.

        assertThat(known.isOvertaken(earlier)).as("the members count as stored").isFalse();
      } finally {
        diskWorks.complete(true);
        CodeInjectionForTesting.remove(LOG_WORKER_STARTS);
      }
      await()
          .atMost(PATIENCE)
          .until(() -> {
            leader.announce(announced, 10);
            return known.isOvertaken(earlier);
          });
    }
  }

  /** A state that waits for its members needs further requests, also those of a longer log. */
  @Test
  void install_waitsForMembers_letsLeadersAnnounceThem(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    List<Member> two = members.subList(0, 2);
    RecordingStateMachine leaders = new RecordingStateMachine();
    leaders.onLogEnd(new LogPosition(TERM, 10));
    RecordingStateMachine own = new RecordingStateMachine();
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group = follower.join(id, members, own, contextWith(member -> leaders.export()));
      leader.append(FORMER_TERM, entries(FORMER_TERM, 8), 1);
      assertThat(leader.reply().getFollowerCommit()).isEqualTo(1);
      leader.announce(change(3, members), 7);

      leader.heartbeat(7);
      assertThat(leader.reply().getNextIndex()).isEqualTo(2);
      await()
          .atMost(PATIENCE)
          .until(() -> {
            leader.requestInstall(TERM, 0, Optional.of(change(9, two)));
            return own.installs() == 1;
          });

      assertThat(group.members()).containsExactlyInAnyOrderElementsOf(two);
    }
  }

  /**
   * The members have changed within the state, and a new leader names them again after it. With the
   * first entry after the state, Ratis went back to the members from before the state.
   */
  @Test
  void append_afterAnInstall_keepsTheMembersOfTheState(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    List<Member> two = members.subList(0, 2);
    RecordingStateMachine leaders = new RecordingStateMachine();
    leaders.onLogEnd(new LogPosition(TERM, 10));
    RecordingStateMachine own = new RecordingStateMachine();
    GroupContext context = contextWith(member -> leaders.export());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0))) {
      Group<?> group = follower.join(id, members, own, context);
      Optional<LogEntryProto> announced = Optional.of(change(15, two));
      await()
          .atMost(PATIENCE)
          .until(
              () -> leader.requestInstall(TERM, 5, announced).getSnapshotIndex(),
              index -> index == 10);

      leader.appendAfter(TERM, 10, entries(TERM, 12).subList(11, 12));
      leader.awaitProcessed(1);

      assertThat(group.members()).containsExactlyInAnyOrderElementsOf(two);

      // Another leader's entry takes the announced index. Ratis could not start with both.
      leader.appendAfter(TERM, 11, withChange(entries(TERM, 15), members).subList(12, 16));
      leader.awaitProcessed(1);
      group.close();

      assertThat(follower.join(id, members, own.afterCrash(), context).members())
          .containsExactlyInAnyOrderElementsOf(members);
    }
  }

  /**
   * The flush index still counted the replaced entries, so the new ones were reported as stored.
   */
  @Test
  void heartbeat_whileEntriesAreReplaced_waitsForTheDisk(@TempDir Path directory) throws Exception {
    GroupId id = new GroupId(UUID.randomUUID());
    CompletableFuture<Boolean> diskWorks = new CompletableFuture<>();
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(id, members.get(1), members.get(0));
        Leader reconnected = new Leader(id, members.get(1), members.get(0))) {
      Group<?> first =
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(FORMER_TERM, entries(FORMER_TERM, 5), NOTHING);
      assertThat(leader.reply().getMatchIndex()).isEqualTo(4);
      first.close();
      CodeInjectionForTesting.put(
          LOG_WORKER_STARTS,
          (self, none, queue) ->
              members.get(0).id().name().equals(String.valueOf(self)) && diskWorks.join());
      try {
        var group =
            (RatisGroup<?>)
                follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
        leader.appendAfter(FORMER_TERM, 0, entries(TERM, 3).subList(1, 3));
        await().atMost(PATIENCE).until(() -> group.division().getRaftLog().getNextIndex() == 3);

        reconnected.heartbeatAfter(2, NOTHING);
        await().atMost(PATIENCE).until(() -> reconnected.hasReply() || isAnyCallAtTheGate());

        assertThat(reconnected.hasReply()).isFalse();
      } finally {
        diskWorks.complete(true);
        CodeInjectionForTesting.remove(LOG_WORKER_STARTS);
      }
      assertThat(reconnected.reply().getMatchIndex()).isEqualTo(2);
    }
  }

  private boolean isAnyCallAtTheGate() {
    String threads = "raft-call-" + members.get(0).id();
    return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
        .anyMatch(thread ->
            thread.getThreadName().startsWith(threads)
                && thread.getLockOwnerId() >= 0
                && String.valueOf(thread.getLockName()).contains("ReentrantLock"));
  }

  /**
   * A candidate passes the pre-vote, then the leader's delayed heartbeat arrives and extends its
   * lease. Ratis voted at once, so the candidate could commit a write while the old leader still
   * answered leased reads without it.
   */
  @Test
  void vote_afterHeartbeat_waitsUntilLeaseHasEnded(@TempDir Path directory) throws Exception {
    Duration lease = Duration.ofSeconds(1);
    GroupConfig groups =
        new GroupConfig(
            lease,
            PATIENT.electionTimeoutMax(),
            lease,
            PATIENT.entryBytesMax(),
            /* keptEntriesMax= */ Long.MAX_VALUE);
    GroupId id = new GroupId(UUID.randomUUID());
    try (RatisNode follower =
            RatisNode.start(
                RatisConfig.of(members.get(0), directory, groups), scheduler, ConnectionGate.OPEN);
        Leader leader = new Leader(id, members.get(1), members.get(0));
        Leader candidate = new Leader(id, members.get(2), members.get(0))) {
      follower.join(id, members, new RecordingStateMachine(), singleMemberContext());
      leader.append(entries(TERM, 1), NOTHING);
      assertThat(leader.reply().getResult()).isEqualTo(AppendResult.SUCCESS);

      Timestamp sent = Timestamp.currentTime();
      leader.heartbeatAfter(0, NOTHING);
      assertThat(leader.reply().getResult()).isEqualTo(AppendResult.SUCCESS);
      RequestVoteReplyProto vote = candidate.requestVote(TERM + 1);

      assertThat(vote.getServerReply().getSuccess()).isTrue();
      assertThat(sent.elapsedTimeMs()).isGreaterThanOrEqualTo(lease.toMillis());
      leader.heartbeatAfter(0, NOTHING);
      AppendEntriesReplyProto refusal = leader.reply();
      assertThat(refusal.getResult()).isEqualTo(AppendResult.NOT_LEADER);
      assertThat(refusal.getServerReply().getCallId())
          .as("the leader must not extend its lease")
          .isEqualTo(GroupGate.NO_CALL);
    }
  }

  /** Without the gate, Ratis failed to start the group, and the node could not start. */
  @Test
  void join_leaderSendsRequests_succeeds(@TempDir Path directory) throws Exception {
    try (RatisNode follower = start(directory)) {
      for (int i = 0; i < STARTS; i++) {
        GroupId id = new GroupId(UUID.randomUUID());
        try (Leader leader = new Leader(id, members.get(1), members.get(0))) {
          CompletableFuture<Boolean> accepted =
              CompletableFuture.supplyAsync(leader::retryUntilAccepted, scheduler);
          follower.join(id, members, new RecordingStateMachine(), singleMemberContext());

          assertThat(accepted).succeedsWithin(PATIENCE).isEqualTo(true);
        }
      }
    }
  }

  /**
   * A group can block for seconds, because it waits for the disk or for the end of an election. All
   * groups share the connections, so the others heard no leader meanwhile, and elected new ones.
   */
  @Test
  void heartbeat_otherGroupIsBlocked_isAnswered(@TempDir Path directory) throws Exception {
    GroupId blocked = new GroupId(UUID.randomUUID());
    GroupId free = new GroupId(UUID.randomUUID());
    try (RatisNode follower = start(directory);
        Leader leader = new Leader(free, members.get(1), members.get(0));
        Leader blockedLeader = new Leader(blocked, members.get(1), members.get(0))) {
      var group =
          (RatisGroup<?>)
              follower.join(blocked, members, new RecordingStateMachine(), singleMemberContext());
      follower.join(free, members, new RecordingStateMachine(), singleMemberContext());
      blockedLeader.heartbeat(NOTHING);
      assertThat(blockedLeader.reply().getResult()).isEqualTo(AppendResult.SUCCESS);

      synchronized (group.division()) { // as Ratis does while it writes its vote
        blockedLeader.heartbeat(NOTHING);
        await().atMost(PATIENCE).until(() -> isWaitedFor(group.division()));
        leader.heartbeat(NOTHING);
        assertThat(leader.reply().getResult()).isEqualTo(AppendResult.SUCCESS);
        follower.join(
            new GroupId(UUID.randomUUID()),
            members,
            new RecordingStateMachine(),
            singleMemberContext());
      }
      assertThat(blockedLeader.reply().getResult()).isEqualTo(AppendResult.SUCCESS);
    }
  }

  /** Whether a thread waits for the monitor of this object. */
  private static boolean isWaitedFor(Object monitor) {
    int hash = System.identityHashCode(monitor);
    return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(true, false))
        .map(ThreadInfo::getLockInfo)
        .anyMatch(lock -> lock != null && lock.getIdentityHashCode() == hash);
  }

  private RatisNode start(Path directory) throws IOException {
    return RatisNode.start(
        RatisConfig.of(members.get(0), directory, PATIENT), scheduler, ConnectionGate.OPEN);
  }

  private static GroupContext singleMemberContext() {
    return contextWith(member -> {
      throw new IOException("there are no other members");
    });
  }

  private static GroupContext contextWith(StateTransfer transfer) {
    return new GroupContext(
        (member, answer) -> {},
        transfer,
        (group, cause) -> {
          throw new AssertionError(cause);
        });
  }

  private static List<LogEntryProto> entries(long term, int count) {
    return IntStream.range(0, count)
        .mapToObj(index ->
            LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.newBuilder())
                .build())
        .toList();
  }

  /** The entries, and after them one that names these members. */
  private static List<LogEntryProto> withChange(List<LogEntryProto> entries, List<Member> next) {
    LogEntryProto change =
        change(entries.size(), next).toBuilder().setTerm(entries.get(0).getTerm()).build();
    return Stream.concat(entries.stream(), Stream.of(change)).toList();
  }

  private static LogEntryProto change(long index, List<Member> next) {
    LogEntryProto.Builder change = LogEntryProto.newBuilder().setIndex(index);
    for (Member member : next) {
      change.getConfigurationEntryBuilder().addPeers(RatisNode.peer(member).getRaftPeerProto());
    }
    return change.build();
  }

  /** Sends append requests to one follower, starting at index 0. */
  private static final class Leader implements AutoCloseable {
    private final GroupId group;
    private final Member self;
    private final Member follower;
    private final ManagedChannel channel;
    private final BlockingQueue<Optional<AppendEntriesReplyProto>> replies =
        new LinkedBlockingQueue<>();
    private StreamObserver<AppendEntriesRequestProto> stream;

    Leader(GroupId group, Member self, Member follower) {
      this.group = group;
      this.self = self;
      this.follower = follower;
      channel =
          NettyChannelBuilder.forAddress(follower.host(), follower.port()).usePlaintext().build();
      stream = connect();
    }

    /** Opens a new stream, on which the leader knows nothing about the follower. */
    final StreamObserver<AppendEntriesRequestProto> connect() {
      stream =
          RaftServerProtocolServiceGrpc.newStub(channel)
              .appendEntries(
                  new StreamObserver<>() {
                    @Override
                    public void onNext(AppendEntriesReplyProto reply) {
                      replies.add(Optional.of(reply));
                    }

                    @Override
                    public void onError(Throwable cause) {
                      replies.add(Optional.empty());
                    }

                    @Override
                    public void onCompleted() {}
                  });
      return stream;
    }

    /**
     * Sends heartbeats on new streams until one succeeds. Some are rejected, and some are never
     * answered, because Ratis drops requests for a group it does not know yet.
     */
    boolean retryUntilAccepted() {
      try {
        while (true) {
          stream.onNext(request().build());
          Optional<AppendEntriesReplyProto> reply =
              replies.poll(HEARTBEAT.toMillis(), TimeUnit.MILLISECONDS);
          if (reply != null
              && reply.isPresent()
              && reply.get().getResult() == AppendResult.SUCCESS) {
            return true;
          }
          connect();
        }
      } catch (InterruptedException stopped) {
        return false;
      }
    }

    /** Appends entries at the beginning of the log. */
    void append(List<LogEntryProto> entries, long committed) {
      append(TERM, entries, committed);
    }

    void append(long term, List<LogEntryProto> entries, long committed) {
      stream.onNext(
          request().setLeaderTerm(term).addAllEntries(entries).setLeaderCommit(committed).build());
    }

    void appendAfter(long term, long index, List<LogEntryProto> entries) {
      stream.onNext(
          request()
              .setPreviousLog(TermIndexProto.newBuilder().setTerm(term).setIndex(index))
              .addAllEntries(entries)
              .build());
    }

    /** Sends a heartbeat without a previous entry. */
    void heartbeat(long committed) {
      stream.onNext(request().setLeaderCommit(committed).build());
    }

    void heartbeatAfter(long index, long committed) {
      stream.onNext(
          request()
              .setPreviousLog(TermIndexProto.newBuilder().setTerm(TERM).setIndex(index))
              .setLeaderCommit(committed)
              .build());
    }

    /**
     * Asks the follower to install a state because the leader's log begins at this index, and
     * returns the answer.
     */
    InstallSnapshotReplyProto requestInstall(long firstAvailable) {
      return requestInstall(TERM, firstAvailable, Optional.empty());
    }

    InstallSnapshotReplyProto requestInstall(
        long term, long firstAvailable, Optional<LogEntryProto> members) {
      return send(installRequest(term, firstAvailable, members));
    }

    /** Asks for an install, and states how recent the members are. */
    InstallSnapshotReplyProto announce(LogEntryProto members, long committed) {
      return send(
          AnnouncedMembers.covering(committed, installRequest(TERM, 5, Optional.of(members))));
    }

    private InstallSnapshotReplyProto send(InstallSnapshotRequestProto install) {
      CompletableFuture<InstallSnapshotReplyProto> reply = new CompletableFuture<>();
      StreamObserver<InstallSnapshotRequestProto> bid =
          RaftServerProtocolServiceGrpc.newStub(channel)
              .installSnapshot(
                  new StreamObserver<>() {
                    @Override
                    public void onNext(InstallSnapshotReplyProto answer) {
                      reply.complete(answer);
                    }

                    @Override
                    public void onError(Throwable cause) {
                      reply.completeExceptionally(cause);
                    }

                    @Override
                    public void onCompleted() {}
                  });
      bid.onNext(install);
      bid.onCompleted();
      return reply.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    private InstallSnapshotRequestProto installRequest(
        long term, long firstAvailable, Optional<LogEntryProto> members) {
      InstallSnapshotRequestProto.Builder install = InstallSnapshotRequestProto.newBuilder();
      members.ifPresent(install::setLastRaftConfigurationLogEntryProto);
      return install
          .setServerRequest(request().getServerRequest())
          .setLeaderTerm(term)
          .setNotification(
              InstallSnapshotRequestProto.NotificationProto.newBuilder()
                  .setFirstAvailableTermIndex(
                      TermIndexProto.newBuilder().setTerm(TERM).setIndex(firstAvailable)))
          .build();
    }

    /** Asks the follower for its vote, as a candidate that has passed the pre-vote. */
    RequestVoteReplyProto requestVote(long term) {
      return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
          .withDeadlineAfter(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
          .requestVote(
              RequestVoteRequestProto.newBuilder()
                  .setServerRequest(request().getServerRequest())
                  .setCandidateTerm(term)
                  .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(TERM).setIndex(1))
                  .build());
    }

    /**
     * Waits until the follower has accepted so many unanswered requests, and is done with them: it
     * takes a further heartbeat only then.
     */
    void awaitProcessed(int requests) throws InterruptedException {
      heartbeat(NOTHING);
      for (int i = 0; i <= requests; i++) {
        assertThat(reply().getResult()).isEqualTo(AppendResult.SUCCESS);
      }
    }

    boolean hasReply() {
      return !replies.isEmpty();
    }

    AppendEntriesReplyProto reply() throws InterruptedException {
      Optional<AppendEntriesReplyProto> reply =
          replies.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
      assertThat(reply).as("a reply in time").isNotNull();
      return reply.orElseThrow();
    }

    private AppendEntriesRequestProto.Builder request() {
      return AppendEntriesRequestProto.newBuilder()
          .setServerRequest(
              RaftRpcRequestProto.newBuilder()
                  .setRequestorId(ByteString.copyFromUtf8(self.id().name()))
                  .setReplyId(ByteString.copyFromUtf8(follower.id().name()))
                  .setRaftGroupId(
                      RaftGroupIdProto.newBuilder()
                          .setId(RaftGroupId.valueOf(group.value()).toByteString())))
          .setLeaderTerm(TERM)
          .setLeaderCommit(NOTHING);
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }
}
