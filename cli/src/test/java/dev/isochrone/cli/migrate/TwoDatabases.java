package dev.isochrone.cli.migrate;

import org.junit.jupiter.api.TestInstance;
import dev.isochrone.sql.testing.Postgres;
import java.util.Map;
import java.sql.DriverManager;
import org.junit.jupiter.api.BeforeEach;
import java.io.StringWriter;
import com.google.common.io.Resources;
import java.net.URI;
import org.junit.jupiter.api.AfterAll;
import java.util.Optional;
import java.io.StringReader;
import org.junit.jupiter.api.AfterEach;
import dev.isochrone.sql.pgwire.TestServer;
import static java.nio.charset.StandardCharsets.UTF_8;
import org.junit.jupiter.api.BeforeAll;
import org.postgresql.PGConnection;
import java.sql.Connection;
/** Gives each test an empty database of PostgreSQL, and an empty engine in memory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TwoDatabases {
  private Postgres postgres; TestServer server;
  String sourceUrl;
  Connection source;
  Connection target;

  @BeforeAll
  void startPostgres() throws Exception { postgres = Postgres.start(); }

  @AfterAll
  void stopPostgres() throws Exception { if (postgres != null) { postgres.close(); } }

  @BeforeEach
  void connect() throws Exception {
    sourceUrl = postgres.newDatabase();
    source = DriverManager.getConnection(sourceUrl);
    server = TestServer.start(); target = server.connect();
  }

  @AfterEach
  void disconnect() throws Exception {
    source.close();
    target.close();
    server.close();
  }

  Map<String, String> libpq() {
    URI uri = URI.create(sourceUrl.substring("jdbc:".length()));
    return Map.of("PGHOST", uri.getHost(), "PGPORT", Integer.toString(uri.getPort()), "PGUSER", "postgres", "PGDATABASE", uri.getPath().substring(1));
  }

  SchemaDump dump() throws Exception { return SchemaDump.read(libpq(), Optional.empty()); }

  void copySchema() throws Exception {
    target.setAutoCommit(false);
    dump().restore(target);
    target.setAutoCommit(true);
  }

  void createAllTypes() throws Exception {
    Catalog.execute(source, Resources.toString(Resources.getResource(TwoDatabases.class, "types.sql"), UTF_8));
  }

  void copyRows() throws Exception {
    for (String table : Catalog.column(source, Catalog.relationsWhere("relkind = 'r'"))) {
      StringWriter rows = new StringWriter();
      source.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY " + table + " TO STDOUT", rows);
      target.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY " + table + " FROM STDIN", new StringReader(rows.toString()));
    }
  }
}
