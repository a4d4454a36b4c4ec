package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import org.junit.jupiter.api.Test;

class MonitoringTest {
  private final TestSession session = new TestSession(new MemoryStore(), TestSession.node(1));

  @Test
  void statistics_afterSomeWork_countIt() {
    session.run("CREATE TABLE t (id int PRIMARY KEY, body text)");
    session.run("INSERT INTO t SELECT g, repeat('a', 968) FROM generate_series(1, 100) g");
    session.run("BEGIN; SELECT 1; ROLLBACK");

    assertThat(
            session.run(
                "SELECT concat_ws(' ', xact_commit, xact_rollback) FROM pg_stat_database WHERE datname = current_database()"))
        .containsExactly("2 1");
    assertThat(session.run("SELECT n_live_tup FROM pg_stat_user_tables WHERE relname = 't'"))
        .containsExactly("100");
    assertThat(session.run("SELECT pg_total_relation_size('t')")).containsExactly("100000");
  }

  @Test
  void explain_asJson_nestsThePlan() {
    session.run("CREATE TABLE t (id int PRIMARY KEY, body text)");

    String json =
        session.run("EXPLAIN (FORMAT JSON) SELECT * FROM t WHERE id = 1 AND body > 'a'").get(0);

    assertThat(session.run("SELECT $$%s$$::json #>> '{0,Plan,Plans,0,Node Type}'".formatted(json)))
        .singleElement()
        .asString()
        .startsWith("Get t");
  }
}
