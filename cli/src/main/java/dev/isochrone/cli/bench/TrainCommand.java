package dev.isochrone.cli.bench;

import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.Main;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessClusterConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code isochrone train}: does what servers and commands usually do, in one process, so that the
 * JVM can record which classes they need and how their methods behave. The build of a release turns
 * this record into the JVM's ahead-of-time cache (ADR 0042).
 */
@Command(
    name = "train",
    hidden = true,
    description = "Runs the workload that trains the Java of a release.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = "  isochrone train /tmp/training")
public final class TrainCommand implements Callable<Integer> {
  /**
   * The JVM later favours the methods that it had fully compiled here. So puts run until the
   * compiler is done, and also one by one, which is what makes the code for a log entry hot.
   */
  private static final List<String> ON_CLUSTER =
      List.of(
          "bench --workload put -w 256,32,1 --warm 50s --seconds 20 --repeat 1",
          "bench --workload get,scan --scan-rows 1000 -w 16 --warm 0s --seconds 8 --repeat 1 --no-preload",
          "put bench a {\"b\":1}",
          "get bench a",
          "get bench a -o json",
          "where bench a",
          "delete bench a",
          "scan bench --limit 10",
          "table list",
          "status");

  @Parameters(paramLabel = "DIR", description = "An empty directory for the cluster's data.")
  private Path dir = Path.of("");

  @Override
  public Integer call() throws IOException {
    run("help");
    run("demo --exit --short --population 400000 --port 0");
    InProcessClusterConfig config = BenchTable.cluster(dir, /* partitions= */ 1);
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    InProcessCluster cluster =
        InProcessCluster.start(config, (node, cause) -> failure.complete(cause));
    try (cluster) {
      ON_CLUSTER.forEach(command -> run(command + " --endpoints 127.0.0.1:" + config.portBase()));
    }
    if (failure.isDone()) {
      throw new IllegalStateException("a node failed", failure.join());
    }
    return ExitCode.DONE.number();
  }

  private static void run(String command) {
    int exitCode = Main.run(command.split(" "));
    if (exitCode != ExitCode.DONE.number()) {
      throw new IllegalStateException("isochrone " + command + " ended with " + exitCode);
    }
  }
}
