package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.Region;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Triggers and notifications in two regions. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TriggersTest {
  private static Cluster cluster;
  private static Sql eu;
  private static Sql us;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU, Cluster.US), 2);
    eu = cluster.connectSql(Cluster.EU);
    us = cluster.connectSql(Cluster.US);
    run("residency create eu --regions eu-west").requireDone();
    eu.run(
        """
        CREATE TABLE audit (n serial PRIMARY KEY, what text);
        CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS
          $$ BEGIN INSERT INTO audit (what) VALUES (concat_ws(' ', TG_OP, NEW)); RETURN NULL; END $$;
        CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS
          $$ BEGIN PERFORM pg_notify(TG_TABLE_NAME, NEW.id::text); RETURN NULL; END $$\
        """);
  }

  @AfterAll
  static void stop() throws SQLException {
    eu.close();
    us.close();
    cluster.close();
  }

  @Test
  void notify_fromAnyRegionOrKindOfCommit_arrivesInOrder() throws Exception {
    try (Sql near = listen(Cluster.EU, "jobs");
        Sql far = listen(Cluster.US, "jobs")) {
      eu.run(
          "CREATE TABLE jobs (id int PRIMARY KEY); CREATE CONSTRAINT TRIGGER t AFTER INSERT ON jobs INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION announce(); INSERT INTO jobs VALUES (1)");
      us.run(
          "INSERT INTO jobs VALUES (2)",
          "BEGIN; INSERT INTO jobs VALUES (0); NOTIFY jobs; ROLLBACK");
      run("put jobs 3 {}").requireDone();
      eu.run(
          "BEGIN READ ONLY; NOTIFY jobs, '4'; COMMIT",
          "INSERT INTO jobs SELECT generate_series(5, 500)");

      String[] all = IntStream.rangeClosed(1, 500).mapToObj(String::valueOf).toArray(String[]::new);
      awaitPayloads(near, all);
      awaitPayloads(far, all);
      eu.run(
          "CREATE OR REPLACE FUNCTION burst() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_notify('jobs', n::text) FROM generate_series(1, 500) n; RETURN NULL; END $$; CREATE TRIGGER burst AFTER DELETE ON jobs EXECUTE FUNCTION burst()");
      run("delete jobs 1").requireDone();
      awaitPayloads(near, all);
      assertThat(eu.rows("SELECT nspname FROM pg_namespace")).doesNotContain("pg_notify");
    }
  }

  @Test
  void trigger_ofAResidentTable_keepsRowsAndPayloadsInTheDomain() throws Exception {
    eu.run(
        "CREATE TABLE patients (id int PRIMARY KEY) WITH (residency = 'eu'); CREATE TRIGGER t AFTER INSERT ON patients FOR EACH ROW EXECUTE FUNCTION announce(); CREATE TRIGGER u AFTER UPDATE ON patients FOR EACH ROW EXECUTE FUNCTION audit()");
    try (Sql inside = listen(Cluster.EU, "patients");
        Sql outside = listen(Cluster.US, "patients")) {
      run("put patients 1 {}").requireDone();
      eu.run("SELECT pg_notify('patients', 'read ' || id) FROM patients");
      eu.run(
          "DO $$ DECLARE n int = min(id) FROM patients; BEGIN COMMIT; PERFORM pg_notify('patients', 'kept ' || n); END $$");
      awaitPayloads(inside, "1", "read 1", "kept 1");
      eu.run("NOTIFY patients, 'public'");
      awaitPayloads(outside, "public");
    }
    assertThat(eu.state("UPDATE patients SET id = id")).isEqualTo("42501");
    assertThat(run("put patients 1 {}").output()).contains("residency");
  }

  @Test
  void trigger_firesForEachInterface_andReturnsWithAnUndrop(@TempDir Path dir) throws Exception {
    eu.run(
        """
        CREATE TABLE posts (id int PRIMARY KEY, title text, slug text NOT NULL UNIQUE);
        CREATE FUNCTION slug() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF TG_OP = 'DELETE' THEN UPDATE posts SET title = 'gone' WHERE id = OLD.id; RETURN NULL; END IF;
          IF NEW.title = 'bad' THEN RAISE 'bad title'; END IF;
          NEW.slug := lower(NEW.title); NEW.id := least(NEW.id, 9); RETURN NEW;
        END $$;
        CREATE TRIGGER slug BEFORE INSERT OR UPDATE OR DELETE ON posts FOR EACH ROW EXECUTE FUNCTION slug();
        CREATE TRIGGER audit AFTER INSERT OR UPDATE OR DELETE ON posts FOR EACH ROW EXECUTE FUNCTION audit()\
        """,
        "DROP TABLE posts; DROP FUNCTION slug");
    run("table undrop posts").requireDone();

    run("put posts 1 {\"title\":\"A\"}").requireDone();
    run("delete posts 1").requireDone();
    run("import posts " + Files.writeString(dir.resolve("posts.csv"), "id,title\n2,B\n"))
        .requireDone();
    us.run("UPDATE posts SET title = 'C' WHERE id = 2");
    us.connection()
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("COPY posts (id, title) FROM STDIN", new StringReader("3\tD\n"));
    assertThat(run("put posts 4 {\"title\":\"bad\"}").output())
        .contains("CONSTRAINT_VIOLATED", "bad title");
    assertThat(run("put posts 10 {\"title\":\"E\"}").output()).contains("changes the key");
    eu.run("SELECT * FROM erase('posts', 3)");

    assertThat(eu.rows("SELECT slug FROM posts ORDER BY id")).containsExactly("gone", "c");
    assertThat(eu.rows("SELECT what FROM audit"))
        .containsExactlyInAnyOrder(
            "INSERT (1,A,a)",
            "UPDATE (1,gone,gone)",
            "INSERT (2,B,b)",
            "UPDATE (2,C,c)",
            "INSERT (3,D,d)");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void listener_whileAnotherRegionIsAway_getsLocalNotifications() throws Exception {
    try (Sql listener = listen(Cluster.EU, "away")) {
      us.run("NOTIFY away, 'before'");
      awaitPayloads(listener, "before");
      cluster.kill(Cluster.US);
      eu.run("NOTIFY away, 'during'");
      awaitPayloads(listener, "during");

      run("region failover us-east --to eu-west --isolated").requireDone();
      try (Sql next = listen(Cluster.EU, "later")) {
        eu.run("NOTIFY later, 'after'");
        awaitPayloads(next, "after");
      }
    }
  }

  private static Sql listen(Region region, String channel) throws SQLException {
    Sql sql = cluster.connectSql(region);
    sql.run("LISTEN " + channel);
    return sql;
  }

  private static void awaitPayloads(Sql listener, String... expected) {
    List<String> received = new ArrayList<>();
    Cluster.patiently()
        .untilAsserted(() -> {
          received.addAll(Triggering.payloads(listener));
          assertThat(received).containsExactly(expected);
        });
  }

  private static Cluster.Result run(String command) {
    return cluster.run(Cluster.EU, command, any -> {});
  }
}
