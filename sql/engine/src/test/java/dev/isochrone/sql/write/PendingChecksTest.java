package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deferred constraints beside other sessions, and with many rows. The case files have the rest. */
class PendingChecksTest {
  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);
  private final TestSession other = new TestSession(store, engine);

  @BeforeEach
  void createTables() {
    session.run("CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p VALUES (1)");
    session.run(
        "CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p INITIALLY DEFERRED, n int UNIQUE INITIALLY DEFERRED)");
  }

  @ForSeeds(5)
  void commit_afterRandomStatements_succeedsIfAndOnlyIfTheRowsAreValid(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 40; round++) {
      session.run("BEGIN; SAVEPOINT s");
      for (int i = random.nextInt(12); i > 0; i--) {
        String state = session.stateOf(statement(random));
        assertThat(state).isIn("00000", "23503", "23505");
        session.run(state.equals("00000") ? "" : "ROLLBACK TO s");
      }
      assertThat(session.run("SELECT id FROM c WHERE n IN (0, 1, 2) ORDER BY id"))
          .isEqualTo(session.run("SELECT id FROM c ORDER BY id"));
      List<String> faults =
          session.run(
              "SELECT 23503 FROM c WHERE p NOT IN (TABLE p) UNION SELECT 23505 FROM c GROUP BY n HAVING count(*) > 1");

      assertThat(session.stateOf("COMMIT")).isIn(faults.isEmpty() ? List.of("00000") : faults);
      assertThat(committedEntries())
          .hasSameSizeAs(session.run("TABLE c"))
          .allMatch(entry -> EntryCodec.isUnique(entry.key()));
    }
  }

  private static String statement(Random random) {
    int a = random.nextInt(3);
    int b = random.nextInt(3);
    return switch (random.nextInt(12)) {
      case 0, 1 -> "INSERT INTO p VALUES (" + a + ") ON CONFLICT DO NOTHING";
      case 2 -> "DELETE FROM p WHERE id = " + a;
      case 3 -> "DELETE FROM c WHERE id = " + a;
      case 4 -> "UPDATE c SET id = 2 - id";
      case 5 -> "UPDATE c SET n = " + a + " WHERE id >= " + b;
      case 6 -> "UPDATE c SET p = " + a + " WHERE n = " + b;
      case 7 ->
          "SET CONSTRAINTS "
              + List.of("ALL", "c_p_fkey", "c_n_key").get(a)
              + " IMMEDIATE; SET CONSTRAINTS ALL DEFERRED";
      case 8 -> a == 0 ? "ROLLBACK TO s" : "SAVEPOINT s";
      default ->
          "INSERT INTO c VALUES (%s, %s, %s) ON CONFLICT (id) DO NOTHING"
              .formatted(a, b, random.nextInt(3));
    };
  }

  private List<StoreTransaction.Row> committedEntries() {
    Index index = (Index) Schema.of(store.tables()).relation("public", "c_n_key").orElseThrow();
    SqlTransaction reader = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    return Lists.newArrayList(reader.table(index.entries().spec()).scan(RowScan.ALL, Guard.NONE));
  }

  @ParameterizedTest
  @CsvSource({
    "UPDATE c SET p = 2, DELETE FROM p WHERE id = 2, 23503",
    "UPDATE c SET p = 3, INSERT INTO p VALUES (3), 00000",
    "UPDATE c SET p = 2, ALTER TABLE p ADD x int, 00000",
    "DELETE FROM p, DELETE FROM c, 00000",
    "DELETE FROM p, ALTER TABLE c ALTER n TYPE text, 23503"
  })
  void commit_otherTableChangedMeanwhile_checksItsPresent(
      String own, String foreign, String state) {
    session.run("INSERT INTO c VALUES (1, 1); INSERT INTO p VALUES (2); BEGIN; " + own);
    other.run(foreign);

    assertThat(session.stateOf("COMMIT")).isEqualTo(state);
  }

  @Test
  @Tag("ci")
  void finish_moreChildrenThanABatch_findsParentsThatALaterPartWrites() {
    String children =
        "BEGIN; SET CONSTRAINTS ALL IMMEDIATE; WITH i AS (INSERT INTO c SELECT g, 2 FROM generate_series(1, 5000) g RETURNING p) ";

    assertThat(session.stateOf(children + "SELECT 1")).isEqualTo("23503");
    assertThat(session.stateOf("ROLLBACK; " + children + "INSERT INTO p SELECT max(p) FROM i"))
        .isEqualTo("00000");
  }

  @Test
  @Tag("full")
  void commit_ofALoad_checksTheChildrenFromBeforeAndAfterItsBegin() {
    String load =
        "BEGIN; TRUNCATE p, c; INSERT INTO c SELECT g, g / 70000, g FROM generate_series(1, 70000) g; INSERT INTO p VALUES ";

    assertThat(session.stateOf(load + "(0); COMMIT")).isEqualTo("23503");
    assertThat(session.stateOf(load.replace("g / 70000", "1 / g") + "(0); COMMIT"))
        .isEqualTo("23503");
    assertThat(session.run(load + "(0), (1); COMMIT; SELECT count(*) FROM c"))
        .containsExactly("70000");
  }

  @Test
  @Tag("full")
  void insert_afterAnUpdateWasRolledBack_canStillBecomeALoad() {
    session.run(
        "CREATE TABLE t (id int PRIMARY KEY, up int REFERENCES t INITIALLY DEFERRED, n int UNIQUE)");
    session.run(
        "BEGIN; SAVEPOINT s; INSERT INTO t VALUES (1, 1); UPDATE t SET up = 2; ROLLBACK TO s; RELEASE s");

    assertThat(
            session.stateOf(
                "INSERT INTO t SELECT g, 1, g FROM generate_series(1, 70000) g; COMMIT"))
        .isEqualTo("00000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ADD UNIQUE (p)", "ADD FOREIGN KEY (n) REFERENCES p", "ALTER CONSTRAINT c_p_fkey"})
  void deferrable_duringAnUpgrade_isRefused(String action) {
    store.setFormatLevel(3);

    assertThat(session.stateOf("ALTER TABLE c " + action + " DEFERRABLE")).isEqualTo("0A000");
    assertThat(session.stateOf("ALTER TABLE c " + action + " NOT DEFERRABLE")).isEqualTo("00000");
  }
}
