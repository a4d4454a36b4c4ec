package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class UserTypesOnNodesTest {
  @Test
  void typesAndRenames_inAnotherRegionAndAfterARestore_hold(@TempDir Path dir) throws Exception {
    Path key =
        Files.writeString(dir.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    String place = dir.resolve("backup") + " --key file:" + key;
    try (Cluster cluster = new Cluster(dir, Set.of(Cluster.EU, Cluster.US));
        Sql home = cluster.connectSql(Cluster.EU);
        Sql far = cluster.connectSql(Cluster.US)) {
      home.run(
          """
          CREATE SCHEMA old;
          CREATE DOMAIN old.positive int CHECK (VALUE > 0);
          CREATE TYPE old.hop AS (n old.positive, ip inet);
          CREATE TABLE old.t (id serial PRIMARY KEY, n old.positive, ip inet UNIQUE, h old.hop)
          """,
          "CREATE MATERIALIZED VIEW total WITH (refresh = 'continuous') AS SELECT sum(n) FROM old.t",
          "INSERT INTO old.t (n, ip, h) VALUES (1, '::1', (1, '::2'))",
          "ALTER SCHEMA old RENAME TO app",
          "ALTER TABLE app.t RENAME n TO amount");

      Cluster.patiently()
          .until(() -> far.rows("SELECT 1 FROM pg_attribute WHERE attname = 'amount'").size() == 1);
      far.run("INSERT INTO app.t (amount, ip, h) VALUES (2, '10.0.0.1', (2, '10.0.0.2'))");
      assertThat(far.state("UPDATE app.t SET amount = amount - 1")).isEqualTo("23514");
      assertThat(far.rows("SELECT h FROM app.t WHERE (h).ip << '10/8'"))
          .containsExactly("(2,10.0.0.2)");
      Cluster.patiently().until(() -> home.rows("TABLE total").equals(List.of("3")));

      cluster.run(Cluster.EU, "backup run --once --to " + place, attempt -> {}).requireDone();
      home.run("DROP TABLE app.t CASCADE", "ALTER DOMAIN app.positive ADD CHECK (VALUE > 5)");
      cluster.run(Cluster.EU, "restore --table app.t --from " + place, attempt -> {}).requireDone();
      assertThat(home.rows("SELECT pg_typeof(amount) FROM app.t WHERE ip = '::1'"))
          .containsExactly("app.positive_2");
    }
  }

  @Test
  void collationsAndDomains_inFragmentsDocumentsAndAChainOfBackups_hold(@TempDir Path dir)
      throws Exception {
    Path key =
        Files.writeString(dir.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    String place = dir.resolve("backup") + " --key file:" + key;
    try (Cluster cluster = new Cluster(dir, Set.of(Cluster.EU), 4);
        Sql sql = cluster.connectSql(Cluster.EU)) {
      Function<String, Cluster.Result> cli =
          command -> cluster.run(Cluster.EU, command, attempt -> {});
      sql.run(
          """
          CREATE EXTENSION citext; CREATE SCHEMA old; CREATE DOMAIN positive int CHECK (VALUE > 0);
          CREATE TABLE old.t (id serial PRIMARY KEY, mail citext UNIQUE, tag citext, word text COLLATE "de-x-icu");
          CREATE TABLE old.m (id int PRIMARY KEY, n positive) WITH (policy = 'merge')
          """,
          "INSERT INTO old.t (mail, tag, word) SELECT 'm' || n, w, w FROM generate_series(1, 600) n, substr('äÄz', n % 3 + 1, 1) w");
      assertThat(sql.rows("SELECT count(*) FROM old.t GROUP BY tag ORDER BY tag"))
          .containsExactly("200", "400");
      assertThat(sql.rows("SELECT word FROM old.t ORDER BY word LIMIT 1")).containsExactly("ä");
      cli.apply("put old.t 900 {\"mail\":\"M1\"}").requireRefused("t_mail_key");
      cli.apply("put old.m 1 {\"n\":0}").requireRefused("positive");
      cli.apply("put old.m 1 {\"n\":1}").requireDone();

      cli.apply("backup run --once --to " + place).requireDone();
      sql.run(
          "ALTER SCHEMA old RENAME TO app",
          "INSERT INTO app.t (mail) VALUES ('late')",
          "ALTER TABLE app.m SET SCHEMA public",
          "UPDATE m SET n = 2");
      cli.apply("backup run --once --to " + place).requireDone();
      sql.run("ALTER DATABASE isochrone LOCALE 'C'", "DROP SCHEMA app CASCADE", "DROP TABLE m");
      cli.apply("restore --table app.t --from " + place).requireDone();
      assertThat(cli.apply("table undrop m").output()).doesNotContain("failed");

      assertThat(sql.rows("SELECT lower('Ä') || n FROM app.t, m WHERE mail IN ('LATE', 'M1')"))
          .containsExactly("Ä2", "Ä2");
    }
  }
}
