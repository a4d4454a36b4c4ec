package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls of one transaction, and counts how many round trips to other regions it has made
 * one after the other. Calls that are sent together count as one round trip. Thread-safe.
 */
final class RoundTrips {
  record Request(OriginPartition to, Call call) {}

  private final Calls calls;
  private final AtomicInteger count = new AtomicInteger();

  /**
   * While {@link #together} is starting calls, the number of the round trip that they share; else
   * 0.
   */
  private final AtomicInteger starting = new AtomicInteger();

  private volatile @Nullable ReplyListener listener;

  RoundTrips(Calls calls) {
    this.calls = calls;
  }

  int count() {
    return count.get();
  }

  /**
   * Starts the steps of a lazy stream, and waits for all. The calls that are sent meanwhile count
   * as one round trip, even if one is answered before the next is sent.
   */
  <T> Step<List<T>> together(Stream<Step<T>> steps) {
    boolean isOutermost = starting.compareAndSet(0, count.get() + 1);
    try {
      return Step.all(steps);
    } finally {
      if (isOutermost) {
        starting.set(0);
      }
    }
  }

  /**
   * Sends these calls together, and returns their replies in the order of the requests. The calls
   * must be safe to repeat.
   */
  Step<List<Reply>> sendAll(List<Request> requests, TimeLimit deadline) {
    return together(
        requests.stream()
            .map(request -> send(request.to(), request.call(), calls.attempt(deadline))));
  }

  /**
   * Sends a call to the leader of a partition. A call to another region counts when it ends. Its
   * round trip has the number after those that had ended when it was sent, and the count rises to
   * that number. So calls that overlap count once.
   */
  Step<Reply> send(OriginPartition to, Call call, TimeLimit deadline) {
    int shared = starting.get();
    int trip = shared == 0 ? count.get() + 1 : shared;
    ReplyListener measured = listener;
    Step<Reply> reply =
        measured == null
            ? calls.toLeader(to, call, deadline)
            : measure(to, call, deadline, measured);
    return calls.isLocal(to.origin())
        ? reply
        : reply.always(() -> count.accumulateAndGet(trip, Math::max));
  }

  /**
   * Tells this listener of the replies to later calls, as {@code EXPLAIN ANALYZE} needs. Empty
   * removes the listener.
   */
  void measure(Optional<ReplyListener> next) {
    listener = next.orElse(null);
  }

  private Step<Reply> measure(
      OriginPartition to, Call call, TimeLimit deadline, ReplyListener measured) {
    Duration before = deadline.remaining();
    return calls
        .toLeader(to, call, deadline)
        .map(reply -> {
          Duration waited = before.minus(deadline.remaining());
          calls
              .routes()
              .directory()
              .regionName(to.origin())
              .ifPresent(region -> measured.onReply(region, call, reply, waited));
          return reply;
        });
  }
}
