package dev.isochrone.sql.pgwire;

import dev.isochrone.server.Threads;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.session.Session;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends a session's notifications between its transactions. The connection's thread then waits for
 * a request, so another thread writes. The monitor hands the writer from one to the other.
 */
final class NotificationSender {
  private final Session session;
  private final MessageWriter out;
  private final Runnable checkValid;
  private final Executor thread = Threads.worker("sql-notifications", 1);

  /**
   * The arrivals that no task has looked at. A connection has at most one task, which blocks while
   * its client reads nothing.
   */
  private final AtomicInteger arrivals = new AtomicInteger();

  private boolean isIdle;

  /** {@code checkValid} throws if the login has expired or is revoked. */
  NotificationSender(Session session, MessageWriter out, Runnable checkValid) {
    this.session = session;
    this.out = out;
    this.checkValid = checkValid;
  }

  /** Never blocks. */
  void onArrival() {
    if (arrivals.getAndIncrement() == 0) {
      thread.execute(() -> {
        for (int seen = arrivals.get(); seen > 0; seen = arrivals.addAndGet(-seen)) {
          sendIfIdle();
        }
      });
    }
  }

  /** Ends an answer with {@code ReadyForQuery}, and gives up the writer until {@link #pause}. */
  synchronized void ready(char status) {
    if (status == 'I') {
      writeAll();
    }
    out.begin('Z').int8(status).end();
    out.endRequest();
    isIdle = status == 'I';
  }

  synchronized void pause() {
    isIdle = false;
  }

  private synchronized void sendIfIdle() {
    try {
      if (isIdle) {
        writeAll();
        out.endRequest();
      }
    } catch (SqlException e) {
      session.activity().terminate(e);
    } catch (UncheckedIOException e) {
      isIdle = false; // The connection's thread finds the socket closed, too.
    }
  }

  private void writeAll() {
    for (var next = session.channels().poll(); next.isPresent(); next = session.channels().poll()) {
      checkValid.run();
      out.begin('A')
          .int32(next.get().pid())
          .string(next.get().channel())
          .string(next.get().payload())
          .end();
    }
  }
}
