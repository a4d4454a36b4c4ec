package dev.isochrone.cli.bench;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.isochrone.cli.command.Program;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.ChildProcessCluster;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A three-node cluster that exists for the duration of a benchmark. */
public final class BenchCluster implements AutoCloseable {
  /** What the launchers add for a server (ADR 0042). */
  public static final List<String> SERVER_OPTIONS =
      List.of(
          "-Xmn32m",
          "-XX:MaxTenuringThreshold=0",
          "-XX:MaxHeapFreeRatio=100",
          "-XX:MaxInlineLevel=6",
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=700",
          "-XX:LoopOptsCount=8");

  private final ChildProcessCluster processes;
  private final Optional<Path> toRemove;

  private BenchCluster(ChildProcessCluster processes, Optional<Path> toRemove) {
    this.processes = processes;
    this.toRemove = toRemove;
  }

  /**
   * Starts the nodes and waits for their leader.
   *
   * @param dir directory for their data; empty for a temporary one, which {@link #close} removes
   */
  static BenchCluster start(
      Optional<Path> dir,
      int partitions,
      TableAttributes ofTable,
      List<String> jvmOptions,
      boolean isEncrypted)
      throws IOException, InterruptedException {
    Path data = dir.isPresent() ? dir.get() : Files.createTempDirectory("isochrone-bench-");
    if (isEncrypted) {
      ChildProcessCluster.createKeys(data, BenchTable.HOME);
    }
    ChildProcessCluster processes =
        ChildProcessCluster.start(
            BenchTable.cluster(data, partitions, ofTable),
            NodeCommandLine.ofThisProcess(
                Program.MAIN_CLASS,
                Stream.concat(SERVER_OPTIONS.stream(), jvmOptions.stream()).toList(),
                new NodeFile.Engine(/* cache= */ null, null, /* convert= */ null)));
    BenchCluster cluster =
        new BenchCluster(processes, dir.isPresent() ? Optional.empty() : Optional.of(data));
    try {
      var unused = processes.awaitLeaders();
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      processes.close();
      throw e;
    }
  }

  ClientConfig client() {
    return processes.clientConfig(BenchTable.HOME);
  }

  /** Shuts the nodes down cleanly, so that JVM recordings are written. */
  @Override
  public void close() throws IOException {
    try {
      processes.stop(processes.nodes());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The nodes are killed below.
    } finally {
      processes.close();
    }
    if (toRemove.isPresent()) {
      MoreFiles.deleteRecursively(toRemove.get(), RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
