package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.internal.v1.ChangeTablesRequest;
import dev.isochrone.api.internal.v1.StepCommitRequest;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** DDL on a table that has never had rows, which its partitions hold instead of a closing. */
class UnusedTablesTest {
  private static final String INDEX = "CREATE UNIQUE INDEX ON tags (name)";

  private Cluster cluster;
  private Sql sql;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU), 2);
    sql = cluster.connectSql(EU);
    sql.run("CREATE TABLE tags (id int PRIMARY KEY, name text)");
  }

  @AfterEach
  void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  @Test
  @Tag("ci")
  void index_gatewayPausesUntilItsHoldsEnd_closesTheTableInstead() throws Exception {
    int before = homeVersion();
    AtomicBoolean hasPaused = new AtomicBoolean();
    cluster.beforeControllers(request -> {
      if (request instanceof ChangeTablesRequest && !hasPaused.getAndSet(true)) {
        Cluster.patiently().until(() -> homeVersion() > before);
      }
    });

    sql.run(INDEX, "INSERT INTO tags VALUES (1, 'tea')");

    assertThat(hasPaused).isTrue();
    assertThat(homeVersion())
        .as("an end of holds, a closing and a change")
        .isGreaterThanOrEqualTo(before + 3);
    assertThat(sql.state("INSERT INTO tags VALUES (2, 'tea')")).isEqualTo("23505");
  }

  /**
   * A function would wait for its own hold. A table whose rule names no homes may have one in a
   * joining region, which the gateway does not know.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CREATE INDEX ON tags (name) | false
          SELECT index_tags()         | true
          CREATE INDEX ON visits (n)  | true
          """)
  void index_closesTheTable_onlyIfItMayNotHoldIt(String statement, boolean closes)
      throws Exception {
    sql.run(
        "CREATE TABLE visits (region text PRIMARY KEY, n int) WITH (home_column = 'region')",
        "CREATE FUNCTION index_tags() RETURNS void LANGUAGE plpgsql AS 'BEGIN CREATE INDEX ON tags (name); END'");
    AtomicBoolean hasClosed = new AtomicBoolean();
    cluster.beforeControllers(request ->
        hasClosed.compareAndSet(
            false,
            request instanceof StepCommitRequest step && step.getStage().getClosedCount() > 0));

    sql.run(statement);

    assertThat(hasClosed.get()).isEqualTo(closes);
  }

  @Test
  void check_controllersAreDown_failsAndStopsNoWriter() throws Exception {
    cluster.servers().stopController(EU);
    sql.run("SET statement_timeout = '2s'");

    assertThat(sql.state("ALTER TABLE tags ADD CHECK (id > 0)")).isNotEqualTo("00000");

    assertThat(sql.state("INSERT INTO tags VALUES (1, 'tea')")).isEqualTo("00000");
  }

  private int homeVersion() throws RefusedException {
    try (IsochroneClient client = cluster.connect(EU)) {
      return client.directory().overrides().versions().current();
    }
  }
}
