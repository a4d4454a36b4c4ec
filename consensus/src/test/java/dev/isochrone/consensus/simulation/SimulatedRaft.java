package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A small single-threaded Raft implementation for simulations: elections, log replication and
 * commit of one run of a member. It follows Ongaro's dissertation (2014), chapters 3 and 6.2 (a
 * leader that hears no majority steps down). There is no pre-vote. All members learn of a change of
 * the members at once, see {@link SimulatedGroup}.
 *
 * <p>All calls must be made on the simulation's thread. Its {@link SimulatedMember} is notified
 * through {@link StateMachineCallback}.
 */
final class SimulatedRaft {
  /** Notifies the {@link SimulatedMember} that applies the log. */
  interface StateMachineCallback {
    /** {@link #applicableUpTo} has increased. */
    void onCommitAdvanced();

    /** This member no longer leads the term. */
    void onLeadershipLost(long term);

    /** The leader has purged entries that this member needs. */
    void onStateRequired(MemberId leader);
  }

  private enum Role {
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  private static final int ENTRIES_PER_MESSAGE_MAX = 16;

  private final MemberId self;
  private final List<MemberId> members;
  private final GroupConfig config;
  private final MemberLog log;
  private final SimulatedNetwork network;
  private final BiConsumer<MemberId, RaftMessage> sender;
  private final StateMachineCallback callback;

  private Role role = Role.FOLLOWER;
  private Optional<MemberId> leader = Optional.empty();
  private final Set<MemberId> votes = new TreeSet<>();
  private @Nullable FollowerProgress followers; // null unless this member leads
  private long committed;
  // Counts resets of the election timer, so that outdated timers are ignored.
  private long electionTimerId;
  private boolean stopped;

  SimulatedRaft(
      MemberId self,
      List<MemberId> members,
      GroupConfig config,
      MemberLog log,
      SimulatedNetwork network,
      BiConsumer<MemberId, RaftMessage> sender,
      StateMachineCallback callback) {
    this.self = self;
    this.members = members;
    this.config = config;
    this.log = log;
    this.network = network;
    this.sender = sender;
    this.callback = callback;
  }

  /**
   * Starts as a follower.
   *
   * @param committedUpTo the index up to which entries are known to be committed, because the state
   *     contains them
   */
  void start(long committedUpTo) {
    committed = committedUpTo;
    resetElectionTimer();
  }

  /** Stops this run: it neither sends nor handles messages anymore. */
  void stop() {
    stopped = true;
  }

  long term() {
    return log.term();
  }

  boolean isLeader() {
    return role == Role.LEADER && !stopped;
  }

  Optional<MemberId> leader() {
    return leader;
  }

  long committed() {
    return committed;
  }

  /** The role of this member, with what it knows about the others. */
  MemberStatus.Role roleStatus() {
    if (isLeader()) {
      long since = network.scheduler().millis() - 2 * config.electionTimeoutMax().toMillis();
      return new MemberStatus.Leader(
          followerProgress().responsiveSince(since, self),
          followerProgress().unresponsiveSince(since, self, network.scheduler().millis()));
    }
    return role == Role.FOLLOWER && leader.isPresent()
        ? new MemberStatus.Follower(committed)
        : new MemberStatus.Disconnected();
  }

  /** The index up to which entries may be applied: they are committed and synced here. */
  long applicableUpTo() {
    return Math.min(committed, log.syncedIndex());
  }

  // Leader

  /** Appends an entry and sends it to the followers. Only the leader may call this. */
  LogPosition append(byte[] entry) {
    LogPosition position = new LogPosition(log.term(), log.last().index() + 1);
    appendLocally(SimulatedLogEntry.of(position, entry));
    return position;
  }

  private void appendLocally(SimulatedLogEntry entry) {
    log.append(entry);
    later(network.syncMillis(), () -> onLocalSync(entry.position()));
    others().forEach(this::sendEntries);
  }

  private void onLocalSync(LogPosition position) {
    log.sync(position);
    if (isLeader() && followers != null) {
      followers.onMatch(self, log.syncedIndex());
      commit();
    }
    callback.onCommitAdvanced();
  }

  private void sendEntries(MemberId to) {
    FollowerProgress followerProgress = followerProgress();
    long next = followerProgress.next(to);
    Optional<LogPosition> previous = log.positionAt(next - 1);
    if (previous.isEmpty()) {
      sender.accept(to, new RaftMessage.StateRequired(log.term(), log.base().index()));
      return;
    }
    List<SimulatedLogEntry> entries =
        next > log.last().index() ? List.of() : log.entries(next, ENTRIES_PER_MESSAGE_MAX);
    sender.accept(to, new RaftMessage.Append(log.term(), previous.get(), entries, committed));
  }

