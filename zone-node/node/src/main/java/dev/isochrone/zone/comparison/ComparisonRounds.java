package dev.isochrone.zone.comparison;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.comparison.ComparedRows;
import dev.isochrone.wire.comparison.ComparisonQuery;
import dev.isochrone.wire.comparison.RowDifference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the rows of all partitions that this node leads with all their copies, again and again.
 * A <b>round</b> does that once, one request at a time, and its results go to the log and the
 * status. After each request it rests nine times as long as that took, so it uses a tenth of a
 * core.
 */
public final class ComparisonRounds {
  private static final Logger LOG = LoggerFactory.getLogger(ComparisonRounds.class);

  private static final int REST_FACTOR = 9;

  /** Further differences of a partition and region are not counted. */
  private static final int DIFFERENCES_MAX = 1_000;

  private static final int LOGGED_MAX = 10;

  /** While copies are wrong, rounds follow sooner, so that reports end soon after a repair. */
  private static final Duration RECHECK_MAX = Duration.ofHours(1);

  private record Copies(int partition, Region region) {}

  private record Answer(Outcome<ComparedRows> outcome, long nanos) {}

  private final Duration every;
  private final Supplier<Collection<ComparisonQuery>> round;
  private final Function<ComparisonQuery, CompletableFuture<Outcome<ComparedRows>>> comparison;
  private final Ticker ticker;

  /** For each partition and region, the number of wrong copies in the last complete comparison. */
  private final Map<Copies, Integer> results = new ConcurrentHashMap<>();

  // Only tick uses these.
  /**
   * The next request for each partition and region that this round has yet to finish. Empty between
   * two rounds.
   */
  private final Deque<ComparisonQuery> todo = new ArrayDeque<>();

  /** The differences found so far for the first partition and region of {@code todo}. */
  private final List<RowDifference> found = new ArrayList<>();

  private @Nullable CompletableFuture<Answer> running;
  private long startedNanos;
  private long nextNanos;

  /**
   * Creates the rounds; the first one begins after {@code every}.
   *
   * @param every time between two rounds; zero: none
   * @param round returns the first request for each partition that this node leads and each other
   *     region
   * @param comparison handles a request
   */
  ComparisonRounds(
      Duration every,
      Supplier<Collection<ComparisonQuery>> round,
      Function<ComparisonQuery, CompletableFuture<Outcome<ComparedRows>>> comparison,
      Ticker ticker) {
    this.every = every;
    this.round = round;
    this.comparison = comparison;
    this.ticker = ticker;
    this.nextNanos = ticker.nanos() + every.toNanos();
  }

  /** Starts the next request if it is time. One thread calls this several times a second. */
  public void tick() {
    if (every.isZero()) {
      return;
    }
    if (running != null) {
      if (running.isDone()) {
        onAnswer(running.join());
        running = null;
      }
    } else if (ticker.nanos() - nextNanos >= 0) {
      if (todo.isEmpty()) {
        todo.addAll(round.get());
        results
            .keySet()
            .retainAll(
                todo.stream().map(query -> new Copies(query.partition(), query.copy())).toList());
      }
      if (todo.isEmpty()) {
        nextNanos = ticker.nanos() + every.toNanos();
      } else {
        startedNanos = ticker.nanos();
        running = comparison.apply(todo.element()).handle(this::answer);
      }
    }
  }

  private Answer answer(@Nullable Outcome<ComparedRows> outcome, @Nullable Throwable failure) {
    if (outcome == null) {
      LOG.warn("could not compare rows with their copies in another region", failure);
      return new Answer(
          Outcome.refused(Refusal.of(RefusalCode.NOT_READY, "the comparison failed")),
          ticker.nanos());
    }
    return new Answer(outcome, ticker.nanos());
  }

  /**
   * Handles the answer to the first request of {@code todo}. If rows are left, the next request
   * takes its place. Otherwise the comparison of this partition and region ends, also after too
   * many differences. A refused request ends it without a result, so the previous result stays.
   */
  private void onAnswer(Answer answer) {
    ComparisonQuery query = todo.remove();
    Bytes next = Bytes.EMPTY;
    boolean isComplete = false;
    if (answer.outcome() instanceof Outcome.Done<ComparedRows> done) {
      found.addAll(done.value().differences());
      next = found.size() < DIFFERENCES_MAX ? done.value().next() : Bytes.EMPTY;
      // A comparison is starved if the other region has not received the latest changes. It then
      // keeps the previous result, unless it has already found differences.
      isComplete = done.value().starved().isEmpty() || !found.isEmpty();
    }
    if (next.isEmpty()) {
      if (isComplete) {
        report(query);
      }
      found.clear();
    } else {
      todo.addFirst(new ComparisonQuery(query.home(), query.partition(), query.copy(), next));
    }
    long restNanos = REST_FACTOR * (answer.nanos() - startedNanos);
    nextNanos = answer.nanos() + (todo.isEmpty() ? nanosBetweenRounds() : restNanos);
  }

  private long nanosBetweenRounds() {
    boolean hasWrongCopies = results.values().stream().anyMatch(count -> count > 0);
    return hasWrongCopies ? Math.min(every.toNanos(), RECHECK_MAX.toNanos()) : every.toNanos();
  }

  private void report(ComparisonQuery query) {
    results.put(new Copies(query.partition(), query.copy()), found.size());
    if (!found.isEmpty()) {
      LOG.warn(
          "partition {} has {} rows whose copies in {} are wrong, such as {}; 'isochrone verify"
              + " --regions' lists them",
          query.partition(),
          found.size(),
          query.copy(),
          found.subList(0, Math.min(found.size(), LOGGED_MAX)));
    }
  }

  /**
   * Adds the results to the status of the links of a partition that this node leads. Thread-safe.
   */
  public List<ReplicaStatus.Link> addTo(int partition, List<ReplicaStatus.Link> links) {
    return links.stream()
        .map(link ->
            link.withWrongCopies(
                Optional.ofNullable(results.get(new Copies(partition, link.peer())))))
        .toList();
  }
}
