package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shop with {@code survive = 'region'} in three regions, of which one dies in the last test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
class RegionOutageTest {
  private static final Region ASIA = new Region("ap-south");
  private static final String OPTIONS = "SELECT unnest(reloptions) FROM pg_class WHERE relname = ";

  private Cluster cluster;
  private Sql eu;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US, ASIA), 2);
    eu = cluster.connectSql(EU);
    run("residency create eu --regions eu-west");
    eu.run(
        "CREATE TABLE notes (id int PRIMARY KEY) WITH (survive = 'region')",
        "CREATE TABLE orders (id serial PRIMARY KEY, item text) WITH (survive = 'region'); CREATE INDEX ON orders (item)",
        "ALTER TABLE orders SET (locality = 'by-row')");
  }

  @AfterAll
  void stop() throws SQLException {
    eu.close();
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          CREATE TABLE t (id int) WITH (residency = 'eu', survive = 'region')         | can't survive the loss of eu-west
          ALTER TABLE notes SET (residency = 'eu')                                    | notes can't survive the loss of eu-west
          ALTER TABLE notes SET (copies = 'none')                                     | notes can't survive the loss of eu-west
          CREATE TABLE t (id int PRIMARY KEY) WITH (policy = lww, survive = 'region') | a table with a policy
          ALTER TABLE notes SET (survive = 'war')                                     | use zone or region
          """)
  void ddl_promiseCannotBeKept_isRefused(String statement, String message) {
    assertThatThrownBy(() -> eu.run(statement)).hasMessageContaining(message);
  }

  @Test
  void database_survivesRegion_soDoItsPresentAndLaterTables() throws Exception {
    eu.run("CREATE DATABASE bank");
    try (Sql bank =
        Sql.connect(
            cluster.servers().sqlAddress(cluster.node(EU).id()), "user=postgres&PGDBNAME=bank")) {
      bank.run("CREATE TABLE old (id int)", "CREATE TABLE bound (id int) WITH (residency = 'eu')");
      String set = "ALTER DATABASE bank SET isochrone.survive = 'region'";
      assertThatThrownBy(() -> eu.run(set)).hasMessageContaining("bound can't survive the loss of");
      bank.run("DROP TABLE bound", "BEGIN; CREATE TABLE racing (id int)");
      eu.run(set);
      assertThat(bank.start("COMMIT").get()).isEqualTo("40001");
      bank.run(
          "CREATE TABLE later (id int); CREATE TABLE copied AS TABLE old",
          "CREATE TABLE cheap (id int) WITH (survive = 'zone'); CREATE TEMP TABLE scratch (id int)");

      String surviving = "SELECT relname FROM pg_class WHERE 'survive=region' = ANY (reloptions)";
      assertThat(bank.rows(surviving)).containsExactlyInAnyOrder("old", "later", "copied");
      assertThatThrownBy(() -> bank.run("SET isochrone.survive = 'zone'"))
          .hasMessageContaining("belongs to a database");
      bank.run("ALTER DATABASE bank SET isochrone.survive = 'zone'");
      assertThat(bank.rows(surviving)).isEmpty();
    }
  }

  @Test
  void relocation_leavesNoHeir_isRefused() {
    cluster
        .run(EU, "table relocate notes --copies none", any -> {})
        .requireRefused("notes can't survive the loss of eu-west");
  }

  @Test
  void option_outlastsRewritesAndRestores_untilItIsTurnedOffOrHasNoHeir(@TempDir Path dir)
      throws Exception {
    eu.run(
        "CREATE TABLE kept (id int PRIMARY KEY); INSERT INTO kept VALUES (1)",
        "ALTER TABLE kept SET (survive = 'region')",
        "ALTER TABLE kept ALTER id TYPE text",
        "ALTER TABLE kept SET (locality = 'by-row')",
        "TRUNCATE kept",
        "INSERT INTO kept VALUES ('a')");
    Path key =
        Files.writeString(dir.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    String archive = dir.resolve("backup") + " --key file:" + key;
    run("backup run --once --to " + archive);
    eu.run("DROP TABLE kept");
    run("restore --from " + archive + " --table kept");

    assertThat(eu.rows(OPTIONS + "'kept'")).contains("survive=region");
    eu.run("ALTER TABLE kept SET (survive = 'zone')");
    assertThat(eu.rows(OPTIONS + "'kept'")).doesNotContain("survive=region");

    try (Cluster alone = new Cluster(dir.resolve("alone"), Set.of(EU), 1);
        Sql sql = alone.connectSql(EU)) {
      String restore =
          "restore --table kept --map us-east=eu-west --map ap-south=eu-west --from " + archive;
      assertThat(alone.run(EU, restore, any -> {}).output())
          .contains("kept has survive = 'zone' now");
      sql.run("INSERT INTO kept VALUES ('b')");
    }
  }

  @Test
  @Tag("full")
  void listener_regionIsAwayForLongerThanNotificationsStay_goesOn(@TempDir Path dir)
      throws Exception {
    try (Cluster two = new Cluster(dir, Set.of(EU, US), 1);
        Sql listener = two.connectSql(EU)) {
      listener.run("LISTEN jobs", "NOTIFY jobs, 'first'");
      patiently().until(() -> Triggering.payloads(listener).contains("first"));
      two.stop(US);
      for (int i = 0; i < 3; i++) {
        two.pause(Duration.ofMinutes(4));
        listener.run("NOTIFY jobs, 'alone'");
        patiently().until(() -> Triggering.payloads(listener).contains("alone"));
      }
      two.restart(US);
      try (Sql back = two.connectSql(US)) {
        back.run("NOTIFY jobs, 'back'");
      }
      patiently().until(() -> Triggering.payloads(listener).contains("back"));
    }
  }

  @Test
  @Tag("full")
  void writeConcernAll_failedRegionReturnsWithABacklog_waitsForItOnlyOnceItKeepsUp(
      @TempDir Path dir) throws Exception {
    try (Cluster three = new Cluster(dir, Set.of(EU, US, ASIA), 2)) {
      Consumer<String> run = command -> three.run(EU, command, any -> {}).requireDone();
      String link = " --from eu-west --to ap-south";
      run.accept("table create pays --key id --pinned eu-west");
      run.accept("table create far --key id --pinned ap-south");
      three.kill(ASIA);
      run.accept("region failover ap-south --to us-east --isolated");
      run.accept("replication pause" + link);
      run.accept("put pays 1 {} --write-concern all");

      three.restart(ASIA);
      patiently()
          .untilAsserted(() -> assertThat(refusalOfFailback(three)).contains("behind eu-west"));
      run.accept("put pays 2 {} --write-concern all");
      run.accept("replication resume" + link);
      run.accept("region failback ap-south");

      run.accept("replication pause" + link);
      assertThat(three.run(EU, "put pays 3 {} --write-concern all --timeout 2", any -> {}).output())
          .contains("will reach ap-south later");
      three.kill(EU);
      three.run(US, "region failover eu-west --to ap-south --isolated", any -> {}).requireDone();
      three.run(ASIA, "get pays 2", any -> {}).requireDone();
    }
  }

  @Test
  @Tag("full")
  void failover_heirLosesAZoneToo_endsOnlyTheFeedThatHasReadLostWrites(@TempDir Path dir)
      throws Exception {
    List<Zone> zones = Stream.of("a", "b", "c").map(Zone::new).toList();
    var sites =
        new TreeMap<>(Map.of(EU, zones.subList(0, 1), ASIA, zones.subList(0, 1), US, zones));
    try (Cluster three = new Cluster(dir, sites, 1, UnaryOperator.identity());
        IsochroneClient client = three.connect(EU);
        Sql listener = three.connectSql(EU);
        Sql doomed = three.connectSql(ASIA)) {
      Consumer<String> run = command -> three.run(EU, command, any -> {}).requireDone();
      run.accept("table create events --key region,id");
      listener.run("LISTEN jobs", "NOTIFY jobs, 'first'");
      run.accept("put events ap-south/kept {} --write-concern all");
      run.accept("replication pause --from ap-south --to us-east");
      Feed ahead = client.table("events").watch();
      run.accept("put events ap-south/lost {}");
      doomed.run("NOTIFY jobs, 'lost'");
      patiently().until(() -> !ahead.next().changes().isEmpty());
      patiently().until(() -> Triggering.payloads(listener).contains("lost"));

      three.kill(ASIA);
      three.servers().kill(three.node(US).id());
      Feed later = client.table("events").watch();
      run.accept("region failover ap-south --to us-east --isolated");
      run.accept("put events ap-south/after {}");
      listener.run("NOTIFY jobs, 'after'");

      assertThatThrownBy(ahead::next).hasMessageContaining("the consumer has read further");
      patiently().until(() -> !later.next().changes().isEmpty());
      patiently().until(() -> Triggering.payloads(listener).contains("after"));
    }
  }

  private static String refusalOfFailback(Cluster cluster) throws Exception {
    var config =
        ClientConfig.forEndpoints(cluster.node(EU).client().address())
            .withTimeout(Duration.ofSeconds(2));
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      return "it is accepted for " + client.failovers().previewFailBack(ASIA);
    } catch (RefusedException e) {
      return e.refusal().message();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void shop_europesStandbyDies_losesNothingAndGoesOn() throws Exception {
    Region victim = cluster.standbysOf(EU).get(0);
    Region other = victim.equals(US) ? ASIA : US;
    try (Sql doomed = cluster.connectSql(victim);
        Sql far = cluster.connectSql(other)) {
      eu.run(
          "CREATE MATERIALIZED VIEW sales_eu WITH (refresh = 'continuous') AS SELECT count(*) AS n FROM orders");
      far.run(
          "CREATE MATERIALIZED VIEW sales_far WITH (refresh = 'continuous') AS SELECT count(*) AS n FROM orders");
      eu.run("LISTEN jobs", "NOTIFY jobs, 'first'");
      far.run("LISTEN jobs");
      run("put notes 0 {}");
      doomed.run("INSERT INTO orders (item) SELECT 'last' FROM generate_series(1, 8)");
      cluster.kill(victim);

      CompletableFuture<String> remote = far.start("INSERT INTO notes VALUES (1)");
      eu.run("INSERT INTO orders (item) VALUES ('during')");
      assertThat(remote.get()).isEqualTo("00000");
      assertThat(cluster.standbysOf(EU)).contains(other);
      run("region failover " + victim + " --isolated");

      far.run("INSERT INTO orders (item) VALUES ('after'); NOTIFY jobs, 'after'");
      assertThat(eu.rows("SELECT count(*) FROM orders")).containsExactly("10");
      for (Sql each : List.of(eu, far)) {
        patiently().until(() -> Triggering.payloads(each).contains("after"));
      }
      patiently().until(() -> eu.rows("TABLE sales_eu"), List.of("10")::equals);
      patiently().until(() -> far.rows("TABLE sales_far"), List.of("10")::equals);
      for (Sql each : List.of(eu, far)) {
        each.run("SET isochrone.write_concern = 'all'", "INSERT INTO orders (item) VALUES ('all')");
      }
      run("put notes 2 {} --write-concern all");
    }
  }

  private void run(String command) {
    cluster.run(EU, command, any -> {}).requireDone();
  }
}
