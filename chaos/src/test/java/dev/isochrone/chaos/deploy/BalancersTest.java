package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoConsoles;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.model.NodeId;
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
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.health.stats.RequestKind;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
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
@Timeout(600)
class BalancersTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final Region EU = new Region("eu-west");
  private static final int CHANNELS = 6;

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong answers = new AtomicLong();
  private volatile boolean isEnded;

  @ParameterizedTest
  @ValueSource(strings = {"haproxy", "nginx"})
  void drainAndStop_behindABalancer_failsNoRequest(String product, @TempDir Path dir)
      throws Exception {
    Path program = Tool.find(product, "chaos/install-balancers.sh").program();
    SortedMap<Region, List<Zone>> zones =
        new TreeMap<>(Map.of(EU, Stream.of("a", "b", "c", "d").map(Zone::new).toList()));
    int ports = FreePorts.baseFor(InProcessCluster.serverCount(zones) + 1);
    Address front = new Address("127.0.0.1", ports + 10 * InProcessCluster.serverCount(zones));
    var config =
        new InProcessClusterConfig(
            "balanced",
            dir.resolve("cluster"),
            ports,
            zones,
            List.of(),
            InProcessClusterConfig.RegionSettings.PLAIN,
            /* tls= */ false);
    try (InProcessCluster cluster =
        InProcessCluster.withControllers(
            config,
            InProcessCluster.NodeOverrides.NONE,
            (node, failure) -> failures.add(failure))) {
      DemoConsoles.serve(cluster, /* hasControllers= */ true);
      cluster.start(zones.keySet());
      await().atMost(DEADLINE).until(cluster::hasLeaders);
      run(ports, "table create cities --key id --pinned eu-west");
      run(ports, "put cities lyon {}");
      NodeId leaving =
          cluster.nodes().stream()
              .filter(id -> cluster.node(id).orElseThrow().replica(0).isPresent())
              .reduce((first, last) -> last)
              .orElseThrow();

      Process balancer = start(program, configure(product, ports, front, dir));
      List<Thread> readers = new ArrayList<>();
      try {
        await().atMost(DEADLINE).ignoreExceptions().until(() -> readBySql(front));
        IntStream.range(0, CHANNELS)
            .forEach(i -> readers.add(Threads.daemon("grpc-reader", () -> readByGrpc(front))));
        readers.add(Threads.daemon("sql-reader", () -> repeat(() -> readBySql(front))));
        readers.forEach(Thread::start);
        await()
            .atMost(DEADLINE)
            .until(
                () ->
                    cluster
                            .node(leaving)
                            .orElseThrow()
                            .stats()
                            .clients()
                            .count(RequestKind.GET_EVENTUAL)
                        > 0);

        run(ports, "node drain " + leaving);
        if (product.equals("nginx")) {
          assertThat(configure(product, ports, front, dir))
              .content()
              .contains("down; # " + leaving);
          assertThat(new ProcessBuilder("kill", "-HUP", "" + balancer.pid()).start().waitFor())
              .isZero();
        }
        awaitNoNewConnections(cluster.node(leaving).orElseThrow());
        cluster.stop(leaving);
        long before = answers.get();
        await().atMost(DEADLINE).until(() -> answers.get() > before + 2_000);
      } finally {
        isEnded = true;
        for (Thread reader : readers) {
          reader.join();
        }
        balancer.destroy();
        balancer.waitFor();
      }
      assertThat(failures).isEmpty();
    }
  }

  /** The node sees no statement while the others answer many. */
  private void awaitNoNewConnections(ZoneNode node) {
    StatementCount statements = new StatementCount(node);
    await().atMost(DEADLINE).during(Duration.ofSeconds(3)).until(statements::isUnchanged);
  }

  private static final class StatementCount {
    private final ZoneNode node;
    private double last = -1;

    StatementCount(ZoneNode node) {
      this.node = node;
    }

    boolean isUnchanged() {
      double before = last;
      last =
          node.metrics()
              .registry()
              .get("isochrone_sql_statements")
              .tag("outcome", "done")
              .functionCounter()
              .count();
      return last == before;
    }
  }

  private static Path configure(String product, int ports, Address front, Path dir)
      throws IOException {
    String printed = run(ports, "balancer " + product + " --listen " + front);
    String frame =
        """
        load_module %s;
        daemon off;
        pid %s/nginx.pid;
        events {}
        """;
    return Files.writeString(
        dir.resolve(product + ".conf"),
        product.equals("nginx")
            ? frame.formatted(Sources.root().resolve("chaos/.tools/ngx_stream_module.so"), dir)
                + printed
            : printed);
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

  private static boolean readBySql(Address front) throws Exception {
    try (Connection connection =
            DriverManager.getConnection(
                "jdbc:postgresql://%s:%s/test?user=test&sslmode=disable"
                    .formatted(front.host(), front.port() + 4));
        ResultSet row =
            connection.createStatement().executeQuery("SELECT * FROM cities WHERE id = 'lyon'")) {
      return row.next();
    }
  }

  private void repeat(Callable<?> request) {
    while (!isEnded) {
      try {
        var unused = request.call();
      } catch (Exception e) {
        failures.add(e);
      }
      answers.incrementAndGet();
    }
  }

  private static String run(int ports, String command) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit =
        Main.run(
            new PrintWriter(out),
            new PrintWriter(err),
            (command + " --timeout 90 --endpoints 127.0.0.1:" + ports).split(" ", -1));
    assertThat(exit).as("%s: %s", command, err).isZero();
    return out.toString();
  }
}
