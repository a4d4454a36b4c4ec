package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.EndpointOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.placement.ring.LayoutPlanner;
import dev.isochrone.server.config.DurationText;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** {@code isochrone bench}. */
@Command(
    name = "bench",
    description = {
      "Measures the throughput and latency of a cluster.",
      "One process keeps a fixed number of requests in flight, on keys drawn uniformly.",
      "Each workload starts with a warm-up, because a JVM needs about a minute until its"
          + " code is compiled."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone bench --quick",
      "  isochrone bench --local-processes --workload put,get --concurrency 1,64,256",
      "  isochrone bench --local-processes --workload put,transfer --concurrency 64",
      "  isochrone bench --rate 5000 --lag-to us-east",
      "  isochrone bench --endpoints 127.0.0.1:7400 --workload conditional-put --warm 10s -o json"
    })
public final class BenchCommand extends PrintingCommand {
  private static final Set<String> QUICK_OPTIONS =
      Set.of(
          "--quick",
          "--baseline",
          "--local-processes",
          "--dir",
          "--node-jvm",
          "--encrypt",
          "--output");

  @Mixin private EndpointOptions endpoints = new EndpointOptions();

  @Option(
      names = "--local-processes",
      description =
          "Start one region of three nodes and a controller on this machine, measure it and stop it.")
  private boolean localProcesses;

  @Option(
      names = "--quick",
      description =
          "Run a fixed benchmark of two minutes on local processes, and show its rates as multiples of"
              + " a baseline.")
  private boolean quick;

