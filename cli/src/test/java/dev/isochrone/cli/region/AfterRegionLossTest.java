package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What still works and holds while a region of real servers is failed over, and once it is gone.
 */
@Tag("full")
class AfterRegionLossTest {
  private static final String FAILED = "us-east";
  private static final String HEIR = "eu-west";
  private static final String THIRD = "ap-south";

  @TempDir private Path dir;
  private SmallRegions cluster;
  private String asked = HEIR;

  @BeforeEach
  void start() throws IOException {
    cluster = new SmallRegions(dir, THIRD, HEIR, FAILED);
    cluster.startAll(THIRD, HEIR, FAILED);
    eventually(() -> run("table create notes --key id:int64 --pinned us-east"));
  }

  @AfterEach
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void ddl_duringFailoverAndAfterForget_hasHomesForTheRegionsRows() {
    createUsers();
    failOver();
    changeSchema("during");

    run("region forget us-east --lost --yes --wait 60");
    changeSchema("later");

    assertThat(sql("SELECT count(*) AS n FROM orders_during")).contains("[[1]]");
  }

  @Test
  void failback_afterDdlWithoutTheRegion_givesItAllRowsAndEntries() {
    createUsers();
    pauseLinks();
    asked = FAILED;
    sql("INSERT INTO users VALUES ('us-east', 2, 'late')");
    asked = HEIR;
    int replaced = cluster.directory(HEIR).table(TableName.parse("users")).orElseThrow().id();
    failOver();
    changeSchema("during");

    bringBack(HEIR, THIRD);
    run("region failback us-east");

    assertThat(run("conflicts list " + Dropped.keptName(replaced))).contains("us-east/2");
    assertThat(run("get users us-east/1")).contains("us-east-a", "ada");
    assertDuplicateIsRefused();
  }

  @Test
  void forget_heirIsLostAndFailedRegionReturns_keepsTheRowsThatTheHeirServed() {
    run("put notes 1 {\"v\":\"served\"} --write-concern all");
    pauseLinks();
    run("put notes 1 {\"v\":\"late\"}");
    failOver();
    assertThat(run("get notes 1")).contains("served\"");
    cluster.stop(HEIR);
    asked = THIRD;

    bringBack(THIRD);
    eventually(() ->
        assertThat(attempt("status").out())
            .contains("must reach eu-west first", "region failover eu-west, then"));
    String forget = "region forget eu-west --lost --yes --wait 60";
    eventually(() ->
        assertThat(attempt(forget + " --timeout 3").err())
            .contains("first run 'isochrone region failover eu-west'"));
    run("region failover eu-west --isolated");
    run(forget);

    assertThat(run("get notes 1")).contains("served\"");
    assertThat(run("conflicts list notes")).contains("recorded");
  }

  @Test
  void failover_nextHeirHadMoreThanTheFirst_keepsTheRowsThatTheFirstServed() {
    sql("CREATE TABLE orders (id int PRIMARY KEY, v text UNIQUE) WITH (home = 'us-east')");
    sql("SET isochrone.write_concern = 'all'; INSERT INTO orders VALUES (1, 'a'), (2, 'b')");
    run("put notes 1 {\"v\":\"served\"} --write-concern all");
    run("replication pause --from us-east --to eu-west");
    asked = FAILED;
    sql(
        "UPDATE orders SET v = 'late' WHERE id = 1; DELETE FROM orders WHERE id = 2; INSERT INTO orders SELECT generate_series(10, 19)");
    run("put notes 1 {\"v\":\"late\"} --write-concern regions=2");
    asked = THIRD;
    IntStream.range(10, 20)
        .forEach(id ->
            eventually(
                () -> run("get orders " + id + " --consistency eventual --region " + THIRD)));
    asked = HEIR;
    failOver();
    cluster.startControllers(FAILED); // For a majority without the heir.
    String orders = "SELECT string_agg(id || v, ' ' ORDER BY id) FROM orders";
    assertThat(sql(orders)).contains("\"1a 2b\"");
    assertThat(run("get notes 1")).contains("served\"");
    eventually(() ->
        assertThat(run("conflicts list orders").lines().filter(line -> line.contains("recorded")))
            .hasSize(12));
    sql("SET isochrone.write_concern = 'regions=2'; INSERT INTO orders VALUES (4, 'd')");

    cluster.stop(HEIR);
    asked = THIRD;
    run("region failover eu-west --isolated");

    assertThat(sql(orders)).contains("\"1a 2b 4d\"");
    assertThat(sql("SELECT id FROM orders WHERE v = 'b'")).contains("[[2]]");
    sql("INSERT INTO orders VALUES (5, 'late')");
    assertThat(run("get notes 1")).contains("served\"");
    assertThat(run("conflicts list notes")).contains("recorded");
  }

