package dev.isochrone.replication.grpc;

import dev.isochrone.api.internal.v1.Batch;
import dev.isochrone.api.internal.v1.FromReceiver;
import dev.isochrone.api.internal.v1.FromSender;
import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.BatchValidator;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkReceiver;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.ReceiverAction;
import dev.isochrone.replication.ReceiverEvent;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incoming replication stream. gRPC's threads bring messages of the sender, and the apply
 * thread brings results of proposals. Both post events to {@code syncContext}, which runs them one
 * at a time on one of these threads, without blocking the other. Slow work, such as decoding,
 * happens before on gRPC's thread.
 *
 * <p>The next message is requested after the previous one was handled. So at most one message waits
 * here, and credits limit the number of proposals. While the proposals of all streams are too
 * large, a stream that has one requests no further message; so each stream still advances.
 */
final class IncomingStream implements StreamObserver<FromSender> {
  private static final Logger LOG = LoggerFactory.getLogger(IncomingStream.class);

  /** Estimated size of a change's objects, in addition to its bytes. */
  private static final int CHANGE_BYTES = 128;

  /**
   * What all incoming streams of the service share.
   *
   * @param freeBytes what their proposals may still take; can be negative
   */
  record Context(
      LinkTarget target,
      Function<OriginPartition, Inbox> inboxes,
      BatchValidator validator,
      ReplicationService.Time time,
      Consumer<Throwable> failureListener,
      Set<IncomingStream> openStreams,
      AtomicLong freeBytes) {}

  private final Context context;
  private final BatchValidator validator;
  private final SynchronizationContext syncContext;

  // Accessed only by events that syncContext runs.
  private final ServerCallStreamObserver<FromReceiver> responses;
  private final LinkReceiver receiver;
  private Optional<OriginPartition> origin = Optional.empty();
  private Optional<Inbox> inbox = Optional.empty();
  private boolean ended;
  private int proposals;

  /** Whether the next message has not been requested yet. */
  private boolean isPaused;

  private IncomingStream(Context context, ServerCallStreamObserver<FromReceiver> responses) {
    this.context = context;
    this.validator = context.validator();
    this.responses = responses;
    this.receiver = new LinkReceiver(context.target());
    this.syncContext = new SynchronizationContext((thread, cause) -> fail(cause));
  }

  static IncomingStream open(Context context, ServerCallStreamObserver<FromReceiver> responses) {
    IncomingStream stream = new IncomingStream(context, responses);
    responses.disableAutoRequest();
    context.openStreams().add(stream);
    responses.setOnCancelHandler(
        () -> {
          context.openStreams().remove(stream);
          stream.post(new ReceiverEvent.Ended());
        });
    responses.request(1);
    return stream;
  }

  /** Ends the stream because this server is stopping. The sender then tries another server. */
  void stop() {
    syncContext.execute(
        () -> {
          if (!ended) {
            step(
                new ReceiverEvent.InvalidMessage(
                    Refusal.of(RefusalCode.NOT_READY, "the server is stopping")));
          }
        });
  }

  @Override
  public void onNext(FromSender message) {
    switch (message.getMessageCase()) {
      case HELLO -> handleHello(ReplicationWire.fromProto(message.getHello()));
      case BATCH ->
          handleMessage(
              inspect(message.getBatch())
                  .fold(ReceiverEvent.BatchReceived::new, ReceiverEvent.InvalidMessage::new));
      case MESSAGE_NOT_SET ->
          handleMessage(
              new ReceiverEvent.InvalidMessage(
                  Refusal.of(
                      RefusalCode.NEWER_FORMAT,
                      "unknown message type, probably of a newer release")));
    }
  }

  /** Handles the event of a message, and then requests the next message. */
  private void handleMessage(ReceiverEvent event) {
    syncContext.execute(
        () -> {
          step(event);
          isPaused = true;
          resumeIfPossible();
        });
  }

  private void resumeIfPossible() {
    if (isPaused && !ended && (proposals == 0 || context.freeBytes().get() > 0)) {
      isPaused = false;
      responses.request(1);
    }
  }

  @Override
  public void onError(Throwable cause) {
    post(new ReceiverEvent.Ended());
  }

