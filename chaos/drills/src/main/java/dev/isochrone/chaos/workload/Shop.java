package dev.isochrone.chaos.workload;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.util.ArrayList;
import java.util.List;

/**
 * The SQL schema of a shop with tenants, as an ORM makes it; several workloads use it. It is
 * created and filled in one region, and then spread over regions by {@code ALTER} statements alone.
 * Each tenant begins with a user, a project and a counter, whose ids equal the tenant's.
 */
final class Shop {
  private static final String STATEMENTS =
      """
      CREATE TABLE products (id bigint PRIMARY KEY, price int);
      CREATE SEQUENCE invoices;
      CREATE TABLE tenants (id bigserial PRIMARY KEY, name text, balance int DEFAULT 100);
      CREATE TABLE users (id bigserial PRIMARY KEY, email text NOT NULL UNIQUE, %1$s);
      CREATE TABLE projects (id bigserial PRIMARY KEY, name text, %1$s);
      CREATE TABLE counters (id bigserial PRIMARY KEY, n bigint DEFAULT 0, %1$s);
      CREATE TABLE orders (id bigserial PRIMARY KEY, created_at timestamptz DEFAULT now(), %1$s);
      CREATE TABLE lines (id bigserial PRIMARY KEY, product_id bigint REFERENCES products, price int,
        order_id bigint NOT NULL REFERENCES orders ON DELETE CASCADE);
      CREATE INDEX ON projects (tenant_id);
      CREATE INDEX ON orders (tenant_id);
      CREATE INDEX ON lines (order_id)

      INSERT INTO products VALUES (1, 10), (2, 20);
      INSERT INTO tenants (name) SELECT i FROM generate_series(1, %2$s) i;
      INSERT INTO users (tenant_id, email) SELECT id, id || '@example.org' FROM tenants ORDER BY id;
      INSERT INTO projects (tenant_id) SELECT id FROM tenants ORDER BY id;
      INSERT INTO counters (tenant_id, n) SELECT id, %3$s FROM tenants ORDER BY id;
      INSERT INTO orders (tenant_id) SELECT id FROM tenants, generate_series(1, %3$s);
      INSERT INTO lines (order_id, product_id) SELECT o.id, p.id FROM orders o, products p

      ALTER TABLE products SET (locality = 'global');
      ALTER TABLE tenants SET (locality = 'by-row');
      ALTER TABLE users SET (home_of = 'tenant_id');
      ALTER TABLE projects SET (home_of = 'tenant_id')

      ALTER TABLE counters SET (home_of = 'tenant_id');
      ALTER TABLE orders SET (home_of = 'tenant_id');
      ALTER TABLE lines SET (home_of = 'order_id');
      ALTER SEQUENCE invoices SET (locality = 'regional')\
      """;

  private Shop() {}

  /**
   * Returns the transactions that create the shop, with the tenants 1, 2 and so on in these homes.
   *
   * @param orders how many each tenant begins with; each has two lines
   */
  static List<String> statements(List<Region> homes, int orders) {
    String tenantKey = "tenant_id bigint NOT NULL REFERENCES tenants ON DELETE CASCADE";
    List<String> statements =
        new ArrayList<>(
            List.of(STATEMENTS.formatted(tenantKey, homes.size(), orders).split("\n\n", -1)));
    for (int i = 0; i < homes.size(); i++) {
      statements.add(
          "UPDATE tenants SET sql_home = '%s' WHERE id = %s".formatted(homes.get(i), i + 1));
    }
    return statements;
  }

  /** Gives an order its two lines, at the present prices. */
  static void insertLines(SqlSession sql, long order) throws RefusedException {
    List<Long> prices = sql.numbers(2, "SELECT price FROM products WHERE id IN (1, 2) ORDER BY id");
    sql.execute(
        "INSERT INTO lines (order_id, product_id, price) VALUES (?, 1, ?), (?, 2, ?)",
        order,
        prices.get(0),
        order,
        prices.get(1));
  }
}
