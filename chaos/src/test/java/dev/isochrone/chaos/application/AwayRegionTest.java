package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * SQL in Europe during the second outage of the US. The first ended with a failover and failback.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class AwayRegionTest {
  private static final String AWAY = "region us-east is away";
  private static final String FAR_GET = "SELECT * FROM sales WHERE region = 'us-east' AND id = 1";
  private static final String NEAR_SCAN = "SELECT count(*) FROM sales WHERE region = 'eu-west'";

  private Cluster cluster;
  private Sql eu;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
    eu = cluster.connectSql(EU);
    String keyed =
        " (region text, id int, PRIMARY KEY (region, id)) WITH (home_column = region, partition_key = 'region, id')";
    eu.run(
        "CREATE TABLE sales" + keyed,
        "CREATE TABLE refunds" + keyed,
        "CREATE TABLE plans (id int PRIMARY KEY) WITH (home = 'us-east', consistency = 'eventual')",
        "CREATE TABLE products (id int PRIMARY KEY) WITH (locality = 'global')",
        "CREATE TABLE tenants (id int PRIMARY KEY) WITH (locality = 'by-row')",
        "CREATE TABLE orders (id int PRIMARY KEY, tenant int REFERENCES tenants) WITH (home_of = 'tenant')",
        "SET isochrone.write_concern = 'all'",
        "INSERT INTO plans VALUES (1); INSERT INTO products VALUES (1); INSERT INTO sales VALUES ('us-east', 1)",
        "INSERT INTO tenants VALUES (1); INSERT INTO orders VALUES (1, 1)",
        "RESET ALL");
    cluster.kill(US);
    cluster.run(EU, "region failover us-east --isolated", any -> {}).requireDone();
    cluster.restart(US);
    cluster.run(EU, "region failback us-east", any -> {}).requireDone();
    patiently().until(() -> eu.state("UPDATE products SET id = id"), "00000"::equals);
    try (Sql writer = cluster.connectSql(EU)) {
      writer.run("INSERT INTO refunds VALUES ('us-east', 1)");
      writer.run("SET isochrone.consistency = 'snapshot'");
      patiently().until(() -> writer.rows("TABLE refunds").size() == 1);
      writer.run("RESET ALL", "BEGIN", "INSERT INTO refunds VALUES ('us-east', 2), ('eu-west', 2)");
      cluster.kill(US);
      assertThatThrownBy(() -> eu.run(FAR_GET)).hasMessageContainingAll("sales", "region us-east");
      patiently()
          .untilAsserted(
              () -> assertThatThrownBy(() -> eu.run(FAR_GET)).hasMessageContaining(AWAY));
      assertThatThrownBy(() -> writer.run("COMMIT")).hasMessageContainingAll("refunds", AWAY);
    }
    eu.run("INSERT INTO sales VALUES ('eu-west', 1)");
  }

  /** The timeout is below the shortest wait for a region that is not known to be away. */
  @BeforeEach
  void resetSession() throws SQLException {
    eu.run(
        "ROLLBACK",
        "RESET ALL",
        "SET statement_timeout = '2500ms'",
        "SET isochrone.max_staleness = '2s'");
  }

  @AfterAll
  void stop() throws Exception {
    try (Cluster closed = cluster;
        Sql sql = eu) {
      resetSession();
      closed.restart(US);
      patiently().until(() -> sql.state(FAR_GET), "00000"::equals);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"strong", "bounded-staleness", "snapshot", "eventual"})
  void query_ofNearRows_works(String level) throws SQLException {
    eu.run("SET isochrone.consistency = '" + level + "'");

    patiently().until(() -> eu.rows(NEAR_SCAN), List.of("1")::equals);
    for (String query :
        List.of(
            "TABLE products",
            "SELECT id FROM tenants WHERE id = 1",
            "SELECT id FROM orders WHERE tenant = 1")) {
      assertThat(eu.rows(query)).as(query).containsExactly("1");
    }
  }

  @Test
  void join_ofNearRows_works() throws SQLException {
    assertThat(
            eu.rows(
                "SELECT count(*) FROM sales s LEFT JOIN refunds r ON r.region = s.region AND r.id = s.id WHERE s.region = 'eu-west'"))
        .containsExactly("1");
  }

  @Test
  void query_ofFarRows_readsTheirCopyIfItMay() throws SQLException {
    assertThat(eu.rows("TABLE plans")).containsExactly("1");

    eu.run("SET isochrone.consistency = 'snapshot'");
    assertThat(eu.rows("SELECT region FROM sales WHERE region IN ('eu-west', 'us-east')"))
        .containsExactly("us-east");
    eu.run("BEGIN READ ONLY", NEAR_SCAN);
    assertThat(eu.rows(FAR_GET)).hasSize(1);
  }

  @Test
  void readOnlyTransaction_doesNotWait() throws SQLException {
    eu.run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");

    assertThat(eu.rows(NEAR_SCAN)).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        FAR_GET,
        "TABLE sales",
        "SELECT count(*) FROM sales",
        "SELECT * FROM sales ORDER BY region, id LIMIT 5",
        "SELECT FROM sales, refunds",
        "INSERT INTO sales VALUES ('us-east', 2)",
        "DELETE FROM sales WHERE region = 'us-east' AND id = 1",
        "BEGIN READ ONLY; SET isochrone.consistency = 'bounded-staleness'; TABLE sales",
        "BEGIN READ ONLY; SET isochrone.consistency = 'bounded-staleness'; " + FAR_GET
      })
  void statement_ofFarRows_failsSoon_andNamesRegionAndTable(String statement) {
    assertThatThrownBy(() -> eu.run(statement))
        .hasMessageContainingAll("sales", AWAY)
        .hasFieldOrPropertyWithValue("SQLState", "58000");
  }
}
