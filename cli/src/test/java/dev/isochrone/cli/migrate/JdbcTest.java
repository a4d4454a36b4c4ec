package dev.isochrone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.sql.SqlConnections;
import dev.isochrone.sql.pgwire.TestServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.postgresql.copy.CopyIn;

class JdbcTest {
  @Test
  void isTransient_closeAfterTheServerEndedInACopy_isTrue() throws Exception {
    Connection connection;
    CopyIn copy;
    try (TestServer server = TestServer.start()) {
      connection = server.connect();
      Jdbc.execute(connection, "CREATE TABLE numbers (n int)");
      copy = Jdbc.copies(connection).copyIn("COPY numbers FROM STDIN");
    }
    assertThatThrownBy(() -> writeUntilBroken(copy)).isInstanceOf(SQLException.class);

    assertThatThrownBy(connection::close)
        .isInstanceOfSatisfying(
            SQLException.class,
            failure -> {
              assertThat(SqlConnections.stateOf(failure)).isEqualTo("08006");
              assertThat(Jdbc.isTransient(failure)).isTrue();
            });
    connection.close(); // The next attempt gets past it.
  }

  private static void writeUntilBroken(CopyIn copy) throws SQLException {
    while (true) {
      copy.writeToCopy(new byte[] {'1', '\n'}, 0, 2);
      copy.flushCopy();
    }
  }
}
