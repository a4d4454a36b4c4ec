package dev.isochrone.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the rows that joins handle: under a timeout, a statement reads the clock for each of them.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinWorkTest {
  private static final int ROWS = 1_000;

  private final MemoryStore store = new MemoryStore();
  private TestSession session;
  private long work;

  @BeforeAll
  void fill(@TempDir Path dir) {
    session =
        new TestSession(
            store, new Engine(() -> 0, () -> work++, new Random(1)::nextLong, new SpillSpace(dir)));
    session.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, k int, tenant int, at int);
        CREATE INDEX ON t (tenant);
        CREATE INDEX ON t (at);
        INSERT INTO t SELECT g, g, g %% 2, g FROM generate_series(1, %s) g;
        CREATE FUNCTION all_rows() RETURNS SETOF t LANGUAGE sql AS 'TABLE t';
        SET statement_timeout = '1h';
        SET isochrone.push_down = off\
        """
            .formatted(ROWS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
1000 | t a LEFT JOIN t b ON b.id = a.k JOIN t c ON c.id = coalesce(b.k, a.k)
1000 | t c LEFT JOIN (t a LEFT JOIN t b ON b.id = a.k) ON c.k = coalesce(b.k, a.k)
500 | t c, t a, t b WHERE a.k = b.k AND c.k = a.k + b.k
500 | t a, t b, t c WHERE a.tenant = 0 AND b.tenant = 0 AND a.k <= b.k AND c.k = a.k AND c.k = b.k
1000 | t a, t b, t c WHERE a.id IN (SELECT k FROM t) AND b.id IN (SELECT k FROM t) AND c.k = a.k AND c.k = b.k
1000 | generate_series(1, 1000) a, generate_series(1, 1000) b, t WHERE t.k = a AND t.id = b
1000 | (WITH w AS (TABLE t) SELECT FROM w a, w b, t WHERE t.k = a.k AND t.id = b.k) q
1000 | t a JOIN t b ON b.tenant = a.tenant AND b.k = a.k
1999 | t a JOIN t b ON b.k = a.k OR b.at = a.at + 1
1000 | t a JOIN t b ON b.id = a.k OR b.k = a.id
1001 | t a LEFT JOIN t b ON nullif(b.k, 7) = a.k OR (b.at = a.at - 1 AND b.k = 8) OR b.id = -1
500 | t a WHERE EXISTS (SELECT FROM t b WHERE b.k = 2 * a.k OR b.at = 4 * a.at)
1000 | t a JOIN t b ON b.k = a.k OR b.k = -a.k OR b.at = -a.k OR b.id = -a.k OR b.k = -a.at OR b.at = -a.at OR b.id = -a.at OR b.k = -a.id OR b.at = a.id
1000 | t a JOIN t b ON (a.tenant = 1 AND b.k = a.k / a.tenant) OR (a.tenant = 0 AND b.at = a.at / (1 - a.tenant))
1000 | t a JOIN t b ON (b.tenant = 1 AND b.k / b.tenant = a.k) OR (b.tenant = 0 AND b.at = a.at + 0)
1000 | t a JOIN t b ON (b.tenant = a.tenant AND b.k = a.k + 0) OR b.at = -a.at
1999 | t a LEFT JOIN t b ON a.k = 7 OR b.k = a.k / sign(abs(a.k - 7))::int
1000 | t a, t b, t c WHERE a.k <= b.k AND (c.k = a.k OR c.at = -a.k) AND (b.k = c.k OR b.at = -c.k)
1999 | t a LEFT JOIN generate_series(1, 1000) b ON b = a.k OR b = a.at + 1
1999 | t a LEFT JOIN all_rows() b ON b.k = a.k OR b.at = a.at + 1
1999 | t a LEFT JOIN (SELECT k, max(at) AS at FROM t GROUP BY k) b ON b.k = a.k OR b.at = a.at + 1
1999 | (WITH w AS (TABLE t) SELECT FROM w a JOIN w b ON b.k = a.k OR b.at = a.at + 1) q
1000 | (WITH w AS (TABLE t) SELECT FROM w a, w b, w c WHERE a.k <= b.k AND (c.k = a.k OR c.at = -a.k) AND (b.k = c.k OR b.at = -c.k)) q
1998 | t a JOIN t b ON b.tenant = a.tenant AND (b.k = a.k OR b.k = a.at + 2)
1998 | t a JOIN t b ON b.k % 2 = a.tenant AND (b.k = a.k OR b.k = a.at + 2)
1999 | t a JOIN t b ON b.k = a.k OR b.k IN (SELECT min(k) FROM t)
1999 | t a JOIN t b ON b.k IN (a.k, a.k + 1) OR b.at IS NOT DISTINCT FROM -a.at
1000 | t a LEFT JOIN t b ON b.tenant = a.tenant AND b.k = a.k AND (b.k = a.at OR 0 / (b.k - 500) = a.at)
499 | t WHERE (tenant, nullif(k, 7)) NOT IN (SELECT tenant, k FROM t WHERE k > 500)
1000 | t a, t b, t c WHERE a.tenant = b.tenant AND a.k + 1 = c.k + 1 AND b.k + 2 = c.at + 2
1000 | t a, t b, t c WHERE a.tenant = b.tenant AND a.k = c.k AND b.k = c.k
1000 | t a, t b, t c WHERE a.tenant = b.tenant AND a.k = c.k AND b.k = c.at AND a.k + a.k = a.id * (SELECT 2) AND b.k + b.k = b.id * (SELECT 2)
500 | t a, t b, t c WHERE a.tenant = 0 AND b.tenant = a.tenant AND a.at = c.at AND b.k = c.at
500 | t a JOIN t b ON b.tenant = a.id % 2 AND b.k = a.k AND b.k + a.k > 1000
1000 | t a LEFT JOIN t b ON b.at >= a.at AND b.k = a.k
          1000 | t a LEFT JOIN t b ON b.at BETWEEN a.at - 500 AND a.at + 500 AND b.k = a.k
          500 | t a WHERE EXISTS (SELECT FROM t b WHERE b.at BETWEEN a.at - 900 AND a.at + 500 AND b.k = 2 * a.k)
          2494 | t a LEFT JOIN t b ON b.at BETWEEN a.at AND a.at + CASE WHEN a.id IN (1, 2, 3) THEN 997 ELSE 0 END AND b.k % 2 = a.k % 2
          1000 | t a, t b, t c WHERE a.tenant = b.tenant AND a.id = c.k AND b.id = c.k AND a.k + a.k = a.id * (SELECT 2) AND b.k + b.k = b.id * (SELECT 2)
          500 | t a, t b, t c WHERE a.tenant = 0 AND b.tenant = a.tenant AND a.id = c.k AND b.id = c.k AND b.k > 0
990 | t a WHERE EXISTS (SELECT FROM t b WHERE b.tenant = a.tenant AND b.k = a.k AND b.k > 10)
3 | t a WHERE NOT EXISTS (SELECT FROM t b WHERE b.tenant = a.tenant AND b.k = nullif(a.k, 900) + 2)
1000 | t a WHERE k IN (SELECT k FROM t b WHERE b.tenant = a.tenant)
500 | t a WHERE EXISTS (SELECT FROM t b JOIN t c ON c.k = b.k WHERE b.k + c.k = a.k)
1000 | t a WHERE EXISTS (SELECT FROM t b JOIN t c ON c.id = b.k WHERE b.tenant = a.tenant AND c.k = a.k)
1000 | t a JOIN t b ON nullif(b.k, 900) IS NOT DISTINCT FROM nullif(a.k, 900)
1000 | t a JOIN t b ON (b.tenant, b.k * 1.0) IS NOT DISTINCT FROM (a.tenant, a.k)
1999 | t b JOIN t a ON b.k = ANY (ARRAY[a.k, a.k, NULL, a.k + 1])
1000 | t a JOIN t b ON b.tenant = a.tenant AND b.k IN (a.k, a.k + 1)
1000 | t a, LATERAL (SELECT DISTINCT k FROM t WHERE tenant = a.tenant) b WHERE b.k = a.k
""")
  void join_withAnEquality_isLinearWhateverTheSampleSays(String count, String from) {
    String query = "SELECT count(*) FROM " + from;
    for (double error : List.of(0.001, 1.0, 1_000.0)) {
      store.inflate(error);
      session.run("ANALYZE t");
      String plan = String.join("\n", session.run("EXPLAIN " + query));
      long before = work;

      assertThat(session.run(query)).containsExactly(count);
      assertThat(work - before)
          .as("estimates times %s:%n%s", error, plan)
          .isBetween(1L * ROWS, 64L * ROWS);
    }
  }

  @Test
  void join_keyThatFailsOnlyForRejectedRows_succeeds() {
    assertThat(
            session.run(
                """
                SELECT count(b.id) FROM generate_series(1, 9) a
                  LEFT JOIN t b ON b.tenant = a % 2 AND b.k = a AND 0 / (b.k - 500) = a - a\
                """))
        .containsExactly("9");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
"""
3 | (a.kind = 'id' AND b.k = a.target::int) OR b.at = length(a.kind)
2 | (b.tenant = a.n AND 7 / b.tenant = a.n) OR b.k = a.n
2 | (b.k = a.n AND b.at = length(a.kind) - 1 AND b.id = a.target::int - 6) OR b.at = -a.n
2 | b.k = a.n OR (b.at = a.n AND 1 / (b.k - a.n) > 0)
2 | a.kind = 'id' AND ((b.k = a.n AND b.at < a.target::int) OR b.at = a.n)
""")
  void join_byAnOr_keepsTheGuardsOfWhatCanFail(String count, String condition) {
    assertThat(
            session.run(
                "SELECT count(*) FROM (VALUES ('id', '7', 1), ('name', 'x', 1)) a (kind, target, n) LEFT JOIN t b ON "
                    + condition))
        .containsExactly(count);
  }

  @Test
  void join_byAnOrThatFailsAsWritten_fails() {
    assertThat(
            session.stateOf(
                "SELECT count(*) FROM t a LEFT JOIN t b ON (b.tenant = a.tenant AND b.k = 1 / (a.k - 9)) OR b.at = a.at"))
        .isEqualTo("22012");
  }

  @Test
  void join_byAnOrUnderAPolicy_isLinearAndTestsNoHiddenRow() {
    session.run(
        """
        BEGIN; CREATE ROLE ann; GRANT SELECT ON t TO ann; ALTER TABLE t ENABLE ROW LEVEL SECURITY;
        CREATE POLICY shown ON t USING (id + 0 <> 500); COMMIT; SET ROLE ann\
        """);
    long before = work;
    try {
      assertThat(
              session.run(
                  """
                  SELECT count(b.id) FROM generate_series(1, 1000) a LEFT JOIN t b
                    ON (b.id = a AND 0 / (b.k - 500) = 0) OR b.k + 0 / (b.k - 500) = a + 1\
                  """))
          .containsExactly("1997");
      assertThat(work - before).isLessThan(64L * ROWS);
    } finally {
      session.run("RESET ROLE");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT sum(c.k) FROM %s", "SELECT c.k FROM %s ORDER BY 1"})
  void joins_thatAreReadToTheirEnd_readEachTableOnce(String query) {
    store.inflate(200);
    session.run(
        "CREATE TABLE IF NOT EXISTS facts AS SELECT g % 1000 + 1 AS k FROM generate_series(1, 3000) g");
    session.run("ANALYZE; SET isochrone.push_down = on");
    long before = store.rowsRead();
    try {
      session.run(
          query.replace("%s", "facts f LEFT JOIN t b ON b.id = f.k LEFT JOIN t c ON c.id = b.k"));
      assertThat(store.rowsRead() - before).isEqualTo(5 * ROWS);
    } finally {
      session.run("SET isochrone.push_down = off");
    }
  }

  @Test
  void join_groupsThatTogetherExceedTheMemory_spillsThem() {
    long before = work;

    assertThat(
            session.run(
                """
                SELECT count(*), sum(length(pad)) FROM (SELECT g % 400 AS tenant, g / 400 AS k FROM generate_series(0, 7999) g OFFSET 0) a,
                  LATERAL (SELECT id - 1 AS n, repeat('x', 2000 + 0 * a.tenant) AS pad FROM t WHERE id + 0 <= 50 OFFSET 0) b WHERE n = k\
                """))
        .containsExactly("8000|16000000");
    assertThat(work - before).isLessThan(8_000 * 50 / 2);
  }
}
