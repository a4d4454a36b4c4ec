package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ReplicatedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts the votes of a member whose log was cut, that is, shortened because its end was torn or
 * damaged. This is unrelated to the cut of a failover. Such a member may have lost entries that it
 * acknowledged, and could then elect a leader that lacks them. A file beside the log, the {@link
 * CutNote}, records the member's term at the cut. The member votes, for others or for itself, only
 * as that note admits.
 *
 * <p>The note always admits a candidate whose log ends in a later term than the cut. The leader of
 * that term had all committed entries and appended its own after them, so such a log
 * <b>overcomes</b> the cut. If the end was only torn, or an operator has accepted the damage, the
 * note also admits the candidate with the best log of all members, which has each committed entry
 * that any member still has.
 *
 * <p>The guard works in both directions. It refuses incoming requests for votes, and it discards
 * the answers to this member's own requests while the member may not lead. The member still asks
 * for pre-votes, because the answers say where the other logs end. The note is read for each vote,
 * because an operator may change it. Thread-safe.
 */
final class CutLogGuard implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(CutLogGuard.class);

  private final Map<RaftGroupId, CutLog> logs = new ConcurrentHashMap<>();
  private volatile @Nullable RaftServer server;

  /**
   * A log with a note.
   *
   * @param ends where the logs of the other members end
   */
  private record CutLog(
      Path directory, ReplicatedStateMachine<?> state, Map<MemberId, LogPosition> ends) {
    /** The last entry that this member has, in its log or in a state. */
    LogPosition last(RaftServer.Division self) {
      TermIndex last = self.getRaftLog().getLastEntryTermIndex();
      LogPosition logged = last == null ? LogPosition.START : position(last.toProto());
      return Collections.max(List.of(logged, state.highestDurable()), CutNote.UP_TO_DATE);
    }

    /**
     * Whether this member must not help to elect the request's candidate, because the candidate's
     * log is behind this member's, or the note does not admit it. The candidate can be this member
     * itself. The note admits a candidate as the best one only once {@code ends} has all other
     * members, except those that an operator has declared lost.
     *
     * <p>The note no longer counts once the durable state has an entry of a later term, because
     * this member then has all committed entries again.
     */
    boolean refuses(RequestVoteRequestProto request, RaftServer.Division self) throws IOException {
      Optional<CutNote> note = CutNote.read(directory);
      LogPosition last = last(self);
      if (note.isEmpty() || note.get().isOvercomeBy(state.durableUpTo())) {
        return false;
      }
      List<MemberId> others =
          self.getRaftConf().getAllPeers().stream()
              .filter(peer -> !peer.getId().equals(self.getId()))
              .map(peer -> new MemberId(peer.getId().toString()))
              .toList();
      LogPosition candidate = position(request.getCandidateLastEntry());
      return CutNote.UP_TO_DATE.compare(candidate, last) < 0
          || !note.get().admits(candidate, others, ends);
    }
  }

  /** Sets the server, before any group is added. */
  void setServer(RaftServer newServer) {
    server = newServer;
  }

  /** Guards a group that is about to start, if its log was cut. */
  void add(GroupId group, Path log, ReplicatedStateMachine<?> state) throws IOException {
    if (CutNote.read(log).isPresent()) {
      logs.put(
          RaftGroupId.valueOf(group.value()), new CutLog(log, state, new ConcurrentHashMap<>()));
    }
  }

  /** The group has stopped. */
  void remove(RaftGroupId group) {
    logs.remove(group);
  }

  /**
   * Deletes the note and the damaged segments of each member that has a checkpoint from a later
   * term than its cut. Such a member has all committed entries again. Unlike {@code refuses}, this
   * waits for a checkpoint, the second copy of the state that survives a loss of the first.
   */
  void deleteOutdated() {
    logs.forEach((group, log) -> {
      try {
        LogPosition checkpoint = log.state().checkpointedUpTo();
        if (CutNote.read(log.directory()).filter(n -> n.isOvercomeBy(checkpoint)).isPresent()) {
          new LogRepair(log.directory()).deleteAside();
          CutNote.delete(log.directory());
          logs.remove(group, log);
        }
      } catch (IOException e) {
        LOG.debug("{}: damaged segments are deleted later", group, e);
      }
    });
  }

  /**
   * Notes where the log of the answering member ends, when an answer to this member's own request
   * for a vote arrives.
   *
   * @throws IOException if the answer must not count, because this member may not lead yet. The
   *     answer is not turned into a refused vote, because Ratis would then end the round before the
   *     slowest member has answered, and this member would not learn where that member's log ends
   */
  void onAnswer(RequestVoteRequestProto request, RequestVoteReplyProto answer) throws IOException {
    CutLog log = logs.get(group(request));
    if (log != null) {
      MemberId member = new MemberId(request.getServerRequest().getReplyId().toStringUtf8());
      log.ends().put(member, position(answer.getLastEntry()));
      if (log.refuses(request, division(request))) {
        throw new IOException("this member's log was cut, so it may not lead yet");
      }
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return VoteCalls.intercept(call, next.startCall(call, headers), this::refuse);
  }

  /** The answer in place of Ratis' own; empty if Ratis may decide. */
  private Optional<RequestVoteReplyProto> refuse(RequestVoteRequestProto request)
      throws IOException {
    CutLog log = logs.get(group(request));
    if (log == null || !log.refuses(request, division(request))) {
      return Optional.empty();
    }
    RaftServer.Division self = division(request);
    LogPosition last = log.last(self);
    return Optional.of(
        VoteCalls.reply(request, self.getInfo().getCurrentTerm(), /* isGranted= */ false)
            .setLastEntry(TermIndexProto.newBuilder().setTerm(last.term()).setIndex(last.index()))
            .build());
  }

  private RaftServer.Division division(RequestVoteRequestProto request) throws IOException {
    RaftServer current = server;
    if (current == null) {
      throw new IllegalStateException("a group was added before the server was set");
    }
    return current.getDivision(group(request));
  }

  private static RaftGroupId group(RequestVoteRequestProto request) {
    return RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
  }

  /**
   * Converts the last entry of a log. Ratis has several ways to say that a log is empty; none of
   * them has a positive term.
   */
  private static LogPosition position(TermIndexProto entry) {
    return entry.getTerm() > 0
        ? new LogPosition(entry.getTerm(), entry.getIndex())
        : LogPosition.START;
  }
}
