package dev.isochrone.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.testing.Postgres;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.postgresql.PGConnection;

/** Gives each test an empty database of PostgreSQL, and an empty engine in memory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TwoDatabases {
  private Postgres postgres;
  TestServer server;
  String sourceUrl;
  Connection source;
  Connection target;

  @BeforeAll
  void startPostgres() throws Exception {
    postgres = Postgres.start();
  }

  @AfterAll
  void stopPostgres() throws Exception {
    if (postgres != null) {
      postgres.close();
    }
  }

  @BeforeEach
  void connect() throws Exception {
    sourceUrl = postgres.newDatabase();
    source = DriverManager.getConnection(sourceUrl);
    server = TestServer.start();
    target = server.connect();
  }

  @AfterEach
  void disconnect() throws Exception {
    source.close();
    target.close();
    server.close();
  }

  Map<String, String> libpq() {
    URI uri = URI.create(sourceUrl.substring("jdbc:".length()));
    return Map.of(
        "PGHOST",
        uri.getHost(),
        "PGPORT",
        Integer.toString(uri.getPort()),
        "PGUSER",
        "postgres",
        "PGDATABASE",
        uri.getPath().substring(1));
  }

  SchemaDump dump() throws Exception {
    return SchemaDump.read(libpq(), List.of());
  }

  void copySchema() throws Exception {
    target.setAutoCommit(false);
    dump().restore(target);
    target.setAutoCommit(true);
  }

  void createAllTypes() throws Exception {
    Jdbc.execute(
        source, Resources.toString(Resources.getResource(TwoDatabases.class, "types.sql"), UTF_8));
  }

  void copyRows() throws Exception {
    for (String table : Jdbc.texts(source, Catalog.relationsWhere("relkind = 'r'"))) {
      StringWriter rows = new StringWriter();
      source.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY " + table + " TO STDOUT", rows);
      target
          .unwrap(PGConnection.class)
          .getCopyAPI()
          .copyIn("COPY " + table + " FROM STDIN", new StringReader(rows.toString()));
    }
  }
}
