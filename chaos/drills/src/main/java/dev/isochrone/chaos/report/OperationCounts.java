package dev.isochrone.chaos.report;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.result.LagSample;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The operations that ended in each interval of a run. An operation without an outcome is counted
 * when it was invoked.
 *
 * @param answered answered operations per second; {@code refused} and {@code unknown} likewise
 * @param p99Millis the 99th percentile of the latency of answered operations
 * @param answeredByRegion answered operations per second, by the clients' region
 * @param lagMillis the greatest lag of each interval, by link, such as {@code eu-west → us-east}
 */
public record OperationCounts(
    TimeSeries answered,
    TimeSeries refused,
    TimeSeries unknown,
    TimeSeries p99Millis,
    SortedMap<String, TimeSeries> answeredByRegion,
    SortedMap<String, TimeSeries> lagMillis) {
  /** How long a lag sample remains valid if no newer one follows. */
  private static final long LAG_VALID_NANOS = 5_000_000_000L;

  public OperationCounts {
    answeredByRegion = Collections.unmodifiableSortedMap(new TreeMap<>(answeredByRegion));
    lagMillis = Collections.unmodifiableSortedMap(new TreeMap<>(lagMillis));
  }

  /** Computes all values in one pass over the history. */
  public static OperationCounts of(Intervals intervals, History history, List<LagSample> lags) {
    Tally tally = new Tally(intervals);
    history.operations().forEach(tally::count);
    SortedMap<String, List<LagSample>> byLink =
        lags.stream()
            .sorted(Comparator.comparingLong(LagSample::atNanos))
            .collect(
                Collectors.groupingBy(
                    lag -> lag.from() + " → " + lag.to(), TreeMap::new, Collectors.toList()));
    SortedMap<String, TimeSeries> lagMillis = new TreeMap<>();
    byLink.forEach((link, samples) -> lagMillis.put(link, lag(intervals, samples)));
    return tally.toCounts(lagMillis);
  }

  /**
   * Returns the greatest lag of one link in each interval. A sample counts until the next one, but
   * for at most {@code LAG_VALID_NANOS}. An interval without a sample has {@code NaN}.
   *
   * @param samples in time order
   */
  private static TimeSeries lag(Intervals intervals, List<LagSample> samples) {
    long[] lagMillisMax = new long[intervals.count()];
    Arrays.fill(lagMillisMax, -1);
    for (int i = 0; i < samples.size(); i++) {
      LagSample sample = samples.get(i);
      long until = sample.atNanos() + LAG_VALID_NANOS;
      if (i + 1 < samples.size()) {
        until = Math.min(until, samples.get(i + 1).atNanos());
      }
      int last = Math.min(intervals.indexOf(until), intervals.count() - 1);
      for (int at = Math.max(0, intervals.indexOf(sample.atNanos())); at <= last; at++) {
        lagMillisMax[at] = Math.max(lagMillisMax[at], sample.lagMillis());
      }
    }
    return TimeSeries.of(
        intervals.count(), at -> lagMillisMax[at] < 0 ? Double.NaN : lagMillisMax[at]);
  }

  private static final class Tally {
    private final Intervals intervals;
    private final long[] answered;
    private final long[] refused;
    private final long[] unknown;
    private final List<Histogram> micros;
    private final SortedMap<String, long[]> answeredByRegion = new TreeMap<>();

    Tally(Intervals intervals) {
      this.intervals = intervals;
      this.answered = new long[intervals.count()];
      this.refused = new long[intervals.count()];
      this.unknown = new long[intervals.count()];
      this.micros = Stream.generate(() -> new Histogram(2)).limit(intervals.count()).toList();
    }

    void count(Operation operation) {
      long endNanos = operation.endedNanos().orElse(operation.invokedNanos());
      int interval = intervals.indexOf(endNanos);
      if (!intervals.has(interval)) {
        return;
      }
      // The region gets its series even if none of its operations is answered, because that is the
      // most interesting case.
      long[] ofRegion =
          answeredByRegion.computeIfAbsent(
              operation.client().region(), _ -> new long[intervals.count()]);
      if (operation.isAnswered()) {
        answered[interval]++;
        ofRegion[interval]++;
        micros.get(interval).recordValue((endNanos - operation.invokedNanos()) / 1_000);
      } else if (operation.isRefused()) {
        refused[interval]++;
      } else {
        unknown[interval]++;
      }
    }

    OperationCounts toCounts(SortedMap<String, TimeSeries> lagMillis) {
      SortedMap<String, TimeSeries> byRegion = new TreeMap<>();
      answeredByRegion.forEach((region, counts) -> byRegion.put(region, perSecond(counts)));
      return new OperationCounts(
          perSecond(answered),
          perSecond(refused),
          perSecond(unknown),
          TimeSeries.of(intervals.count(), at -> p99Millis(micros.get(at))),
          byRegion,
          lagMillis);
    }

    private TimeSeries perSecond(long[] counts) {
      return TimeSeries.of(counts.length, at -> counts[at] * 1e9 / intervals.intervalNanos());
    }

    private static double p99Millis(Histogram micros) {
      return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(99) / 1e3;
    }
  }
}
