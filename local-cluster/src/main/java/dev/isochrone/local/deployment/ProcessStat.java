package dev.isochrone.local.deployment;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What Linux says about a process in {@code /proc/PID/stat} (see man page proc_pid_stat).
 *
 * @param hasEnded whether all its threads have ended, so that its files and ports are free, and
 *     only its parent has not collected its exit status (a zombie). The JDK counts it as alive
 * @param start identifies the process among all that ever had its id: the boot of the machine and
 *     the clock ticks from there to the start of the process. Setting the clock does not change it,
 *     unlike {@link ProcessHandle.Info#startInstant}
 */
record ProcessStat(boolean hasEnded, String start) {
  private static final Path PROC = Path.of("/proc");
  private static final Path BOOT_ID = PROC.resolve("sys/kernel/random/boot_id");

  /**
   * The indexes count the fields behind the name of the program, because that name may contain
   * blanks and parentheses.
   */
  private static final int STATE = 0;

  private static final int THREADS = 17;
  private static final int START_TICKS = 19;

  /** Reads the entry of a process; empty if there is no such process, or not on Linux. */
  static Optional<ProcessStat> read(long pid) {
    try {
      String stat =
          Files.readString(
              PROC.resolve(Long.toString(pid)).resolve("stat"), StandardCharsets.ISO_8859_1);
      String boot = Files.readString(BOOT_ID, StandardCharsets.US_ASCII).strip();
      String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
      return Optional.of(
          new ProcessStat(
              // A killed process first shows the state of its main thread while others still end.
              fields[STATE].equals("Z") && Integer.parseInt(fields[THREADS]) <= 1,
              boot + "/" + fields[START_TICKS]));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
