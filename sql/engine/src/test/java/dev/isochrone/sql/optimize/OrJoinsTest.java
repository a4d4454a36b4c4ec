package dev.isochrone.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares joins by OR with loops over all pairs, which a CASE around the condition forces. */
@Tag("ci")
class OrJoinsTest {
  private static final List<String> SIDES =
      List.of(
          "t",
          "t",
          "w",
          "(SELECT id, min(k) AS k, min(n) AS n, min(s) AS s FROM t GROUP BY id)",
          "(TABLE t UNION ALL SELECT * FROM t WHERE k = 3)",
          "all_rows()");

  private static final List<String> CONDITIONS =
      """
      b.id = a.k
      b.k = a.id
      b.k = a.k + 1
      b.n = a.n
      b.s = a.s
      b.k IN (a.k, a.id)
      b.k IS NOT DISTINCT FROM a.k
      b.k = 7
      a.k IS NULL
      b.k = a.n AND b.id > a.id
      a.n = 0 AND b.id = a.s::int
      b.n = 0 AND b.s::int = a.id
      b.n = a.n AND b.n = 0 AND b.id = a.s::int
      b.n = a.n AND b.n = 0 AND b.k = parse(a.s)
      b.n = a.n AND a.n = 0 AND parse(b.s) = a.k
      b.id IN (SELECT k FROM t WHERE n = 1)
      b.k = a.k AND EXISTS (SELECT FROM t c WHERE c.id = b.k AND c.n = a.n)\
      """
          .lines()
          .toList();

  private static final List<String> QUERIES =
      List.of(
          "SELECT a.id, b.id FROM t a LEFT JOIN %s b ON %s",
          "SELECT a.id, b.id FROM t a JOIN %s b ON %s",
          "SELECT a.id, 0 FROM t a WHERE NOT EXISTS (SELECT FROM %s b WHERE %s)",
          "SELECT a.id, (SELECT sum(b.id) FROM %s b WHERE %s) FROM t a");

  private final TestSession session = new TestSession(new MemoryStore(), TestSession.node(1));

  OrJoinsTest() {
    session.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, k int, n int, s text);
        INSERT INTO t SELECT g, nullif(g * 7 % 40, 5), g % 2, CASE WHEN g % 2 = 0 THEN (g / 3)::text ELSE 'x' || g % 9 END
          FROM generate_series(1, 60) g;
        CREATE FUNCTION all_rows() RETURNS SETOF t LANGUAGE sql AS 'TABLE t';
        CREATE FUNCTION parse(s text) RETURNS int IMMUTABLE LANGUAGE plpgsql
          AS 'BEGIN IF s > ''x'' THEN RAISE ''no number''; END IF; RETURN s; END'\
        """);
  }

  @ForSeeds(10)
  void join_byRandomBranches_equalsALoop(long seed) {
    Random random = new Random(seed);
    for (int turn = 0; turn < 150; turn++) {
      if (turn == 75) {
        session.run("CREATE INDEX ON t (k); CREATE INDEX ON t (n)");
      }
      session.run("SET work_mem = '%s'".formatted(random.nextBoolean() ? "64kB" : "32MB"));
      String query =
          "WITH w AS (TABLE t) (%s) UNION ALL SELECT count(*), 0 FROM w ORDER BY 1, 2"
              .formatted(pick(QUERIES, random));
      String side = pick(SIDES, random);
      String condition =
          Stream.generate(() -> pick(CONDITIONS, random))
              .limit(2 + random.nextInt(2))
              .collect(
                  Collectors.joining(
                      " OR ", random.nextInt(3) == 0 ? "b.n = a.n AND (" : "(", ")"));
      assertThat(answer(query.formatted(side, condition)))
          .as(query.formatted(side, condition))
          .isEqualTo(answer(query.formatted(side, "CASE WHEN " + condition + " THEN true END")));
    }
  }

  @ForSeeds(10)
  void notIn_ofRowsWithNulls_equalsALoop(long seed) {
    Random random = new Random(seed);
    List<String> values = List.of("id", "k", "n", "nullif(n, 1)", "nullif(id, 8)", "id / 2");
    for (int turn = 0; turn < 50; turn++) {
      String condition =
          "(%s, %s) NOT IN (SELECT %s, %s FROM t WHERE id > %s)"
              .formatted(
                  pick(values, random),
                  pick(values, random),
                  pick(values, random),
                  pick(values, random),
                  random.nextInt(70));
      String query = "SELECT id FROM t WHERE %s ORDER BY 1";
      assertThat(session.run(query.formatted(condition)))
          .as(condition)
          .isEqualTo(session.run(query.formatted("CASE WHEN " + condition + " THEN true END")));
    }
  }

  @Test
  void join_byAListAtThePartitions_resumesARowWithoutLosingPartners() {
    String query =
        "SELECT a.id, b.id FROM t a LEFT JOIN all_rows() b ON b.n = a.n AND %s ORDER BY 1, 2";
    String list = "b.id IN (60 - a.id, a.id, 62 - a.id, a.id + 2)";

    assertThat(answer(query.formatted(list)))
        .isEqualTo(answer(query.formatted("CASE WHEN " + list + " THEN true END")));
  }

  private String answer(String query) {
    try {
      return session.run(query).toString();
    } catch (SqlException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static String pick(List<String> some, Random random) {
    return some.get(random.nextInt(some.size()));
  }
}
