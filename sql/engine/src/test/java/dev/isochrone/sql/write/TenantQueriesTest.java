package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which homes joins and subqueries ask, and what EXPLAIN says about it. Odd tenants live in
 * America.
 */
class TenantQueriesTest {
  private static final String SCHEMA =
      """
      CREATE TABLE products (id bigint PRIMARY KEY, n int);
      CREATE TABLE tenants (id bigint PRIMARY KEY, n int, slug varchar(9) UNIQUE);
      CREATE TABLE users (id bigint PRIMARY KEY, tenant_id int REFERENCES tenants DEFERRABLE, n int);
      CREATE TABLE orders (id bigint PRIMARY KEY, tenant_id bigint REFERENCES tenants DEFERRABLE, user_id bigint REFERENCES users, n int);
      CREATE TABLE lines (id bigserial PRIMARY KEY, order_id bigint REFERENCES orders ON DELETE CASCADE, product_id bigint REFERENCES products, n int);
      CREATE INDEX ON users (n);
      INSERT INTO products SELECT i, i FROM generate_series(0, 4) i;
      INSERT INTO tenants SELECT i, i, 't' || i FROM generate_series(0, 4) i;
      INSERT INTO users SELECT i, i % 4, i % 3 FROM generate_series(0, 7) i;
      INSERT INTO orders SELECT i, nullif(i, 2) % 4, i % 8, i % 3 FROM generate_series(0, 15) i;
      INSERT INTO lines (order_id, product_id, n) SELECT nullif(i % 13, 4), i % 5, i % 3 FROM generate_series(1, 30) i\
      """;

  private static final String LOCALITIES =
      """
      ALTER TABLE products SET (locality = 'global');
      ALTER TABLE tenants SET (locality = 'by-row');
      ALTER TABLE users SET (home_of = 'tenant_id');
      ALTER TABLE orders SET (home_of = 'tenant_id');
      ALTER TABLE lines SET (home_of = 'order_id');
      UPDATE tenants SET sql_home = 'us-east' WHERE id % 2 = 1\
      """;

  private static final String INDEXES =
      "CREATE INDEX ON users (tenant_id); CREATE INDEX ON orders (tenant_id); CREATE INDEX ON orders (user_id); CREATE INDEX ON lines (order_id); CREATE INDEX ON lines (product_id)";
  private static final String LOCAL = "SET isochrone.regions = 'local'";

