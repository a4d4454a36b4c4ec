package dev.isochrone.cli.bench;

import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code isochrone bench --quick}: a fixed benchmark of a minute, compared with a baseline. */
final class QuickBench {
  static final List<BenchPlan> PLANS =
      List.of(
          plan(Workload.PUT, List.of(256, 64, 1), /* warmSeconds= */ 15),
          plan(Workload.GET, List.of(64), /* warmSeconds= */ 4),
          plan(Workload.SCAN, List.of(2), /* warmSeconds= */ 2));
  private static final BenchRunner.RequestOptions REQUESTS =
      new BenchRunner.RequestOptions(20_000, 100, Consistency.STRONG, 1_000);
  private static final int OUTSTANDING_MAX = 256;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private QuickBench() {}

  private static BenchPlan plan(Workload workload, List<Integer> outstanding, int warmSeconds) {
    return new BenchPlan(
        List.of(workload),
        outstanding,
        Duration.ofSeconds(warmSeconds),
        Duration.ofSeconds(4),
        /* repeat= */ 1,
        RequestRate.AT_ONCE);
  }

  static List<WorkloadResult> run(ClientConfig cluster)
      throws RefusedException, InterruptedException {
    List<WorkloadResult> results = new ArrayList<>();
    try (IsochroneClient client =
            IsochroneClient.connect(cluster.withTimeout(TIMEOUT).withMaxInFlight(OUTSTANDING_MAX));
        BenchRunner runner =
            BenchRunner.of(client, BenchTable.NAME, REQUESTS, TIMEOUT, OUTSTANDING_MAX)) {
      runner.preload();
      for (BenchPlan plan : PLANS) {
        results.addAll(runner.run(plan, /* transfers= */ Optional.empty()));
      }
    }
    return results;
  }

  static CommandOutput toOutput(List<WorkloadResult> results, Baseline baseline) {
    TableColumns<WorkloadResult> columns =
        new TableColumns<WorkloadResult>()
            .add("OPERATION", "operation", WorkloadResult::workload)
            .add("W", "outstanding", WorkloadResult::outstanding)
            .add("RATE/s", "rate", result -> result.median().rate(), BenchReport::formatWhole)
            .add(
                "BASELINE",
                "baseline_rate",
                baseline::rateOf,
                rate -> rate.map(BenchReport::formatWhole).orElse("-"))
            .add(
                "RATIO",
                "ratio",
                baseline::ratioOf,
                ratio -> ratio.map(QuickBench::formatRatio).orElse("-"))
            .add("REFUSED", "refused", WorkloadResult::refused, BenchReport::refused);
    return new CommandOutput().table("figures", columns, results);
  }

  private static String formatRatio(double ratio) {
    return String.format(Locale.ROOT, "%.2f", ratio);
  }
}
