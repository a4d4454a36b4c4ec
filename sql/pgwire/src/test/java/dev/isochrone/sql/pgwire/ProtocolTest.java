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
      TestServer.start((user, peer, tls, password) ->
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

  @Test
  void copy_byteOrderMark_isSkippedOnlyAtTheStartOfCsv() throws IOException {
    try (RawClient client = logIn()) {
      client.query("CREATE TABLE t (s text, n serial)");
      String line = "\357\273\277a\n";
      assertThat(client.copy("COPY t (s) FROM STDIN CSV", line + line)).startsWith("C");
      assertThat(client.copy("COPY t (s) FROM STDIN", line)).startsWith("C");
      assertThat(client.query("SELECT length(s) FROM t ORDER BY n")).contains("D(1) D(2) D(2)");
      assertThat(client.copy("COPY t (s) FROM STDIN CSV HEADER", "\377\376s\0"))
          .startsWith("E(22021)");
    }
  }

  @AfterAll
  void stop() {
    server.close();
  }
}
