package dev.isochrone.sql.pgwire;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.Store;
import dev.isochrone.testing.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.DriverManager;
import java.sql.SQLException;

/** A server on a loopback port, over an empty store in memory. It accepts any user. */
public final class TestServer implements AutoCloseable {
  private final SqlServer server;

  private TestServer(SqlServer server) {
    this.server = server;
  }

  public static TestServer start() {
    return start(new MemoryStore());
  }

  public static TestServer start(Store store) {
    return start(anyUser(store));
  }

  static TestServer start(Authenticator authenticator) {
    return start(
        TestPorts.free(),
        SqlServer.SESSIONS_MAX,
        Ticker.system(),
        authenticator,
        SqlServer.Node.ALONE);
  }

  static TestServer start(
      int port, int sessionsMax, Ticker ticker, Authenticator authenticator, SqlServer.Node node) {
    Engine engine =
        new Engine(PhysicalClock.system(), ticker, new SecureRandom()::nextLong, spillSpace());
    return start(port, sessionsMax, engine, authenticator, node);
  }

  /** A server whose statements share so many bytes. */
  public static TestServer withMemory(long bytes) {
    var engine =
        new Engine(
            PhysicalClock.system(),
            Ticker.system(),
            new SecureRandom()::nextLong,
            spillSpace(),
            bytes);
    return start(
        TestPorts.free(),
        SqlServer.SESSIONS_MAX,
        engine,
        anyUser(new MemoryStore()),
        SqlServer.Node.ALONE);
  }

  private static SpillSpace spillSpace() {
    return new SpillSpace(Path.of(System.getProperty("java.io.tmpdir")));
  }

  private static TestServer start(
      int port, int sessionsMax, Engine engine, Authenticator authenticator, SqlServer.Node node) {
    try {
      return new TestServer(
          SqlServer.listen(ListenConfig.loopback(port), sessionsMax, engine, authenticator, node));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Authenticator anyUser(Store store) {
    return (user, peer, tls, password) -> new Authenticator.Login(user, store, () -> {});
  }

  /** Serves on the given port, or on a free one, until the process is ended. */
  public static void main(String[] arguments) throws InterruptedException {
    int port = arguments.length > 0 ? Integer.parseInt(arguments[0]) : TestPorts.free();
    start(
        port,
        SqlServer.SESSIONS_MAX,
        Ticker.system(),
        anyUser(new MemoryStore()),
        SqlServer.Node.ALONE);
    System.out.println("psql -h 127.0.0.1 -p " + port + " -U postgres");
    Thread.currentThread().join();
  }

  public int port() {
    return server.port();
  }

  /** Names the user, too. Further properties follow after {@code &}. */
  public String url() {
    return "jdbc:postgresql://127.0.0.1:" + port() + "/isochrone?user=postgres";
  }

  public java.sql.Connection connect() throws SQLException {
    return DriverManager.getConnection(url());
  }

  SqlServer server() {
    return server;
  }

  @Override
  public void close() {
    server.close();
  }
}
