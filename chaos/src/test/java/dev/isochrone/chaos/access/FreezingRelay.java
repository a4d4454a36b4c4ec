package dev.isochrone.chaos.access;

import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Relays one connection to a port of this machine, until it acts like a machine that vanished. */
final class FreezingRelay implements AutoCloseable {
  private final ServerSocket entrance = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newFixedThreadPool(2);
  private final Socket server;
  private volatile boolean isFrozen;

  FreezingRelay(int port) throws IOException {
    server = new Socket(InetAddress.getLoopbackAddress(), port);
    var _ =
        threads.submit(() -> {
          try (Socket client = entrance.accept()) {
            var unusedToo = threads.submit(() -> copy(server, client));
            return copy(client, server);
          }
        });
  }

  Address address() {
    return new Address("127.0.0.1", entrance.getLocalPort());
  }

  /** From now on the server gets nothing, not even the end of the connection. */
  void freeze() {
    isFrozen = true;
  }

  private Void copy(Socket from, Socket to) throws IOException {
    byte[] buffer = new byte[8_192];
    for (int count; (count = from.getInputStream().read(buffer)) >= 0 && !isFrozen; ) {
      to.getOutputStream().write(buffer, 0, count);
    }
    return null;
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    entrance.close();
    server.close();
  }
}
