package dev.isochrone.sql.pgwire;

import com.google.common.base.Strings;
import dev.isochrone.server.RejectedCallerLog;
import dev.isochrone.sql.activity.Signal;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.pgwire.Authenticator.Login;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.session.Session;
import dev.isochrone.wire.tls.Revocations;
import dev.isochrone.wire.tls.TlsFailureMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection, from its first byte to its last. {@link #run} passes through {@link
 * Startup} and the login, and then lets {@link Requests} serve the session.
 *
 * <p>{@code run} has a thread of its own; any thread may call the other methods. Nothing interrupts
 * that thread, because it may be in the storage engine. To end it, other threads tell the session
 * to abort its statement, and shut down the socket's input or close the socket.
 */
final class Connection {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /**
   * How long the client of a terminated session has to read the reason. After that the socket is
   * closed, because a client that reads nothing would block the thread.
   */
  private static final Duration FAREWELL_MAX = Duration.ofSeconds(2);

  /** The startup parameter by which a client stays at a node that is out of service. */
  private static final String STAY = "isochrone.stay_connected";

  /**
   * What the connections of a server share.
   *
   * @param sessions a permit for each connection that may be logged in
   * @param messageBytes see {@link MessageReader}
   * @param cancel cancels the statement of the connection with a key, for the client at an address
   * @param whyOutOfService see {@link SqlServer.Node#whyOutOfService}
   */
  record Shared(
      Engine engine,
      Authenticator authenticator,
      Optional<SSLContext> tls,
      Revocations revocations,
      RejectedCallerLog rejectedCallers,
      Semaphore sessions,
      Semaphore messageBytes,
      StatementCounts counts,
      BiConsumer<CancelKey, String> cancel,
      Supplier<Optional<String>> whyOutOfService) {}

  private final Socket socket;
  private final CancelKey key;
  private final Liveness liveness = new Liveness();
  private final long acceptedNanos;
  private final Shared server;

  /** Completes when the client has logged in. */
  private final CompletableFuture<Session> session = new CompletableFuture<>();

  private volatile boolean staysConnected;
  private volatile BooleanSupplier isRevoked = () -> false;

  /** Why another thread has ended the input. The connection's thread reports it to the client. */
  private volatile Optional<SqlException> stopReason = Optional.empty();

  /** When the session was terminated; {@code FAREWELL_MAX} counts from then. */
  private volatile OptionalLong terminatedNanos = OptionalLong.empty();

  /** Wraps a socket that was just accepted. */
  Connection(Socket socket, CancelKey key, Shared server) {
    this.socket = socket;
    this.key = key;
    this.server = server;
    this.acceptedNanos = server.engine().ticker().nanos();
  }

  CompletionStage<?> loggedIn() {
    return session;
  }

  void run() {
    try (socket) {
      socket.setTcpNoDelay(true);
      Liveness.enableProbes(socket);
      Startup startup = new Startup(socket, server.tls());
      Optional<SqlException> error = converse(startup).map(this::asRefusalOfLogin);
      error.ifPresent(present -> startup.out().report('E', "FATAL", present, ""));
      startup.out().flush();
      startup.socket().shutdownOutput();
    } catch (IOException | UncheckedIOException e) {
      // The client has left.
    }
  }

  /**
   * Runs the startup and the session, and returns the error to tell the client at the end, if any.
   */
  private Optional<SqlException> converse(Startup startup) {
    String caller = socket.getInetAddress().getHostAddress();
    try {
      startup
          .read(given -> server.cancel().accept(given, caller))
          .ifPresent(parameters -> logIn(startup, parameters));
      return Optional.empty();
    } catch (SqlException e) {
      return Optional.of(e);
    } catch (FatalException e) {
      return Optional.of(e.error());
    } catch (SSLHandshakeException e) {
      if (server.rejectedCallers().shouldLog(caller)) {
        LOG.warn(
            "the SQL port rejected a connection from {}: {}",
            caller,
            TlsFailureMessage.ofCaller(e));
      }
      return Optional.empty();
    } catch (IOException | UncheckedIOException e) {
      return stopReason;
    }
  }

  /**
   * Turns a shutdown during the login into the error 57P03. Of all errors of a login, only that one
   * makes libpq try its next host.
   */
  private SqlException asRefusalOfLogin(SqlException error) {
    return error.state() == SqlState.ADMIN_SHUTDOWN && !session.isDone()
        ? cannotConnect("the node stops")
        : error;
  }

  private void logIn(Startup startup, Map<String, String> parameters) {
    String user = parameters.remove("user");
    if (user == null || user.isEmpty()) {
      throw SqlState.INVALID_AUTHORIZATION_SPECIFICATION.error(
          "no user name specified in startup packet");
    }
    parameters.compute("database", (_, name) -> Strings.isNullOrEmpty(name) ? user : name);
    Optional<SSLSession> tls = startup.tlsSession();
    tls.ifPresent(present -> isRevoked = server.revocations().watch(present));
    checkOpen();
    checkInService(parameters);
    Login login = server.authenticator().logIn(user, socket.getRemoteSocketAddress(), tls, startup);
    if (!server.sessions().tryAcquire()) {
      throw SqlState.TOO_MANY_CONNECTIONS
          .error("sorry, too many clients already")
          .withHint("Use a smaller pool of connections, or another node.");
    }
    try {
      serve(startup, login, parameters);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      server.sessions().release();
    }
  }

