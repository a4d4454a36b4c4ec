package dev.isochrone.region.core;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Requests that wait until this controller has a newer directory than the caller. So nodes learn of
 * a change soon, without asking often. Thread-safe; never blocks.
 */
public final class DirectoryWaits implements AutoCloseable {
  /** The longest time that a request may wait. */
  public static final Duration WAIT_MAX = Duration.ofSeconds(4);

  /** Limits the time of a check, because each answer contains the whole directory. */
  private static final int ANSWERS_MAX = 100;

  private final Supplier<Versions> current;
  private final Ticker ticker;
  private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  /**
   * The versions of the two directories that a controller has: the global one, and that of its own
   * region.
   *
   * @param global 0 if unknown
   * @param region 0 if unknown
   */
  public record Versions(long global, long region) {
    private boolean isKnown() {
      return global > 0;
    }
  }

  private record Wait(
      Predicate<Versions> isAwaited, TimeLimit limit, CompletableFuture<Void> end) {}

  /**
   * Creates an instance without requests. Call {@link #check} after changes, and a few times a
   * second.
   *
   * @param current the versions that this controller has
   */
  public DirectoryWaits(Supplier<Versions> current, Ticker ticker) {
    this.current = current;
    this.ticker = ticker;
  }

  /**
   * Completes when the controller's versions differ from the given ones, or after this time.
   *
   * @param known the caller's versions; a caller without a directory does not wait
   */
  public CompletableFuture<Void> await(Versions known, Duration max) {
    return await(versions -> !known.isKnown() || !known.equals(versions), max);
  }

  /** Completes when the global directory is newer than this version, or after this time. */
  public CompletableFuture<Void> awaitGlobalAfter(long version, Duration max) {
    return await(versions -> versions.global() > version, max);
  }

  private CompletableFuture<Void> await(Predicate<Versions> isAwaited, Duration max) {
    Duration limit = max.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : max;
    if (limit.isZero() || isAwaited.test(current.get())) {
      return CompletableFuture.completedFuture(null);
    }
    Wait wait = new Wait(isAwaited, TimeLimit.in(limit, ticker), new CompletableFuture<>());
    waits.add(wait);
    if (closed || isAwaited.test(current.get())) {
      check(); // It may have been added after the last check.
    }
    return wait.end();
  }

  /**
   * Ends the waits whose version has arrived or whose time is over, but at most {@code ANSWERS_MAX}
   * in one call.
   */
  public void check() {
    if (waits.isEmpty()) {
      return;
    }
    Versions versions = current.get();
    List<Wait> ended =
        waits.stream()
            .filter(wait -> closed || wait.limit().isExpired() || wait.isAwaited().test(versions))
            .limit(ANSWERS_MAX)
            .toList();
    waits.removeAll(ended);
    ended.forEach(wait -> wait.end().complete(null));
  }

  /** Ends all waits, also later ones, so that the server can stop. */
  @Override
  public void close() {
    closed = true;
    while (!waits.isEmpty()) {
      check();
    }
  }
}
