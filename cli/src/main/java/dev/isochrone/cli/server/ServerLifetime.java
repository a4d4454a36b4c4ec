package dev.isochrone.cli.server;

import com.google.common.base.Throwables;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.OutputException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Blocks until the server is asked to stop or a component fails. */
final class ServerLifetime {
  private static final Logger LOG = LoggerFactory.getLogger(ServerLifetime.class);

  /** Completed with the first failure, or with empty if the server was asked to stop. */
  private final CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();

  /** Logs which environment variables override the configuration file, without their values. */
  static void logOverrides(Set<String> variables) {
    if (!variables.isEmpty()) {
      LOG.info("settings overridden by environment variables: {}", String.join(", ", variables));
    }
  }

  /** Ends the server because a component failed. Thread-safe. */
  void fail(Throwable failure) {
    end.complete(Optional.of(failure));
  }

  boolean hasFailed() {
    return end.isDone() && end.join().isPresent();
  }

  /**
   * Runs {@code action} when the server ends, on the thread that ends it; immediately if it has
   * already ended.
   */
  void onEnd(Runnable action) {
    var _ = end.thenRun(action);
  }

  /** Ends the server when the stream ends. */
  void stopAtEndOf(InputStream stream) {
    Threads.daemon("end-with-stdin", () -> readToEnd(stream)).start();
  }

  private void readToEnd(InputStream stream) {
    try {
      var _ = stream.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // A stream that can't be read has ended, too.
    }
    end.complete(Optional.empty());
  }

  /**
   * Waits until the server ends, prints the failure if there was one, and returns the exit code.
   *
   * @param server "node" or "controller", for the message
   */
  int awaitEnd(String server, PrintWriter err) throws InterruptedException {
    Optional<Throwable> failure;
    try {
      failure = end.get();
    } catch (ExecutionException e) {
      throw new AssertionError(e);
    }
    if (failure.isEmpty()) {
      return ExitCode.DONE.number();
    } else if (failure.get() instanceof RefusedException refused) {
      err.println("isochrone: the " + server + " stopped: " + refused.refusal().message());
      err.println("  " + refused.refusal().code().nextStep());
      return ExitCode.of(refused.refusal().kind()).number();
    }
    err.println("isochrone: the " + server + " stopped: " + failure.get());
    if (failure.get().getCause() != null) {
      err.println("  Cause: " + Throwables.getRootCause(failure.get()));
    }
    err.println("  Start it again; report this error if it happens again.");
    return ExitCode.DEFECT.number();
  }

  /**
   * Prints that the server has started. A failure is only logged, so that the server serves even if
   * its output is on a full disk.
   */
  static void announce(PrintWriter out, String line) {
    try {
      out.println(line);
      out.flush();
    } catch (OutputException e) {
      LOG.warn("standard output can't be written: {}", line);
    }
  }
}
