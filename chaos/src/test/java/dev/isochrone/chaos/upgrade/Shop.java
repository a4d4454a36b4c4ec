package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** An application with each kind of SQL object that 0.3.0 has. */
record Shop(ReleasedCluster cluster) {
  private static final String SCHEMA =
      """
      CREATE SCHEMA lists
      CREATE TYPE lists.tier AS ENUM ('basic', 'gold')
      CREATE SEQUENCE tickets
      CREATE TABLE people (id serial PRIMARY KEY, mail text UNIQUE, tier lists.tier DEFAULT 'basic', note text)
      CREATE TABLE bills (id serial PRIMARY KEY, buyer int REFERENCES people ON DELETE CASCADE, \
        total int CHECK (total > 0), ticket bigint DEFAULT nextval('tickets'))
      CREATE INDEX ON bills (buyer)
      INSERT INTO people (mail, tier, note) VALUES ('ada', 'gold', 'dropped'), ('bob', 'basic', 'dropped')
      INSERT INTO bills (buyer, total) VALUES (1, 10), (1, 20), (2, 5)
      ALTER TABLE people RENAME TO buyers
      ALTER TABLE buyers RENAME mail TO email
      ALTER TABLE buyers DROP note
      ALTER TABLE buyers ADD note int
      ALTER TABLE buyers ADD credit int DEFAULT 7
      UPDATE buyers SET note = 3, credit = NULL WHERE id = 2
      CREATE VIEW gold AS SELECT email FROM buyers WHERE tier = 'gold'
      CREATE MATERIALIZED VIEW turnover AS SELECT sum(total) FROM bills
      CREATE MATERIALIZED VIEW spent WITH (refresh = 'continuous') AS SELECT buyer, sum(total) FROM bills GROUP BY buyer
      """;

  void create() throws SQLException {
    run(SCHEMA);
  }

  /** Runs one statement for each line. */
  void run(String statements) throws SQLException {
    try (Sql sql = cluster.connectSql()) {
      sql.run(statements.lines().toArray(String[]::new));
    }
  }

  List<String> rows(String query) throws SQLException {
    try (Sql sql = cluster.connectSql()) {
      return sql.rows(query);
    }
  }

  /** Checks all rows, constraints and dependencies. It leaves the rows as they are. */
  void verify() throws SQLException {
    try (Sql sql = cluster.connectSql()) {
      assertThat(sql.rows("SELECT id, email, tier, note, credit FROM buyers ORDER BY id"))
          .containsExactly("1 ada gold null 7", "2 bob basic 3 null");
      assertThat(sql.rows("SELECT total FROM bills WHERE buyer = 1 ORDER BY ticket"))
          .containsExactly("10", "20");
      assertThat(sql.rows("SELECT * FROM gold, turnover")).containsExactly("ada 35");

      assertThat(sql.state("INSERT INTO buyers (email) VALUES ('ada')")).isEqualTo("23505");
      assertThat(sql.state("INSERT INTO buyers (tier) VALUES ('tin')")).isEqualTo("22P02");
      assertThat(sql.state("INSERT INTO bills (buyer) VALUES (-1)")).isEqualTo("23503");
      assertThat(sql.state("INSERT INTO bills (total) VALUES (0)")).isEqualTo("23514");
      for (String needed :
          List.of(
              "TABLE buyers",
              "TABLE bills",
              "TYPE lists.tier",
              "SEQUENCE tickets",
              "SCHEMA lists")) {
        assertThat(sql.state("DROP " + needed)).as(needed).isEqualTo("2BP01");
      }

      sql.run(
          "INSERT INTO buyers (email) VALUES ('eve')",
          "INSERT INTO bills (buyer, total) SELECT id, 99 FROM buyers WHERE email = 'eve'");
      awaitSpent(sql, "5", "30", "99");
      sql.run("DELETE FROM buyers WHERE email = 'eve'", "REFRESH MATERIALIZED VIEW turnover");
      awaitSpent(sql, "5", "30");
    }
  }

  private static void awaitSpent(Sql sql, String... sums) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(sql.rows("SELECT sum FROM spent ORDER BY sum")).containsExactly(sums));
  }

  /** Changes definitions, and adds objects that refer to them. The new names have the suffix. */
  void alter(String suffix) throws SQLException {
    run(
        """
        ALTER TYPE lists.tier ADD VALUE 'tier_#'
        ALTER TABLE buyers ADD wish_# lists.tier DEFAULT 'tier_#'
        ALTER TABLE buyers ADD token_# uuid DEFAULT gen_random_uuid()
        CREATE INDEX ON bills (total)
        CREATE TABLE refunds_# (id serial PRIMARY KEY, bill int REFERENCES bills)
        INSERT INTO refunds_# (bill) VALUES (3)
        CREATE VIEW refunded_# AS SELECT total, wish_# FROM refunds_# JOIN bills ON bills.id = bill JOIN buyers ON buyers.id = buyer
        """
            .replace("#", suffix));
    verifyAltered(suffix);
  }

  void verifyAltered(String suffix) throws SQLException {
    assertThat(rows("SELECT * FROM refunded_" + suffix)).containsExactly("5 tier_" + suffix);
    verify();
  }

  void drop() throws SQLException {
    run(
        """
        DROP TABLE bills, buyers CASCADE
        DROP SEQUENCE tickets
        DROP SCHEMA lists CASCADE
        """);
  }
}
