package dev.isochrone.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.TestSession;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UndropTest {
  private static final String KEYS =
      "SELECT conrelid::regclass, confrelid::regclass, convalidated FROM pg_constraint WHERE contype = 'f'";

  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);

  UndropTest() {
    session.run(
        """
        CREATE TYPE state AS ENUM ('new', 'done');
        CREATE TABLE users (id serial PRIMARY KEY, mail text UNIQUE, s state DEFAULT 'new');
        CREATE TABLE orders (id serial PRIMARY KEY, buyer int REFERENCES users ON DELETE CASCADE);
        INSERT INTO users (mail) VALUES ('a'), ('b');
        INSERT INTO orders (buyer) VALUES (1), (2)
        """);
  }

  @Test
  void run_childOfADroppedSchema_bringsItsParentAndType() {
    session.run("DROP SCHEMA public CASCADE");

    assertThat(undrop("orders")).containsExactly("also undropped: state", "also undropped: users");

    assertThat(session.run(KEYS)).containsExactly("orders|users|t");
    assertThat(session.run("INSERT INTO users (mail) VALUES ('c') RETURNING id > 2, pg_typeof(s)"))
        .containsExactly("t|state");
    assertThat(session.stateOf("INSERT INTO users (mail) VALUES ('a')")).isEqualTo("23505");
  }

  @Test
  void run_parentsHaveMovedOrAreGoneSince_takesTheRowsToTheRemainingParents() {
    session.run(
        """
        ALTER TABLE users SET (locality = 'by-row');
        CREATE TABLE carts (buyer int REFERENCES users) WITH (home_of = 'buyer');
        INSERT INTO carts VALUES (1), (2);
        DROP TABLE carts;
        DELETE FROM users WHERE id = 1;
        UPDATE users SET sql_home = 'us-east'\
        """);

    undrop("carts");

    session.run("INSERT INTO carts VALUES (2)");
    assertThat(session.run("SELECT sql_home FROM carts WHERE buyer = 2"))
        .containsExactly("us-east", "us-east");
  }

  @Test
  void run_attributeHasAnotherTypeSince_bringsTheOldComposite() {
    session.run(
        "CREATE TYPE crate AS (v text); CREATE TABLE crates AS SELECT ROW('x')::crate AS b");
    session.run("DROP TABLE crates");
    session.run("ALTER TYPE crate ALTER ATTRIBUTE v TYPE int");

    undrop("crates");

    assertThat(session.run("SELECT (b).v, pg_typeof(b) FROM crates")).containsExactly("x|crate_2");
  }

  @Test
  void run_afterACascade_bringsTheForeignKeysAndViews() {
    session.run(
        """
        CREATE VIEW mails AS SELECT mail FROM users WHERE s = 'new'::state;
        CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM mails;
        CREATE VIEW unwanted AS TABLE users;
        DROP VIEW unwanted;
        DROP TABLE users CASCADE
        """);

    undrop("users");

    assertThat(session.run(KEYS)).containsExactly("orders|users|t");
    assertThat(session.run("DELETE FROM users WHERE id = 1; SELECT buyer FROM orders"))
        .containsExactly("2");
    assertThat(session.stateOf("TABLE total")).isEqualTo("55000");
    assertThat(session.run("REFRESH MATERIALIZED VIEW total; TABLE total")).containsExactly("1");
    assertThat(session.stateOf("TABLE unwanted")).isEqualTo("42P01");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "DROP TABLE users"})
  void run_parentHasLostARow_keepsTheOrphanAndSaysSo(String afterwards) {
    session.run("DROP TABLE orders; DELETE FROM users WHERE id = 1;" + afterwards);

    assertThat(undrop("orders")).anyMatch(note -> note.contains("some rows have no parent"));

    assertThat(session.run(KEYS)).containsExactly("orders|users|f");
    assertThat(session.run("TABLE orders")).hasSize(2);
    assertThat(session.stateOf("INSERT INTO orders (buyer) VALUES (1)")).isEqualTo("23503");
    String validate = "ALTER TABLE orders VALIDATE CONSTRAINT orders_buyer_fkey;";
    assertThat(session.stateOf(validate)).isEqualTo("23503");
    assertThat(session.run("DELETE FROM orders WHERE buyer = 1;" + validate + KEYS))
        .containsExactly("orders|users|t");
  }

  @Test
  void run_parentHasAnotherKeyType_leavesTheForeignKeyOut() {
    session.run("DROP TABLE orders; ALTER TABLE users ALTER id TYPE text");

    assertThat(undrop("orders")).singleElement().asString().contains("lacks the foreign key");
    assertThat(session.stateOf("INSERT INTO orders (buyer) VALUES (9)")).isEqualTo("00000");
  }

  @Test
  void run_typeOfAPolicyIsPurged_closesThePolicyAndSaysSo() {
    session.run(
        "CREATE POLICY fresh ON users USING (s = 'new'::state); DROP TABLE orders, users; DROP TYPE state");
    store.purge(oldest("sql_type_state").id());

    assertThat(undrop("users"))
        .anyMatch(note -> note.contains("policy fresh of users accepts no row"));
    assertThat(session.run("SELECT qual FROM pg_policies")).containsExactly("false");
  }

  @Test
  void run_othersHaveTheNamesOfItsNeeds_findsThemById() {
    session.run(
        """
        CREATE SEQUENCE shared START 70;
        CREATE TABLE t (id serial, n int DEFAULT nextval('shared'), s state DEFAULT 'done', u int REFERENCES users);
        DROP TABLE t;
        ALTER SEQUENCE shared RENAME TO common;  CREATE SEQUENCE shared;
        ALTER TYPE state RENAME TO phase;        CREATE TYPE state AS ENUM ('other');
        ALTER TABLE users RENAME TO people;      CREATE TABLE users (id int PRIMARY KEY);
        CREATE SEQUENCE t_id_seq START 500
        """);

    undrop("t");

    assertThat(session.run("INSERT INTO t (u) VALUES (2) RETURNING *, pg_typeof(s)"))
        .containsExactly("1|70|done|2|phase");
  }

  @Test
  void run_typeIsPurged_showsTheLabelsAsText() {
    session.run("DROP TABLE orders, users; DROP TYPE state");
    store.purge(oldest("sql_type_state").id());

    assertThat(undrop("users")).singleElement().asString().contains("the default of s");
    assertThat(session.run("SELECT DISTINCT s, pg_typeof(s) FROM users"))
        .containsExactly("new|text");
  }

  @Test
  void run_nestedTypesAreDropped_bringsThemWithTheirChecks() {
    dropTableOfDomain();

    undrop("t");

    assertThat(session.run("TABLE t")).containsExactly("1|{2}|(3,new)");
    assertThat(session.stateOf("UPDATE t SET p = '(0,new)'")).isEqualTo("23514");
  }

  @Test
  void run_domainAndCompositeArePurged_keepsTheValuesReadable() {
    dropTableOfDomain();
    store.purge(oldest("sql_type_pair").id());
    store.purge(oldest("sql_type_d").id());

    undrop("t");

    assertThat(session.run("SELECT id + 1, list, p -> 0 FROM t WHERE id = 1"))
        .containsExactly("2|{2}|3");
  }

  @Test
  void run_tableOfAnotherDefaultCollation_leavesThatOfTheDatabase() {
    session.run("CREATE TABLE t (a text CHECK (a = lower(a)))");
    session
        .run("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
        .forEach(table -> session.run("DROP TABLE " + table + " CASCADE"));
    store.setFormatLevel(3);
    session.run("CREATE TABLE old (a int)");
    store.setFormatLevel(4);

    undrop("t");
    session.run("ALTER TABLE t ADD b int");

    assertThat(session.run("SELECT lower('Ä')")).containsExactly("Ä");
    assertThat(session.stateOf("INSERT INTO t VALUES ('Ä')")).isEqualTo("23514");
  }

  @Test
  void run_domainHasGainedACheck_reportsTheRows() {
    session.run("CREATE DOMAIN d int; CREATE TABLE t (a d[]); INSERT INTO t VALUES ('{0}')");
    session.run("DROP TABLE t; ALTER DOMAIN d ADD CHECK (VALUE > 0)");

    assertThat(undrop("t")).singleElement().asString().contains("d[] does not allow");
  }

  @Test
  void run_labelIsRenamed_reportsTheRowsWhichAFurtherRenameMends() {
    session.run(
        "CREATE TYPE e AS ENUM ('a'); CREATE TABLE t (e e DEFAULT 'a'); INSERT INTO t DEFAULT VALUES");
    session.run("DROP TABLE t; ALTER TYPE e RENAME VALUE 'a' TO 'b'");

    assertThat(undrop("t")).singleElement().asString().contains("e does not allow");
    session.run("ALTER TYPE e RENAME VALUE 'b' TO 'a'; ALTER TYPE e RENAME VALUE 'a' TO 'b'");
    session.run("INSERT INTO t DEFAULT VALUES");
    assertThat(session.run("TABLE t")).containsExactly("b", "b");
  }

  private void dropTableOfDomain() {
    session.run(
        """
        CREATE DOMAIN d int CHECK (VALUE > 0);
        CREATE TYPE pair AS (n d, s state);
        CREATE TABLE t (id d PRIMARY KEY, list d[], p pair);
        INSERT INTO t VALUES (1, '{2}', (3, 'new'))
        """);
    session.run("DROP TABLE t; DROP TYPE pair, d");
  }

  @Test
  void run_typeOfAPredicateIsRenamed_keepsTheIndex() {
    session.run(
        "CREATE UNIQUE INDEX ON users (lower(mail)) WHERE s = 'new'; DROP TABLE orders, users; ALTER TYPE state RENAME TO phase");

    undrop("users");

    assertThat(session.stateOf("INSERT INTO users (mail) VALUES ('A')")).isEqualTo("23505");
  }

  @Test
  void run_typeOfAPredicateIsPurged_leavesTheIndexOut() {
    session.run(
        "CREATE UNIQUE INDEX i ON users (lower(mail)) WHERE s = 'new'; DROP TABLE orders, users; DROP TYPE state");
    store.purge(oldest("sql_type_state").id());

    assertThat(undrop("users")).anyMatch(note -> note.contains("the index i"));
    assertThat(store.tables().all()).as("the table, its sequence and its other index").hasSize(3);
    session.run("INSERT INTO users (mail, s) VALUES ('A', 'new')");
  }

  @Test
  void run_formBeforeARewrite_takesThePlaceOfItsDroppedSuccessor() {
    session.run(
        "CREATE VIEW ids AS SELECT id FROM users; ALTER TABLE users ALTER mail TYPE int USING id");
    assertThatThrownBy(() -> undrop("users")).hasMessageContaining("is not dropped");
    session.run("DROP TABLE users CASCADE");

    undrop("users");

    assertThat(session.run("SELECT id FROM users WHERE mail = 'b'")).containsExactly("2");
    assertThat(session.run("INSERT INTO users (mail) VALUES ('c'); TABLE ids")).hasSize(3);
    assertThat(session.run(KEYS)).containsExactly("orders|users|t");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE users RENAME TO people; CREATE TABLE users (id int, mail text)",
        "ALTER TABLE users DROP mail, ADD mail text",
        "ALTER TABLE users RENAME mail TO old; ALTER TABLE users RENAME other TO mail",
        "ALTER TABLE users ALTER mail TYPE int USING id"
      })
  void run_viewWhoseNamesMeanOtherThings_isRefused(String change) {
    session.run("ALTER TABLE users ADD other text");
    session.run("CREATE VIEW mails AS SELECT mail FROM users; DROP VIEW mails;" + change);

    assertThatThrownBy(() -> undrop("mails")).hasMessageContaining("create the view again");
  }

  @Test
  void run_tableWithACollationAndExtensions_bringsOrFindsThem() {
    session.run(
        "CREATE EXTENSION citext; CREATE EXTENSION pgcrypto; CREATE COLLATION de FROM \"de-x-icu\"");
    session.run(
        "CREATE TABLE t (a citext UNIQUE DEFAULT 'Ä' CHECK (a < 'b' COLLATE de), b bytea DEFAULT gen_random_bytes(2))");
    session.run("DROP TABLE t; DROP COLLATION de; DROP EXTENSION citext, pgcrypto");
    session.run("CREATE EXTENSION citext");

    assertThat(undrop("t")).containsExactly("also undropped: pgcrypto", "also undropped: de");
    assertThat(session.run("INSERT INTO t DEFAULT VALUES RETURNING length(b)"))
        .containsExactly("2");
  }

  @Test
  void run_definitionWithoutIds_takesTheSequenceOfItsOwnDrop() {
    store.setFormatLevel(3);
    session.run("CREATE TABLE t (id serial); DROP TABLE t; CREATE TABLE t (id serial)");
    session.run(
        "ALTER SEQUENCE t_id_seq RESTART 40; ALTER TABLE t RENAME TO later; DROP TABLE later");
    store.setFormatLevel(4);

    assertThat(undrop("later")).isEmpty();
    assertThat(session.run("INSERT INTO later DEFAULT VALUES RETURNING id")).containsExactly("40");
  }

  @CanIgnoreReturnValue
  private List<String> undrop(String name) {
    Context context =
        engine.context(store, SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {}));
    Undrop undrop = Undrop.run(engine.library(), context, oldest(name));
    return Stream.concat(undrop.notes().stream(), undrop.validate().stream()).toList();
  }

  private TableSpec oldest(String name) {
    return store.keptTables().stream()
        .filter(table -> table.undropped().name().table().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
