package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.pgwire.TcpTable.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From the kernel's lines to the end of a connection. */
class LivenessTest {
  private static final int NEVER = -1;

  @Test
  void read_findsRetransmissionsProbesAndClosedEnds(@TempDir Path dir) throws IOException {
    String lines =
        """
          sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
           0: 0100007F:1CEC 00000000:0000 0A 00000000:00000000 00:00000000 00000000   100        0 11
           1: 0100007F:1CEC 0100007F:0001 01 00000010:00000000 01:00000100 0000000A   100        0 12
           2: 0000000000000000FFFF00000100007F:1CEC 0000000000000000FFFF00000100007F:0002 01 0:0 02:0 00000000 100 12 13
           3: 0100007F:1CEC 0100007F:0003 08 00000000:00000001 02:00000100 00000000   100        0 14
        """;
    List<Path> files = List.of(Files.writeString(dir.resolve("tcp"), lines), dir.resolve("tcp6"));

    TcpTable table = TcpTable.read(files, 7404).orElseThrow();

    assertThat(List.of(1, 2, 3, 4))
        .map(port -> table.get(loopback(7404), loopback(port)))
        .containsExactly(open(10), open(12), Entry.CLOSED, Entry.CLOSED);
    assertThat(TcpTable.read(files, 7405)).as("a port that is not shown").isEmpty();
  }

  @Test
  void isGoneAfter_lastingSilenceOrClose_isTrue() {
    assertThat(goneAt(second -> open(1 + second / 5))).isEqualTo(Liveness.SILENT_SECONDS_MAX);
    assertThat(goneAt(second -> Entry.CLOSED)).isEqualTo(Liveness.CLOSED_SECONDS_MAX);
  }

  @Test
  void isGoneAfter_lossyLinkOneLostProbeOrMissedLines_isFalse() {
    assertThat(goneAt(second -> open(second % 10))).isEqualTo(NEVER);
    assertThat(goneAt(second -> open(1))).isEqualTo(NEVER);
    assertThat(goneAt(second -> second % 2 == 0 ? Entry.CLOSED : open(0))).isEqualTo(NEVER);
  }

  private static int goneAt(IntFunction<Entry> samples) {
    Liveness liveness = new Liveness();
    for (int second = 1; second < 120; second++) {
      if (liveness.isGoneAfter(samples.apply(second))) {
        return second;
      }
    }
    return NEVER;
  }

  private static Entry open(int unanswered) {
    return new Entry(/* isOpen= */ true, unanswered);
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
