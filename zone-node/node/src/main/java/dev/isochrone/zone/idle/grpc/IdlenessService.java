package dev.isochrone.zone.idle.grpc;

import dev.isochrone.api.internal.v1.IdleNotices;
import dev.isochrone.api.internal.v1.IdlenessGrpc;
import dev.isochrone.api.internal.v1.NotifyAnswer;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.idle.IdleNotice;
import dev.isochrone.zone.idle.NoticeRelay;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The gRPC service {@code isochrone.internal.v1.Idleness}: receives the idle notices of other
 * nodes. In a <b>notice</b>, a leader states that partitions have had no writes up to some time, so
 * that their copies can report a small staleness. A notice comes either directly, or as a relayed
 * message: large clusters merge their notices and pass them on along a tree of nodes.
 */
public final class IdlenessService extends IdlenessGrpc.IdlenessImplBase implements AutoCloseable {
  private final ClusterId cluster;
  private final Consumer<IdleNotice> notices;
  private final Consumer<NoticeRelay.Message> relay;

  /** The open streams. Only the thread that removes a stream from this set ends it. */
  private final Set<Incoming> open = ConcurrentHashMap.newKeySet();

  private volatile boolean isClosed;

  /** Creates the service. The consumers run on event loops, and must not block. */
  public IdlenessService(
      ClusterId cluster, Consumer<IdleNotice> notices, Consumer<NoticeRelay.Message> relay) {
    this.relay = relay;
    this.cluster = cluster;
    this.notices = notices;
  }

  @Override
  public StreamObserver<IdleNotices> notify(StreamObserver<NotifyAnswer> sender) {
    ((ServerCallStreamObserver<NotifyAnswer>) sender).setOnCancelHandler(() -> {});
    Incoming stream = new Incoming(sender);
    open.add(stream);
    if (isClosed) {
      stream.onCompleted();
    }
    return stream;
  }

  /** Ends all streams. A server that closes would wait for them. */
  @Override
  public void close() {
    isClosed = true;
    open.forEach(Incoming::onCompleted);
  }

  /** The messages of one stream; all arrive on the connection's event loop. */
  private final class Incoming implements StreamObserver<IdleNotices> {
    private final StreamObserver<NotifyAnswer> sender;

    /** Whether a message has named this cluster. Later messages of the stream need not. */
    private boolean isOfCluster;

    Incoming(StreamObserver<NotifyAnswer> sender) {
      this.sender = sender;
    }

    @Override
    public void onNext(IdleNotices message) {
      isOfCluster = isOfCluster || message.getClusterId().equals(cluster.hex());
      if (!isOfCluster) {
        refuse(Refusal.of(RefusalCode.WRONG_CLUSTER, "this node is of cluster " + cluster));
        return;
      }
      try {
        if (message.hasRelayed()) {
          relay.accept(IdleWire.message(message.getRelayed()));
        } else {
          notices.accept(IdleWire.notice(message));
        }
      } catch (IllegalArgumentException e) {
        refuse(Refusal.of(RefusalCode.INVALID_REQUEST, "invalid notice: " + e.getMessage()));
      }
    }

    private void refuse(Refusal refusal) {
      if (open.remove(this)) {
        sender.onError(GrpcRefusals.toStatus(refusal, /* requestId= */ ""));
      }
    }

    @Override
    public void onError(Throwable exception) {
      open.remove(this);
    }

    @Override
    public void onCompleted() {
      if (open.remove(this)) {
        sender.onNext(NotifyAnswer.getDefaultInstance());
        sender.onCompleted();
      }
    }
  }
}
