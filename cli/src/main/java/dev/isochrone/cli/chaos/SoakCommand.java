package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.RandomDrill;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.Program;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone chaos soak}. */
@Command(
    name = "soak",
    aliases = "burn",
    description = {
      "Runs drills with random faults, one after another, until the time has expired or a"
          + " drill does not pass.",
      "The results of every drill are kept."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  isochrone chaos soak --minutes 60 --seed 7", "  isochrone chaos soak --operator"})
public final class SoakCommand extends Subcommand {
  @Option(
      names = "--minutes",
      paramLabel = "N",
      defaultValue = "60",
      description = "Duration (default: ${DEFAULT-VALUE}).")
  private int minutes;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Seed of the first drill; each following drill uses the next number (default:"
              + " ${DEFAULT-VALUE}).")
  private long seed;

  @ArgGroup(exclusive = false)
  private @Nullable OperatorOptions operator;

  @Mixin private DrillRunner runner = new DrillRunner();

  private final Program program;

  public SoakCommand(Program program) {
    this.program = program;
  }

  @Override
  public Integer call() throws Exception {
    Inputs.requirePositive("--minutes", minutes);
    DrillProgressView view = new DrillProgressView(err(), Ticker.system());
    if (operator != null && operator.isChosen()) {
      return operator.run(program, runner, seed, Duration.ofMinutes(minutes), view, out());
    }
    return runner.withCluster(
        DrillCluster::create,
        drillCluster -> {
          drillCluster.start(view);
          TimeLimit deadline = TimeLimit.in(Duration.ofMinutes(minutes), Ticker.system());
          long nextSeed = seed;
          while (!deadline.isExpired() && !runner.isStopped()) {
            Drill drill =
                RandomDrill.generate(
                    nextSeed,
                    drillCluster.regionCount(),
                    drillCluster.deployment().network().isPresent());
            drill.faults().forEach(fault -> view.print("  " + fault));
            RunRecord run = runner.run(drill, nextSeed, drillCluster, view, out()).record();
            if (run.result() == RunRecord.Result.PASSED) {
              nextSeed++;
            } else if (run.result() == RunRecord.Result.FAILED || !runner.isStopped()) {
              return DrillRunner.exitCode(run.result());
            }
          }
          view.print((nextSeed - seed) + " drills passed, seeds " + seed + " to " + (nextSeed - 1));
          return 0;
        });
  }
}
