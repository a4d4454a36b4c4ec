package dev.isochrone.sql.pgwire;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.CallerCertificatePolicy;
import dev.isochrone.server.CannotListenException;
import dev.isochrone.server.ConnectionLimit;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RejectedCallerLog;
import dev.isochrone.server.Threads;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.wire.tls.Revocations;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens for PostgreSQL's clients, and gives each a thread. Thread-safe. */
public final class SqlServer implements AutoCloseable {
  public static final int SESSIONS_MAX = 1_000;
  static final Duration LOGIN_MAX = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(SqlServer.class);

  /** Enough for the deepest statement that the parser accepts. Unused pages cost no memory. */
  public static final long STACK_BYTES = 8 << 20;

  /** Room for connections that log in, cancel, or are told that there are too many. */
  private static final int SPARE_CONNECTIONS = 128;

  /** A message takes many times its size once it is parsed. */
  private static final int HEAP_BYTES_PER_MESSAGE_BYTE = 16;

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

  /**
   * What this server needs from the node on which it runs. A <b>pid</b> is the number that
   * identifies a connection to clients, like PostgreSQL's process id. A client cancels a statement
   * over a new connection, which may reach another node. Each {@code address} is that of the client
   * that asks to cancel.
   */
  public interface Node {
    Node ALONE = CancelKey.pidsOf("", 0)::getAsInt;

    int nextPid();

    /** Why clients should use another node now; empty if this one serves. It must not block. */
    default Optional<String> whyOutOfService() {
      return Optional.empty();
    }

    /** Passes a request to cancel to other nodes, and waits for them. */
    default void forwardCancel(CancelKey key, String address) {}

    /** A request to cancel had the key of a connection of this server. */
    default void onCancelled(int pid, String address) {}
  }

  private final ServerSocket listener;
  private final Node node;
  private final Duration closeGrace;
  private final ConnectionLimit limit;
  private final Connection.Shared shared;
  private final Map<Integer, Running> connections = new ConcurrentHashMap<>();
  private final ScheduledExecutorService sweeper = Threads.scheduler("sql-sweeper");
  private final Thread acceptor = Threads.vital("sql-acceptor", this::acceptAll);

  private record Running(Connection connection, Thread thread) {}

  private SqlServer(
      ServerSocket listener,
      ListenConfig config,
      int sessionsMax,
      Engine engine,
      Authenticator authenticator,
      Node node) {
    long messageBytes =
        Math.max(
            MessageReader.MESSAGE_BYTES_MAX + MessageReader.MESSAGE_BYTES_MAX / 4,
            Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_MESSAGE_BYTE);
    this.listener = listener;
    this.node = node;
    this.closeGrace = config.closeGrace();
    this.limit = new ConnectionLimit("sql", sessionsMax + SPARE_CONNECTIONS);
    this.shared =
        new Connection.Shared(
            engine,
            authenticator,
            config.tls().map(CallerCertificatePolicy::createContext),
            config.tls().map(tls -> tls.credentials().revocations()).orElse(Revocations.NONE),
            new RejectedCallerLog(engine.ticker()),
            new Semaphore(sessionsMax),
            new Semaphore(Ints.saturatedCast(messageBytes)),
            new StatementCounts(),
            this::onCancelRequest,
            node::whyOutOfService);
  }

