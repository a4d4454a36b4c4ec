package dev.isochrone.sql.pgwire;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What Linux knows of the connections to one port, from {@code /proc/net}. Java's sockets don't
 * tell whether a peer has stopped answering, or has closed a connection that no thread reads.
 */
final class TcpTable {
  static final List<Path> FILES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private static final Splitter COLUMNS = Splitter.on(' ').omitEmptyStrings();
  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int STATE = 3;
  private static final int RETRANSMISSIONS = 6;
  private static final int PROBES = 8;
  private static final String ESTABLISHED = "01";
  private static final String LISTEN = "0A";

  /**
   * The state of a connection.
   *
   * @param isOpen false once an end has closed or reset it
   * @param unanswered the retransmissions and probes since the client's last acknowledgement
   */
  record Entry(boolean isOpen, int unanswered) {
    static final Entry CLOSED = new Entry(/* isOpen= */ false, 0);
  }

  private record Ends(SocketAddress local, SocketAddress remote) {}

  private final Map<Ends, Entry> open = new HashMap<>();
  private boolean hasListener;

  private TcpTable() {}

  /** Empty if the system does not show the port, as in some sandboxes. */
  static Optional<TcpTable> read(List<Path> files, int port) {
    TcpTable table = new TcpTable();
    String ending = String.format(Locale.ROOT, ":%04X ", port);
    for (Path file : files.stream().filter(Files::exists).toList()) {
      try (Stream<String> lines = Files.lines(file)) {
        lines.filter(line -> line.contains(ending)).map(COLUMNS::splitToList).forEach(table::add);
      } catch (IOException | UncheckedIOException e) {
        return Optional.empty();
      }
    }
    return table.hasListener ? Optional.of(table) : Optional.empty();
  }

  Entry get(SocketAddress local, SocketAddress remote) {
    return open.getOrDefault(new Ends(local, remote), Entry.CLOSED);
  }

  private void add(List<String> columns) {
    hasListener |= columns.get(STATE).equals(LISTEN);
    if (columns.get(STATE).equals(ESTABLISHED)) {
      int unanswered =
          HexFormat.fromHexDigits(columns.get(RETRANSMISSIONS))
              + Integer.parseInt(columns.get(PROBES));
      open.put(
          new Ends(address(columns.get(LOCAL)), address(columns.get(REMOTE))),
          new Entry(/* isOpen= */ true, unanswered));
    }
  }

  /** Parses {@code 0100007F:1CEC}. The host is printed as 32-bit words in the machine's order. */
  private static SocketAddress address(String text) {
    int colon = text.indexOf(':');
    ByteBuffer host = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < colon; at += 8) {
      host.putInt(HexFormat.fromHexDigits(text, at, at + 8));
    }
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(host.array()),
          HexFormat.fromHexDigits(text, colon + 1, text.length()));
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }
}
