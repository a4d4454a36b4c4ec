package dev.isochrone.server;

import com.google.common.base.Throwables;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.cluster.Stall;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the work of a server that does not advance, for {@code isochrone status}. Thread-safe;
 * never blocks.
 *
 * <p>Work that is repeated reports its attempts under a name such as "relocation 3". It has
 * <b>stalled</b> once at least three attempts in a row have failed, over at least {@link
 * #PATIENCE}. The stall ends with a success, or when the attempts cease, as after a change of
 * leader. A feature that can see a stall in its own state adds a source instead, which is asked for
 * each list.
 */
public final class Stalls {
  private static final Logger LOG = LoggerFactory.getLogger(Stalls.class);

  /**
   * How long work must fail before it has stalled. Elections and busy machines cause shorter waits.
   */
  public static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final int FAILURES_MIN = 3;

  /** A failure is forgotten unless a second one follows within this time. */
  private static final Duration REPETITION_MAX = Duration.ofMinutes(15);

  private static final int LISTED_MAX = 100;

  /**
   * Why an attempt has failed.
   *
   * @param text must not quote keys or values
   * @param next what an operator should do
   * @param isFailure false if the wait may be intended, or is likely to end by itself
   */
  public record Cause(String text, String next, boolean isFailure) {
    /** A wait for other servers or transactions. */
    public static Cause waiting(String text) {
      return new Cause(
          text,
          "end the other problems that status lists; if there are none: isochrone debug collect",
          /* isFailure= */ false);
    }

    /**
     * Describes an exception by its class and its place in our code. Leaves out its message, which
     * may quote values.
     */
    public static Cause of(Throwable failure) {
      Throwable root = Throwables.getRootCause(failure);
      return fault(
          root.getClass().getSimpleName()
              + Arrays.stream(root.getStackTrace())
                  .filter(frame -> frame.getClassName().startsWith("dev.isochrone."))
                  .findFirst()
                  .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
                  .orElse(""));
    }

    private static Cause fault(String text) {
      return new Cause(
          text,
          "read that server's log, and run 'isochrone debug collect' before you restart it",
          /* isFailure= */ true);
    }
  }

  /** One attempt of work that blocks. */
  @FunctionalInterface
  public interface Attempt {
    void run() throws IOException;
  }

  /**
   * Consecutive failures of one piece of work.
   *
   * @param gapNanosMax how long after the last failure the streak lapses, because the attempts seem
   *     to have ceased. From the second failure on, it is twice the last gap, and at least {@code
   *     PATIENCE}
   */
  private record Streak(
      Cause cause, long count, long firstNanos, long lastNanos, long gapNanosMax) {
    Streak plus(Cause next, long now) {
      return new Streak(
          next, count + 1, firstNanos, now, Math.max(PATIENCE.toNanos(), 2 * (now - lastNanos)));
    }

    boolean isStall() {
      return count >= FAILURES_MIN && lastNanos - firstNanos >= PATIENCE.toNanos();
    }

    boolean hasLapsed(long now) {
      return now - lastNanos > gapNanosMax;
    }
  }

  private final NodeId server;
  private final Ticker ticker;
  private final Map<String, Streak> streaks = new ConcurrentHashMap<>();

  /** The attempts that are under way, and when each is overdue. */
  private final Map<String, TimeLimit> running = new ConcurrentHashMap<>();

  private final List<Supplier<List<Stall>>> sources = new CopyOnWriteArrayList<>();

  public Stalls(NodeId server, Ticker ticker) {
    this.server = server;
    this.ticker = ticker;
  }

  /** Adds a source, which must be thread-safe and must not block. */
  public void addSource(Supplier<List<Stall>> source) {
    sources.add(source);
  }

  /** Runs an attempt, and records its exception instead of throwing it. */
  public void run(String work, Attempt attempt) {
    try {
      attempt.run();
      clear(work);
    } catch (IOException | RuntimeException e) {
      onFailure(work, e);
    }
  }

  /**
   * Starts an attempt, unless the last one is still under way. It fails by an exception, by a
   * result that is {@link Outcome.Refused}, or by not ending.
   */
  public void start(String work, Supplier<CompletableFuture<?>> attempt) {
    TimeLimit earlier = running.putIfAbsent(work, TimeLimit.in(PATIENCE, ticker));
    if (earlier == null) {
      var _ =
          CompletableFuture.completedFuture(attempt)
              .thenCompose(Supplier::get)
              .whenComplete((result, failure) -> {
                onEnd(work, result, failure);
                running.remove(work);
              });
    } else if (earlier.isExpired()) {
      onFailure(work, Cause.fault("its last attempt does not end"));
    }
  }

  /** Records how the future of an attempt has completed. */
  public void onEnd(String work, @Nullable Object result, @Nullable Throwable failure) {
    if (failure != null) {
      onFailure(work, failure);
    } else if (result instanceof Outcome.Refused<?> refused) {
      onFailure(work, Cause.waiting(refused.refusal().code() + ": " + refused.refusal().message()));
    } else {
      clear(work);
    }
  }

  /** Records an unexpected exception, and logs it unless the last attempt had the same. */
  public void onFailure(String work, Throwable failure) {
    Cause cause = Cause.of(failure);
    if (find(work).filter(streak -> streak.cause().equals(cause)).isEmpty()) {
      LOG.warn("{} failed, and is tried again", work, failure);
    }
    onFailure(work, cause);
  }

  /** Records a failed attempt. The attempts of one piece of work must not overlap. */
  public void onFailure(String work, Cause cause) {
    long now = ticker.nanos();
    Optional<Streak> before = find(work);
    Streak after =
        before
            .map(streak -> streak.plus(cause, now))
            .orElseGet(() -> new Streak(cause, 1, now, now, REPETITION_MAX.toNanos()));
    streaks.put(work, after);
    if (after.isStall() && before.filter(Streak::isStall).isEmpty()) {
      LOG.warn("{} does not advance ({}); {}", work, cause.text(), cause.next());
    }
  }

  /** Forgets the failures of work that has advanced or ended. */
  public void clear(String work) {
    streaks.remove(work);
  }

  /** The present stalls: failures first, then the oldest. */
  public List<Stall> list() {
    long now = ticker.nanos();
    streaks.values().removeIf(streak -> streak.hasLapsed(now));
    return Stream.concat(
            streaks.entrySet().stream()
                .filter(each -> each.getValue().isStall())
                .map(each -> describe(each.getKey(), each.getValue(), now)),
            sources.stream().flatMap(source -> source.get().stream()))
        .sorted(Comparator.comparing(Stall::isFailure).thenComparing(Stall::lasted).reversed())
        .limit(LISTED_MAX)
        .toList();
  }

  private Optional<Streak> find(String work) {
    return Optional.ofNullable(streaks.get(work))
        .filter(streak -> !streak.hasLapsed(ticker.nanos()));
  }

  private Stall describe(String work, Streak streak, long now) {
    Cause cause = streak.cause();
    return new Stall(
        server + ": " + work,
        "%s does not advance on %s (%s)".formatted(work, server, cause.text()),
        Duration.ofNanos(now - streak.firstNanos()),
        cause.next(),
        cause.isFailure());
  }
}
