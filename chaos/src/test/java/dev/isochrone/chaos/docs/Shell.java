package dev.isochrone.chaos.docs;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * An interactive shell: variables that a command exports remain available to the next one. Not
 * thread-safe.
 */
final class Shell implements AutoCloseable {
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(4);

  private final Path scratch;
  private final Process process;
  private final Writer commands;
  private final BufferedReader codes;
  private final ScheduledExecutorService timeouts = Executors.newSingleThreadScheduledExecutor();

  /** The exit code of a command, and its complete output as a terminal shows it. */
  record Result(int code, String output) {}

  private Shell(Path scratch, Process process) {
    this.scratch = scratch;
    this.process = process;
    this.commands = process.outputWriter();
    this.codes = process.inputReader();
  }

  /** Starts a shell in a directory. Its own files are in {@code scratch}. */
  static Shell open(Path directory, Map<String, String> environment, Path scratch)
      throws IOException {
    ProcessBuilder bash = new ProcessBuilder("bash", "--noprofile", "--norc");
    bash.directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD);
    bash.environment().keySet().removeIf(name -> name.startsWith("ISOCHRONE_"));
    bash.environment().putAll(environment);
    return new Shell(scratch, bash.start());
  }

  Result run(String command) throws IOException {
    Path file = scratch.resolve("command");
    Path output = scratch.resolve("printed");
    Files.writeString(file, command + "\n");
    commands.write(". '%s' >'%s' 2>&1 </dev/null; echo $?\n".formatted(file, output));
    commands.flush();
    var timeout =
        timeouts.schedule(process::destroyForcibly, COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    String code = codes.readLine();
    timeout.cancel(/* mayInterruptIfRunning= */ false);
    return new Result(
        Integer.parseInt(Objects.requireNonNullElse(code, "-1")), Files.readString(output));
  }

  @Override
  public void close() {
    timeouts.shutdownNow();
    process.children().forEach(ProcessHandle::destroy); // A failed page leaves its jobs running.
    process.destroyForcibly();
  }
}