  @Option(
      names = "--baseline",
      paramLabel = "FILE",
      description =
          "With --quick: the JSON output of an earlier run (default: that of the developers'"
              + " machine with 2 cores).")
  private Optional<Path> baseline = Optional.empty();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "With --local-processes: directory for the data and logs of the servers (default: a"
              + " temporary directory, which is removed).")
  private Optional<Path> dir = Optional.empty();

  @Option(
      names = "--node-jvm",
      paramLabel = "OPTION",
      description =
          "With --local-processes: an additional JVM option for each node; {node} is replaced"
              + " by the node's name. Can be repeated.")
  private List<String> nodeJvm = List.of();

  @Option(
      names = "--encrypt",
      description = "With --local-processes or --quick: encrypt the nodes' disks.")
  private boolean encrypt;

  @Option(
      names = "--history",
      description = "With --local-processes: the table keeps a day of history, as new tables do.")
  private boolean history;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "With --local-processes: number of partitions; each node has a replica of all (default:"
              + " ${DEFAULT-VALUE}).")
  private int partitions;

  @Option(
      names = "--table",
      paramLabel = "TABLE",
      defaultValue = BenchTable.NAME,
      description =
          "The table to measure, whose key is one string; its rows are overwritten (default:"
              + " ${DEFAULT-VALUE}).")
  private String table = BenchTable.NAME;

  @Option(
      names = {"-w", "--concurrency", "--outstanding"},
      paramLabel = "W",
      split = ",",
      defaultValue = "1,64,256",
      description =
          "Requests in flight; several values are measured one after another (default:"
              + " ${DEFAULT-VALUE}).")
  private List<Integer> outstanding = List.of();

  @Option(
      names = "--workload",
      paramLabel = "put|get|mix|conditional-put|patch|scan|transfer|sql-select|sql-update",
      split = ",",
      defaultValue = "put",
      description = {
        "The workloads, measured one after another (default: ${DEFAULT-VALUE}).",
        "patch adds to the counter n of the table bench_counters(id); compare it with puts to --table bench_lww.",
        "scan reads the rows after a random row, in the table's order, with eventual"
            + " consistency. A node runs at most 64 scans at a time; more of them wait.",
        "transfer moves money between two accounts in a transaction, in the table "
            + BenchTable.ACCOUNTS
            + ", which it creates. Exit code 1: their total has changed.",
        "sql-select and sql-update read and change one of 10,000 rows by its key, in the table "
            + BenchTable.SQL
            + ", which they create. Each request in flight has a connection."
      })
  private List<Workload> workloads = List.of();

  @Mixin private TransferOptions transferOptions = new TransferOptions();

  @Option(
      names = "--consistency",
      paramLabel = "strong|leased|eventual",
      defaultValue = "strong",
      description = "Consistency of gets; scans are always eventual (default: ${DEFAULT-VALUE}).")
  private Consistency consistency = Consistency.STRONG;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description =
          "Number of rows, which are all written before the measurement (default:"
              + " ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of each row in random bytes (default: ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--scan-rows",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum number of rows per scan (default: ${DEFAULT-VALUE}).")
  private int scanRows;

  @Option(
      names = "--warm",
      paramLabel = "TIME",
      defaultValue = "45s",
      converter = Time.class,
      description =
          "Warm-up time of each workload, at its highest concurrency (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration warm = Duration.ZERO;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description = "Duration of each repetition (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--repeat",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Number of repetitions. The output shows the median with the lowest and highest rate"
              + " (default: ${DEFAULT-VALUE}).")
  private int repeat;

  @Option(
      names = "--each",
      description = "Show each repetition, in the order of time, instead of their median.")
  private boolean showEach;

  @Option(
      names = "--no-preload",
      description =
          "Do not write the rows before the measurement: they exist, or the first puts count too.")
  private boolean skipPreload;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Send requests at a fixed rate per second and measure each from the time at which it"
              + " was due. The warm-up ignores the rate (default: as fast as the requests in flight"
              + " allow).")
  private int rate;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = Time.class,
      description = "Timeout of each request (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--lag-to",
      paramLabel = "REGION",
      description =
          "Measure how long after their acknowledgement this region can read puts that are sent at"
              + " --rate, also in the warm-up; then the staleness that it states without writes.")
  private Optional<String> lagTo = Optional.empty();

  @Option(
      names = "--move-to",
      paramLabel = "REGION",
      description =
          "Measure how long puts that are sent at --rate pause when their rows move. Each repetition"
              + " moves the rows of the pinned table to this region and back.")
  private Optional<String> moveTo = Optional.empty();

  /** Parses durations such as {@code 500ms} or {@code 2s}. */
  static final class Time implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return DurationText.parse(text);
    }
  }

  @Override
  protected ExitCode run() throws Exception {
    if (quick) {
      return measureQuickly();
    } else if (baseline.isPresent()) {
      throw new InputException("--baseline is for --quick; add that option");
    } else if (encrypt && !localProcesses) {
      throw new InputException("--encrypt is for --local-processes; add that option");
    } else if (history && !localProcesses) {
      throw new InputException("--history is for --local-processes; add that option");
    }
    if (partitions < 1 || partitions > LayoutPlanner.PARTITIONS_MAX) {
      throw new InputException(
          "--partitions must be from 1 to " + LayoutPlanner.PARTITIONS_MAX + ", not " + partitions);
    }
    transferOptions.check();
    BenchPlan plan;
    BenchRunner.RequestOptions requestOptions;
    try {
      plan =
          new BenchPlan(
              workloads,
              outstanding,
              warm,
              Duration.ofSeconds(seconds),
              repeat,
              new RequestRate(rate));
      requestOptions = new BenchRunner.RequestOptions(keys, valueBytes, consistency, scanRows);
    } catch (IllegalArgumentException e) {
      throw new InputException(String.valueOf(e.getMessage()));
    }
    if (lagTo.isPresent() && moveTo.isPresent()) {
      throw new InputException("--lag-to and --move-to are separate measurements; choose one");
    } else if (lagTo.or(() -> moveTo).isPresent()
        && (rate == 0 || !workloads.equals(List.of(Workload.PUT)))) {
      throw new InputException(
          (lagTo.isPresent() ? "--lag-to" : "--move-to")
              + " measures puts at a fixed rate: set --rate, and omit --workload");
    }
    if (localProcesses) {
      TableAttributes ofTable = history ? TableAttributes.DEFAULT : TableAttributes.NONE;
      try (BenchCluster cluster = BenchCluster.start(dir, partitions, ofTable, nodeJvm, encrypt)) {
        return measure(plan, requestOptions, cluster.client());
      }
    }
    return measure(plan, requestOptions, endpoints.clientConfig());
  }

  private ExitCode measureQuickly() throws Exception {
    for (OptionSpec given : commandLine().getParseResult().matchedOptions()) {
      if (!QUICK_OPTIONS.contains(given.longestName())) {
        throw new InputException("--quick is a fixed benchmark; omit " + given.longestName());
      }
    }
    Baseline earlier = baseline.isPresent() ? Baseline.read(baseline.get()) : Baseline.stored();
    try (BenchCluster cluster =
        BenchCluster.start(dir, /* partitions= */ 1, TableAttributes.NONE, nodeJvm, encrypt)) {
      output.print(QuickBench.toOutput(QuickBench.run(cluster.client()), earlier));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return ExitCode.DONE;
  }

  private ExitCode measure(
      BenchPlan plan, BenchRunner.RequestOptions requestOptions, ClientConfig config)
      throws Exception {
    ClientConfig sized =
        config
            .withTimeout(timeout)
            .withMaxInFlight(Math.max(plan.maxConcurrency(), BenchRunner.PRELOAD_OUTSTANDING));
    if (lagTo.isPresent()) {
      measureLag(plan, requestOptions, sized, lagTo.get());
      return ExitCode.DONE;
    }
    int outstandingMax = plan.maxConcurrency();
    try (IsochroneClient client = EndpointOptions.connect(sized);
        TransferWorkload transfers =
            workloads.contains(Workload.TRANSFER)
                ? TransferWorkload.start(
                    client,
                    transferOptions.accounts(client),
                    transferOptions.transactions(),
                    outstandingMax)
                : null;
        SqlWorkload sql =
            workloads.stream().anyMatch(Workload::isSql)
                ? SqlWorkload.start(client, sized, outstandingMax)
                : null) {
      var started =
          new RequestFactory.Started(Optional.ofNullable(transfers), Optional.ofNullable(sql));
      CommandOutput report = measure(plan, requestOptions, client, started);
      boolean isTotalKept = transfers == null || transfers.report(report);
      output.print(report);
      return isTotalKept ? ExitCode.DONE : ExitCode.NEGATIVE;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private CommandOutput measure(
      BenchPlan plan,
      BenchRunner.RequestOptions requestOptions,
      IsochroneClient client,
      RequestFactory.Started started)
      throws Exception {
    if (workloads.contains(Workload.PATCH)) {
      var _ = client.table(BenchTable.COUNTERS); // Refuses if it is missing.
    }
    boolean usesTable =
        workloads.stream().anyMatch(workload -> workload != Workload.TRANSFER && !workload.isSql());
    String name =
        usesTable ? table : started.sql().isPresent() ? BenchTable.SQL : BenchTable.ACCOUNTS;
    // The last attempt of a transfer can begin just before the timeout, and has two requests.
    Duration answerMax = timeout.multipliedBy(started.transfers().isPresent() ? 3 : 1);
    try (BenchRunner runner =
        BenchRunner.of(client, name, requestOptions, answerMax, plan.maxConcurrency())) {
      if (moveTo.isPresent()) {
        MoveProbe probe = MoveProbe.of(client, table, region(client, "--move-to", moveTo.get()));
        return MoveProbe.toOutput(runner.runMoves(plan, probe));
      }
      err().println(plan);
      if (usesTable && !skipPreload) {
        runner.preload();
      }
      List<WorkloadResult> results = runner.run(plan, started);
      if (showEach) {
        results = results.stream().flatMap(result -> result.eachRun().stream()).toList();
      }
      return BenchReport.toOutput(plan, requestOptions, results);
    }
  }

  private void measureLag(
      BenchPlan plan, BenchRunner.RequestOptions requestOptions, ClientConfig config, String name)
      throws Exception {
    try (IsochroneClient writer = EndpointOptions.connect(config)) {
      Region region = region(writer, "--lag-to", name);
      try (IsochroneClient reader = EndpointOptions.connect(config.withRegion(region));
          BenchRunner runner =
              BenchRunner.of(writer, table, requestOptions, timeout, plan.maxConcurrency())) {
        Table copy = reader.table(table);
        LagProbe probe =
            new LagProbe(
                key -> copy.getAsync(key, Consistency.EVENTUAL), region, Ticker.system(), timeout);
        output.print(runner.runLag(plan, probe).toOutput());
      }
    }
  }

  static Region region(IsochroneClient client, String option, String name) throws InputException {
    Set<Region> regions = client.directory().regions().keySet();
    if (!Region.isName(name) || !regions.contains(new Region(name))) {
      throw new InputException(option + " " + name + ": the cluster's regions are " + regions);
    }
    return new Region(name);
  }
}
