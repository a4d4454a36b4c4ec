package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.importer.PutWindow;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Measures how long after its acknowledgement a write becomes readable in another region, for
 * {@code bench --lag-to}. It repeats eventual reads in that region until one shows the write. So a
 * measured lag is too long by up to one pause between reads. Thread-safe.
 */
final class LagProbe {
  private static final long PAUSE_MILLIS_MIN = 5;

  /**
   * A pause between reads is the lag so far divided by this number, so that reads don't swamp a
   * region that is behind.
   */
  private static final int PAUSES_PER_LAG = 20;

  private static final int DIGITS = 3;

  /**
   * The lags of one run.
   *
   * @param unseen the number of writes that did not show in time; {@code millis} has them with the
   *     time after which the probe gave up
   */
  record Lags(Histogram millis, long unseen) {}

  private record Sample(long millis, boolean isSeen) {}

  private final Function<KeyForm, CompletableFuture<ReadAnswer>> reads;
  private final Region region;
  private final Ticker ticker;
  private final Duration lagMax;
  private final Queue<CompletableFuture<Sample>> samples = new ConcurrentLinkedQueue<>();
  private final Recorder staleness = new Recorder(DIGITS);

  /**
   * Creates a probe.
   *
   * @param reads sends an eventual read to the region; answers of other regions don't count
   * @param lagMax a write is given up after this time
   */
  LagProbe(
      Function<KeyForm, CompletableFuture<ReadAnswer>> reads,
      Region region,
      Ticker ticker,
      Duration lagMax) {
    this.reads = reads;
    this.region = region;
    this.ticker = ticker;
    this.lagMax = lagMax;
  }

  /** Fails unless the region answers a read of this row itself within {@code lagMax}. Blocks. */
  void checkHasCopy(KeyForm key) throws InputException, RefusedException {
    PutWindow.rethrow(reads.apply(key).handle((answer, failure) -> failure).join());
    if (!await(key, header -> true).join().isSeen()) {
      throw new InputException(
          "--lag-to "
              + region
              + ": this region has no copy of the table, or is down; see 'isochrone status'");
    }
  }

  /** Starts to look for a write that was acknowledged just now. Never blocks. */
  void follow(KeyForm key, Version written) {
    samples.add(
        await(
            key,
            header -> header.version().filter(read -> read.compareTo(written) >= 0).isPresent()));
  }

  /** Waits for all writes that were followed since the last call. */
  Lags awaitLags() {
    Histogram millis = new Histogram(DIGITS);
    long unseen = 0;
    while (!samples.isEmpty()) {
      Sample sample = samples.remove().join();
      millis.recordValue(sample.millis());
      unseen += sample.isSeen() ? 0 : 1;
    }
    return new Lags(millis, unseen);
  }

  /** Reads a row and notes the staleness that the region states. */
  CompletableFuture<?> sampleStaleness(KeyForm key) {
    return read(key)
        .thenAccept(header ->
            header
                .flatMap(AnswerHeader::staleness)
                .map(Duration::toMillis)
                .ifPresent(staleness::recordValue));
  }

  /** The staleness in milliseconds that was noted since the last call. */
  Histogram staleness() {
    return staleness.getIntervalHistogram();
  }

  private CompletableFuture<Sample> await(KeyForm key, Predicate<AnswerHeader> condition) {
    return poll(key, condition, ticker.nanos(), /* pauseMillis= */ 0);
  }

  private CompletableFuture<Sample> poll(
      KeyForm key, Predicate<AnswerHeader> condition, long sinceNanos, long pauseMillis) {
    return new CompletableFuture<KeyForm>()
        .completeOnTimeout(key, pauseMillis, TimeUnit.MILLISECONDS)
        .thenCompose(this::read)
        .thenCompose(header -> {
          long millis = TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - sinceNanos);
          boolean isSeen = header.filter(condition).isPresent();
          return isSeen || millis >= lagMax.toMillis()
              ? CompletableFuture.completedFuture(new Sample(millis, isSeen))
              : poll(
                  key, condition, sinceNanos, Math.max(PAUSE_MILLIS_MIN, millis / PAUSES_PER_LAG));
        });
  }

  /** The header of the region's own answer; empty if it gave none. */
  private CompletableFuture<Optional<AnswerHeader>> read(KeyForm key) {
    return reads
        .apply(key)
        .handle((answer, failure) ->
            Optional.ofNullable(answer)
                .map(ReadAnswer::header)
                .filter(header -> header.served().region().equals(region)));
  }
}
