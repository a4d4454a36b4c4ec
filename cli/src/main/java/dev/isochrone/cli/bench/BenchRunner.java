package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.Terminal;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.importer.PutWindow;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import me.tongfei.progressbar.ProgressBar;

/** Runs a benchmark plan on one thread and shows its progress. */
final class BenchRunner implements AutoCloseable {
  static final int PRELOAD_OUTSTANDING = 1_024;

  /** The same seed in all benchmarks, so that they send the same requests. */
  private static final long SEED = 7;

  /**
   * How many puts per second are followed to the other region. More would make the reads a load of
   * their own.
   */
  private static final int LAG_SAMPLES_PER_SECOND = 50;

  private final BenchRows rows;
  private final RequestFactory requests;
  private final ClosedLoop loop;
  private final ScanWorkload scans;

  private BenchRunner(
      BenchRows rows, RequestFactory requests, ClosedLoop loop, ScanWorkload scans) {
    this.rows = rows;
    this.requests = requests;
    this.loop = loop;
    this.scans = scans;
  }

  /**
   * Creates a runner for one table; the caller closes it.
   *
   * @param answerMax the client's timeout of each request
   * @param outstandingMax maximum number of requests in flight
   */
  static BenchRunner of(
      IsochroneClient client,
      String table,
      RequestOptions requestOptions,
      Duration answerMax,
      int outstandingMax)
      throws RefusedException {
    Table measured = client.table(table);
    Optional<Table> counters =
        client.directory().table(BenchTable.counters().name()).isPresent()
            ? Optional.of(client.table(BenchTable.COUNTERS))
            : Optional.empty();
    RandomGenerator random = newRandom();
    BenchRows rows = new BenchRows(requestOptions.keys(), requestOptions.valueBytes(), random);
    ScanWorkload scans =
        ScanWorkload.start(measured, client.directory(), requestOptions.scanRows(), outstandingMax);
    return new BenchRunner(
        rows,
        new RequestFactory(measured, counters, rows, requestOptions.consistency(), random, scans),
        new ClosedLoop(
            Ticker.system(), random, rows.count(), answerMax.plus(Duration.ofSeconds(5))),
        scans);
  }

  static RandomGenerator newRandom() {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
  }

  /**
   * Consistency of reads, size of rows and number of rows per scan.
   *
   * @param consistency consistency of gets
   * @param scanRows maximum number of rows per scan
   */
  record RequestOptions(int keys, int valueBytes, Consistency consistency, int scanRows) {
    RequestOptions {
      if (keys < 1 || valueBytes < 0) {
        throw new IllegalArgumentException(keys + " keys, values of " + valueBytes + " bytes");
      }
      if (scanRows < 1) {
        throw new IllegalArgumentException("scans of " + scanRows + " rows");
      }
    }
  }

  /**
   * Writes every row once.
   *
   * @throws RefusedException a put was refused
   */
  void preload() throws InterruptedException, RefusedException {
    try (ProgressBar bar = Terminal.progressBar("preload", rows.count()).build()) {
      PutWindow.putAll(
          rows.count(),
          PRELOAD_OUTSTANDING,
          row -> {
            bar.step();
            return requests.put(row);
          });
    }
  }

  /**
   * Measures every workload of the plan at every concurrency level. A warm-up precedes each
   * workload, and a short run that lets the queues settle precedes each level. Neither counts.
   *
   * @param started the workloads that have their own tables and threads, which the caller has
   *     started
   */
  List<WorkloadResult> run(BenchPlan plan, RequestFactory.Started started)
      throws InterruptedException {
    List<WorkloadResult> results = new ArrayList<>();
    try (ProgressBar bar = Terminal.progressBar("measure", plan.seconds()).build()) {
      for (Workload workload : plan.workloads()) {
        RequestFactory.Sending sending = requests.of(workload, started);
        run(
            bar,
            workload + " warm-up",
            sending,
            new ClosedLoop.Run(plan.maxConcurrency(), plan.warmUp(), RequestRate.AT_ONCE));
        for (int outstanding : plan.outstanding()) {
          String name = workload + " w=" + outstanding;
          run(bar, name, sending, new ClosedLoop.Run(outstanding, BenchPlan.SETTLE, plan.rate()));
          List<RunResult> runs = new ArrayList<>();
          for (int i = 0; i < plan.repeat(); i++) {
            runs.add(
                run(
                    bar,
                    name,
                    sending,
                    new ClosedLoop.Run(outstanding, plan.runDuration(), plan.rate())));
          }
          results.add(new WorkloadResult(workload, outstanding, runs));
        }
      }
    }
    return results;
  }

