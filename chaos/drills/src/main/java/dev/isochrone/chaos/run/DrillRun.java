package dev.isochrone.chaos.run;

import static dev.isochrone.chaos.result.CheckResult.CLUSTER;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.recording.RecorderLimits;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.LagSample;
import dev.isochrone.chaos.result.Phase;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.result.TransactionFigures;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.Schedule;
import dev.isochrone.chaos.scenario.TimedFault;
import dev.isochrone.chaos.workload.WorkloadParams;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One run of a {@link Drill}: a test in which clients use a cluster of real processes while faults
 * strike it. The clients' operations are recorded, and checked at the end. The run goes through
 * these phases:
 *
 * <pre>
 *   tables, clients -> CALIBRATION -> FAULTS, round by round -> HEALING -> SETTLING -> checks
 * </pre>
 *
 * <p>During the calibration, clients work without faults. In each round, the {@code Nemesis}
 * injects and removes the drill's faults. Healing waits until all servers serve again. Settling
 * waits, with the clients stopped, until the replicas have converged.
 *
 * <p>However the run ends, faults are removed, workers are stopped, and tables are dropped if the
 * cluster responds. The caller's thread runs the drill.
 */
public final class DrillRun {
  /**
   * Clients continue for this time after all servers serve again, so that each client gets an
   * answer after the faults.
   */
  private static final Duration WORK_AFTER_HEALING = Duration.ofSeconds(3);

  /**
   * How often the drill looks for servers that have ended, to restart them as a supervisor does.
   */
  private static final Duration RESTART_INTERVAL = Duration.ofSeconds(2);

  /**
   * How long clients work without faults before a round is added. Without this rest, a slow machine
   * would do little but restart servers.
   */
  private static final Duration REST_MAX = Duration.ofMinutes(1);

  private static final int ADDED_ROUNDS_MAX = 10;
  private static final double NANOS_PER_MILLI = 1e6;

  private final Drill drill;
  private final Params params;
  private final Provenance provenance;

  /** In the order of the letters by which the drill names them, A first. */
  private final List<Region> regions;

  private final Recorder recorder;
  private final List<Phase> phases = new ArrayList<>();
  private final List<CheckResult> checkResults = new ArrayList<>();
  private Figures figures = Figures.NONE;

  private DrillRun(Drill drill, Params params, Provenance provenance) {
    this.drill = drill;
    this.params = params;
    this.provenance = provenance;
    this.regions =
        Drill.assignLetters(
            params.deployment().nodes().stream().map(LocalDeployment.Server::region).toList(),
            provenance.seed());
    this.recorder = new Recorder(params.ticker(), RecorderLimits.DEFAULT);
  }

  /**
   * The cluster a drill runs on, and its stop signal.
   *
   * @param deployment a running, healthy cluster
   * @param keepsTables whether to keep the drill's tables, for a later check of the disks
   */
  public record Params(
      LocalDeployment deployment,
      Ticker ticker,
      RunEvents events,
      StopSignal stopSignal,
      boolean keepsTables) {
    TimeLimit deadline(Duration timeout) {
      return TimeLimit.in(timeout, ticker);
    }

    /** Returns the time since this value of the ticker as a figure. */
    Figures millisSince(String figure, long nanos) {
      return Figures.NONE.with(figure, Duration.ofNanos(ticker.nanos() - nanos).toMillis());
    }

    /**
     * Returns the verdict on a recovery. A problem fails it, unless the run was ended early: the
     * cluster then had no chance to recover, so the verdict is inconclusive.
     */
    Verdict recovery(String subject, Optional<String> problem, Figures figures) {
      return problem.isPresent() && stopSignal.isRequested()
          ? new Verdict.Inconclusive(problem.get(), figures)
          : Verdict.of(Violation.UNAVAILABLE, subject, problem, figures);
    }
  }

  /**
   * The record, history and leadership changes of a run.
   *
   * @param leaderships observed leaders, for a later check of the logs
   */
  public record DrillResult(
      RunRecord record, History history, List<PartitionLog.Leadership> leaderships) {
    public DrillResult {
      leaderships = List.copyOf(leaderships);
    }
  }

  /**
   * Runs a drill.
   *
   * @param seed decides which region is A, and what clients do
   * @param build the tested build, such as a commit
   * @throws IOException if a fault could not be injected or removed; the message names it
   * @throws RefusedException if the cluster refuses to create the tables
   */
  public static DrillResult run(Drill drill, Params params, long seed, String build)
      throws IOException, InterruptedException, RefusedException {
    return new DrillRun(drill, params, new Provenance(drill.name(), seed, build)).run();
  }

