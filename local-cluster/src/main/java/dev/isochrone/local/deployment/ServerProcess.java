package dev.isochrone.local.deployment;

import dev.isochrone.server.config.EnvironmentOverrides;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The process of a server, which later runs of this program find again by the file {@code pid}. The
 * system may reuse a process id, so the file also says when the process started: {@code PID TIME
 * START}, where TIME is the start by the wall clock, and START is that of {@link ProcessStat}.
 * Other systems than Linux, and releases before the field START, use the time alone.
 *
 * @param name name of the server
 * @param dir contains {@code log}, to which the server appends after each start, and {@code pid}
 */
record ServerProcess(String name, Path dir) {
  private static final String PID = "pid";
  private static final long LOOK_AGAIN_MILLIS = 20;
  private static final long COLLECTED_MILLIS = 5_000;

  /** Starts a process in its own session, so that Ctrl-C in this terminal does not reach it. */
  private static final Path SETSID = Path.of("/usr/bin/setsid");

  Path log() {
    return dir.resolve("log");
  }

  /**
   * Starts the process, which keeps running when this process ends.
   *
   * @param variables additional environment variables
   */
  void launch(List<String> command, Map<String, String> variables) throws IOException {
    noteStart(
        builder(inOwnSession(command), variables).redirectInput(new File("/dev/null")).start());
  }

  /** Starts the process as a child. Its standard input stays open as long as this process lives. */
  void launchChild(List<String> command, Map<String, String> variables) throws IOException {
    noteStart(builder(command, variables).start());
  }

  private void noteStart(Process started) throws IOException {
    String start = ProcessStat.read(started.pid()).map(stat -> " " + stat.start()).orElse("");
    Files.writeString(
        dir.resolve(PID),
        started.pid() + " " + startTime(started.toHandle()) + start + "\n",
        StandardCharsets.US_ASCII);
  }

  private ProcessBuilder builder(List<String> command, Map<String, String> variables) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    // Variables set for clients in this shell, such as a region, would override the server's file.
    builder.environment().keySet().removeIf(name -> name.startsWith(EnvironmentOverrides.PREFIX));
    builder.environment().putAll(variables);
    return builder;
  }

  /** {@code setsid} replaces itself by the command, so the process id stays the same. */
  private static List<String> inOwnSession(List<String> command) {
    return Files.isExecutable(SETSID)
        ? Stream.concat(Stream.of(SETSID.toString()), command.stream()).toList()
        : command;
  }

  /** Returns the process; empty if it is not running. */
  Optional<ProcessHandle> running() throws IOException {
    String[] fields;
    try {
      fields = Files.readString(dir.resolve(PID), StandardCharsets.US_ASCII).strip().split(" ");
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    try {
      long pid = Long.parseLong(fields[0]);
      String time = fields[1];
      Optional<String> start = fields.length > 2 ? Optional.of(fields[2]) : Optional.empty();
      return ProcessHandle.of(pid)
          .filter(ServerProcess::isRunning)
          .filter(handle ->
              start.isPresent()
                  ? ProcessStat.read(pid).map(ProcessStat::start).equals(start)
                  : startTime(handle).equals(time) || hasConfigHere(pid));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new IOException(dir.resolve(PID) + " is damaged; remove it if " + name + " is down");
    }
  }

  private static String startTime(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toString).orElse("-");
  }

  /**
   * Whether the process was started with a configuration in this directory. This recognizes a
   * server whose file {@code pid} has only a time, which no longer matches once the machine's clock
   * has been set.
   */
  private boolean hasConfigHere(long pid) {
    try {
      byte[] arguments = Files.readAllBytes(Path.of("/proc", Long.toString(pid), "cmdline"));
      return new String(arguments, StandardCharsets.UTF_8)
          .contains("\0--config\0" + dir + File.separator);
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isRunning(ProcessHandle process) {
    return process.isAlive()
        && ProcessStat.read(process.pid()).filter(ProcessStat::hasEnded).isEmpty();
  }

  /** Sends a signal such as {@code STOP}, if the process is running. */
  void signal(String signal) throws IOException {
    Optional<ProcessHandle> running = running();
    if (running.isEmpty()) {
      return;
    }
    Process kill =
        new ProcessBuilder("kill", "-" + signal, Long.toString(running.get().pid()))
            .inheritIO()
            .start();
    try {
      int status = kill.waitFor();
      if (status != 0) {
        throw new IOException("kill -" + signal + " of " + name + " ended with " + status);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while " + name + " got " + signal, e);
    }
  }

  /**
   * Ends processes in parallel, and waits until they have ended.
   *
   * @param isClean whether they get SIGTERM first; otherwise SIGKILL
   * @param millis how long each may take before it is killed
   */
  static void end(Collection<ProcessHandle> processes, boolean isClean, long millis)
      throws IOException, InterruptedException {
    for (ProcessHandle process : processes) {
      var _ = isClean ? process.destroy() : process.destroyForcibly();
    }
    for (ProcessHandle process : processes) {
      if (!awaitEnd(process, millis)) {
        var _ = process.destroyForcibly();
        if (!awaitEnd(process, millis)) {
          throw new IOException("process " + process.pid() + " does not end");
        }
      }
    }
    awaitCollected(processes);
  }

  /** Waits between two looks at a process. */
  static void pause(long millis) throws InterruptedException {
    var _ = new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Waits until the process has ended, so that its files and ports are free; returns false after
   * the timeout.
   */
  static boolean awaitEnd(ProcessHandle process, long millis) throws InterruptedException {
    for (long left = millis; isRunning(process); left -= LOOK_AGAIN_MILLIS) {
      if (left <= 0) {
        return false;
      }
      pause(LOOK_AGAIN_MILLIS);
    }
    return true;
  }

  /**
   * Waits until the parents of ended processes have collected their exit status, so that {@code ps}
   * and {@code kill -0} no longer find them. Returns after {@value #COLLECTED_MILLIS} ms in any
   * case, because a container without an init process never does that.
   */
  private static void awaitCollected(Collection<ProcessHandle> ended) throws InterruptedException {
    long left = COLLECTED_MILLIS;
    while (left > 0 && ended.stream().anyMatch(ProcessHandle::isAlive)) {
      pause(LOOK_AGAIN_MILLIS);
      left -= LOOK_AGAIN_MILLIS;
    }
  }
}