  /**
   * Measures how long puts at the plan's rate take to reach the copy in another region, and then
   * the staleness of that copy without writes.
   */
  LagReport runLag(BenchPlan plan, LagProbe probe)
      throws InterruptedException, RefusedException, InputException {
    probe.checkHasCopy(rows.key(0));
    int sampleEvery = Math.max(1, plan.rate().perSecond() / LAG_SAMPLES_PER_SECOND);
    AtomicLong sent = new AtomicLong();
    RequestFactory.Sending puts =
        row ->
            sent.getAndIncrement() % sampleEvery == 0
                ? requests
                    .put(row)
                    .thenAccept(answer ->
                        probe.follow(rows.key(row), answer.header().version().orElseThrow()))
                : requests.put(row);
    Duration time = plan.runDuration();
    try (ProgressBar bar =
        Terminal.progressBar(
                "measure", plan.warmUp().plus(time.multipliedBy(plan.repeat() + 1L)).toSeconds())
            .build()) {
      run(
          bar,
          "warm-up",
          puts,
          new ClosedLoop.Run(plan.maxConcurrency(), plan.warmUp(), plan.rate()));
      var _ = probe.awaitLags();
      List<LagReport.Run> runs = new ArrayList<>();
      for (int i = 0; i < plan.repeat(); i++) {
        RunResult written =
            run(bar, "lag", puts, new ClosedLoop.Run(plan.maxConcurrency(), time, plan.rate()));
        runs.add(new LagReport.Run(written, probe.awaitLags()));
      }
      run(
          bar,
          "no writes",
          row -> probe.sampleStaleness(rows.key(row)),
          new ClosedLoop.Run(1, time, new RequestRate(LAG_SAMPLES_PER_SECOND)));
      return new LagReport(runs, probe.staleness());
    }
  }

  /** Measures puts at the plan's rate, while their rows move away and back in each repetition. */
  List<MoveProbe.Run> runMoves(BenchPlan plan, MoveProbe probe)
      throws InterruptedException, RefusedException {
    Duration time = plan.runDuration();
    ClosedLoop.Run each = new ClosedLoop.Run(plan.maxConcurrency(), time, plan.rate());
    List<MoveProbe.Run> runs = new ArrayList<>();
    try (ProgressBar bar =
        Terminal.progressBar(
                "measure", plan.warmUp().plus(time.multipliedBy(2L * plan.repeat())).toSeconds())
            .build()) {
      run(
          bar,
          "warm-up",
          requests::put,
          new ClosedLoop.Run(plan.maxConcurrency(), plan.warmUp(), plan.rate()));
      for (int i = 0; i < plan.repeat(); i++) {
        for (Region to : probe.roundTrip()) {
          CompletableFuture<HomeMove> move = probe.move(to);
          runs.add(new MoveProbe.Run(to, run(bar, "to " + to, requests::put, each)));
          try {
            var _ = move.join();
          } catch (CompletionException e) {
            PutWindow.rethrow(e);
          }
        }
      }
    }
    return runs;
  }

  @Override
  public void close() {
    scans.close();
  }

  private RunResult run(
      ProgressBar bar, String name, RequestFactory.Sending sending, ClosedLoop.Run params)
      throws InterruptedException {
    bar.setExtraMessage(name);
    long before = bar.getCurrent();
    RunResult measured =
        loop.run(
            sending, params, passed -> bar.stepTo(before + TimeUnit.NANOSECONDS.toSeconds(passed)));
    bar.stepTo(before + params.time().toSeconds());
    return measured;
  }
}
