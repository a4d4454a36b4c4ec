package dev.isochrone.local.deployment;

import dev.isochrone.local.PortReservations;
import java.io.IOException;
import java.net.InetAddress;
import java.util.random.RandomGenerator;

/**
 * Reserves an unused part of the loopback network, 127.N.0.0, so that several clusters on one
 * machine can use the same ports.
 */
public final class FreeLoopbackRange {
  private static final int FIRST = 10;
  private static final int LAST = 250;
  private static final int PORT = 7401;

  /**
   * Each part takes two reservations, for the addresses of a cluster's first node and first
   * controller. So a process keeps its latest 32 parts.
   */
  private static final PortReservations RESERVATIONS = new PortReservations(64);

  private FreeLoopbackRange() {}

  /**
   * Reserves a part, and returns the second byte of its addresses.
   *
   * @param random selects where the search starts, so that the part of a stopped cluster is rarely
   *     chosen
   * @throws IOException no part is unused, or this machine does not support such addresses
   */
  public static int find(RandomGenerator random) throws IOException {
    int count = LAST - FIRST + 1;
    int begin = random.nextInt(count);
    for (int i = 0; i < count; i++) {
      int network = FIRST + (begin + i) % count;
      if (tryReserve("127." + network + ".1.1") && tryReserve("127." + network + ".1.200")) {
        return network;
      }
    }
    throw new IOException(
        "no addresses from 127.10.1.1 to 127.250.1.1 are free, or there are none");
  }

  private static boolean tryReserve(String address) throws IOException {
    return RESERVATIONS.tryReserve(InetAddress.getByName(address), PORT, /* count= */ 1);
  }
}
