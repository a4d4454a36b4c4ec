package dev.isochrone.local;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Reserves TCP ports for servers that start later or restart, against all processes that reserve
 * the same way. A reservation is a socket on the UDP port of the same number: only one can exist,
 * it leaves the TCP port to the server, and it ends with this process.
 */
public final class PortReservations {
  private final int reservationsMax;

  @GuardedBy("this") private final Queue<DatagramSocket> reservations = new ArrayDeque<>();

  /**
   * @param reservationsMax beyond this number, the oldest reservation ends
   */
  public PortReservations(int reservationsMax) {
    this.reservationsMax = reservationsMax;
  }

  /**
   * Reserves {@code count} consecutive ports. Only the first port gets a UDP socket, so the ranges
   * of different callers must be equal or disjoint. Returns false if the ports are reserved, or a
   * server listens on one of them.
   */
  public synchronized boolean tryReserve(InetAddress address, int first, int count) {
    DatagramSocket reservation = null;
    try {
      reservation = new DatagramSocket(first, address);
      for (int port = first; port < first + count; port++) {
        probe(address, port);
      }
    } catch (IOException e) {
      if (reservation != null) {
        reservation.close();
      }
      return false;
    }
    reservations.add(reservation);
    if (reservations.size() > reservationsMax) {
      reservations.remove().close();
    }
    return true;
  }

  /**
   * Throws if a server listens on the port. The probe does not listen itself: a child process that
   * starts meanwhile holds its socket for a moment, and would keep the server from binding.
   */
  private static void probe(InetAddress address, int port) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address, port));
    }
  }
}
