package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.pgwire.SqlServer;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class InvertedIndexTest {
  private final MemoryStore store = new MemoryStore();
  private final TestSession session = new TestSession(store, TestSession.node(1));

  @ForSeeds(6)
  void search_amongWrites_answersAsWithoutIndexes(long seed) {
    String locality = List.of("", "by-row", "global").get(Math.floorMod(seed, 3));
    Searches searches = new Searches(new Choices(seed), session::run);
    searches.create(locality.isEmpty() ? "" : "WITH (locality = '" + locality + "')", 400);
    if (locality.equals("by-row")) {
      session.run("UPDATE indexed SET sql_home = 'us-east' WHERE id % 2 = 0");
    }
    searches.compareSome(100);
    assertThat(session.run("SELECT verify_indexes('indexed')")).isEmpty();
  }

  @Test
  void search_forFewRows_readsFew() {
    session.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, owner int, tags varchar(9)[], j jsonb, body varchar);
        CREATE INDEX ON t (owner);
        CREATE INDEX ON t USING gin (tags, j, to_tsvector('english', coalesce(body, '')));
        CREATE EXTENSION pg_trgm; CREATE INDEX ON t USING gin (body gin_trgm_ops);
        INSERT INTO t SELECT g, 1, ARRAY['all', 't' || g, 'p' || g / 100], jsonb_build_object('k' || g, g), 'cats w' || g
          FROM generate_series(1, 3000) g\
        """);
    String matches = "to_tsvector('english'::regconfig, coalesce(body, '')) @@ ";
    for (String rest :
        List.of(
            "WHERE tags @> ARRAY['all', 't7']::varchar(9)[]",
            "WHERE tags @> '{all,p29}'",
            "WHERE body ILIKE '%W299_'",
            "WHERE 'w2999' <% body",
            "WHERE similarity(body, 'w2999') > 0.5",
            "WHERE owner = 1 AND tags && '{t7,t8}'",
            "WHERE j ? 'k7' OR j @> '{\"k8\": 8}'",
            "WHERE j ? 'k2999' ORDER BY id LIMIT 1",
            "WHERE " + matches + "'cat & w299:*'",
            ", to_tsquery('w7') q WHERE " + matches + "q")) {
      long before = store.rowsRead();
      assertThat(session.run("SELECT id FROM t " + rest)).as(rest).isNotEmpty();
      assertThat(store.rowsRead() - before).as(rest).isLessThan(1_500);
    }
  }

  @Test
  void index_whereItCannotBeKept_isRefused() {
    session.run("CREATE TABLE t (id int PRIMARY KEY, a int[]); CREATE INDEX ON t USING gin (a)");
    assertThat(
            session.stateOf(
                "INSERT INTO t SELECT 1, array_agg(g) FROM generate_series(0, 100000) g"))
        .isEqualTo("54000");
    assertThat(session.stateOf("ALTER TABLE t SET (policy = 'lww')")).isEqualTo("0A000");
    store.setFormatLevel(4);
    assertThat(
            List.of(
                "CREATE EXTENSION pg_trgm",
                "ALTER TABLE t ADD EXCLUDE (id WITH =)",
                "SELECT normalize('a')"))
        .allSatisfy(each -> assertThat(session.stateOf(each)).isEqualTo("0A000"));
    store.setFormatLevel(3);
    assertThat(session.stateOf("CREATE INDEX ON t USING gin (a)")).isEqualTo("0A000");
    assertThat(session.stateOf("CREATE INDEX ON t (a)")).isEqualTo("0A000");
  }

  /** A test's own thread has 1 MiB, which is too little after some choices of the JIT compiler. */
  @Test
  void tsquery_atAndBeyondItsLimit_fitsTheStackOfASession() throws Exception {
    FutureTask<?> task = new FutureTask<>(this::castDeepQueries, null);
    new Thread(null, task, "session", SqlServer.STACK_BYTES).start();
    task.get();
  }

  private void castDeepQueries() {
    assertThat(
            session.run("SELECT ''::tsvector @@ (repeat('!', 999) || 'a')::tsquery::text::tsquery"))
        .containsExactly("t");
    for (String piece : List.of("!", "(", "a&")) {
      assertThat(session.stateOf("SELECT (repeat('" + piece + "', 99999) || 'a')::tsquery"))
          .isEqualTo("54000");
    }
  }
}
