package dev.isochrone.chaos.world.machine;

import static java.util.Objects.requireNonNull;

import com.google.common.net.InetAddresses;
import dev.isochrone.chaos.world.kernel.Jdk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A socket of the simulated network, with the methods that the SQL port and pgJDBC use. */
public final class SimulatedSocket extends Socket {
  /** As the keep-alive of the SQL port. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(25);

  private static final int BUFFER_BYTES = 8_192;
  private static final byte[] END = new byte[0];

  private final BlockingQueue<byte[]> arrived = new LinkedBlockingQueue<>();
  private final InputStream input = new Input();
  private @Nullable Connection connection;
  private int timeoutMillis;

  public SimulatedSocket() {
    super(Proxy.NO_PROXY);
  }

  static SimulatedSocket accepted(Connection end) {
    SimulatedSocket socket = new SimulatedSocket();
    socket.use(end);
    return socket;
  }

  private void use(Connection end) {
    connection = end;
    end.use(this, SILENCE_MAX, /* needsProgram= */ false, this::shutdownInput);
  }

  @Override
  public void connect(SocketAddress endpoint, int connectMillis) throws IOException {
    InetSocketAddress server = (InetSocketAddress) endpoint;
    CompletableFuture<Optional<Connection>> result = new CompletableFuture<>();
    Connection.open(
        Program.current(),
        server.getHostString(),
        server.getPort(),
        opened -> {
          if (!result.complete(opened)) {
            opened.ifPresent(Connection::close);
          }
        });
    use(
        Jdk.completeOnTimeout(result, Optional.empty(), connectMillis, TimeUnit.MILLISECONDS)
            .join()
            .orElseThrow(() -> new ConnectException("can't connect to " + server)));
  }

  private final class Input extends InputStream {
    private ByteBuffer rest = ByteBuffer.allocate(0);
    private boolean hasEnded;

    @Override
    public int read() throws IOException {
      return fill() ? Byte.toUnsignedInt(rest.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (length > 0 && !fill()) {
        return -1;
      }
      int count = Math.min(length, rest.remaining());
      rest.get(into, offset, count);
      return count;
    }

    @Override
    public int available() {
      return rest.remaining() + arrived.stream().mapToInt(packet -> packet.length).sum();
    }

    private boolean fill() throws IOException {
      if (!rest.hasRemaining() && !hasEnded) {
        byte[] packet = awaitPacket();
        hasEnded = packet.length == 0;
        rest = ByteBuffer.wrap(packet);
      }
      return rest.hasRemaining();
    }
  }

  /** Like a real socket, it ignores interrupts. */
  private byte[] awaitPacket() throws SocketTimeoutException {
    boolean isInterrupted = Thread.interrupted();
    try {
      byte[] packet =
          timeoutMillis == 0 ? arrived.take() : arrived.poll(timeoutMillis, TimeUnit.MILLISECONDS);
      if (packet == null) {
        throw new SocketTimeoutException("Read timed out");
      }
      return packet;
    } catch (InterruptedException e) {
      isInterrupted = true;
      return awaitPacket();
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public InputStream getInputStream() {
    return input;
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int single) throws IOException {
        send(new byte[] {(byte) single});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0) {
          send(Arrays.copyOfRange(bytes, offset, offset + length));
        }
      }
    };
  }

  private void send(byte[] packet) throws SocketException {
    Connection end = requireNonNull(connection);
    if (!end.isOpen()) {
      throw new SocketException("Broken pipe");
    }
    end.send(() -> end.peerUser(SimulatedSocket.class).arrived.add(packet));
  }

  @Override
  public void shutdownInput() {
    arrived.add(END);
  }

  @Override
  public void shutdownOutput() throws SocketException {
    send(END);
  }

  @Override
  public synchronized void close() {
    if (connection != null) {
      connection.close();
    }
    shutdownInput();
  }

  @Override
  public boolean isConnected() {
    return connection != null;
  }

  @Override
  public InetAddress getInetAddress() {
    return InetAddresses.forString(requireNonNull(connection).peerMachine().host());
  }

  @Override
  public SocketAddress getRemoteSocketAddress() {
    return new InetSocketAddress(getInetAddress(), 0);
  }

  @Override
  public synchronized void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public synchronized int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public synchronized int getSendBufferSize() {
    return BUFFER_BYTES;
  }

  @Override
  public void setTcpNoDelay(boolean isOn) {}

  @Override
  public void setKeepAlive(boolean isOn) {}

  @Override
  public <T> Socket setOption(SocketOption<T> name, T value) {
    return this;
  }
}
