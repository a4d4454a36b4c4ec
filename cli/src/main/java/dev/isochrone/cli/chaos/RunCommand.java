package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.DrillCatalogue;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.hlc.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

  @Option(names = "--all", description = "Run all drills of this release. Implies --resume.")
  private boolean all;

  @Option(
      names = "--resume",
      description =
          "Leave out the drills that have passed with the same build, --seed and --out."
              + " Has no effect with --cluster.")
  private boolean resumes;

  @Option(names = "--fresh", description = "Forget the earlier results, and run each drill again.")
  private boolean isFresh;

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
    List<Drill> wanted = drills();
    DrillProgressView view = new DrillProgressView(err(), Ticker.system());
    // This only checks which drills can run; it starts no server.
    List<Drill> drills =
        runner.withCluster(DrillCluster::create, cluster -> selectPossible(wanted, cluster, view));
    DrillSeries series = new DrillSeries(drills, runner, seed, view, out());
    if (isFresh) {
      series.forgetResults();
    } else if ((all || resumes) && runner.createsClusters()) {
      series.skipPassed();
    }
    return series.run();
  }

  /**
   * Refuses drills that can't run, before any server starts. With {@code --all}, leaves out those
   * that can't set their clocks or remove their regions, and says so.
   */
  private List<Drill> selectPossible(
      List<Drill> drills, DrillCluster cluster, DrillProgressView view) throws InputException {
    List<Drill> possible = new ArrayList<>();
    for (Drill drill : drills) {
      Optional<String> obstacle = cluster.obstacle(drill);
      if (all && obstacle.isPresent()) {
        view.print("left out: " + obstacle.get());
      } else {
        cluster.checkCanRun(drill);
        possible.add(drill);
      }
    }
    return possible;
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
