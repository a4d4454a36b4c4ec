package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Program;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableAttributes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code isochrone train}: does what servers or commands usually do, so that this JVM can record
 * which classes they need and how their methods behave. The build of a release turns the record
 * into an ahead-of-time cache, with which a new process loads and optimizes its code sooner.
 */
@Command(
    name = "train",
    hidden = true,
    description = "Runs a workload that trains the Java of a release.",
    footerHeading = "%nExamples:%n",
    footer = "  isochrone train servers /tmp/training")
public final class TrainCommand extends Subcommand {
  private static final List<String> SHORT_COMMANDS =
      List.of(
          "put bench a {\"b\":1}",
          "get bench a",
          "get bench a -o json",
          "where bench a",
          "scan bench --limit 10",
          "delete bench a",
          "table list",
          "status");

  /**
   * A JVM that uses the cache favours the methods that were fully compiled here. So the puts warm
   * up long enough for the compiler. They also run one at a time, so that the code for each log
   * entry is compiled too. The table keeps history, as new tables do.
   */
  private static final List<String> LOADS =
      List.of(
          "bench --workload put -w 256,32,1 --warm 50s --seconds 20 --repeat 1",
          "bench --workload get,scan --scan-rows 1000 -w 16 --warm 0s --seconds 8 --repeat 1"
              + " --no-preload",
          "bench --workload transfer,sql-select,sql-update -w 16 --warm 0s --seconds 20 --repeat 1");

  enum Subject {
    SERVERS,
    COMMANDS
  }

  @Parameters(index = "0", paramLabel = "servers|commands", description = "What runs in this JVM.")
  private Subject subject = Subject.SERVERS;

  @Parameters(index = "1", paramLabel = "DIR", description = "A new directory for a cluster.")
  private Path dir = Path.of("");

  private final Program program;

  public TrainCommand(Program program) {
    this.program = program;
  }

  @Override
  public Integer call() throws Exception {
    if (subject == Subject.SERVERS) {
      trainServers();
    } else {
      try (BenchCluster cluster =
          BenchCluster.start(
              Optional.of(dir),
              /* partitions= */ 1,
              TableAttributes.DEFAULT,
              List.of(),
              /* isEncrypted= */ false)) {
        runAll(SHORT_COMMANDS, cluster.client());
      }
    }
    return ExitCode.DONE.number();
  }

  private void trainServers()
      throws IOException, InterruptedException, RefusedException, SQLException {
    new DevTraining(program, dir.resolve("dev")).run();
    run("demo --exit --short --population 400000 --port 0");

    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    try (InProcessCluster cluster =
        BenchTable.cluster(dir).start((server, cause) -> failure.complete(cause))) {
      BenchTable.createAll(cluster.clientConfig(), TableAttributes.DEFAULT);
      runAll(LOADS, cluster.clientConfig());
    }
    if (failure.isDone()) {
      throw new IllegalStateException("a server failed", failure.join());
    }
  }

  private void runAll(List<String> commands, ClientConfig cluster) {
    commands.forEach(command -> run(command + " --endpoints " + cluster.endpoints().get(0)));
  }

  private void run(String command) {
    int exitCode = program.execute(line -> line, command.split(" "));
    if (exitCode != ExitCode.DONE.number()) {
      throw new IllegalStateException("isochrone " + command + " ended with " + exitCode);
    }
  }
}
