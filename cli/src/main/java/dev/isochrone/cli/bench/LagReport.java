package dev.isochrone.cli.bench;

import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import java.util.List;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * The results of {@code bench --lag-to}, which measures how long after its acknowledgement a write
 * becomes readable in another region. The column UNSEEN counts the writes that did not show there
 * in time.
 *
 * @param idleStaleness the staleness that reads stated after the last write, in milliseconds
 */
record LagReport(List<Run> runs, Histogram idleStaleness) {
  /** One repetition. */
  record Run(RunResult puts, LagProbe.Lags lags) {
    Optional<Long> lagAt(double percentile) {
      return valueAt(lags.millis(), percentile);
    }
  }

  private static final TableColumns<Run> COLUMNS =
      new TableColumns<Run>()
          .add("PUTS/s", "rate", run -> run.puts().rate(), BenchReport::formatWhole)
          .add(
              "PUT P99 ms",
              "put_p99_millis",
              run -> run.puts().millisAt(99),
              BenchReport::formatWhole)
          .add("SAMPLES", "samples", run -> run.lags().millis().getTotalCount())
          .add("LAG P50 ms", "p50_millis", run -> run.lagAt(50))
          .add("P99 ms", "p99_millis", run -> run.lagAt(99))
          .add("MAX ms", "max_millis", run -> run.lagAt(100))
          .add("UNSEEN", "unseen", run -> run.lags().unseen())
          .add("REFUSED", "refused", run -> run.puts().refused(), BenchReport::refused);

  CommandOutput toOutput() {
    return new CommandOutput()
        .add("idle staleness p50 ms", "idle_staleness_p50_millis", valueAt(idleStaleness, 50))
        .add("idle staleness max ms", "idle_staleness_max_millis", valueAt(idleStaleness, 100))
        .table("runs", COLUMNS, runs);
  }

  private static Optional<Long> valueAt(Histogram values, double percentile) {
    return values.getTotalCount() == 0
        ? Optional.empty()
        : Optional.of(values.getValueAtPercentile(percentile));
  }
}