  /**
   * Starts to listen.
   *
   * @param sessionsMax how many connections may be logged in
   * @throws CannotListenException if the host is not a loopback address and there is no TLS, or the
   *     port can't be bound
   */
  public static SqlServer listen(
      ListenConfig config, int sessionsMax, Engine engine, Authenticator authenticator, Node node)
      throws CannotListenException {
    InetSocketAddress address = config.socketAddress();
    ServerSocket listener;
    try {
      listener = new ServerSocket(address.getPort(), SESSIONS_MAX, address.getAddress());
    } catch (IOException e) {
      throw CannotListenException.cannotBind(config, e);
    }
    SqlServer server = new SqlServer(listener, config, sessionsMax, engine, authenticator, node);
    if (TcpTable.read(TcpTable.FILES, server.port()).isEmpty()) {
      LOG.warn(
          "the SQL port is not in {}, so only idle connections notice that their client is gone",
          TcpTable.FILES);
    }
    server.acceptor.start();
    Threads.every(server.sweeper, SWEEP_INTERVAL, server::sweep);
    return server;
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Registers the metrics of connections and statements. */
  public void bind(MeterRegistry registry) {
    limit.bind(registry);
    shared.counts().bind(registry);
  }

  private void acceptAll() {
    while (!listener.isClosed()) {
      int pid = node.nextPid();
      try {
        // The ids form a cycle, so an old connection may still have this one.
        if (!connections.containsKey(pid)) {
          start(listener.accept(), pid);
        }
      } catch (IOException e) {
        if (!listener.isClosed()) {
          LOG.warn("the SQL port can't accept a connection: {}", e.getMessage());
          LockSupport.parkNanos(SWEEP_INTERVAL.toNanos());
        }
      }
    }
  }

  private void start(Socket socket, int pid) {
    CancelKey key = new CancelKey(pid, (int) shared.engine().random().getAsLong());
    Connection connection = new Connection(socket, key, shared);
    CompletableFuture<Void> closed = new CompletableFuture<>();
    if (!limit.admit(connection.loggedIn(), closed, connection::close)) {
      connection.close();
      return;
    }
    Runnable task =
        () -> {
          try {
            connection.run();
          } catch (RuntimeException e) { // It must not end the process.
            LOG.error("a SQL connection failed unexpectedly", e);
          } finally {
            connections.remove(pid);
            closed.complete(null);
          }
        };
    Thread thread = new Thread(null, task, "sql-" + pid, STACK_BYTES);
    thread.setDaemon(true);
    connections.put(pid, new Running(connection, thread));
    thread.start();
  }

  /**
   * Cancels here, or else at other nodes. The client waits until this method ends, so the cancel
   * does not hit its next statement.
   */
  private void onCancelRequest(CancelKey key, String address) {
    if (!cancel(key, address)) {
      node.forwardCancel(key, address);
    }
  }

  /** Cancels a statement without waiting. Returns whether a connection here has the key. */
  public boolean cancel(CancelKey key, String address) {
    Running running = connections.get(key.pid());
    boolean isFound = running != null && running.connection().cancel(key);
    if (isFound) {
      node.onCancelled(key.pid(), address);
    }
    return isFound;
  }

  /**
   * Runs once a second. Ends the connections whose login or termination takes too long, whose
   * certificate is revoked, or whose client is gone according to the kernel's table of TCP sockets.
   * If the node is out of service, it also sends the sessions away.
   */
  void sweep() {
    List<Connection> all = connections.values().stream().map(Running::connection).toList();
    all.forEach(connection -> connection.closeIfExpired(LOGIN_MAX));
    node.whyOutOfService().ifPresent(why -> all.forEach(connection -> connection.sendAway(why)));
    if (!all.isEmpty()) {
      TcpTable.read(TcpTable.FILES, port())
          .ifPresent(table -> all.forEach(connection -> connection.closeIfGone(table)));
    }
  }

  /** Ends all connections with 57P01, and waits for their transactions to roll back. */
  @Override
  public void close() {
    stopAccepting();
    connections.values().forEach(running -> running.connection().stop());
    awaitThreads();
    kill();
  }

  /** Ends all connections as a crash would. */
  public void kill() {
    stopAccepting();
    connections.values().forEach(running -> running.connection().close());
    awaitThreads();
  }

  private void stopAccepting() {
    sweeper.shutdownNow();
    try {
      listener.close();
    } catch (IOException e) {
      LOG.warn("the SQL port did not close: {}", e.getMessage());
    }
    LockSupport.unpark(acceptor);
    Uninterruptibles.joinUninterruptibly(acceptor, closeGrace);
  }

  private void awaitThreads() {
    Ticker ticker = Ticker.system();
    long deadline = ticker.nanos() + closeGrace.toNanos();
    for (Running running : connections.values()) {
      Uninterruptibles.joinUninterruptibly(
          running.thread(), Duration.ofNanos(deadline - ticker.nanos()));
    }
  }
}
