package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.isochrone.chaos.deploy.Tool;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.local.deployment.ProxyNetwork.Traffic;
import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.table.FailoverMode;
import dev.isochrone.wire.grpc.Address;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** libpq, pgJDBC and HikariCP with the URLs of docs/recovery/failover.md lose their first host. */
@Tag("full")
@Tag("processes")
class SeveralHostsTest {
  private static final String FIRST = "ap-south";
  private static final String SECOND = "eu-west";
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final String REGION = "SELECT current_region()";
  private static final String ORDER =
      "INSERT INTO orders DEFAULT VALUES RETURNING current_region()";

  @TempDir private Path dir;
  private LocalDeployment deployment;

  @BeforeEach
  void start() throws Exception {
    DrillTestCluster.requireToxiproxy();
    SortedMap<Region, List<Zone>> zones = new TreeMap<>();
    Stream.of(FIRST, SECOND, "us-east")
        .forEach(region -> zones.put(new Region(region), List.of(new Zone("a"))));
    LocalDeploymentFile file =
        LocalDeploymentFile.plan("hosts", zones, 1, freeNetwork())
            .with(new LocalDeploymentFile.ProxyPart(freeNetwork(), /* wan= */ null));
    deployment = LocalDeployment.create(dir, file, InstalledServers.program());
    deployment.up(DEADLINE, waitedFor -> {});
    try (IsochroneClient client =
        IsochroneClient.connect(deployment.clientConfig().withTimeout(DEADLINE))) {
      var leases = client.failovers().setLeases(FailoverMode.AUTOMATIC.settings());
      assertThat(leases.policy().isAutomatic()).isTrue();
    }
    psql("", "CREATE TABLE orders (id serial PRIMARY KEY) WITH (survive = 'region')");
  }

  @AfterEach
  void stop() throws IOException {
    new DrillTestCluster(deployment).close();
  }

  @Test
  void clients_firstHostIsCutOffFrozenOrKilled_writeAtTheSecond() throws Exception {
    List<String> first = servers(FIRST::equals);
    List<Traffic> traffic =
        Traffic.between(first, servers(region -> !region.equals(FIRST)), /* oneWay= */ false);

    try (HikariDataSource pool = poolAtFirstHost()) {
      var cut = deployment.network().orElseThrow().addFault(traffic, new Toxic.BlackHole());
      assertAllWriteAtSecondHost(pool);
      assertThat(List.of(page("/balancer"), page("/readyz"))).containsExactly(503, 200);
      assertThat(grpcHealth()).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(psql("&options=-c%20isochrone.stay_connected%3Don", REGION)).isEqualTo(FIRST);
      cut.close();
    }
    try (HikariDataSource pool = poolAtFirstHost()) {
      deployment.suspend(first);
      assertAllWriteAtSecondHost(pool);
      deployment.resume(first);
    }
    try (HikariDataSource pool = poolAtFirstHost()) {
      deployment.kill(first);
      assertAllWriteAtSecondHost(pool);
    }
  }

  private HikariDataSource poolAtFirstHost() throws Exception {
    eventually(() -> assertThat(order(this::connect)).isEqualTo(FIRST));
    eventually(() -> assertThat(page("/balancer")).isEqualTo(200));
    eventually(() -> assertThat(grpcHealth()).isEqualTo(ServingStatus.SERVING));
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(jdbcUrl());
    pool.setValidationTimeout(1_000);
    assertThat(order(pool::getConnection)).isEqualTo(FIRST);
    eventually(() -> assertThat(pool.getHikariPoolMXBean().getIdleConnections()).isEqualTo(10));
    return pool;
  }

  /** Only the pool may fail meanwhile. New connections find their way at the first attempt. */
  private void assertAllWriteAtSecondHost(HikariDataSource pool) throws Exception {
    eventually(() -> assertThat(query(pool::getConnection, REGION)).isEqualTo(SECOND));
    eventually(() -> assertThat(order(pool::getConnection)).isEqualTo(SECOND));
    assertThat(order(this::connect)).isEqualTo(SECOND);
    assertThat(order(() -> DriverManager.getConnection(jdbcUrl() + "&targetServerType=primary")))
        .isEqualTo(SECOND);
    assertThat(psql("", ORDER)).isEqualTo(SECOND);
    assertThat(psql("&target_session_attrs=read-write", ORDER)).isEqualTo(SECOND);
  }

  /** Returns the region of the node that took the order. */
  private static String order(Callable<Connection> source) throws Exception {
    return query(source, ORDER);
  }

  private static String query(Callable<Connection> source, String text) throws Exception {
    try (Connection connection = source.call();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(text)) {
      assertThat(rows.next()).isTrue();
      return rows.getString(1);
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(jdbcUrl());
  }

  private String jdbcUrl() {
    return "jdbc:" + url() + "&connectTimeout=3&sslResponseTimeout=3000&socketTimeout=20";
  }

  private String psql(String options, String statement) throws Exception {
    String url = url() + "&connect_timeout=3&tcp_user_timeout=10000&keepalives_idle=5" + options;
    return Tool.find("psql", "install PostgreSQL's client")
        .run(dir, DEADLINE, "-XAtq", "-c", statement, url)
        .strip();
  }

  private String url() {
    List<String> hosts = deployment.file().sqlAddresses().stream().map(Address::toString).toList();
    return "postgresql://" + String.join(",", hosts) + "/isochrone?user=shop";
  }

  private int page(String path) throws Exception {
    URI page = URI.create("http://" + deployment.file().httpAddresses().get(0) + path);
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  private ServingStatus grpcHealth() {
    Address first = deployment.file().clientAddresses().get(0);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress(first.host(), first.port()).usePlaintext().build();
    try {
      return HealthGrpc.newBlockingStub(channel)
          .check(HealthCheckRequest.getDefaultInstance())
          .getStatus();
    } finally {
      channel.shutdownNow();
    }
  }

  private List<String> servers(Predicate<String> ofRegion) {
    return deployment.servers().stream()
        .filter(server -> ofRegion.test(server.region().name()))
        .map(Server::name)
        .toList();
  }

  private static int freeNetwork() throws IOException {
    return FreeLoopbackRange.find(RandomGenerator.getDefault());
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(DEADLINE)
        .ignoreExceptionsInstanceOf(SQLException.class)
        .untilAsserted(assertion);
  }
}
