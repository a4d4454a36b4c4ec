package dev.isochrone.chaos.operator;

import static dev.isochrone.chaos.result.CheckResult.CLUSTER;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.operator.Recovery.Broken;
import dev.isochrone.chaos.operator.plan.Round;
import dev.isochrone.chaos.operator.plan.Shape;
import dev.isochrone.chaos.operator.plan.Story;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.recording.RecorderLimits;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.Phase;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.result.TransactionFigures;
import dev.isochrone.chaos.run.ClusterObserver;
import dev.isochrone.chaos.run.ConvergenceWait;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.run.WaitTimeChecker;
import dev.isochrone.chaos.run.WorkloadGroup;
import dev.isochrone.chaos.workload.DrillWorkload;
import dev.isochrone.chaos.workload.DrillWorkloads;
import dev.isochrone.chaos.workload.OperatedRows;
import dev.isochrone.chaos.workload.WorkloadParams;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * One round of the random operator, a test that runs administrative commands under faults while
 * clients work. A round has several <b>stories</b> that run at once, each a list of faults and
 * commands. {@code Broken} ends the round if the cluster fails the test, for example by not
 * recovering. The caller's thread runs the round:
 *
 * <table>
 * <caption>The phases</caption>
 * <tr><td>CALIBRATION<td>new tables; every hot row is written, and reaches all regions
 * <tr><td>FAULTS<td>clients and stories run, and {@code status} is watched
 * <tr><td>HEALING<td>the operator follows {@code status} until everything serves
 * <tr><td>SETTLING<td>clients stop, and regions converge; then the checks run
 * </table>
 */
final class RoundRun {
  /** Short, so that a worker soon turns to rows that are served. */
  private static final Duration REQUEST_MAX = Duration.ofSeconds(4);

  private static final Duration SETTLING_MAX = Duration.ofMinutes(2);

  private final OperatorSoak.Params params;
  private final Servers servers;
  private final Directory directory;
  private final Shape shape;
  private final Round round;
  private final Recorder recorder;
  private final long startNanos;
  private final List<String> journal = new CopyOnWriteArrayList<>();
  private final List<Phase> phases = new ArrayList<>();
  private final List<CheckResult> results = new ArrayList<>();

  /** The work of a phase. */
  private interface Work {
    void run() throws IOException, InterruptedException, RefusedException, Broken;
  }

  /**
   * @param directory from before the round, like the shape
   */
  RoundRun(
      OperatorSoak.Params params, Servers servers, Directory directory, Shape shape, Round round) {
    this.params = params;
    this.servers = servers;
    this.directory = directory;
    this.shape = shape;
    this.round = round;
    this.recorder = new Recorder(params.ticker(), RecorderLimits.DEFAULT);
    this.startNanos = params.ticker().nanos();
  }

  OperatorSoak.Played run() throws IOException, InterruptedException, RefusedException {
    note("seed " + round.seed() + ": " + round.stories().keySet());
    WorkloadParams clients = clients(directory, REQUEST_MAX);
    OperatedRows rows = new OperatedRows(clients, Recovery.nodes(directory));
    List<DrillWorkload> all = new ArrayList<>(List.of(rows.toWorkload()));
    for (String name : otherWorkloads()) {
      all.add(DrillWorkloads.create(name, clients).orElseThrow());
    }
    try (WorkloadGroup workloads = new WorkloadGroup(all)) {
      workloads.prepare();
      boolean hasSettled = play(workloads, rows);
      // Without a settled cluster, only the first workload, `rows`, is checked.
      (hasSettled ? workloads.check() : all.get(0).check()).forEach(this::addResult);
    }
    Provenance provenance = new Provenance("operator", round.seed(), params.build());
    History history = recorder.history(provenance);
    long waitNanos =
        new WaitTimeChecker(history, startNanos)
            .longestWaitNanosOfAll(all.stream().map(DrillWorkload::name).toList());
    RunRecord record =
        new RunRecord(
            provenance,
            "Stories of the random operator: " + round.stories().keySet() + ".",
            phases,
            /* lags= */ List.of(),
            results,
            TransactionFigures.addTo(results.get(0).verdict().figures(), results)
                .with("unavail_ms", TimeUnit.NANOSECONDS.toMillis(waitNanos)));
    return new OperatorSoak.Played(
        round, new DrillRun.DrillResult(record, history, List.of()), journal);
  }

