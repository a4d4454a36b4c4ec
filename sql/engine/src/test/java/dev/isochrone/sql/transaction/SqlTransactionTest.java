package dev.isochrone.sql.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class SqlTransactionTest {
  /** With its index entries, a table of so many rows is too large for a transaction. */
  private static final String FILL =
      "INSERT INTO t SELECT n, n, n FROM generate_series(1, 45000) n";

  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);
  private final TestSession other = new TestSession(store, engine);

  @BeforeEach
  void createTables() {
    session.run(
        "CREATE TABLE t (id int PRIMARY KEY, a int UNIQUE, up int REFERENCES t); CREATE INDEX ON t (up)");
    session.run("CREATE TABLE log (n int)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"CREATE VIEW v AS TABLE s.child", "ALTER TABLE s.parent RENAME TO renamed"})
  void commit_afterStatementsThatUsuallyActAtOnce_hasNoConflictWithThem(String edit) {
    session.run("CREATE SCHEMA s; SET search_path = s; CREATE TABLE parent (id serial UNIQUE)");
    session.run("CREATE TABLE child (id int REFERENCES parent (id))");
    session.run("ALTER TABLE child ADD CONSTRAINT c CHECK (id > 0) NOT VALID; BEGIN; " + edit);
    session.run("SELECT setval('parent_id_seq', 7); ALTER TABLE child VALIDATE CONSTRAINT c");

    assertThat(session.run("COMMIT; SELECT nextval('parent_id_seq')")).containsExactly("8");
  }

  @Test
  void commit_truncatedTableFilledBeyondTheLimit_replacesItsRowsAtOnce() {
    session.run("INSERT INTO t VALUES (0, 0, 0); BEGIN; TRUNCATE t; " + FILL);
    assertThat(other.run("SELECT id FROM t")).containsExactly("0");
    session.run("COMMIT");
    assertThat(other.run("SELECT count(*), min(id) FROM t")).containsExactly("45000|1");
    assertThat(
            other.run("SELECT id FROM t WHERE a = 7 UNION ALL SELECT id FROM t WHERE up = 44000"))
        .containsExactly("7", "44000");

    assertThat(
            session.run(
                "BEGIN; SAVEPOINT s; TRUNCATE t; ROLLBACK TO s; UPDATE t SET a = 0 WHERE id = 7 RETURNING up"))
        .containsExactly("7");
    session.run(
        "COMMIT; BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO log SELECT count(*) FROM t");
    other.run("INSERT INTO t VALUES (0)");
    assertThat(session.stateOf("TRUNCATE t; COMMIT")).isEqualTo("40001");
    session.run("ROLLBACK; DELETE FROM t WHERE id = 0");
    assertThat(session.stateOf("BEGIN; TRUNCATE t; INSERT INTO t VALUES (1, 1), (2, 1)"))
        .isEqualTo("23505");
    assertThat(session.stateOf("ROLLBACK; BEGIN; TRUNCATE t; INSERT INTO t VALUES (1, 1, 2)"))
        .isEqualTo("23503");
    assertThat(session.run("ROLLBACK; SELECT count(*) FROM t")).containsExactly("45000");
    assertThat(session.run("TRUNCATE t; SELECT count(*) FROM t")).containsExactly("0");
  }

  @Test
  @Tag("full")
  void insert_beyondTheLimitIntoAnEmptyTableDuringAnUpgrade_commits() {
    store.setFormatLevel(3);
    assertThat(session.run(FILL + "; SELECT count(*) FROM t")).containsExactly("45000");
  }

  @Test
  @Tag("full")
  void insert_beyondTheLimitAfterATruncateWasRolledBack_keepsTheOldRows() {
    session.run("INSERT INTO t VALUES (0, 0, 0); BEGIN; SAVEPOINT s; TRUNCATE t; ROLLBACK TO s");

    assertThat(session.run(FILL + "; COMMIT; SELECT count(*) FROM t")).containsExactly("45001");
  }
}
