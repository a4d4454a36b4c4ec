package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.cli.Main;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.ResidencyCheck;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.cluster.ResidencyCount;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Relocations of tables with indexes, foreign keys and views, and their repair after a failover.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RelocateAndVerifyTest {
  private static final Region ASIA = new Region("ap-south");

  private Cluster cluster;
  private Sql europe;
  private Sql america;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US, ASIA), 2);
    europe = cluster.connectSql(EU);
    america = cluster.connectSql(US);
    run("residency create world --regions eu-west,ap-south,us-east").requireDone();
    run("residency create east --regions eu-west,ap-south").requireDone();
    run("residency create west --regions us-east").requireDone();
  }

  @AfterAll
  void stop() throws SQLException {
    europe.close();
    america.close();
    cluster.close();
  }

  @Test
  void relocate_pinnedTableBesideAWriter_takesWhatItOwnsAlong() throws Exception {
    europe.run(
        "CREATE TABLE people (id serial PRIMARY KEY, email text UNIQUE) WITH (residency = 'world')",
        "CREATE TABLE pets (id int PRIMARY KEY, owner int REFERENCES people) WITH (residency = 'world')",
        "INSERT INTO people (email) SELECT 'p' || i FROM generate_series(1, 3000) i",
        "INSERT INTO pets VALUES (1, 1)",
        "CREATE MATERIALIZED VIEW census WITH (refresh = 'continuous', residency = 'world') AS SELECT count(*) FROM people");

    CompletableFuture<Void> work =
        CompletableFuture.runAsync(() -> {
          run("table relocate people --pinned us-east --copies none").requireDone();
          run("verify --table people").requireDone();
        });
    patiently()
        .until(() -> {
          assertThat(europe.state("INSERT INTO people (email) VALUES (gen_random_uuid()::text)"))
              .isIn("00000", "40001");
          return work.isDone();
        });
    work.join();
    patiently()
        .until(
            () -> europe.rows("TABLE census").equals(europe.rows("SELECT count(*) FROM people")));
    run("table relocate census --pinned us-east").requireDone();

    assertThat(countRecords(EU, "people")).containsExactly(0L, 0L, 0L);
    america.run(
        "BEGIN; SET LOCAL isochrone.regions = 'local'; INSERT INTO people (email) VALUES ('new'); COMMIT");
    assertThat(america.state("INSERT INTO people (email) VALUES ('p7')")).isEqualTo("23505");
    assertThat(america.state("DELETE FROM people WHERE id = 1")).isEqualTo("23503");
    patiently()
        .until(
            () -> america.rows("TABLE census").equals(america.rows("SELECT count(*) FROM people")));
    america.run("ALTER TABLE people SET (home = 'eu-west', copies = 'all')");
    run("verify").requireDone();
    europe.run("DROP TABLE people, pets CASCADE");
  }

  @Test
  void relocate_copiesAndHomesOfTablesByRow_keepsTheirIndexes() throws Exception {
    europe.run(
        "CREATE TABLE teams (id serial PRIMARY KEY, name text UNIQUE) WITH (locality = 'by-row', residency = 'world')",
        "INSERT INTO teams (name) VALUES ('a')",
        "CREATE TABLE towns (land text, id int, name text, PRIMARY KEY (land, id), UNIQUE (land, name)) WITH (home_column = 'land', homes = 'FR=eu-west, NL=eu-west')",
        "INSERT INTO towns VALUES ('FR', 1, 'a'), ('NL', 1, 'a')");

    run("table relocate teams --copies none").requireDone();
    run("table relocate towns --homes FR=us-east,US=us-east").requireDone();
    run("home move towns NL --to us-east").requireDone();
    america.run("CREATE INDEX ON towns (land, id, name)");

    assertThat(countRecords(US, "teams")).hasSize(4).containsOnly(0L);
    assertThat(america.state("INSERT INTO teams (name) VALUES ('a')")).isEqualTo("23505");
    america.run(
        "BEGIN; SET LOCAL isochrone.regions = 'local'; INSERT INTO towns VALUES ('FR', 2, 'b'), ('NL', 2, 'b'), ('US', 2, 'b'); COMMIT");
    assertThat(america.state("ALTER TABLE towns SET (home_column = 'land', homes = 'FR=eu-west')"))
        .isEqualTo("23514");
    america.run(
        "ALTER TABLE towns SET (home_column = 'land', homes = 'FR=eu-west,NL=eu-west,US=us-east')");
    assertThat(europe.rows("SELECT count(*) FROM towns")).containsExactly("5");
    run("verify --indexes").requireDone();
    europe.run("DROP TABLE teams, towns");
  }

  @Test
  void leaveDomain_valueWithIndexesAndChildren_leavesNothingBehind() throws Exception {
    String byHome = " WITH (home_column = 'r', residency = 'by-home:east,west')";
    europe.run(
        "CREATE TABLE patients (r text, id int, name text, PRIMARY KEY (r, id), UNIQUE (r, name))"
            + byHome,
        "CREATE TABLE visits (r text, id int, patient int, PRIMARY KEY (r, id), UNIQUE (r, patient), FOREIGN KEY (r, patient) REFERENCES patients)"
            + byHome,
        "INSERT INTO patients VALUES ('eu-west', 1, 'Ann')",
        "INSERT INTO visits VALUES ('eu-west', 1, 1)");
    assertThat(countRecords(EU, "visits")).containsExactly(1L, 1L);

    run("home move patients --key eu-west/1 --to us-east --leave-domain")
        .requireRefused("would stay behind");
    run("home move patients eu-west --to us-east --leave-domain").requireDone();

    for (Region region : List.of(EU, ASIA)) {
      assertThat(countRecords(region, "patients")).containsExactly(0L, 0L);
      assertThat(countRecords(region, "visits")).containsExactly(0L, 0L);
    }
    assertThat(america.state("INSERT INTO patients VALUES ('eu-west', 2, 'Ann')"))
        .isEqualTo("23505");
    assertThat(america.state("DELETE FROM patients WHERE r = 'eu-west' AND id = 1"))
        .isEqualTo("23503");
    europe.run(
        "CREATE UNIQUE INDEX ON patients (r, lower(name))",
        "ALTER TABLE visits ALTER id TYPE bigint",
        "CREATE TABLE bills (r text, patient int, UNIQUE (r, patient), FOREIGN KEY (r, patient) REFERENCES patients)"
            + byHome);
    america.run("INSERT INTO bills VALUES ('eu-west', 1)");
    assertThat(countRecords(US, "patients")).containsExactly(1L, 1L, 1L);
    assertThat(countRecords(US, "visits")).containsExactly(1L, 1L);
    run("verify --indexes --foreign-keys").requireDone();
    europe.run("DROP TABLE patients, visits, bills");
  }

  @Test
  void leaveDomain_somethingWouldStayBehind_isRefusedUntilThatIsDropped() throws Exception {
    europe.run(
        "CREATE TABLE firms (id serial PRIMARY KEY, name text UNIQUE) WITH (locality = 'by-row', residency = 'by-home:east,west')",
        "INSERT INTO firms (name) VALUES ('a')",
        "CREATE TABLE staff (land text, id serial, name text UNIQUE, PRIMARY KEY (land, id)) WITH (home_column = 'land', homes = 'FR=eu-west,NL=eu-west,US=us-east', residency = 'by-home:east,west')",
        "INSERT INTO staff VALUES ('FR', DEFAULT, 'Ann')");
    america.run("INSERT INTO firms (name) VALUES ('a')");
    String remap = "table relocate staff --homes FR=us-east --leave-domain";

    run("verify --indexes").requireDone();
    run("home move firms eu-west --to us-east --leave-domain").requireRefused("keep values unique");
    run(remap).requireRefused("lacks the home column");
    assertThat(
            europe.state(
                "ALTER TABLE staff SET (home_column = 'land', homes = 'FR=us-east,NL=eu-west')"))
        .isEqualTo("42501");

    europe.run("ALTER TABLE staff DROP CONSTRAINT staff_name_key");
    run(remap).requireDone();
    europe.run("ALTER TABLE staff ADD UNIQUE (name)");
    assertThat(countRecords(EU, "staff")).containsOnly(0L);
    assertThat(america.state("INSERT INTO staff VALUES ('US', DEFAULT, 'Ann')")).isEqualTo("23505");
    europe.run("DROP TABLE firms, staff");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void failover_tearsTransactions_repairsIndexes_andStatusShowsOrphans() throws Exception {
    europe.run(
        "CREATE TABLE users (r text, id int, email text UNIQUE, PRIMARY KEY (r, id)) WITH (home_column = 'r')",
        "CREATE TABLE posts (id int PRIMARY KEY, r text, author int, FOREIGN KEY (r, author) REFERENCES users)",
        "SET isochrone.write_concern = 'all'",
        "INSERT INTO users VALUES ('us-east', 1, 'ada')",
        "RESET isochrone.write_concern");
    run("replication pause --from us-east --to eu-west").requireDone();
    america.run(
        "BEGIN; UPDATE users SET email = 'eve'; INSERT INTO users VALUES ('us-east', 2, 'bob'); INSERT INTO posts VALUES (1, 'us-east', 2); COMMIT");
    cluster.kill(US);

    run("region failover us-east --isolated --keep-all --to eu-west").requireDone();

    patiently().untilAsserted(() -> assertThat(status()).contains("posts has orphans"));
    patiently().until(() -> run("verify --table users").isDone());
    assertThat(europe.rows("SELECT id FROM users WHERE email = 'ada'")).containsExactly("1");
    Cluster.Result found = run("verify --repair --table posts --output json");
    assertThat(found.exit()).isOne();
    assertThat(found.output()).contains("posts_r_author_fkey", "damaged");

    cluster.restart(US);
    cluster.stop(EU);
    cluster.restart(EU);
    patiently().untilAsserted(() -> assertThat(status()).contains("posts has orphans"));
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run("DELETE FROM posts");
    }
    patiently().untilAsserted(() -> assertThat(status()).doesNotContain("orphans"));
  }

  private String status() {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, /* autoFlush= */ true);
    var _ = Main.run(out, out, "status", "--endpoints", cluster.node(EU).client().address());
    return text.toString();
  }

  /** The rows that a region stores of a table, and of each index and sequence. */
  private List<Long> countRecords(Region region, String table) {
    // A node refuses to count while it removes purged tables.
    return patiently()
        .ignoreException(RefusedException.class)
        .until(() -> tryCount(region, table), any -> true);
  }

  private List<Long> tryCount(Region region, String table) throws RefusedException {
    try (IsochroneClient client = cluster.connect(region)) {
      List<Long> counts = new ArrayList<>();
      for (TableSpec spec : client.directory().sqlTables().inUse().toList()) {
        if (spec.visibleName().table().equals(table) && !spec.placement().domains().isEmpty()) {
          counts.add(
              new ResidencyCheck(client)
                  .count(cluster.node(region), spec).stream()
                      .mapToLong(ResidencyCount::rows)
                      .sum());
        }
      }
      return counts;
    }
  }

  private Cluster.Result run(String command) {
    return cluster.run(EU, command, any -> {});
  }
}
