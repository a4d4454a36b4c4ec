package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code isochrone bench --quick}: a fixed benchmark of two minutes, compared with a baseline. */
final class QuickBench {
  /** Transactions and statements in flight; each has a thread. */
  private static final int BLOCKING_OUTSTANDING = 16;

  static final List<BenchPlan> PLANS =
      List.of(
          plan(Workload.PUT, List.of(256, 64, 1), /* warmSeconds= */ 15),
          plan(Workload.GET, List.of(64), /* warmSeconds= */ 4),
          plan(Workload.SCAN, List.of(2), /* warmSeconds= */ 2),
          plan(Workload.TRANSFER, List.of(BLOCKING_OUTSTANDING), /* warmSeconds= */ 15),
          plan(Workload.SQL_SELECT, List.of(BLOCKING_OUTSTANDING), /* warmSeconds= */ 15),
          plan(Workload.SQL_UPDATE, List.of(BLOCKING_OUTSTANDING), /* warmSeconds= */ 15));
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
      throws RefusedException, InterruptedException, InputException {
    List<WorkloadResult> results = new ArrayList<>();
    ClientConfig config = cluster.withTimeout(TIMEOUT).withMaxInFlight(OUTSTANDING_MAX);
    var accounts =
        new TransferWorkload.Accounts(
            10_000, /* hasHot= */ false, BenchTable.HOME, Optional.empty());
    try (IsochroneClient client = IsochroneClient.connect(config);
        BenchRunner runner =
            BenchRunner.of(client, BenchTable.NAME, REQUESTS, TIMEOUT, OUTSTANDING_MAX);
        TransferWorkload transfers =
            TransferWorkload.start(
                client, accounts, Transaction.Options.DEFAULT, BLOCKING_OUTSTANDING);
        SqlWorkload sql = SqlWorkload.start(client, config, BLOCKING_OUTSTANDING)) {
      runner.preload();
      var started = new RequestFactory.Started(Optional.of(transfers), Optional.of(sql));
      for (BenchPlan plan : PLANS) {
        results.addAll(runner.run(plan, started));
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
