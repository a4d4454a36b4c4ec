package dev.isochrone.zone.replicas.grpc;

import dev.isochrone.api.internal.v1.CurrentTermAnswer;
import dev.isochrone.api.internal.v1.CurrentTermRequest;
import dev.isochrone.api.internal.v1.TermsGrpc;
import dev.isochrone.model.Endpoint;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks another member of a Raft group for its current term. A leader does so before it serves a
 * strong read, to confirm that a majority has not moved on to a later term. The queries share one
 * stream, which is reopened after a failure. Unanswered queries are not repeated: a missing answer
 * counts as no vote for the leader.
 *
 * <p>{@link #ask} is thread-safe; everything else runs on the channels' event loop.
 */
final class TermStream {
  /** Minimum delay before a broken stream is opened again. */
  private static final Duration REOPEN_AFTER = Duration.ofMillis(100);

  /** Older queries are dropped, because their confirmation rounds have timed out. */
  private static final int UNANSWERED_MAX = 64;

  private final Channels channels;
  private final Endpoint server;

  /** Names the group and the member that must answer. Only a stream's first query carries it. */
  private final CurrentTermRequest.Subject subject;

  private final ScheduledExecutorService loop;

  // Accessed by the event loop only.
  private @Nullable Stream stream;
  private long lostNanos;
  private boolean wasLost;

  TermStream(Channels channels, Endpoint server, CurrentTermRequest.Subject subject) {
    this.channels = channels;
    this.server = server;
    this.subject = subject;
    this.loop = channels.eventLoop();
  }

  /** Sends a query. {@code answer} gets the member's term on the event loop, or is never called. */
  void ask(LongConsumer answer) {
    try {
      loop.execute(() -> send(answer));
    } catch (RejectedExecutionException e) {
      // The node is stopping.
    }
  }

  private void send(LongConsumer answer) {
    if (stream == null) {
      boolean isTooSoon = wasLost && channels.ticker().nanos() - lostNanos < REOPEN_AFTER.toNanos();
      if (isTooSoon) {
        return;
      }
      try {
        stream = new Stream(channels);
      } catch (IllegalStateException e) {
        return;
      }
      stream.open();
    }
    // The stream is null again if the call has ended during open().
    if (stream != null) {
      stream.ask(answer);
    }
  }

  /** One gRPC stream to the member. */
  private final class Stream extends ClientCall.Listener<CurrentTermAnswer> {
    private final ClientCall<CurrentTermRequest, CurrentTermAnswer> call;

    /** Answers arrive in the order of the queries. */
    private final Queue<PendingQuery> unanswered = new ArrayDeque<>();

    private long lastNumber;

    /** Whether the first answer has named the expected node and group. */
    private boolean isVerified;

    /** A term query without an answer yet. */
    private record PendingQuery(long number, LongConsumer answer) {}

    Stream(Channels channels) {
      call = channels.to(server).newCall(TermsGrpc.getCurrentTermMethod(), CallOptions.DEFAULT);
    }

    /** Starts the call. If the channel has just failed, the call may end before this returns. */
    void open() {
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE); // There is one answer per query, and queries are limited.
    }

    void ask(LongConsumer answer) {
      if (unanswered.size() == UNANSWERED_MAX) {
        if (!call.isReady()) {
          return; // The member does not read its queries, so the new one is dropped.
        }
        unanswered.remove();
      }
      CurrentTermRequest.Builder query = CurrentTermRequest.newBuilder().setNumber(++lastNumber);
      if (lastNumber == 1) {
        query.setSubject(subject);
      }
      unanswered.add(new PendingQuery(lastNumber, answer));
      call.sendMessage(query.build());
    }

    @Override
    public void onMessage(CurrentTermAnswer answer) {
      if (!isVerified) {
        isVerified =
            answer.getNode().equals(subject.getToNode())
                && answer.getGroupId().equals(subject.getGroupId());
        if (!isVerified) {
          call.cancel("an unexpected member answered", null);
          return;
        }
      }
      // Answers come in order, so queries with lower numbers will get none. An answer to a query
      // that was dropped from the queue matches nothing, and is ignored.
      while (!unanswered.isEmpty() && unanswered.element().number() < answer.getNumber()) {
        unanswered.remove();
      }
      if (!unanswered.isEmpty() && unanswered.element().number() == answer.getNumber()) {
        unanswered.remove().answer().accept(answer.getTerm());
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      unanswered.clear();
      lostNanos = channels.ticker().nanos();
      wasLost = true;
      if (stream == this) {
        stream = null;
      }
    }
  }
}
