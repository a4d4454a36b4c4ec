package dev.isochrone.sql.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.testing.Postgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientsTest {
  private interface Program {
    String run(Clients clients) throws Exception;
  }

  private final TestServer server = TestServer.start();
  private Path directory;
  private Clients ours;

  @BeforeEach
  void createTables(@TempDir Path temporary) throws Exception {
    directory = temporary;
    ours = Clients.of(server.url(), directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void jdbcMetadata_ofTables_isAsRecordedFromPostgres() throws Exception {
    assertThat(ours.jdbcMetadata()).isEqualTo(Clients.resource("jdbc-metadata.txt"));
  }

  @Test
  void jdbcMetadata_ofTheServer_namesItsDatabaseTypesAndKeywords() throws Exception {
    try (Connection connection = server.connect()) {
      DatabaseMetaData data = connection.getMetaData();

      assertThat(firstColumn(data.getCatalogs())).containsExactly("isochrone");
      assertThat(firstColumn(data.getTypeInfo())).contains("int4", "_text", "jsonb", "mood");
      assertThat(firstColumn(data.getTablePrivileges(null, "public", "orders"))).isNotEmpty();
      assertThat(data.getSQLKeywords()).contains("ilike");
    }
  }

  @Test
  @Tag("ci")
  void jdbcMetadata_ofPostgres_isAsRecorded() throws Exception {
    try (Postgres postgres = Postgres.start()) {
      assertThat(Clients.of(postgres.newDatabase(), directory).jdbcMetadata())
          .isEqualTo(Clients.resource("jdbc-metadata.txt"));
    }
  }

  @Test
  @Tag("ci")
  void psql_describingAndCopying_printsAsWithPostgres() throws Exception {
    assertSameOutput(clients -> clients.psql().replaceAll("Options: home=.*\n", ""));
  }

  @Test
  @Tag("ci")
  void psql_commandsAboutTheCluster_showPlacementAndTheOneDatabase() throws Exception {
    String printed =
        ours.psql(
            """
            \\set ON_ERROR_STOP on
            \\pset format unaligned
            CREATE TABLE visits (region text, id int, PRIMARY KEY (region, id))
              WITH (home_column = 'region', partition_key = 'region, id');
            \\d+ visits
            \\d+ totals
            \\l
            \\dt+
            \\du
            \\dx
            \\dp
            """);

    assertThat(printed)
        .contains("Options: home_column=region, partition_key=region,id\n")
        .contains("GROUP BY customer;")
        .contains("isochrone|isochrone|UTF8|C.UTF-8|C.UTF-8");
  }

  @Test
  @Tag("full")
  void psycopg_typesCopyCursorsAndPipelines_printsAsWithPostgres() throws Exception {
    assertSameOutput(Clients::psycopg);
  }

  @Test
  @Tag("full")
  void sqlAlchemy_creatingMappingAndReflecting_printsAsWithPostgres() throws Exception {
    assertSameOutput(Clients::sqlAlchemy);
  }

  @Test
  @Tag("full")
  void nodePostgres_poolAndNamedStatements_printsAsWithPostgres() throws Exception {
    assertSameOutput(Clients::nodePostgres);
  }

  @Test
  @Tag("full")
  void pgx_batchesCopyAndAllModes_printsAsWithPostgres() throws Exception {
    assertSameOutput(Clients::pgx);
  }

  private void assertSameOutput(Program program) throws Exception {
    try (Postgres postgres = Postgres.start()) {
      String expected = program.run(Clients.of(postgres.newDatabase(), directory));

      assertThat(program.run(ours)).isNotBlank().isEqualTo(expected);
    }
  }

  private static List<String> firstColumn(ResultSet rows) throws SQLException {
    List<String> values = new ArrayList<>();
    while (rows.next()) {
      values.add(rows.getString(1));
    }
    return values;
  }
}
