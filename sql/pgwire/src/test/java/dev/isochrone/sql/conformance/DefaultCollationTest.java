package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.type.Collations;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The collations of whole databases, which case files can't choose. */
class DefaultCollationTest {
  private final MemoryStore store = new MemoryStore();
  private final TestServer server = TestServer.start(store);
  private String database = "isochrone";

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void upgrade_databaseWithTables_keepsItsCases() throws SQLException {
    store.setFormatLevel(3);
    run("CREATE TABLE t (a text COLLATE \"C\" CHECK (a = lower(a)))");
    run("INSERT INTO t VALUES ('Ä')");
    for (String early : List.of("CREATE EXTENSION citext", "SELECT 'a' COLLATE \"de-x-icu\"")) {
      assertThatThrownBy(() -> run(early)).hasMessageContaining("upgrade");
    }

    store.setFormatLevel(4);
    run("CREATE TABLE later (a text)");

    assertThat(
            run(
                "UPDATE t SET a = 'Ö' RETURNING lower(a) || lower('Ö') || lower(a COLLATE \"C.utf8\")"))
        .isEqualTo("ÖÖö");
    assertThat(run("SHOW lc_ctype")).isEqualTo("C");
  }

  @Test
  void oldTable_inADatabaseWithUnicode_keepsItsChecksIndexesAndViews() throws SQLException {
    run("CREATE TABLE fresh (a text)");
    store.setFormatLevel(3); // As if an old backup were restored.
    run("CREATE TABLE t (a text CHECK (a = lower(a)))");
    run(
        "CREATE MATERIALIZED VIEW v WITH (refresh = 'continuous') AS SELECT lower(a) FROM t GROUP BY 1");
    store.setFormatLevel(4);

    run("CREATE INDEX ON t (lower(a))");
    run("INSERT INTO t VALUES ('Ä')");
    run("REFRESH MATERIALIZED VIEW v");

    assertThat(run("SELECT a FROM t WHERE lower(a) = 'ä'")).isEqualTo("Ä");
    assertThat(run("TABLE v")).isEqualTo("Ä");
  }

  @Test
  void alterLocale_oldDatabase_getsUnicodeUnlessRowsDependOnCases() throws SQLException {
    store.setFormatLevel(3);
    run("CREATE TABLE t (a text CONSTRAINT low CHECK (a = lower(a)) CHECK (a LIKE '_'))");
    run(
        "CREATE MATERIALIZED VIEW v WITH (refresh = 'continuous') AS SELECT upper(a) FROM t GROUP BY 1");
    run("INSERT INTO t VALUES ('Ä')");
    String alter = "ALTER DATABASE isochrone LOCALE 'C.UTF-8'";
    assertThatThrownBy(() -> run(alter)).hasMessageContaining("upgrade");
    store.setFormatLevel(4);

    assertThatThrownBy(() -> run("DROP MATERIALIZED VIEW v; " + alter))
        .hasMessageContaining("lower(a)");
    run("ALTER TABLE t DROP CONSTRAINT low");
    assertThatThrownBy(() -> run(alter)).hasMessageContaining("upper(a)");
    assertThatThrownBy(() -> run("ALTER DATABASE isochrone LOCALE 'de_DE'"))
        .hasMessageContaining("not supported");
    run("DROP MATERIALIZED VIEW v; " + alter + "; CREATE UNIQUE INDEX low ON t (lower(a))");

    assertThat(run("SELECT a FROM t WHERE lower(a) = 'ä'")).isEqualTo("Ä");
    assertThatThrownBy(() -> run("INSERT INTO t VALUES ('ä')")).hasMessageContaining("duplicate");
  }

