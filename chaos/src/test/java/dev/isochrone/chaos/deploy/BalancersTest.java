package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.cli.Main;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.grpc.Address;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Drains and stops nodes behind the real HAProxy and nginx, while plain clients of gRPC and SQL
 * read through them.
 */
@Tag("full")
@Tag("processes")
@Timeout(600)
class BalancersTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final Region EU = new Region("eu-west");
  private static final int CHANNELS = 6;
  private static final String LEAVING = "eu-west-c";
  private static final String GETS =
      "isochrone_requests_total{kind=\"get_eventual\",outcome=\"done\"}";
  private static final String STATEMENTS = "isochrone_sql_statements_total{outcome=\"done\"}";

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong answers = new AtomicLong();
  private volatile boolean isEnded;

  @ParameterizedTest
  @ValueSource(strings = {"haproxy", "nginx"})
  void drainAndStop_behindABalancer_failsNoRequest(String product, @TempDir Path dir)
      throws Exception {
    Path program = Tool.find(product, "chaos/tools/install-balancers.sh").program();
    List<Zone> zones = Stream.of("a", "b", "c").map(Zone::new).toList();
    LocalDeployment cluster =
        LocalDeployment.create(
            dir.resolve("cluster"),
            LocalDeploymentFile.plan(
                "balanced",
                new TreeMap<>(Map.of(EU, zones)),
                /* partitions= */ 1,
                FreeLoopbackRange.find(RandomGenerator.getDefault())),
            InstalledServers.program());
    try {
      cluster.up(DEADLINE, waitedFor -> {});
      cluster.start(List.of(cluster.addNode(EU, zones.get(2))));
      Address entry = cluster.file().clientAddresses().get(0);
      run(entry, "table create cities --key id --pinned eu-west");
      run(entry, "put cities lyon {}");
      await()
          .atMost(DEADLINE)
          .until(() -> run(entry, "balancer haproxy").split("  server ", -1).length == 2 * 4 + 1);

      drainAndStop(
          cluster,
          program,
          new Balancer(product, entry, new Address("127.0.0.1", FreePorts.baseFor(1)), dir));

      assertThat(failures).isEmpty();
    } finally {
      cluster.remove();
    }
  }

  private void drainAndStop(LocalDeployment cluster, Path program, Balancer balancer)
      throws Exception {
    Address pages = Objects.requireNonNull(cluster.file().part(EU).nodes().get(LEAVING)).http();
    Process process = start(program, balancer.configure());
    List<Thread> readers = new ArrayList<>();
    try {
      await().atMost(DEADLINE).ignoreExceptions().until(() -> readBySql(balancer.front()));
      assertCancels(balancer.front());
      IntStream.range(0, CHANNELS)
          .forEach(
              i -> readers.add(Threads.daemon("grpc-reader", () -> readByGrpc(balancer.front()))));
      readers.add(Threads.daemon("sql-reader", () -> repeat(() -> readBySql(balancer.front()))));
      readers.forEach(Thread::start);
      await()
          .atMost(DEADLINE)
          .until(() -> metric(pages, GETS) > 0 && metric(pages, STATEMENTS) > 0);

      // A drain is refused until all nodes have reported their logs.
      await()
          .atMost(DEADLINE)
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(() -> run(balancer.entry(), "node drain " + LEAVING));
      if (balancer.product().equals("nginx")) {
        await()
            .atMost(DEADLINE)
            .untilAsserted(() ->
                assertThat(balancer.configure()).content().contains("down; # " + LEAVING + "\n"));
        assertThat(new ProcessBuilder("kill", "-HUP", "" + process.pid()).start().waitFor())
            .isZero();
      }
      AtomicLong last = new AtomicLong();
      await("no further statements at the node")
          .atMost(DEADLINE)
          .during(Duration.ofSeconds(3))
          .until(() -> last.getAndSet(metric(pages, STATEMENTS)) == last.get());
      cluster.stop(List.of(LEAVING));
      long before = answers.get();
      await().atMost(DEADLINE).until(() -> answers.get() > before + 2_000);
    } finally {
      isEnded = true;
      for (Thread reader : readers) {
        reader.join();
      }
      process.destroy();
      process.waitFor();
    }
  }

  private static long metric(Address pages, String series) throws IOException {
    try (InputStream page = URI.create("http://" + pages + "/metrics").toURL().openStream()) {
      String line =
          new String(page.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(each -> each.startsWith(series))
              .findAny()
              .orElseThrow();
      return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }
  }

  /** The entry is a node that stays; the front is the balancer's address. */
  private record Balancer(String product, Address entry, Address front, Path dir) {
    Path configure() throws IOException {
      String printed = run(entry, "balancer " + product + " --listen " + front);
      // nginx needs "user root" if root runs it without the right to change users, as in CI.
      String frame =
          "load_module %s;\nuser root;\ndaemon off;\npid %s/nginx.pid;\nevents {}\n"
              .formatted(Sources.root().resolve("chaos/.tools/ngx_stream_module.so"), dir);
      return Files.writeString(
          dir.resolve(product + ".conf"), product.equals("nginx") ? frame + printed : printed);
    }
  }

  private static Process start(Path program, Path config) throws IOException {
    List<String> options =
        program.endsWith("nginx") ? List.of("-e", "stderr", "-c") : List.of("-f");
    return new ProcessBuilder(
            Stream.of(List.of(program.toString()), options, List.of(config.toString()))
                .flatMap(List::stream)
                .toList())
        .inheritIO()
        .start();
  }

  private void readByGrpc(Address front) {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                front.host(), front.port(), InsecureChannelCredentials.create())
            .build();
    var get =
        RequestWire.toGet(
            new ReadRequest(
                new RequestHeader(
                    "reader", Optional.empty(), /* noForward= */ false, Optional.empty()),
                TableName.parse("cities"),
                new KeyForm.Text("lyon"),
                Consistency.EVENTUAL));
    repeat(() -> DataGrpc.newBlockingStub(channel).get(get));
    channel.shutdownNow();
  }

  /** The balancer sends the request to cancel to a node with fewer connections. */
  private static void assertCancels(Address front) throws SQLException {
    try (Connection connection = connect(front);
        Statement statement = connection.createStatement()) {
      statement.execute("SET statement_timeout = '1min'");
      statement.setQueryTimeout(2);
      assertThatThrownBy(
              () -> statement.execute("SELECT count(*) FROM generate_series(1, 1000000000000)"))
          .hasMessageContaining("due to user request");
    }
  }

  private static Connection connect(Address front) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%s/test?user=test&sslmode=disable"
            .formatted(front.host(), front.port() + 4));
  }

  private static boolean readBySql(Address front) throws Exception {
    try (Connection connection = connect(front);
        ResultSet row =
            connection.createStatement().executeQuery("SELECT * FROM cities WHERE id = 'lyon'")) {
      return row.next();
    }
  }

  private void repeat(Callable<?> request) {
    while (!isEnded) {
      try {
        var _ = request.call();
      } catch (Exception e) {
        failures.add(e);
      }
      answers.incrementAndGet();
    }
  }

  private static String run(Address node, String command) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit =
        Main.run(
            new PrintWriter(out),
            new PrintWriter(err),
            (command + " --timeout 90 --endpoints " + node).split(" ", -1));
    assertThat(exit).as("%s: %s", command, err).isZero();
    return out.toString();
  }
}
