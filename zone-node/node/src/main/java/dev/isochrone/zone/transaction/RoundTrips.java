package dev.isochrone.zone.transaction;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.store.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls of one transaction, and counts the round trips between regions that follow one
 * another. Calls that are sent together count once. Thread-safe.
 */
final class RoundTrips {
  record Request(OriginPartition to, Call call) {}

  private final Calls calls;
  private final AtomicInteger count = new AtomicInteger();

  private volatile @Nullable Traffic traffic;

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
    Traffic measured = traffic;
    Step<Reply> reply =
        measured == null
            ? calls.toLeader(to, call, deadline)
            : measure(to, call, deadline, measured);
    return calls.isLocal(to.origin())
        ? reply
        : reply.always(() -> count.accumulateAndGet(trip, Math::max));
  }

  void measure(Optional<Traffic> figures) {
    traffic = figures.orElse(null);
  }

  private Step<Reply> measure(OriginPartition to, Call call, TimeLimit deadline, Traffic figures) {
    Duration before = deadline.remaining();
    return calls
        .toLeader(to, call, deadline)
        .map(
            reply -> {
              long read = reply instanceof Reply.Rows rows ? rows.rows().size() : 0;
              long returned = read;
              if (reply instanceof Reply.Computed computed) {
                read = computed.rowsRead();
                returned = computed.outputs().stream().mapToLong(Outputs::count).sum();
              }
              var usage =
                  new Traffic.Usage(
                      1,
                      read,
                      returned,
                      CallCodec.encode(call).length(),
                      CallCodec.encode(reply).length(),
                      before.minus(deadline.remaining()));
              calls
                  .routes()
                  .directory()
                  .regionName(to.origin())
                  .ifPresent(region -> figures.add(region, usage));
              return reply;
            });
  }
}
