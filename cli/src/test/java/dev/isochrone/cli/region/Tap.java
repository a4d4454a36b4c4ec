package dev.isochrone.cli.region;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A proxy on loopback that keeps all bytes that pass it, in both directions. */
final class Tap implements AutoCloseable {
  private final ServerSocket server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<ByteArrayOutputStream> streams = new ConcurrentLinkedQueue<>();

  Tap(int port, int targetPort) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    server = new ServerSocket(port, 50, loopback);
    threads.execute(() -> {
      while (!server.isClosed()) {
        try {
          connect(server.accept(), loopback, targetPort);
        } catch (IOException e) {
          // The tap is closed, or the target is down.
        }
      }
    });
  }

  private void connect(Socket caller, InetAddress host, int port) throws IOException {
    try {
      Socket target = new Socket(host, port);
      threads.execute(() -> copy(caller, target));
      threads.execute(() -> copy(target, caller));
    } catch (IOException e) {
      caller.close();
    }
  }

  private void copy(Socket from, Socket to) {
    ByteArrayOutputStream kept = new ByteArrayOutputStream();
    streams.add(kept);
    byte[] buffer = new byte[16 << 10];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        kept.write(buffer, 0, length);
        out.write(buffer, 0, length);
      }
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  /** The bytes of each direction of each connection so far. */
  List<byte[]> streams() {
    return streams.stream().map(ByteArrayOutputStream::toByteArray).toList();
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdown();
  }
}
