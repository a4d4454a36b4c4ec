package dev.isochrone.zone.read;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads of history, which block on the disk. Thread-safe; never blocks. No future that it
 * returns completes exceptionally.
 *
 * @param executor may reject tasks
 */
public record HistoryThreads(Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryThreads.class);
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  public static final Refusal BUSY =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "too many reads of the past wait on this node, or it is stopping; retry later",
          RETRY_AFTER);

  static final Refusal UNREADABLE =
      Refusal.later(
          RefusalCode.NOT_READY, "this replica can't read its history; ask another", RETRY_AFTER);

  /** A read that may block. */
  public interface Read<T> {
    T run() throws FormatException, RefusedException;
  }

  public <T> CompletableFuture<Outcome<T>> run(Read<T> read) {
    try {
      return CompletableFuture.supplyAsync(() -> outcomeOf(read), executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(Outcome.refused(BUSY));
    }
  }

  private static <T> Outcome<T> outcomeOf(Read<T> read) {
    try {
      return Outcome.done(read.run());
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (FormatException e) {
      return Outcome.refused(LocalRowReader.CORRUPT);
    } catch (RuntimeException e) {
      LOG.warn("a read of the past failed", e);
      return Outcome.refused(UNREADABLE);
    }
  }
}
