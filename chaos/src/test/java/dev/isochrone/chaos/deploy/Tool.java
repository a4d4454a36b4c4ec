package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * An external program that may not be installed.
 *
 * @param program path of the executable
 * @param environment variables that are added to the environment of the test
 */
public record Tool(Path program, Map<String, String> environment) {

  /**
   * The result of a run.
   *
   * @param text standard output and standard error in their original order
   */
  record Result(int status, String text) {}

  /**
   * Searches the PATH and the tools of this repository. Without the program, the test is skipped,
   * or fails if {@code chaos.required} is set.
   *
   * @param source how to install the program
   */
  public static Tool find(String name, String source) {
    Stream<Path> repositoryTools = Stream.of(Sources.root().resolve("chaos/.tools"));
    Stream<Path> pathDirectories =
        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(Path::of);
    return Stream.concat(repositoryTools, pathDirectories)
        .map(directory -> directory.resolve(name))
        .filter(Files::isExecutable)
        .findFirst()
        .map(program -> new Tool(program, Map.of()))
        .orElseThrow(() -> missing(name + " is not on the PATH: " + source));
  }

  /**
   * Returns the exception to throw if a tool is missing: it skips the test, or fails it if {@code
   * chaos.required} is set.
   */
  static RuntimeException missing(String reason) {
    if (Boolean.getBoolean("chaos.required")) {
      throw new AssertionError(reason);
    }
    return new TestAbortedException(reason);
  }

  public Tool with(Map<String, String> more) {
    Map<String, String> both = new HashMap<>(environment);
    both.putAll(more);
    return new Tool(program, both);
  }

  /** Runs the program and returns its output. It must end with exit code 0. */
  public String run(Path directory, Duration timeout, String... arguments)
      throws IOException, InterruptedException {
    Result result = tryRun(directory, timeout, arguments);
    assertThat(result.status())
        .as("%s %s:%n%s", program.getFileName(), List.of(arguments), result.text())
        .isZero();
    return result.text();
  }

  /**
   * Runs the program and returns its result, whatever the exit code. After the timeout, the program
   * and all its child processes are killed.
   */
  Result tryRun(Path directory, Duration timeout, String... arguments)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("tool", ".txt");
    try {
      ProcessBuilder builder =
          new ProcessBuilder(
                  Stream.concat(Stream.of(program.toString()), Arrays.stream(arguments)).toList())
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      builder.environment().putAll(environment);
      Process process = builder.start();
      process.getOutputStream().close();
      if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
        throw new AssertionError(
            program + " took longer than " + timeout.toSeconds() + " s: " + text(output));
      }
      return new Result(process.exitValue(), text(output));
    } finally {
      Files.delete(output);
    }
  }

  private static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