  private DrillResult run() throws IOException, InterruptedException, RefusedException {
    WorkloadParams workloadParams =
        new WorkloadParams(
            params.deployment().clientConfig(),
            regions,
            recorder,
            provenance.seed(),
            params.keepsTables());
    try (ClusterObserver observer = new ClusterObserver(params.deployment());
        WorkloadGroup workloads = WorkloadGroup.of(drill.workloads(), workloadParams)) {
      params.events().onPrepare();
      workloads.prepare();
      try (ClusterSampler sampler = ClusterSampler.start(observer, params.ticker(), this::onLag)) {
        run(observer, workloads);
        runChecks(workloads, sampler.samples());
        return new DrillResult(record(sampler.samples()), history(), sampler.leaderships());
      }
    }
  }

  private void run(ClusterObserver observer, WorkloadGroup workloads)
      throws IOException, InterruptedException {
    try {
      workloads.start();
      calibrate();
      injectFaults(observer, workloads);
      awaitHealthy();
    } finally {
      workloads.stop();
    }
    awaitConvergence(observer);
  }

  private void calibrate() throws InterruptedException {
    long from = enterPhase(Phase.Kind.CALIBRATION, drill.calibration());
    params.stopSignal().sleep(drill.calibration());
    leavePhase(Phase.Kind.CALIBRATION, from);
  }

  private void injectFaults(ClusterObserver observer, WorkloadGroup workloads)
      throws IOException, InterruptedException {
    long from = enterPhase(Phase.Kind.FAULTS, drill.roundDuration().multipliedBy(drill.rounds()));
    try (Nemesis nemesis =
        new Nemesis(
            params, regions, observer, workloads, recorder, provenance, this::addCheckResult)) {
      for (int round = 0; round < drill.rounds() && !params.stopSignal().isRequested(); round++) {
        if (round > 0) {
          awaitKilledServers();
        }
        nemesis.beginRound(drill.faults());
        run(Schedule.of(drill.faults()), nemesis);
      }
      if (drill.commitsMin() > 0) {
        addRoundsUntil(new CommitMinimum(drill.commitsMin(), from), nemesis);
      }
    }
    leavePhase(Phase.Kind.FAULTS, from);
  }

  /**
   * Repeats the faults until the clients have made the drill's minimum of commits, and checks that
   * minimum. This gives a slow machine more time under the same faults.
   */
  private void addRoundsUntil(CommitMinimum minimum, Nemesis nemesis)
      throws IOException, InterruptedException {
    List<TimedFault> faults = drill.repeatableFaults();
    for (int added = 0; added < ADDED_ROUNDS_MAX && lacksCommitsAfterRest(minimum); added++) {
      params
          .events()
          .onNote(
              "%s of %s commits; adding a round"
                  .formatted(minimum.count(history()), drill.commitsMin()));
      awaitKilledServers();
      nemesis.beginRound(faults);
      run(Schedule.of(faults), nemesis);
    }
    addCheckResult(minimum.check(history()));
  }

  private boolean lacksCommitsAfterRest(CommitMinimum minimum) throws InterruptedException {
    TimeLimit rest = params.deadline(REST_MAX);
    while (!minimum.isReached(history()) && !params.stopSignal().isRequested()) {
      if (rest.isExpired()) {
        return true;
      }
      params.stopSignal().sleep(Duration.ofSeconds(1));
    }
    return false;
  }

  /**
   * Waits for the servers that the last round killed. Otherwise, if servers start slowly, a region
   * would lose two nodes at once, which would be a different drill.
   */
  private void awaitKilledServers() throws InterruptedException {
    if (drill.faults().stream().anyMatch(timed -> timed.fault().restartsServers())) {
      try {
        params.deployment().awaitHealthy(drill.limits().healingMax());
      } catch (IOException e) {
        // Checked in the healing phase.
      }
    }
  }

  /**
   * Performs the steps of one round, each at its time. The round's clock stands still while the
   * listener handles an expired fault, and while a step waits for the cluster. So {@code
   * startNanos} moves forward by these times.
   */
  private void run(Schedule schedule, Nemesis nemesis) throws IOException, InterruptedException {
    long startNanos = params.ticker().nanos();
    for (Schedule.Step step : schedule.steps()) {
      awaitStep(step.at().plusNanos(startNanos), nemesis);
      if (params.stopSignal().isRequested()) {
        return;
      }
      if (!step.begins()) {
        long expiredNanos = params.ticker().nanos();
        params.events().onFaultExpired(this::history);
        startNanos += params.ticker().nanos() - expiredNanos;
      }
      long performNanos = params.ticker().nanos();
      nemesis.perform(step);
      if (step.fault().fault().waitsForCluster()) {
        startNanos += params.ticker().nanos() - performNanos;
      }
    }
  }

