package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.model.Region;
import dev.isochrone.server.audit.AuditConfig;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.zone.config.SecurityConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeated point reads, at the home and in another region, while all that they depend on changes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class PointReadsTest {
  private static final String PASSWORD = "battery-staple";
  private final List<Sql> readers = new ArrayList<>();
  private Path dir;
  private SecuredCluster cluster;
  private Sql root;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    var audit = new AuditConfig(AuditLevel.ALL, 64 << 20, Optional.empty());
    cluster =
        new SecuredCluster(
            dir.resolve("cluster"),
            security -> new SecurityConfig(security.oidc(), audit, security.encryption()));
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    cluster.administer(
        "user create root --password-file " + password,
        "user create ann --password-file " + password,
        "grant admin to root",
        "grant admin to cert:local",
        "auth enable");
    root = cluster.connectSql(EU, "root", PASSWORD);
    for (Region region : List.of(EU, US)) {
      for (String level : List.of("strong", "leased")) {
        Sql reader = cluster.connectSql(region, "ann", PASSWORD);
        reader.run("SET isochrone.consistency = " + level);
        readers.add(reader);
      }
    }
  }

  @AfterAll
  void stop() throws SQLException {
    for (Sql reader : readers) {
      reader.close();
    }
    root.close();
    cluster.close();
  }

  private void create(String table, String options) throws SQLException {
    root.run(
        "CREATE TABLE %s (id serial PRIMARY KEY, name text UNIQUE, n int) %s; INSERT INTO %1$s (id, name, n) VALUES (1, 'a', 0); GRANT SELECT ON %1$s TO ann"
            .formatted(table, options));
    assertThat(read(table)).containsOnly("0");
  }

  /**
   * The values or SQLSTATEs of all readers, by key and by index, often enough to reuse the plans.
   */
  private Set<String> read(String table) {
    Set<String> answers = new HashSet<>();
    for (Sql reader : readers) {
      for (int i = 0; i < 6; i++) {
        answers.add(
            answer(
                reader,
                "SELECT n FROM " + table + (i % 2 == 0 ? " WHERE id = 1" : " WHERE name = 'a'")));
      }
    }
    return answers;
  }

  private static String answer(Sql reader, String query) {
    try (PreparedStatement statement = reader.connection().prepareStatement(query);
        ResultSet rows = statement.executeQuery()) {
      return rows.next() ? rows.getString(1) : "none";
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  @Test
  void read_followsPrivilegesPoliciesAndGrants() throws Exception {
    create("guarded", "");
    root.run(
        "ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON guarded USING (n > 0)");
    assertThat(read("guarded")).containsOnly("none");
    root.run("ALTER TABLE guarded DISABLE ROW LEVEL SECURITY; REVOKE SELECT ON guarded FROM ann");
    assertThat(read("guarded")).containsOnly("42501");
    cluster.administer("grant reader on guarded to ann");
    await().atMost(DEADLINE).until(() -> read("guarded"), Set.of("0")::equals);
    cluster.administer("revoke reader on guarded from ann");
    await().atMost(DEADLINE).until(() -> read("guarded"), Set.of("42501")::equals);
  }

  @Test
  void read_followsWritesAndRewrites() throws Exception {
    create("tenants", "WITH (locality = 'by-row')");
    root.run("UPDATE tenants SET n = 1");
    assertThat(read("tenants")).containsOnly("1");
    root.run("ALTER TABLE tenants ALTER n TYPE int USING n + 1");
    assertThat(read("tenants")).containsOnly("2");
    root.run("DROP TABLE tenants");
    assertThat(read("tenants")).isSubsetOf("42P01", "42501");
  }

  @Test
  void read_followsAMovedHome() throws Exception {
    create("moved", "");
    cluster.administer("home move moved --key 1 --to us-east");
    root.run("UPDATE moved SET n = 1 WHERE id = 1");
    assertThat(read("moved")).containsOnly("1");
  }

  @Test
  void read_ofALockedTable_waitsUntilItIsCancelled() throws Exception {
    create("locked", "");
    root.run("BEGIN", "LOCK locked");
    for (Sql reader : readers) {
      String cancel = "SELECT pg_cancel_backend(pid) FROM pg_locks WHERE NOT granted";
      CompletableFuture<String> state = reader.start("SELECT n FROM locked WHERE id = 1");
      await().atMost(DEADLINE).until(() -> !root.rows(cancel).isEmpty());
      assertThat(state.get()).isEqualTo("57014");
    }
    root.run("COMMIT");
    assertThat(read("locked")).containsOnly("0");
  }

  @Test
  void read_ofASubject_isAuditedEachTime_andEndsWithTheErasure() throws Exception {
    root.run(
        "CREATE TABLE people (id int PRIMARY KEY, name text, n int); GRANT SELECT ON people TO ann");
    Path key = Files.writeString(dir.resolve("subject.key"), "A".repeat(43) + "=");
    cluster.administer("subject create ada --rows people/1 --key file:" + key);
    root.run("INSERT INTO people VALUES (1, 'a', 0)");
    assertThat(read("people")).containsOnly("0");
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(
                    cluster
                        .administer("audit export")
                        .lines()
                        .filter(line ->
                            Stream.of("\"ann\"", "Data/Get", "people").allMatch(line::contains)))
                .hasSize(3 * readers.size()));

    Files.delete(key);
    cluster.administer("subject erase ada --yes");
    assertThat(read("people")).containsOnly("none");
  }
}
