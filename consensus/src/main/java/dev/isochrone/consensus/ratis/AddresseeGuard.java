package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.MemberId;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Rejects messages for another member that had this address before. Ratis 3.3.1 does not check the
 * addressee, so a former leader could count the answers of a replaced disk as votes. Thread-safe.
 */
final class AddresseeGuard implements ServerInterceptor {
  private final ByteString self;

  AddresseeGuard(MemberId self) {
    this.self = ByteString.copyFromUtf8(self.name());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean isRejected;

      @Override
      public void onMessage(Q message) {
        RaftRpcRequestProto request = request(message);
        if (!isRejected && request != null && !request.getReplyId().equals(self)) {
          isRejected = true;
          call.close(
              Status.FAILED_PRECONDITION.withDescription("this member is " + self.toStringUtf8()),
              new Metadata());
        }
        if (!isRejected) {
          super.onMessage(message);
        }
      }

      // Ratis would also answer a call that is already closed.
      @Override
      public void onHalfClose() {
        if (!isRejected) {
          super.onHalfClose();
        }
      }
    };
  }

  /**
   * Returns the sender, addressee and group of a message, or null if it is not a request of Raft.
   */
  static @Nullable RaftRpcRequestProto request(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto append -> append.getServerRequest();
      case InstallSnapshotRequestProto install -> install.getServerRequest();
      case RequestVoteRequestProto vote -> vote.getServerRequest();
      case StartLeaderElectionRequestProto election -> election.getServerRequest();
      default -> null;
    };
  }
}
