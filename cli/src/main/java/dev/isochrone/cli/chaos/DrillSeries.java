package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.report.ResultFile;
import dev.isochrone.chaos.result.RunRecord.Result;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.cli.command.InterruptHandler;
import dev.isochrone.model.refusal.RefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Runs the drills of one {@code chaos run}, cluster by cluster, and records their results. A
 * <b>drill</b> is a test of a cluster under faults. A cluster that this command has created is its
 * <b>own</b>; the drills on it pass only if its disks pass a check at the end, too. Results on an
 * existing cluster are not recorded, because its servers may be of any build.
 */
final class DrillSeries {
  private final DrillRunner runner;
  private final long seed;
  private final DrillProgressView view;
  private final PrintWriter json;
  private final ResultFile.Setup setup;
  private final List<Drill> drills;
  private final Deque<Drill> waiting;
  private final List<Drill> passedEarlier = new ArrayList<>();
  private final List<Drill> passedNow = new ArrayList<>();

  DrillSeries(
      List<Drill> drills, DrillRunner runner, long seed, DrillProgressView view, PrintWriter json)
      throws IOException {
    this.runner = runner;
    this.seed = seed;
    this.view = view;
    this.json = json;
    this.setup = DrillSetup.ofThisProcess();
    this.drills = List.copyOf(drills);
    this.waiting = new ArrayDeque<>(drills);
  }

  /** Forgets the earlier results, also of drills that an interrupted run will not reach. */
  void forgetResults() throws IOException {
    for (Drill drill : drills) {
      resultFile(drill).delete();
    }
  }

  /** Leaves out the drills that have passed, and prints their lines again. */
  void skipPassed() throws IOException {
    for (Drill drill : drills) {
      Optional<String> line = resultFile(drill).findPass(drill, setup);
      if (line.isPresent()) {
        waiting.remove(drill);
        passedEarlier.add(drill);
        json.println(line.get());
      }
    }
    json.flush();
  }

  /** Returns the exit code. */
  int run() throws Exception {
    boolean hasFailed = false;
    InterruptHandler interruptHandler = runner.holdExit();
    try {
      while (!waiting.isEmpty() && !runner.isStopped()) {
        hasFailed |=
            runner.withCluster(() -> DrillCluster.create(waiting.getFirst(), seed), this::runOn);
      }
    } finally {
      print("passed earlier (--fresh runs them again)", passedEarlier);
      print("passed now", passedNow);
      print("not passed", notPassed());
      interruptHandler.close();
    }
    Result unlessFailed = notPassed().isEmpty() ? Result.PASSED : Result.INCONCLUSIVE;
    return DrillRunner.exitCode(hasFailed ? Result.FAILED : unlessFailed);
  }

  /** Runs the next drills that can share this cluster. Returns whether a check has failed. */
  private boolean runOn(DrillCluster cluster)
      throws IOException, InterruptedException, RefusedException {
    cluster.startFor(waiting.getFirst(), view);
    List<Drill> ran = new ArrayList<>();
    List<Drill> passed = new ArrayList<>();
    boolean hasFailed = false;
    boolean hasNext = true;
    while (hasNext && !runner.isStopped()) {
      Drill drill = waiting.removeFirst();
      Result result = runOne(drill, cluster);
      ran.add(drill);
      if (result == Result.PASSED) {
        passed.add(drill);
      }
      hasFailed |= result == Result.FAILED;
      hasNext =
          !waiting.isEmpty() && (!cluster.isOwn() || drill.canShareClusterWith(waiting.getFirst()));
    }
    Result disks = cluster.isOwn() ? checkDisks(cluster, ran) : Result.PASSED;
    if (disks == Result.PASSED) {
      passedNow.addAll(passed);
    }
    return hasFailed || disks == Result.FAILED;
  }

  private Result runOne(Drill drill, DrillCluster cluster)
      throws IOException, InterruptedException, RefusedException {
    resultFile(drill).delete();
    cluster.prepareFor(drill, view);
    DrillRun.DrillResult run = runner.run(drill, seed, cluster, view, json);
    if (cluster.isOwn()) {
      resultFile(drill).write(drill, setup, run.record(), run.history());
    }
    return run.record().result();
  }

  private Result checkDisks(DrillCluster cluster, List<Drill> ran)
      throws IOException, InterruptedException {
    if (runner.isStopped()) {
      return Result.INCONCLUSIVE; // The regions had no time to become equal.
    }
    Result disks = runner.checkDisks(cluster, view);
    for (Drill drill : ran) {
      resultFile(drill).addDisks(disks);
    }
    return disks;
  }

  private ResultFile resultFile(Drill drill) {
    return new ResultFile(runner.directory(drill.name(), seed));
  }

  private List<Drill> notPassed() {
    List<Drill> rest = new ArrayList<>(drills);
    passedEarlier.forEach(rest::remove);
    passedNow.forEach(rest::remove);
    return rest;
  }

  private void print(String title, List<Drill> some) {
    if (!some.isEmpty()) {
      view.print(title + ": " + String.join(", ", some.stream().map(Drill::name).toList()));
    }
  }
}
