package dev.isochrone.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.Ticker;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of one port, so that callers can't take the descriptors that the server
 * needs for its files and its other ports.
 *
 * <p>A connection is silent until its first byte. At most half of the limit is silent; beyond that
 * the oldest silent connection is closed. So silent callers don't lock out those that speak. At the
 * limit, new connections are refused. Thread-safe.
 */
public final class ConnectionLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  private final String port;
  private final int openMax;
  private final LongAdder dropped = new LongAdder();
  private final RejectedCallerLog warnings = new RejectedCallerLog(Ticker.system());

  /** Includes connections that are being closed, because they still have their descriptors. */
  @GuardedBy("this") private int open;

  /** What closes each silent connection, oldest first. */
  @GuardedBy("this") private final Set<Runnable> silent = new LinkedHashSet<>();

  /**
   * Creates the limit of one port, whose count of connections starts at zero.
   *
   * @param port its name in the log and in metrics
   */
  public ConnectionLimit(String port, int openMax) {
    this.port = port;
    this.openMax = openMax;
  }

  /**
   * Decides about a new connection. If the result is false, the caller must close it.
   *
   * @param spoken completes when the connection's first byte has arrived
   * @param closed completes when the connection has closed
   * @param close closes this connection later; must not block
   */
  public synchronized boolean admit(
      CompletionStage<?> spoken, CompletionStage<?> closed, Runnable close) {
    if (open >= openMax) {
      onDropped("refuses new connections");
      return false;
    }
    open++;
    silent.add(close);
    var unusedSpoken = spoken.thenRun(() -> onSpoken(close));
    var unusedClosed = closed.thenRun(() -> onClosed(close));
    if (2 * silent.size() > openMax) {
      Runnable oldest = silent.iterator().next();
      silent.remove(oldest);
      oldest.run();
      onDropped("closes connections that have sent nothing");
    }
    return true;
  }

  private synchronized void onSpoken(Runnable close) {
    silent.remove(close);
  }

  private synchronized void onClosed(Runnable close) {
    silent.remove(close);
    open--;
  }

  private void onDropped(String action) {
    dropped.increment();
    if (warnings.shouldLog(action)) {
      LOG.warn(
          "the {} port {}: {} of at most {} are open. Look for a program that leaks connections, or"
              + " raise the limit of open files and the heap",
          port,
          action,
          open(),
          openMax);
    }
  }

  synchronized int open() {
    return open;
  }

  /** Registers the metrics of the port. */
  public void bind(MeterRegistry registry) {
    Gauge.builder("isochrone_connections", this, ConnectionLimit::open)
        .description("Open connections of callers")
        .tag("port", port)
        .register(registry);
    Gauge.builder("isochrone_connections_max", this, limit -> limit.openMax)
        .description("Further connections are refused")
        .tag("port", port)
        .register(registry);
    FunctionCounter.builder("isochrone_connections_dropped", dropped, LongAdder::sum)
        .description("Connections that were refused, or closed because too many were silent")
        .tag("port", port)
        .register(registry);
  }
}
