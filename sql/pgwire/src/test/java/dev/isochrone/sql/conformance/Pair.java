package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.testing.Postgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** An empty database of ours and one of PostgreSQL, which get the same statements. */
public final class Pair implements AutoCloseable {
  private final Runnable stopServer;
  private final Connection ours;
  private final Connection theirs;

  Pair(Postgres postgres) throws IOException, SQLException {
    this(postgres, new MemoryStore());
  }

  Pair(Postgres postgres, MemoryStore store) throws IOException, SQLException {
    this(postgres, TestServer.start(store));
  }

  private Pair(Postgres postgres, TestServer server) throws SQLException {
    this(postgres, server.connect(), server::close);
  }

  /** Uses a server that is already running, and takes over the connection to it. */
  public Pair(Postgres postgres, Connection ours) throws SQLException {
    this(postgres, ours, () -> {});
  }

  private Pair(Postgres postgres, Connection ours, Runnable stopServer) throws SQLException {
    this.theirs = postgres.connect();
    this.ours = ours;
    this.stopServer = stopServer;
    require("SET TIME ZONE 'UTC'");
  }

  @CanIgnoreReturnValue
  Answer ours(String sql) {
    return Answer.of(ours, sql);
  }

  List<Connection> connections() {
    return List.of(ours, theirs);
  }

  Answer postgres(String sql) {
    return Answer.of(theirs, sql);
  }

  /** Runs a statement that must succeed, with the same answer from both. */
  void require(String sql) {
    Answer expected = postgres(sql);
    String start = Ascii.truncate(sql, 500, "...");
    assertThat(expected.message()).as("%s", start).isEmpty();
    assertThat(ours(sql)).as("%s", start).isEqualTo(expected);
  }

  @Override
  public void close() throws SQLException, IOException {
    try (ours) {
      theirs.close();
    } finally {
      stopServer.run();
    }
  }
}
