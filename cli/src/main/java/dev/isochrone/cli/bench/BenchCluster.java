package dev.isochrone.cli.bench;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Program;
import dev.isochrone.cli.local.LocalClusterOption;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Three nodes and their controller, as processes that run for the duration of a benchmark. */
public final class BenchCluster implements AutoCloseable {
  /**
   * The options that the launchers give a server. A small young generation keeps the collector's
   * pauses short, and with less inlining the compiler is done sooner.
   */
  public static final List<String> SERVER_OPTIONS =
      List.of(
          "-Xmn32m",
          "-XX:MaxTenuringThreshold=0",
          "-XX:MaxHeapFreeRatio=100",
          "-XX:MaxInlineLevel=6",
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=700",
          "-XX:LoopOptsCount=8");

  private static final Duration SET_UP_MAX = Duration.ofMinutes(1);

  private final LocalDeployment processes;
  private final Optional<Path> toRemove;

  private BenchCluster(LocalDeployment processes, Optional<Path> toRemove) {
    this.processes = processes;
    this.toRemove = toRemove;
  }

  /**
   * Starts the servers and creates the tables.
   *
   * @param dir directory for their data; empty for a temporary one, which {@link #close} removes
   */
  static BenchCluster start(
      Optional<Path> dir,
      int partitions,
      TableAttributes ofTable,
      List<String> jvmOptions,
      boolean isEncrypted)
      throws IOException, InterruptedException, InputException, RefusedException {
    Path data = dir.isPresent() ? dir.get() : Files.createTempDirectory("isochrone-bench-");
    if (InProcessCluster.isIn(data)) {
      throw new InputException(
          data
              + " has a cluster without controllers, as earlier releases created; choose another --dir");
    }
    NodeCommandLine ofNodes =
        NodeCommandLine.ofThisProcess(
            Program.MAIN_CLASS,
            Stream.concat(SERVER_OPTIONS.stream(), jvmOptions.stream()).toList(),
            new NodeFile.Engine(/* cache= */ null, null, /* convert= */ null));
    LocalDeployment processes =
        BenchTable.cluster(data)
            .partitions(partitions)
            .startProcesses(ofNodes, LocalClusterOption.commandLine());
    try {
      ClientConfig config = processes.clientConfig().withTimeout(SET_UP_MAX);
      if (isEncrypted) {
        encrypt(config, processes.directory().resolve("wrapping.key"));
      }
      BenchTable.createAll(config, ofTable);
      return new BenchCluster(processes, dir.isPresent() ? Optional.empty() : Optional.of(data));
    } catch (IOException | InterruptedException | RefusedException | RuntimeException e) {
      processes.kill(processes.serverNames());
      throw e;
    }
  }

  /** Does nothing if an earlier benchmark in the same directory has turned encryption on. */
  private static void encrypt(ClientConfig config, Path key)
      throws IOException, InterruptedException, RefusedException {
    if (!Files.exists(key)) {
      var _ = WrappingKeys.createFile(key);
    }
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      var _ = client.encryption().enable(BenchTable.HOME, "file:" + key, Set.of());
    }
  }

  ClientConfig client() {
    return processes.clientConfig();
  }

  /** Shuts the servers down cleanly, so that JVM recordings are written. */
  @Override
  public void close() throws IOException {
    try {
      processes.stop(processes.serverNames());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The servers still stop, in the background.
    }
    if (toRemove.isPresent()) {
      MoreFiles.deleteRecursively(toRemove.get(), RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
