package dev.isochrone.cli.sql;

import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.pgwire.TestServer;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class KeepAliveSocketsTest {
  @Test
  void configure_connectionOfTheDriver_endsAfterThirtySilentSeconds() throws Exception {
    Properties properties = new Properties();
    KeepAliveSockets.configure(properties);
    try (TestServer server = TestServer.start();
        Connection connection = DriverManager.getConnection(server.url(), properties)) {
      Socket socket =
          (Socket) assertThat(connection).extracting("queryExecutor.pgStream.socket").actual();

      assertThat(socket.getKeepAlive()).isTrue();
      assertThat(
              socket.getOption(TCP_KEEPIDLE)
                  + socket.getOption(TCP_KEEPCOUNT) * socket.getOption(TCP_KEEPINTERVAL))
          .isEqualTo(30);
    }
  }
}
