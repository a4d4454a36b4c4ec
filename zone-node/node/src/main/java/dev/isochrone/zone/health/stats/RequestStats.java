package dev.isochrone.zone.health.stats;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Outcome;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Counts requests by kind and outcome, with latencies. Thread-safe without locks: counting a
 * request takes a few additions to striped counters.
 *
 * <p>Reads are not atomic: a request may be included in one sum and not yet in another. No sum ever
 * decreases.
 */
public final class RequestStats {
  private final Ticker ticker;

  /** Complete and never modified after construction. */
  private final Map<RequestKind, KindStats> kinds = new EnumMap<>(RequestKind.class);

  /** The counters of one request kind, by the index of the outcome, and its latencies. */
  private record KindStats(List<LongAdder> counters, LatencyBuckets latencies) {}

  /** Creates empty counters. */
  public RequestStats(Ticker ticker) {
    this.ticker = ticker;
    for (RequestKind kind : RequestKind.values()) {
      kinds.put(
          kind,
          new KindStats(List.of(counters(RequestOutcome.all().size())), new LatencyBuckets()));
    }
  }

  /** The current time, to be passed to {@link #record} when the request ends. */
  public long nanos() {
    return ticker.nanos();
  }

  /**
   * Counts a request.
   *
   * @param startNanos its arrival time, from {@link #nanos}
   */
  public void record(RequestKind kind, RequestOutcome outcome, long startNanos) {
    record(kind, outcome, 1, nanos() - startNanos);
  }

  /** Counts several requests of the same duration. */
  void record(RequestKind kind, RequestOutcome outcome, int count, long nanos) {
    KindStats stats = of(kind);
    stats.counters().get(outcome.index()).add(count);
    stats.latencies().add(count, nanos);
  }

  /**
   * Executes a request and counts its outcome.
   *
   * @return completes like the request's future, after the outcome was counted
   */
  public <T> CompletableFuture<Outcome<T>> measure(
      RequestKind kind, Supplier<CompletableFuture<Outcome<T>>> request) {
    long startNanos = nanos();
    return request
        .get()
        .whenComplete((outcome, failure) ->
            record(
                kind,
                failure == null ? RequestOutcome.of(outcome) : RequestOutcome.DEFECT,
                startNanos));
  }

  /** The number of requests of this kind with this outcome. */
  public long count(RequestKind kind, RequestOutcome outcome) {
    return of(kind).counters().get(outcome.index()).sum();
  }

  /** The number of completed requests of this kind. */
  public long count(RequestKind kind) {
    return RequestOutcome.all().stream().mapToLong(outcome -> count(kind, outcome)).sum();
  }

  /** The latencies of all completed requests of this kind. */
  public LatencyBuckets latencies(RequestKind kind) {
    return of(kind).latencies();
  }

  private KindStats of(RequestKind kind) {
    return Objects.requireNonNull(kinds.get(kind)); // The constructor adds all kinds.
  }

  static LongAdder[] counters(int count) {
    return Stream.generate(LongAdder::new).limit(count).toArray(LongAdder[]::new);
  }
}
