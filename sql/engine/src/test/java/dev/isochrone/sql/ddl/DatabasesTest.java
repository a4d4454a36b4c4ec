package dev.isochrone.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.write.TestSession;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each session has a node of its own, which knows no other session. */
class DatabasesTest {
  private final MemoryStore store = new MemoryStore();
  private final TestSession admin = new TestSession(store, TestSession.node(0));
  private int nodes;

  @Test
  void objects_withEqualNamesInTwoDatabases_stayApart() {
    admin.run("CREATE DATABASE shop");
    TestSession shop = connect("shop");
    String create =
        "BEGIN; CREATE SCHEMA s; CREATE TYPE e AS ENUM ('%s'); CREATE TABLE s.t (id serial, e e DEFAULT '%1$s'); INSERT INTO s.t DEFAULT VALUES";
    shop.run(create.formatted("a"));
    admin.run(create.formatted("b") + "; COMMIT; CREATE SCHEMA shop__x");
    shop.run(
        "COMMIT; CREATE INDEX CONCURRENTLY ON s.t (id) WHERE e = 'a'; CREATE TEMP TABLE own AS TABLE shop.s.t");

    assertThat(admin.run("TABLE s.t")).containsExactly("1|b");
    admin.run("DROP SCHEMA s, public CASCADE");
    assertThat(shop.run("TABLE own UNION ALL TABLE s.t")).containsExactly("1|a", "1|a");
    assertThat(
            shop.run(
                "SELECT catalog_name, schema_name FROM information_schema.schemata WHERE schema_name ~ '^s'"))
        .containsExactly("shop|s");
    assertThat(
            admin.run("SELECT oid FROM pg_class WHERE relname = 't' UNION SELECT oid FROM pg_enum"))
        .isEmpty();
  }

  @Test
  void createSchema_publicAfterItsDrop_succeeds() {
    admin.run("CREATE TABLE t ()");
    assertThat(admin.stateOf("CREATE SCHEMA public")).isEqualTo("42P06");
    assertThat(admin.stateOf("DROP SCHEMA public CASCADE; CREATE SCHEMA public"))
        .isEqualTo("00000");
  }

  @Test
  void alterDatabase_set_givesLaterSessionsTheirDefaults() {
    admin.run(
        "CREATE DATABASE shop; ALTER DATABASE shop SET search_path = a, b; ALTER DATABASE shop SET app.n = 1; ALTER DATABASE shop IS_TEMPLATE false");
    assertThat(admin.stateOf("ALTER DATABASE shop SET timezone = nowhere")).isEqualTo("22023");
    assertThat(admin.stateOf("ALTER DATABASE shop SET role = other")).isEqualTo("0A000");

    assertThat(connect("shop").run("RESET ALL; SHOW search_path")).containsExactly("a, b");
    assertThat(
            new TestSession(store, TestSession.node(0), Map.of("database", "shop", "app.n", "2"))
                .run("SHOW app.n"))
        .containsExactly("2");
    admin.run("ALTER DATABASE shop RESET search_path");
    assertThat(connect("shop").run("SELECT setconfig FROM pg_db_role_setting"))
        .containsExactly("{app.n=1}");
  }

  @Test
  void alterDatabase_setInTheDefaultOne_holdsUnderAllItsNames() {
    admin.run(
        "ALTER DATABASE postgres SET app.n = 1; ALTER DATABASE isochrone SET app.m = 2; CREATE DATABASE shop");

    for (String name : List.of("isochrone", "postgres", "unknown")) {
      assertThat(connect(name).run("SHOW app.n")).containsExactly("1");
    }
    assertThat(admin.run("TABLE pg_db_role_setting")).containsExactly("5|0|{app.n=1,app.m=2}");
    assertThat(connect("shop").stateOf("SHOW app.n")).isEqualTo("42704");
    admin.run("CREATE ROLE guest; SET ROLE guest");
    assertThat(admin.stateOf("ALTER DATABASE isochrone RESET ALL")).isEqualTo("42501");
    admin.run("RESET ROLE; DROP SCHEMA public CASCADE");
    assertThat(connect("isochrone").run("SHOW app.m")).containsExactly("2");
  }

  @Test
  void regclass_ofAnotherDatabase_isRefused() {
    admin.run("CREATE TABLE t ()");
    assertThat(admin.run("SELECT 'isochrone.public.t'::regclass")).containsExactly("t");
    assertThat(admin.stateOf("SELECT 'other.public.t'::regclass")).isEqualTo("0A000");
  }

  @Test
  void connect_toAnUnknownNameThatAStoredSettingForbids_fails() {
    admin.run("ALTER DATABASE isochrone SET isochrone.unknown_database = 'error'");

    assertThatThrownBy(() -> connect("shop")).hasMessageContaining("\"shop\" does not exist");
    assertThat(connect("postgres").run("SELECT current_database()")).containsExactly("isochrone");
  }

