package dev.isochrone.cli.migrate;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.sql.SqlConnections;
import dev.isochrone.hlc.Ticker;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Prints what a migration from PostgreSQL does, a line at a time, and keeps its clock. In JSON each
 * line has a phase. It also decides which failures are retried, and watches the <b>slot</b>: the
 * replication slot in PostgreSQL (the source), which keeps the WAL that the migration has yet to
 * apply.
 */
final class Progress {
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final long WAL_WARNING_BYTES = 1L << 30;

  /**
   * The SQLSTATEs of failures that may or may not pass: a lack of memory, or an object in the wrong
   * state. They are retried only a few times.
   */
  private static final Set<String> DOUBTFUL_STATES = Set.of("53200", "55000");

  private static final int DOUBTFUL_RETRIES_MAX = 3;

  private final Multiset<String> doubtfulFailures = HashMultiset.create();
  private final Consumer<CommandOutput> printer;
  private final Ticker ticker;
  private final long startNanos;
  private Duration lastLine = Duration.ZERO;
  private long nextWarningBytes = WAL_WARNING_BYTES;
  private long changes;

  Progress(Consumer<CommandOutput> printer, Ticker ticker) {
    this.printer = printer;
    this.ticker = ticker;
    startNanos = ticker.nanos();
  }

  Duration elapsed() {
    return Duration.ofNanos(ticker.nanos() - startNanos);
  }

  boolean hasPassed(Duration span, Duration since) {
    return elapsed().minus(since).compareTo(span) >= 0;
  }

  /** Returns whether it is time for another line of progress. */
  boolean isDue() {
    return hasPassed(INTERVAL, lastLine);
  }

  void onChange() {
    changes++;
  }

  void print(String phase, String message) {
    print(phase, message, Map.of());
  }

  void print(String phase, String message, Map<String, Object> members) {
    CommandOutput line = new CommandOutput().json("phase", phase).json("message", message);
    (phase + ": " + message).lines().forEach(line::line);
    new TreeMap<>(members).forEach(line::json);
    printer.accept(line);
    lastLine = elapsed();
  }

  void copying(Source source, List<PublishedTable> tables, int index, long rows)
      throws SQLException, InputException {
    PublishedTable table = tables.get(index);
    Source.Slot slot = watchSlot(source);
    long kept = slot.end() - slot.oldest();
    print(
        "copying",
        "%s (table %s of %s), %s%s rows; the slot keeps %s MiB"
            .formatted(
                table.name(),
                index + 1,
                tables.size(),
                rows,
                table.rowsEstimate() > rows ? " of about " + table.rowsEstimate() : "",
                kept >> 20),
        Map.of(
            "table",
            table.name(),
            "copied_tables",
            index,
            "tables",
            tables.size(),
            "rows",
            rows,
            "slot_bytes",
            kept));
  }

  /**
   * Prints how far the target is behind. It has all commits before this position, and before this
   * time of the source.
   */
  void lag(String phase, Source source, long position, Instant appliedUntil)
      throws SQLException, InputException {
    Source.Slot slot = watchSlot(source);
    long millis = Math.max(0, Duration.between(appliedUntil, source.now()).toMillis());
    long bytes = Math.max(0, slot.end() - position);
    long kept = slot.end() - slot.oldest();
    print(
        phase,
        "%s changes, lag %s ms and %s KiB; the slot keeps %s MiB"
            .formatted(changes, millis, bytes >> 10, kept >> 20),
        Map.of("changes", changes, "lag_millis", millis, "lag_bytes", bytes, "slot_bytes", kept));
  }

  /**
   * Returns the source's replication slot, and fails if it is gone. Warns when the WAL that it
   * keeps reaches 1 GiB, and each time that has doubled.
   */
  Source.Slot watchSlot(Source source) throws SQLException, InputException {
    Source.Slot slot =
        source
            .slot()
            .orElseThrow(() ->
                Migration.broken(
                    "the slot " + source.slotName() + " is gone, or the source has given it up"));
    long kept = slot.end() - slot.oldest();
    if (kept >= nextWarningBytes) {
      print(
          "warning",
          "the slot keeps %s MiB of WAL. If the source's disk runs short, enlarge it or run with --abandon"
              .formatted(kept >> 20));
      nextWarningBytes = 2 * kept;
    } else if (kept < WAL_WARNING_BYTES) {
      nextWarningBytes = WAL_WARNING_BYTES;
    }
    return slot;
  }

  /** Reports a transient failure and pauses; throws any other. */
  void awaitRetry(SQLException failure) throws SQLException, InterruptedException {
    if (!Jdbc.isTransient(failure)) {
      throw failure;
    }
    print("retrying", String.valueOf(failure.getMessage()));
    sleep(INTERVAL);
  }

  /** Counts a failure, and returns whether another attempt may succeed. */
  boolean mayPass(SQLException failure) {
    return Jdbc.isTransient(failure)
        && (!DOUBTFUL_STATES.contains(SqlConnections.stateOf(failure))
            || doubtfulFailures.add(String.valueOf(failure.getMessage()), 1)
                < DOUBTFUL_RETRIES_MAX);
  }

  static void sleep(Duration pause) throws InterruptedException {
    LockSupport.parkNanos(pause.toNanos());
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
