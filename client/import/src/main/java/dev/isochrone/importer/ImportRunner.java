package dev.isochrone.importer;

import dev.isochrone.importer.ImportPlanner.Step;
import dev.isochrone.importer.format.ParsedLine;
import dev.isochrone.importer.format.RowReader;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs an import: reads the file, sends rows and handles the answers, as decided by {@link
 * ImportPlanner}. The thread that calls {@link #run} owns the planner. Another thread reads the
 * file ahead, so that a slow standard input does not delay the processing of answers.
 */
public final class ImportRunner {
  /** Limit of lines read but not sent; enough that sending never waits for the disk. */
  private static final int READ_AHEAD_KIB_MAX = 16 << 10;

  /** Memory per row in addition to its line, in KiB: key, document and queue entries. */
  private static final int ROW_KIB = 16;

  private static final int EVENTS_MAX = 1 << 16;

  private static final long POLL_MILLIS = 100;

  /** Sends a row. The future completes with the region that wrote it, or with a refusal. */
  @FunctionalInterface
  public interface RowSender {
    CompletableFuture<Region> put(Key key, Document document);

    /** Sends the rows that {@link #put} has held back, because no further one is ready. */
    default void flush() {}
  }

  /** Receives events on the thread that calls {@link #run}. */
  public interface Listener {
    /** Called for an invalid line. */
    void onInvalidLine(ParsedLine.BadLine line);

    /** Called for a row that was refused or whose outcome is unknown. */
    void onRefused(ParsedLine.Row row, Refusal why);

    /** Called regularly with the current summary. */
    void onProgress(ImportSummary count);
  }

  /** Events that other threads send to the thread that runs the import. */
  private sealed interface Event {
    record Read(ParsedLine line) implements Event {}

    record EndOfFile(Optional<IOException> readError) implements Event {}

    record Answered(ParsedLine.Row row, @Nullable Region home, @Nullable Throwable failure)
        implements Event {}

    record UnexpectedFailure(Throwable why) implements Event {}
  }

  private final ImportPlanner planner;
  private final RowReader rows;
  private final RowSender sender;
  private final Listener listener;

  /** Never full, because the limits of lines read ahead and in flight are much lower. */
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>(EVENTS_MAX);

  private final Semaphore readAhead = new Semaphore(READ_AHEAD_KIB_MAX);
  private volatile boolean interrupted;

  public ImportRunner(ImportPlanner planner, RowReader rows, RowSender sender, Listener listener) {
    this.planner = planner;
    this.rows = rows;
    this.sender = sender;
    this.listener = listener;
  }

  /** Stops sending; {@link #run} returns when all sent rows are answered. Thread-safe. */
  public void interrupt() {
    interrupted = true;
  }

  /**
   * Processes the file until its end or until the import stops.
   *
   * @return the error if the file could not be read completely
   */
  public Optional<IOException> run() throws InterruptedException {
    Thread reader = new Thread(this::readAll, "import-reader");
    reader.setDaemon(true);
    reader.start();
    Optional<IOException> readError = Optional.empty();
    try {
      while (!planner.isFinished()) {
        Event event = events.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        for (; event != null; event = events.poll()) {
          if (event instanceof Event.EndOfFile end) {
            readError = end.readError();
          }
          handle(event);
        }
        if (interrupted) {
          planner.interrupt();
        }
        executeSteps();
        sender.flush();
        listener.onProgress(planner.summary());
      }
      return readError;
    } finally {
      reader.interrupt();
    }
  }

  private void handle(Event event) {
    if (event instanceof Event.Read read) {
      planner.read(read.line());
    } else if (event instanceof Event.EndOfFile end) {
      if (end.readError().isPresent()) {
        planner.unreadable();
      } else {
        planner.endOfFile();
      }
    } else if (event instanceof Event.Answered answered) {
      handleAnswer(answered);
    } else if (event instanceof Event.UnexpectedFailure failure) {
      throw new IllegalStateException(failure.why());
    } else {
      throw new AssertionError(event);
    }
  }

  private void handleAnswer(Event.Answered answered) {
    if (answered.home() != null) {
      planner.written(answered.row(), answered.home());
      return;
    }
    Throwable failure = answered.failure();
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof RefusedException refused)) {
      throw new IllegalStateException(cause);
    }
    planner.refused(answered.row(), refused.refusal());
    listener.onRefused(answered.row(), refused.refusal());
  }

  private void executeSteps() {
    for (Step step = planner.next(); step != Step.Wait.WAIT; step = planner.next()) {
      if (step instanceof Step.Send send) {
        readAhead.release(cost(send.row()));
        send(send.row());
      } else if (step instanceof Step.ReportError reportError) {
        readAhead.release(cost(reportError.line()));
        listener.onInvalidLine(reportError.line());
      } else {
        throw new AssertionError(step);
      }
    }
  }

  private void send(ParsedLine.Row row) {
    CompletableFuture<Region> unused =
        sender
            .put(row.key(), row.document())
            .whenComplete((home, failure) -> events.add(new Event.Answered(row, home, failure)));
  }

  private void readAll() {
    try {
      for (Optional<ParsedLine> line = rows.next(); line.isPresent(); line = rows.next()) {
        readAhead.acquire(cost(line.get()));
        events.add(new Event.Read(line.get()));
      }
      events.add(new Event.EndOfFile(Optional.empty()));
    } catch (IOException e) {
      events.add(new Event.EndOfFile(Optional.of(e)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The import has ended.
    } catch (RuntimeException | Error e) {
      events.add(new Event.UnexpectedFailure(e));
    }
  }

  private static int cost(ParsedLine line) {
    return Math.min(READ_AHEAD_KIB_MAX, ROW_KIB + (line.bytes() >> 10));
  }
}
