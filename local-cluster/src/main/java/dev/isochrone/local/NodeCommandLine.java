package dev.isochrone.local;

import dev.isochrone.zone.config.NodeFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The command line that starts a node process, with the Java of this process.
 *
 * @param mainClass main class of the command {@code isochrone}
 * @param classPath class path in the JVM's syntax
 * @param archive class data archive for this class path, or ahead-of-time cache ({@code *.aot}),
 *     which makes JVMs start faster; a JVM ignores it if it is missing or does not match
 * @param jvmOptions options that override those every node needs; {@code {node}} is replaced by the
 *     node's name
 * @param engine storage engine section of the node's configuration file
 * @param isThisRelease false if the program may be older, and so refuse newer settings
 */
public record NodeCommandLine(
    String mainClass,
    String classPath,
    Optional<Path> archive,
    List<String> jvmOptions,
    NodeFile.Engine engine,
    boolean isThisRelease) {
  /**
   * The scripts that launch a release add this option where the system has huge pages. Servers get
   * it if this JVM has it.
   */
  public static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";

  /**
   * What the launcher of a release adds to an ahead-of-time cache on Java 25. Without these
   * options, the JVM takes minutes to optimize a method that the cache's training did not optimize.
   */
  public static final List<String> EARLY_PROFILING =
      List.of(
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:Tier0ProfileDelayFactor=10",
          "-XX:Tier2ProfileDelayFactor=10");

  private static final int EARLY_PROFILING_VERSION = 25;
  private static final String NO_HUGE_PAGES = "-XX:-UseTransparentHugePages";
  private static final String ARCHIVE = "-XX:SharedArchiveFile=";
  private static final String AOT_CACHE = "-XX:AOTCache=";
  private static final String NODE = "{node}";

  public NodeCommandLine {
    jvmOptions = List.copyOf(jvmOptions);
  }

  /** A command line of this release. */
  public NodeCommandLine(
      String mainClass,
      String classPath,
      Optional<Path> archive,
      List<String> jvmOptions,
      NodeFile.Engine engine) {
    this(mainClass, classPath, archive, jvmOptions, engine, /* isThisRelease= */ true);
  }

  /** Returns the command line with another JVM option, which overrides the previous ones. */
  public NodeCommandLine with(String jvmOption) {
    List<String> more = new ArrayList<>(jvmOptions);
    more.add(jvmOption);
    return new NodeCommandLine(mainClass, classPath, archive, more, engine, isThisRelease);
  }

  /** Returns the command line of another build. */
  public NodeCommandLine withClassPath(String other) {
    return new NodeCommandLine(
        mainClass, other, Optional.empty(), jvmOptions, engine, /* isThisRelease= */ false);
  }

  /**
   * Creates a command line with the class path of this JVM and its class data archive, if it has
   * one.
   */
  public static NodeCommandLine ofThisProcess(
      String mainClass, List<String> jvmOptions, NodeFile.Engine engine) {
    Optional<Path> archive =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(argument -> argument.startsWith(ARCHIVE) || argument.startsWith(AOT_CACHE))
            .map(argument -> Path.of(argument.substring(argument.indexOf('=') + 1)))
            .findFirst();
    return new NodeCommandLine(
        mainClass, System.getProperty("java.class.path"), archive, jvmOptions, engine);
  }

  /**
   * Returns the command line of a server.
   *
   * @param node name of the server
   * @param arguments arguments of the command {@code isochrone}
   */
  public List<String> command(String node, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
    command.add("--enable-native-access=ALL-UNNAMED");
    int cores = Math.max(2, Runtime.getRuntime().availableProcessors());
    command.add("-Djava.util.concurrent.ForkJoinPool.common.parallelism=" + cores);
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.add("-XX:+UseCompactObjectHeaders");
    archive.map(NodeCommandLine::archiveOptions).ifPresent(command::addAll);
    command.add("-Xmx1g");
    command.add("-XX:-UsePerfData");
    command.add("-XX:+ExitOnOutOfMemoryError");
    List<String> own = ManagementFactory.getRuntimeMXBean().getInputArguments();
    if (own.lastIndexOf(HUGE_PAGES) > own.lastIndexOf(NO_HUGE_PAGES)) {
      command.add(HUGE_PAGES);
    }
    jvmOptions.forEach(option -> command.add(option.replace(NODE, node)));
    command.add("-cp");
    command.add(classPath);
    command.add(mainClass);
    command.addAll(arguments);
    return List.copyOf(command);
  }

  private static List<String> archiveOptions(Path file) {
    if (!file.toString().endsWith(".aot")) {
      return List.of(ARCHIVE + file, "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }
    List<String> options =
        new ArrayList<>(List.of(AOT_CACHE + file, "-Xlog:aot=off", "-Xlog:cds=off"));
    if (Runtime.version().feature() == EARLY_PROFILING_VERSION) {
      options.addAll(EARLY_PROFILING);
    }
    return options;
  }
}
