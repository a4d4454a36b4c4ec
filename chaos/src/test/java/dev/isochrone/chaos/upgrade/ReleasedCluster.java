package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.chaos.run.ClusterObserver;
import dev.isochrone.chaos.run.ConvergenceWait;
import dev.isochrone.chaos.run.StopSignal;
import dev.isochrone.cli.Main;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.local.deployment.LocalDeploymentFile.RegionPart;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A cluster that was created by the release. Each server runs the release or this build. */
record ReleasedCluster(Release release, LocalDeployment deployment) implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String SQL_LOGIN = "user=test&sslmode=disable";

  private static final String TABLES =
      """
      %s:
        key: [{name: region, type: string}, {name: id, type: int64}]
        locality: regional-by-row
        partitioning: hash
      %s:
        key: [{name: region, type: string}, {name: id, type: int64}]
        locality: multi-master
        policy: vector
        partitioning: hash
      """
          .formatted(ReleasedApiClient.HOMED, ReleasedApiClient.MULTI_MASTER);

  /**
   * Creates a cluster and starts it as a user of the release does.
   *
   * @param zones the zones of each region, with one node each
   */
  static ReleasedCluster create(Release release, Path dir, Map<String, List<String>> zones)
      throws Exception {
    SortedMap<Region, List<Zone>> regions = new TreeMap<>();
    zones.forEach(
        (region, names) -> regions.put(new Region(region), names.stream().map(Zone::new).toList()));
    int network = FreeLoopbackRange.find(RandomGenerator.getDefault());
    ReleasedCluster cluster =
        new ReleasedCluster(
            release,
            LocalDeployment.create(
                dir,
                LocalDeploymentFile.plan("local", regions, /* partitions= */ 2, network),
                InstalledServers.program()));
    try {
      cluster.startReleased();
      return cluster;
    } catch (Exception | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts all stopped servers with the release. */
  void startReleased() throws Exception {
    var _ = release.isochrone("local", "up", "--dir", deployment.directory().toString());
  }

  String endpoints() {
    return deployment.file().clientAddresses().stream()
        .map(Address::toString)
        .collect(Collectors.joining(","));
  }

  /** Connects to the first node. Releases have SQL from 0.3.0 on. */
  Sql connectSql() throws SQLException {
    return connectSql(deployment.file().clientAddresses().get(0));
  }

  /** Connects to the first node of a region. */
  Sql connectSql(String region) throws SQLException {
    return connectSql(
        deployment.nodes().stream()
            .filter(node -> node.region().equals(new Region(region)))
            .findFirst()
            .orElseThrow()
            .address());
  }

  /** Connects to the first node that answers, and tries those of a region first. */
  Sql connectSqlNear(String region) throws SQLException {
    String hosts =
        deployment.nodes().stream()
            .sorted(Comparator.comparing(node -> !node.region().equals(new Region(region))))
            .map(node -> sqlAddress(node.address()).toString())
            .collect(Collectors.joining(","));
    return new Sql(
        DriverManager.getConnection(
            "jdbc:postgresql://%s/isochrone?socketTimeout=150&%s".formatted(hosts, SQL_LOGIN)));
  }

  private static Sql connectSql(Address node) throws SQLException {
    return Sql.connect(sqlAddress(node), SQL_LOGIN);
  }

  private static Address sqlAddress(Address node) {
    return new Address(node.host(), node.port() + NodeFile.Sql.PORT_OFFSET);
  }

  /** Replaces a server by this build, and waits until the next one may be replaced. */
  void upgrade(String server) throws Exception {
    deployment.stop(List.of(server));
    deployment.start(List.of(server));
    awaitReady(server);
  }

  /** Starts all stopped servers with this build. */
  void start() throws Exception {
    deployment.up(TIMEOUT, waitedFor -> {});
  }

  List<String> servers() {
    return deployment.servers().stream().map(LocalDeployment.Server::name).toList();
  }

  /** Replaces a server by the release, and waits until the next one may be replaced. */
  void downgrade(String server) throws Exception {
    deployment.stop(List.of(server));
    startReleased();
    awaitReady(server);
  }

  /**
   * Restarts a server of the release under a debugger. The clean stop writes its rows to files. All
   * other stopped servers start with the release, too.
   */
  Debugger debug(String server) throws Exception {
    int port = TestPorts.free();
    deployment.stop(List.of(server));
    deployment.setProgram(release.program().with(Debugger.jvmOption(port)));
    deployment.start(List.of(server));
    deployment.setProgram(release.program());
    start();
    deployment.setProgram(InstalledServers.program());
    awaitReady(server);
    return Debugger.attach(port);
  }

  /** Stops all servers, and copies their disks for {@link #revert}. */
  void stopAndCopyDisks() throws Exception {
    deployment.stop(servers());
    for (String server : servers()) {
      deployment.disk(server).copy();
    }
  }

  /** Kills all servers, gives them the copies of their disks, and deletes their logs. */
  void revert() throws Exception {
    deployment.kill(servers());
    for (String server : servers()) {
      deployment.disk(server).revert();
      Files.deleteIfExists(deployment.log(server));
    }
  }

  /** Kills all servers (SIGKILL), and starts them with this build. */
  void killAndUpgrade() throws Exception {
    deployment.kill(servers());
    start();
  }

  /** Runs a command of the release, which must succeed, and returns its output. */
  String releasedCommand(String... arguments) throws Exception {
    return release.isochrone(withEndpoints(arguments));
  }

  /** Starts a command of the release. The caller must end the process. */
  Process startReleasedCommand(String... arguments) throws IOException {
    return release.start(deployment.directory().resolve("command.log"), withEndpoints(arguments));
  }

  /** Creates the tables of {@link ReleasedApiClient} with the release. */
  void createTables() throws Exception {
    Path tables = Files.writeString(deployment.directory().resolve("tables.yaml"), TABLES);
    var _ = releasedCommand("table", "create", "-f", tables.toString());
  }

  /** Ends the upgrade. From then on, the cluster uses new formats. */
  void finalizeUpgrade() throws Exception {
    Awaitility.await() // A node that has just started does not know the format level yet.
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(command("status")).contains("the upgrade is not final"));
    Awaitility.await() // The controller reconnects to a restarted server only once a second.
        .atMost(TIMEOUT)
        .untilAsserted(() -> command("upgrade", "finalize", "--dry-run"));
    assertThat(command("upgrade", "finalize")).contains("finalized");
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(command("status")).doesNotContain("the upgrade is not final"));
  }

  /** Starts a server of the release, which must refuse to run, and returns its messages. */
  String startReleasedFails(String server) throws Exception {
    deployment.stop(List.of(server));
    String kind = server.endsWith("-controller") ? "controller" : "node";
    Path config = deployment.directory().resolve(server).resolve("server.yaml");
    String messages = release.failingIsochrone(kind, "--config", config.toString());
    deployment.start(List.of(server));
    awaitReady(server);
    return messages;
  }

  /** Waits until a server has noted the end of the upgrade, which each one learns by itself. */
  void awaitFinalized(String server) {
    Path identity = deployment.directory().resolve(server).resolve("data/identity.properties");
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.readString(identity).contains("format.level=" + FormatLevel.NEWEST));
  }

  /** Whether all stores of a node have their rows in runs. */
  boolean isConverted(String node) throws Exception {
    return metrics(node).contains("isochrone_store_unconverted_bytes 0.0");
  }

  String metrics(String node) throws Exception {
    return get(node, "/metrics").body();
  }

  /** The result of a command of this build. */
  record Result(int exitCode, String output) {}

  Result run(String... arguments) {
    StringWriter out = new StringWriter();
    PrintWriter printer = new PrintWriter(out, /* autoFlush= */ true);
    return new Result(Main.run(printer, printer, withEndpoints(arguments)), out.toString());
  }

  /** Runs a command of this build, which must succeed, and returns its output. */
  String command(String... arguments) {
    Result result = run(arguments);
    assertThat(result.exitCode()).as("%s:%n%s", List.of(arguments), result.output()).isZero();
    return result.output();
  }

  private String[] withEndpoints(String... arguments) {
    return Stream.concat(Arrays.stream(arguments), Stream.of("--endpoints", endpoints()))
        .toArray(String[]::new);
  }

  private void awaitReady(String server) {
    Awaitility.await(server)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> {
          assertThat(get(server, "/readyz").statusCode()).isEqualTo(200);
          var _ = command("status");
        });
  }

  private HttpResponse<String> get(String server, String page) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + http(server) + page)).build(),
            HttpResponse.BodyHandlers.ofString());
  }

  private Address http(String server) {
    for (RegionPart region : deployment.file().regions().values()) {
      var node = region.nodes().get(server);
      var controller = region.controllers().get(server);
      if (node != null) {
        return node.http();
      } else if (controller != null && controller.http() != null) {
        return controller.http();
      }
    }
    throw new IllegalArgumentException(server);
  }

  /** Waits until all replicas have all changes. Clients must have stopped writing. */
  void awaitConvergence() throws Exception {
    try (ClusterObserver observer = new ClusterObserver(deployment)) {
      assertThat(new ConvergenceWait(observer, Ticker.system(), new StopSignal()).await(TIMEOUT))
          .isEmpty();
    }
  }

  /** Kills all servers. Their logs remain. */
  @Override
  public void close() throws IOException {
    try {
      deployment.kill(servers());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