  @Override
  public void onCompleted() {
    syncContext.execute(
        () -> {
          step(new ReceiverEvent.Ended());
          end(Status.OK);
        });
  }

  private void handleHello(Outcome<Hello> hello) {
    if (hello instanceof Outcome.Done<Hello> done) {
      acceptHello(done.value());
    } else if (hello instanceof Outcome.Refused<Hello> refused) {
      handleMessage(new ReceiverEvent.InvalidMessage(refused.refusal()));
    } else {
      throw new AssertionError(hello);
    }
  }

  /** Asks all partitions of the region for their progress. No message is requested meanwhile. */
  private void acceptHello(Hello hello) {
    OriginPartition from = hello.from().source().origin();
    Inbox region = context.inboxes().apply(from);
    CompletableFuture<?> unused =
        region
            .progress()
            .whenComplete(
                (outcome, failure) ->
                    syncContext.execute(
                        () -> {
                          if (failure != null) {
                            throw new IllegalStateException(
                                "the inbox failed unexpectedly", failure);
                          }
                          if (inbox.isEmpty()) { // The receiver refuses a second hello.
                            inbox = Optional.of(region);
                            origin = Optional.of(from);
                          }
                          handleMessage(new ReceiverEvent.HelloReceived(hello, outcome));
                        }));
  }

  private Outcome<ChangeBatch> inspect(Batch batch) {
    Optional<Refusal> refusal = ReplicationWire.sentAt(batch).fold(this::observe, Optional::of);
    if (refusal.isPresent()) {
      return Outcome.refused(refusal.get());
    }
    Outcome<Bytes> changes = BatchCompression.decompress(batch);
    return changes.fold(validator::validate, Outcome::refused);
  }

  private Optional<Refusal> observe(HlcTimestamp sentAt) {
    ObserveResult result = context.time().observe().apply(new ClockReading(sentAt));
    return result instanceof ObserveResult.TooFarAhead ahead
        ? BatchValidator.tooFarAhead(ahead.millis())
        : Optional.empty();
  }

  private void post(ReceiverEvent event) {
    syncContext.execute(() -> step(event));
  }

  private void step(ReceiverEvent event) {
    receiver.on(event).forEach(this::perform);
  }

  private void perform(ReceiverAction action) {
    if (action instanceof ReceiverAction.Propose propose) {
      propose(propose);
    } else if (action instanceof ReceiverAction.DropPending) {
      inbox.ifPresent(Inbox::endStream);
    } else {
      responses.onNext(ReplicationWire.toProto(action));
    }
    if (action instanceof ReceiverAction.Refuse refuse) {
      LOG.info("refused the link from {}: {}", sender(), refuse.refusal().message());
      end(Status.OK);
    }
  }

  private void propose(ReceiverAction.Propose propose) {
    long bytes =
        propose.batch().changes().stream()
            .mapToLong(change -> CHANGE_BYTES + change.bytesMax())
            .sum();
    context.freeBytes().addAndGet(-bytes);
    proposals++;
    CompletableFuture<?> unused =
        inbox
            .orElseThrow() // The hello sets it, and there are no proposals before.
            .propose(propose.batch())
            .whenComplete(
                (outcome, failure) ->
                    syncContext.execute(
                        () -> {
                          context.freeBytes().addAndGet(bytes);
                          proposals--;
                          if (failure != null) {
                            throw new IllegalStateException(
                                "the inbox failed unexpectedly", failure);
                          }
                          step(new ReceiverEvent.Applied(propose.proposal(), outcome));
                          resumeIfPossible();
                        }));
  }

  private void fail(Throwable cause) {
    LOG.error("link from {} ended by an unexpected error", sender(), cause);
    receiver.on(new ReceiverEvent.Ended()).forEach(this::perform);
    end(Status.INTERNAL);
    context.failureListener().accept(cause);
  }

  private void end(Status status) {
    if (!ended) {
      ended = true;
      context.openStreams().remove(this);
      if (status.isOk()) {
        responses.onCompleted();
      } else {
        responses.onError(status.asException());
      }
    }
  }

  private String sender() {
    return origin.map(OriginPartition::toString).orElse("an unknown sender");
  }
}