  /** Waits until this time of the ticker, and restarts servers that end meanwhile. */
  private void awaitStep(Duration until, Nemesis nemesis) throws IOException, InterruptedException {
    Duration left = until.minusNanos(params.ticker().nanos());
    while (left.compareTo(RESTART_INTERVAL) > 0 && !params.stopSignal().isRequested()) {
      params.stopSignal().sleep(RESTART_INTERVAL);
      nemesis.restartEndedServers();
      left = until.minusNanos(params.ticker().nanos());
    }
    params.stopSignal().sleep(left);
  }

  private void awaitHealthy() throws InterruptedException {
    long from = enterPhase(Phase.Kind.HEALING, drill.limits().healingMax());
    Optional<String> problem = Optional.empty();
    try {
      params.deployment().awaitHealthy(drill.limits().healingMax());
    } catch (IOException e) {
      problem = Optional.of(String.valueOf(e.getMessage()));
    }
    checkRecovery("healed", "heal_ms", from, problem);
    params.stopSignal().sleep(WORK_AFTER_HEALING);
    leavePhase(Phase.Kind.HEALING, from);
  }

  private void awaitConvergence(ClusterObserver observer) throws InterruptedException {
    long from = enterPhase(Phase.Kind.SETTLING, drill.limits().settlingMax());
    Optional<String> missing =
        new ConvergenceWait(observer, params.ticker(), params.stopSignal())
            .await(drill.limits().settlingMax());
    checkRecovery("settled", "settle_ms", from, missing);
    leavePhase(Phase.Kind.SETTLING, from);
  }

  /** Adds a check of how long the cluster needed to recover. */
  private void checkRecovery(String checkName, String figure, long from, Optional<String> problem) {
    Verdict verdict = params.recovery(CLUSTER, problem, params.millisSince(figure, from));
    addCheckResult(new CheckResult(CLUSTER, checkName, verdict));
  }

  private void runChecks(WorkloadGroup workloads, List<LagSample> lags)
      throws InterruptedException {
    if (params.stopSignal().isRequested()) {
      addCheckResult(
          new CheckResult(
              CLUSTER,
              "ran to completion",
              new Verdict.Inconclusive("the run was ended early", figures)));
    }
    // The list has the phases in their order: 0 is calibration, and 2 is healing.
    WaitTimeChecker waitTimes = new WaitTimeChecker(history(), phases.get(0).toNanos());
    SortedMap<String, Duration> limits = new TreeMap<>(drill.limits().unansweredMax());
    for (String workload : drill.workloads()) {
      List<String> kinds = workloads.kindsOf(workload);
      if (!kinds.isEmpty()) {
        Optional<Duration> limit = Optional.ofNullable(limits.remove(workload));
        waitTimes.checkKinds(workload, kinds, limit).forEach(this::addCheckResult);
      }
    }
    waitTimes.check(limits).forEach(this::addCheckResult);
    if (drill.faults().stream().anyMatch(timed -> timed.fault().keepsWrites())) {
      checkWrites(regions.get(0).name(), phases.get(0).toNanos());
    }
    workloads.check().forEach(this::addCheckResult);
    figures =
        TransactionFigures.addTo(figures, checkResults)
            .with(
                "unavail_ms",
                Math.round(waitTimes.longestWaitNanosOfAll(drill.workloads()) / NANOS_PER_MILLI))
            .with("lag_max_ms", LagStatistics.greatestMillis(lags))
            .with("converge_ms", LagStatistics.catchUpMillis(lags, phases.get(2).fromNanos()));
  }

  /**
   * Checks the longest time in which a region acknowledged no write, from the start of the faults
   * on. The gaps during the calibration serve for comparison.
   */
  private void checkWrites(String home, long faultsFrom) {
    WriteGaps before = WriteGaps.of(history(), home, phases.get(0).fromNanos(), faultsFrom);
    addCheckResult(WriteGaps.of(history(), home, faultsFrom, Long.MAX_VALUE).check(before));
  }

  private void onLag(Duration lag) {
    params.events().onProgress(recorder.counts(), lag);
  }

  private long enterPhase(Phase.Kind phase, Duration length) {
    params.events().onPhase(phase, length);
    return params.ticker().nanos();
  }

  private void leavePhase(Phase.Kind phase, long from) {
    phases.add(new Phase(phase, from, params.ticker().nanos()));
  }

  /** Adds a result, and its figures to those of the run if it is about the whole cluster. */
  private void addCheckResult(CheckResult checkResult) {
    checkResults.add(checkResult);
    if (checkResult.workload().equals(CLUSTER)) {
      for (Map.Entry<String, Long> figure : checkResult.verdict().figures().values().entrySet()) {
        figures = figures.with(figure.getKey(), figure.getValue());
      }
    }
    params.events().onCheckResult(checkResult);
  }

  private History history() {
    return recorder.history(provenance);
  }

  private RunRecord record(List<LagSample> lags) {
    return new RunRecord(provenance, drill.about(), phases, lags, checkResults, figures);
  }
}
