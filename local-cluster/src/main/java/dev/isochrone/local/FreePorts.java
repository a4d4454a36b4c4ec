package dev.isochrone.local;

import static dev.isochrone.local.InProcessClusterConfig.PORTS;
import static dev.isochrone.local.InProcessClusterConfig.PORT_STRIDE;

import java.io.IOException;
import java.net.InetAddress;

/** Reserves ports on the loopback address, below those that Linux gives to outgoing connections. */
public final class FreePorts {
  private static final int FIRST = 20_000;
  private static final int END = 32_000;

  /** One reservation for each server. The range has room for four processes at this limit. */
  private static final PortReservations RESERVATIONS = new PortReservations(300);

  private FreePorts() {}

  /**
   * Reserves the ports of this number of servers, and returns their base: the first port of the
   * first server. Each further server begins {@code PORT_STRIDE} ports later, and uses {@code
   * PORTS} ports. If a server's ports are taken, the search begins anew after them.
   */
  public static synchronized int baseFor(int servers) throws IOException {
    int base = FIRST;
    for (int port = FIRST; port < END; port += PORT_STRIDE) {
      if (!RESERVATIONS.tryReserve(InetAddress.getLoopbackAddress(), port, PORTS)) {
        base = port + PORT_STRIDE;
      } else if (port + PORT_STRIDE - base >= servers * PORT_STRIDE) {
        return base;
      }
    }
    throw new IOException("no free ports from " + FIRST + " to " + END);
  }
}
