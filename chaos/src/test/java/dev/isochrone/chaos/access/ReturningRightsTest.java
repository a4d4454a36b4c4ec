package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeded grants and policies, with drops of tables and roles, undrops and restores among them. */
@Tag("full")
class ReturningRightsTest {
  private static final String PASSWORD = "battery-staple";
  private static final List<String> TABLES = List.of("t", "u");
  private static final List<String> ROLES = List.of("a", "b", "c");
  private static final int ROUNDS = 16;

  private final Random random = new Random(1);
  private final List<String> story = new ArrayList<>();
  private SecuredCluster cluster;
  private Sql root;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    Files.writeString(dir.resolve("password"), PASSWORD);
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    cluster.administer(
        "user create root --password-file " + dir.resolve("password"),
        "grant admin to root",
        "grant admin to cert:local",
        "auth enable");
    root = cluster.connectSql(EU, "root", PASSWORD);
  }

  @AfterEach
  void stop() throws SQLException {
    root.close();
    cluster.close();
  }

  @Test
  void tablesThatReturn_showNoRoleMoreThanBefore(@TempDir Path dir) throws Exception {
    run("CREATE ROLE a; CREATE ROLE b; CREATE ROLE c; CREATE ROLE stranger");
    run("CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE u (LIKE t INCLUDING ALL)");
    run("INSERT INTO t VALUES (1), (2), (3), (4); INSERT INTO u VALUES (1), (2)");
    WrappingKeyUri key = WrappingKeys.createFile(dir.resolve("backup.key"));
    int seen = 0;
    for (int round = 0; round < ROUNDS; round++) {
      seen += play(dir.resolve("backup") + " --key " + key);
    }
    assertThat(seen).isGreaterThan(ROUNDS);
  }

  /**
   * Returns how many rows the roles read afterwards.
   *
   * @param backup the place of the backup, and the option with its key
   */
  private int play(String backup) throws SQLException {
    for (int i = 0; i < 5; i++) {
      run(change());
    }
    boolean isRestore = random.nextInt(3) == 0;
    if (isRestore) {
      administer("backup run --once --to " + backup);
    }
    String replaced = pick(ROLES);
    List<Set<String>> before = new ArrayList<>();
    for (String role : ROLES) {
      // A namesake is a new role, so it may read what any role may.
      before.add(readAs(role.equals(replaced) ? "stranger" : role));
    }
    String dropped = pick(TABLES);
    run("DROP TABLE %s CASCADE".formatted(isRestore ? "t, u" : dropped));
    run("DROP OWNED BY %1$s; DROP ROLE %1$s; CREATE ROLE %1$s".formatted(replaced));
    administer(
        isRestore
            ? "restore --from %s --table t --table u".formatted(backup)
            : "table undrop " + dropped);
    int seen = 0;
    for (String role : ROLES) {
      Set<String> after = readAs(role);
      assertThat(after)
          .as("%s after%n%s", role, String.join("\n", story))
          .isSubsetOf(before.get(ROLES.indexOf(role)));
      seen += after.size();
    }
    return seen;
  }

  private String change() {
    String table = pick(TABLES);
    String grantee = random.nextInt(8) == 0 ? "PUBLIC" : pick(ROLES);
    String policy = "%s ON %s".formatted(pick(List.of("p", "q", "r")), table);
    String condition =
        table.equals("t") && random.nextBoolean()
            ? "id IN (TABLE u)"
            : "id <> " + random.nextInt(4);
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          "GRANT SELECT %s ON %s TO %s".formatted(pick(List.of("", "(id)")), table, grantee);
      case 3 -> "REVOKE ALL ON %s FROM %s".formatted(table, pick(List.of("PUBLIC", grantee)));
      case 4 ->
          "ALTER TABLE %s %s ROW LEVEL SECURITY"
              .formatted(table, pick(List.of("ENABLE", "ENABLE", "DISABLE")));
      default ->
          "DROP POLICY IF EXISTS %1$s; CREATE POLICY %1$s AS %2$s TO %3$s USING (%4$s)"
              .formatted(
                  policy,
                  pick(List.of("PERMISSIVE", "PERMISSIVE", "RESTRICTIVE")),
                  pick(List.of("PUBLIC", grantee)),
                  condition);
    };
  }

  private Set<String> readAs(String role) throws SQLException {
    Set<String> rows = new TreeSet<>();
    root.run("SET ROLE " + role);
    for (String table : TABLES) {
      String query = "SELECT '%1$s', id FROM %1$s".formatted(table);
      String state = root.state(query);
      assertThat(state).isIn("00000", "42501");
      rows.addAll(state.equals("00000") ? root.rows(query) : List.of());
    }
    root.run("RESET ROLE");
    return rows;
  }

  private void run(String sql) throws SQLException {
    story.add(sql);
    root.run(sql);
  }

  private void administer(String command) {
    story.add(command);
    cluster.administer(command);
  }

  private String pick(List<String> options) {
    return options.get(random.nextInt(options.size()));
  }
}
