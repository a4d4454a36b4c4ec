package dev.isochrone.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reserves ports for the servers of tests, until the JVM ends. The ports lie below those that Linux
 * gives to outgoing connections. A reservation is a socket on the UDP port of the same number, so
 * no other JVM gets the port while its server is down.
 */
public final class TestPorts {
  private static final int FIRST = 10_000;
  private static final int END = 20_000;

  /** Keeps the sockets from the garbage collector, which would close them. */
  private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

  private static int next = FIRST;

  private TestPorts() {}

  /** Returns a port that no other test gets, and on which no server listens. */
  public static synchronized int free() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    while (next < END) {
      int port = next++;
      try {
        RESERVATIONS.add(new DatagramSocket(port, loopback));
        probe(loopback, port);
        return port;
      } catch (IOException e) {
        // Another test has reserved the port, or another program listens on it.
      }
    }
    throw new IllegalStateException("no free port from " + FIRST + " to " + END);
  }

  /** Returns several free ports. */
  public static List<Integer> free(int count) {
    return Stream.generate(TestPorts::free).limit(count).toList();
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
