package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * The forecast for a shop in Europe with customers in America, against what the engine then does.
 */
class LocalityForecastTest {
  private static final String SHOP =
      """
      CREATE TABLE brands (id serial PRIMARY KEY);
      CREATE TABLE products (id serial PRIMARY KEY, brand int NOT NULL REFERENCES brands, stock int);
      CREATE TABLE pictures (id serial PRIMARY KEY, product int NOT NULL REFERENCES products);
      CREATE TABLE buyers (id serial PRIMARY KEY, mail text UNIQUE, visits int);
      CREATE TABLE orders (id serial PRIMARY KEY, buyer int NOT NULL REFERENCES buyers, state int);
      CREATE TABLE lines (id serial PRIMARY KEY, o int NOT NULL REFERENCES orders ON DELETE CASCADE, product int NOT NULL REFERENCES products);
      CREATE FUNCTION sold(p int) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM lines WHERE product = p); END';
      INSERT INTO brands VALUES (1); INSERT INTO products VALUES (1, 1, 0)\
      """;

  /** They run for a buyer, an order and a new number. */
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT * FROM products WHERE id = 1",
          "SELECT * FROM products p JOIN brands b ON b.id = p.brand ORDER BY stock LIMIT 5",
          "SELECT * FROM pictures WHERE product = 1",
          "UPDATE products SET stock = stock - 1 WHERE id = 1",
          "SELECT 1 FROM products WHERE id = 1 FOR UPDATE",
          "INSERT INTO buyers (mail) VALUES ('new%3$s')",
          "SELECT * FROM buyers WHERE mail = 'm%1$s'",
          "SELECT id FROM buyers WHERE mail = 'absent'",
          "UPDATE buyers SET visits = 1 WHERE id = %1$s",
          "SELECT * FROM orders WHERE buyer = %1$s ORDER BY id DESC LIMIT 3",
          "SELECT * FROM orders o LEFT JOIN lines l ON l.o = o.id WHERE o.buyer IN (%1$s, %1$s)",
          "SELECT * FROM lines l JOIN products p ON p.id = l.product WHERE l.o = %2$s",
          "SELECT * FROM lines WHERE o IN (SELECT id FROM orders WHERE buyer = %1$s)",
          "SELECT (SELECT count(*) FROM lines WHERE o = orders.id) FROM orders WHERE id = %2$s",
          "SELECT count(*) FROM orders WHERE state = 1",
          "SELECT sold(1)",
          "UPDATE orders SET state = 2 WHERE id = %2$s",
          "DELETE FROM orders WHERE id = %2$s");

  private static final String FORECAST =
      "SELECT query FROM isochrone_locality_forecast WHERE local_calls < calls";

  private final MemoryStore store = new MemoryStore();
  private final TestSession europe = new TestSession(store, TestSession.node(1));
  private final TestSession america = new TestSession(store.in("us-east"), TestSession.node(2));
  private int number;

  @ForSeeds(10)
  void forecast_ofARandomMix_namesTheStatementsThatStayRemote(long seed) {
    Random random = new Random(seed);
    europe.run(SHOP);
    List<String> mix = STATEMENTS.stream().filter(any -> random.nextInt(3) > 0).toList();
    List<String> ids = signUp();
    for (int i = 0; i < 20; i++) {
      ids = order(ids.get(0));
    }
    for (String statement : mix) {
      for (int i = statement.startsWith("DELETE") ? 1 : 1 << random.nextInt(7); i > 0; i--) {
        america.run(fill(statement, ids));
      }
    }
    List<String> predicted = america.run(FORECAST);

    america
        .run("SELECT statement FROM isochrone_locality_advice ORDER BY step")
        .forEach(europe::run);

    ids = signUp();
    for (String statement : mix) {
      String text = fill(statement, ids);
      String state = america.stateOf("SET isochrone.regions = 'local'; " + text);
      assertThat(state)
          .as(text)
          .isEqualTo(predicted.contains(Parser.split(text, "").get(0).shape()) ? "42501" : "00000");
    }
  }

  private List<String> signUp() {
    String buyer = america.run("INSERT INTO buyers DEFAULT VALUES RETURNING id").get(0);
    america.run("UPDATE buyers SET mail = 'm%1$s' WHERE id = %1$s".formatted(buyer));
    return order(buyer);
  }

  private List<String> order(String buyer) {
    String order =
        america.run("INSERT INTO orders (buyer) VALUES (%s) RETURNING id".formatted(buyer)).get(0);
    america.run("INSERT INTO lines (o, product) VALUES (%s, 1)".formatted(order));
    return List.of(buyer, order);
  }

  private String fill(String statement, List<String> ids) {
    return statement.formatted(ids.get(0), ids.get(1), ++number);
  }

  @Test
  void forecast_withoutKeysAndDefaults_namesChangesThatWork() {
    europe.run(
        """
        CREATE TABLE repository (id serial PRIMARY KEY, issues int);
        CREATE TABLE issue (id int PRIMARY KEY, repo_id int)\
        """);
    serveIssues("%s");
    assertThat(
            america.run("SELECT DISTINCT unnest(schema_changes) FROM isochrone_locality_forecast"))
        .containsExactlyInAnyOrder(
            "ALTER TABLE public.issue ADD FOREIGN KEY (repo_id) REFERENCES public.repository;",
            "Let a sequence or gen_random_uuid() make id of public.issue, as its default.");
    assertThat(
            america.run(
                "SELECT sum(calls), sum(local_calls) < 61, sum(local_calls_after_changes) FROM isochrone_locality_forecast"))
        .containsExactly("61|t|61");

    europe.run(
        """
        ALTER TABLE issue ADD FOREIGN KEY (repo_id) REFERENCES repository;
        ALTER TABLE issue ALTER id ADD GENERATED BY DEFAULT AS IDENTITY (START 100)\
        """);
    america
        .run("SELECT statement FROM isochrone_locality_advice ORDER BY step")
        .forEach(europe::run);
    america.run("SET isochrone.regions = 'local'");
    serveIssues("DEFAULT");
  }

  private void serveIssues(String id) {
    String repository = america.run("INSERT INTO repository DEFAULT VALUES RETURNING id").get(0);
    for (int i = 0; i < 20; i++) {
      america.run(
          """
          INSERT INTO issue VALUES (%1$s, %2$s); SELECT * FROM issue WHERE repo_id = %2$s;
          UPDATE repository SET issues = 1 WHERE id = %2$s\
          """
              .formatted(id.formatted(i), repository));
    }
  }
}
