package dev.isochrone.sql.pgwire;

import dev.isochrone.sql.testing.Postgres;
import java.net.URI;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** PostgreSQL gives the answers of {@link ProtocolCases}. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresProtocolTest extends ProtocolCases {
  private Postgres postgres;

  @BeforeAll
  void start() throws Exception {
    postgres = Postgres.start();
  }

  @Override
  RawClient logIn() throws Exception {
    URI database = URI.create(postgres.newDatabase().substring("jdbc:".length()));
    return RawClient.logIn(database.getPort(), database.getPath().substring(1));
  }

  @AfterAll
  void stop() throws Exception {
    postgres.close();
  }
}
