package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What runs at the partitions, and that it gives the answer of the plan as written. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PushDownTest {
  private final MemoryStore store = new MemoryStore();
  private final TestSession session = new TestSession(store, TestSession.node(1));

  @BeforeAll
  void createTables() {
    store.inflate(1_000);
    session.run(
        """
        CREATE TYPE mood AS ENUM ('sad', 'fine');
        CREATE TABLE shops (id int PRIMARY KEY, city text, mood mood, code char(3));
        CREATE TABLE orders (id int PRIMARY KEY, shop int, total numeric(8,2), weight float8, at timestamptz, tags text[], doc jsonb);
        CREATE TABLE lines (order_id bigint, number int, amount int, PRIMARY KEY (order_id, number));
        CREATE TABLE abroad (id int PRIMARY KEY, shop int) WITH (home = 'us-east');
        CREATE TABLE patients (id int PRIMARY KEY, shop int) WITH (residency = 'eu');
        CREATE TABLE visits (region text, id int, page text, PRIMARY KEY (region, id)) WITH (home_column = 'region');
        INSERT INTO shops SELECT g, 'city' || g % 3, CASE WHEN g % 2 = 0 THEN 'sad'::mood ELSE 'fine' END, g FROM generate_series(1, 6) g;
        INSERT INTO orders SELECT g, nullif(g % 8, 0), g * 1.25 - 20, g / 4.0, '2026-01-01 23:00Z'::timestamptz + g * interval '1 hour',
          ARRAY['a', 'b' || g % 2], jsonb_build_object('n', g % 3) FROM generate_series(1, 60) g;
        INSERT INTO lines SELECT o, n, o * n % 7 FROM generate_series(1, 50) o, generate_series(1, o % 9) n;
        INSERT INTO abroad SELECT g, g % 5 FROM generate_series(1, 30) g;
        INSERT INTO patients SELECT g, g FROM generate_series(1, 3) g;
        INSERT INTO visits SELECT CASE WHEN g % 2 = 0 THEN 'eu-west' ELSE 'us-east' END, g, 'p' || g % 3 FROM generate_series(1, 20) g;
        SET TIME ZONE 'Asia/Tokyo'\
        """);
  }

  /** The second column has the first words of the plan's lines. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SELECT id, doc ->> 'n', tags FROM orders WHERE total > 5 AND 'b1' = ANY (tags) | At Filter Scan
          SELECT at::date, count(*), sum(total), avg(shop), max(tags), stddev(total) FROM orders GROUP BY 1 | At Group Scan
          SELECT round(var_pop(weight)::numeric, 6), sum(weight) FILTER (WHERE id < 9) FROM orders | At Aggregate Scan
          SELECT count(*), sum(total) FROM orders WHERE id + 0 < 0 | At Aggregate Filter Scan
          SELECT max(mood), min(code) FROM shops WHERE mood > 'sad' | At Aggregate Filter Scan
          SELECT id FROM orders ORDER BY total DESC LIMIT 3 OFFSET 2 | Limit At Top Scan
          SELECT count(*) FROM (SELECT id + 1 FROM orders LIMIT 7 OFFSET 1) q | Aggregate At Limit Scan
          SELECT DISTINCT shop FROM orders | At Distinct Scan
          SELECT count(DISTINCT shop) FROM orders | Aggregate At Scan
          SELECT sum(amount) FROM lines WHERE order_id = 8 | At Aggregate Filter Look
          SELECT amount FROM lines WHERE order_id = 8 | Filter Look
          SELECT id FROM orders WHERE random() < 2 AND total > 50 | Filter At Filter Scan
          SELECT id FROM orders WHERE id::oid::regclass::text = '7' | Filter At Scan
          SELECT id FROM orders WHERE total > (SELECT avg(total) FROM orders) | At Filter Scan Subquery, At Aggregate Scan
          SELECT o.id, number FROM orders o LEFT JOIN lines ON order_id = o.id | At Left Scan Filter Look
          SELECT id FROM orders o WHERE NOT EXISTS (SELECT FROM lines WHERE order_id = o.id AND amount > 4) | At Filter Scan Subquery, Filter Look
          SELECT id FROM orders o WHERE (SELECT amount FROM lines WHERE order_id = o.id ORDER BY number DESC LIMIT 1) > 2 | At Filter Scan Subquery, Limit Top Filter Look
          SELECT city, sum(total) FROM shops s JOIN orders ON shop = s.id GROUP BY 1 | At Group Join Scan Hash At Scan
          SELECT id, (SELECT count(*) FROM orders WHERE shop = s.id + 3) FROM shops s | At Scan Subquery, Aggregate Hash At Group Scan
          SELECT id FROM shops s WHERE EXISTS (SELECT FROM abroad WHERE shop = s.id) | At Filter Scan Subquery, Hash At Distinct Scan Needs
          SELECT id FROM shops WHERE id + 0 IN (SELECT amount FROM lines) | Filter At Scan Subquery, Hash At Scan
          SELECT s.id, o.id FROM shops s FULL JOIN orders o ON shop = s.id | Full At Scan Hash At Scan
          SELECT s.id, count(*) FROM orders a, shops s WHERE (a.shop = s.id AND a.id < 9) OR (a.shop = s.id AND s.id = 2) GROUP BY 1 | At Group Join Scan Filter Hash At Scan
          """)
  void query_hasItsPlan_andTheSameAnswerInEveryWay(String query, String plan) {
    assertThat(firstWords(session.run("EXPLAIN " + query))).isEqualTo(plan);
    List<String> asWritten = with("isochrone.rewrite = off", query);
    assertThat(asWritten).isNotEmpty();
    for (String setting :
        List.of(
            "isochrone.push_down = on",
            "isochrone.push_down = off",
            "work_mem = '1kB'",
            "transaction_isolation = 'serializable'")) {
      assertThat(with(setting, query)).as(setting).containsExactlyInAnyOrderElementsOf(asWritten);
    }
  }

  @Test
  void fragment_thatFails_givesItsError_unlessNoRowNeedsThatPart() {
    assertThat(session.stateOf("SELECT count(*) FROM orders WHERE 1 / (id - 7) > 0"))
        .isEqualTo("22012");
    assertThat(
            session.run(
                "SELECT count(*) FROM orders WHERE CASE WHEN id < 0 THEN (SELECT id FROM shops) = 1 ELSE true END"))
        .containsExactly("60");
  }

  @Test
  void broadcast_tooLargeForAMessage_isJoinedAtTheGateway() {
    assertThat(
            session.run(
                "SELECT count(*), max(length(s) + o.id) FROM orders o LEFT JOIN (SELECT id, repeat('x', 600000) AS s FROM shops OFFSET 0) s ON shop = s.id"))
        .containsExactly("60|600060");
  }

  @Test
  void query_afterOwnWrites_seesThem() {
    session.run("BEGIN; INSERT INTO lines VALUES (55, 1, 1000)");
    assertThat(session.run("SELECT max(amount) FROM orders o LEFT JOIN lines ON order_id = o.id"))
        .containsExactly("1000");
    session.run("ROLLBACK");
  }

  @Test
  void valuesOfResidentRows_stayAtTheGateway() {
    assertThat(
            firstWords(
                session.run(
                    "EXPLAIN SELECT count(*) FROM abroad WHERE shop > (SELECT max(shop) FROM patients)")))
        .startsWith("Aggregate Filter At Scan");
    assertThat(
            firstWords(
                session.run("EXPLAIN SELECT count(*) FROM abroad LEFT JOIN patients USING (shop)")))
        .startsWith("Aggregate Left At Scan");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SELECT count(*) FROM visits WHERE region = 'eu-west' | 00000
          SELECT count(*) FROM visits WHERE region IN ('eu-west', 'us-east') | 42501
          SELECT count(*) FROM visits | 42501
          SELECT * FROM abroad WHERE id = 1 | 42501
          SELECT * FROM shops s JOIN abroad USING (id) | 42501
          INSERT INTO visits VALUES ('us-east', 99) | 42501
          SET LOCAL isochrone.consistency = 'snapshot'; SET TRANSACTION READ ONLY; SELECT * FROM visits, abroad | 00000
          """)
  void localRegions_refuseWhatLeavesTheRegion(String statement, String state) {
    assertThat(session.stateOf("BEGIN; SET LOCAL isochrone.regions = 'local'; " + statement))
        .isEqualTo(state);
    session.run("ROLLBACK");
  }

  private List<String> with(String setting, String query) {
    session.run("BEGIN; SET LOCAL " + setting);
    try {
      return session.run(query);
    } finally {
      session.run("ROLLBACK");
    }
  }

  private static String firstWords(List<String> plan) {
    return plan.subList(0, plan.size() - 2).stream()
        .map(line -> line.strip().split(" ", -1)[0])
        .collect(Collectors.joining(" "));
  }
}
