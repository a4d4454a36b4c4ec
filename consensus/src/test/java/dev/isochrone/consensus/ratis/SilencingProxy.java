package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Forwards connections to a port of this machine, and can silence them: they stay open, but all
 * bytes are lost. A firewall that forgot its connections does the same.
 */
final class SilencingProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final int target;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private volatile boolean isCut;
  private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

  SilencingProxy(int target) throws IOException {
    this.target = target;
    run("accept", this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Whether there is a connection that forwards bytes. */
  boolean isConnected() {
    return connections.stream().anyMatch(connection -> !connection.isSilent);
  }

  /** Silences the existing connections for ever. New ones work, unless the proxy is cut. */
  void silence() {
    connections.forEach(connection -> connection.isSilent = true);
  }

  /** Silences all connections, and also those that are made until {@link #mend}. */
  void cut() {
    isCut = true;
    silence();
  }

  /** New connections work again. */
  void mend() {
    isCut = false;
  }

  /** Delays all bytes until {@link #release}. */
  void hold() {
    released = new CompletableFuture<>();
  }

  void release() {
    released.complete(null);
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = listener.accept();
      Connection connection = new Connection(client, new Socket(listener.getInetAddress(), target));
      connections.add(connection);
      connection.isSilent = isCut;
      run("up", () -> connection.forward(connection.client, connection.server));
      run("down", () -> connection.forward(connection.server, connection.client));
    }
  }

  private interface Task {
    void run() throws IOException;
  }

  /** A closed socket ends the task. */
  private static void run(String name, Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException closed) {
                return;
              }
            },
            "proxy-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    release();
    try {
      listener.close();
      for (Connection connection : connections) {
        connection.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Connection {
    private final Socket client;
    private final Socket server;
    private volatile boolean isSilent;

    Connection(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    /** A silent connection also hides that one side closed it. */
    void forward(Socket from, Socket to) throws IOException {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[16 * 1024];
      try {
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
          released.join();
          if (!isSilent) {
            out.write(buffer, 0, read);
          }
        }
      } finally {
        if (!isSilent) {
          close();
        }
      }
    }

    void close() throws IOException {
      client.close();
      server.close();
    }
  }
}
