package dev.isochrone.sql.pgwire;

import dev.isochrone.sql.store.MemoryStore;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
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

  @AfterAll
  void stop() {
    server.close();
  }
}
