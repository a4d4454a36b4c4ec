package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.MemoryStore;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements whose rows exceed a batch, or the memory of a statement. */
@Tag("ci")
class LargeStatementTest {
  private final SpillSpace space = new SpillSpace(Path.of(System.getProperty("java.io.tmpdir")));
  private final TestSession session =
      new TestSession(
          new MemoryStore(), new Engine(() -> 0, Ticker.system(), new Random(1)::nextLong, space));

  @AfterEach
  void checkFilesAreFreed() {
    session.run("ROLLBACK");
    assertThat(space.usedBytes()).isZero();
  }

  @Test
  @Tag("full")
  void writes_beyondTheMemoryOfAStatement_succeed() {
    session.run("CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, s text)");
    session.run("CREATE TABLE c (t int REFERENCES t ON DELETE CASCADE)");
    session.run("INSERT INTO t VALUES (0, 0, repeat('x', 900000)); BEGIN");
    session.run("INSERT INTO t SELECT g, g, s FROM t, generate_series(1, 40) g");
    session.run("UPDATE t SET id = id + 1, u = u + 1; INSERT INTO c SELECT id FROM t");
    session.run("DELETE FROM t WHERE u < 41; COMMIT");
    assertThat(session.run("SELECT u, t FROM t, c")).containsExactly("41|41");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "DEFERRABLE"})
  void update_ofUniqueValuesInSeveralBatches_keepsItsIndex(String deferral) {
    session.run(
        "BEGIN; CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE " + deferral + ", s text)");
    session.run("INSERT INTO t SELECT g, g, repeat('x', 100000) FROM generate_series(1, 15) g");
    session.run("UPDATE t SET id = 16 - id; UPDATE t SET u = u + 1");
    for (int u = 2; u <= 16; u++) {
      assertThat(session.run("SELECT id + u FROM t WHERE u = " + u)).containsExactly("17");
    }
    assertThat(session.stateOf("UPDATE t SET u = u % 14")).isEqualTo("23505");
  }

  @Test
  @Tag("full")
  void cascade_parentsOfSeveralBatchesExchangeKeys_movesEachChildOnce() {
    session.run("BEGIN; CREATE TABLE p (id int PRIMARY KEY)");
    session.run("CREATE TABLE c (was int, p int REFERENCES p ON UPDATE CASCADE)");
    session.run("INSERT INTO p SELECT generate_series(1, 70000)");
    session.run("INSERT INTO c SELECT id, id FROM p WHERE id % 100 = 0");
    session.run("UPDATE p SET id = 70001 - id");
    assertThat(session.run("SELECT count(*) FROM c WHERE p = 70001 - was")).containsExactly("700");
    assertThat(session.stateOf("DELETE FROM p WHERE id % 100 <> 1 OR id > 69900"))
        .isEqualTo("23503");
  }

  @Test
  void writes_withMoreKeysThanMemory_changeNoRowTwice() {
    session.run("SET work_mem = '64kB'; CREATE TABLE t (id int PRIMARY KEY, n int)");
    String upsert =
        "INSERT INTO t SELECT g, 0 FROM generate_series(1, 900) g %s ON CONFLICT (id) DO UPDATE SET n = 7";
    assertThat(session.stateOf(upsert.formatted("UNION ALL SELECT 600, 0"))).isEqualTo("21000");
    session.run(upsert.formatted(""));
    assertThat(session.run("UPDATE t SET n = 1 FROM generate_series(1, 2) RETURNING id"))
        .hasSize(900);
  }

  @Test
  void rewrite_keyRepeatsInSpilledRows_isRefused() {
    session.run(
        "CREATE TABLE t AS SELECT g % 59 AS id, g, repeat('x', 100000) AS s FROM generate_series(1, 60) g");

    assertThat(session.stateOf("ALTER TABLE t ADD PRIMARY KEY (id)")).isEqualTo("23505");

    session.run("ALTER TABLE t ADD PRIMARY KEY (g)");
    assertThat(session.run("SELECT sum(g) FROM t")).containsExactly("1830");
  }

  @Test
  void upsert_intoAClosedTable_seesStoredAndPrivateRows() {
    session.run(
        "CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, n int); INSERT INTO t VALUES (1, 1, 0), (2, 2, 0)");
    session.run("BEGIN; CREATE INDEX ON t (n); UPDATE t SET u = 3 WHERE id = 2");
    session.run(
        "INSERT INTO t SELECT g + 10, g, 0 FROM generate_series(1, 3) g ON CONFLICT (u) DO UPDATE SET n = 1; COMMIT");
    assertThat(session.run("TABLE t ORDER BY id")).containsExactly("1|1|1", "2|3|1", "12|2|0");
  }
}
