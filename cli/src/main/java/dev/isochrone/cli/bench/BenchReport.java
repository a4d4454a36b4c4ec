package dev.isochrone.cli.bench;

import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Prints benchmark results. */
final class BenchReport {
  private static final TableColumns<WorkloadResult> COLUMNS =
      new TableColumns<WorkloadResult>()
          .add("OPERATION", "operation", WorkloadResult::workload)
          .add("W", "outstanding", WorkloadResult::outstanding)
          .add("RATE/s", "rate", median(RunResult::rate), BenchReport::formatWhole)
          .add("LOWEST", "rate_lowest", result -> result.slowest().rate(), BenchReport::formatWhole)
          .add(
              "HIGHEST",
              "rate_highest",
              result -> result.fastest().rate(),
              BenchReport::formatWhole)
          .add(
              "ROWS/s",
              "rows_rate",
              BenchReport::rowRate,
              rate -> rate.map(BenchReport::formatWhole).orElse("-"))
          .add("P50 ms", "p50_millis", median(run -> run.millisAt(50)), BenchReport::formatMillis)
          .add("P99 ms", "p99_millis", median(run -> run.millisAt(99)), BenchReport::formatMillis)
          .add(
              "P99.9 ms",
              "p999_millis",
              median(run -> run.millisAt(99.9)),
              BenchReport::formatMillis)
          .add("MAX ms", "max_millis", median(RunResult::maxMillis), BenchReport::formatMillis)
          .add(
              "CPU/OP us",
              "cpu_micros_per_operation",
              median(RunResult::cpuMicrosPerRequest),
              BenchReport::formatWhole)
          .add("REFUSED", "refused", WorkloadResult::refused, BenchReport::refused);

  private BenchReport() {}

  static CommandOutput toOutput(
      BenchPlan plan, BenchRunner.RequestOptions requests, List<WorkloadResult> results) {
    return new CommandOutput()
        .json("warm_seconds", plan.warmUp().toSeconds())
        .json("seconds", plan.runDuration().toSeconds())
        .json("repeat", plan.repeat())
        .json("rate_due", plan.rate().perSecond())
        .json("keys", requests.keys())
        .json("value_bytes", requests.valueBytes())
        .json("scan_rows", requests.scanRows())
        .json("consistency", requests.consistency().name().toLowerCase(Locale.ROOT))
        .table("figures", COLUMNS, results);
  }

  private static Function<WorkloadResult, Double> median(ToDoubleFunction<RunResult> field) {
    return result -> field.applyAsDouble(result.median());
  }

  private static Optional<Double> rowRate(WorkloadResult result) {
    return result.workload() == Workload.SCAN
        ? Optional.of(result.median().rowRate())
        : Optional.empty();
  }

  static String refused(SortedMap<RefusalCode, Long> counts) {
    return OutputValue.text(
        counts.entrySet().stream().map(entry -> entry.getKey() + " " + entry.getValue()).toList());
  }

  static String formatWhole(double number) {
    return String.format(Locale.ROOT, "%.0f", number);
  }

  private static String formatMillis(double number) {
    return String.format(Locale.ROOT, "%.2f", number);
  }
}
