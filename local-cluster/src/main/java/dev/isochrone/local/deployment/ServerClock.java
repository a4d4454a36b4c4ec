package dev.isochrone.local.deployment;

import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The wall clock that the process of a server sees. Drills set it with libfaketime, which must be
 * loaded when the process starts. The process's monotonic clock is not changed, so its measured
 * durations stay right. Other processes are not affected.
 */
public final class ServerClock {
  /** Environment variable with the path of the library, if it is at another place than usual. */
  static final String VARIABLE = "FAKETIME_LIB";

  /** Instructions for users who don't have the library. */
  public static final String HOW_TO_GET_IT =
      "install libfaketime (Debian: apt-get install libfaketime), or name libfaketimeMT.so.1 in "
          + VARIABLE;

  private static final String LIBRARY = "libfaketimeMT.so.1";
  private static final List<Path> LIBRARY_DIRECTORIES =
      List.of(Path.of("/usr/lib"), Path.of("/usr/lib64"), Path.of("/usr/local/lib"));
  private static final int DEPTH_MAX = 3;

  private final Path file;

  /**
   * @param file contains the offset in seconds; missing if the clock can't be set
   */
  ServerClock(Path file) {
    this.file = file;
  }

  /** Finds the library. */
  public static Optional<Path> library(Map<String, String> environment) {
    String named = environment.get(VARIABLE);
    if (named != null && !named.isBlank()) {
      return Optional.of(Path.of(named)).filter(Files::isRegularFile);
    }
    return LIBRARY_DIRECTORIES.stream()
        .filter(Files::isDirectory)
        .flatMap(directory -> findIn(directory).stream())
        .findFirst();
  }

  private static Optional<Path> findIn(Path directory) {
    try (Stream<Path> files =
        Files.find(directory, DEPTH_MAX, (file, attributes) -> file.endsWith(LIBRARY))) {
      return files.findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns whether the clock can be set. */
  public boolean isAdjustable() {
    return Files.exists(file);
  }

  /**
   * Sets the clock. A running process notices within a second. If {@link #isAdjustable} was false,
   * it becomes true with the next start of the server.
   *
   * @param ahead how far the clock is ahead of the machine's; negative: behind
   */
  public void set(Duration ahead) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    String offset = String.format(Locale.ROOT, "%+d%n", ahead.toSeconds());
    FileReplacement.write(file, offset.getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns the variables with which the process must start; none if the clock can't be set. */
  Map<String, String> variables() throws IOException {
    if (!isAdjustable()) {
      return Collections.emptyMap();
    }
    Path library =
        library(System.getenv())
            .orElseThrow(
                () -> new IOException("the clock of this server can't be set: " + HOW_TO_GET_IT));
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", file.toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        // Otherwise libfaketime 0.9.10 changes the deadlines of the JVM's timed waits: they end at
        // once, and all threads spin.
        "FAKETIME_FORCE_MONOTONIC_FIX", "0",
        "FAKETIME_DISABLE_SHM", "1",
        "NO_FAKE_STAT", "1");
  }
}