  private void checkInService(Map<String, String> parameters) {
    String stay = Objects.requireNonNullElse(parameters.remove(STAY), "off");
    if (!stay.equals("on") && !stay.equals("off")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("parameter \"%s\" must be on or off", STAY);
    }
    staysConnected = stay.equals("on");
    Optional<String> why = server.whyOutOfService().get();
    if (why.isPresent() && !staysConnected) {
      throw cannotConnect(why.get());
    }
  }

  private void serve(Startup startup, Login login, Map<String, String> parameters)
      throws IOException {
    MessageReader in = new MessageReader(startup.socket().getInputStream(), server.messageBytes());
    Answers answers = new Answers(in, startup.out());
    try (Session opened =
        new Session(login.store(), server.engine(), key.pid(), login.user(), parameters, answers)) {
      opened.countConnection();
      opened.activity().onTerminate(this::terminate);
      startup.out().setEncoding(opened::encoding);
      session.complete(opened);
      // AuthenticationOk, and then BackendKeyData with the key for cancelling.
      startup.out().begin('R').int32(0).end();
      startup.out().begin('K').int32(key.pid()).int32(key.secret()).end();
      opened.greet();
      new Requests(socket, answers, opened, server.counts())
          .serve(() -> {
            checkOpen();
            login.checkValid().run();
          });
    } finally {
      in.release();
    }
  }

  private void checkOpen() {
    if (stopReason.isPresent()) {
      throw stopReason.get();
    } else if (isRevoked.getAsBoolean()) {
      throw SqlState.INVALID_AUTHORIZATION_SPECIFICATION.error("the client certificate is revoked");
    }
  }

  /** Cancels the running statement. Returns false, and does nothing, if the key is wrong. */
  boolean cancel(CancelKey given) {
    if (!given.equals(key)) {
      return false;
    }
    if (session.isDone()) {
      session.join().activity().signal(Signal.CANCEL);
    }
    return true;
  }

  /** Closes the connection if its client is gone. Call it once a second. */
  synchronized void closeIfGone(TcpTable table) {
    if (liveness.isGoneAfter(
        table.get(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress()))) {
      close();
    }
  }

  /**
   * Closes the connection if its login or its termination takes too long, or its certificate is
   * revoked.
   */
  void closeIfExpired(Duration loginMax) {
    long now = server.engine().ticker().nanos();
    if ((!session.isDone() && now - acceptedNanos > loginMax.toNanos())
        || terminatedNanos.stream().anyMatch(at -> now - at > FAREWELL_MAX.toNanos())
        || isRevoked.getAsBoolean()) {
      close();
    }
  }

  /** Ends the session because the node is out of service, unless its client has asked to stay. */
  void sendAway(String why) {
    if (session.isDone() && !staysConnected) {
      session.join().activity().terminate(terminated(why));
    }
  }

  /** Makes the thread tell the client that the server stops, and end. */
  void stop() {
    interrupt(shutdown());
    stopReading(shutdown());
  }

  /**
   * Called when the session is terminated from outside. Ends the input, and begins the time in
   * which the client can read the reason.
   */
  private void terminate(SqlException reason) {
    if (terminatedNanos.isEmpty()) {
      terminatedNanos = OptionalLong.of(server.engine().ticker().nanos());
    }
    stopReading(reason);
  }

  /**
   * Shuts the socket's input down, so that a thread that waits for the client wakes up and reports
   * the reason.
   */
  private void stopReading(SqlException reason) {
    stopReason = Optional.of(reason);
    try {
      socket.shutdownInput();
    } catch (IOException e) {
      // The connection has ended already.
    }
  }

  /** Ends the connection without a message to the client. */
  void close() {
    interrupt(shutdown());
    try {
      socket.close();
    } catch (IOException e) {
      // The descriptor is released in any case.
    }
  }

  /** Tells the session, if there is one, to abort its statement. It interrupts no thread. */
  private void interrupt(SqlException reason) {
    if (session.isDone()) {
      session.join().interrupt(reason);
    }
  }

  private static SqlException shutdown() {
    return terminated("the node stops");
  }

  private static SqlException terminated(String why) {
    return SqlState.ADMIN_SHUTDOWN
        .error("terminating connection because %s", why)
        .withHint("Connect to another node.");
  }

  private static SqlException cannotConnect(String why) {
    return SqlState.CANNOT_CONNECT_NOW
        .error("cannot connect now because %s", why)
        .withHint("Connect to another node.");
  }
}
