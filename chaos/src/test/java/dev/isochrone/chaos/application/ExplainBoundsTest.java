package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the round trips of EXPLAIN with those that a cluster counts. */
@Tag("full")
class ExplainBoundsTest {
  /** The most rows for which a statement here repeats a step. */
  private static final int ROWS_MAX = 4;

  private static final int QUERIES = Integer.getInteger("queries", 60);
  private static final Pattern COUNT = Pattern.compile("(\\d+)( for each row| for each block)?");

  private static final String SCHEMA =
      """
      CREATE TABLE products (id bigserial PRIMARY KEY, code text UNIQUE, n int);
      CREATE TABLE tenants (id bigserial PRIMARY KEY, slug text UNIQUE, n int);
      CREATE TABLE orders (id bigserial PRIMARY KEY, tenant_id bigint REFERENCES tenants ON DELETE CASCADE, n int);
      CREATE TABLE lines (id bigserial PRIMARY KEY, order_id bigint REFERENCES orders ON DELETE CASCADE, product_id bigint REFERENCES products);
      CREATE INDEX ON orders (tenant_id, n);
      INSERT INTO products (code) SELECT i FROM generate_series(1, 9) i;
      INSERT INTO tenants (slug) SELECT i FROM generate_series(1, 9) i;
      INSERT INTO orders (tenant_id, n) SELECT i % 9 + 1, i FROM generate_series(0, 26) i;
      INSERT INTO lines (order_id, product_id) SELECT id, tenant_id FROM orders\
      """;

  /** In these, # is the id of a tenant, an order and a product. */
  private static final String STATEMENTS =
      """
      SELECT * FROM orders o JOIN tenants t ON t.id = tenant_id WHERE o.n = #
      SELECT * FROM orders o JOIN lines ON order_id = o.id JOIN products p ON p.id = product_id WHERE tenant_id = #
      UPDATE tenants SET n = 1 WHERE id = #
      UPDATE tenants SET n = 2 WHERE id = # AND n = 7
      UPDATE tenants SET slug = 'x#' WHERE slug = '#'
      UPDATE orders SET n = n + 1 WHERE tenant_id = #
      UPDATE products SET n = 1 WHERE id = #
      INSERT INTO products (code) VALUES ('new#')
      DELETE FROM products WHERE code = 'new#'
      INSERT INTO tenants (slug) VALUES ('new#')
      INSERT INTO tenants (slug) VALUES ('x#') ON CONFLICT (slug) DO UPDATE SET n = 3
      INSERT INTO tenants (slug) VALUES ('y#'), ('z#') ON CONFLICT DO NOTHING
      INSERT INTO orders (tenant_id) VALUES (#)
      INSERT INTO lines (order_id, product_id) VALUES (#, 1), (#, 2)
      INSERT INTO lines (order_id) SELECT id FROM orders WHERE tenant_id = #
      UPDATE lines SET order_id = 9 WHERE order_id = #
      DELETE FROM orders WHERE id = #
      DELETE FROM tenants WHERE id = #\
      """;

  private final Random random = new Random(Long.getLong("seed", 1));
  private final SoftAssertions softly = new SoftAssertions();

  @Test
  void explain_beforeAndAfterAConversion_boundsTheCountedRoundTrips(@TempDir Path dir)
      throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU, US));
        Sql europe = cluster.connectSql(EU);
        Sql america = cluster.connectSql(US)) {
      europe.run(SCHEMA);
      checkTenant(america, 1, /* isHere= */ false);
      europe.run(
          "ALTER TABLE products SET (locality = 'global')",
          "ALTER TABLE tenants SET (locality = 'by-row')",
          "ALTER TABLE orders SET (home_of = 'tenant_id')",
          "ALTER TABLE lines SET (home_of = 'order_id')",
          "UPDATE tenants SET sql_home = 'us-east' WHERE id IN (3, 9)");
      checkTenant(america, 2, /* isHere= */ false);
      checkTenant(america, 3, /* isHere= */ true);
      check(america, "UPDATE tenants SET sql_home = 'us-east' WHERE id = 4", /* isHere= */ false);
    }
    softly.assertAll();
  }

  private void checkTenant(Sql sql, int id, boolean isHere) throws SQLException {
    for (int i = 0; i < QUERIES; i++) {
      check(sql, query().replace("#", String.valueOf(id)), isHere);
    }
    for (String statement : STATEMENTS.lines().toList()) {
      check(sql, statement.replace("#", String.valueOf(id)), isHere);
    }
  }

  private String query() {
    return pick(
            "SELECT * FROM %s",
            "SELECT count(*) FROM %s",
            "SELECT * FROM %s ORDER BY o.n DESC LIMIT 5",
            "SELECT * FROM %s FOR UPDATE OF o")
        .formatted(
            "orders o "
                + pick(
                    "",
                    "JOIN tenants t ON t.id = tenant_id",
                    "LEFT JOIN lines ON order_id = o.id",
                    "JOIN lines ON order_id = o.id JOIN products p ON p.id = product_id")
                + " WHERE "
                + pick(
                    "o.id = #",
                    "o.id IN (#, 9)",
                    "tenant_id = #",
                    "tenant_id IN (#, 9)",
                    "o.n = #",
                    "tenant_id = (SELECT id FROM tenants WHERE slug = '#')")
                + pick("", "", " AND EXISTS (SELECT FROM lines WHERE order_id = o.id)"));
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private void check(Sql sql, String statement, boolean isHere) throws SQLException {
    List<String> plan = sql.rows("EXPLAIN " + statement);
    List<String> counts =
        plan.stream()
            .filter(line -> line.startsWith("Round trips") || line.startsWith("Otherwise"))
            .toList();
    // A cluster does not count the blocks of sequences.
    int bound =
        COUNT
            .matcher(counts.get(isHere ? 0 : counts.size() - 1))
            .results()
            .filter(count -> !count.group().endsWith("block"))
            .mapToInt(
                count -> Integer.parseInt(count.group(1)) * (count.group(2) == null ? 1 : ROWS_MAX))
            .sum();
    if (!isHere && plan.stream().anyMatch(line -> line.startsWith("Forwarded to"))) {
      bound++; // The home may hand it back.
    }
    sql.run("SELECT pg_stat_statements_reset()", statement);
    int counted =
        Integer.parseInt(sql.rows("SELECT sum(round_trips) FROM pg_stat_statements").get(0));

    softly
        .assertThat(counted)
        .as("%s%n%s", statement, String.join("\n", plan))
        .isLessThanOrEqualTo(bound);
  }
}
