package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.Region;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The homes of related tables while regions join and leave domains and the cluster. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HomesOfChildrenTest {
  private static final Region ASIA = new Region("ap-south");
  private static final String AGAIN = "ALTER TABLE customers SET (locality = 'by-row')";
  private static final String CHILD =
      "CREATE TABLE %s (id serial PRIMARY KEY, parent int REFERENCES %s, UNIQUE (parent, id)) WITH (home_of = 'parent')";
  private static final String ORDER =
      """
      WITH c AS (INSERT INTO customers DEFAULT VALUES RETURNING id),
        o AS (INSERT INTO orders (parent) SELECT id FROM c RETURNING id)
      INSERT INTO lines (parent) SELECT id FROM o RETURNING sql_home\
      """;

  private Cluster cluster;
  private Sql eu;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US, ASIA), 2);
    eu = cluster.connectSql(EU);
    us = cluster.connectSql(US);
  }

  @AfterAll
  void stop() throws SQLException {
    eu.close();
    us.close();
    cluster.close();
  }

  @Test
  @Order(0)
  void newHome_waitsForAWriterOfOneTable_holdsNoOtherTable() throws Exception {
    run("residency create growing --regions eu-west");
    createShop("busy", ", residency = 'growing'");
    run("residency alter growing --regions eu-west,us-east");
    us.run("BEGIN", "LOCK TABLE orders IN ROW EXCLUSIVE MODE");

    var state = cluster.startBlocked(eu, AGAIN);
    us.run("LOCK TABLE customers, lines IN ROW EXCLUSIVE MODE NOWAIT", "COMMIT");

    assertThat(state.get()).isEqualTo("00000");
    assertThat(orderLocally(us)).containsExactly("us-east");
  }

  @Test
  @Order(1)
  void domain_gainsAndLosesARegion_childrenHaveTheHomesOfTheirParents() throws Exception {
    run("residency create west --regions eu-west");
    createShop("single", ", residency = 'west'");
    eu.run(ORDER, CHILD.formatted("dropped", "customers"));

    run("residency alter west --regions eu-west,us-east");
    eu.run("DROP TABLE dropped", AGAIN);
    assertThat(orderLocally(us)).containsExactly("us-east");
    run("table undrop single.dropped");
    assertThat(addChildren("dropped")).containsExactly("eu-west", "us-east");

    for (String table : List.of("customers", "orders", "lines", "dropped")) {
      run("home move single.%s us-east --to eu-west".formatted(table));
    }
    run("residency alter west --regions eu-west");
    eu.run(CHILD.formatted("reviews", "customers"), AGAIN);
    assertThat(addChildren("reviews")).containsExactly("eu-west", "us-east");
  }

  @Test
  @Order(2)
  void residencyByHome_aDomainGainsARegion_childrenFollowInAllDomains() throws Exception {
    run("residency create europe --regions eu-west");
    run("residency create pacific --regions us-east");
    createShop("divided", ", residency = 'by-home:europe,pacific'");
    eu.run("SET isochrone.domain = local", ORDER, "RESET isochrone.domain");
    us.run("SET isochrone.domain = local", ORDER);

    run("residency alter pacific --regions us-east,ap-south");
    eu.run(AGAIN);

    try (Sql asia = cluster.connectSql(ASIA)) {
      asia.run("SET search_path = divided", "SET isochrone.domain = local");
      assertThat(orderLocally(asia)).containsExactly("ap-south");
    }
    assertThat(us.rows("SELECT sql_home FROM lines ORDER BY 1"))
        .containsExactly("ap-south", "us-east");
    us.run("RESET ALL");
  }

  /** The resident tables come first by name, and have another heir. */
  @Test
  @Order(3)
  void removal_newAndRewrittenTables_haveTheRowsOfThatRegionAtTheParentsHeir() throws Exception {
    createShop("world", "");
    eu.run("CREATE TABLE prices WITH (locality = 'global') AS SELECT 7");
    try (Sql asia = cluster.connectSql(ASIA)) {
      asia.run("SET search_path = world", ORDER);
    }

    run("region remove ap-south --to eu-west --yes");

    us.run(CHILD.formatted("reviews", "customers"));
    assertThat(addChildren("reviews")).containsExactly("ap-south");
    assertThat(eu.rows("SELECT home_region('reviews', 'ap-south')")).containsExactly("eu-west");
    us.run(AGAIN, "ALTER TABLE prices SET (locality = 'global')", "TRUNCATE reviews");
    assertThat(addChildren("reviews")).containsExactly("ap-south");
    assertThat(orderLocally(us)).containsExactly("us-east");
    assertThat(eu.rows("SELECT count(*) FROM lines, prices")).containsExactly("2");

    us.run("SET search_path = divided", CHILD.formatted("reviews", "customers"), AGAIN);
    us.run("SET isochrone.domain = local");
    assertThat(us.rows("INSERT INTO reviews (parent) TABLE customers RETURNING sql_home"))
        .containsExactlyInAnyOrder("ap-south", "us-east");
    run("verify --indexes");
  }

  @Test
  void lostRegion_failedOverAndThenForgotten_itsTenantsGetNewChildren(@TempDir Path dir)
      throws Exception {
    try (Cluster own = new Cluster(dir, Set.of(EU, US, ASIA), 1);
        Sql heir = own.connectSql(EU)) {
      heir.run(
          "CREATE TABLE customers (id serial PRIMARY KEY) WITH (locality = 'by-row')",
          "SET isochrone.write_concern = 'all'", // Otherwise the failover may lose this row.
          "INSERT INTO customers (sql_home) VALUES ('us-east')",
          "RESET isochrone.write_concern");
      own.kill(US);
      String child =
          CHILD + "; INSERT INTO %1$s SELECT n * 1024, id FROM customers, generate_series(0, 2) n";

      own.run(EU, "region failover us-east --to eu-west --isolated", any -> {}).requireDone();
      heir.run(child.formatted("orders", "customers"));
      own.run(EU, "region forget us-east --lost --yes", any -> {}).requireDone();
      heir.run(child.formatted("reviews", "customers"), AGAIN);

      assertThat(heir.rows("SELECT DISTINCT o.sql_home, r.sql_home FROM orders o, reviews r"))
          .singleElement()
          .asString()
          .matches("us-east.us-east");
    }
  }

  private void createShop(String schema, String options) throws SQLException {
    eu.run(
        "CREATE SCHEMA " + schema,
        "SET search_path = " + schema,
        "CREATE TABLE customers (id serial PRIMARY KEY) WITH (locality = 'by-row'" + options + ")",
        CHILD.formatted("orders", "customers"),
        CHILD.formatted("lines", "orders"));
    us.run("SET search_path = " + schema);
  }

  private static List<String> orderLocally(Sql sql) throws SQLException {
    sql.run("SET isochrone.regions = 'local'");
    List<String> homes = sql.rows(ORDER);
    sql.run("RESET isochrone.regions");
    return homes;
  }

  /** Gives each customer children whose ids have all arbiters, and returns their homes. */
  private List<String> addChildren(String table) throws SQLException {
    eu.run(
        "INSERT INTO %s SELECT id * 10000 + n * 1024, id FROM customers, generate_series(0, 2) n"
            .formatted(table));
    return eu.rows("SELECT DISTINCT sql_home FROM %s ORDER BY 1".formatted(table));
  }

  private void run(String command) {
    cluster.run(EU, command, any -> {}).requireDone();
  }
}