  /**
   * Only entries of the current term are committed by counting replicas; this also commits all
   * earlier entries.
   */
  private void commit() {
    long majority = followerProgress().majorityMatch();
    if (majority > committed
        && log.positionAt(majority).filter(at -> at.term() == log.term()).isPresent()) {
      committed = majority;
      callback.onCommitAdvanced();
      if (isLeader()) {
        others().forEach(this::sendEntries);
      }
    }
  }

  private void heartbeat(long ofTerm) {
    if (!isLeader() || log.term() != ofTerm) {
      return;
    }
    long now = network.scheduler().millis();
    followerProgress().recordContact(self, now);
    if (!followerProgress().hasMajoritySince(now - 2 * config.electionTimeoutMax().toMillis())) {
      becomeFollower(log.term());
      return;
    }
    others().forEach(this::sendEntries);
    later(heartbeatMillis(), () -> heartbeat(ofTerm));
  }

  /** A fifth of the shortest election timeout. */
  private long heartbeatMillis() {
    return Math.max(1, config.electionTimeoutMin().toMillis() / 5);
  }

  /** Whether the member has the whole log, so that it can take over the leadership. */
  boolean isCaughtUp(MemberId member) {
    return followerProgress().match(member) == log.last().index();
  }

  void sendTimeoutNow(MemberId member) {
    sender.accept(member, new RaftMessage.TimeoutNow(log.term()));
  }

  private FollowerProgress followerProgress() {
    if (followers == null) {
      throw new IllegalStateException(self + " is not the leader");
    }
    return followers;
  }

  // Elections

  private void resetElectionTimer() {
    long timerId = ++electionTimerId;
    long wait =
        network.randomMillis(
            config.electionTimeoutMin().toMillis(), config.electionTimeoutMax().toMillis());
    BooleanSupplier isOutdated = () -> stopped || timerId != electionTimerId || isLeader();
    Runnable onTimeout =
        () -> {
          if (!isOutdated.getAsBoolean()) {
            startElection();
          }
        };
    network.scheduler().afterUnless(self, wait, isOutdated, onTimeout);
  }

  private void startElection() {
    if (!members.contains(self)) {
      resetElectionTimer();
      return;
    }
    log.advanceTerm(log.term() + 1);
    log.vote(self);
    role = Role.CANDIDATE;
    leader = Optional.empty();
    votes.clear();
    votes.add(self);
    network.record(self + " starts an election in term " + log.term());
    resetElectionTimer();
    others().forEach(m -> sender.accept(m, new RaftMessage.VoteRequest(log.term(), log.last())));
    countVotes();
  }

  private void countVotes() {
    if (role == Role.CANDIDATE && votes.size() > members.size() / 2) {
      role = Role.LEADER;
      leader = Optional.of(self);
      network.record(self + " leads term " + log.term());
      followers =
          new FollowerProgress(members, log.last().index() + 1, network.scheduler().millis());
      long term = log.term();
      appendLocally(SimulatedLogEntry.first(new LogPosition(term, log.last().index() + 1)));
      later(heartbeatMillis(), () -> heartbeat(term));
    }
  }

  /** Becomes a follower in the current term or a later one. */
  private void becomeFollower(long term) {
    long before = log.term();
    boolean led = role == Role.LEADER;
    if (term > before) {
      log.advanceTerm(term);
      leader = Optional.empty();
    }
    role = Role.FOLLOWER;
    followers = null;
    if (led) {
      leader = Optional.empty();
      network.record(self + " leads term " + before + " no longer");
      resetElectionTimer();
      callback.onLeadershipLost(before);
    }
  }

  // Messages

  void receive(MemberId from, RaftMessage message) {
    if (stopped || !members.contains(from)) {
      return;
    }
    if (message.term() > log.term()) {
      becomeFollower(message.term());
    }
    switch (message) {
      case RaftMessage.VoteRequest request -> onVoteRequest(from, request);
      case RaftMessage.VoteReply reply -> onVoteReply(from, reply);
      case RaftMessage.Append append -> onAppend(from, append);
      case RaftMessage.AppendReply reply -> onAppendReply(from, reply);
      case RaftMessage.StateRequired behind -> onStateRequired(from, behind);
      case RaftMessage.TimeoutNow now -> {
        if (now.term() == log.term() && !isLeader()) {
          startElection();
        }
      }
      default -> throw new AssertionError(message);
    }
  }

  private void onVoteRequest(MemberId from, RaftMessage.VoteRequest request) {
    LogPosition logPosition = log.last();
    LogPosition candidateLast = request.last();
    boolean upToDate =
        candidateLast.term() > logPosition.term()
            || (candidateLast.term() == logPosition.term()
                && candidateLast.index() >= logPosition.index());
    boolean granted = request.term() == log.term() && upToDate && log.vote(from);
    if (granted) {
      resetElectionTimer();
    }
    sender.accept(from, new RaftMessage.VoteReply(log.term(), granted));
  }

