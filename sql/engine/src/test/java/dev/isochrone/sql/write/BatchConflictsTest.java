package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares upserts in batches with those that a function which reads a table makes go row by row.
 */
@Tag("ci")
class BatchConflictsTest {
  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE %s (id int PRIMARY KEY, u int UNIQUE, n int)",
          "CREATE TABLE %s (id int UNIQUE, u int UNIQUE, n int)",
          "CREATE TABLE %s (id int PRIMARY KEY, u int UNIQUE, n int) WITH (locality = 'global')",
          "CREATE TABLE %s (id int PRIMARY KEY, u int UNIQUE, n int) WITH (locality = 'by-row')");

  private static final List<String> CLAUSES =
      List.of(
          "(id) DO UPDATE SET n = t.n + 1 WHERE true",
          "(u) DO UPDATE SET n = t.n + 1 WHERE t.n % 2 = 0",
          "(id) DO UPDATE SET u = excluded.u WHERE true",
          "(id) DO UPDATE SET id = t.id + 1 WHERE true",
          "(u) DO UPDATE SET u = t.u + 1 WHERE true",
          "(id) DO UPDATE SET u = t.u - 1 WHERE true",
          "(id) DO UPDATE SET u = t.u + 2 WHERE true",
          "(id) DO UPDATE SET u = -t.u WHERE true",
          "(u) DO UPDATE SET id = t.id - 1 WHERE true",
          "(u) DO UPDATE SET id = -t.id, u = -t.u WHERE true",
          "(id) DO UPDATE SET u = t.u / -4 WHERE true");

  private final TestSession session = new TestSession(new MemoryStore(), TestSession.node(1));

  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "2, false", "3, false", "0, true", "1, true", "3, true"})
  void upsert_ofRandomRows_equalsOneByOne(int seed, boolean isClosed) {
    Random random = new Random(seed);
    session.run(TABLES.get(seed).replace("%s", "batched"));
    session.run(TABLES.get(seed).replace("%s", "single"));
    session.run(
        """
        CREATE TABLE other (id int);
        CREATE FUNCTION reads() RETURNS bool LANGUAGE sql AS 'SELECT count(*) = 0 FROM other'\
        """);
    if (isClosed) {
      session.run("BEGIN; CREATE INDEX ON batched (n)");
    }
    for (int turn = 0; turn < 400; turn++) {
      List<String> rows = new ArrayList<>();
      int first = random.nextInt(6_000);
      for (int i = 0; i < 12; i++) {
        int id = first + i + (random.nextInt(30) == 0 ? 1 : 0);
        rows.add("(%s, %s, 0)".formatted(id, id + (random.nextInt(30) == 0 ? 1 : 0)));
      }
      // Some of the rows exist already.
      for (String row : rows) {
        if (random.nextInt(4) == 0) {
          session.run(
              "INSERT INTO batched VALUES %1$s ON CONFLICT DO NOTHING; INSERT INTO single VALUES %1$s ON CONFLICT DO NOTHING"
                  .formatted(row));
        }
      }
      String insert = " t VALUES " + String.join(", ", rows) + " ON CONFLICT ";
      String clause = CLAUSES.get(turn % CLAUSES.size());
      if (turn % 6 == 0) {
        session.run("INSERT INTO batched AS" + insert + "DO NOTHING");
        rows.forEach(
            row -> session.run("INSERT INTO single VALUES " + row + " ON CONFLICT DO NOTHING"));
      } else {
        assertThat(outcome("INSERT INTO batched AS" + insert + clause, isClosed))
            .as(insert + clause)
            .isEqualTo(
                outcome("INSERT INTO single AS" + insert + clause + " AND reads()", isClosed));
      }
    }
    session.run("COMMIT");
    assertThat(session.run("TABLE batched ORDER BY id"))
        .isEqualTo(session.run("TABLE single ORDER BY id"));
    assertThat(session.run("SELECT * FROM verify_indexes('batched')")).isEmpty();
  }

  @Test
  void upsert_valueThatAnEarlierRowGivesUp_isFree_butNotOneThatALaterRowGivesUp() {
    session.run(TABLES.get(0).replace("%s", "t"));
    session.run("INSERT INTO t SELECT g, g FROM generate_series(1, 20) g");
    String upsert =
        "INSERT INTO t SELECT g, %s FROM generate_series(1, %s) g ON CONFLICT (id) DO UPDATE SET u = excluded.u";

    assertThat(session.stateOf(upsert.formatted("g + 1", 20))).isEqualTo("23505");
    assertThat(session.stateOf(upsert.formatted("g - 1", 20))).isEqualTo("00000");
    assertThat(session.stateOf(upsert.formatted("CASE WHEN g <= 20 THEN -g ELSE g - 21 END", 40)))
        .isEqualTo("00000");
  }

  @Test
  void upsert_withAFunctionThatReadsTheTable_showsItTheEarlierRows() {
    session.run(TABLES.get(0).replace("%s", "t"));
    session.run(
        """
        INSERT INTO t SELECT g, g FROM generate_series(1, 20) g;
        CREATE FUNCTION done() RETURNS int LANGUAGE sql AS 'SELECT count(n)::int FROM t';
        INSERT INTO t SELECT generate_series(1, 20) ON CONFLICT (id) DO UPDATE SET n = done()\
        """);

    assertThat(session.run("SELECT count(*) FROM t WHERE n = id - 1")).containsExactly("20");
  }

  private List<String> outcome(String upsert, boolean isInBlock) {
    session.run(isInBlock ? "SAVEPOINT s" : "SELECT");
    try {
      return session.run(upsert + " RETURNING id, u, n");
    } catch (SqlException e) {
      session.run(isInBlock ? "ROLLBACK TO s" : "SELECT");
      return List.of(e.state().code());
    }
  }
}
