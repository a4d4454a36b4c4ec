package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expiry in tables as an ORM makes them. */
@Tag("full")
class ExpiryTest {
  private static Cluster cluster;
  private static Sql sql;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU, Cluster.US), 2);
    sql = cluster.connectSql(Cluster.US);
  }

  @AfterAll
  static void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  @Test
  void expiry_followsForeignKeys_andKeepsIndexesAndViews() throws Exception {
    sql.run(
        """
        CREATE TABLE visits (id serial PRIMARY KEY, token text UNIQUE, at timestamptz, first int REFERENCES visits) WITH (home = 'eu-west');
        CREATE TABLE clicks (id serial PRIMARY KEY, visit int REFERENCES visits ON DELETE CASCADE);
        CREATE TABLE sales (visit int REFERENCES visits ON DELETE SET NULL);
        CREATE TABLE reports (visit int REFERENCES visits DEFERRABLE INITIALLY DEFERRED, click int REFERENCES clicks);
        CREATE INDEX ON clicks (visit);
        INSERT INTO visits SELECT n, 't' || n, now() - n * interval '1 day', n FROM generate_series(1, 500) n;
        INSERT INTO clicks SELECT id, id FROM visits;
        INSERT INTO sales VALUES (9);
        INSERT INTO reports VALUES (7, 8)\
        """,
        "CREATE MATERIALIZED VIEW total WITH (refresh = 'continuous') AS SELECT count(*) FROM visits",
        "ALTER TABLE visits RENAME at TO seen",
        "ALTER TABLE visits SET (ttl = 'seen + 36 hours')");

    awaitRows("SELECT id FROM visits", "1", "7", "8");
    assertThat(sql.rows("SELECT visit FROM clicks")).containsExactlyInAnyOrder("1", "7", "8");
    assertThat(sql.rows("TABLE sales")).containsExactly("null");
    assertThat(
            cluster
                .run(Cluster.EU, "scan sql_index_visits -o json", any -> {})
                .output()
                .lines()
                .filter(line -> line.contains("\"key\"")))
        .hasSize(3);
    assertThat(sql.rows("SELECT unnest(reloptions) FROM pg_class WHERE relname = 'visits'"))
        .contains("ttl=seen+129600s");
    cluster.run(Cluster.EU, "table alter total --ttl 1d", any -> {}).requireRefused("ttl");
    Cluster.patiently()
        .untilAsserted(() ->
            assertThat(cluster.run(Cluster.EU, "status", any -> {}).output())
                .contains("the expiry of visits"));

    sql.run("DELETE FROM reports");
    awaitRows("TABLE total", "1");
  }

  @Test
  void expiry_ofALockedRow_takesTheOthers_andRespectsItsRenewal() throws Exception {
    sql.run(
        "CREATE TABLE leases (id int PRIMARY KEY, until timestamp) WITH (locality = 'global', ttl = 'until')",
        "INSERT INTO leases SELECT n, now() + interval '5 s' FROM generate_series(1, 9) n",
        "BEGIN; UPDATE leases SET until = 'infinity' WHERE id = 1");
    awaitRows("SELECT id FROM leases", "1");

    sql.run("INSERT INTO leases VALUES (10, now()); COMMIT");
    awaitRows("SELECT id FROM leases", "1");
  }

  @Test
  void expiry_ofALockedChild_takesTheOtherParents() throws Exception {
    sql.run(
        "CREATE TABLE carts (id int PRIMARY KEY, until timestamp) WITH (ttl = 'until')",
        "CREATE TABLE items (cart int PRIMARY KEY REFERENCES carts ON DELETE CASCADE)",
        "INSERT INTO carts SELECT n, now() + interval '5 s' FROM generate_series(1, 16) n",
        "INSERT INTO items VALUES (1)",
        "BEGIN; SELECT * FROM items FOR UPDATE");

    awaitRows("SELECT id FROM carts", "1");
    sql.run("COMMIT");
    awaitRows("SELECT count(*) FROM carts", "0");
  }

  @Test
  void ttl_thatCouldDeleteTooEarly_isRefused() throws Exception {
    sql.run("CREATE TABLE notes (id int PRIMARY KEY, at timestamptz) WITH (ttl = 'at+90d')");
    for (String ttl : List.of("1 year", "0 s", "30", "id", "at + 1 day ago")) {
      assertThat(sql.state("ALTER TABLE notes SET (ttl = '" + ttl + "')"))
          .as(ttl)
          .isEqualTo("22023");
    }
    assertThat(sql.state("ALTER TABLE notes ALTER at TYPE text")).isEqualTo("42P16");
    assertThat(sql.state("ALTER TABLE notes DROP at")).isEqualTo("0A000");
    sql.run("ALTER TABLE notes SET (ttl = 'none')", "ALTER TABLE notes DROP at");
  }

  private static void awaitRows(String query, String... rows) {
    Cluster.patiently()
        .untilAsserted(() -> assertThat(sql.rows(query)).containsExactlyInAnyOrder(rows));
  }
}
