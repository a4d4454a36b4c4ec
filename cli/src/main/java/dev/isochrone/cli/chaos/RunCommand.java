package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.run.SmallOutboxes;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.DrillCatalogue;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.RefusedException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone chaos run}. */
@Command(
    name = "run",
    description = {
      "Runs drills: while clients work, servers are killed or networks partitioned; then"
          + " the faults are removed and all responses are checked.",
      "Each drill prints one JSON line to standard output and writes an HTML report.",
      "Exit code 0: all checks passed; 1: violation found; 2: inconclusive."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone chaos run leader-kill region-isolation",
      "  isochrone chaos run --all",
      "  isochrone chaos run mine.yaml --cluster /tmp/world/cluster.yaml"
    })
final class RunCommand extends Subcommand {
  @Parameters(
      paramLabel = "DRILL",
      arity = "0..*",
      description = "Names of drills, or files that describe them.")
  private List<String> names = List.of();

  @Option(names = "--all", description = "Run all drills of this release.")
  private boolean all;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Seed that selects which region is A and what clients do. The same seed repeats a"
              + " drill as closely as real processes allow (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Mixin private DrillRunner runner = new DrillRunner();

  @Override
  public Integer call() throws Exception {
    Deque<Drill> waiting = new ArrayDeque<>(drills());
    DrillProgressView view = new DrillProgressView(err(), Ticker.system());
    int worst = 0;
    while (!waiting.isEmpty() && !runner.isStopped()) {
      worst = worse(worst, runner.run(cluster -> runOn(cluster, waiting, view)));
    }
    return worst;
  }

  /**
   * Takes drills from the queue and runs them. A cluster that was created for the drills ends after
   * the first drill that changes it, and before one that would replay its logs, so that their order
   * does not decide the results.
   */
  private int runOn(DrillCluster cluster, Deque<Drill> waiting, DrillProgressView view)
      throws IOException, InterruptedException, RefusedException, InputException {
    if (all) {
      leaveOutImpossible(waiting, cluster, view);
    }
    for (Drill drill : waiting) {
      cluster.checkCanRun(drill);
    }
    if (cluster.isOwn()) {
      SmallOutboxes.prepare(cluster.deployment(), waiting.getFirst());
    }
    cluster.start(view);
    int worst = 0;
    boolean isUsedUp = false;
    while (!waiting.isEmpty() && !isUsedUp && !runner.isStopped()) {
      Drill drill = waiting.removeFirst();
      cluster.prepareFor(drill, view);
      RunRecord run = runner.run(drill, seed, cluster, view, out());
      worst = worse(worst, DrillRunner.exitCode(run.result()));
      boolean isNextReplaying = !waiting.isEmpty() && waiting.getFirst().replaysLogs();
      isUsedUp = cluster.isOwn() && (drill.changesCluster() || isNextReplaying);
    }
    return cluster.isOwn() && !runner.isStopped()
        ? worse(worst, DrillRunner.exitCode(runner.checkDisks(cluster, view)))
        : worst;
  }

  /**
   * Leaves out the drills that set clocks or remove regions, and says so, if this cluster can't run
   * them.
   */
  private static void leaveOutImpossible(
      Deque<Drill> drills, DrillCluster cluster, DrillProgressView view) {
    drills.forEach(
        drill -> cluster.obstacle(drill).ifPresent(why -> view.print("left out: " + why)));
    drills.removeIf(drill -> cluster.obstacle(drill).isPresent());
  }

  /** A failed drill outweighs an inconclusive one. */
  private static int worse(int one, int other) {
    return one == 1 || other == 1 ? 1 : Math.max(one, other);
  }

  private List<Drill> drills() throws Exception {
    List<Drill> drills = new ArrayList<>(all ? DrillCatalogue.all() : List.of());
    for (String name : names) {
      drills.add(DrillLoader.find(name));
    }
    if (drills.isEmpty()) {
      throw new InputException(
          "no drill given: name one or more of "
              + String.join(", ", DrillCatalogue.names())
              + ", or use --all");
    }
    return drills;
  }
}
