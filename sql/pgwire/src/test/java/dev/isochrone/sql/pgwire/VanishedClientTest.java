package dev.isochrone.sql.pgwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that stop answering the kernel. Java lacks their socket option, so they are Python. */
@Tag("full")
class VanishedClientTest {
  private static final String MANY_ROWS = "SELECT repeat('x', 10000) FROM generate_series(1, 3000)";

  private final TestServer server = TestServer.start();
  private final List<Process> vanished = new ArrayList<>();

  @AfterEach
  void stop() {
    vanished.forEach(Process::destroy);
    server.close();
  }

  @Test
  void vanishedClients_loseTheirLocks_whileSlowOnesKeepTheirs() throws IOException {
    try (RawClient idle = session();
        RawClient slow = session();
        RawClient other = session()) {
      other.query("CREATE TABLE t (k int PRIMARY KEY, n int)");
      other.query("INSERT INTO t SELECT g, 0 FROM generate_series(1, 7) g");
      idle.query("BEGIN; UPDATE t SET n = 1 WHERE k = 5");
      slow.message('Q', "BEGIN; UPDATE t SET n = 1 WHERE k = 6; " + MANY_ROWS).send();
      other.query("BEGIN; UPDATE t SET n = 1 WHERE k = 7");

      vanish(1, "");
      vanish(2, "UPDATE t SET n = 2 WHERE k = 5"); // It keeps waiting.
      vanish(3, "UPDATE t SET n = 2 WHERE k = 7"); // Its short answer is never acknowledged.
      vanish(4, MANY_ROWS);
      other.query("ROLLBACK");

      assertThat(other.query("UPDATE t SET n = n + 3 WHERE k <= 4 RETURNING n"))
          .isEqualTo("T D(3) D(3) D(3) D(3) C(UPDATE 4) Z(I)");
      assertThat(slow.answers()).endsWith("C(SELECT 3000) Z(T)");
      assertThat(idle.query("COMMIT")).isEqualTo("C(COMMIT) Z(I)");
    }
  }

  private RawClient session() throws IOException {
    return RawClient.logIn(server.port(), "any");
  }

  private void vanish(int key, String statement) throws IOException {
    String script = "src/test/resources/vanishing-client.py";
    Process client =
        new ProcessBuilder("python3", script, "" + server.port(), "" + key, statement)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    vanished.add(client);
    assertThat(client.inputReader(UTF_8).readLine()).isEqualTo("vanished");
  }
}
