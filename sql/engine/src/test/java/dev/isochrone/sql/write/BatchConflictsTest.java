package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares upserts in batches with those that a volatile condition makes go row by row. */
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
          "(u) DO UPDATE SET u = t.u + 1 WHERE true");

  private final TestSession session = new TestSession(new MemoryStore(), TestSession.node(1));

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void upsert_ofRandomRows_equalsOneByOne(int seed) {
    Random random = new Random(seed);
    session.run(TABLES.get(seed).replace("%s", "batched"));
    session.run(TABLES.get(seed).replace("%s", "single"));
    for (int turn = 0; turn < 150; turn++) {
      List<String> rows = new ArrayList<>();
      int first = random.nextInt(2_000);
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
        assertThat(outcome("INSERT INTO batched AS" + insert + clause))
            .as(insert + clause)
            .isEqualTo(outcome("INSERT INTO single AS" + insert + clause + " AND random() < 2"));
      }
    }
    assertThat(session.run("TABLE batched ORDER BY id"))
        .isEqualTo(session.run("TABLE single ORDER BY id"));
    assertThat(session.run("SELECT * FROM verify_indexes('batched')")).isEmpty();
  }

  private List<String> outcome(String upsert) {
    try {
      return session.run(upsert + " RETURNING id, u, n");
    } catch (SqlException e) {
      return List.of(e.state().code());
    }
  }
}
