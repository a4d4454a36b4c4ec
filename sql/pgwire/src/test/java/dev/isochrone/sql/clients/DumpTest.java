package dev.isochrone.sql.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.testing.Postgres;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However objects travel, PostgreSQL must in the end dump them as it dumps the originals. */
@Tag("ci")
class DumpTest {
  private static Path directory;
  private static Postgres postgres;
  private static String original;

  private final TestServer server = TestServer.start();
  private Clients ours;

  @BeforeAll
  static void dumpOriginals(@TempDir Path temporary) throws Exception {
    directory = temporary;
    postgres = Postgres.start();
    Clients theirs = restoreInPostgres(Clients.resource("dumped.sql"));
    original = theirs.tool("pg_dump", "");
  }

  @BeforeEach
  void connect() {
    ours = new Clients(server.url(), directory);
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  @AfterAll
  static void stopPostgres() throws Exception {
    postgres.close();
  }

  @Test
  void dump_everyKindOfObject_restoresIntoPostgres() throws Exception {
    ours.script(Clients.resource("dumped.sql"));
    assertHasOriginals();
  }

  @Test
  void restore_dumpOfPostgres_keepsEverything() throws Exception {
    ours.script(original);
    assertHasOriginals();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--if-exists", "--single-transaction"})
  void restore_ownArchiveWithClean_replacesEverything(String option) throws Exception {
    ours.script(Clients.resource("dumped.sql"));
    ours.tool("pg_dump", "", "--format=custom", "--file=archive");
    ours.script("DELETE FROM books");
    ours.tool("pg_restore", "", "--clean", option, "archive");
    assertHasOriginals();
  }

  @Test
  void dump_viewWithColumnNamesAndOddHomeColumn_keepsBoth() throws Exception {
    ours.script(
        """
        CREATE TABLE t ("*/ '\\" text) WITH (home_column = '*/ ''\\');
        CREATE VIEW v (a, b) AS SELECT 1, count(*) FROM t;
        """);
    String dump = ours.tool("pg_dump", "", "--clean", "--if-exists");
    ours.script(dump);

    assertThat(restoreInPostgres(dump).script("SELECT a, b FROM v")).isEqualTo("1|0\n");
    assertThat(ours.script("SELECT reloptions[1], relchecks FROM pg_class WHERE relname = 't'"))
        .isEqualTo("home_column=*/ '\\|0\n");
    assertThat(ours.tool("pg_dump", "-c isochrone.dump_placement=off")).doesNotContain("/*");
  }

  @Test
  void dump_withoutCitext_needsNoSearchPath() throws Exception {
    String objects =
        Clients.resource("dumped.sql")
            .replace("CREATE EXTENSION citext", "CREATE DOMAIN word AS text")
            .replace("citext", "word");
    ours.script(objects);
    String dump = ours.tool("pg_dump", "", "--clean", "--if-exists");
    ours.script(dump);

    assertThat(dump).contains("set_config('search_path', '', false)");
    assertThat(restoreInPostgres(dump).script("TABLE again")).isEqualTo("Zoë|2\n");
  }

  @Test
  void catalog_withTheSettingsOfARestore_hasItsOrdinaryForm() throws Exception {
    ours.script("CREATE TABLE t (a int PRIMARY KEY)");

    assertThat(
            ours.script(
                "SET row_security = off; SET search_path = ''; BEGIN READ ONLY; SELECT contype FROM pg_constraint"))
        .isEqualTo("p\n");
  }

  @Test
  void catalog_queryAboutOneTable_scansNoListOfRelations() throws Exception {
    String plan =
        ours.script(
            """
            EXPLAIN SELECT * FROM pg_attribute a LEFT JOIN pg_attrdef d ON adrelid = attrelid AND adnum = attnum
              JOIN pg_type t ON t.oid = atttypid JOIN pg_class c ON c.oid = attrelid
              JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = 'public' AND relname = 't'::varchar;
            EXPLAIN SELECT * FROM pg_index, pg_class c WHERE c.oid = indexrelid AND indrelid = 'pg_am'::regclass;
            EXPLAIN SELECT * FROM information_schema.columns WHERE table_name IN ('t', 'u');
            """);

    assertThat(plan)
        .contains("Lookup pg_class by relname")
        .doesNotContainPattern("Scan (?!pg_namespace)");
  }

  private void assertHasOriginals() throws Exception {
    String found =
        restoreInPostgres(ours.tool("pg_dump", "-c isochrone.dump_placement=off"))
            .tool("pg_dump", "");
    assertThat(Maps.difference(countLines(original), countLines(found))).hasToString("equal");
  }

  private static Clients restoreInPostgres(String script) throws Exception {
    Clients theirs = new Clients(postgres.newDatabase(), directory);
    theirs.script(script);
    return theirs;
  }

  /** Rows have no order, and each dump has a random key. */
  private static Map<String, Long> countLines(String dump) {
    return dump.lines()
        .filter(line -> !line.contains("restrict "))
        .collect(Collectors.groupingBy(line -> line, Collectors.counting()));
  }
}
