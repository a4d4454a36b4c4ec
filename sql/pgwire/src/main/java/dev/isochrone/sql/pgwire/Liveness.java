package dev.isochrone.sql.pgwire;

import java.io.IOException;
import java.net.Socket;
import jdk.net.ExtendedSocketOptions;

/**
 * Decides whether a client is gone, from one sample of its connection a second. A client that is
 * idle or reads slowly is not gone, because its machine answers TCP's probes. Not thread-safe.
 */
final class Liveness {
  private static final int PROBE_SECONDS = 5;

  /** A vanished client must lose its locks within 30 s, including the wait for the first probe. */
  static final int SILENT_SECONDS_MAX = 20;

  /**
   * A sample comes from the kernel's table of TCP connections. That table is no snapshot, so one
   * reading can miss an open connection. A connection counts as closed only after this many
   * readings in a row.
   */
  static final int CLOSED_SECONDS_MAX = 3;

  private int silentSeconds;
  private int closedSeconds;

  /** Makes the kernel probe a quiet connection, and end it if the client stays silent. */
  static void enableProbes(Socket socket) throws IOException {
    socket.setKeepAlive(true);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, PROBE_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, SILENT_SECONDS_MAX / PROBE_SECONDS);
  }

  /** Takes this second's sample, and tells whether the client now counts as gone. */
  boolean isGoneAfter(TcpTable.Entry sample) {
    closedSeconds = sample.isOpen() ? 0 : closedSeconds + 1;
    silentSeconds = sample.unanswered() == 0 ? 0 : silentSeconds + 1;
    // One unanswered probe proves nothing: while the client's receive window is full, probes can be
    // two minutes apart, and one may simply be lost.
    return closedSeconds >= CLOSED_SECONDS_MAX
        || (silentSeconds >= SILENT_SECONDS_MAX && sample.unanswered() > 1);
  }
}
