package dev.isochrone.chaos.world.jvm;

import com.google.common.io.MoreFiles;
import dev.isochrone.chaos.world.kernel.Scheduler;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Builds the command of a JVM in which simulations can run. */
public final class SimulationJvm {
  private static final List<String> OPTIONS =
      List.of(
          // Otherwise the order in a hash table of enums would differ from run to run.
          "-XX:+UnlockExperimentalVMOptions",
          "-XX:hashCode=2",
          // Servers size their pools and caches by these.
          "-XX:ActiveProcessorCount=2",
          "-Xms2g",
          "-Xmx2g",
          // Only one thread runs at a time.
          "-XX:+UseSerialGC",
          "-XX:ReservedCodeCacheSize=240m",
          "-Duser.timezone=UTC",
          "-ea:dev.isochrone...");

  private SimulationJvm() {}

  /**
   * Writes the agent's jar into a directory, and returns the command without its arguments.
   *
   * @param overlays classes that replace the product's
   * @param isShort whether to leave out the second compiler, which pays only after some minutes
   */
  public static List<String> command(Path dir, Class<?> main, List<Path> overlays, boolean isShort)
      throws IOException {
    Path agent = dir.resolve("agent.jar");
    writeAgent(agent);
    List<String> classPath = new ArrayList<>(overlays.stream().map(Path::toString).toList());
    classPath.add(System.getProperty("java.class.path"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(OPTIONS);
    if (isShort) {
      command.add("-XX:TieredStopAtLevel=1");
    }
    command.addAll(List.of("-Xbootclasspath/a:" + agent, "-javaagent:" + agent));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), main.getName()));
    return command;
  }

  /** The jar names the agent, and has the classes of the kernel. */
  private static void writeAgent(Path jar) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
    manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
    String kernel = Scheduler.class.getPackageName().replace('.', '/') + "/";
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      for (Path file : MoreFiles.listFiles(testClasses().resolve(kernel))) {
        out.putNextEntry(new JarEntry(kernel + file.getFileName()));
        Files.copy(file, out);
      }
    }
  }

  private static Path testClasses() {
    try {
      return Path.of(Scheduler.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
