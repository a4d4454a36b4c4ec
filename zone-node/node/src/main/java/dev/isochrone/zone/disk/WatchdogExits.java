package dev.isochrone.zone.disk;

import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records when the watchdog ended this node, in a text file with a line for each exit. After too
 * many exits within a short time the node refuses to start for a while, because every restart costs
 * an election. It never refuses for good: its partitions may need it. Not thread-safe.
 */
public final class WatchdogExits {
  private static final Logger LOG = LoggerFactory.getLogger(WatchdogExits.class);

  private static final String NAME = "watchdog-exits";
  private static final int REASON_CHARS_MAX = 500;

  /**
   * How many exits prevent a start.
   *
   * @param exitsMax the node does not start after this many exits
   * @param within the maximum time between the first and the last of them
   * @param pause for how long after the last of them
   */
  public record Limits(int exitsMax, Duration within, Duration pause) {
    public static final Limits DEFAULT =
        new Limits(3, Duration.ofMinutes(10), Duration.ofMinutes(1));

    public Limits {
      if (exitsMax < 1 || within.isNegative() || within.isZero()) {
        throw new IllegalArgumentException(exitsMax + " exits within " + within);
      }
    }
  }

  private final Path directory;
  private final Limits limits;

  /** Uses the file in this directory, which must exist. */
  public WatchdogExits(Path directory, Limits limits) {
    this.directory = directory;
    this.limits = limits;
  }

  /**
   * Refuses a start soon after too many exits. Differences of times count by their absolute value,
   * so a clock that was set back at most doubles the pause.
   *
   * @param wallMillis the current time, in Unix milliseconds
   */
  public void checkLimit(long wallMillis) throws RestartLimitException {
    List<String> exits = read();
    if (exits.size() < limits.exitsMax()) {
      return;
    }
    List<String> latestExits = exits.subList(exits.size() - limits.exitsMax(), exits.size());
    // read() returns only lines with a time.
    Instant first = timeOf(latestExits.get(0)).orElseThrow();
    Instant last = timeOf(latestExits.get(latestExits.size() - 1)).orElseThrow();
    Duration since = Duration.between(last, Instant.ofEpochMilli(wallMillis)).abs();
    if (Duration.between(first, last).abs().compareTo(limits.within()) <= 0
        && since.compareTo(limits.pause()) < 0) {
      throw new RestartLimitException(file(), limits, latestExits.get(latestExits.size() - 1));
    }
  }

  /**
   * Records an exit durably and removes entries that are no longer needed.
   *
   * @param wallMillis the time of the exit, in Unix milliseconds
   * @param reason whitespace is replaced, so that it fits on one line
   */
  public void add(long wallMillis, String reason) throws IOException {
    List<String> exits = new ArrayList<>(read());
    String line = reason.replaceAll("\\s+", " ");
    exits.add(
        Instant.ofEpochMilli(wallMillis)
            + " "
            + line.substring(0, Math.min(line.length(), REASON_CHARS_MAX)));
    List<String> kept = exits.subList(Math.max(0, exits.size() - limits.exitsMax()), exits.size());
    DurableFile.replace(file(), (String.join("\n", kept) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Treats an unreadable file as empty, so that it does not prevent a start. */
  private List<String> read() {
    if (!Files.exists(file())) {
      return List.of();
    }
    try {
      String text = new String(Files.readAllBytes(file()), StandardCharsets.UTF_8);
      return text.lines().filter(line -> timeOf(line).isPresent()).toList();
    } catch (IOException e) {
      LOG.warn("could not read {}; treating it as empty", file(), e);
      return List.of();
    }
  }

  private static Optional<Instant> timeOf(String line) {
    int end = line.indexOf(' ');
    try {
      return Optional.of(Instant.parse(end < 0 ? line : line.substring(0, end)));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private Path file() {
    return directory.resolve(NAME);
  }
}
