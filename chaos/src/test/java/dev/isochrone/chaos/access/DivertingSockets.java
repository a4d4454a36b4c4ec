package dev.isochrone.chaos.access;

import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.SocketFactory;

/** Sends pgJDBC's requests to cancel to another node than its connection, as a balancer may. */
public final class DivertingSockets extends SocketFactory {
  private final Address other;
  private final AtomicBoolean hasConnection = new AtomicBoolean();

  public DivertingSockets(String other) {
    this.other = Address.parse(other);
  }

  @Override
  public Socket createSocket() throws IOException {
    return hasConnection.getAndSet(true) ? new Socket(other.host(), other.port()) : new Socket();
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort) {
    throw new UnsupportedOperationException();
  }
}
