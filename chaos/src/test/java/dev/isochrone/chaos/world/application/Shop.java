package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Shape;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A schema as an ORM makes it: serial ids, unique values, indexes, foreign keys and a trigger.
 * Customers move with their orders, orders change their customers, and migrations run beside them.
 */
public final class Shop implements Workload {
  private static final String SCHEMA =
      """
      CREATE TABLE products (id int PRIMARY KEY, price int NOT NULL) WITH (locality = 'global');
      CREATE TABLE customers (id serial PRIMARY KEY, email text NOT NULL UNIQUE) WITH (locality = 'by-row');
      CREATE TABLE orders (
        id serial PRIMARY KEY, customer int NOT NULL REFERENCES customers ON DELETE CASCADE,
        total int NOT NULL DEFAULT 0, views int NOT NULL DEFAULT 0) WITH (home_of = 'customer');
      CREATE TABLE lines (
        id serial PRIMARY KEY, order_id int NOT NULL REFERENCES orders ON DELETE CASCADE,
        product int NOT NULL REFERENCES products, amount int NOT NULL) WITH (home_of = 'order_id');
      CREATE INDEX ON orders (customer);
      CREATE INDEX ON lines (order_id);
      CREATE FUNCTION total_of(int) RETURNS bigint LANGUAGE sql
        AS 'SELECT coalesce(sum(amount), 0) FROM lines WHERE order_id = $1';
      CREATE FUNCTION add_line() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN UPDATE orders SET total = total + NEW.amount WHERE id = NEW.order_id; RETURN NEW; END';
      CREATE TRIGGER add_line AFTER INSERT ON lines FOR EACH ROW EXECUTE FUNCTION add_line();
      INSERT INTO products VALUES (0, 10), (1, 20), (2, 30)\
      """;

  /** Each works whichever of them have run before. */
  private static final List<String> MIGRATIONS =
      List.of(
          "ALTER TABLE orders ADD IF NOT EXISTS note text DEFAULT 'none'",
          "ALTER TABLE orders DROP IF EXISTS note",
          "CREATE INDEX IF NOT EXISTS by_total ON orders (total)",
          "CREATE INDEX CONCURRENTLY IF NOT EXISTS by_total ON orders (total)",
          "DROP INDEX IF EXISTS by_total",
          "REINDEX TABLE customers",
          "ALTER TABLE customers SET (locality = 'by-row')",
          "ALTER TABLE lines SET (locality = 'by-row')",
          "ALTER TABLE lines SET (home_of = 'order_id')",
          "ALTER TABLE products SET (locality = 'global')",
          "ALTER TABLE lines ALTER amount TYPE bigint",
          "ALTER TABLE lines ALTER amount TYPE int",
          "ALTER TABLE orders ADD IF NOT EXISTS state int; UPDATE orders SET state = 1, views = views + 1",
          "ALTER TABLE lines VALIDATE CONSTRAINT lines_order_id_fkey");

  private static final int PRODUCTS = 3;
  private static final int EMAILS = 12;

  /** All ids that were ever handed out, also to transactions that failed. */
  private final List<Long> customers = new ArrayList<>(List.of(0L));

  private final List<Long> orders = new ArrayList<>(List.of(0L));

  @Override
  public void create(Session session) throws SQLException {
    session.run(SCHEMA);
  }

  @Override
  public void play(Session session) throws SQLException {
    try {
      send(session);
    } catch (SQLException e) {
      // The e-mail address is taken, or the parent is gone.
      boolean isExpected =
          e.toString().contains("customers_email_key") || "23503".equals(e.getSQLState());
      if (!isExpected) {
        throw e;
      }
    }
  }

  private void send(Session session) throws SQLException {
    long customer = recent(customers);
    switch (Draws.below(17)) {
      case 0, 1 ->
          note(
              customers,
              session.number(
                  "INSERT INTO customers (email) VALUES ('user%s@example.org') RETURNING id"
                      .formatted(Draws.below(EMAILS))));
      case 2, 3, 4, 5 -> order(session, customer);
      case 6 -> addLines(session, recent(orders));
      case 7 ->
          session.run(
              "UPDATE customers SET sql_home = '%s' WHERE id = %s"
                  .formatted(Draws.oneOf(Shape.REGIONS), customer));
      case 8 -> handOver(session, recent(orders), customer);
      case 9 -> session.run("DELETE FROM customers WHERE id = " + Draws.oneOf(customers));
      case 10 ->
          session.run("UPDATE products SET price = price + 1 WHERE id = " + Draws.below(PRODUCTS));
      case 11 -> session.run("UPDATE orders SET views = views + 1");
      case 12 -> session.run(Draws.oneOf(MIGRATIONS));
      case 13 -> checkTotals(session);
      case 14 -> session.run("SELECT * FROM orders WHERE id = " + recent(orders));
      default -> checkOrdersOf(session, customer);
    }
  }

  private static long recent(List<Long> ids) {
    return ids.get(ids.size() - 1 - Draws.below(Math.min(ids.size(), 5)));
  }

  private static void note(List<Long> ids, long id) {
    assertThat(ids).as("the ids before a new one").doesNotContain(id);
    ids.add(id);
  }

  private void order(Session session, long customer) throws SQLException {
    session.transact(
        Draws.oneOf(List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")),
        () -> {
          long id =
              session.number(
                  "INSERT INTO orders (customer) VALUES (%s) RETURNING id".formatted(customer));
          note(orders, id);
          addLines(session, id);
          if (Draws.oneIn(4)) {
            session.run("SAVEPOINT more");
            addLines(session, id);
            session.run("ROLLBACK TO more");
          }
        });
  }

  private static void addLines(Session session, long order) throws SQLException {
    session.run(
        "INSERT INTO lines (order_id, product, amount) SELECT %s, id, price FROM products WHERE id <= %s"
            .formatted(order, Draws.below(PRODUCTS)));
  }

  /** The order may change its home, and a function must still find its lines. */
  private static void handOver(Session session, long order, long customer) throws SQLException {
    session.transact(
        "REPEATABLE READ",
        () ->
            assertThat(
                    session.run(
                        "WITH moved AS (UPDATE orders SET customer = %s WHERE id = %s RETURNING id, total) SELECT total - total_of(id) FROM moved"
                            .formatted(customer, order)))
                .as("what the lines of a moving order lack")
                .isSubsetOf("0"));
  }

  /** The first query asks one home, and the second all. */
  private static void checkOrdersOf(Session session, long customer) throws SQLException {
    String query =
        "SELECT o.id, l.id FROM orders o JOIN lines l ON l.order_id = o.id WHERE %s = "
            + customer
            + " ORDER BY 1, 2";
    session.transact(
        "REPEATABLE READ",
        () ->
            assertThat(session.run(query.formatted("customer")))
                .as("the lines of a customer")
                .isEqualTo(session.run(query.formatted("customer + 0"))));
  }

  private static void checkTotals(Session session) throws SQLException {
    assertThat(
            session.run(
                """
                SELECT 'total', o.id FROM orders o LEFT JOIN lines l ON l.order_id = o.id
                  GROUP BY o.id, o.total HAVING o.total <> coalesce(sum(l.amount), -1)
                UNION ALL SELECT 'orphan', id FROM orders WHERE customer NOT IN (SELECT id FROM customers)
                UNION ALL SELECT 'email', min(id) FROM customers GROUP BY email HAVING count(*) > 1\
                """))
        .as("rows that break a rule")
        .isEmpty();
  }

  @Override
  public void check(Session session) throws SQLException {
    checkTotals(session);
  }
}
