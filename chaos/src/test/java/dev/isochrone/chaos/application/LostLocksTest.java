package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.zone.write.LockQueue;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction that has lost a row lock gets a conflict, and no false violation. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LostLocksTest {
  @AutoClose private final Cluster cluster;
  @AutoClose private final Sql loser;
  @AutoClose private final Sql winner;
  private final LockQueue locks;

  LostLocksTest(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU), /* partitions= */ 1);
    locks = cluster.servers().node(cluster.node(EU).id()).orElseThrow().rowLocks();
    loser = cluster.connectSql(EU);
    winner = cluster.connectSql(EU);
    winner.run(
        "CREATE TABLE parents (id int PRIMARY KEY)",
        "CREATE TABLE children (id int PRIMARY KEY, parent int REFERENCES parents)");
  }

  @BeforeEach
  void fill() throws SQLException {
    loser.run("ROLLBACK");
    winner.run(
        "DELETE FROM children; DELETE FROM parents",
        "INSERT INTO parents VALUES (1); INSERT INTO children VALUES (1, 1)");
  }

  @Test
  void update_ofAKeyThatAnotherHasChangedAlike_runsAgain() throws SQLException {
    winner.run("BEGIN; INSERT INTO children VALUES (2)");
    CompletableFuture<String> state =
        cluster.startBlocked(loser, "UPDATE children SET id = 2 WHERE id = 1");
    locks.clear(this::isBeingRemoved);

    winner.run(
        "DELETE FROM children WHERE id = 2; UPDATE children SET id = 2 WHERE id = 1; COMMIT");

    assertThat(state.join()).isEqualTo("00000");
    assertThat(loser.rows("SELECT id FROM children")).containsExactly("2");
  }

  /** Only the lock of a deletion or of a change of key makes the lock of a new child wait. */
  private boolean isBeingRemoved(StoredKey key) {
    return locks.owners().stream()
        .anyMatch(owner -> !locks.holders(owner, key, RowLockMode.KEY_SHARE).isEmpty());
  }

  @Test
  void delete_ofAParentWhoseDeletedChildHasANewKey_isAConflict() throws SQLException {
    loser.run("BEGIN; DELETE FROM children");
    locks.clear(any -> true);
    winner.run("UPDATE children SET id = 2");

    assertThat(loser.state("DELETE FROM parents")).isEqualTo("40001");
  }

  @Test
  void duplicate_afterALostLockOfAnUnchangedRow_isReported() throws SQLException {
    loser.run("BEGIN; DELETE FROM children");
    locks.clear(any -> true);

    assertThat(loser.state("INSERT INTO parents VALUES (1)")).isEqualTo("23505");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE children ADD note text; UPDATE children SET note = ''",
        "ALTER TABLE children ALTER parent TYPE bigint",
        "TRUNCATE children",
        "DROP TABLE children"
      })
  void duplicate_afterADeletionAndDdl_isReported(String ddl) throws SQLException {
    loser.run("BEGIN; DELETE FROM children", ddl);

    assertThat(loser.state("INSERT INTO parents VALUES (1)")).isEqualTo("23505");
  }
}
