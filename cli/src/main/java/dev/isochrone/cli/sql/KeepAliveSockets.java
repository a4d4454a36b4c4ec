package dev.isochrone.cli.sql;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Properties;
import javax.net.SocketFactory;
import jdk.net.ExtendedSocketOptions;

/**
 * Makes a wait for an answer fail once the server's machine has been silent for 30 s; Linux's
 * default is over two hours. A long statement goes on, because the machine answers TCP's probes.
 *
 * <p>pgJDBC creates this factory by its name, and asks only for unconnected sockets.
 */
public final class KeepAliveSockets extends SocketFactory {
  private static final int PROBE_SECONDS = 5;
  private static final int PROBES_MAX = 5;

  /** Sets the properties of pgJDBC that select this factory. */
  public static void configure(Properties properties) {
    properties.setProperty("socketFactory", KeepAliveSockets.class.getName());
    properties.setProperty("tcpKeepAlive", "true");
  }

  @Override
  public Socket createSocket() throws IOException {
    return new Socket()
        .setOption(ExtendedSocketOptions.TCP_KEEPIDLE, PROBE_SECONDS)
        .setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_SECONDS)
        .setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES_MAX);
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }
}
