package dev.isochrone.chaos.world.machine;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.Closeable;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Stands in for {@code ServerSocket}. */
public final class SocketListener implements Connection.Acceptor, Closeable {
  private final Program program = Program.current();
  private final int port;

  /** Empty marks the end. */
  private final BlockingQueue<Optional<Socket>> accepted = new LinkedBlockingQueue<>();

  private boolean isClosed;

  public SocketListener(int port, int unusedBacklog, InetAddress unusedHost) {
    this.port = port;
    program.machine().listen(port, this);
  }

  @Override
  public Program program() {
    return program;
  }

  @Override
  public void accept(Connection end) {
    accepted.add(Optional.of(SimulatedSocket.accepted(end)));
  }

  public Socket accept() throws SocketException {
    return Uninterruptibles.takeUninterruptibly(accepted)
        .orElseThrow(() -> new SocketException("Socket closed"));
  }

  public int getLocalPort() {
    return port;
  }

  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public void close() {
    isClosed = true;
    program.machine().stopListening(port, this);
    accepted.add(Optional.empty());
  }
}
