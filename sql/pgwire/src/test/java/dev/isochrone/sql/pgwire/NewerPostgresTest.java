package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What PostgreSQL 15, the oracle of the cases, lacks. The expected values are those of version 18.
 */
class NewerPostgresTest {
  private TestServer server;
  private Connection connection;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.start();
    connection = server.connect();
  }

  @AfterEach
  void stop() throws Exception {
    connection.close();
    server.close();
  }

  @Test
  void uuidv7_withinOneMillisecond_keepsTheOrderOfTheCalls() throws Exception {
    run(
        """
        CREATE TABLE t (id uuid PRIMARY KEY DEFAULT uuidv7(), n int);
        CREATE INDEX ON t (uuid_extract_timestamp(id));
        INSERT INTO t (n) SELECT generate_series(1, 500)\
        """);

    assertThat(
            run(
                "SELECT count(*) FROM (SELECT n, rank() OVER (ORDER BY id) FROM t) r WHERE n = rank"))
        .isEqualTo("500");
    assertThat(
            run(
                "SELECT bool_and(uuid_extract_timestamp(id) BETWEEN now() - interval '1h' AND now() + interval '1s') FROM t"))
        .isEqualTo("t");
    assertThat(run("SELECT uuid_extract_timestamp(uuidv7('-2 days')) < now() - interval '1 day'"))
        .isEqualTo("t");
    assertThatThrownBy(() -> run("SELECT uuidv7('-100 years')"))
        .hasMessageContaining("out of range");
  }

  @Test
  void extract_ofTheExamplesOfRfc9562_givesTheirParts() throws Exception {
    assertThat(
            run(
                """
                SET TIME ZONE 'UTC';
                SELECT string_agg(concat(uuid_extract_version(id), '/', uuid_extract_timestamp(id)), ', ') FROM unnest(ARRAY[
                  'C232AB00-9414-11EC-B3C8-9F6BDECED846', '017F22E2-79B0-7CC3-98C4-DC0C0C07398F', uuidv4(), '017F22E2-79B0-7CC3-08C4-DC0C0C07398F']) id\
                """))
        .isEqualTo("1/2022-02-22 19:22:22+00, 7/2022-02-22 19:22:22+00, 4/, /");
  }

  @Test
  void uuidv7_ofAUser_hidesOursExceptInEarlierDefinitions() throws Exception {
    run(
        """
        CREATE TABLE early (id uuid DEFAULT uuidv7());
        CREATE VIEW early_view AS SELECT uuidv7() AS id;
        CREATE FUNCTION uuidv7(at timestamptz DEFAULT NULL) RETURNS uuid LANGUAGE sql AS 'SELECT md5(''own'')::uuid';
        CREATE TABLE late (id uuid DEFAULT uuidv7());
        CREATE VIEW late_view AS SELECT uuidv7() AS id;
        INSERT INTO early DEFAULT VALUES; INSERT INTO late DEFAULT VALUES\
        """);

    assertThat(
            run(
                """
                SELECT string_agg((id = md5('own')::uuid)::text, ' ') FROM unnest(ARRAY[
                  (TABLE early), (TABLE early_view), pg_catalog.uuidv7(), (TABLE late), (TABLE late_view), uuidv7()]) id\
                """))
        .isEqualTo("false false false true true true");
    assertThatThrownBy(() -> run("DROP FUNCTION uuidv7")).hasMessageContaining("depend");
  }

  @Test
  void dump_withVirtualColumnsAndMaintain_restores() throws Exception {
    run(
        """
        CREATE TABLE t (a int CONSTRAINT old_a_not_null NOT NULL, b int GENERATED ALWAYS AS (2 * a), c int GENERATED ALWAYS AS (-a) VIRTUAL);
        CREATE ROLE app; GRANT MAINTAIN ON t TO app; GRANT SELECT,MAINTAIN ON t TO app; REVOKE MAINTAIN ON t FROM app\
        """);

    assertThat(run("INSERT INTO t VALUES (3) RETURNING t::text")).isEqualTo("(3,6,-3)");
    assertThat(run("SELECT relacl FROM pg_class WHERE relname = 't'")).contains("app=r/");
    run("CREATE DATABASE d LOCALE_PROVIDER = builtin LOCALE = 'en_US.UTF-8' BUILTIN_LOCALE = 'C'");
    assertThat(run("SELECT datcollate FROM pg_database WHERE datname = 'd'")).isEqualTo("C");
    assertThat(run("SELECT default_version FROM pg_available_extensions() WHERE name = 'plpgsql'"))
        .isEqualTo("1.0");
  }

  /** Returns the first value of the last result with rows. */
  private String run(String sql) throws SQLException {
    String value = "";
    try (Statement statement = connection.createStatement()) {
      for (boolean hasRows = statement.execute(sql);
          hasRows || statement.getUpdateCount() >= 0;
          hasRows = statement.getMoreResults()) {
        if (hasRows) {
          ResultSet rows = statement.getResultSet();
          value = rows.next() ? rows.getString(1) : "";
        }
      }
    }
    return value;
  }
}
