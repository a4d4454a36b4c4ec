package shop;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Collectors;

/** The two ways to the cluster: the Java client, and JDBC to the nodes of the client's region. */
record Database(IsochroneClient client) {
  /** The port for SQL is this far above the one for clients. */
  private static final int SQL_PORT_OFFSET = 4;

  /** Each command starts a JVM beside six servers, which is slow on a small machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String CONFLICT = "40001";
  private static final int ATTEMPTS_MAX = 5;

  /** The statements of a transaction. They may run several times. */
  interface Work<T> {
    T run(Connection sql) throws SQLException;
  }

  static IsochroneClient connect(Region region) throws RefusedException {
    String endpoints = System.getenv("ISOCHRONE_ENDPOINTS");
    if (endpoints == null) {
      throw new IllegalArgumentException("load the cluster's settings first: . /tmp/shop/env");
    }
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(endpoints.split(",", -1))
            .withRegion(region)
            .withTimeout(TIMEOUT));
  }

  /** Commits all of the work or nothing, and repeats it after a conflict. */
  <T> T transact(Work<T> work) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try (Connection sql =
          DriverManager.getConnection(url(), "shop", "")) { // A real server has a pool.
        sql.setAutoCommit(false);
        T result = work.run(sql);
        sql.commit();
        return result;
      } catch (SQLException e) {
        if (!CONFLICT.equals(e.getSQLState()) || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  /** Prepares a statement, which is closed with its connection. */
  static PreparedStatement prepare(Connection sql, String text, Object... values)
      throws SQLException {
    PreparedStatement statement = sql.prepareStatement(text);
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  private String url() {
    return client
        .directory()
        .region(client.region())
        .orElseThrow(() -> new IllegalArgumentException("there is no region " + client.region()))
        .nodes()
        .values()
        .stream()
        .map(node -> node.client().host() + ":" + (node.client().port() + SQL_PORT_OFFSET))
        .collect(Collectors.joining(",", "jdbc:postgresql://", "/shop"));
  }
}
