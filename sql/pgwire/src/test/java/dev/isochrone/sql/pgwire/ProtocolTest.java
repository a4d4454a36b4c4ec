package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Our server gives the answers of {@link ProtocolCases}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProtocolTest extends ProtocolCases {
  private final TestServer server =
      TestServer.start(
          (user, peer, tls, password) ->
              new Authenticator.Login(user, new MemoryStore(), () -> {}));

  @Override
  RawClient logIn() throws IOException {
    return RawClient.logIn(server.port(), "any");
  }

  @Test
  @Tag("full")
  void progress_ofALargeStatement_passesTheBufferedAnswers() throws IOException {
    try (RawClient client = logIn()) {
      client.query("BEGIN; CREATE TABLE t (id int PRIMARY KEY)");
      assertThat(client.run("INSERT INTO t SELECT generate_series(1, 200000)").sync())
          .startsWith("N")
          .contains("C(INSERT 0 200000)");
    }
  }

  @AfterAll
  void stop() {
    server.close();
  }
}
