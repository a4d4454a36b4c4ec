package dev.isochrone.sql.pgwire;

import dev.isochrone.server.Threads;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.session.Session;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends a session's notifications of {@code NOTIFY} between its transactions. At that time the
 * connection's thread is blocked reading the next request, so another thread writes them.
 *
 * <p>Both threads use the same {@link MessageWriter}, and this object's monitor hands it over. The
 * other thread may write only while {@code isIdle} is set: from a {@code ready} outside a
 * transaction until {@code pause}.
 */
final class NotificationSender {
  private final Session session;
  private final MessageWriter out;
  private final Runnable checkValid;
  private final Executor thread = Threads.worker("sql-notifications", 1);

  /**
   * How many calls of {@code onArrival} the task has not handled yet. A task starts only if this
   * was 0, so a connection has at most one task. That task blocks while its client reads nothing.
   */
  private final AtomicInteger arrivals = new AtomicInteger();

  private boolean isIdle;

  /** {@code checkValid} throws if the login has expired or is revoked. */
  NotificationSender(Session session, MessageWriter out, Runnable checkValid) {
    this.session = session;
    this.out = out;
    this.checkValid = checkValid;
  }

  /** Notes that a notification has arrived. Never blocks. */
  void onArrival() {
    if (arrivals.getAndIncrement() == 0) {
      thread.execute(() -> {
        for (int seen = arrivals.get(); seen > 0; seen = arrivals.addAndGet(-seen)) {
          sendIfIdle();
        }
      });
    }
  }

  /**
   * Ends an answer with {@code ReadyForQuery}. The caller must not use the writer until {@link
   * #pause}.
   *
   * @param status the transaction's status in the protocol; {@code I} means that none is open
   */
  synchronized void ready(char status) {
    if (status == 'I') {
      writeAll();
    }
    out.begin('Z').int8(status).end();
    out.endRequest();
    isIdle = status == 'I';
  }

  /** Takes the writer back for the connection's thread. */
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
