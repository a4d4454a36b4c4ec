package dev.isochrone.zone.routing;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.zone.partition.replica.ClockRefusal;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Builds the headers of a node's answers. Thread-safe.
 *
 * @param leaders finds the leader of a partition of this region
 */
public record Answers(
    AnswerHeader.Served served, HybridClock clock, IntFunction<Optional<NodeEntry>> leaders) {
  /** The most of a request's time that is reserved for the answer's way back. */
  private static final Duration ANSWER_TIME_MAX = Duration.ofMillis(500);

  /** When to answer at the latest, so that the answer arrives before the caller gives up. */
  public static TimeLimit timeToAnswer(TimeLimit deadline) {
    long reservedNanos = Math.min(ANSWER_TIME_MAX.toNanos(), deadline.remainingNanos() / 4);
    return new TimeLimit(deadline.ticker(), deadline.endNanos() - reservedNanos);
  }

  /** The header of an answer about a row. */
  public AnswerHeader header(
      LocatedRow row,
      RequestHeader request,
      Optional<Version> version,
      Optional<Duration> staleness) {
    Optional<Endpoint> leader =
        row.home().region().equals(served.region())
            ? leaders.apply(row.partition().id()).map(NodeEntry::client)
            : Optional.empty();
    return new AnswerHeader(
        currentTime(),
        served,
        new AnswerHeader.HomeOf(row.home().region(), row.home().epoch()),
        version,
        staleness,
        leader,
        request.id());
  }

  /**
   * The answer that opens a session; refused while the clock is stalled. A session's id is never 0.
   * A session has no home, so the header names the serving region with the epoch 0.
   */
  public Outcome<OpenedSession> openSession(RequestHeader request, LongSupplier sessionIds) {
    TickResult tick = clock.tick();
    if (tick instanceof TickResult.Stalled stalled) {
      return Outcome.refused(ClockRefusal.of(stalled));
    }
    long session = sessionIds.getAsLong();
    while (session == 0) {
      session = sessionIds.getAsLong();
    }
    HlcTimestamp now = ((TickResult.Issued) tick).reading().at();
    AnswerHeader header =
        new AnswerHeader(
            now,
            served,
            new AnswerHeader.HomeOf(served.region(), 0),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            request.id());
    return Outcome.done(new OpenedSession(header, session, now));
  }

  /** If the clock is stalled, reads are still answered, with its latest timestamp. */
  private HlcTimestamp currentTime() {
    return clock.tick() instanceof TickResult.Issued issued
        ? issued.reading().at()
        : clock.latest();
  }
}
