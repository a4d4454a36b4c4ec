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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incoming gRPC stream of changes from another region. It carries either one link, or many
 * links whose messages travel together in <i>bundles</i>. A link here carries the changes of one
 * partition of that region: it begins with a hello, and then brings batches. Each link has its own
 * {@link LinkReceiver}, the state machine of the protocol, and its own <i>inbox</i>, which proposes
 * the batches to the logs of this region's partitions.
 *
 * <p>gRPC's threads bring messages of the sender, and the inbox brings results of proposals. Both
 * post events to {@code syncContext}, which runs them one at a time on one of these threads,
 * without blocking the other. Slow work, such as decoding, happens before that on gRPC's thread.
 *
 * <p>The next message is requested after the previous one was handled. So at most one message waits
 * here, and the credits that a receiver gives its sender limit the number of proposals. All streams
 * share a budget of bytes for their proposals. While it is used up, a stream with an open proposal
 * requests no further message. A stream without one still does, so that each stream advances.
 */
final class IncomingStream implements StreamObserver<FromSender> {
  private static final Logger LOG = LoggerFactory.getLogger(IncomingStream.class);

  /** Estimated size of a change's objects, in addition to its bytes. */
  private static final int CHANGE_BYTES = 128;

  /** The number of the link on a stream without bundles. The stream ends with that link. */
  private static final long ONLY_LINK = 0;

