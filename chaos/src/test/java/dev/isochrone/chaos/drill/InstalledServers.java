package dev.isochrone.chaos.drill;

import dev.isochrone.cli.Main;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts servers like the launcher: from the jars of this build, with their class archive. */
public final class InstalledServers {
  private InstalledServers() {}

  /**
   * Limits the memory of the servers, so that a dozen of them fit on a machine that also runs
   * tests.
   */
  public static NodeCommandLine program() {
    return program(target());
  }

  /** The same for the launcher's directory of another build. */
  public static NodeCommandLine program(Path build) {
    return new NodeCommandLine(
        Main.class.getName(),
        classPath(build),
        archive(build),
        List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m"),
        new NodeFile.Engine(/* cache= */ null, /* allowRamDisk= */ true, /* convert= */ null));
  }

  /** Returns the class data archive for {@link #classPath}, if the build has created it. */
  public static Optional<Path> archive() {
    return archive(target());
  }

  private static Optional<Path> archive(Path build) {
    return Optional.of(build.resolve("isochrone.jsa")).filter(Files::isRegularFile);
  }

  private static Path target() {
    try {
      return Path.of("..", "target", "launcher").toRealPath();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns exactly the launcher's class path; otherwise the JVM would not use the archive. */
  public static String classPath() {
    return classPath(target());
  }

  private static String classPath(Path target) {
    try (Stream<Path> jars = Files.list(target)) {
      Path cliJar =
          jars.filter(jar -> jar.getFileName().toString().matches("isochrone-cli-.*\\.jar"))
              .findFirst()
              .orElseThrow();
      return Stream.concat(
              Stream.of(cliJar),
              Arrays.stream(
                      Files.readString(target.resolve("launcher.classpath")).strip().split(":"))
                  .map(target::resolve))
          .map(Path::toString)
          .collect(Collectors.joining(":"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
