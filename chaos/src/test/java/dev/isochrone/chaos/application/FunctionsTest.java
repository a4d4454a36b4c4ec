package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Functions in two regions: their snapshots, limits and residency. */
@Tag("full")
class FunctionsTest {
  private static Cluster cluster;
  private static Sql eu;
  private static Sql us;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU, Cluster.US), 2);
    eu = cluster.connectSql(Cluster.EU);
    us = cluster.connectSql(Cluster.US);
  }

  @AfterAll
  static void stop() throws SQLException {
    eu.close();
    us.close();
    cluster.close();
  }

  @Test
  void volatileFunction_afterAWait_seesTheCommitThatItsCallerDoesNot() throws Exception {
    eu.run(
        """
        CREATE TABLE seen (id int PRIMARY KEY, n int); INSERT INTO seen VALUES (1, 1);
        CREATE TABLE results (fresh int, kept int);
        CREATE FUNCTION kept(int) RETURNS int STABLE LANGUAGE sql AS 'SELECT n FROM seen WHERE id = $1';
        CREATE FUNCTION fresh(int) RETURNS int LANGUAGE sql AS 'SELECT pg_advisory_xact_lock(1); SELECT kept($1)'\
        """);
    eu.run("BEGIN; SELECT pg_advisory_xact_lock(1); UPDATE seen SET n = 2");
    try (Sql other = cluster.connectSql(Cluster.EU)) {
      CompletableFuture<String> state =
          cluster.startBlocked(other, "INSERT INTO results SELECT fresh(id), kept(id) FROM seen");
      eu.run("COMMIT");
      state.join();
    }
    assertThat(eu.rows("SELECT fresh || ' ' || kept FROM results")).containsExactly("2 1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "TABLE altered",
        "BEGIN; UPDATE altered SET n = 2 RETURNING *; COMMIT",
        "SELECT sum_of_altered()"
      })
  void statement_thatWaitsForAMigration_getsTheNewColumns(String statement) throws Exception {
    eu.run(
        """
        DROP TABLE IF EXISTS altered; CREATE TABLE altered (id int PRIMARY KEY, n int); INSERT INTO altered VALUES (1, 1);
        CREATE OR REPLACE FUNCTION sum_of_altered() RETURNS bigint LANGUAGE sql AS 'SELECT sum(n) FROM altered'\
        """);
    eu.run("BEGIN; ALTER TABLE altered ALTER n TYPE bigint, ADD note text");
    try (Sql other = cluster.connectSql(Cluster.EU)) {
      CompletableFuture<String> state = cluster.startBlocked(other, statement);
      eu.run("COMMIT");

      assertThat(state.join()).isEqualTo("00000");
    }
  }

  @Test
  void function_whoseRowTypeLosesAColumnWhileItWaits_failsInsteadOfShiftingValues()
      throws Exception {
    eu.run(
        """
        CREATE TABLE narrowed (id int PRIMARY KEY, a int, b int); INSERT INTO narrowed VALUES (1, 2, 3);
        CREATE FUNCTION a_of_narrowed() RETURNS int LANGUAGE plpgsql
          AS 'DECLARE r narrowed; BEGIN SELECT * INTO r FROM narrowed; RETURN r.a; END'\
        """);
    eu.run("BEGIN; ALTER TABLE narrowed DROP a");
    try (Sql other = cluster.connectSql(Cluster.EU)) {
      CompletableFuture<String> state = cluster.startBlocked(other, "SELECT a_of_narrowed()");
      eu.run("COMMIT");

      assertThat(state.join()).isEqualTo("42703");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT bump()", "CALL bumping()"})
  void conflict_inAFunction_isRepeatedWithoutHandlersOrDoubleEffects(String call) throws Exception {
    eu.run(
        """
        DROP TABLE IF EXISTS moved, made; CREATE TABLE moved (id int PRIMARY KEY, n int); INSERT INTO moved VALUES (1, 0);
        CREATE OR REPLACE PROCEDURE bumping() LANGUAGE plpgsql AS $$ BEGIN
          CREATE TABLE made AS SELECT 1 AS a; INSERT INTO moved VALUES (9, 9); UPDATE moved SET n = n + 1 WHERE n < 9;
        EXCEPTION WHEN OTHERS THEN NULL; END $$;
        CREATE OR REPLACE FUNCTION bump() RETURNS void LANGUAGE plpgsql AS 'BEGIN CALL bumping(); END'\
        """);
    eu.run("BEGIN; UPDATE moved SET id = 2");
    try (Sql other = cluster.connectSql(Cluster.EU)) {
      CompletableFuture<String> state = cluster.startBlocked(other, "BEGIN; " + call + "; COMMIT");
      eu.run("COMMIT");
      state.join();
    }
    assertThat(eu.rows("SELECT moved::text FROM moved, made ORDER BY id"))
        .containsExactly("(2,1)", "(9,9)");
  }

  @Test
  void conflict_inATriggerThatSetsAFlag_isRepeatedWithoutTheFlag() throws Exception {
    eu.run(
        """
        CREATE TABLE totals (id int PRIMARY KEY, n int); INSERT INTO totals VALUES (1, 0); CREATE TABLE items (id int);
        CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF current_setting('app.busy', true) IS DISTINCT FROM 'on' THEN
            SET LOCAL app.busy = 'on'; UPDATE totals SET n = n + 1; SET LOCAL app.busy = 'off';
          END IF;
          RETURN NULL;
        END $$;
        CREATE TRIGGER tally AFTER INSERT ON items EXECUTE FUNCTION tally()\
        """);
    eu.run("BEGIN; UPDATE totals SET id = 2");

    try (Sql other = cluster.connectSql(Cluster.EU)) {
      CompletableFuture<String> state = cluster.startBlocked(other, "INSERT INTO items VALUES (1)");
      eu.run("COMMIT");
      state.join();
    }

    assertThat(eu.rows("SELECT n FROM totals, items")).containsExactly("1");
  }

  @Test
  void function_withResidentValues_keepsThemInTheirDomain() throws Exception {
    run("residency create eu --regions eu-west").requireDone();
    us.run("CREATE TABLE far (name text PRIMARY KEY)");
    eu.run(
        """
        CREATE TABLE patients (name text PRIMARY KEY) WITH (residency = 'eu'); INSERT INTO patients VALUES ('Ada');
        CREATE FUNCTION patient() RETURNS text STABLE LANGUAGE sql AS 'SELECT min(name) FROM patients';
        CREATE TABLE notes (name text DEFAULT patient()); INSERT INTO notes VALUES ('x');
        CREATE FUNCTION note(text) RETURNS void LANGUAGE sql AS 'INSERT INTO notes VALUES ($1)'\
        """);
    for (String leak :
        List.of(
            "INSERT INTO notes VALUES (patient())",
            "INSERT INTO notes DEFAULT VALUES",
            "SELECT note(name) FROM patients",
            "SELECT note(patient())",
            "CREATE TABLE copy AS SELECT patient()",
            "CREATE MATERIALIZED VIEW copy AS SELECT patient()",
            "ALTER TABLE notes ADD other text DEFAULT patient()",
            "ALTER TABLE notes ALTER name TYPE varchar USING patient()",
            "SELECT FROM far WHERE name = patient()",
            "DO $$ BEGIN EXECUTE format('CREATE TABLE copy AS SELECT %L::text', patient()); END $$",
            "DO $$ DECLARE n text = patient(); BEGIN PERFORM FROM far WHERE name = n; END $$",
            "DO $$ BEGIN PERFORM name::int FROM patients; EXCEPTION WHEN OTHERS THEN PERFORM note(SQLERRM); END $$")) {
      assertThat(eu.state(leak)).as(leak).isEqualTo("42501");
    }
    eu.run(
        "DO $$ BEGIN INSERT INTO patients SELECT patient() || name FROM notes; PERFORM note('done'); END $$");
    assertThat(eu.rows("TABLE notes")).containsExactlyInAnyOrder("x", "done");
  }

  @Test
  void defaultsChecksAndIndexes_callFunctionsForEachInterface_alsoAfterAnUndrop() throws Exception {
    String half =
        "CREATE FUNCTION half(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN WHILE n < 0 LOOP END LOOP; RETURN n / 2; END'";
    eu.run(
        half,
        "CREATE TABLE halves (id int PRIMARY KEY, n int DEFAULT half(8) CHECK (half(n) < 9)); CREATE UNIQUE INDEX by_half ON halves (half(id))",
        "DROP TABLE halves; DROP FUNCTION half",
        half);
    run("table undrop halves").requireDone();
    run("put halves 2 {}").requireDone();
    us.run("INSERT INTO halves VALUES (4, half(2))");
    assertThat(run("put halves 3 {}").output()).contains("by_half");
    assertThat(run("put halves 6 {\"n\":20}").output()).contains("23514");
    assertThat(us.state("INSERT INTO halves VALUES (-1)")).isEqualTo("54000");
    assertThat(us.rows("SELECT n FROM halves WHERE half(id) IN (1, 2) ORDER BY id"))
        .containsExactly("4", "1");
    assertThat(eu.state("DROP FUNCTION half")).isEqualTo("2BP01");
    eu.run("DROP TABLE halves", half.replace("CREATE", "CREATE OR REPLACE").replace("/ 2", "/ 3"));
    assertThat(run("table undrop halves").output()).contains("by_half");
    assertThat(eu.rows("SELECT id FROM halves WHERE half(id) = 1")).containsExactly("4");
  }

  @Test
  void restoreOfOneTable_bringsTheFunctionsOfItsTriggersAndIndexes(@TempDir Path dir)
      throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("key");
    eu.run(
        """
        CREATE FUNCTION twice(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2 * $1';
        CREATE FUNCTION doubling() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.n := twice(NEW.n); RETURN NEW; END';
        CREATE TABLE saved (n int); CREATE INDEX ON saved (twice(n));
        CREATE TRIGGER doubling BEFORE INSERT ON saved FOR EACH ROW EXECUTE FUNCTION doubling();
        INSERT INTO saved VALUES (1)\
        """);
    run("backup run --once --to " + place).requireDone();
    eu.run("DROP TABLE saved; DROP FUNCTION doubling, twice");

    run("restore --table saved --from " + place).requireDone();

    eu.run("INSERT INTO saved VALUES (1)");
    assertThat(eu.rows("SELECT n FROM saved WHERE twice(n) = 4")).containsExactly("2", "2");
  }

  @Test
  void variables_pastTheLimitOfMemory_areRefused() throws Exception {
    eu.run("CREATE FUNCTION grow(t text) RETURNS int LANGUAGE sql AS 'SELECT grow(t || 1)'");
    assertThat(eu.state("SELECT grow(repeat('x', 1000000))")).isEqualTo("53200");
    eu.run(
        "DO $$ BEGIN FOR i IN 1..100 LOOP DECLARE t text = repeat('x', 1000000); BEGIN END; END LOOP; END $$");
  }

  private static Cluster.Result run(String command) {
    return cluster.run(Cluster.EU, command, any -> {});
  }
}
