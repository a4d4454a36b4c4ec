package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts this member's outgoing requests for votes:
 *
 * <ul>
 *   <li>It holds back the pre-votes of a member that is still applying its log.
 *   <li>It tells the member if an answer dismisses it, that is, says that the group does not
 *       include it.
 *   <li>It passes all other answers to {@link CutLogGuard}. That guard discards them while this
 *       member may not lead, because a damaged end of its log was cut off.
 * </ul>
 *
 * <p>It is a dynamic proxy around Ratis' transport, because that is a final class without
 * interceptors for its own calls.
 */
record ElectionGuard(RaftServer server, GrpcServicesImpl transport, CutLogGuard guard)
    implements InvocationHandler {
  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments != null
        && arguments[0] instanceof RequestVoteRequestProto vote
        && vote.getPreVote()
        && isCatchingUp(vote)) {
      throw new IOException("this member does not stand for election while it catches up");
    }
    try {
      Object result = method.invoke(transport, arguments);
      if (result instanceof RequestVoteReplyProto answer && arguments != null) {
        onAnswer((RequestVoteRequestProto) arguments[0], answer);
      }
      return result;
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private void onAnswer(RequestVoteRequestProto vote, RequestVoteReplyProto answer)
      throws IOException {
    if (answer.getShouldShutdown()) {
      Divisions.machine(candidate(vote)).onDismissed();
    } else {
      guard.onAnswer(vote, answer);
    }
  }

  /**
   * Whether this member has committed entries to apply, and is making progress with them. It should
   * not stand then: a leader serves only after it has applied its log, so another member may serve
   * sooner. A member whose apply is stuck does stand, because it may have the only complete log.
   */
  private boolean isCatchingUp(RequestVoteRequestProto vote) throws IOException {
    RaftServer.Division self = candidate(vote);
    return self.getInfo().getLastAppliedIndex() < self.getRaftLog().getLastCommittedIndex()
        && Divisions.machine(self).hasAppliedWithin(self.properties().maxRpcTimeout());
  }

  private RaftServer.Division candidate(RequestVoteRequestProto vote) throws IOException {
    return server.getDivision(
        RaftGroupId.valueOf(vote.getServerRequest().getRaftGroupId().getId()));
  }
}
