package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.store.MemoryStore;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What PostgreSQL can't judge: which rows a plan reads, where, and within which limits. */
@Tag("ci")
class PlanTest {
  private final MemoryStore store = new MemoryStore();
  private final TestServer server = TestServer.start(store);
  private Connection connection;

  @BeforeEach
  void createTables() throws SQLException {
    connection = server.connect();
    run("CREATE TABLE customers (id int PRIMARY KEY, email text UNIQUE, city text)");
    run(
        "CREATE TABLE orders (id int PRIMARY KEY, customer int, total int) WITH (home = 'us-east')");
    run("CREATE INDEX ON orders (total)");
  }

  @AfterEach
  void stop() throws SQLException {
    connection.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
"""
SELECT * FROM customers WHERE 1::bigint = id | Get customers by key
SELECT * FROM customers WHERE id = 1 OR id = 2 | Get customers by key (id in
SELECT * FROM customers WHERE id IN (SELECT customer FROM orders) | Get customers by key (id in
SELECT * FROM customers WHERE email = 'a'::varchar | Look up customers by index customers_email_key
SELECT * FROM orders WHERE total > 5 AND total <= 9 | (total above 5, total to 9)
SELECT * FROM (SELECT id + 0 AS k, id FROM customers) q WHERE id = 1 | Get customers by key
WITH c AS (SELECT * FROM customers) SELECT * FROM c WHERE id = 1 | Get customers by key
SELECT * FROM (SELECT id FROM customers GROUP BY id) q WHERE id = 1 | Get customers by key
SELECT * FROM customers c JOIN orders o ON o.customer = c.id | Get customers by key (id = o.customer)
SELECT * FROM customers c LEFT JOIN orders o ON o.customer = c.id | Hash (o.customer) = (c.id)
SELECT (SELECT max(id) FROM orders WHERE customer = c.id) FROM customers c | Hash (orders.customer) = (c.id)
SELECT * FROM (SELECT DISTINCT * FROM customers ORDER BY city) q WHERE id = 1 | Get customers by key
SELECT * FROM customers c LEFT JOIN orders o ON o.customer = c.id WHERE o.id = 1 | Get customers by key (id = o.customer)
SELECT * FROM orders a, orders b, orders link WHERE a.total = 1 AND b.total = 2 AND link.customer = a.id AND link.total + 0 = b.id | Get orders by key (id = link.total + 0)
SELECT * FROM customers WHERE id = nullif((SELECT 1), 0) | Get customers by key
SELECT * FROM customers WHERE id = random() | Scan customers
UPDATE customers SET city = 'x' WHERE id = 1 | Lock customers by key
DELETE FROM customers WHERE city = 'x' | Lock rows of customers
WITH j AS (SELECT id FROM orders FOR UPDATE SKIP LOCKED LIMIT 5) UPDATE orders o SET total = 0 FROM j WHERE o.id = j.id | Get orders by key (id = j.id)
DELETE FROM orders WHERE id IN (SELECT id FROM orders LIMIT 5 FOR UPDATE SKIP LOCKED) | Get orders by key (id in
WITH d AS (DELETE FROM orders RETURNING customer) SELECT * FROM d JOIN customers ON id = customer | DELETE orders  at us-east
WITH d AS (DELETE FROM orders) DELETE FROM customers | 2 for the commit
""")
  void explain_statement_namesItsAccess(String statement, String access) throws SQLException {
    assertThat(run("EXPLAIN " + statement)).contains(access);
  }

  @Test
  void explain_joinOverRegions_countsRoundTrips() throws SQLException {
    assertThat(
            run(
                "EXPLAIN SELECT * FROM customers c JOIN orders o ON o.id = c.id WHERE c.email = 'a'"))
        .endsWith(
"""
Regions: eu-west (here), us-east
Round trips between regions: 0, and 1 for each batch of rows\
""");
    assertThat(run("EXPLAIN UPDATE orders SET customer = 1 WHERE id = 1"))
        .endsWith("Round trips between regions: 1, and 1 for the commit");
  }

