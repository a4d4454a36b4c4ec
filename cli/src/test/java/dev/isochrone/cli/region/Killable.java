package dev.isochrone.cli.region;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A process that a test kills and starts again. It starts at once. */
final class Killable implements AutoCloseable {
  private final Path log;
  private final ProcessBuilder builder;
  private Process process;

  Killable(Path log, List<String> command, Map<String, String> environment) {
    this.log = log;
    builder =
        new ProcessBuilder(command)
            .directory(log.toFile().getParentFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    start();
  }

  void start() {
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until it ends by itself, and returns its exit code. */
  int await() throws InterruptedException, IOException {
    assertThat(process.waitFor(1, TimeUnit.MINUTES))
        .as("it has ended, after: %s", output())
        .isTrue();
    return process.exitValue();
  }

  /** Lets writes fail beyond this size of a file, as on a full disk; -1 ends that. */
  void limitFiles(int bytesMax) throws InterruptedException, IOException {
    var prlimit =
        new ProcessBuilder("prlimit", "--pid=" + process.pid(), "--fsize=" + bytesMax + ":");
    assertThat(prlimit.start().waitFor()).isZero();
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** The output of all its runs. */
  String output() throws IOException {
    return Files.readString(log);
  }

  @Override
  public void close() {
    kill();
  }
}
