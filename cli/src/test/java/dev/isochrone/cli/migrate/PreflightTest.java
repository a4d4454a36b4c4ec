package dev.isochrone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class PreflightTest extends TwoDatabases {
  @Test
  void run_ordinarySchema_findsNothingAndChangesNothing() throws Exception {
    createAllTypes();
    Jdbc.execute(
        source,
        """
        ALTER SCHEMA public OWNER TO postgres;
        GRANT ALL ON SCHEMA public TO PUBLIC;
        CREATE TABLE users (id serial PRIMARY KEY, mail varchar(99) NOT NULL UNIQUE, bio text, facts jsonb,
          state varchar(9) CHECK (state IN ('a', 'b')), at timestamp DEFAULT (now() AT TIME ZONE 'utc'))
          WITH (fillfactor = 90, autovacuum_vacuum_scale_factor = 0.01, toast.autovacuum_enabled = off);
        ALTER TABLE users ALTER bio SET STATISTICS 500;
        CREATE TABLE drafts (id int GENERATED ALWAYS AS IDENTITY, author int NOT NULL REFERENCES users INITIALLY DEFERRED);
        ALTER TABLE drafts RENAME TO posts;
        CREATE INDEX ON users (mail varchar_pattern_ops) WITH (fillfactor = 70);
        CREATE INDEX ON users USING brin (at);
        CREATE INDEX ON users USING hash (lower(bio)) WHERE facts ?? 'a';
        CREATE VIEW recent AS SELECT mail, extract(year FROM at), trim(bio) FROM users WHERE mail NOT ILIKE 'a%' AND at > current_date - 7;
        GRANT ALL ON users TO PUBLIC;
        REVOKE TRUNCATE ON users FROM PUBLIC;
        ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC
        """);
    SchemaDump before = dump();

    assertThat(check()).isEmpty();
    assertThat(dump()).isEqualTo(before);
    assertThat(Jdbc.texts(target, Catalog.relationsWhere("true"))).isEmpty();
  }

  @Test
  void run_manyObstacles_namesEach() throws Exception {
    Jdbc.execute(
        source,
        """
        CREATE EXTENSION seg;
        CREATE EXTENSION pg_trgm;
        CREATE TABLE cash (id serial PRIMARY KEY, a money);
        CREATE TABLE parts (a int) PARTITION BY RANGE (a, abs(a));
        CREATE UNLOGGED TABLE cache (a text);
        CREATE INDEX fuzzy ON cache USING gin (a gin_trgm_ops);
        CREATE INDEX spans ON cache (seg_size('1'::seg));
        CREATE RULE twice AS ON DELETE TO cache DO (NOTIFY a; NOTIFY b);
        CREATE TRIGGER always BEFORE UPDATE ON cache FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
        ALTER TABLE cache ENABLE ALWAYS TRIGGER always;
        CREATE MATERIALIZED VIEW kept AS SELECT 1 AS a;
        CREATE FUNCTION cubes() RETURNS text LANGUAGE sql AS 'SELECT a FROM cache GROUP BY CUBE (a)';
        CREATE PUBLICATION news;
        CREATE TABLE tuned (a char(2) PRIMARY KEY);
        INSERT INTO tuned VALUES ('');
        ALTER TABLE tuned ALTER a SET STORAGE EXTERNAL, CLUSTER ON tuned_pkey;
        SELECT lo_create(0);
        ALTER DATABASE %s SET app.key = 'secret';
        CREATE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT 0; SELECT 1; END
        """
            .formatted(source.getCatalog()));
    Jdbc.execute(target, "ALTER DATABASE isochrone LOCALE 'C'");

    assertThat(check())
        .contains(
            "error: table cash",
            "error: table parts",
            "error: rule cache twice",
            "error: function one()",
            "error: large objects",
            "SET LOGGED",
            "an empty text",
            "ENABLE ALWAYS",
            "warning: extension seg",
            "warning: index spans",
            "warning: public.kept",
            "warning: function cubes()",
            "warning: publication news",
            "setting app.key",
            "warning: collation")
        .doesNotContain("secret", "syntax error", "warning: table cash", "fuzzy", "table tuned");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          numeric          | 1.5                     | 'NaN'
          numeric          | repeat('9', 153)::numeric | repeat('9', 160)::numeric
          item[]           | ARRAY[ROW(1)::item]     | ARRAY[ROW('Infinity')::item]
          int[]            | '{}'                    | '{{1}}'
          int[]            | '{1}'                   | '[0:0]={1}'
          timestamptz      | 'infinity'              | '294270-01-01'
          jsonb            | concat(repeat('[', 200), repeat(']', 200))::jsonb | concat(repeat('[', 201), repeat(']', 201))::jsonb
          text UNIQUE      | repeat('a', 4000)       | repeat('a', 4097)
          text             | 'a'                     | repeat('a', 16777217)
          """)
  void run_valueAtALimit_agreesWithTheEngine(String type, String good, String bad)
      throws Exception {
    Jdbc.execute(
        source,
        "CREATE DOMAIN amount AS numeric; CREATE TYPE item AS (n amount); CREATE TABLE t (a %s); INSERT INTO t VALUES (%s)"
            .formatted(type, good));
    assertThat(ValueChecks.run(source)).isEmpty();
    copySchema();
    copyRows();

    Jdbc.execute(source, "UPDATE t SET a = " + bad);
    assertThat(ValueChecks.run(source))
        .singleElement()
        .asString()
        .contains("error: public.t", "affected: 1.");
    assertThatThrownBy(this::copyRows).isInstanceOf(SQLException.class);
  }

  @Test
  void run_rowsOlderThanTheirChecks_namesTheChecks() throws Exception {
    Jdbc.execute(
        source,
        """
        CREATE DOMAIN amount AS int;
        CREATE TABLE t AS SELECT 0::amount AS a;
        ALTER TABLE t ADD CONSTRAINT of_table CHECK (a > 0) NOT VALID, ADD CONSTRAINT met CHECK (a = 0) NOT VALID;
        ALTER DOMAIN amount ADD CONSTRAINT of_domain CHECK (VALUE > 0) NOT VALID
        """);

    assertThat(check()).contains("check of_table", "check of_domain").doesNotContain("check met");
  }

  @Test
  void run_roleThatTheTargetLacks_blocksWhereRightsWouldGrow() throws Exception {
    String role = source.getCatalog();
    Jdbc.execute(
        source,
        """
        CREATE ROLE %1$s;
        CREATE TABLE owned (a serial);
        ALTER TABLE owned OWNER TO %1$s;
        CREATE TABLE t (a int);
        GRANT SELECT ON t TO %1$s
        """
            .formatted(role));
    try {
      assertThat(check())
          .contains("warning: owner " + role, "warning: role \"" + role)
          .doesNotContain("error");

      Jdbc.execute(
          source,
          """
          ALTER TABLE t ENABLE ROW LEVEL SECURITY;
          CREATE POLICY p ON t AS RESTRICTIVE TO %1$s USING (a > 0);
          CREATE FUNCTION f() RETURNS int LANGUAGE sql SECURITY DEFINER AS 'SELECT 1';
          ALTER FUNCTION f OWNER TO %1$s
          """
              .formatted(role));
      assertThat(check()).contains("error: owner " + role, "error: role \"" + role);

      Jdbc.execute(target, "CREATE ROLE " + role);
      assertThat(check()).isEmpty();

      Jdbc.execute(source, "SET ROLE " + role);
      assertThat(SourceChecks.run(source).toString())
          .contains("REPLICATION", "Grant it CREATE", "Only its owner", "BYPASSRLS");
    } finally {
      Jdbc.execute(source, "RESET ROLE; DROP OWNED BY %1$s; DROP ROLE %1$s".formatted(role));
    }
  }

  @Test
  void run_functionsThatIsochroneCannotPlan_blockIfATableNeedsThem() throws Exception {
    Jdbc.execute(
        source,
        """
        CREATE TABLE area (tx bigint, name varchar(9));
        CREATE FUNCTION next_tx() RETURNS bigint LANGUAGE sql AS 'SELECT txid_current()';
        CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN NEW.tx := next_tx(); RETURN NEW; END$$;
        CREATE FUNCTION sweep() RETURNS trigger LANGUAGE plpgsql AS $$DECLARE r record; BEGIN
          FOR r IN SELECT * FROM added LOOP DELETE FROM area WHERE name = r.name AND ctid IS NULL; END LOOP; RETURN NULL; END$$;
        CREATE FUNCTION report() RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN pg_current_wal_lsn(); END$$;
        CREATE FUNCTION fine() RETURNS trigger LANGUAGE plpgsql AS $$DECLARE r record; BEGIN -- Not txid_current().
          IF TG_TABLE_NAME = 'other' THEN NEW.n := NEW.n + 1; END IF;
          CREATE TEMP TABLE scratch (a int); INSERT INTO scratch VALUES (1);
          EXECUTE 'SELECT 1 AS a' INTO r; PERFORM r.a, (r).a, r.*, to_jsonb(r);
          PERFORM pg_notify('a', row_to_json(NEW)::text); RETURN NEW; END$$;
        CREATE TRIGGER a BEFORE INSERT ON area FOR EACH ROW EXECUTE FUNCTION stamp();
        CREATE TRIGGER b BEFORE INSERT ON area FOR EACH ROW EXECUTE FUNCTION fine();
        CREATE TRIGGER c AFTER INSERT ON area REFERENCING NEW TABLE added EXECUTE FUNCTION sweep()
        """);

    assertThat(check())
        .contains(
            "error: function next_tx()",
            "txid_current",
            "error: function sweep() at line 2",
            "ctid",
            "warning: function report()")
        .doesNotContain("fine", "stamp");
  }

  @Test
  void run_countedStatements_namesThoseThatOnlyIsochroneRefuses() throws Exception {
    // The server has not loaded the extension, so a table stands in for its view.
    Jdbc.execute(
        source, "CREATE TABLE t (a int, at timestamptz); CREATE EXTENSION pg_stat_statements");
    assertThat(check()).contains("shared_preload_libraries");
    Jdbc.execute(
        source,
        """
        ALTER VIEW pg_stat_statements RENAME TO original;
        CREATE VIEW pg_stat_statements AS SELECT oid AS dbid, 1 AS calls, unnest(ARRAY[
          'SELECT a FROM t WHERE a = $1', 'BEGIN', 'SELECT a FROM dropped', 'SELECT xmin FROM pg_class',
          'SELECT /* secret */ ctid, extract($1 from at) FROM t WHERE at > now() - interval $2']) AS query
        FROM pg_database WHERE datname = current_database()
        """);

    assertThat(check())
        .containsOnlyOnce("statement \"")
        .contains("warning: statement \"SELECT ctid, extract", "prepare 1 of")
        .doesNotContain("secret");
  }

  @Test
  void run_storedSettings_namesThemUntilTheTargetHasThem() throws Exception {
    Jdbc.execute(
        source,
        "ALTER DATABASE %1$s SET timezone = 'Asia/Tokyo'; ALTER DATABASE %1$s SET geqo = off"
            .formatted(source.getCatalog()));
    assertThat(check())
        .contains("setting timezone\n  The source's", "setting geqo\n  Isochrone refuses");

    Jdbc.execute(target, "ALTER DATABASE isochrone SET timezone = 'Asia/Tokyo'");
    assertThat(check()).doesNotContain("timezone");
  }

  @Test
  void run_policyBindsTheTargetsUser_blocks() throws Exception {
    Jdbc.execute(
        source,
        "CREATE TABLE t (a int); ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
    Jdbc.execute(target, "CREATE ROLE app; GRANT CREATE ON SCHEMA public TO app; SET ROLE app");

    assertThat(Preflight.run(source, target, libpq(), List.of()).toString())
        .contains("Isochrone as a role with BYPASSRLS");
  }

  @Test
  void run_targetInUseOrNotIsochrone_blocks() throws Exception {
    Jdbc.execute(target, "CREATE TABLE t (a int)");
    assertThat(check()).contains("error: the target", "not empty");

    try (Connection other = DriverManager.getConnection(sourceUrl)) {
      assertThat(Preflight.run(source, other, libpq(), List.of()).toString())
          .contains("not Isochrone");
    }
  }

  /** Leaves out the findings about the server's configuration and version. */
  private String check() throws Exception {
    try (Connection from = DriverManager.getConnection(sourceUrl);
        Connection to = server.connect()) {
      return Preflight.run(from, to, libpq(), List.of()).stream()
          .filter(finding -> !finding.subject().matches("max_.*"))
          .map(Finding::toString)
          .collect(Collectors.joining("\n"));
    }
  }
}
