package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.sql.PemSockets;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** The SQL port of a cluster with TLS and access control. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlLoginsTest {
  private static final String PASSWORD = "correct horse battery";

  private Path dir;
  private SecuredCluster cluster;

  @BeforeAll
  void start(@TempDir Path scratch) throws Exception {
    dir = scratch;
    cluster =
        new SecuredCluster(
            dir.resolve("cluster"), security -> security, /* withScram= */ Set.of(US));
    cluster.createOrders();
    assertThat(userOf(connect(EU, "anyone", certificate()))).isEqualTo("anyone");
    assertFails(() -> connect(EU, "anyone", ""), "28000");
    String password = " --password-file " + Files.writeString(dir.resolve("password"), PASSWORD);
    cluster.administer(
        "user create alice" + password,
        "user create bob" + password,
        "grant reader to alice",
        "grant admin to cert:local",
        "auth enable");
    assertThat(cluster.run("login alice --token-file " + dir.resolve("token") + password).exit())
        .isZero();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private Connection connect(Region region, String user, String options) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", user);
    properties.setProperty("sslmode", "verify-full");
    properties.setProperty("sslfactory", PemSockets.class.getName());
    properties.setProperty("sslrootcert", cluster.tlsFile("ca.crt").toString());
    Address address = cluster.servers().sqlAddress(cluster.node(region).id());
    return DriverManager.getConnection(
        "jdbc:postgresql://" + address + "/any?" + options, properties);
  }

  private String certificate() {
    return "sslcert="
        + cluster.tlsFile(LOCAL + ".crt")
        + "&sslkey="
        + cluster.tlsFile(LOCAL + ".key");
  }

  private static String password(String text) {
    return "password=" + text.replace(' ', '+');
  }

  private static String value(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() ? rows.getString(1) : "";
    }
  }

  private static String userOf(Connection connection) throws SQLException {
    try (connection) {
      return value(connection, "SELECT current_user");
    }
  }

  private static void assertFails(ThrowingCallable call, String state) {
    assertThatThrownBy(call).hasFieldOrPropertyWithValue("SQLState", state);
  }

  @Test
  void cancel_atAnotherNode_endsTheStatement() throws Exception {
    Address own = cluster.servers().sqlAddress(cluster.node(EU).id());
    Address other = cluster.servers().sqlAddress(cluster.node(US).id());
    String options =
        "sslmode=require&user=alice&%s&socketFactory=%s&socketFactoryArg=%s"
            .formatted(password(PASSWORD), DivertingSockets.class.getName(), other);
    try (Sql sql = Sql.connect(own, options)) {
      var state = sql.start("SELECT count(*) FROM generate_series(1, 1000000000000)");

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            sql.connection().unwrap(PGConnection.class).cancelQuery();
            assertThat(state).isCompletedWithValue("57014");
          });
    }
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.administer("audit export"))
                .containsPattern("alice.*127.0.0.1.*Sql/Cancel.*by its key"));
  }

  @Test
  void login_byCertificatePasswordOrToken_givesThatIdentity() throws Exception {
    String token = Files.readString(dir.resolve("token")).strip();

    assertThat(userOf(connect(EU, LOCAL, certificate()))).isEqualTo("cert:local");
    assertThat(userOf(connect(EU, "alice", password(PASSWORD)))).isEqualTo("alice");
    assertThat(userOf(connect(EU, "alice", certificate() + "&" + password(PASSWORD))))
        .isEqualTo("alice");
    assertThat(userOf(connect(EU, "bob", password(token) + "&sslNegotiation=direct")))
        .isEqualTo("alice");
  }

  @Test
  void login_byScram_hidesWhichUsersExistAndLeavesANameForTokens() throws Exception {
    for (String user : List.of("alice", "nobody", "no name")) {
      assertFails(
          () -> connect(US, user, password("incorrect horse") + "&requireAuth=scram-sha-256"),
          "28P01");
    }
    String token = Files.readString(dir.resolve("token")).strip();
    assertThat(userOf(connect(US, "isochrone", password(token)))).isEqualTo("alice");
  }

  @Test
  void login_byScram_worksWithAndWithoutChannelBinding() throws Exception {
    Address node = cluster.servers().sqlAddress(cluster.node(US).id());
    for (String binding : List.of("require", "disable")) {
      assertThat(
              userOf(
                  connect(
                      US,
                      "alice",
                      password(PASSWORD) + "&requireAuth=scram-sha-256&channelBinding=" + binding)))
          .isEqualTo("alice");
      ProcessBuilder psql =
          new ProcessBuilder(
              Postgres.program("psql").toString(),
              "-XAtwc",
              "SELECT current_user",
              "postgresql://alice@%s/isochrone?sslmode=require&channel_binding=%s"
                  .formatted(node, binding));
      psql.environment().put("PGPASSWORD", PASSWORD);
      assertThat(psql.redirectErrorStream(true).start().getInputStream()).hasContent("alice\n");
    }
  }

  @Test
  void login_withWrongCredentialsOrWithoutTls_isRefusedAndAudited() {
    assertFails(() -> connect(EU, "alice", password("incorrect horse")), "28P01");
    assertFails(() -> connect(EU, LOCAL, password(PASSWORD)), "28P01");
    assertFails(() -> connect(EU, "alice", password("eyJa.b.c")), "28000");
    assertFails(() -> connect(EU, "alice", password(PASSWORD) + "&sslmode=disable"), "28000");

    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.administer("audit export"))
                .containsPattern("alice.*Access/Login.*NOT_AUTHENTICATED")
                .containsPattern("Sql/Connect.*NOT_AUTHENTICATED"));
  }

  @Test
  void connection_hasItsUsersGrants_andEndsWithTheUser() throws SQLException {
    try (Connection bob = connect(EU, "bob", password(PASSWORD))) {
      assertFails(() -> value(bob, "SELECT count(*) FROM orders"), "42501");

      cluster.administer("user drop bob");

      await()
          .atMost(DEADLINE)
          .untilAsserted(() -> assertFails(() -> value(bob, "SELECT 1"), "28000"));
    }
  }

  @Test
  void command_usesTheCertificateOrTheToken() throws IOException {
    Path script =
        Files.writeString(
            dir.resolve("script.sql"), "SELECT current_user;\nSELECT count(*) FROM orders");

    assertThat(cluster.runAs(LOCAL, "sql --file " + script).output())
        .contains("cert:local", "count");
    assertThat(
            cluster.run("sql --file " + script + " --token-file " + dir.resolve("token")).output())
        .contains("alice", "count");
  }

  @Test
  void node_thatStops_tellsItsConnections() throws Exception {
    NodeId node = cluster.node(US).id();
    await()
        .atMost(DEADLINE)
        .until(() -> cluster.servers().node(node).orElseThrow().access().policy().isEnabled());
    try (Connection connection = connect(US, LOCAL, certificate())) {
      cluster.servers().stop(node);

      assertFails(() -> connection.unwrap(PGConnection.class).getNotifications(60_000), "57P01");
    } finally {
      cluster.servers().start(node);
      await().atMost(DEADLINE).until(cluster.servers()::hasLeaders);
    }
  }
}