  /** More than a region has partitions. */
  private static final int LINKS_MAX = 4_096;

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
      AtomicLong freeBytes,
      ReplicationService.Batching batching) {}

  private final Context context;
  private final BatchValidator validator;
  private final SynchronizationContext syncContext;

  // Accessed only by events that syncContext runs.
  private final ServerCallStreamObserver<FromReceiver> responses;
  private final Map<Long, Link> links = new HashMap<>();

  /** The answers that the next {@code flush} sends together. */
  private final FromReceiver.Builder bundle = FromReceiver.newBuilder();

  private boolean ended;

  /** The number of proposals of this stream that have no result yet. */
  private int proposals;

  /** Whether the next message has not been requested yet. */
  private boolean isPaused;

  private IncomingStream(Context context, ServerCallStreamObserver<FromReceiver> responses) {
    this.context = context;
    this.validator = context.validator();
    this.responses = responses;

    this.syncContext = new SynchronizationContext((thread, cause) -> fail(cause));
  }

  static IncomingStream open(Context context, ServerCallStreamObserver<FromReceiver> responses) {
    IncomingStream stream = new IncomingStream(context, responses);
    responses.disableAutoRequest();
    context.openStreams().add(stream);
    responses.setOnCancelHandler(() -> stream.syncContext.execute(stream::onEnded));
    responses.request(1);
    return stream;
  }

  /** Ends the stream because this server is stopping. The sender then tries another server. */
  void stop() {
    syncContext.execute(() -> {
      stepAll(
          new ReceiverEvent.InvalidMessage(
              Refusal.of(RefusalCode.NOT_READY, "the server is stopping")));
      flush();
      end(Status.OK);
    });
  }

  @Override
  public void onNext(FromSender message) {
    for (FromSender each :
        message.getBundleCount() == 0 ? List.of(message) : message.getBundleList()) {
      Consumer<Link> handler = decode(each);
      syncContext.executeLater(() -> findLink(each).ifPresent(handler));
    }
    // This event runs after those of the message. It requests the next message, unless the budget
    // is used up. In that case the result of a proposal requests it later.
    syncContext.executeLater(() -> {
      isPaused = true;
      resumeIfPossible();
    });
    context.batching().run().execute(syncContext::drain);
  }

  /**
   * Decodes and checks a message on gRPC's thread. Returns what to do with its link, which runs
   * later in {@code syncContext}.
   */
  private Consumer<Link> decode(FromSender message) {
    return switch (message.getMessageCase()) {
      case HELLO ->
          ReplicationWire.fromProto(message.getHello())
              .<Consumer<Link>>fold(
                  hello -> link -> link.accept(hello),
                  refusal -> stepping(new ReceiverEvent.InvalidMessage(refusal)));
      case BATCH ->
          stepping(
              inspect(message.getBatch())
                  .fold(ReceiverEvent.BatchReceived::new, ReceiverEvent.InvalidMessage::new));
      case END -> stepping(new ReceiverEvent.Ended());
      case MESSAGE_NOT_SET ->
          stepping(
              new ReceiverEvent.InvalidMessage(
                  Refusal.of(
                      RefusalCode.NEWER_FORMAT,
                      "unknown message type, probably of a newer release")));
    };
  }

  private static Consumer<Link> stepping(ReceiverEvent event) {
    return link -> link.step(event);
  }

  /**
   * The link that a message is for. A hello creates it, as does any message of a stream without
   * bundles. Empty if the link has ended while the message was under way.
   */
  private Optional<Link> findLink(FromSender message) {
    if (links.size() >= LINKS_MAX) {
      end(Status.RESOURCE_EXHAUSTED.withDescription("the stream has too many links"));
    }
    return !ended && (message.hasHello() || message.getLink() == ONLY_LINK)
        ? Optional.of(links.computeIfAbsent(message.getLink(), Link::new))
        : Optional.ofNullable(links.get(message.getLink()));
  }

  /**
   * Requests the next message if that is due, and either the shared budget has room or this stream
   * has no open proposal. So a stream waits only while it has a proposal, whose result calls this
   * again. No other stream needs to wake it.
   */
  private void resumeIfPossible() {
    if (isPaused && !ended && (proposals == 0 || context.freeBytes().get() > 0)) {
      isPaused = false;
      responses.request(1);
    }
  }

  @Override
  public void onError(Throwable cause) {
    syncContext.execute(this::onEnded);
  }

  @Override
  public void onCompleted() {
    syncContext.execute(() -> end(Status.OK));
  }

  /**
   * Merges the sender's clock reading into this node's clock, and then decompresses and validates
   * the batch. Refuses a batch whose reading is too far ahead.
   */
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

  private void stepAll(ReceiverEvent event) {
    List.copyOf(links.values()).forEach(link -> link.step(event));
  }

  private void flush() {
    if (!ended && bundle.getBundleCount() > 0) {
      responses.onNext(bundle.build());
    }
    bundle.clear();
  }

  private <T> void whenDone(CompletableFuture<T> result, Consumer<T> next) {
    var _ =
        result.whenComplete((value, failure) ->
            syncContext.execute(() -> {
              if (failure != null) {
                throw new IllegalStateException("the inbox failed unexpectedly", failure);
              }
              next.accept(value);
            }));
  }

  private void fail(Throwable cause) {
    LOG.error("a stream of incoming links ended by an unexpected error", cause);
    end(Status.INTERNAL);
    context.failureListener().accept(cause);
  }

  private void end(Status status) {
    if (!ended) {
      onEnded();
      if (status.isOk()) {
        responses.onCompleted();
      } else {
        responses.onError(status.asException());
      }
    }
  }

  private void onEnded() {
    ended = true;
    context.openStreams().remove(this);
    stepAll(new ReceiverEvent.Ended());
  }

  private final class Link {
    final long number;
    final LinkReceiver receiver = new LinkReceiver(context.target());
    String sender = "an unknown sender";
    Optional<Inbox> inbox = Optional.empty();

    Link(long number) {
      this.number = number;
    }

    /**
     * Asks all partitions of the region for their progress. The receiver refuses a second hello.
     */
    void accept(Hello hello) {
      if (inbox.isEmpty()) {
        OriginPartition from = hello.from().source().origin();
        sender = from.toString();
        inbox = Optional.of(context.inboxes().apply(from));
      }
      whenDone(
          inbox.orElseThrow().progress(),
          outcome -> step(new ReceiverEvent.HelloReceived(hello, outcome)));
    }

    /**
     * Gives an event to the receiver, and performs its actions. A link that has ended is forgotten,
     * and the only link of a stream without bundles ends the stream too.
     */
    void step(ReceiverEvent event) {
      receiver.on(event).forEach(this::perform);
      if (receiver.isEnded() && links.remove(number, this) && number == ONLY_LINK) {
        end(Status.OK);
      }
    }

    void perform(ReceiverAction action) {
      if (action instanceof ReceiverAction.Propose propose) {
        propose(propose);
      } else if (action instanceof ReceiverAction.DropPending) {
        inbox.ifPresent(Inbox::endStream);
      } else if (number == ONLY_LINK) {
        responses.onNext(ReplicationWire.toProto(action));
      } else {
        bundle.addBundle(ReplicationWire.toProto(action).toBuilder().setLink(number));
        // The first answer of a bundle schedules the flush. That runs when the thread ends its
        // present unit of work, so the other answers of that unit share the message.
        if (bundle.getBundleCount() == 1) {
          context.batching().defer().execute(() -> syncContext.execute(IncomingStream.this::flush));
        }
      }
      if (action instanceof ReceiverAction.Refuse refuse) {
        LOG.info("refused the link from {}: {}", sender, refuse.refusal().message());
      }
    }

    void propose(ReceiverAction.Propose propose) {
      long bytes =
          propose.batch().changes().stream()
              .mapToLong(change -> CHANGE_BYTES + change.bytesMax())
              .sum();
      context.freeBytes().addAndGet(-bytes);
      proposals++;
      whenDone(
          inbox.orElseThrow().propose(propose.batch()),
          outcome -> {
            context.freeBytes().addAndGet(bytes);
            proposals--;
            step(new ReceiverEvent.Applied(propose.proposal(), outcome));
            resumeIfPossible();
          });
    }
  }
}