  @Test
  void alterLocale_outlastsTheTablesAndSparesOtherDatabases() throws SQLException {
    run("CREATE DATABASE other");
    run("CREATE TABLE t (a text); ALTER DATABASE isochrone LOCALE 'C'; DROP TABLE t");
    assertThat(run("SELECT lower('Ä')")).isEqualTo("Ä");
    database = "other";
    assertThat(run("SELECT lower('Ä')")).isEqualTo("ä");
    run("ALTER DATABASE other LOCALE 'C'");
    assertThat(run("SELECT lower('Ä')")).isEqualTo("Ä");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE UNIQUE INDEX ON t (a COLLATE \"C\")|CREATE TABLE u (a text REFERENCES t (a))",
        "CREATE VIEW v AS SELECT a COLLATE \"C\" FROM t|CREATE OR REPLACE VIEW v AS SELECT a COLLATE \"C\" FROM t",
        "CREATE VIEW v AS SELECT a COLLATE \"C\" FROM t|TABLE v",
        "CREATE MATERIALIZED VIEW v AS SELECT a COLLATE \"C\" FROM t|REFRESH MATERIALIZED VIEW v",
        "CREATE MATERIALIZED VIEW v WITH (refresh = 'continuous') AS SELECT a COLLATE \"C\", count(*) FROM t GROUP BY 1|REFRESH MATERIALIZED VIEW v",
        "ALTER TABLE t ADD CHECK (a COLLATE \"C\" > '')|ALTER TABLE t ALTER a TYPE varchar(9)"
      })
  void collateC_ofOldPrograms_worksDuringAndAfterAnUpgrade(String statements) throws SQLException {
    String[] steps = statements.split("\\|", -1);
    for (int level : List.of(3, 4)) {
      store.setFormatLevel(level);
      run("DROP TABLE IF EXISTS t, u CASCADE; CREATE TABLE t (a text); INSERT INTO t VALUES ('a')");
      run(steps[0]);
      assertThat(Schema.of(store.tables()).objects())
          .allMatch(each -> each.definition().formatLevel() <= level);
      store.setFormatLevel(4);
      run(steps[1]);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"LOCALE 'en_US.utf8'", "LOCALE_PROVIDER icu ICU_LOCALE 'de'"})
  void databaseWithALanguage_andItsCopy_sortByIt(String options) throws SQLException {
    run("CREATE DATABASE original " + options);
    database = "original";
    run("CREATE TABLE t (k text PRIMARY KEY, a varchar(9), e varchar(9))");
    run(
        "CREATE INDEX by_language ON t (a); CREATE INDEX by_bytes ON t (a varchar_pattern_ops); CREATE INDEX lowered ON t (lower(e))");
    run("INSERT INTO t SELECT w, w, w FROM unnest('{Z,ä,b}'::text[]) w");
    database = "isochrone";
    run("CREATE DATABASE other TEMPLATE original");
    database = "other";

    for (String key : List.of("k", "a", "lower(e)", "ROW(a, 1)", "ARRAY[k]")) {
      assertThat(run("SELECT k FROM t ORDER BY " + key + " LIMIT 3")).isEqualTo("ä b Z");
    }
    assertThat(run("SELECT min(k) || max(a) FROM t WHERE a > 'a' AND k < 'zz'")).isEqualTo("äZ");
    assertThat(run("EXPLAIN SELECT * FROM t WHERE a > 'a' ORDER BY a LIMIT 1"))
        .contains("Read forward t by index by_language");
    assertThat(run("EXPLAIN SELECT * FROM t WHERE a LIKE 'b%'")).contains("by_bytes");
    assertThat(run("EXPLAIN SELECT * FROM t WHERE lower(e) = lower('Ä')")).contains("lowered");
  }

  /** Indexes store ICU's sort keys. If this fails with another ICU, they need a new format. */
  @Test
  void sortKeysAndCases_ofTwoPlanes_areTheStoredOnes() {
    Hasher all = Hashing.murmur3_128().newHasher();
    for (String language : List.of("und", "de", "sv", "tr", "ja", "zh")) {
      Type type = Types.TEXT.withCollation(Collations.named(language + "-x-icu"));
      for (int c = 1; c < 0x20000; c++) {
        String text = Character.toString(c);
        all.putBytes(type.sortKey(text).shared())
            .putUnencodedChars(type.rules().lower(text) + type.rules().upper(text));
      }
    }
    assertThat(all.hash()).hasToString("d28ac05bcaeef6fa9983c952cc78d991");
  }

  private String run(String sql) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(server.url().replace("isochrone", database));
        Statement statement = connection.createStatement()) {
      StringJoiner values = new StringJoiner(" ");
      boolean hasRows = statement.execute(sql);
      while (hasRows && statement.getResultSet().next()) {
        values.add(statement.getResultSet().getString(1));
      }
      return values.toString();
    }
  }
}
