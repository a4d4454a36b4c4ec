package dev.isochrone.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Arrivals;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.TestSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What PostgreSQL can't be the oracle of. The case files have the rest. */
class DefinitionsTest {
  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);

  @Test
  void createTable_withLocality_placesRowsAndIndexes() {
    session.run(
        """
        CREATE TABLE t (id int, region text, at int, mail text UNIQUE, PRIMARY KEY (id, region, at), UNIQUE (region, mail))
        WITH (home_column = region, residency = 'eu', copies = 1, history = '2h', consistency = eventual)
        """);

    List<TableSpec> specs = table("t").specs();
    assertThat(specs)
        .map(spec -> spec.placement().rule())
        .containsExactly(
            new HomeRule.ByRegionColumn("region"),
            new HomeRule.Pinned(store.region()),
            new HomeRule.ByRegionColumn("region"));
    assertThat(specs)
        .allMatch(spec -> spec.placement().domains().equals(Set.of(new DomainName("eu"))));
    assertThat(specs).allMatch(spec -> spec.attributes().history().equals(Duration.ofHours(2)));
    assertThat(specs.get(0).partitionKeyColumns()).isEqualTo(2);
    assertThat(specs.get(0).placement().reads()).isEqualTo(ReadLevel.EVENTUAL);
    assertThat(specs.get(1).attributes().links()).isEqualTo(Links.index(TableName.parse("t")));
    assertThat(session.notices())
        .singleElement()
        .asString()
        .contains("t_mail_key", "cross regions");
  }

  @Test
  void foreignKey_withLocalities_warnsOnlyOfParentsInOtherHomes() {
    session.run("CREATE TABLE products (id int PRIMARY KEY) WITH (locality = 'global')");
    session.run("CREATE TABLE users (id int PRIMARY KEY) WITH (locality = 'by-row')");
    session.run(
        """
        CREATE TABLE orders (id int PRIMARY KEY, product int REFERENCES products,
          buyer int REFERENCES users, seller int REFERENCES users) WITH (home_of = 'buyer')
        """);

    assertThat(session.notices()).singleElement().asString().contains("orders_seller_fkey");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          (a int) WITH (locality = global, residency = 'by-home:eu,us')                | 22023
          (a int REFERENCES open) WITH (residency = eu)                                | 42501
          (r text, a int) WITH (home_column = r, home = 'eu-west')                     | 22023
          (r text, a int) WITH (home_column = a)                                       | 42804
          (a int) WITH (home = 'Not a region')                                         | 22023
          (a int) WITH (history = '1m')                                                | 22023
          (a int) WITH (consistency = session)                                         | 22023
          (a int) WITH (residency = 'by-home:eu', copies = many)                       | 22023
          (a int, b int, PRIMARY KEY (a, b)) WITH (partition_key = b)                  | 42P16
          (a int, r text, PRIMARY KEY (a, r)) WITH (home_column = r, partition_key = a) | 42P16
          """)
  void createTable_impossibleLocality_isRefused(String definition, String state) {
    session.run("CREATE TABLE open (id int PRIMARY KEY)");

    assertThat(session.stateOf("CREATE TABLE t " + definition)).isEqualTo(state);
    assertThat(store.tables().all()).hasSize(1);
  }

  @Test
  void alterTable_otherHome_movesRowsAndEntries() {
    session.run("CREATE TABLE t (id int PRIMARY KEY, a int UNIQUE); INSERT INTO t VALUES (1, 2)");
    int oid = table("t").oid();

    session.run("ALTER TABLE t SET (home = 'us-east')");

    assertThat(table("t").specs())
        .allMatch(
            spec -> spec.placement().rule().equals(new HomeRule.Pinned(new Region("us-east"))));
    assertThat(table("t").oid()).isEqualTo(oid);
    assertThat(session.run("SELECT * FROM t WHERE a = 2")).containsExactly("1|2");
  }

  @Test
  void alterTable_columnsAddedDroppedAndRenamed_keepsTheStoredTable() {
    session.run("CREATE TABLE \"T\" (a int, b varchar(3))");
    int id = table("T").spec().id();

    session.run(
        "ALTER TABLE \"T\" DROP a, ADD a text DEFAULT 'x', ALTER b TYPE varchar(9); ALTER TABLE \"T\" RENAME b TO c");

    assertThat(table("T").spec().id()).isEqualTo(id);
    assertThat(table("T").spec().name().table()).matches("t_[0-9a-f]{8}");
    assertThat(table("T").columns()).map(SqlColumn::field).containsExactly("b", "a_2");
  }

  @Test
  void createIndex_cancelledWhileItIsFilled_leavesNothing() {
    session.run("CREATE TABLE t (a int); INSERT INTO t VALUES (1)");
    TestSession other = new TestSession(store, engine);
    List<String> seen = new ArrayList<>();
    store.interleave(() -> {
      seen.addAll(other.run("SELECT indisvalid FROM pg_index WHERE indrelid = 't'::regclass"));
      if (!seen.isEmpty()) {
        session.cancel();
      }
    });

    assertThat(session.stateOf("CREATE INDEX CONCURRENTLY ON t (a)")).isEqualTo("57014");
    assertThat(seen).containsOnly("f");
    assertThat(store.tables().all()).hasSize(1);
  }

  @Test
  void createIndex_droppedWhileItIsFilled_fails() {
    session.run("CREATE TABLE t (a int); INSERT INTO t VALUES (1)");
    TestSession other = new TestSession(store, engine);
    store.interleave(() -> other.run("DROP INDEX IF EXISTS i"));

    assertThat(session.stateOf("CREATE INDEX CONCURRENTLY i ON t (a)")).isEqualTo("55000");
    assertThat(store.tables().all()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CREATE TABLE a (m mood)    | CREATE TABLE b (m mood)     | 00000
          ALTER TABLE t RENAME TO a  | CREATE INDEX ON u (n)       | 00000
          CREATE TABLE a ()          | CREATE VIEW a AS SELECT 1   | 40001
          CREATE INDEX i ON t (n)    | CREATE INDEX i ON u (n)     | 40001
          ALTER TABLE t ADD a int    | ALTER TABLE t ADD b int     | 40001
          CREATE TABLE a (m mood)    | DROP TYPE mood              | 40001
          CREATE TABLE s.a ()        | DROP SCHEMA s               | 40001
          CREATE VIEW v AS TABLE t   | ALTER TABLE t DROP n        | 40001
          """)
  void commit_afterOtherDdl_failsOnlyIfTheyConflict(String one, String two, String state) {
    for (List<String> order : List.of(List.of(one, two), List.of(two, one))) {
      MemoryStore shared = new MemoryStore();
      TestSession slow = new TestSession(shared, engine);
      slow.run(
          "CREATE TABLE t (n int); CREATE TABLE u (n int); CREATE TYPE mood AS ENUM (); CREATE SCHEMA s");
      slow.run("BEGIN; " + order.get(0));
      new TestSession(shared, engine).run(order.get(1));

      assertThat(slow.stateOf("COMMIT")).as("%s", order).isEqualTo(state);
    }
  }

  @ParameterizedTest
  @CsvSource({"READ COMMITTED, 00000", "SERIALIZABLE, 55P03"})
  void rollBackTo_afterReadsOfAClosedTable_opensItUnlessTheyMustHold(String level, String state) {
    session.run("CREATE TABLE t (a int); BEGIN ISOLATION LEVEL " + level);
    session.run("SAVEPOINT s; CREATE INDEX ON t (a); TABLE t; ROLLBACK TO s");

    assertThat(new TestSession(store, engine).stateOf("DROP TABLE t")).isEqualTo(state);
  }

  @Test
  void rewrite_atFormatLevel3_takesEffectAtOnce() {
    store.setFormatLevel(3);
    session.run("CREATE TABLE t (a int UNIQUE); INSERT INTO t VALUES (1)");

    session.run("BEGIN; ALTER TABLE t ALTER a TYPE text USING a + 1; ROLLBACK");

    assertThat(session.run("SELECT a FROM t WHERE a = '2'")).containsExactly("2");
    assertThat(session.notices()).contains("the rollback does not undo ALTER TABLE");
  }

  @Test
  void insert_hiddenTableIsGone_isRefusedUntilTheIndexIsDropped() {
    session.run("CREATE TABLE t (a int UNIQUE); INSERT INTO t VALUES (1)");
    store.change(
        new TableChange(store.tables(), List.of(), List.of(), table("t").specs().subList(1, 2)),
        () -> {});

    assertThat(session.run("SELECT a FROM t WHERE a = 1")).containsExactly("1");
    assertThat(session.stateOf("INSERT INTO t VALUES (1)")).isEqualTo("55000");
    assertThat(session.stateOf("ALTER TABLE t DROP CONSTRAINT t_a_key; INSERT INTO t VALUES (1)"))
        .isEqualTo("00000");
  }

  @Test
  void insert_copyUnderAnotherName_leavesTheIndexOfTheOriginal() {
    session.run("CREATE TABLE t (a int UNIQUE)");
    create(table("t").spec().as(1, TableName.parse("copy"), LoadState.NONE));

    assertThat(session.stateOf("INSERT INTO copy VALUES (1)")).isEqualTo("55000");
    session.run(
        "ALTER TABLE copy DROP CONSTRAINT t_a_key; INSERT INTO copy VALUES (1); INSERT INTO t VALUES (1)");
    assertThat(table("t").indexes()).hasSize(1);
  }

  @Test
  void update_tableWithoutColumns_keepsTheTypesOfItsFields() {
    create(
        Layouts.ofSingleRow(
            1,
            TableName.parse("app.docs"),
            Layouts.pinned(store.region()),
            TableAttributes.DEFAULT));
    String document =
        "{\"d\": {\"$decimal\": \"1.50\"}, \"f\": 2.0, \"m\": {\"$map\": {\"$uuid\": [null]}}, \"n\": 1}";

    session.run(
        "INSERT INTO app.docs VALUES (1, '"
            + document
            + "'); UPDATE app.docs SET doc = doc || '{\"n\": 2}'");

    assertThat(session.run("TABLE app.docs")).containsExactly("1|" + document.replace("1}", "2}"));
    assertThat(session.stateOf("INSERT INTO app.docs VALUES (2, '[]')")).isEqualTo("22023");
    assertThat(session.stateOf("ALTER TABLE app.docs ADD CHECK (id > 0)")).isEqualTo("55000");
  }

  @Test
  void createIndex_onAFieldOfWholeDocuments_indexesItsStoredText() {
    create(
        Layouts.ofSingleRow(
            1,
            TableName.parse("t"),
            Layouts.pinned(store.region()),
            TableAttributes.DEFAULT.transactional()));
    session.run(
        "CREATE UNIQUE INDEX ON t ((doc ->> 'n')); INSERT INTO t VALUES (1, '{\"n\": 1.50}')");

    assertThat(session.stateOf("INSERT INTO t SELECT 2, doc FROM t")).isEqualTo("23505");
  }

  @Test
  void createIndex_homeColumnIsNoPlainKey_isKeptInEachResidencyDomain() {
    session.run(
        "CREATE TABLE t (r text, a int) WITH (home_column = r, residency = 'by-home:eu,us')");

    session.run("CREATE INDEX ON t (lower(r), a) INCLUDE (r) WHERE r <> ''");

    assertThat(table("t").specs().get(1).placement().rule())
        .isInstanceOfSatisfying(
            HomeRule.ByValue.class,
            rule -> assertThat(rule.regions()).containsOnlyKeys("eu", "us"));
  }

  @Test
  void createIndex_tableDeclaredOutsideSql_indexesIt() {
    TableSpec empty =
        Layouts.ofSingleRow(
            1,
            TableName.parse("t"),
            Layouts.pinned(store.region()),
            TableAttributes.DEFAULT.transactional());
    create(Layouts.withField(empty, SqlColumn.of("Name", Types.TEXT, 2, "Name")));
    session.run(
        "INSERT INTO t VALUES (1, 'a'); CREATE UNIQUE INDEX ON t (\"Name\"); CREATE TABLE c (t int REFERENCES t)");

    assertThat(session.stateOf("INSERT INTO t VALUES (2, 'a')")).isEqualTo("23505");
    assertThat(session.stateOf("INSERT INTO c VALUES (2)")).isEqualTo("23503");
  }

  @Test
  void replaceView_belowAMaterializedOne_linksThatToItsOldAndNewSources() {
    session.run(
        """
        CREATE TABLE a (n int); CREATE TABLE b (n int);
        CREATE VIEW v AS TABLE a; CREATE VIEW w AS TABLE v; CREATE MATERIALIZED VIEW m AS TABLE w;
        CREATE OR REPLACE VIEW v AS TABLE b
        """);
    assertThat(table("m").spec().attributes().links().parents())
        .map(TableName::table)
        .containsExactly("a", "b");

    session.run("DROP TABLE a");
    assertThat(table("m").spec().attributes().links().parents())
        .map(TableName::table)
        .containsExactly("b");
  }

  @Test
  void ddl_atFormatLevel3_writesOnlyTheFirstFormat() {
    store.setFormatLevel(3);
    session.run(
        "CREATE TABLE p (id serial PRIMARY KEY); CREATE TABLE c (id serial, p int REFERENCES p); DROP TABLE p CASCADE");

    assertThat(store.tables().all())
        .isNotEmpty()
        .allMatch(table -> table.attributes().definition().at(0) == 1);
  }

  @Test
  void arrivals_besideTheRenamedOriginal_takeNothingFromIt() {
    session.run(
        "CREATE TABLE t (id serial PRIMARY KEY, a int UNIQUE); CREATE TABLE c (t int REFERENCES t ON DELETE CASCADE)");
    Schema saved = Schema.of(store.tables());
    SqlObject wanted = table("t").object();
    session.run(
        "INSERT INTO t (a) VALUES (5); INSERT INTO c VALUES (1); ALTER TABLE t RENAME TO damaged");

    Arrivals arrivals = new Arrivals(saved, Schema.of(store.tables()), 7, HlcTimestamp.MAX);
    arrivals.fit(arrivals.withNeeds(List.of(wanted))).tables().values().forEach(this::create);

    assertThat(session.run("INSERT INTO t (a) VALUES (5) RETURNING id")).containsExactly("1");
    assertThat(session.run("DELETE FROM t; DROP TABLE t; TABLE c")).containsExactly("1");
    assertThat(session.stateOf("INSERT INTO damaged (a) VALUES (5)")).isEqualTo("23505");
  }

  private void create(TableSpec spec) {
    store.change(new TableChange(store.tables(), List.of(spec), List.of(), List.of()), () -> {});
  }

  private Table table(String name) {
    return (Table) Schema.of(store.tables()).relation("public", name).orElseThrow();
  }
}
