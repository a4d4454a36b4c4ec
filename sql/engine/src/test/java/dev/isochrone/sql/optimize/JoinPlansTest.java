package dev.isochrone.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Branches, key filters and joins over batches give the answers of the plan as written. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinPlansTest {
  private static final List<String> JOINS =
      List.of(
          "JOIN shops s ON s.id = f.shop JOIN lands l ON l.id = s.land AND l.name < 'l#'",
          "JOIN items i ON i.id = f.item AND i.size = # JOIN stock k ON k.item = f.item AND k.shop = f.shop",
          "JOIN items j ON j.id = f.item AND (j.size = # AND f.id < 200 OR j.size IS NULL AND f.shop > #)",
          "LEFT JOIN items a ON a.id = f.item AND a.size > #",
          "LEFT JOIN items b ON b.id = f.item AND b.size > f.shop",
          "JOIN items c ON c.price = f.price AND c.id > #",
          "JOIN shops d ON d.land = f.shop AND d.id < 1#",
          "JOIN lands e ON e.name = 'l' || f.shop AND e.id + # > f.item",
          "JOIN lands g ON g.day = f.day",
          // These have equal hashes.
          "JOIN (VALUES (1), (4294967296), (8589934592)) h (id) ON h.id = f.shop");

  private final MemoryStore store = new MemoryStore();
  private final TestSession session = new TestSession(store, TestSession.node(1));

  @BeforeAll
  void fill() {
    session.run(
        """
        CREATE TABLE lands (id int PRIMARY KEY, name text, day date);
        CREATE TABLE shops (id int PRIMARY KEY, land int);
        CREATE TABLE items (id int PRIMARY KEY, size int, price numeric(9,3));
        CREATE TABLE stock (item int, shop int, PRIMARY KEY (item, shop));
        CREATE TABLE sales (id int PRIMARY KEY, shop int, item int, price numeric, day date);
        INSERT INTO lands SELECT g, 'l' || g, date '2026-01-01' + g FROM generate_series(0, 7) g;
        INSERT INTO shops SELECT g, nullif(g % 9, 3) FROM generate_series(0, 11) g;
        INSERT INTO items SELECT g, nullif(g % 7, 6), g / 2.0 FROM generate_series(0, 19) g;
        INSERT INTO stock SELECT i.id, s.id FROM items i, shops s WHERE (i.id + s.id) % 2 = 0;
        INSERT INTO sales SELECT g, nullif(g % 13, 5), nullif(g % 23, 7), g % 12, date '2026-01-01' + g % 10 FROM generate_series(1, 400) g\
        """);
  }

  @Test
  void joins_whateverTheEstimates_giveTheRowsAsWritten() {
    for (int seed = 0; seed < 120; seed++) {
      Random random = new Random(seed);
      String joins =
          random
              .ints(0, JOINS.size())
              .distinct()
              .limit(1 + seed % 3)
              .mapToObj(JOINS::get)
              .collect(Collectors.joining(" "));
      String query = "SELECT DISTINCT * FROM sales f " + joins.replace("#", "" + random.nextInt(7));
      inflate(Math.pow(10, 1 + seed % 4));
      assertThat(session.run(query))
          .as("seed %s: %s", seed, query)
          .containsExactlyInAnyOrderElementsOf(asWritten(query));
    }
  }

  @Test
  void tableWithAFilteredDimension_isHashedWithIt() {
    inflate(100);
    assertThat(plan("SELECT count(*) FROM sales f " + JOINS.get(0).replace("#", "1")))
        .containsSubsequence("Scan sales", "broadcast", "Join", "Scan shops", "Scan lands");
  }

  @Test
  void alternatives_besideAnotherCondition_areShownInParentheses() {
    assertThat(plan("SELECT * FROM sales WHERE shop > 1 AND (item < 2 OR item > 5)"))
        .containsPattern("AND \\(.* OR .*\\)");
  }

  @Test
  void alternativesOverTwoTables_filterEachScan() {
    inflate(100);
    assertThat(plan("SELECT count(*) FROM sales f " + JOINS.get(2).replace("#", "1")))
        .containsPattern("Filter .*\\s+Scan sales")
        .containsPattern("Filter .*\\s+Scan items");
  }

  /** The division fails for the rows that the keys keep from the hash table. */
  @Test
  void thousandsOfOuterKeys_filterTheScan_unlessTheyMustStayInTheirDomain() {
    session.run(
        """
        CREATE TABLE far (id int PRIMARY KEY, k int) WITH (home = 'us-east');
        CREATE TABLE resident (id int PRIMARY KEY) WITH (residency = 'eu');
        INSERT INTO far SELECT g, g * 30 FROM generate_series(0, 200) g;
        INSERT INTO resident SELECT generate_series(1, 3000)\
        """);
    inflate(1_000);
    String query = "SELECT count(k) FROM %s o (id) LEFT JOIN far ON k = o.id AND 1 / k < 1";
    assertThat(session.run(query.formatted("generate_series(1, 3000)"))).containsExactly("100");
    assertThat(session.stateOf(query.formatted("resident"))).isEqualTo("22012");
  }

  /**
   * Such a filter would keep the scan's other work at the gateway too. See above for the division.
   */
  @Test
  void outerKeys_tooLargeForAFragment_becomeNoFilter() {
    session.run(
        "CREATE TABLE pages AS SELECT g AS id, lpad(g::text, 1000) AS url FROM generate_series(0, 200) g");
    inflate(1_000);
    String query =
        "SELECT count(id) FROM (SELECT DISTINCT lpad(g::text, 1000) AS link FROM generate_series(1, %s) g) o LEFT JOIN pages ON url = link AND 1 / id < 2";

    assertThat(session.run(query.formatted(1_500))).containsExactly("200");
    assertThat(session.stateOf(query.formatted(2_700))).isEqualTo("22012");
  }

  @Test
  void aggregateOverAJoin_hashesAtOnce_unlessTheOuterRowsProveFew() {
    session.run("CREATE TABLE returns AS TABLE sales; CREATE INDEX ON returns (item)");
    session.run("CREATE TABLE offers AS SELECT generate_series(22, 1221) AS id");
    inflate(1_000);
    String query =
        "SELECT o.id, sum(r.price) FROM offers o LEFT JOIN returns r ON r.item = o.id GROUP BY 1";
    assertThat(plan(query)).contains("Look up returns by index");
    assertThat(rowsRead(query)).isEqualTo(1_200 + 400);

    session.run("DELETE FROM offers WHERE id > 24");
    assertThat(rowsRead(query)).as("with the old estimate").isLessThan(400);
  }

  @Test
  void firstRows_ofAJoinThatCouldHaveABranch_lookUpTheirPartners() {
    inflate(1_000);
    String from = " FROM sales f " + JOINS.get(0).replace("#", "3");

    for (String query :
        List.of("SELECT *" + from + " ORDER BY f.id DESC LIMIT 3", "SELECT max(f.id)" + from)) {
      assertThat(plan(query)).containsSubsequence("Read backward sales", "Get shops by key");
      assertThat(session.run(query)).isEqualTo(asWritten(query));
    }
  }

  private long rowsRead(String query) {
    long before = store.rowsRead();
    session.run(query);
    return store.rowsRead() - before;
  }

  private void inflate(double factor) {
    store.inflate(factor);
    session.run("ANALYZE");
  }

  private String plan(String query) {
    return String.join("\n", session.run("EXPLAIN " + query));
  }

  private List<String> asWritten(String query) {
    session.run("BEGIN; SET LOCAL isochrone.rewrite = off");
    try {
      return session.run(query);
    } finally {
      session.run("ROLLBACK");
    }
  }
}
