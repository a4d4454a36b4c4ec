package dev.isochrone.replication.grpc;

import dev.isochrone.api.internal.v1.AdvanceAnswer;
import dev.isochrone.api.internal.v1.AdvanceRequest;
import dev.isochrone.api.internal.v1.DeliverAnswer;
import dev.isochrone.api.internal.v1.DeliverRequest;
import dev.isochrone.api.internal.v1.FromReceiver;
import dev.isochrone.api.internal.v1.FromSender;
import dev.isochrone.api.internal.v1.ReplicationGrpc;
import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.BatchValidator;
import dev.isochrone.replication.ClockSkewGuard;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC service for replication. Never blocks.
 *
 * <p>{@code link} accepts the streams of other regions. The node that receives a batch of changes
 * splits it into <b>parts</b>, one for each partition that has rows in it. With {@code deliver},
 * other nodes of this region pass such a part to a partition led here. With {@code advance}, they
 * tell the partitions without rows in a batch to move their cursors past it.
 */
public final class ReplicationService extends ReplicationGrpc.ReplicationImplBase
    implements AutoCloseable {
  /**
   * How this node checks the time of senders.
   *
   * @param observe merges the clock reading that arrives with a batch into the local clock
   * @param guard checks the timestamps inside a batch, which come from logs and not from clocks
   */
  public record Time(Function<ClockReading, ObserveResult> observe, ClockSkewGuard guard) {}

  /**
   * How changes reach the partitions of the region.
   *
   * @param layoutVersion version of the layout by which the region's nodes split batches
   * @param inboxes creates an inbox for a new stream of the origin partition
   * @param localPartitions delivers to the partitions that this node leads, and refuses the others
   */
  public record Receivers(
      long layoutVersion,
      Function<OriginPartition, Inbox> inboxes,
      PartitionDelivery localPartitions) {}

  /**
   * Groups work into units, such as the handling of one received message. So the links whose
   * messages arrive together wake the inbox only once, and their answers share a message.
   *
   * @param run runs a unit
   * @param defer runs a task at the end of the thread's unit, or at once if there is none
   */
  public record Batching(Executor run, Executor defer) {}

  private final IncomingStream.Context context;
  private final Supplier<Receivers> receivers;

  /**
   * Creates the service of a region whose layout can change.
   *
   * @param receivers called for each stream and each delivery
   * @param pendingBytesMax once this many bytes are received and not applied, a stream reads on
   *     only after its own batches are applied
   */
  public ReplicationService(
      LinkTarget target,
      Supplier<Receivers> receivers,
      Residency residency,
      Time time,
      long pendingBytesMax,
      Batching batching,
      Consumer<Throwable> onFailure) {
    this.receivers = receivers;
    this.context =
        new IncomingStream.Context(
            target,
            origin -> receivers.get().inboxes().apply(origin),
            new BatchValidator(time.guard(), target.self().region(), residency),
            time,
            onFailure,
            ConcurrentHashMap.newKeySet(),
            new AtomicLong(pendingBytesMax),
            batching);
  }

  /**
   * Ends all streams, so that the server can stop without waiting for its grace period. The server
   * refuses later calls itself.
   */
  @Override
  public void close() {
    context.openStreams().forEach(IncomingStream::stop);
  }

  @Override
  public StreamObserver<FromSender> link(StreamObserver<FromReceiver> answers) {
    return IncomingStream.open(context, (ServerCallStreamObserver<FromReceiver>) answers);
  }

  @Override
  public void deliver(DeliverRequest request, StreamObserver<DeliverAnswer> answer) {
    Receivers current = receivers.get();
    serve(
        DeliveryWire.fromProto(
            request, context.target(), current.layoutVersion(), context.validator()),
        delivery ->
            current
                .localPartitions()
                .deliver(delivery.partition(), delivery.origin(), delivery.part())
                .thenApply(outcome -> outcome.map(DeliveryWire::toProto)),
        answer);
  }

  @Override
  public void advance(AdvanceRequest request, StreamObserver<AdvanceAnswer> answer) {
    Receivers current = receivers.get();
    serve(
        DeliveryWire.readAdvances(
            request, context.target(), current.layoutVersion(), context.time().guard()),
        advances ->
            current
                .localPartitions()
                .advance(request.getPartitionsList(), advances)
                .thenApply(DeliveryWire::toAnswer),
        answer);
  }

  private <Q, A> void serve(
      Outcome<Q> request,
      Function<Q, CompletableFuture<Outcome<A>>> handler,
      StreamObserver<A> answer) {
    // Without a cancel handler, answering a caller that has disconnected would throw.
    ((ServerCallStreamObserver<A>) answer).setOnCancelHandler(() -> {});
    var _ =
        request
            .fold(
                handler, refusal -> CompletableFuture.completedFuture(Outcome.<A>refused(refusal)))
            .whenComplete((outcome, failure) -> respond(answer, outcome, failure));
  }

  private <A> void respond(
      StreamObserver<A> answer, @Nullable Outcome<A> outcome, @Nullable Throwable failure) {
    if (outcome instanceof Outcome.Done<A> done) {
      answer.onNext(done.value());
      answer.onCompleted();
    } else if (outcome instanceof Outcome.Refused<A> refused) {
      answer.onError(GrpcRefusals.toStatus(refused.refusal(), /* requestId= */ ""));
    } else {
      answer.onError(Status.INTERNAL.withCause(failure).asRuntimeException());
      context
          .failureListener()
          .accept(new IllegalStateException("the delivery failed unexpectedly", failure));
    }
  }
}