  private static final String OF_ONE_TENANT =
      """
      SELECT * FROM orders o JOIN lines ON order_id = o.id JOIN products p ON p.id = product_id WHERE tenant_id = 1
      SELECT p.n, count(*) FROM products p, lines, orders o WHERE order_id = o.id AND p.id = product_id AND tenant_id IN (1, 3) GROUP BY 1
      SELECT * FROM lines JOIN orders o ON order_id = o.id WHERE product_id = 2 AND tenant_id = 1
      SELECT * FROM tenants t JOIN orders ON tenant_id = t.id WHERE t.id = 1
      SELECT * FROM tenants t LEFT JOIN orders o ON tenant_id = t.id LEFT JOIN lines ON order_id = o.id WHERE slug = 't1'
      SELECT * FROM lines l JOIN orders o ON o.id = order_id JOIN tenants t ON t.id = o.tenant_id JOIN users u ON u.tenant_id = t.id WHERE l.id = 1
      SELECT * FROM users JOIN orders USING (tenant_id) WHERE tenant_id = 1
      SELECT count(*) FROM users u JOIN orders o ON user_id = u.id WHERE o.tenant_id = 1 AND u.n = 1
      SELECT o.id FROM orders o JOIN users u ON user_id = u.id WHERE o.tenant_id = 1 ORDER BY u.id, o.id LIMIT 2
      SELECT l.id FROM orders o JOIN lines l ON order_id = o.id WHERE tenant_id = 1 ORDER BY l.id DESC LIMIT 2
      SELECT max(l.id) FROM lines l JOIN orders o ON order_id = o.id WHERE tenant_id = 1
      SELECT * FROM (SELECT * FROM orders WHERE tenant_id = 1 ORDER BY id LIMIT 2) o LEFT JOIN lines ON order_id = o.id
      SELECT * FROM orders o LEFT JOIN (SELECT order_id, count(*) FROM lines GROUP BY 1) l ON order_id = o.id WHERE tenant_id = 1
      SELECT * FROM orders o, LATERAL (SELECT id FROM lines WHERE order_id = o.id ORDER BY id LIMIT 1) l WHERE tenant_id = 1
      SELECT id, (SELECT count(*) FROM lines WHERE order_id = o.id) FROM orders o WHERE tenant_id = 1
      SELECT id, (SELECT count(*) FROM lines WHERE order_id = o.id) FROM orders o WHERE id = 1 FOR UPDATE
      SELECT * FROM orders o WHERE tenant_id = 1 AND NOT EXISTS (SELECT FROM lines WHERE order_id = o.id)
      SELECT * FROM lines WHERE EXISTS (SELECT FROM orders o WHERE o.id = order_id AND tenant_id = 1 LIMIT 1)
      SELECT * FROM lines WHERE order_id IN (SELECT id FROM orders WHERE tenant_id = 1)
      SELECT * FROM orders WHERE tenant_id = 1 AND id IN (SELECT order_id FROM lines WHERE product_id = 1)
      SELECT * FROM orders WHERE tenant_id = (SELECT id FROM tenants WHERE slug = 't1')
      SELECT * FROM products p WHERE EXISTS (SELECT FROM lines JOIN orders o ON o.id = order_id WHERE product_id = p.id AND tenant_id = 1)
      SELECT * FROM (SELECT tenant_id FROM orders UNION ALL SELECT tenant_id FROM users) q WHERE tenant_id = 1
      SELECT count(*) FROM orders WHERE tenant_id = 1 AND id = 4
      WITH o AS (SELECT id FROM orders WHERE tenant_id = 1) SELECT *, (SELECT count(*) FROM o) FROM o JOIN lines ON order_id = o.id
      UPDATE orders o SET n = (SELECT count(*) FROM lines WHERE order_id = o.id) WHERE tenant_id = 1 RETURNING *
      INSERT INTO lines (order_id, product_id) VALUES (1, 1) RETURNING order_id
      DELETE FROM lines USING orders o WHERE o.id = order_id AND tenant_id = 3 RETURNING order_id
      DELETE FROM orders WHERE id = 1 RETURNING id\
      """;

  /** In these, the tenant must not confine all scans. */
  private static final String OF_SEVERAL =
      """
      SELECT * FROM lines LEFT JOIN orders o ON o.id = order_id AND tenant_id = 1
      SELECT * FROM orders o LEFT JOIN lines ON o.id = order_id AND tenant_id = 1
      SELECT * FROM orders WHERE tenant_id = 1 AND id NOT IN (SELECT order_id FROM lines)
      SELECT id IN (SELECT order_id FROM lines) FROM orders WHERE tenant_id = 1
      SELECT * FROM lines WHERE EXISTS (SELECT count(*) FROM orders o WHERE o.id = order_id AND tenant_id = 1)
      SELECT * FROM (SELECT id FROM orders WHERE tenant_id = 1 UNION ALL SELECT 0) o JOIN lines ON order_id = o.id
      SELECT * FROM (SELECT *, rank() OVER (ORDER BY id) FROM orders) o WHERE tenant_id = 1
      SELECT * FROM (SELECT DISTINCT ON (n) * FROM orders ORDER BY n, id) o WHERE tenant_id = 1
      WITH o AS (TABLE orders) SELECT id, (SELECT count(*) FROM o) FROM o WHERE tenant_id = 1
      WITH RECURSIVE r AS (SELECT id FROM orders WHERE id = 1 UNION SELECT l.id % 7 + 1 FROM r JOIN lines l ON order_id = r.id) SELECT * FROM r JOIN lines ON order_id = r.id
      UPDATE orders o SET tenant_id = 0 WHERE tenant_id = 3 RETURNING (SELECT count(*) FROM users WHERE tenant_id = o.tenant_id)
      BEGIN; SET CONSTRAINTS ALL DEFERRED; UPDATE users SET tenant_id = 9; UPDATE orders SET tenant_id = 9; SELECT count(*) FROM orders o JOIN users USING (tenant_id) WHERE o.id = 1\
      """;

