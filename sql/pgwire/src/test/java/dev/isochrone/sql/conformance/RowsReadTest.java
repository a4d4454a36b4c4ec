package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How many rows a query reads by order and by ranges, and when it returns to a scan. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RowsReadTest {
  private static final int ROWS = 1_500;

  private final MemoryStore store = new MemoryStore();
  private final TestSession session = new TestSession(store, TestSession.node(1));

  @BeforeAll
  void createTables() {
    session.run(
        """
        CREATE TABLE account (id int PRIMARY KEY, name text);
        CREATE TABLE event (id bigserial PRIMARY KEY, account int, at int, mail varchar(20), is_open bool, score int, note text);
        CREATE TABLE pair (a text, b uuid, PRIMARY KEY (a, b));
        CREATE INDEX ON event (at);
        CREATE INDEX ON event (account, at);
        CREATE UNIQUE INDEX ON event (mail);
        CREATE INDEX ON event (upper(mail));
        CREATE INDEX ON event (is_open);
        CREATE INDEX ON event (score DESC) INCLUDE (note);
        CREATE INDEX ON event (note) WHERE score < 0;
        INSERT INTO account SELECT g, 'a' || g FROM generate_series(0, 2) g;
        INSERT INTO event SELECT g, g % 3, nullif(g / 4, 9), CASE WHEN g > 3 THEN 'u' || g + 10000 END, g % 400 = 0, g / 2 - 3, 'n' || g FROM generate_series(1, ROWS) g;
        INSERT INTO pair SELECT 'k' || g % 2, md5(g::text)::uuid FROM generate_series(1, ROWS) g;
        CREATE TABLE visit (region text, id int, at timestamp(3), day date, PRIMARY KEY (region, id)) WITH (home_column = 'region', partition_key = 'region, id');
        CREATE INDEX ON visit (region, at);
        CREATE INDEX ON visit (day);
        CREATE INDEX ON visit (at) WHERE NOT (id % 500 > 0 AND day IS NOT NULL);
        INSERT INTO visit SELECT 'eu-west', g, timestamp '2024-03-25' + g * interval '20 min', date '2024-01-01' + g FROM generate_series(1, ROWS) g;
        CREATE TABLE line (doc int, n int, at int, PRIMARY KEY (doc, n));
        CREATE INDEX ON line (doc, at);
        INSERT INTO line SELECT g / 10, g, g FROM generate_series(1, 200) g;
        SET TIME ZONE 'Europe/Berlin';
        PREPARE page(int, int, int, int, int) AS SELECT id FROM event WHERE account > $1 OR (account = $2 AND at > $3) ORDER BY account, at, id LIMIT $4 OFFSET $5;
        PREPARE search(varchar) AS SELECT count(*) FROM event WHERE mail LIKE $1;
        """
            .replace("ROWS", Integer.toString(ROWS)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM event ORDER BY id DESC LIMIT 3 OFFSET 2",
        "SELECT id FROM event WHERE id > 7 AND id <= 10 ORDER BY note",
        "SELECT id FROM event WHERE id BETWEEN 2 AND 3 OR id BETWEEN 1400 AND 1401 ORDER BY note",
        "SELECT id FROM event WHERE id > 9223372036854775807",
        "SELECT id FROM event WHERE 1 = 1 AND id % 5 = 0 ORDER BY id LIMIT 3",
        "SELECT k FROM (SELECT id AS k, note FROM event) q ORDER BY k LIMIT 2",
        "SELECT id FROM (SELECT * FROM event ORDER BY id DESC) q LIMIT 2",
        "SELECT id FROM event ORDER BY at DESC, id DESC LIMIT 6",
        "SELECT id FROM event ORDER BY at DESC NULLS LAST, note LIMIT 3",
        "SELECT id FROM event ORDER BY at NULLS FIRST, id LIMIT 6",
        "SELECT id FROM event ORDER BY score DESC, id DESC LIMIT 4",
        "SELECT id FROM event WHERE account = 1 ORDER BY at DESC, id LIMIT 3",
        "SELECT id FROM event WHERE account = 1 ORDER BY id DESC LIMIT 3",
        "SELECT id FROM event WHERE account IN (1, 2) AND at > 20 ORDER BY at, id LIMIT 4",
        "SELECT id FROM event WHERE at = 1 ORDER BY mail DESC LIMIT 2",
        "SELECT id FROM event WHERE (account, at) > (1, 7) ORDER BY account, at, id LIMIT 3",
        "SELECT id FROM event WHERE account < 1 OR (account = 1 AND at < 1) ORDER BY account DESC, at DESC, id LIMIT 3",
        "SELECT id FROM event WHERE (at, id) < (20, 82) ORDER BY at DESC, id DESC LIMIT 3",
        "SELECT id FROM event WHERE NOT is_open ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED",
        "SELECT e.id, name FROM account a JOIN event e ON a.id = e.account ORDER BY e.id DESC LIMIT 3",
        "SELECT e.id, name FROM event e LEFT JOIN account a ON a.id = e.account ORDER BY at, e.id LIMIT 3",
        "SELECT (SELECT max(at) FROM event WHERE account = a.id) FROM account a ORDER BY name",
        "SELECT (SELECT id FROM event WHERE id > a.id ORDER BY id LIMIT 1) FROM account a ORDER BY name",
        "SELECT min(id), max(id), min(at), max(at), max(mail), min(score) FROM event",
        "SELECT min(at), max(at) FROM event WHERE account = 7",
        "SELECT count(*) FROM event WHERE mail LIKE 'u1012%'",
        "SELECT id FROM event WHERE mail LIKE 'u\\1012_' ORDER BY mail DESC LIMIT 2",
        "SELECT count(*) FROM event WHERE mail IS NULL",
        "SELECT count(*) FROM event WHERE is_open",
        "SELECT count(*) FROM event WHERE is_open IS TRUE",
        "SELECT count(*) FROM event WHERE mail = 'u10007' OR id = 7 OR at = 1 OR at IS NULL",
        "SELECT id FROM event WHERE upper(mail) = 'U10007'",
        "SELECT e.id FROM account a LEFT JOIN event e ON upper(mail) = 'U1001' || a.id ORDER BY name",
        "SELECT note FROM event WHERE score < -1 ORDER BY note DESC LIMIT 2",
        "SELECT b FROM pair ORDER BY a DESC, b DESC LIMIT 2",
        "SELECT b FROM pair WHERE (a, b) > ('k0', 'ffffffff-ffff-ffff-ffff-ffffffffffff') ORDER BY a, b LIMIT 2",
        "SELECT b FROM pair WHERE a = 'k1' AND b <= md5('1')::uuid ORDER BY b DESC LIMIT 2",
        "SELECT count(*) FROM visit WHERE NOT (id % 500 > 0 AND day IS NOT NULL)",
        "SELECT count(*) FROM visit WHERE region = 'eu-west' AND at = timestamptz '2024-03-31 01:20Z'",
        "SELECT count(*) FROM visit WHERE region = 'eu-west' AND at > timestamptz 'infinity'",
        "SELECT count(*) FROM visit WHERE day > timestamp '2024-02-01 12:00' AND day < timestamptz '2024-02-04 23:30Z'",
        "EXECUTE page(1, 1, 20, 2, 1)",
        "EXECUTE page(2, 1, NULL, 2, NULL)",
        "EXECUTE search('u1012%')",
        "WITH u AS (UPDATE event SET note = 'x' WHERE id BETWEEN 5 AND 9 RETURNING id) SELECT sum(id) FROM u",
        "WITH d AS (DELETE FROM event WHERE id < 4 RETURNING id) SELECT sum(id) FROM d"
      })
  void query_forFewRows_readsFew(String query) {
    assertThat(rowsRead(query)).isLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM event WHERE id > 5",
        "SELECT count(*) FROM event WHERE NOT is_open",
        "EXECUTE search('%7')",
        "SELECT id FROM event ORDER BY at, id LIMIT 1 OFFSET 1400",
        "SELECT max(id) FROM event WHERE note = 'n7'",
        "SELECT id FROM event WHERE note IN ('n7', 'n1499') ORDER BY id LIMIT 2"
      })
  void query_thatPassesMostRows_soonScans(String query) {
    assertThat(rowsRead(query)).isBetween((long) ROWS, ROWS + Costs.FEW_KEYS + 1L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM event WHERE is_open = true AND at > 0",
        "SELECT count(*) FROM event WHERE id BETWEEN 1 AND 9999 AND at > 372",
        "SELECT id FROM event WHERE is_open AND at > 0 ORDER BY at LIMIT 5",
        "SELECT count(day) FROM visit WHERE region = 'eu-west' AND id < 5"
      })
  void query_whoseFirstIndexHasMostRows_triesTheNext(String query) {
    assertThat(rowsRead(query)).isLessThan(400);
  }

  @Test
  void query_withoutSequentialScans_staysInItsIndex() {
    String query = "SELECT count(note) FROM event WHERE id > 500";
    assertThat(rowsRead(query)).isGreaterThan(ROWS);
    assertThat(rowsRead("SET LOCAL enable_seqscan = off; " + query)).isLessThan(ROWS);
  }

  @Test
  void query_ofACopyByAPrefixOfKeyAndIndex_followsTheIndex() {
    session.run("SET isochrone.consistency = 'snapshot'");
    try {
      long before = store.rowsRead();
      assertThat(session.run("SELECT n FROM line WHERE doc = 1 AND at > 18")).containsExactly("19");
      assertThat(store.rowsRead() - before).isEqualTo(1);
    } finally {
      session.run("RESET isochrone.consistency");
    }
  }

  @Test
  void query_ofThePast_usesAnIndexOnlyAfterItsBuild() {
    session.run("CREATE TABLE past (id int PRIMARY KEY, n int)");
    session.run("INSERT INTO past SELECT i, i FROM generate_series(1, 50) i");
    String query = "SELECT id FROM past AS OF SYSTEM TIME '000000000000%s' WHERE n = 7";
    String early = query.formatted(store.now());
    session.run("CREATE INDEX ON past (n)");

    assertThat(session.run(early)).containsExactly("7");
    long before = store.rowsRead();
    assertThat(session.run(query.formatted(store.now()))).containsExactly("7");
    assertThat(store.rowsRead() - before).isLessThan(3);
  }

  @Test
  void fallback_afterRowsWereGiven_skipsThem() {
    assertThat(
            rowsRead(
                "SELECT id FROM (SELECT id FROM event WHERE id % 1000 < 4 ORDER BY id) q WHERE id > 1 + random() / 2 LIMIT 3"))
        .isGreaterThan(ROWS);
  }

  @Test
  void lookup_exclusiveBoundsInACoveringIndex_readsOnlyItsEntries() {
    assertThat(rowsRead("SELECT note FROM event WHERE score > 5 AND score < 8 ORDER BY id"))
        .isEqualTo(4);
    assertThat(rowsRead("SELECT mail FROM event WHERE score > 5 AND score < 8 ORDER BY id"))
        .isEqualTo(8);
  }

  @Test
  void explain_shortcut_showsOnlyWhatTheStoreCanDo() {
    String query = "SELECT id FROM event WHERE id < 9 ORDER BY id DESC LIMIT 2";
    assertThat(String.join("\n", session.run("EXPLAIN " + query)))
        .containsSubsequence(
            "First rows by event.id DESC",
            "Read backward event by key (id below ",
            "Or, if",
            "or scan for many rows");
    store.setCanScanInOrder(false);
    try {
      assertThat(String.join("\n", session.run("EXPLAIN " + query)))
          .contains("Scan event")
          .doesNotContain("by key");
      assertThat(rowsRead(query)).isEqualTo(ROWS);
    } finally {
      store.setCanScanInOrder(true);
    }
  }

  @Test
  void query_callerWithoutAllHomes_triesNoIndexThatNeedsThem() {
    store.setCanReadAllHomes(false);
    try {
      assertThat(rowsRead("SELECT max(at) FROM event WHERE mail LIKE 'u1012%'")).isEqualTo(ROWS);
    } finally {
      store.setCanReadAllHomes(true);
    }
  }

  /** Also compares the answer with that of the plan as written. */
  private long rowsRead(String query) {
    try {
      List<String> expected = session.run("BEGIN; SET LOCAL isochrone.rewrite = off; " + query);
      long before = store.rowsRead();
      assertThat(session.run("ROLLBACK; BEGIN; " + query)).as(query).isEqualTo(expected);
      return store.rowsRead() - before;
    } finally {
      session.run("ROLLBACK");
    }
  }
}
