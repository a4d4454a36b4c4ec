package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * An application in two regions, with the localities, functions, triggers and roles of 0.4.0.
 *
 * <pre>
 *   tenant  home     past
 *   ada     eu-west  is older than the localities; has moved to us-east and back
 *   bob     us-east  is older than the localities; has moved
 *   cy      us-east  was inserted there
 * </pre>
 */
record Tenants(ReleasedCluster cluster) {
  static final String EU = "eu-west";
  static final String US = "us-east";
  static final Map<String, List<String>> ZONES = Map.of(EU, List.of("a"), US, List.of("a"));

  private static final String SCHEMA =
      """
      CREATE DOMAIN amount AS int CHECK (VALUE > 0)
      CREATE TABLE products (id int PRIMARY KEY, price amount) WITH (locality = 'global')
      CREATE TABLE tenants (id serial PRIMARY KEY, name text UNIQUE)
      INSERT INTO products VALUES (1, 10)
      INSERT INTO tenants (name) VALUES ('ada'), ('bob')
      ALTER TABLE tenants SET (locality = 'by-row')
      CREATE TABLE orders (id serial PRIMARY KEY, tenant_id int REFERENCES tenants ON DELETE CASCADE, \
        code text UNIQUE, total int DEFAULT 0) WITH (home_of = 'tenant_id')
      CREATE TABLE lines (id serial PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE, \
        product int DEFAULT 1 REFERENCES products, pieces amount, UNIQUE (order_id, product)) WITH (home_of = 'order_id')
      CREATE FUNCTION price_of(wanted int) RETURNS int LANGUAGE sql STABLE AS 'SELECT price FROM products WHERE id = wanted'
      CREATE FUNCTION add_line() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN \
        UPDATE orders SET total = total + NEW.pieces * price_of(NEW.product) WHERE id = NEW.order_id; RETURN NULL; END $$
      CREATE TRIGGER totals AFTER INSERT ON lines FOR EACH ROW EXECUTE FUNCTION add_line()
      CREATE ROLE staff
      CREATE ROLE clerk IN ROLE staff
      GRANT SELECT, UPDATE ON orders TO staff
      ALTER TABLE orders ENABLE ROW LEVEL SECURITY
      CREATE POLICY own ON orders TO staff USING (tenant_id = current_setting('app.tenant')::int)
      """;

  private static final String ORDERS =
      "SELECT name, total, t.sql_home, o.sql_home, l.sql_home FROM tenants t JOIN orders o ON tenant_id = t.id JOIN lines l ON order_id = o.id";

  void create() throws SQLException {
    try (Sql eu = cluster.connectSql(EU);
        Sql us = cluster.connectSql(US)) {
      eu.run(SCHEMA.lines().toArray(String[]::new));
      us.run("INSERT INTO tenants (name) VALUES ('cy')");
      order(eu, "ada", 1);
      order(eu, "bob", 2);
      order(us, "cy", 3);
      eu.run(move("ada", US), move("bob", US), move("ada", EU));
    }
  }

  /** The statement that moves a tenant. */
  static String move(String tenant, String home) {
    return "UPDATE tenants SET sql_home = '%s' WHERE name = '%s'".formatted(home, tenant);
  }

  /** Inserts an order with one line. The order's code is the number of pieces. */
  private static void order(Sql sql, String tenant, int pieces) throws SQLException {
    sql.run(
        "INSERT INTO orders (tenant_id, code) SELECT id, '%s' FROM tenants WHERE name = '%s'"
            .formatted(pieces, tenant),
        "INSERT INTO lines (order_id, pieces) SELECT id, code::int FROM orders WHERE code = '%s'"
            .formatted(pieces));
  }

  /** Reads and uses all objects through both regions. It leaves the rows as they are. */
  void verify() throws SQLException {
    for (String region : List.of(EU, US)) {
      try (Sql sql = cluster.connectSql(region)) {
        assertThat(sql.rows(ORDERS + " ORDER BY total"))
            .containsExactly(row("ada", 10, EU), row("bob", 20, US), row("cy", 30, US));
        verifyConstraints(sql);
        verifyWrites(sql, region);
        verifyLocalReads(sql, region);
        verifyRoles(sql);
      }
    }
    var _ = cluster.command("verify", "--indexes", "--timeout", "60");
  }