  /**
   * Returns the workloads that run beside {@code rows}: those whose checks hold under the stories
   * of this round.
   */
  private List<String> otherWorkloads() {
    List<String> names = new ArrayList<>();
    if (!round.main().endsRegion()) { // Their checkers need every region and all its writes.
      names.addAll(List.of("documents", "counters"));
    }
    if (round.stories().keySet().stream().allMatch(Story::keepsWrites)) {
      names.addAll(List.of("bank", "lists", "loads", "sql-bank", "sql-items"));
    }
    if (round.stories().keySet().stream().allMatch(Story::keepsTransactionsWhole)) {
      names.add("sql-tenants");
    }
    return names.stream().filter(params.deployment()::takes).toList();
  }

  /** Returns whether the cluster has recovered and converged. */
  private boolean play(WorkloadGroup workloads, OperatedRows rows)
      throws IOException, InterruptedException, RefusedException {
    Findings findings = new Findings();
    Operator operator = new Operator(params, servers, directory, recorder, this::note);
    Optional<WorkloadParams> settled = Optional.empty();
    try (operator) {
      disturb(
          operator, new Recovery(params, shape, servers, operator, rows, this::note), workloads);
      inPhase(Phase.Kind.SETTLING, this::awaitConvergence);
      if (!params.stopSignal().isRequested()) {
        settled = Optional.of(clients(servers.directory(), SETTLING_MAX));
      }
    } catch (Broken e) {
      findings.add(e.finding());
    }
    operator.report(findings);
    Verdict verdict =
        settled.isPresent()
            ? findings.verdict()
            : findings.failedOrInconclusive("the run was ended early");
    addResult(new CheckResult(CLUSTER, "recovers by the steps that status names", verdict));
    rows.onEnd(operator.takeovers(), settled);
    return settled.isPresent();
  }

  private void disturb(Operator operator, Recovery recovery, WorkloadGroup workloads)
      throws IOException, InterruptedException, RefusedException, Broken {
    inPhase(
        Phase.Kind.CALIBRATION,
        () -> {
          recovery.recover();
          awaitConvergence();
        });
    try {
      workloads.start();
      inPhase(
          Phase.Kind.FAULTS,
          () -> {
            round.stories().forEach(operator::begin);
            recovery.watchStories();
          });
      inPhase(Phase.Kind.HEALING, recovery::recover);
    } finally {
      workloads.stop();
    }
  }

  private void awaitConvergence() throws InterruptedException, RefusedException, Broken {
    try (ClusterObserver observer = new ClusterObserver(servers::nodes, servers::clientConfig)) {
      Optional<String> missing =
          new ConvergenceWait(observer, params.ticker(), params.stopSignal()).await(SETTLING_MAX);
      if (missing.isPresent() && !params.stopSignal().isRequested()) {
        throw new Broken(Violation.UNAVAILABLE, "the regions don't converge: " + missing.get());
      }
    }
  }

  private void inPhase(Phase.Kind kind, Work work)
      throws IOException, InterruptedException, RefusedException, Broken {
    if (params.stopSignal().isRequested()) {
      return;
    }
    note(kind.name().toLowerCase(Locale.ROOT));
    long fromNanos = params.ticker().nanos();
    try {
      work.run();
    } finally {
      phases.add(new Phase(kind, fromNanos, params.ticker().nanos()));
    }
  }

  private WorkloadParams clients(Directory known, Duration timeout) {
    List<Region> regions =
        servers.shape(known).stream().map(region -> new Region(region.name())).toList();
    return new WorkloadParams(
        servers.clientConfig().withTimeout(timeout),
        regions,
        recorder,
        round.seed(),
        /* keepsTables= */ false);
  }

  private void addResult(CheckResult result) {
    results.add(result);
    params.events().onCheckResult(result);
  }

  private void note(String line) {
    long seconds = Duration.ofNanos(params.ticker().nanos() - startNanos).toSeconds();
    journal.add(String.format(Locale.ROOT, "%4d s  %s", seconds, line));
    params.events().onNote(line);
  }
}