  @Test
  void explain_lookupWithTheHomeColumn_namesOnlyThatHome() throws SQLException {
    run(
        "CREATE TABLE visits (region text, id int, page text, PRIMARY KEY (region, id)) WITH (home_column = 'region')");
    run("CREATE INDEX ON visits (region, page)");

    assertThat(run("EXPLAIN SELECT id FROM visits WHERE region = 'eu-west' AND page = 'a'"))
        .endsWith("Regions: eu-west (here)\nRound trips between regions: 0");
    assertThat(run("EXPLAIN SELECT page FROM visits WHERE region = 'us-east' AND id IN (1, 2)"))
        .endsWith("Regions: us-east\nRound trips between regions: 1");
  }

  @Test
  void explain_indexWithoutTheHomeColumn_leadsNoQueryOutOfItsHome() throws SQLException {
    run(
        "CREATE TABLE visits (region text, id int, at int, PRIMARY KEY (region, id)) WITH (home_column = 'region')");
    run("CREATE INDEX everywhere ON visits (at)");

    assertThat(run("EXPLAIN SELECT max(at) FROM visits")).contains("everywhere");
    assertThat(run("EXPLAIN SELECT max(at) FROM visits WHERE region = 'us-east'"))
        .doesNotContain("everywhere");
    assertThat(run("EXPLAIN SELECT id FROM visits WHERE region = 'us-east' AND at IS NULL"))
        .doesNotContain("everywhere");
  }

  @Test
  void explain_movedRowsAndRightsToSomeHomes_triesNoIndex() throws SQLException {
    run(
        "CREATE TABLE visits (region text, id int, at int, PRIMARY KEY (region, id)) WITH (home_column = 'region')");
    run("CREATE INDEX by_home ON visits (region, at)");
    String query = "EXPLAIN SELECT max(at) FROM visits WHERE region = 'eu-west' AND at < 5";
    store.setCanReadAllHomes(false);
    assertThat(run(query)).contains("by_home");

    store.setHasMovedRows(true);

    assertThat(run(query)).doesNotContain("by_home");
  }

  @Test
  void explain_firstRowOfAnotherRegionForEachRow_readsInBulk() throws SQLException {
    run("INSERT INTO orders SELECT g, 1, 1 FROM generate_series(1, 200) g");

    for (String condition : List.of("total = c.id", "id < c.id")) {
      assertThat(
              run(
                  "EXPLAIN SELECT (SELECT max(id) FROM orders WHERE "
                      + condition
                      + ") FROM customers c"))
          .doesNotEndWith("for each row");
    }
  }

  @Test
  void explain_write_runsOnlyWithAnalyze() throws SQLException {
    run("EXPLAIN INSERT INTO customers VALUES (1)");
    run("EXPLAIN WITH i AS (INSERT INTO customers VALUES (3)) SELECT");
    assertThat(run("EXPLAIN ANALYZE INSERT INTO customers VALUES (2)")).contains("1 rows");

    assertThat(run("SELECT id FROM customers")).isEqualTo("2");
  }

