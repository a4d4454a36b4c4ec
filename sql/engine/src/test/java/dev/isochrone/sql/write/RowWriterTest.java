package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlException.Field;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Races between two sessions. The case files have the behavior of one. */
class RowWriterTest {
  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession first = new TestSession(store, engine);
  private final TestSession second = new TestSession(store, engine);

  @ParameterizedTest
  @CsvSource({"1, b, COMMIT, 23505", "2, a, COMMIT, 23505", "2, a, ROLLBACK, 00000"})
  void insert_valueOfAnOpenTransaction_waitsForItsEnd(
      int id, String name, String end, String state) {
    first.run(
        "CREATE TABLE t (id int PRIMARY KEY, name text UNIQUE); BEGIN; INSERT INTO t VALUES (1, 'a')");
    // The second session's snapshot is older than the first one's row.
    String insert =
        "INSERT INTO t SELECT %s, '%s' WHERE NOT EXISTS (SELECT FROM t)".formatted(id, name);
    CompletableFuture<String> result = CompletableFuture.supplyAsync(() -> second.stateOf(insert));
    await().until(() -> store.waiting() == 1);
    first.run(end);

    assertThat(result.join()).isEqualTo(state);
    assertThat(first.run("SELECT count(*) FROM t")).containsExactly("1");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void commit_childRacesTheDeletionOfItsParent_onlyTheFirstWins(
      boolean hasIndex, boolean isChildFirst) {
    first.run(
        "CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (p int REFERENCES p); INSERT INTO p VALUES (1)");
    first.run(hasIndex ? "CREATE INDEX ON c (p)" : "");
    first.run("BEGIN; INSERT INTO c VALUES (1)");
    second.run("BEGIN; DELETE FROM p");

    (isChildFirst ? first : second).run("COMMIT");

    assertThat((isChildFirst ? second : first).stateOf("COMMIT")).isEqualTo("40001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE INDEX ON c (p)",
        "ALTER TABLE c ADD CHECK (p > 1)",
        "ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p"
      })
  void commit_writeFromBeforeAConstraint_fails(String definition) {
    first.run(
        "CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (p int); BEGIN; INSERT INTO c VALUES (1)");
    second.run(definition);

    assertThat(first.stateOf("COMMIT")).isEqualTo("40001");
  }

  @Test
  void commit_deletionFromBeforeAForeignKey_fails() {
    first.run(
        "CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p VALUES (1); BEGIN; DELETE FROM p");
    second.run("CREATE TABLE c (p int REFERENCES p); INSERT INTO c VALUES (1)");

    assertThat(first.stateOf("COMMIT")).isEqualTo("40001");
  }

  @ParameterizedTest
  @CsvSource({
    "INSERT INTO c VALUES (2), 23503",
    "DELETE FROM p, 23503",
    "ALTER TABLE c ADD PRIMARY KEY (p), 00000"
  })
  void statement_otherTablesChangeMeanwhile_isNotAffected(String statement, String state) {
    first.run("CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (p int REFERENCES p)");
    first.run("INSERT INTO p VALUES (1); INSERT INTO c VALUES (1)");
    store.interleave(() -> second.run("DROP TABLE IF EXISTS other; CREATE TABLE other ()"));

    assertThat(first.stateOf(statement)).isEqualTo(state);
  }

  @ParameterizedTest
  @CsvSource({"CREATE TABLE other (), 23503", "ALTER TABLE c ADD n int, 40001"})
  void insert_planOlderThanTheSchema_neverSkipsAConstraint(String definition, String state) {
    first.run("CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (p int REFERENCES p)");
    Table planned = Schema.of(store.tables()).table(TableName.parse("c")).orElseThrow();
    second.run(definition);
    RowWriter writer =
        new RowWriter(
            engine.library(),
            engine.context(store, SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {})));

    SqlException error =
        catchThrowableOfType(
            SqlException.class,
            () -> {
              writer.insert(planned, Collections.singletonList(new Object[] {1L}));
              writer.finish();
            });

    assertThat(error.state().code()).isEqualTo(state);
  }

  @Test
  void findConflict_planOlderThanTheSchema_findsTheRow() {
    first.run("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
    Table planned = engine.schemaOf(store.tables()).table(TableName.parse("t")).orElseThrow();
    second.run("CREATE TABLE other ()");
    RowWriter writer =
        new RowWriter(
            engine.library(),
            engine.context(store, SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {})));

    assertThat(
            writer.findConflict(planned, new Object[] {1L}, planned.indexes(), RowLockMode.WRITE))
        .isPresent();
  }

  @Test
  void lookup_timeThatNoRowCanHave_findsTheOthers() {
    first.run(
        "CREATE TABLE t (at timestamp PRIMARY KEY, b timestamp UNIQUE); INSERT INTO t VALUES ('epoch', 'infinity')");

    assertThat(first.run("SELECT b FROM t WHERE b > '294276-01-01'")).containsExactly("infinity");
    assertThat(first.run("SELECT b FROM t WHERE at = '294276-01-01'")).isEmpty();
    assertThat(first.stateOf("INSERT INTO t VALUES ('294276-01-01')")).isEqualTo("22008");
  }

  @Test
  void insert_duplicate_namesTheConstraintAndTheValues() {
    first.run(
        "CREATE TABLE t (\"A\" int, b text, UNIQUE (\"A\", b)); INSERT INTO t VALUES (1, 'x')");

    SqlException error =
        catchThrowableOfType(SqlException.class, () -> first.run("INSERT INTO t TABLE t"));

    assertThat(error).hasMessage("duplicate key value violates unique constraint \"t_A_b_key\"");
    assertThat(error.fields())
        .isEqualTo(
            Map.of(
                Field.DETAIL,
                "Key (\"A\", b)=(1, x) already exists.",
                Field.SCHEMA,
                "public",
                Field.TABLE,
                "t",
                Field.CONSTRAINT,
                "t_A_b_key"));
  }

  @Test
  void insert_valueTooLargeForAnIndex_isRefusedButCanBeLookedUp() {
    first.run(
        "CREATE TABLE t (k text PRIMARY KEY, v text); CREATE INDEX ON t (v); INSERT INTO t VALUES ('k', 'y')");

    assertThat(first.stateOf("INSERT INTO t VALUES ('a', repeat('x', 5000))")).isEqualTo("54000");
    assertThat(first.stateOf("INSERT INTO t VALUES (repeat('x', 5000), 'a')")).isEqualTo("54000");
    assertThat(first.run("SELECT k FROM t WHERE k = repeat('x', 5000)")).isEmpty();
    assertThat(first.run("SELECT k FROM t WHERE v > repeat('x', 5000)")).containsExactly("k");
  }

  @Test
  void nextval_twoNodes_giveDistinctValuesAndBothFollowSetval() {
    TestSession elsewhere = new TestSession(store, TestSession.node(2));
    first.run("CREATE SEQUENCE s");

    assertThat(first.run("SELECT nextval('s')")).containsExactly("1");
    assertThat(elsewhere.run("SELECT nextval('s')")).containsExactly("1001");
    assertThat(second.run("SELECT nextval('s')")).containsExactly("2");
    first.run("SELECT setval('s', 1500)");
    assertThat(elsewhere.run("SELECT nextval('s')")).containsExactly("1501");
    assertThat(first.run("SELECT nextval('s')")).containsExactly("2501");
  }
}
