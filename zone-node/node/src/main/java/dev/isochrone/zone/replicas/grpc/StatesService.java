package dev.isochrone.zone.replicas.grpc;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.UnsafeByteOperations;
import dev.isochrone.api.internal.v1.FetchStateRequest;
import dev.isochrone.api.internal.v1.StateChunk;
import dev.isochrone.api.internal.v1.StatesGrpc;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.transfer.StateReceiver;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code isochrone.internal.v1.States}: sends a replica's complete state, the whole content of its
 * store, to a replica that needs log entries which were purged. Each call has its own thread, but
 * one state is sent at a time, because that reads the whole store. The others wait for their turn.
 *
 * <p>A state travels in <b>pieces</b>. The request names the pieces that the receiver holds
 * already, and for those only the ids are sent.
 */
public final class StatesService extends StatesGrpc.StatesImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(StatesService.class);

  /**
   * A receiver that reads nothing for this long is disconnected, because the transfer holds a
   * snapshot of the store.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private static final int CALLS_MAX = 32;

  private static final Refusal BUSY =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "too many replicas are fetching states from this node",
          Duration.ofSeconds(5));

  private final GroupMembers members;
  private final Semaphore callPermits = new Semaphore(CALLS_MAX);
  private final Semaphore sendPermit = new Semaphore(1, /* fair= */ true);

  public StatesService(GroupMembers members) {
    this.members = members;
  }

  @Override
  public void fetchState(FetchStateRequest request, StreamObserver<StateChunk> observer) {
    Outcome<PartitionReplica> found = members.findReplica(request.getSubject());
    if (found instanceof Outcome.Refused<PartitionReplica> refused) {
      observer.onError(GrpcRefusals.toStatus(refused.refusal(), /* requestId= */ ""));
    } else if (!callPermits.tryAcquire()) {
      observer.onError(GrpcRefusals.toStatus(BUSY, /* requestId= */ ""));
    } else if (found instanceof Outcome.Done<PartitionReplica> replica) {
      StateSender sender = new StateSender((ServerCallStreamObserver<StateChunk>) observer);
      Threads.daemon("state-to-another", () -> sendInTurn(replica.value(), request, sender))
          .start();
    }
  }

  private void sendInTurn(PartitionReplica replica, FetchStateRequest request, StateSender sender) {
    try {
      while (!sendPermit.tryAcquire(1, TimeUnit.SECONDS)) {
        if (sender.observer.isCancelled()) {
          return;
        }
      }
      send(replica, request, sender);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      callPermits.release();
    }
  }

  private void send(PartitionReplica replica, FetchStateRequest request, StateSender sender) {
    try {
      Set<Bytes> held = new HashSet<>();
      request.getHeldPieceList().forEach(id -> held.add(Bytes.wrap(id.toByteArray())));
      replica.send(held, sender);
      if (members.findReplica(request.getSubject()) instanceof Outcome.Refused<?>) {
        // The partition has changed to another Raft log during the transfer. The position that was
        // sent may belong to that log, and not to the one that the receiver has asked about.
        throw new IOException("the partition has left the log of the request");
      }
      sender.observer.onCompleted();
    } catch (IOException | RuntimeException e) {
      sender.fail(e);
    } finally {
      sendPermit.release();
    }
  }

  /** Sends chunks to the stream and blocks while the receiver is not ready. */
  private static final class StateSender implements StateReceiver {
    private final ServerCallStreamObserver<StateChunk> observer;

    /** Signals that the stream may have become ready or may have ended. */
    private final Semaphore changed = new Semaphore(0);

    StateSender(ServerCallStreamObserver<StateChunk> observer) {
      this.observer = observer;
      observer.setOnReadyHandler(changed::release);
      observer.setOnCancelHandler(changed::release);
    }

    @Override
    public void onBegin(LogPosition position) throws IOException {
      next(StateChunk.newBuilder().setTerm(position.term()).setIndex(position.index()).build());
    }

    @Override
    public void onPiece(Bytes id, Bytes content) throws IOException {
      next(
          StateChunk.newBuilder()
              .setPiece(UnsafeByteOperations.unsafeWrap(id.shared()))
              .setContent(UnsafeByteOperations.unsafeWrap(content.shared()))
              .build());
    }

    private void next(StateChunk chunk) throws IOException {
      while (!observer.isReady()) {
        boolean isSignalled = Uninterruptibles.tryAcquireUninterruptibly(changed, STALL_TIMEOUT);
        if (!isSignalled || observer.isCancelled()) {
          throw new IOException("the receiving replica has disconnected or stopped reading");
        }
      }
      observer.onNext(chunk);
    }

    void fail(Exception exception) {
      if (!observer.isCancelled()) {
        LOG.warn("could not send the complete state to another replica", exception);
        observer.onError(Status.ABORTED.withDescription("no state").asRuntimeException());
      }
    }
  }
}
