package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upserts that meet inserts of the same key in another home. */
@Tag("ci")
class UpsertRacesTest {
  /** The second unique column holds the upsert between its search and its insert. */
  @Test
  void upsert_thatLosesALeftOverClaimToAnInsert_doesNotFail(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(Cluster.EU, Cluster.US), 1);
        Sql holder = cluster.connectSql(Cluster.EU);
        Sql upserter = cluster.connectSql(Cluster.EU);
        Sql inserter = cluster.connectSql(Cluster.EU);
        Sql us = cluster.connectSql(Cluster.US)) {
      holder.run(
          "CREATE TABLE users (id int PRIMARY KEY, name text UNIQUE) WITH (locality = 'by-row')");
      us.run("INSERT INTO users VALUES (1, NULL)", "DELETE FROM users");
      holder.run("BEGIN; INSERT INTO users VALUES (2, 'ann')");
      CompletableFuture<String> upsert =
          cluster.startBlocked(
              upserter, "INSERT INTO users VALUES (1, 'ann') ON CONFLICT DO NOTHING");
      CompletableFuture<String> insert =
          cluster.startBlocked(
              inserter,
              "INSERT INTO users (id, name, sql_home) VALUES (1, 'bob', '%s')"
                  .formatted(Cluster.US));

      holder.run("ROLLBACK");

      assertThat(upsert.join()).isEqualTo("00000");
      assertThat(holder.rows("SELECT name FROM users"))
          .containsExactly(insert.join().equals("00000") ? "bob" : "ann");
    }
  }
}
