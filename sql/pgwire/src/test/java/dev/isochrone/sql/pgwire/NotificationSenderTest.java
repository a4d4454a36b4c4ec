package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class NotificationSenderTest {
  private static final String TEN_MEGABYTES =
      "SELECT count(pg_notify('a', rpad(n::text, 7900))) FROM generate_series(1, 1300) n";

  @Test
  void notification_reachesAnIdleSession_andWaitsForTheEndOfATransaction() throws IOException {
    try (TestServer server = TestServer.start();
        RawClient listener = RawClient.logIn(server.port(), "isochrone");
        RawClient sender = RawClient.logIn(server.port(), "isochrone")) {
      listener.query("LISTEN a");
      sender.query("CREATE DATABASE other");
      try (RawClient stranger = RawClient.logIn(server.port(), "other")) {
        stranger.query("NOTIFY a, 'elsewhere'");
      }
      sender.query("NOTIFY a, 'idle'");
      assertThat(listener.next()).isEqualTo("A(a idle)");

      listener.query("BEGIN");
      sender.query("NOTIFY a, 'busy'");
      assertThat(listener.query("SELECT")).doesNotContain("A(");
      assertThat(listener.query("ROLLBACK")).isEqualTo("C(ROLLBACK) A(a busy) Z(I)");
    }
  }

  @Test
  void notifications_beyondTheLimits_failTheSender_orEndTheListener() throws IOException {
    try (TestServer server = TestServer.start();
        RawClient listener = RawClient.logIn(server.port(), "isochrone");
        RawClient sender = RawClient.logIn(server.port(), "isochrone")) {
      listener.query("LISTEN a; COMMIT; BEGIN");
      assertThat(sender.query(TEN_MEGABYTES.replace("1300", "2600"))).contains("E(54000)");
      for (int i = 0; i < 4; i++) {
        assertThat(sender.query(TEN_MEGABYTES)).contains("D(1300)");
      }
      assertThat(listener.answers()).isEqualTo("E(57P01) closed");
    }
  }
}
