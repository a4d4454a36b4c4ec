package dev.isochrone.cli.local;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Program;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.server.config.ByteSize;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The --dir option that names a local cluster. */
public final class LocalClusterOption {
  /**
   * A dozen JVMs share a machine, so they get small heaps and only the fast compiler. That
   * compiler's default code cache is so small that it would cause full collections.
   */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx320m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=240m");

  /**
   * Turns on the optimizing compiler. It inlines as little as in a node that a launcher starts, so
   * it is done sooner.
   */
  private static final List<String> OPTIMIZING_OPTIONS =
      List.of(
          "-XX:TieredStopAtLevel=4",
          "-XX:MaxInlineLevel=6",
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=700",
          "-XX:LoopOptsCount=8");

  /**
   * Makes starts with an ahead-of-time cache cheaper: the JVM does not compile the trained methods
   * in advance, and does not relocate the cache. Other versions may lack these flags.
   */
  private static final List<String> JAVA_25_OPTIONS =
      List.of(
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-AOTReplayTraining",
          "-XX:ArchiveRelocationMode=0");

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      defaultValue = "isochrone-local",
      description = "The cluster's directory (default: ${DEFAULT-VALUE}).")
  private Path dir = Path.of("");

  Path dir() {
    return dir;
  }

  /** Returns the command line that starts servers which share this machine. */
  public static NodeCommandLine commandLine() {
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    if (Runtime.version().feature() == 25) {
      options.addAll(JAVA_25_OPTIONS);
    }
    return NodeCommandLine.ofThisProcess(
        Program.MAIN_CLASS,
        options,
        new NodeFile.Engine(
            ByteSize.parse("32MiB"), /* allowRamDisk= */ true, /* convert= */ null));
  }

  /**
   * Returns the further JVM options for a cluster of so many nodes. The optimizing compiler makes
   * work on many rows a quarter faster, but delays the start if many nodes share a core.
   */
  static List<String> nodeOptions(int nodes, int cores) {
    return nodes <= 2 * cores ? OPTIMIZING_OPTIONS : List.of();
  }

  /** Returns the names of a region's servers. */
  static List<String> serversOf(LocalDeployment deployment, String region) throws InputException {
    Set<String> regions = deployment.file().regions().keySet();
    if (!regions.contains(region)) {
      throw new InputException("the cluster has no region " + region + "; it has " + regions);
    }
    return deployment.servers().stream()
        .filter(server -> server.region().name().equals(region))
        .map(Server::name)
        .toList();
  }

  /** Opens the cluster in the directory. */
  LocalDeployment open() throws IOException, InputException {
    if (!LocalDeployment.isIn(dir)) {
      throw new InputException(
          "there is no cluster in " + dir + "; create one with: isochrone local up --dir " + dir);
    }
    return fit(LocalDeployment.open(dir, commandLine()));
  }

  /** Chooses the compiler of a cluster's nodes for this machine. */
  static LocalDeployment fit(LocalDeployment cluster) {
    cluster.setNodeOptions(
        nodeOptions(cluster.nodes().size(), Runtime.getRuntime().availableProcessors()));
    return cluster;
  }
}