  @Test
  void undrop_inARegionThatLacksAnErasure_leavesTheRowOut() {
    sql("CREATE TABLE people (id int PRIMARY KEY, name text) WITH (home = 'us-east')");
    sql("INSERT INTO people VALUES (1, 'Ada')");
    run("erase people 2 --yes"); // Creates the table of erasures.
    HlcTimestamp before = HlcTimestamp.endOf(PhysicalClock.system().millis());
    assertThat(run("history people 1")).contains("Ada");
    sql("SET isochrone.write_concern = 'all'; TRUNCATE people");
    run("replication pause --from us-east --to eu-west");
    eventually(() -> {
      assertThat(attempt("erase people 1 --yes --timeout 2").code()).isNotZero();
      assertThat(run("history people 1")).doesNotContain("Ada");
    });

    assertThat(run("table undrop people --as-of " + before)).contains("inserted 0 of the 1 rows");
  }

  private void createUsers() {
    sql(
        "CREATE TABLE users (region text, id int, email text, PRIMARY KEY (region, id)) WITH (home_column = 'region')");
    sql("CREATE TABLE pinned (id serial PRIMARY KEY) WITH (home = 'us-east')");
    sql(
        "SET isochrone.write_concern = 'all'; INSERT INTO users VALUES ('us-east', 1, 'ada'); INSERT INTO pinned DEFAULT VALUES");
  }

  /** Runs each kind of statement that creates a stored table. */
  private void changeSchema(String suffix) {
    """
    ALTER TABLE users ADD UNIQUE (region, email)
    CREATE INDEX ON users (email)
    ALTER TABLE users ADD token_# uuid DEFAULT gen_random_uuid()
    ALTER TABLE pinned ADD number_# serial
    CREATE TABLE orders_# (region text, id serial, buyer int, PRIMARY KEY (region, id), \
      FOREIGN KEY (region, buyer) REFERENCES users) WITH (home_column = 'region')
    INSERT INTO orders_# (region, buyer) VALUES ('us-east', 1)
    TRUNCATE orders_#
    INSERT INTO orders_# (region, buyer) VALUES ('us-east', 1)
    CREATE MATERIALIZED VIEW totals_# AS SELECT region, count(*) AS n FROM orders_# GROUP BY region
    REFRESH MATERIALIZED VIEW totals_#
    """
        .replace("#", suffix)
        .lines()
        .forEach(this::sql);
    assertThat(sql("SELECT n FROM totals_" + suffix)).contains("[[1]]");
    assertThat(sql("SELECT number_" + suffix + " AS n FROM pinned")).contains("[[1]]");
    assertThat(sql("SELECT region FROM users WHERE email = 'ada'")).contains(FAILED);
    assertDuplicateIsRefused();
  }

  private void assertDuplicateIsRefused() {
    assertThat(
            Command.at(
                    cluster.endpoint(asked),
                    "sql",
                    "INSERT INTO users VALUES ('us-east', 9, 'ada')")
                .err())
        .contains("duplicate key");
  }

  private void pauseLinks() {
    List.of(HEIR, THIRD).forEach(to -> run("replication pause --from us-east --to " + to));
  }

  private void failOver() {
    cluster.stop(FAILED);
    run("region failover us-east --to eu-west --isolated");
  }

  private void bringBack(String... peers) {
    cluster.startControllers(FAILED);
    cluster.startNodes(FAILED);
    for (String to : peers) {
      eventually(() -> run("replication resume --from us-east --to " + to));
    }
  }

  private String sql(String statement) {
    return done(Command.at(cluster.endpoint(asked), "sql", "-o", "json", statement));
  }

  private String run(String line) {
    return done(attempt(line + " --timeout 60"));
  }

  private Command attempt(String line) {
    return Command.at(cluster.endpoint(asked), line.split(" ", -1));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(assertion);
  }
}