  private final MemoryStore store = new MemoryStore();
  private final TestSession europe = new TestSession(store, TestSession.node(1));
  private final TestSession america = new TestSession(store.in("us-east"), TestSession.node(2));
  private final TestSession model = new TestSession(new MemoryStore(), TestSession.node(3));

  TenantQueriesTest() {
    europe.run(SCHEMA + ";" + LOCALITIES);
    model.run(SCHEMA + "; SET isochrone.rewrite = off");
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 1", "false, 1000", "true, 1000", "true, 1000000"})
  void statements_ofOneTenant_stayInItsHome(boolean hasIndexes, int factor) {
    america.run(hasIndexes ? INDEXES + ";" + LOCAL : LOCAL);
    store.inflate(factor);
    assertSoftly(softly ->
        OF_ONE_TENANT
            .lines()
            .forEach(statement -> {
              softly
                  .assertThat(america.run("EXPLAIN " + statement))
                  .as(statement)
                  .contains("The statement is local if the rows that it names are here");
              softly
                  .assertThat(answer(america, statement))
                  .as(statement)
                  .isNotEmpty()
                  .containsExactlyInAnyOrderElementsOf(model.run(statement));
            }));
  }

  @Test
  void statements_thatNeedOtherTenants_findThem() {
    assertSoftly(softly ->
        OF_SEVERAL
            .lines()
            .forEach(statement ->
                softly
                    .assertThat(answer(america, statement))
                    .as(statement)
                    .containsExactlyInAnyOrderElementsOf(model.run(statement))));
  }

  private static List<String> answer(TestSession session, String statement) {
    try {
      return session.run(statement);
    } catch (SqlException e) {
      return List.of(e.toString());
    }
  }

  @ForSeeds(10)
  void queries_generated_answerAsWithoutLocalities(long seed) {
    Random random = new Random(seed);
    if (random.nextBoolean()) {
      america.run(INDEXES);
    }
    store.inflate(random.nextBoolean() ? 1 : 1_000);
    for (int i = 0; i < 100; i++) {
      String query = query(random, 2);
      assertThat(answer(america, query))
          .as(query)
          .containsExactlyInAnyOrderElementsOf(model.run(query));
    }
  }

  /** A query with the columns x and y. */
  private static String query(Random random, int depth) {
    String rows =
        depth == 0
            ? pick(
                random,
                "id x, n y FROM tenants",
                "id x, tenant_id y FROM users",
                "id x, tenant_id y FROM orders",
                "tenant_id x, id y FROM orders",
                "id x, order_id y FROM lines")
            : pick(
                    random,
                    "a.x, b.y FROM (%1$s) a JOIN (%2$s) b ON %3$s = %4$s",
                    "DISTINCT a.x, b.y FROM (%1$s) a LEFT JOIN (%2$s) b ON %3$s = %4$s",
                    "b.x, a.y FROM (%1$s) a FULL JOIN (%2$s) b ON %3$s = %4$s",
                    "a.* FROM (%1$s) a WHERE EXISTS (SELECT FROM (%2$s) b WHERE %3$s = %4$s)",
                    "a.* FROM (%1$s) a WHERE NOT EXISTS (SELECT FROM (%2$s) b WHERE %3$s = %4$s)",
                    "a.* FROM (%1$s) a WHERE %3$s IN (SELECT %4$s FROM (%2$s) b)",
                    "a.x, (SELECT count(*) FROM (%2$s) b WHERE %3$s = %4$s) y FROM (%1$s) a")
                .formatted(
                    query(random, random.nextInt(depth)),
                    query(random, random.nextInt(depth)),
                    pick(random, "a.x", "a.y"),
                    pick(random, "b.x", "b.y"));
    int id = random.nextInt(6);
    return "SELECT * FROM (SELECT "
        + rows
        + ") q "
        + pick(
            random,
            "",
            "",
            "",
            "WHERE x = " + id,
            "WHERE y = " + id,
            "WHERE y = 1 OR y = " + id,
            "ORDER BY x, y LIMIT 4");
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Test
  void lookups_forManyRows_turnToAHashOnlyInHomesThatAreAskedAnyway() {
    america.run("SET isochrone.push_down = off");
    america.run("INSERT INTO orders SELECT i, 1, 1 FROM generate_series(100, 1099) i");
    // A lookup in a CASE is not read ahead.
    String query =
        "SELECT count(CASE WHEN id >= 100 THEN (SELECT n FROM users WHERE id = user_id) END) FROM orders";
    long before = store.rowsRead();

    assertThat(america.run(query)).containsExactly("1000");
    assertThat(store.rowsRead() - before).isLessThan(1_200);
    assertThat(america.run(LOCAL + ";" + query + " WHERE tenant_id = 1")).containsExactly("1000");
  }

  @Test
  void homeColumnInTheKey_confinesJoinsAndCascades() {
    europe.run(
        """
        CREATE TABLE a (region text, id int, PRIMARY KEY (region, id)) WITH (home_column = 'region');
        CREATE TABLE b (region text, id int, a int, PRIMARY KEY (region, id), FOREIGN KEY (region, a) REFERENCES a ON DELETE CASCADE)
          WITH (home_column = 'region', partition_key = 'region, id');
        INSERT INTO a VALUES ('us-east', 1), ('eu-west', 1);
        INSERT INTO b SELECT region, 2, id FROM a\
        """);
    america.run(LOCAL);

    assertThat(
            america.run(
                "SELECT b.id FROM a LEFT JOIN b ON b.region = a.region AND b.a = a.id WHERE a.region = 'us-east'"))
        .containsExactly("2");
    assertThat(america.run("EXPLAIN INSERT INTO b VALUES (current_region(), 3, 1)"))
        .contains("Regions: us-east (here)");
    america.run("DELETE FROM a WHERE region = 'us-east' AND id = 1");
    assertThat(europe.run("SELECT region FROM b")).containsExactly("eu-west");
  }

  @Test
  void explain_statementThatLeavesTheRegion_saysWhyAndReadsNothing() {
    europe.run(
        "CREATE SEQUENCE numbers; CREATE TABLE far (id int PRIMARY KEY); CREATE TABLE near (id int REFERENCES far) WITH (home = 'us-east')");
    long before = store.rowsRead();

    requireReason("INSERT INTO near VALUES (1)", "foreign key near_id_fkey");
    requireReason("INSERT INTO tenants VALUES (1500, 0, 'new')", "uniqueness of tenants_slug_key");
    requireReason("INSERT INTO orders VALUES (99, 1)", "uniqueness of orders_pkey");
    requireReason("UPDATE products SET n = 1 WHERE id = 1", "global table products");
    requireReason("DELETE FROM users WHERE tenant_id = 0", "foreign key orders_user_id_fkey");
    requireReason("SELECT count(*) FROM orders", "rows of orders");
    requireReason("SELECT nextval('numbers')", "nextval('numbers'");
    assertThat(store.rowsRead()).isEqualTo(before);
  }

  private void requireReason(String statement, String reason) {
    assertThat(america.run("EXPLAIN " + statement))
        .filteredOn(line -> line.startsWith("Needs"))
        .singleElement()
        .asString()
        .startsWith("Needs eu-west for " + reason);
  }
}
