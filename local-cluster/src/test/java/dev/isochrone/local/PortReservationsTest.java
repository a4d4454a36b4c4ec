package dev.isochrone.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.local.deployment.FreeLoopbackRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two instances share nothing but the system, like two processes. */
class PortReservationsTest {
  private static final int PORT = 7_000;

  private final PortReservations first = new PortReservations(2);
  private final PortReservations second = new PortReservations(2);
  private InetAddress address;

  @BeforeEach
  void findAddress() throws IOException {
    int network = FreeLoopbackRange.find(RandomGenerator.getDefault());
    address = InetAddress.getByName("127." + network + ".1.1");
  }

  @Test
  void tryReserve_beforeAndAfterTheServerRuns_isRefusedToOthers() throws IOException {
    assertThat(first.tryReserve(address, PORT, 4)).isTrue();
    assertThat(second.tryReserve(address, PORT, 4)).isFalse();

    new ServerSocket(PORT, 1, address).close();

    assertThat(second.tryReserve(address, PORT, 4)).isFalse();
  }

  @Test
  void tryReserve_otherProgramListens_isRefusedUntilItEnds() throws IOException {
    try (ServerSocket other = new ServerSocket(PORT + 3, 1, address)) {
      assertThat(first.tryReserve(other.getInetAddress(), PORT, 4)).isFalse();
    }

    assertThat(second.tryReserve(address, PORT, 4)).isTrue();
  }

  @Test
  void tryReserve_beyondTheLimit_endsTheOldestReservation() {
    for (int i = 0; i < 3; i++) {
      assertThat(first.tryReserve(address, PORT + i, 1)).isTrue();
    }

    assertThat(second.tryReserve(address, PORT, 1)).isTrue();
    assertThat(second.tryReserve(address, PORT + 1, 1)).isFalse();
  }
}