  private static void verifyConstraints(Sql sql) {
    for (String duplicate :
        List.of(
            "tenants (name) VALUES ('ada')",
            "tenants (name) VALUES ('bob')",
            "tenants (name) VALUES ('cy')",
            "tenants (id) VALUES (2)",
            "orders (tenant_id, code) VALUES (1, '2')",
            "lines (order_id) SELECT id FROM orders WHERE code = '2'",
            "products VALUES (1, 1)")) {
      assertThat(sql.state("INSERT INTO " + duplicate)).as(duplicate).isEqualTo("23505");
    }
    assertThat(sql.state("INSERT INTO orders (tenant_id) VALUES (-1)")).isEqualTo("23503");
    assertThat(sql.state("DELETE FROM products")).isEqualTo("23503");
    assertThat(sql.state("UPDATE lines SET pieces = 0")).isEqualTo("23514");
    assertThat(sql.state("DROP FUNCTION add_line")).isEqualTo("2BP01");
  }

  private static void verifyWrites(Sql sql, String region) throws SQLException {
    sql.run("UPDATE products SET price = 100", "INSERT INTO tenants (name) VALUES ('dee')");
    order(sql, "bob", 4);
    order(sql, "dee", 5);
    assertThat(sql.rows(ORDERS + " WHERE pieces > 3 ORDER BY total"))
        .containsExactly(row("bob", 400, US), row("dee", 500, region));

    sql.run(move("bob", EU));
    assertThat(sql.rows(ORDERS + " WHERE t.id = 2 ORDER BY total"))
        .containsExactly(row("bob", 20, EU), row("bob", 400, EU));

    sql.run(
        move("bob", US),
        "DELETE FROM tenants WHERE name = 'dee'",
        "DELETE FROM orders WHERE code = '4'",
        "UPDATE products SET price = 10");
    assertThat(sql.rows("SELECT pieces FROM lines ORDER BY 1")).containsExactly("1", "2", "3");
  }

  private static void verifyLocalReads(Sql sql, String region) throws SQLException {
    int near = region.equals(EU) ? 1 : 2;
    sql.run("SET isochrone.regions = 'local'");
    assertThat(
            sql.rows(
                "SELECT pieces, price_of(product) FROM orders o JOIN lines ON order_id = o.id WHERE tenant_id = "
                    + near))
        .containsExactly(near + " 10");
    assertThat(sql.state("SELECT count(*) FROM orders")).isEqualTo("42501");
    sql.run("RESET isochrone.regions");
  }

  private static void verifyRoles(Sql sql) throws SQLException {
    sql.run("SET app.tenant = '2'", "SET ROLE clerk");
    assertThat(sql.rows("SELECT total FROM orders")).containsExactly("20");
    assertThat(sql.rows("UPDATE orders SET total = total RETURNING code")).containsExactly("2");
    assertThat(sql.state("UPDATE orders SET tenant_id = 1")).isEqualTo("42501");
    assertThat(sql.state("DELETE FROM orders")).isEqualTo("42501");
    assertThat(sql.state("SELECT * FROM tenants")).isEqualTo("42501");
    sql.run("RESET ROLE");
  }

  /** Rewrites the orders, and gives each one a child in a new table. */
  void addChildTable(String name) throws SQLException {
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "ALTER TABLE orders ADD %s_token uuid DEFAULT gen_random_uuid()".formatted(name),
          "CREATE TABLE %s (code text PRIMARY KEY, order_id int REFERENCES orders) WITH (home_of = 'order_id')"
              .formatted(name),
          "INSERT INTO %s SELECT code, id FROM orders".formatted(name));
    }
    verifyChildTable(name);
  }

  void verifyChildTable(String name) throws SQLException {
    try (Sql sql = cluster.connectSql(US)) {
      assertThat(sql.rows("SELECT sql_home FROM " + name + " ORDER BY code"))
          .containsExactly(EU, US, US);
    }
  }

  /** A row of {@link #ORDERS} whose tenant, order and line have the same home. */
  private static String row(String tenant, int total, String home) {
    return tenant + " " + total + (" " + home).repeat(3);
  }
}
