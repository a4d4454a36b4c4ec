package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.operator.Commands;
import dev.isochrone.chaos.operator.OperatorSoak;
import dev.isochrone.chaos.operator.ProcessDeployment;
import dev.isochrone.chaos.operator.plan.Planner;
import dev.isochrone.chaos.operator.plan.Story;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.result.TransactionFigures;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.Program;
import dev.isochrone.cli.local.LocalClusterOption;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.proxy.ToxiproxyProgram;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * The options and the flow of {@code chaos soak --operator}, a test that runs random administrative
 * commands and faults on a new cluster while clients use it. The test plays rounds. Each round has
 * one main <b>story</b>, a sequence of commands and faults such as an upgrade, and side stories
 * that overlap with it.
 */
final class OperatorOptions {
  @Option(
      names = "--operator",
      required = true,
      description =
          "Also operate the cluster at random: splits, drains, moves, failovers and all other"
              + " operations overlap with each other and with the faults.")
  private boolean isChosen;

  @Option(
      names = "--only",
      paramLabel = "STORY",
      split = ",",
      description = "Play only these main stories, such as forget (default: all in turn).")
  private Set<Story> only = Set.of();

  @Option(
      names = "--servers",
      paramLabel = "CLASS_PATH",
      description = "Start the servers from another build, such as 'DIR/lib/*' of a release.")
  private Optional<String> servers = Optional.empty();

  @Option(
      names = "--upgrade",
      description = "With --servers: give them this build in the first round, and end the upgrade.")
  private boolean upgrades;

  boolean isChosen() {
    return isChosen;
  }

  /** Plays rounds until one does not pass or the time is over. Returns the exit code. */
  int run(
      Program program,
      DrillRunner runner,
      long seed,
      Duration length,
      DrillProgressView view,
      PrintWriter json)
      throws Exception {
    Planner planner = planner(seed);
    NodeCommandLine own = LocalClusterOption.commandLine();
    NodeCommandLine first = servers.map(own::withClassPath).orElse(own);
    return runner.runOnNew(
        () -> DrillCluster.create(OperatorSoak.regions(), OperatorSoak.PARTITIONS, first),
        cluster -> {
          cluster.start(view);
          OperatorSoak.Params params =
              new OperatorSoak.Params(
                  new ProcessDeployment(
                      cluster.deployment(), Optional.of(own).filter(any -> upgrades)),
                  (words, endpoints) -> runCommand(program, words, endpoints),
                  upgrades,
                  Ticker.system(),
                  view,
                  runner.stopSignal(),
                  DrillRunner.build());
          OperatorSoak soak = new OperatorSoak(params, planner);
          TimeLimit deadline = TimeLimit.in(length, Ticker.system());
          int passed = 0;
          List<CheckResult> checks = new ArrayList<>();
          while (!deadline.isExpired() && !runner.isStopped()) {
            OperatorSoak.Played played = soak.playRound();
            Path dir = runner.write(played.result(), cluster, view, json);
            Files.write(dir.resolve("steps.txt"), steps(played));
            checks.addAll(played.result().record().checkResults());
            RunRecord.Result result = played.result().record().result();
            if (result == RunRecord.Result.PASSED) {
              passed++;
            } else if (result == RunRecord.Result.FAILED || !runner.isStopped()) {
              reportFailure(played, dir, view);
              return DrillRunner.exitCode(result);
            }
          }
          view.print(passed + " rounds passed, from seed " + seed);
          TransactionFigures.addTo(Figures.NONE, checks)
              .values()
              .forEach((figure, sum) -> view.print("  " + figure + ": " + sum));
          return 0;
        });
  }

  private Planner planner(long seed) throws InputException {
    if (upgrades && servers.isEmpty()) {
      throw new InputException("--upgrade needs --servers, the build to upgrade from");
    } else if (ToxiproxyProgram.find(System.getenv()).isEmpty()) {
      throw new InputException(
          "--operator requires Toxiproxy, which is not installed: "
              + ToxiproxyProgram.HOW_TO_GET_IT);
    }
    return Inputs.parse("--only " + only + ": ", () -> new Planner(seed, only));
  }

  private static List<String> steps(OperatorSoak.Played played) {
    return Stream.of(played.round().lines(), List.of(""), played.journal())
        .flatMap(List::stream)
        .toList();
  }

  private static void reportFailure(OperatorSoak.Played played, Path dir, DrillProgressView view) {
    view.print("the round of seed " + played.round().seed() + " did not pass. Its stories:");
    played.round().lines().forEach(line -> view.print("  " + line));
    view.print("what happened, and the logs of the servers: " + dir);
  }

  /**
   * Runs a command in this process. The defaults of its options are replaced, so that no variable
   * of the shell leads it to another cluster.
   */
  private static Commands.Result runCommand(
      Program program, List<String> words, List<String> endpoints) {
    StringWriter output = new StringWriter();
    StringWriter errors = new StringWriter();
    int exitCode =
        program.execute(
            line ->
                line.setOut(new PrintWriter(output))
                    .setErr(new PrintWriter(errors))
                    .setDefaultValueProvider(argument -> defaultValue(argument, endpoints)),
            words.toArray(String[]::new));
    return new Commands.Result(exitCode, output.toString(), errors.toString());
  }

  private static @Nullable String defaultValue(ArgSpec argument, List<String> endpoints) {
    return switch (argument instanceof OptionSpec option ? option.longestName() : "") {
      case "--endpoints" -> String.join(",", endpoints);
      case "--output" -> "json";
      case "--region", "--directory-cache", "--token-file", "--tls-ca", "--tls-cert", "--tls-key" ->
          "";
      default -> null;
    };
  }
}
