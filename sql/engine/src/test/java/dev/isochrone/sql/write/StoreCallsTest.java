package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.ddl.Backfill;
import dev.isochrone.sql.ddl.ColumnUndrop;
import dev.isochrone.sql.ddl.RowUndrop;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.view.ViewKeeper;
import dev.isochrone.sql.view.ViewStep;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the calls of the store that work on many rows makes. */
@Tag("ci")
class StoreCallsTest {
  private static final int ROWS = 2_000;

  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);

  @BeforeEach
  void fill() {
    session.run(
        """
        CREATE TABLE p (id int PRIMARY KEY, mail text UNIQUE, n int);
        CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p, n int, UNIQUE (p, id));
        INSERT INTO p SELECT g, g, 0 FROM generate_series(1, 2000) g;
        INSERT INTO c SELECT g, g, 0 FROM generate_series(1, 2000) g;
        CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN coalesce(NEW, OLD); END'\
        """);
  }

  private void assertFewCalls(String name, Runnable work) {
    long before = store.calls();
    work.run();
    assertThat(store.calls() - before).as(name).isBetween(1L, ROWS / 20L);
  }

  private void assertFewCalls(String... statements) {
    for (String each : statements) {
      assertFewCalls(each, () -> session.run(each));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT",
        "BEGIN; CREATE INDEX ON p (n); CREATE INDEX ON c (n)",
        "ALTER TABLE p SET (locality = 'global')",
        "ALTER TABLE p SET (locality = 'by-row'); ALTER TABLE c SET (home_of = 'p')"
      })
  void onConflict_ofManyRows_makesFewCalls(String setup) {
    session.run(setup);
    assertFewCalls(
        "INSERT INTO p SELECT g, g, 1 FROM generate_series(1001, 3000) g ON CONFLICT (id) DO UPDATE SET mail = excluded.mail, n = 1",
        "INSERT INTO p SELECT -g, g, 2 FROM generate_series(2001, 4000) g ON CONFLICT (mail) DO UPDATE SET n = 2",
        "INSERT INTO p SELECT g / 2, g / 2, 3 FROM generate_series(7000, 8999) g ON CONFLICT DO NOTHING",
        "INSERT INTO c SELECT g, g, 1 FROM generate_series(1001, 3000) g ON CONFLICT (p, id) DO UPDATE SET n = 1");
    assertThat(session.run("SELECT n, count(*) FROM p GROUP BY 1 ORDER BY 1"))
        .containsExactly("0|1000", "1|1000", "2|2000", "3|499");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT",
        "BEGIN; CREATE INDEX ON p (n)",
        "ALTER TABLE p SET (locality = 'global')",
        "ALTER TABLE p SET (locality = 'by-row')"
      })
  void onConflict_thatChangesUniqueValuesOrIsVolatile_makesFewCalls(String setup) {
    session.run(
        "DROP TABLE c; CREATE FUNCTION dice() RETURNS int LANGUAGE sql AS 'SELECT (6 * random())::int'");
    session.run(setup);
    String insert = "INSERT INTO p SELECT %s FROM generate_series(1001, 3000) g ON CONFLICT ";
    assertFewCalls(
        insert.formatted("g, -g") + "(id) DO UPDATE SET mail = excluded.mail",
        insert.formatted("-g, -g") + "(mail) DO UPDATE SET id = excluded.id",
        insert.formatted("-g, g") + "(id) DO UPDATE SET id = -p.id",
        insert.formatted("g, g") + "(id) DO UPDATE SET mail = gen_random_uuid(), n = dice()");
    assertThat(
            session.run(
                "SELECT count(*), min(id), count(*) FILTER (WHERE length(mail) = 36) FROM p"))
        .containsExactly("3000|1|2000");
  }

  @ParameterizedTest
  @CsvSource({
    "SELECT, ''",
    "SELECT, ON CONFLICT DO NOTHING",
    "SELECT, ON CONFLICT (u) DO UPDATE SET id = 0",
    "BEGIN; CREATE INDEX ON r (id), ''",
    "BEGIN; CREATE INDEX ON r (id), ON CONFLICT DO NOTHING"
  })
  void insert_overClaimsThatAreLeftOver_makesFewCalls(String setup, String clause) {
    TestSession america = new TestSession(store.in("us-east"), TestSession.node(2));
    session.run("CREATE TABLE r (id int PRIMARY KEY, u int UNIQUE) WITH (locality = 'by-row')");
    america.run(
        "INSERT INTO r SELECT g, g FROM generate_series(1, 2001) g; DELETE FROM r WHERE id <= 2000");
    session.run(setup);

    assertFewCalls("INSERT INTO r SELECT g, 2001 - g FROM generate_series(1, 2000) g " + clause);

    assertThat(session.run("SELECT count(*) FROM r")).containsExactly("2001");
    assertThat(
            session.run(
                "INSERT INTO r SELECT -g, g FROM generate_series(1990, 2002) g ON CONFLICT DO NOTHING RETURNING u"))
        .containsExactly("2002");
    assertThat(session.stateOf("INSERT INTO r VALUES (-1, 2000), (-2, 2001)")).isEqualTo("23505");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "c LEFT JOIN p ON p.id = c.p OR p.mail = c.id::text",
        "c LEFT JOIN p ON (c.id > 1 AND p.id = 2000 / (c.id - 1)) OR p.id = -c.id",
        "c WHERE EXISTS (SELECT FROM p WHERE p.id = -c.p OR p.id = c.id)"
      })
  void join_byAnOr_looksUpManyKeysAtOnce(String from) {
    store.inflate(1_000);
    assertFewCalls("SELECT count(*) FROM " + from);
  }

  @Test
  void triggers_ofAllKinds_addNoCalls() {
    session.run(
        """
        CREATE TRIGGER a BEFORE INSERT OR UPDATE OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION pass();
        CREATE TRIGGER b AFTER INSERT OR UPDATE OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION pass();
        CREATE TRIGGER c AFTER UPDATE ON c REFERENCING OLD TABLE o NEW TABLE n EXECUTE FUNCTION pass();
        CREATE CONSTRAINT TRIGGER d AFTER INSERT OR UPDATE OR DELETE ON c INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pass()\
        """);
    assertFewCalls(
        "INSERT INTO c SELECT -id, id, 0 FROM p",
        "UPDATE c SET p = 2001 - p WHERE id > 0",
        "DELETE FROM c WHERE id < 0",
        "INSERT INTO c SELECT id + 1000, id, 0 FROM p ON CONFLICT (id) DO UPDATE SET n = 1");
  }

  @Test
  void update_ofTheParentsThatGiveHomes_andTruncation_makeFewCalls() {
    session.run("ALTER TABLE p SET (locality = 'by-row'); ALTER TABLE c SET (home_of = 'p')");

    assertFewCalls("UPDATE c SET p = 2001 - p", "TRUNCATE c");
  }

  @Test
  void validation_ofKeysAndChecks_makesFewCalls() {
    session.run(
        """
        ALTER TABLE c ADD CONSTRAINT k FOREIGN KEY (id) REFERENCES p NOT VALID;
        ALTER TABLE c ADD CONSTRAINT positive CHECK (id > 0) NOT VALID\
        """);
    assertFewCalls(
        "ALTER TABLE c VALIDATE CONSTRAINT k", "ALTER TABLE c VALIDATE CONSTRAINT positive");
  }

  @Test
  void views_withManyGroups_makeFewCalls() {
    session.run(
        """
        CREATE MATERIALIZED VIEW plain AS SELECT * FROM c WHERE n > 0; CREATE UNIQUE INDEX ON plain (p);
        CREATE MATERIALIZED VIEW v WITH (refresh = 'continuous') AS SELECT p, sum(n) FROM c WHERE n > 0 GROUP BY 1;
        UPDATE c SET n = 1\
        """);
    assertFewCalls("REFRESH MATERIALIZED VIEW plain", "REFRESH MATERIALIZED VIEW v");
    session.run("UPDATE c SET n = 2");
    var keeper =
        new ViewKeeper(
            engine.library(),
            engine::context,
            store,
            engine.newWorkspace(store, () -> {}),
            () -> 0,
            () -> {});
    assertFewCalls(
        "a step",
        () ->
            assertThat(keeper.advance(engine.schemaOf(store.tables()).continuousViews().get(0)))
                .isEqualTo(ViewStep.Result.APPLIED));
  }

  @Test
  void undrops_ofRowsAndAColumn_makeFewCalls() {
    var backfill = new Backfill(engine.library(), store, own -> engine.context(store, own));
    var options =
        new RowUndrop.Options(store.now(), /* isCascade= */ true, /* skipsConflicts= */ false);
    session.run("DELETE FROM c; DELETE FROM p");
    int id = Schema.of(store.tables()).table(TableName.parse("p")).orElseThrow().spec().id();
    assertFewCalls("rows", () -> assertThat(RowUndrop.run(backfill, id, options)).hasSize(2));
    session.run("ALTER TABLE p DROP n");
    session.run("UPDATE p SET mail = mail || '.'");
    assertFewCalls("column", () -> assertThat(ColumnUndrop.run(backfill, id, "n")).isNotEmpty());
    assertThat(session.run("SELECT count(n) FROM p")).containsExactly("2000");
  }
}
