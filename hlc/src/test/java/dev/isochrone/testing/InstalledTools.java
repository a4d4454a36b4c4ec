package dev.isochrone.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Finds the programs of {@code chaos/tools/install-NAME.sh}. */
public final class InstalledTools {
  private InstalledTools() {}

  /**
   * Returns the program in {@code chaos/.tools}, else on the PATH. Without it, the test is skipped,
   * or fails if {@code chaos.required} is set.
   */
  public static Path find(String name) {
    Stream<Path> path =
        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":", -1)).map(Path::of);
    Optional<Path> found =
        Stream.concat(above("chaos/.tools"), path)
            .map(directory -> directory.resolve(name))
            .filter(Files::isExecutable)
            .findFirst();
    String reason = name + " is not installed: run chaos/tools/install-" + name + ".sh";
    if (found.isEmpty() && Boolean.getBoolean("chaos.required")) {
      throw new AssertionError(reason);
    }
    return found.orElseThrow(() -> new TestAbortedException(reason));
  }

  /** The path in the working directory and in each one above it. */
  static Stream<Path> above(String path) {
    return Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
        .map(directory -> directory.resolve(path));
  }
}
