package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts that differ only in their values share a plan, also between sessions. */
class CachedPlansTest {
  private final MemoryStore store = new MemoryStore();
  private final Engine node = TestSession.node(1);
  private final TestSession first = new TestSession(store, node);
  private final TestSession second = new TestSession(store, node);

  CachedPlansTest() {
    first.run(
        """
        CREATE TABLE t (k int PRIMARY KEY, state text, n numeric, span interval day, at timestamptz);
        INSERT INTO t (k, state, n) SELECT g, 's' || g, 4 - g FROM generate_series(1, 3) g\
        """);
  }

  /** Lets the node cache the plan of a text. */
  private void learn(String text) {
    first.run(text);
    first.run(text);
  }

  private long plansOf(String text) {
    long before = node.activity().plans();
    second.run(text);
    return node.activity().plans() - before;
  }

  @Test
  void text_ofAKnownShape_isNotPlannedInAnotherSession() {
    learn("SELECT state FROM t WHERE k = 1 AND lower(state) <> 'x' || 1 /* 1 */");
    first.run("INSERT INTO t (k, n) VALUES (4, -0.5); ");
    first.run("INSERT INTO t (k, n) VALUES (5, -1.5)");

    assertThat(plansOf("SELECT state FROM t WHERE k = 2 AND lower(state) <> 'y' || 2 /* 2 */"))
        .isZero();
    assertThat(plansOf("INSERT INTO t (k, n) VALUES (6, -2.50)")).isZero();
    assertThat(second.run("SELECT n FROM t WHERE k = 6")).containsExactly("-2.50");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT k, n FROM t WHERE k > 0 ORDER BY ?",
        "SELECT k FROM t WHERE k > 0 ORDER BY k LIMIT ?",
        "SELECT 1.255::numeric(5, ?) FROM t WHERE k = 1",
        "SELECT k + ? FROM t WHERE k = 1 GROUP BY k + ?",
        "SELECT (SELECT n FROM t WHERE k = ?) FROM t GROUP BY (SELECT n FROM t WHERE k = ?)",
        "SELECT pg_typeof(x), x FROM (VALUES (-214748364?), (?)) v (x) LIMIT 1",
        "SELECT k FROM t WHERE '0?' BETWEEN k AND state ORDER BY k",
        "UPDATE t SET span = '?' WHERE k = 1 RETURNING span"
      })
  void literals_thatAreMoreThanValues_keepTheirMeaning(String shape) {
    learn(shape.replace('?', '1'));
    first.run("SET plan_cache_mode = force_custom_plan");

    assertThat(second.run(shape.replace('?', '2'))).isEqualTo(first.run(shape.replace('?', '2')));
  }

  @Test
  void numbers_atTheLimitsOfTheirTypes_keepThoseTypes() {
    String typeOf = "SELECT pg_typeof(x) FROM (VALUES (%s)) v (x)";
    learn(typeOf.formatted("-3000000000"));
    learn(typeOf.formatted("-1"));

    assertThat(second.run(typeOf.formatted("-2147483648"))).containsExactly("integer");
    assertThat(second.run(typeOf.formatted("-2147483649"))).containsExactly("bigint");
  }

  @Test
  void value_ofAnotherType_failsAtItsPosition() {
    learn("SELECT FROM t WHERE k = '1'");

    assertThatThrownBy(() -> second.run("SELECT FROM t WHERE k = 'one'"))
        .isInstanceOfSatisfying(SqlException.class, e -> assertThat(e.position()).isPresent())
        .hasMessageContaining("invalid input syntax");
  }

  @Test
  void plans_ofOtherRolesPathsAndTemporaryTables_areNotShared() {
    first.run(
        """
        CREATE ROLE ann; CREATE ROLE bob; GRANT SELECT ON t TO ann;
        ALTER TABLE t ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own ON t USING (state = current_setting('app.state'));
        CREATE SCHEMA other; CREATE TABLE other.t AS SELECT 7 AS k\
        """);
    String all = "SELECT sum(k) FROM t WHERE k > 0";
    learn(all);
    first.run("SET ROLE ann; SET app.state = 's1'");
    learn(all);

    assertThat(second.run(all)).containsExactly("6");
    second.run("SET ROLE ann; SET app.state = 's2'");
    assertThat(plansOf(all)).isZero();
    assertThat(second.run(all)).containsExactly("2");
    second.run("SET ROLE bob");
    assertThat(second.stateOf(all)).isEqualTo("42501");
    second.run("RESET ROLE; SET search_path = other");
    assertThat(second.run(all)).containsExactly("7");
    second.run("RESET search_path; CREATE TEMP TABLE t AS SELECT 8 AS k");
    assertThat(second.run(all)).containsExactly("8");
    second.run("DROP TABLE t; REVOKE SELECT ON t FROM ann");
    assertThat(first.stateOf(all)).isEqualTo("42501");
  }

  @Test
  void value_thatAPartialIndexNames_hasAPlanOfItsOwn() {
    first.run("CREATE INDEX ON t (n) WHERE state = 's1'");
    String find = "SELECT k FROM t WHERE state = '%s' AND n = %s";
    learn(find.formatted("s1", 3));

    assertThat(plansOf(find.formatted("s1", 2))).isZero();
    assertThat(plansOf(find.formatted("s2", 2))).isPositive();
    assertThat(plansOf(find.formatted("s2", 1))).isZero();
    assertThat(second.run(find.formatted("s2", 2))).containsExactly("2");
  }

  @Test
  void rareValue_inAJoin_doesNotGetThePlanOfACommonOne() {
    first.run(
        """
        CREATE TABLE jobs AS SELECT g AS id, CASE WHEN g > 5 THEN 'done' ELSE 'new' || g END AS state
          FROM generate_series(1, 1500) g;
        CREATE TABLE runs (job int PRIMARY KEY); INSERT INTO runs SELECT generate_series(1, 1500)\
        """);
    String join = "SELECT count(*) FROM jobs JOIN runs ON job = id WHERE state = '%s'";
    learn(join.formatted("done"));

    assertThat(plansOf(join.formatted("new1"))).isPositive();
    assertThat(plansOf(join.formatted("new2"))).isZero();
    assertThat(plansOf(join.formatted("done"))).isZero();
  }

  /** A plan that kept its session would run with that session's rights and settings. */
  @Test
  void plans_ofAllKinds_keepNoSession() {
    first.run(
        """
        CREATE DOMAIN positive AS int CHECK (VALUE > 0);
        CREATE TABLE u (id serial PRIMARY KEY, p positive DEFAULT 1, k int REFERENCES t);
        CREATE FUNCTION twice(x int) RETURNS int LANGUAGE sql AS 'SELECT 2 * x';
        CREATE VIEW v AS SELECT k, twice(k) FROM t\
        """);
    WeakReference<TestSession> session =
        runTwice(
            "INSERT INTO u (p, k) VALUES (2, 1) ON CONFLICT (id) DO UPDATE SET p = 3 RETURNING *",
            "WITH gone AS (DELETE FROM u WHERE id = 1 RETURNING k) UPDATE t SET n = 1 FROM gone",
            "SELECT rank() OVER (ORDER BY n), (SELECT max(p) FROM u) FROM t JOIN v USING (k) LIMIT 1",
            "SELECT relname FROM pg_class WHERE oid = 't'::regclass",
            "SELECT * FROM t WHERE k IN (1, 2) ORDER BY k LIMIT 1 FOR UPDATE");

    System.gc();

    assertThat(session.get()).isNull();
    assertThat(plansOf("SELECT * FROM t WHERE k IN (2, 3) ORDER BY k LIMIT 1 FOR UPDATE")).isZero();
  }

  private WeakReference<TestSession> runTwice(String... texts) {
    TestSession session = new TestSession(store, node);
    for (String text : texts) {
      List.of(text, text).forEach(session::run);
    }
    session.close();
    return new WeakReference<>(session);
  }
}