  @Test
  void residentRows_areNeitherCopiedNorSentAsKeys() throws SQLException {
    run("CREATE TABLE patients (id int PRIMARY KEY) WITH (residency = 'eu')");

    assertFails("INSERT INTO orders SELECT id FROM patients", "42501");
    assertFails("UPDATE orders SET total = (SELECT max(id) FROM patients)", "42501");
    assertFails("CREATE TABLE copied AS SELECT * FROM patients", "42501");
    assertFails(
        "WITH d AS (DELETE FROM patients RETURNING id) INSERT INTO orders TABLE d", "42501");
    assertFails("WITH p AS (TABLE patients), i AS (INSERT INTO orders TABLE p) SELECT", "42501");
    assertThat(
            run(
                "EXPLAIN WITH d AS (DELETE FROM patients RETURNING id) SELECT * FROM d LEFT JOIN orders USING (id)"))
        .contains("Scan orders");
    run("INSERT INTO patients SELECT id FROM orders");
    assertThat(run("EXPLAIN SELECT * FROM patients p LEFT JOIN orders USING (id)"))
        .contains("Scan orders");
    assertThat(run("EXPLAIN SELECT * FROM patients, orders WHERE orders.id = 1"))
        .contains("Get orders");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT array_agg(s) FROM %s",
        "SELECT 'x' EXCEPT SELECT s FROM %s",
        "WITH w AS (SELECT * FROM %s) SELECT count(*) FROM w, w v"
      })
  void rowsThatCannotSpill_beyondTheMemoryLimit_areRefused(String query) {
    assertFails(
        query.formatted(
            "(SELECT repeat('x', 100000) || g AS s FROM generate_series(1, 1000) g LIMIT ALL) q"),
        "53200");
  }

  @Test
  void rowBeyondTheMemoryLimit_isRefused() {
    assertFails(
        "SELECT repeat('x', 16000000), repeat('y', 16000000), repeat('z', 16000000)", "53200");
  }

  @Test
  void sort_withLimit_keepsFewRows() throws SQLException {
    assertThat(
            run(
                "SELECT g, repeat('x', 1000) || g AS s FROM generate_series(1, 100000) g ORDER BY s DESC LIMIT 1"))
        .isEqualTo("99999");
  }

  @Test
  void statementThatMultipliesItsParts_isRefused() {
    assertFails(
        "SELECT " + "(".repeat(40) + "true" + " BETWEEN false AND true)".repeat(40), "54001");
  }

  @Test
  void starsThatMultiplyColumns_areRefused() {
    String wide = " FROM (SELECT 1" + ", 1".repeat(999) + ") t";

    assertFails("SELECT *" + ", *".repeat(3_000) + wide, "54001");
    assertFails("SELECT t IS NULL" + " OR t IS NULL".repeat(3_000) + wide, "54001");
  }

  @Test
  void nestedOperandsThatAreMentionedTwice_areComputedAndPrintedOnce() throws SQLException {
    String calls = "nullif(".repeat(40) + "1" + ", 0)".repeat(40);
    String subqueries = "nullif((SELECT ".repeat(30) + "g" + "), 0)".repeat(30);

    assertThat(run("EXPLAIN SELECT * FROM customers WHERE id = " + calls))
        .contains("Get customers");
    assertThat(run("SELECT " + subqueries + " FROM generate_series(1, 1) g")).isEqualTo("1");
    assertFails("CREATE TABLE t (a int DEFAULT " + calls + ")", "0A000");
  }

  @Test
  void update_rowChangedWhileItWaits_isCheckedAgain() throws Exception {
    run("INSERT INTO orders VALUES (1, 1, 10), (2, 1, 10), (3, 1, 10)");
    FutureTask<String> waiting =
        new FutureTask<>(
            () -> run("UPDATE orders SET total = total + 1 WHERE customer = 1 RETURNING total"));
    try (Connection other = server.connect();
        Statement statement = other.createStatement()) {
      statement.execute(
          "BEGIN; UPDATE orders SET total = 20 WHERE id = 1; UPDATE orders SET customer = 2 WHERE id = 2; DELETE FROM orders WHERE id = 3");
      new Thread(waiting).start();
      await().until(() -> store.waiting() > 0);
      statement.execute("COMMIT");
    }

    assertThat(waiting.get()).isEqualTo("21");
  }

  private void assertFails(String statement, String state) {
    assertThatThrownBy(() -> run(statement))
        .isInstanceOfSatisfying(
            SQLException.class,
            e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(state));
  }

  /** Returns the first column, with a line for each row. */
  @CanIgnoreReturnValue
  private String run(String text) throws SQLException {
    StringJoiner lines = new StringJoiner("\n");
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(text)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          lines.add(rows.getString(1));
        }
      }
    }
    return lines.toString();
  }
}
