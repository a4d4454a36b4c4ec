package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Lets an interceptor answer requests for votes in the place of Ratis. */
final class VoteCalls {
  /** Decides about a request for a vote. */
  interface Decision {
    /** Returns the answer; empty if Ratis may decide. */
    Optional<RequestVoteReplyProto> answer(RequestVoteRequestProto request)
        throws IOException, ReflectiveOperationException;
  }

  private VoteCalls() {}

  /**
   * Asks for the decision before Ratis sees a request for a vote. Other calls pass.
   *
   * @param ratis the listener that Ratis has started for the call
   */
  static <Q, A> ServerCall.Listener<Q> intercept(
      ServerCall<Q, A> call, ServerCall.Listener<Q> ratis, Decision decision) {
    return new SimpleForwardingServerCallListener<>(ratis) {
      private @Nullable RequestVoteRequestProto vote;

      @Override
      public void onMessage(Q message) {
        vote = message instanceof RequestVoteRequestProto request ? request : null;
        super.onMessage(message);
      }

      // Ratis processes a vote request here.
      @Override
      public void onHalfClose() {
        try {
          Optional<RequestVoteReplyProto> answer =
              vote == null ? Optional.empty() : decision.answer(vote);
          if (answer.isEmpty()) {
            super.onHalfClose();
            return;
          }
          call.sendHeaders(new Metadata());
          call.sendMessage(asMessage(call, answer.get()));
          call.close(Status.OK, new Metadata());
        } catch (IOException | ReflectiveOperationException e) {
          Throwable why = e.getCause() == null ? e : e.getCause();
          call.close(Status.UNAVAILABLE.withDescription("no vote: " + why), new Metadata());
        }
      }
    };
  }

  /** Begins the answer of a member that is in this term. */
  static RequestVoteReplyProto.Builder reply(
      RequestVoteRequestProto request, long term, boolean isGranted) {
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest()).setSuccess(isGranted))
        .setTerm(term);
  }

  static RaftRpcReplyProto.Builder replyTo(RaftRpcRequestProto from) {
    return RaftRpcReplyProto.newBuilder()
        .setRequestorId(from.getRequestorId())
        .setReplyId(from.getReplyId())
        .setRaftGroupId(from.getRaftGroupId())
        .setCallId(from.getCallId());
  }

  /** Gives an answer the type of the call's messages, without an unchecked cast. */
  static <A> A asMessage(ServerCall<?, A> call, MessageLite reply) {
    return call.getMethodDescriptor().parseResponse(reply.toByteString().newInput());
  }
}
