package dev.isochrone.cli.feed;

import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.feed.FeedPage;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/** Counts changes and their delays, in periods of ten seconds. Not thread-safe. */
final class FeedSummary {
  private static final long PERIOD_MILLIS = 10_000;

  private final PhysicalClock clock;
  private final Histogram delays = new Histogram(/* numberOfSignificantValueDigits= */ 3);
  private long beganMillis;

  FeedSummary(PhysicalClock clock) {
    this.clock = clock;
    this.beganMillis = clock.millis();
  }

  /** Adds a page that has just arrived, and describes the period if that has ended. */
  Optional<CommandOutput> add(FeedPage page) {
    long now = clock.millis();
    page.changes().forEach(change -> delays.recordValue(Math.max(0, now - change.time().millis())));
    if (now - beganMillis < PERIOD_MILLIS) {
      return Optional.empty();
    }
    long rate = delays.getTotalCount() * 1_000 / (now - beganMillis);
    long median = delays.getValueAtPercentile(50);
    long p99 = delays.getValueAtPercentile(99);
    delays.reset();
    beganMillis = now;
    return Optional.of(
        new CommandOutput()
            .line("%s changes/s; delay p50 %s ms, p99 %s ms".formatted(rate, median, p99))
            .json("rate", rate)
            .json("p50_millis", median)
            .json("p99_millis", p99));
  }
}
