package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** An administrator who uses only SQL, on nodes with access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class AdministratorTest {
  private static final String PASSWORD = "battery-staple";
  private static final String REFUSED = "42501";

  private SecuredCluster cluster;
  private Sql root;
  private Path dir;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    Files.writeString(dir.resolve("password"), PASSWORD);
    cluster.administer(
        "user create root --password-file " + dir.resolve("password"),
        "grant admin to root",
        "grant admin to cert:local",
        "auth enable");
    root = connect("root");
  }

  @AfterAll
  void stop() throws SQLException {
    root.close();
    cluster.close();
  }

  private Sql connect(String user) {
    return cluster.connectSql(EU, user, PASSWORD);
  }

  private Sql create(String user, String options) throws SQLException {
    root.run("CREATE USER %s %s PASSWORD '%s'".formatted(user, options, PASSWORD));
    return connect(user);
  }

  @Test
  void predefinedRoles_giveActionsInAllInterfaces_toTheCurrentRole() throws Exception {
    var _ = cluster.issue("watcher", Optional.empty());
    try (Sql dba = create("dba", "SUPERUSER");
        Sql app = create("app", "");
        Sql helper = create("helper", "")) {
      String kill =
          "SELECT pg_terminate_backend(%s)".formatted(app.rows("SELECT pg_backend_pid()").get(0));
      String count = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'app'";
      assertThat(cluster.runAs("watcher", "node list").exit()).isNotZero();

      dba.run(
          "CREATE ROLE watchers IN ROLE pg_monitor", "GRANT watchers TO helper, \"cert:watcher\"");

      await().atMost(DEADLINE).until(() -> cluster.runAs("watcher", "node list").exit() == 0);
      assertThat(helper.rows(count)).containsExactly("1");
      assertThat(helper.state(kill)).isEqualTo(REFUSED);
      assertThat(cluster.administer("rights helper")).contains("member of pg_monitor");
      dba.run("GRANT pg_signal_backend TO helper", "CREATE ROLE plain", "SET ROLE plain");
      assertThat(dba.rows(count)).containsExactly("0");
      assertThat(dba.state(kill)).isEqualTo(REFUSED);
      assertThat(helper.rows(kill)).containsExactly("t");
    }
  }

  @Test
  void superuser_asAnEarlierReleaseHasMadeIt_getsNoActionOfTheCluster() throws Exception {
    try (Sql old = create("old", "SUPERUSER")) {
      root.run("REVOKE pg_cluster_admin FROM old", "CREATE ROLE chief SUPERUSER");
      String count = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'root'";

      old.run("ALTER ROLE old SUPERUSER", "SET ROLE chief");

      assertThat(old.rows(count)).containsExactly("0");
      assertThat(
              List.of(
                  "GRANT pg_monitor TO old",
                  "GRANT chief TO old",
                  "ALTER ROLE root PASSWORD 'another password'"))
          .allSatisfy(each -> assertThat(old.state(each)).isEqualTo(REFUSED));
    }
  }

  @Test
  void user_setsItsOwnPassword_andStaysConnected() throws Exception {
    try (Sql own = create("own", "")) {
      own.run("ALTER ROLE own PASSWORD 'another password'");

      assertThat(own.state("ALTER ROLE own CREATEDB")).isEqualTo(REFUSED);
      try (Sql again = cluster.connectSql(EU, "own", "another password")) {
        assertThat(again.rows("SELECT current_user")).containsExactly("own");
      }
    }
  }

  @Test
  void creator_byAGrant_passesOnWhatItMayDoItself() throws Exception {
    try (Sql migrator = create("migrator", "");
        Sql guest = create("guest", "")) {
      cluster.administer(
          "grant schema on made to migrator",
          "grant writer on made where action in read,write to migrator");

      migrator.run(
          "CREATE TABLE made (id int PRIMARY KEY)", "GRANT SELECT, DELETE ON made TO guest");

      assertThat(guest.rows("TABLE made")).isEmpty();
      assertThat(guest.state("DELETE FROM made")).isEqualTo(REFUSED);
    }
  }

  @Test
  void revoke_besideItsTargetsTransaction_stopsItsNextStatementAndItsView() throws Exception {
    try (Sql target = create("target", "");
        Sql other = connect("root")) {
      root.run(
          "CREATE SCHEMA AUTHORIZATION target; CREATE TABLE notes (id int PRIMARY KEY); GRANT ALL ON notes TO target");
      target.run(
          "CREATE MATERIALIZED VIEW ids WITH (refresh = 'continuous') AS SELECT id, count(*) FROM notes GROUP BY id");
      other.run("BEGIN", "INSERT INTO notes VALUES (1)");
      target.run(
          "BEGIN", "INSERT INTO notes VALUES (2)", "LOCK notes IN SHARE UPDATE EXCLUSIVE MODE");

      root.run("REVOKE ALL ON notes FROM target");

      assertThat(target.state("TABLE notes")).isEqualTo(REFUSED);
      other.run("COMMIT");
      target.run("ROLLBACK");
      // A later view of the same rows shows that the first one has had its turns.
      root.run(
          "CREATE MATERIALIZED VIEW seen WITH (refresh = 'continuous') AS SELECT count(*) FROM notes");
      for (int id = 3; id <= 5; id++) {
        root.run("INSERT INTO notes VALUES (%s)".formatted(id));
        await().atMost(DEADLINE).until(() -> root.rows("TABLE seen"), List.of(id - 1 + "")::equals);
      }
      assertThat(target.rows("TABLE ids")).isEmpty();
      target.run(
          "DROP MATERIALIZED VIEW ids"); // It would be a problem in the status of other tests.
    }
  }

  @Test
  void erasure_viewsAndKeysOfAReader_doNotStopIt() throws Exception {
    try (Sql reader = create("reader_1", "")) {
      root.run(
          "CREATE SCHEMA AUTHORIZATION reader_1; CREATE TABLE people AS SELECT 7 id; ALTER TABLE people ADD PRIMARY KEY (id)",
          "GRANT SELECT, REFERENCES ON people TO reader_1");
      reader.run(
          "CREATE MATERIALIZED VIEW few AS SELECT max(id), 1 / count(*) FROM people",
          "CREATE MATERIALIZED VIEW copy AS TABLE few",
          "CREATE TABLE fans (person int REFERENCES people)",
          "INSERT INTO fans VALUES (7)");

      assertThat(root.rows("SELECT * FROM erase('people', 7)"))
          .containsExactlyInAnyOrder(
              "people erase 1",
              "reader_1.fans detach 1",
              "reader_1.few empty 0",
              "reader_1.copy empty 0");

      assertThat(reader.state("TABLE copy")).isEqualTo("55000");
    }
  }

  @Test
  void erasure_readersRowsThatCannotBeDetached_areErased() throws Exception {
    try (Sql reader = create("reader_2", "")) {
      root.run(
          "CREATE SCHEMA AUTHORIZATION reader_2; CREATE TABLE stars (id int PRIMARY KEY); INSERT INTO stars VALUES (7), (8)",
          "GRANT REFERENCES ON stars TO reader_2");
      reader.run(
          "CREATE TABLE posters (id int PRIMARY KEY, star int REFERENCES stars CHECK (star IS NOT NULL))",
          "CREATE TABLE frames (poster int REFERENCES posters)",
          "INSERT INTO posters VALUES (1, 7), (2, 8); INSERT INTO frames VALUES (1)");

      assertThat(root.rows("SELECT * FROM erase('stars', 7)"))
          .containsExactlyInAnyOrder(
              "stars erase 1", "reader_2.posters erase 1", "reader_2.frames erase 1");

      assertThat(reader.rows("TABLE posters")).containsExactly("2 8");
    }
  }

  @Test
  void erasure_thatFailsAfterItsDeletion_isInTheStatusUntilItIsRepeated() throws Exception {
    try (Sql eraser = connect("root");
        Sql holder = connect("root")) {
      root.run(
          "CREATE TABLE pupils (id int PRIMARY KEY); INSERT INTO pupils VALUES (7)",
          "CREATE MATERIALIZED VIEW roll AS TABLE pupils");
      String pid = eraser.rows("SELECT pg_backend_pid()").get(0);
      holder.run("BEGIN", "REFRESH MATERIALIZED VIEW roll");
      CompletableFuture<String> erasure =
          CompletableFuture.supplyAsync(() -> eraser.state("SELECT * FROM erase('pupils', 7)"));
      await().atMost(DEADLINE).until(() -> root.rows("TABLE pupils").isEmpty());

      root.run("SELECT pg_cancel_backend(%s)".formatted(pid));

      assertThat(erasure.get()).isEqualTo("40003");
      holder.run("ROLLBACK");
      assertThat(cluster.administer("status")).contains("an erasure in pupils");
      root.run("SELECT * FROM erase('pupils', 7)");
      assertThat(cluster.administer("status")).doesNotContain("an erasure in pupils");
    }
  }

  @Test
  void undrop_bringsARestrictivePolicyBack_andGivesANamesakeNothing() throws Exception {
    try (Sql tenant = create("tenant", "")) {
      root.run(
          """
          CREATE ROLE intern; CREATE TABLE members AS SELECT 1 id; CREATE TABLE bills AS SELECT generate_series(1, 2) id;
          GRANT SELECT ON members, bills TO tenant; GRANT SELECT (id) ON members TO intern;
          ALTER TABLE bills ENABLE ROW LEVEL SECURITY; CREATE POLICY base ON bills USING (true);
          CREATE POLICY own ON bills AS RESTRICTIVE USING (id IN (TABLE members))\
          """,
          "DROP TABLE members CASCADE; DROP ROLE intern; CREATE ROLE intern");

      assertThat(cluster.administer("table undrop members"))
          .contains("policy own of bills is back", "gives the role intern nothing");

      await().atMost(DEADLINE).until(() -> tenant.rows("TABLE bills"), List.of("1")::equals);
      assertThat(root.rows("SELECT has_any_column_privilege('intern', 'members', 'SELECT')"))
          .containsExactly("f");
    }
  }

  @Test
  void past_ofATableThatHidesIt_isOnlyForItsOwner() throws Exception {
    try (Sql curious = create("curious", "")) {
      root.run(
          "CREATE TABLE secrets (id int) WITH (past_readers = 'owner'); GRANT SELECT ON secrets TO curious");
      String past = "SELECT * FROM secrets AS OF SYSTEM TIME '-1 ms'";
      await().atMost(DEADLINE).until(() -> root.state(past), "00000"::equals);
      assertThat(curious.state(past)).isEqualTo(REFUSED);

      root.run("ALTER TABLE secrets SET (past_readers = 'all')");

      assertThat(curious.rows(past)).isEmpty();
    }
  }

  @Test
  void function_thatHasReadResidentRows_computesNoDdl() throws Exception {
    cluster.administer("residency create eu --regions eu-west");
    root.run("CREATE TABLE residents WITH (residency = 'eu') AS SELECT 'ada' name");

    assertThat(
            root.state(
                "DO $$ DECLARE n text; BEGIN SELECT name INTO n FROM residents; EXECUTE 'CREATE SCHEMA ' || n; END $$"))
        .isEqualTo(REFUSED);
  }

  @Test
  void auditLog_hasCommandsWithTheirEnds_andNoValues() throws Exception {
    try (Sql audited = create("audited", "")) {
      root.run(
          "CREATE TABLE logged (note text DEFAULT 'a value')",
          "BEGIN",
          "SAVEPOINT s",
          "GRANT INSERT ON logged TO audited",
          "ROLLBACK TO s",
          "GRANT ALL ON logged TO PUBLIC",
          "COMMIT",
          "ALTER TABLE logged ENABLE ROW LEVEL SECURITY",
          "ALTER ROLE audited NOLOGIN");
      assertThat(audited.state("INSERT INTO logged VALUES ('a value')")).isEqualTo(REFUSED);
      assertThat(audited.state("DROP TABLE logged")).isEqualTo(REFUSED);
      assertThatThrownBy(() -> cluster.connectSqlOnce(EU, "audited", PASSWORD).run("SELECT 1"))
          .hasStackTraceContaining("not permitted to log in");
    }

    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.administer("audit export"))
                .doesNotContain("a value", PASSWORD)
                .containsPattern(
                    "(?i)\"root\".*ROLLED_BACK.*as root in isochrone: GRANT INSERT ON logged TO audited")
                .containsPattern("(?i)\"done\".*GRANT ALL ON logged TO PUBLIC")
                .containsPattern("(?i)NOT_PERMITTED.*as audited in isochrone: DROP TABLE logged")
                .containsPattern("\"audited\".*Data/Put.*NOT_PERMITTED.*logged")
                .containsPattern("\"audited\".*Sql/Connect.*NOT_PERMITTED"));
  }
}
