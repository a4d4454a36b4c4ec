package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.chaos.deploy.Tool;
import dev.isochrone.chaos.docs.Pages;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.client.routing.Balancing;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.proxy.Direction;
import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.local.proxy.Toxiproxy;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads from three replicas while Toxiproxy delays one by 100 ms. It asserts who answers, and
 * writes the times to {@code target/slow-replica.txt}.
 */
@Tag("full")
@Tag("processes")
class SlowReplicaTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final Region EU = new Region("eu-west");
  private static final int READS = 2_000;

  private final List<String> figures = new ArrayList<>();

  @Test
  @Timeout(900)
  void eventualGets_oneSlowReplica_areAnsweredByTheOthers(@TempDir Path dir) throws Exception {
    Path program = Tool.find("toxiproxy-server", "chaos/tools/install-toxiproxy.sh").program();
    int front = FreePorts.baseFor(1);
    var table =
        new TableSpec(
            1,
            TableName.parse("cities"),
            List.of(new KeyColumn("id", KeyType.STRING)),
            1,
            List.of(),
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU), Partitioning.HASH),
            TableSpec.Versions.FIRST);

    Process proxies =
        new ProcessBuilder(program.toString(), "-host", "127.0.0.1", "-port", "" + (front + 4))
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("toxiproxy.log").toFile())
            .start();
    try (InProcessCluster cluster =
        ClusterBuilder.in(dir)
            .region(EU, 3)
            .overrides((node, directory) -> behindProxy(directory, node, front))
            .start((node, failure) -> {})) {
      Toxiproxy toxiproxy = Toxiproxy.at("127.0.0.1", front + 4);
      await().atMost(DEADLINE).ignoreExceptions().until(() -> toxiproxy.proxies().isEmpty());
      List<Address> nodes = cluster.clientConfig().endpoints();
      toxiproxy.create("c", "127.0.0.1:" + front, nodes.get(2).toString());
      ClientConfig client =
          ClientConfig.forEndpoints(nodes.get(0).toString()).withTimeout(DEADLINE);
      create(table, client); // Only now can a client reach all nodes.
      Map<String, Balancing> balancings = new LinkedHashMap<>();
      Arrays.stream(Balancing.Policy.values())
          .forEach(policy -> balancings.put(policy.name(), Balancing.DEFAULT.with(policy)));
      balancings.put("in the slow zone", Balancing.DEFAULT.inZone(new Zone("c")));
      var unusedWarmUp = read(client, "warm-up", READS);

      for (Map.Entry<String, Balancing> each : balancings.entrySet()) {
        var _ = read(client.withBalancing(each.getValue()), each.getKey() + ", usual", READS);
        toxiproxy.add("c", "slow", Direction.ANSWERS, new Toxic.Latency(100, 0));
        assertThat(read(client.withBalancing(each.getValue()), each.getKey() + ", slowed", READS))
            .as(each.getKey())
            .isLessThan(READS / 100);
        toxiproxy.remove("c", "slow");
      }

      toxiproxy.add("c", "slow", Direction.ANSWERS, new Toxic.Latency(100, 0));
      assertThat(
              read(
                  client.withBalancing(
                      Balancing.DEFAULT.with(Balancing.Policy.ROUND_ROBIN).withoutHedges()),
                  "without hedges",
                  90))
          .isEqualTo(30);
    } finally {
      proxies.destroy();
      Files.write(Pages.repository().resolve("chaos/target/slow-replica.txt"), figures);
    }
  }

  private static void create(TableSpec table, ClientConfig config) throws Exception {
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      var _ = client.schema().createTable(table);
      assertThat(client.schema().awaitPropagation(known -> known.table(table.name()).isPresent()))
          .isEmpty();
    }
  }

  /** Returns how many gets the node behind the proxy has answered first. */
  private int read(ClientConfig config, String name, int gets) throws RefusedException {
    Histogram micros = new Histogram(3);
    int ofSlow = 0;
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      Table cities = client.table("cities");
      for (int get = 0; get < gets; get++) {
        long start = Ticker.system().nanos();
        ofSlow +=
            cities
                    .get("city" + get, Consistency.EVENTUAL)
                    .header()
                    .served()
                    .node()
                    .name()
                    .endsWith("c")
                ? 1
                : 0;
        micros.recordValue((Ticker.system().nanos() - start) / 1_000);
      }
    }
    figures.add(
        "%s: p50 %s us, p99 %s us, %s of %s from that replica"
            .formatted(
                name,
                micros.getValueAtPercentile(50),
                micros.getValueAtPercentile(99),
                ofSlow,
                gets));
    return ofSlow;
  }

  /**
   * The first node, which describes the cluster, names the proxy as the third one's address for
   * clients.
   */
  private static Directory behindProxy(Directory directory, NodeId viewer, int front) {
    RegionEntry region = directory.region(EU).orElseThrow();
    SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>(region.nodes());
    if (viewer.equals(nodes.firstKey())) {
      nodes.compute(
          nodes.lastKey(),
          (id, node) ->
              new NodeEntry(
                  id,
                  node.zone(),
                  new Endpoint(id, "127.0.0.1", front),
                  node.internal(),
                  node.raft()));
    }
    return new Directory(
        directory.version(),
        directory.cluster(),
        new TreeMap<>(Map.of(EU, new RegionEntry(EU, region.origin(), region.layout(), nodes))),
        directory.tables());
  }
}
