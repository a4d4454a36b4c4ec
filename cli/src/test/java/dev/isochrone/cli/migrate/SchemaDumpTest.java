package dev.isochrone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class SchemaDumpTest extends TwoDatabases {
  @Test
  void restore_textsThatLookLikeTheScript_keepsThem() throws Exception {
    String text = "a';\n\n-- Name: x; Type: TABLE; Schema: -; Owner: \n\\restrict $$ {fn x} ? \"";
    Jdbc.execute(
        source,
        """
        CREATE TABLE "it's; $a$" (a text DEFAULT $q$%1$s$q$);
        CREATE FUNCTION f() RETURNS text LANGUAGE sql AS $f$SELECT $q$%1$s$q$$f$
        """
            .formatted(text));
    copySchema();

    assertThat(Catalog.rows(target, "INSERT INTO \"it's; $a$\" DEFAULT VALUES RETURNING a, f()"))
        .containsExactly(List.of(text, text));
  }

  @Test
  void restore_grantOfPostgres17_keepsTheOtherPrivileges() throws Exception {
    Jdbc.execute(target, "CREATE TABLE t (a int); CREATE ROLE app");
    target.setAutoCommit(false);
    var grant = new SchemaDump.Step("ACL", "t", "GRANT SELECT,MAINTAIN,UPDATE ON TABLE t TO app");

    assertThat(new SchemaDump(List.of(grant)).restore(target))
        .singleElement()
        .asString()
        .contains("warning: acl t", "MAINTAIN has no effect");
    assertThat(Jdbc.hasRows(target, "SELECT 1 WHERE has_table_privilege('app', 't', 'UPDATE')"))
        .isTrue();
  }

  @Test
  void restore_unsupportedTable_fails() throws Exception {
    Jdbc.execute(source, "CREATE TABLE t (a money)");

    assertThatThrownBy(this::copySchema).hasMessageContainingAll("table t", "money");
  }

  @Test
  void fingerprint_changesOnlyWithTheApplicationsDefinitions() throws Exception {
    Jdbc.execute(source, "CREATE TABLE t (a serial)");
    String before = dump().fingerprint();
    Jdbc.execute(
        source,
        """
        INSERT INTO t DEFAULT VALUES;
        CREATE SCHEMA isochrone_migrate;
        CREATE FUNCTION isochrone_migrate.f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END';
        CREATE TRIGGER isochrone_migrate BEFORE INSERT ON t EXECUTE FUNCTION isochrone_migrate.f();
        ALTER TABLE t REPLICA IDENTITY FULL, ENABLE ALWAYS TRIGGER isochrone_migrate;
        CREATE PUBLICATION isochrone_migrate FOR TABLE t
        """);
    assertThat(dump().fingerprint()).isEqualTo(before);

    Jdbc.execute(source, "CREATE INDEX ON t (a)");
    assertThat(dump().fingerprint()).isNotEqualTo(before);
  }

  @Test
  void refreshViews_viewOfAView_fillsTheInnerOneFirst() throws Exception {
    Jdbc.execute(
        source,
        """
        CREATE TABLE t AS SELECT 7 AS n;
        CREATE MATERIALIZED VIEW z AS TABLE t;
        CREATE VIEW m AS TABLE z;
        CREATE MATERIALIZED VIEW a AS TABLE m
        """);
    copySchema();
    copyRows();
    ViewRefresh.run(source, target);

    assertThat(Jdbc.texts(target, "TABLE a")).containsExactly("7");
  }

  @Test
  void refreshViews_zoneOfTheDatabaseAndAViewThroughAFunction_giveTheSourcesRows()
      throws Exception {
    Jdbc.execute(
        source,
        """
        ALTER DATABASE %s SET timezone = 'Europe/Berlin';
        CREATE MATERIALIZED VIEW z AS WITH one AS (SELECT '2024-02-29 23:30Z'::timestamptz AS at) SELECT at::date AS day FROM one;
        CREATE FUNCTION last_day() RETURNS date LANGUAGE sql STABLE AS 'SELECT day FROM public.z';
        CREATE MATERIALIZED VIEW a AS SELECT last_day()
        """
            .formatted(source.getCatalog()));
    copySchema();
    ViewRefresh.run(source, target);

    assertThat(Jdbc.texts(target, "TABLE a")).containsExactly("2024-03-01");
  }

  @Test
  void read_missingOrOldProgram_saysWhatToInstall(@TempDir Path directory) throws Exception {
    Path program = directory.resolve("pg_dump");
    assertThatThrownBy(() -> SchemaDump.read(program.toString(), Map.of(), List.of()))
        .hasMessageContainingAll("can't be started", "Install");

    Files.writeString(program, "#!/bin/sh\necho server version mismatch \"$@\" >&2; exit 1");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    assertThatThrownBy(
            () -> SchemaDump.read(program.toString(), Map.of("PGPASSWORD", "secret"), List.of()))
        .hasMessageContainingAll("too old", "Install")
        .hasMessageNotContaining("secret");
  }
}