  @Test
  void connect_byTheLifeOfTheName_reachesTheDefaultOrTheDatabaseOrNothing() {
    TestSession early = connect("shop");
    assertThat(early.run("SELECT current_database()")).containsExactly("isochrone");
    assertThat(early.notices()).isEmpty();
    assertThatThrownBy(() ->
            new TestSession(
                store,
                TestSession.node(0),
                Map.of("database", "shop", "isochrone.unknown_database", "error")))
        .hasMessageContaining("does not exist");

    admin.run("CREATE DATABASE shop");
    TestSession inside = connect("shop");
    assertThat(early.stateOf("SELECT 1")).isEqualTo("57P01");
    assertThat(connect("shpo").notices()).hasSize(1);
    assertThat(inside.stateOf("DROP DATABASE shop")).isEqualTo("55006");
    inside.run("CREATE TABLE t (id int); BEGIN; CREATE TABLE late (id int)");

    admin.run("ALTER DATABASE shop ALLOW_CONNECTIONS false");
    assertThatThrownBy(() -> connect("shop")).hasMessageContaining("not currently accepting");
    admin.run("DROP DATABASE shop");
    assertThatThrownBy(() -> connect("shop")).hasMessageContaining("does not exist");
    admin.run("CREATE DATABASE shop");
    assertThat(inside.stateOf("COMMIT")).isEqualTo("57P01");
    assertThat(store.tables().all()).hasSize(1);
  }

  @Test
  void create_prefixOfAnExistingSchema_isRefused() {
    admin.run("CREATE SCHEMA shop__old");
    assertThat(admin.stateOf("CREATE DATABASE shop")).isEqualTo("42P06");
  }

  @Test
  void create_fromATemplate_hasIndependentObjectsAndRows() {
    admin.run("CREATE DATABASE a");
    connect("a")
        .run(
            """
            CREATE SCHEMA s; CREATE TYPE e AS ENUM ('x', 'y');
            CREATE TABLE s.p (id serial PRIMARY KEY, e e UNIQUE); CREATE TABLE c (p int REFERENCES s.p);
            INSERT INTO s.p (e) VALUES ('x'); INSERT INTO c VALUES (1);
            CREATE VIEW v AS SELECT e FROM a.s.p; CREATE MATERIALIZED VIEW m AS TABLE v
            """);
    admin.run("CREATE DATABASE \"A__1\" TEMPLATE a; DROP DATABASE a");
    TestSession copy = connect("A__1");

    assertThat(copy.run("TABLE m")).containsExactly("x");
    assertThat(
            copy.run(
                "INSERT INTO s.p (e) VALUES ('y'); REFRESH MATERIALIZED VIEW m; TABLE m ORDER BY 1"))
        .containsExactly("x", "y");
    assertThat(copy.stateOf("INSERT INTO s.p (e) VALUES ('x')")).isEqualTo("23505");
    assertThat(copy.stateOf("DELETE FROM s.p")).isEqualTo("23503");
    assertThat(copy.stateOf("DROP TYPE e")).isEqualTo("2BP01");
  }

  @Test
  void drop_ofManyNames_forgetsTheOldest() {
    for (int i = 0; i <= Databases.DROPPED_MAX; i++) {
      admin.run("CREATE DATABASE d%s; DROP DATABASE d%1$s".formatted(i));
    }
    assertThat(store.tables().all()).hasSize(Databases.DROPPED_MAX);
    assertThatThrownBy(() -> connect("d1")).hasMessageContaining("does not exist");
  }

  @Test
  void temporaryObjects_besideAnotherSession_stayPrivate() {
    TestSession other = connect("postgres");
    other.run("CREATE TABLE shared (a int, b int)");
    StoredTables before = store.tables();
    admin.run(
        "CREATE TEMP TABLE t (id serial UNIQUE); INSERT INTO t DEFAULT VALUES; CREATE TEMP VIEW v AS TABLE shared");

    assertThat(store.tables()).isSameAs(before);
    assertThat(other.stateOf("TABLE t")).isEqualTo("42P01");
    assertThat(admin.stateOf("CREATE TABLE u (id int DEFAULT nextval('t_id_seq'))"))
        .isEqualTo("0A000");
    other.run("ALTER TABLE shared DROP b");
    assertThat(admin.run("TABLE t")).containsExactly("1");
    assertThat(admin.stateOf("TABLE v")).isEqualTo("42P17");
  }

  @Test
  void create_duringAnUpgrade_isRefused() {
    store.setFormatLevel(3);
    assertThat(admin.stateOf("CREATE DATABASE shop")).isEqualTo("0A000");
    assertThat(admin.stateOf("CREATE TEMP TABLE t (id int)")).isEqualTo("0A000");
  }

  private TestSession connect(String database) {
    return new TestSession(store, TestSession.node(++nodes), Map.of("database", database));
  }
}
