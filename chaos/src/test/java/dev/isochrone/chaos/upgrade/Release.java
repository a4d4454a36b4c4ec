package dev.isochrone.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.local.NodeCommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.opentest4j.TestAbortedException;

/** A released version, built from this repository's history. */
record Release(Path dir) {
  private static final int COMMIT_MISSING = 3;

  /** Returns the released versions, the oldest first. */
  static List<String> versions() throws IOException {
    return Files.readAllLines(Path.of("releases")).stream()
        .map(line -> line.substring(0, line.indexOf(' ')))
        .toList();
  }

  /** Returns a version and all later ones. */
  static List<String> versionsFrom(String first) throws IOException {
    List<String> versions = versions();
    return versions.subList(versions.indexOf(first), versions.size());
  }

  static Release latest() throws IOException, InterruptedException {
    List<String> versions = versions();
    return build(versions.get(versions.size() - 1));
  }

  /**
   * Builds a release unless that is done already. Without its commit, as in a shallow clone, the
   * test is skipped; .ci/run then says so.
   */
  static Release build(String version) throws IOException, InterruptedException {
    Result result = run(List.of(Path.of("build-released.sh").toAbsolutePath().toString(), version));
    if (result.exitCode() == COMMIT_MISSING) {
      throw new TestAbortedException(result.errors());
    }
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return new Release(Path.of(result.output().strip()));
  }

  /** The class path of the release's client. */
  String jars() {
    Path jars = dir.resolve("cli").resolve("target");
    return jars + "/*:" + jars + "/lib/*";
  }

  /** The command line of the release's servers. */
  NodeCommandLine program() {
    return InstalledServers.program(dir.resolve("cli").resolve("target"));
  }

  /** Runs a command of the release, which must succeed, and returns its output. */
  String isochrone(String... arguments) throws IOException, InterruptedException {
    Result result = run(command(arguments));
    assertThat(result.exitCode()).as("%s:%n%s", List.of(arguments), result.errors()).isZero();
    return result.output();
  }

  /** Runs a command of the release, which must fail, and returns its output and errors. */
  String failingIsochrone(String... arguments) throws IOException, InterruptedException {
    Result result = run(command(arguments));
    assertThat(result.exitCode()).as("%s:%n%s", List.of(arguments), result.errors()).isNotZero();
    return result.output() + result.errors();
  }

  /** Starts a command of the release. The caller must end the process. */
  Process start(Path log, String... arguments) throws IOException {
    return builder(command(arguments))
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  private List<String> command(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(dir.resolve("isochrone").toString());
    command.addAll(List.of(arguments));
    return command;
  }

  private static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("ISOCHRONE_"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder;
  }

  private record Result(int exitCode, String output, String errors) {}

  private static Result run(List<String> command) throws IOException, InterruptedException {
    Path errors = Files.createTempFile("release", ".txt");
    try {
      Process process = builder(command).redirectError(errors.toFile()).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Result(process.waitFor(), output, Files.readString(errors));
    } finally {
      Files.delete(errors);
    }
  }
}
