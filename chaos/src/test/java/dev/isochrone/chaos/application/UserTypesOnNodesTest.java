package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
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
}
