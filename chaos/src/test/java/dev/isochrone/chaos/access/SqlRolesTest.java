package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Privileges and policies of SQL beside the grants and the other interfaces of a cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class SqlRolesTest {
  private static final String PASSWORD = "battery-staple";
  private static final String HIDDEN = "confidential";

  private SecuredCluster cluster;
  private Sql root;
  private Path password;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {

    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    password = Files.writeString(dir.resolve("password"), PASSWORD);
    var _ = cluster.issue("tool", Optional.empty());
    cluster.administer(
        "user create root --password-file " + password,
        "user create old --password-file " + password,
        "grant admin to root",
        "grant schema to cert:tool",
        "grant admin to cert:local",
        "grant writer to old",
        "grant schema to old",
        "grant admin where action in read,write,delete,history,monitor,operate to cert:tool",
        "auth enable");
    root = connect(EU, "root");
    root.run(
        """
        CREATE ROLE tenant;
        CREATE USER app NOINHERIT IN ROLE tenant PASSWORD 'battery-staple';
        ALTER ROLE app SET app.org = 1;
        CREATE TABLE orgs (id int PRIMARY KEY);
        CREATE TABLE docs (id serial PRIMARY KEY, org int REFERENCES orgs, body text UNIQUE);
        INSERT INTO orgs VALUES (1), (2);
        INSERT INTO docs (org, body) VALUES (2, 'confidential'), (1, '20');
        CREATE VIEW every AS TABLE docs;
        CREATE VIEW org_count AS SELECT count(*) FROM orgs;
        CREATE MATERIALIZED VIEW copied AS TABLE every;
        GRANT ALL ON docs, docs_id_seq, org_count TO tenant;
        ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own ON docs USING (org = current_setting('app.org', true)::int)
        """);
  }

  @AfterAll
  void stop() throws SQLException {
    root.close();
    cluster.close();
  }

  private Sql connect(Region region, String user) {
    return cluster.connectSql(region, user, PASSWORD);
  }

  private static void assertRefused(Sql sql, String... statements) {
    assertThat(statements).allSatisfy(each -> assertThat(sql.state(each)).isEqualTo("42501"));
  }

  @Test
  void role_withoutGrants_usesItsPrivilegesFromAnotherRegion() throws Exception {
    try (Sql app = connect(US, "app")) {
      assertRefused(app, "TABLE docs", "SET ROLE root", "SET SESSION AUTHORIZATION root");
      app.run("SET ROLE tenant", "INSERT INTO docs (org, body) VALUES (1, '30')", "NOTIFY changed");
      assertThat(app.rows("SELECT sum(body::int) FROM docs")).containsExactly("50");
      assertThat(app.rows("TABLE org_count")).containsExactly("2");
      // The store accepts the table orgs by now, because of the view and the foreign key.
      assertRefused(
          app,
          "TABLE orgs",
          "DELETE FROM orgs",
          "TRUNCATE orgs CASCADE",
          "DROP TABLE orgs CASCADE",
          "CREATE INDEX ON orgs (id)",
          "SELECT * FROM verify_indexes('orgs')",
          "UPDATE docs SET org = 2");
      await()
          .atMost(DEADLINE)
          .untilAsserted(() -> {
            app.run("SELECT pg_stat_statements_reset()");
            assertThat(
                    app.rows("UPDATE docs SET org = 1 WHERE id < 3 RETURNING body, current_user"))
                .containsExactly("20 tenant");
            assertThat(app.rows("SELECT sum(round_trips) FROM pg_stat_statements"))
                .containsExactly("1");
          });
      app.run("DELETE FROM docs WHERE body = '30'", "PREPARE again AS TABLE docs");
      root.run("REVOKE tenant FROM app");
      await().atMost(DEADLINE).until(() -> app.state("EXECUTE again"), "42501"::equals);
    }
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.administer("audit export"))
                .contains("sql as tenant", "sql_role_app", "app sql"));
  }

  @Test
  void grantsOnAllTables_inSql_showNoHiddenRow() throws Exception {
    try (Sql old = connect(EU, "old")) {
      old.run("SET app.org = 1", "SET isochrone.rewrite = off");
      assertThat(old.rows("TABLE every")).contains("2 1 20").noneMatch(row -> row.contains(HIDDEN));
      assertThat(old.rows("EXPLAIN ANALYZE TABLE docs")).last().asString().startsWith("Ran");
      assertThatThrownBy(() -> old.run("UPDATE docs SET id = 1"))
          .hasMessageContaining("Key already exists");
      assertRefused(
          old,
          "TABLE copied",
          "REFRESH MATERIALIZED VIEW copied",
          "SELECT * FROM docs AS OF SYSTEM TIME '-1 ms'",
          "SELECT * FROM verify_indexes('docs')",
          "SELECT * FROM isochrone_conflicts('docs')",
          "SELECT * FROM erase_preview('docs', 1)",
          "TRUNCATE docs",
          "CREATE INDEX ON docs ((body::int))",
          "ALTER TABLE docs DISABLE ROW LEVEL SECURITY",
          "GRANT SELECT ON every TO old",
          "CREATE OR REPLACE VIEW org_count AS SELECT count(*) FROM docs",
          "ALTER ROLE old BYPASSRLS");
      assertThat(old.state("COPY docs FROM STDIN")).isEqualTo("0A000");
    }
    assertThat(
            root.state(
                "CREATE MATERIALIZED VIEW live WITH (refresh = 'continuous') AS SELECT count(*) FROM docs"))
        .isEqualTo("0A000");
  }

  @Test
  void grantsOnAllTables_outsideSql_reachNoRowUnderPolicies() throws Exception {
    assertThat(cluster.runAs("tool", "get orgs 1").exit()).isZero();
    assertThat(
            List.of(
                "get docs 1",
                "scan docs",
                "scan copied",
                "history docs 1",
                "delete docs 1",
                "conflicts list docs",
                "export docs --format csv",
                "scan docs --index docs_body_key 20",
                "watch docs",
                "verify",
                "lost list"))
        .allSatisfy(command ->
            assertThat(cluster.runAs("tool", command).output())
                .contains("NOT_PERMITTED")
                .doesNotContain(HIDDEN));
    try (IsochroneClient tool = cluster.connect("tool")) {
      assertThat(tool.directory().tables().values())
          .filteredOn(
              table -> table.attributes().links().isOwnedBy(TableName.parse("default.docs")))
          .hasSize(2)
          .allSatisfy(part ->
              assertThat(cluster.runAs("tool", "scan " + part.name()).output())
                  .contains("row security"));
    }
    cluster.administer("grant admin on docs to cert:tool");
    assertThat(cluster.runAs("tool", "get docs 1").output()).contains(HIDDEN);
  }

  @Test
  void droppedUser_withPrivileges_leavesThemToNoNamesake() throws Exception {
    String create = "user create ann --password-file " + password;
    cluster.administer(create, "role create staff", "grant staff to ann");
    root.run("GRANT SELECT ON orgs TO staff", "GRANT SELECT ON docs TO ann");
    try (Sql ann = connect(EU, "ann")) {
      assertThat(ann.rows("TABLE orgs")).hasSize(2);
    }
    cluster.administer("user drop ann");

    assertThat(cluster.runAs(SecuredCluster.LOCAL, create).output())
        .contains("SQL has a role or privileges");
    assertThat(root.state("CREATE USER ann")).isEqualTo("42710");
    root.run("DROP OWNED BY ann");
    cluster.administer(create);
  }

  @Test
  void view_inAnotherSchema_needsOnlyGrantsOnItsTables() throws Exception {
    root.run("CREATE SCHEMA reports; CREATE VIEW reports.orgs AS TABLE public.orgs");
    cluster.administer(
        "user create narrow --password-file " + password, "grant reader on orgs to narrow");
    try (Sql narrow = connect(EU, "narrow")) {
      assertThat(narrow.rows("TABLE reports.orgs")).hasSize(2);
    }
  }

  @Test
  void function_thatANodeCalls_lacksItsRights() throws Exception {
    try (Sql old = connect(EU, "old")) {
      old.run(
          """
          CREATE FUNCTION peek() RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RAISE '%', (SELECT max(body) FROM docs); END $$;
          CREATE TABLE parent (id int PRIMARY KEY);
          CREATE TABLE child (id int REFERENCES parent ON DELETE SET NULL CHECK (id IS NOT NULL OR peek()));
          INSERT INTO parent VALUES (1);
          INSERT INTO child VALUES (1)
          """);
      String erase = "SELECT * FROM erase_preview('parent', 1)";
      assertRefused(old, erase);
      old.run("ALTER FUNCTION peek SECURITY DEFINER");
      assertThatThrownBy(() -> old.run(erase)).hasMessageContaining("<NULL>");
      old.run("SET session_replication_role = replica", "INSERT INTO child VALUES (2)");
    }
  }

  @Test
  void grantOfSchema_lendsNoRights() throws Exception {
    root.run(
        "CREATE VIEW base AS SELECT 'a' AS body; CREATE VIEW front AS TABLE base; GRANT SELECT ON front TO old",
        "CREATE ROLE gone SUPERUSER",
        "DROP ROLE gone",
        "CREATE TABLE later (id int PRIMARY KEY)",
        "CREATE MATERIALIZED VIEW tally WITH (refresh = 'continuous') AS SELECT count(*) FROM later",
        "DROP MATERIALIZED VIEW tally",
        "ALTER TABLE later ENABLE ROW LEVEL SECURITY");
    try (Sql old = connect(EU, "old")) {
      assertRefused(old, "CREATE OR REPLACE VIEW base AS SELECT body FROM docs");
    }
    assertThat(cluster.runAs("tool", "table undrop sql_role_gone").output())
        .contains("must be owner");
    assertThat(List.of("table undrop tally", "table alter later --history 1h"))
        .allSatisfy(command ->
            assertThat(cluster.runAs("tool", command).output()).contains("row security"));
  }

  @Test
  void policy_onTheTenant_choosesItsHome() throws Exception {
    root.run(
        """
        CREATE TABLE shops (id int PRIMARY KEY) WITH (locality = 'by-row');
        CREATE TABLE sales (id int PRIMARY KEY, shop int NOT NULL REFERENCES shops) WITH (home_of = 'shop');
        INSERT INTO shops VALUES (1), (2);
        INSERT INTO sales VALUES (1, 1), (2, 2);
        ALTER TABLE sales ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own ON sales USING (shop = current_setting('app.shop')::int)
        """);
    try (Sql old = connect(EU, "old")) {
      old.run("SET app.shop = 1", "SET isochrone.regions = local");
      assertThat(old.rows("SELECT id FROM sales")).containsExactly("1");
      assertThat(old.rows("DELETE FROM sales RETURNING id")).containsExactly("1");
    }
  }

  @Test
  void copies_ofProtectedRows_showNoHiddenOne(@TempDir Path dir) throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("key");
    String restore = "restore --from " + place + " --table docs --as earlier";
    cluster.administer("backup run --once --to " + place);
    assertThat(cluster.runAs(SecuredCluster.LOCAL, restore).output())
        .contains("no row security until");
    cluster.administer(restore + " --waive access-control");
    root.run("CREATE DATABASE model");
    try (Sql model = cluster.connectSql(EU, "root", PASSWORD + "&PGDBNAME=model")) {
      model.run(
          "CREATE TABLE t (id int); ALTER TABLE t ENABLE ROW LEVEL SECURITY; GRANT SELECT ON t TO PUBLIC");
    }
    root.run("CREATE USER copier CREATEDB PASSWORD '" + PASSWORD + "'");

    try (Sql old = connect(EU, "old");
        Sql copier = connect(EU, "copier")) {
      assertThat(old.rows("TABLE earlier")).isEmpty();
      assertThatThrownBy(() -> copier.run("CREATE DATABASE mine TEMPLATE model"))
          .hasMessageContaining("row-level security");
    }
  }

  @Test
  void rowSecurity_withMultiMaster_isRefusedInEitherOrder() {
    assertThat(
            List.of(
                "CREATE TABLE mm (id int PRIMARY KEY) WITH (policy = 'merge'); ALTER TABLE mm ENABLE ROW LEVEL SECURITY",
                "CREATE TABLE mm (id int PRIMARY KEY); ALTER TABLE mm ENABLE ROW LEVEL SECURITY; ALTER TABLE mm SET (policy = 'merge')"))
        .allSatisfy(
            each -> assertThatThrownBy(() -> root.run(each)).hasMessageContaining("row security"));
  }

  @Test
  void owner_withoutGrants_migratesItsSchema() throws Exception {
    root.run(
        "CREATE USER dev CREATEDB PASSWORD '" + PASSWORD + "'; CREATE SCHEMA AUTHORIZATION dev");
    try (Sql dev = connect(EU, "dev")) {
      dev.run(
          "CREATE TABLE a (id serial PRIMARY KEY, n int); INSERT INTO a (n) VALUES (1); CREATE TABLE b (a int REFERENCES a ON DELETE CASCADE)",
          "INSERT INTO b VALUES (1)");
    }
    try (Sql dev = connect(EU, "dev")) {
      dev.run(
          "ALTER TABLE a ALTER n TYPE text; ALTER TABLE b RENAME TO c",
          "CREATE INDEX CONCURRENTLY ON a (n)",
          "CREATE MATERIALIZED VIEW m AS TABLE a",
          "SELECT setval('a_id_seq', 5)",
          "DELETE FROM a",
          "TRUNCATE c",
          "CREATE DATABASE trial",
          "DROP DATABASE trial",
          "DROP SCHEMA dev CASCADE");
      assertRefused(
          dev, "CREATE TABLE public.d (id int)", "ALTER USER root PASSWORD 'long enough, but no'");
    }
    root.run(
        "BEGIN",
        "SAVEPOINT s",
        "DROP USER dev",
        "CREATE USER undone PASSWORD '" + PASSWORD + "'",
        "ROLLBACK TO s",
        "COMMIT");
    assertThat(cluster.administer("user list")).contains("dev").doesNotContain("undone");
    root.run("DROP USER dev");
    assertThat(cluster.administer("user list")).doesNotContain("dev");
  }
}