  private void onVoteReply(MemberId from, RaftMessage.VoteReply reply) {
    if (role == Role.CANDIDATE && reply.term() == log.term() && reply.granted()) {
      votes.add(from);
      countVotes();
    }
  }

  private void onAppend(MemberId from, RaftMessage.Append append) {
    if (!accept(from, append)) {
      return;
    }
    LogPosition previous = append.previous();
    long last = previous.index() + append.entries().size();
    if (previous.index() > log.base().index()
        && !log.positionAt(previous.index()).equals(Optional.of(previous))) {
      long tryAfter = Math.min(log.last().index(), Math.max(previous.index() - 1, committed));
      sender.accept(from, new RaftMessage.AppendReply(log.term(), false, tryAfter));
      return;
    }
    append.entries().forEach(this::storeEntry);
    LogPosition end = log.positionAt(last).orElse(log.base());
    committed = Math.max(committed, Math.min(append.committed(), last));
    if (end.index() <= log.syncedIndex()) {
      acknowledge(from, append.term(), end);
    } else {
      later(network.syncMillis(), () -> acknowledge(from, append.term(), end));
    }
  }

  /** Accepts a message from the term's leader: follows it and resets the election timer. */
  private boolean accept(MemberId from, RaftMessage message) {
    if (message.term() < log.term()) {
      // Tells the outdated leader the current term.
      sender.accept(from, new RaftMessage.AppendReply(log.term(), false, -1));
      return false;
    }
    if (role != Role.FOLLOWER) {
      becomeFollower(message.term());
    }
    leader = Optional.of(from);
    resetElectionTimer();
    return true;
  }

  private void storeEntry(SimulatedLogEntry entry) {
    long index = entry.position().index();
    if (index <= log.base().index()) {
      return;
    }
    Optional<LogPosition> timerId = log.positionAt(index);
    if (timerId.equals(Optional.of(entry.position()))) {
      return;
    }
    if (timerId.isPresent()) {
      if (index <= committed) {
        throw new IllegalStateException(
            "entry " + entry + " would replace the committed entry " + timerId.get());
      }
      log.truncateFrom(index);
    }
    log.append(entry);
  }

  /** Acknowledges synced entries, unless a later term has begun. */
  private void acknowledge(MemberId to, long term, LogPosition end) {
    log.sync(end);
    if (log.term() == term) {
      sender.accept(
          to, new RaftMessage.AppendReply(term, true, Math.min(end.index(), log.syncedIndex())));
    }
    callback.onCommitAdvanced();
  }

  private void onAppendReply(MemberId from, RaftMessage.AppendReply reply) {
    if (!isLeader() || reply.term() != log.term()) {
      return;
    }
    FollowerProgress followerProgress = followerProgress();
    followerProgress.recordContact(from, network.scheduler().millis());
    if (!reply.matches()) {
      followerProgress.onMismatch(from, reply.index());
      sendEntries(from);
      return;
    }
    followerProgress.onMatch(from, reply.index());
    commit();
    if (isLeader() && followerProgress.next(from) <= log.last().index()) {
      sendEntries(from);
    }
  }

  private void onStateRequired(MemberId from, RaftMessage.StateRequired behind) {
    if (!accept(from, behind)) {
      return;
    } else if (applicableUpTo() >= behind.purgedUpTo()) {
      reportCommitted(); // The message has waited while this member installed a state.
    } else {
      callback.onStateRequired(from);
    }
  }

  /** A state up to this position was installed. */
  void onInstalled(LogPosition position) {
    log.startAfter(position);
    committed = Math.max(committed, position.index());
    reportCommitted();
  }

  /**
   * Reports the committed entries to the leader. Its log contains them, whatever it assumes about
   * this member.
   */
  void reportCommitted() {
    long index = applicableUpTo();
    leader.ifPresent(to -> sender.accept(to, new RaftMessage.AppendReply(log.term(), true, index)));
  }

  /** Forgets what was counted for the former members. */
  void onMembersChanged() {
    if (isLeader() && members.contains(self)) {
      followerProgress().setMembers(members, log.last().index() + 1, network.scheduler().millis());
      commit(); // The remaining members can be a majority for more entries.
    } else if (!stopped) {
      stepDown();
    }
  }

  /** Steps down as leader. */
  void stepDown() {
    becomeFollower(log.term());
  }

  private List<MemberId> others() {
    List<MemberId> others = new ArrayList<>(members);
    others.remove(self);
    return others;
  }

  private void later(long millis, Runnable action) {
    network
        .scheduler()
        .after(
            self,
            millis,
            () -> {
              if (!stopped) {
                action.run();
              }
            });
  }
}
