package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.disk.DiskChecker;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.recording.HistoryFile;
import dev.isochrone.chaos.report.Report;
import dev.isochrone.chaos.report.RunFile;
import dev.isochrone.chaos.report.Summary;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.run.StopSignal;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.InterruptHandler;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.refusal.RefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** Runs drills and writes their results; shared by {@code chaos run} and {@code chaos soak}. */
final class DrillRunner {
  private static final int PASSED = 0;
  private static final int FAILED = 1;
  private static final int INCONCLUSIVE = 2;

  /** Long enough to restart the servers that a drill killed. */
  private static final int RESTORE_SECONDS_MAX = 120;

  static final String HISTORY = "history.jsonl";
  static final String RUN = "run.json";
  static final String REPORT = "report.html";

  @Option(
      names = {"--cluster", "--against"},
      paramLabel = "FILE",
      description =
          "Run on an existing cluster of 'isochrone local up', given by its cluster.yaml; all"
              + " faults are undone afterwards (default: a new cluster, which is removed afterwards).")
  private Optional<Path> cluster = Optional.empty();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "isochrone-drills",
      description = "Output directory for reports and histories (default: ${DEFAULT-VALUE}).")
  private Path out = Path.of("");

  /** The leaderships observed in all drills on the current cluster. */
  private final List<PartitionLog.Leadership> leaderships = new ArrayList<>();

  private final StopSignal stopSignal = new StopSignal();

  /** Starts a cluster and runs drills on it. */
  interface DrillTask<T> {
    T run(DrillCluster drillCluster)
        throws IOException, InterruptedException, RefusedException, InputException;
  }

  /**
   * Opens or creates a cluster, runs the task, and removes a created cluster, even after Ctrl-C.
   */
  <T> T withCluster(Callable<DrillCluster> creation, DrillTask<T> task) throws Exception {
    leaderships.clear();
    InterruptHandler interruptHandler = holdExit();
    try (DrillCluster drillCluster =
        cluster.isPresent() ? DrillCluster.open(cluster.get()) : creation.call()) {
      return task.run(drillCluster);
    } finally {
      interruptHandler.close();
    }
  }

  /** Until the handler is closed, Ctrl-C sets the stop signal and waits. */
  InterruptHandler holdExit() {
    return InterruptHandler.open(stopSignal::request, RESTORE_SECONDS_MAX);
  }

  boolean createsClusters() {
    return cluster.isEmpty();
  }

  /** Runs a task that removes regions for good, on a new cluster. Refuses {@code --cluster}. */
  int runOnNew(Callable<DrillCluster> creation, DrillTask<Integer> task) throws Exception {
    if (cluster.isPresent()) {
      throw new InputException(
          "this removes regions for good, so it needs a cluster of its own; omit --cluster");
    }
    return withCluster(creation, task);
  }

  /** Ctrl-C sets this signal. */
  StopSignal stopSignal() {
    return stopSignal;
  }

  boolean isStopped() {
    return stopSignal.isRequested();
  }

  /** Returns where the files of a run go. */
  Path directory(String drill, long seed) {
    return out.resolve(drill + "-" + seed);
  }

  /**
   * Stops a cluster that was created for the drills and checks its disks: the logs and rows of all
   * replicas.
   */
  RunRecord.Result checkDisks(DrillCluster drillCluster, DrillProgressView view)
      throws IOException, InterruptedException {
    view.print("stopping the servers and comparing their disks");
    LocalDeployment deployment = drillCluster.deployment();
    deployment.stop(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
    Path scratch = Files.createTempDirectory("isochrone-disks-");
    try {
      List<CheckResult> results = DiskChecker.of(deployment, scratch).check(leaderships);
      results.forEach(view::onCheckResult);
      return RunRecord.Result.of(results);
    } finally {
      // This never throws, so it can't hide an earlier failure.
      var _ = scratch.toFile().delete();
    }
  }

  /** Runs a drill and writes its history, record and report. */
  DrillRun.DrillResult run(
      Drill drill, long seed, DrillCluster drillCluster, DrillProgressView view, PrintWriter json)
      throws IOException, InterruptedException, RefusedException {
    view.print(drill.name() + ", seed " + seed);
    DrillRun.Params params =
        new DrillRun.Params(
            drillCluster.deployment(), Ticker.system(), view, stopSignal, drillCluster.isOwn());
    DrillRun.DrillResult result;
    try {
      result = DrillRun.run(drill, params, seed, build());
    } catch (IOException | RefusedException e) {
      try {
        Path dir = Files.createDirectories(directory(drill.name(), seed));
        drillCluster.copyLogsTo(dir);
        view.print(drill.name() + " could not finish; the servers' logs are in " + dir);
      } catch (IOException copying) {
        e.addSuppressed(copying);
      }
      throw e;
    }
    leaderships.addAll(result.leaderships());
    var _ = write(result, drillCluster, view, json);
    return result;
  }

  /**
   * Writes the history, record and report of a run, and returns their directory. A run that did not
   * pass also gets the servers' logs.
   */
  Path write(
      DrillRun.DrillResult result,
      DrillCluster drillCluster,
      DrillProgressView view,
      PrintWriter json)
      throws IOException {
    Provenance run = result.record().provenance();
    Path dir = Files.createDirectories(directory(run.drill(), run.seed()));
    HistoryFile.write(dir.resolve(HISTORY), List.of(result.history()));
    RunFile.write(dir.resolve(RUN), result.record());
    Report.write(dir.resolve(REPORT), result.record(), result.history());
    if (result.record().result() != RunRecord.Result.PASSED) {
      drillCluster.copyLogsTo(dir);
    }
    view.print(run.drill() + ": " + result.record().result() + "; see " + dir.resolve(REPORT));
    json.println(Summary.line(result.record(), result.history()));
    json.flush();
    return dir;
  }

  /**
   * Returns 0 for passed, 1 for failed and 2 for inconclusive, so that only a passed drill succeeds
   * in a script.
   */
  static int exitCode(RunRecord.Result result) {
    return switch (result) {
      case PASSED -> PASSED;
      case FAILED -> FAILED;
      case INCONCLUSIVE -> INCONCLUSIVE;
    };
  }

  /** Returns the version of this build, for reports. */
  static String build() {
    String version = DrillRunner.class.getPackage().getImplementationVersion();
    return version == null ? "classes" : version;
  }
}
