package dev.isochrone.zone.transaction;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.row.OriginPartition;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the calls of one transaction, and counts the round trips between regions that follow one
 * another. Calls that are sent together count once. Thread-safe.
 */
final class RoundTrips {
  record Request(OriginPartition to, Call call) {}

  private final Calls calls;
  private final AtomicInteger count = new AtomicInteger();

  RoundTrips(Calls calls) {
    this.calls = calls;
  }

  int count() {
    return count.get();
  }

  Step<Reply> send(OriginPartition to, Call call, TimeLimit deadline) {
    return send(to, call, deadline, count.get() + 1);
  }

  /** Sends calls that may be repeated together, and returns their replies in this order. */
  Step<List<Reply>> sendAll(List<Request> requests, TimeLimit deadline) {
    int trip = count.get() + 1;
    return Step.all(
        requests.stream()
            .map(request -> send(request.to(), request.call(), calls.attempt(deadline), trip)));
  }

  private Step<Reply> send(OriginPartition to, Call call, TimeLimit deadline, int trip) {
    Step<Reply> reply = calls.toLeader(to, call, deadline);
    return calls.isLocal(to.origin())
        ? reply
        : reply.always(() -> count.accumulateAndGet(trip, Math::max));
  }
}
