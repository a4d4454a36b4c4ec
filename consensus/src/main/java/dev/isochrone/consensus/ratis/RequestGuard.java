package dev.isochrone.consensus.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * The base of the gRPC interceptors that see a Raft leader's requests to this member before Ratis
 * does. Subclasses work around faults of Ratis, and may correct a request.
 */
abstract class RequestGuard implements ServerInterceptor {
  /** Returns the request for Ratis: the same object, unless it needs a correction. */
  abstract AppendEntriesRequestProto onAppend(AppendEntriesRequestProto append);

  /** Sees a leader's request to install a snapshot of the state. It can't change that request. */
  void onInstall(InstallSnapshotRequestProto install) {}

  @Override
  public final <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto append) {
          AppendEntriesRequestProto corrected = onAppend(append);
          if (!corrected.equals(append)) {
            super.onMessage(
                call.getMethodDescriptor().parseRequest(corrected.toByteString().newInput()));
            return;
          }
        } else if (message instanceof InstallSnapshotRequestProto install) {
          onInstall(install);
        }
        super.onMessage(message);
      }
    };
  }
}
