package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.ScanInOrderRequest;
import dev.isochrone.cli.Main;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.wire.ReadLevelWire;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scans in order whose rows are at other nodes, in another region, or in a partition that splits.
 */
@Tag("full")
class ScanInOrderClusterTest {
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final List<Long> IDS = LongStream.range(0, 120).mapToObj(i -> 120 - i).toList();
  private static final ScanOptions DOWN =
      ScanOptions.DEFAULT.withPageSize(3).inOrder(ScanDirection.DESCENDING);

  @Test
  void scanInOrder_atEveryNodeAndThroughASplit_returnsEachRowOnce(@TempDir Path dir)
      throws Exception {

    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    try (var cluster =
        ClusterBuilder.in(dir)
            .region(EU, 3)
            .region(US, 1)
            .partitions(EU, 5)
            .start((id, failure) -> failures.add(failure))) {
      List<String> nodes = addresses(cluster, EU);
      create(nodes.get(0), "carts --policy lww");
      create(nodes.get(0), "orders --by-hash eu-west=1 --copies none");
      try (var client =
          IsochroneClient.connect(
              ClientConfig.forEndpoints(nodes.get(0)).withTimeout(Duration.ofMinutes(1)))) {
        Session session = client.session();
        for (long id : IDS) {
          session.table("carts").put("" + id, Document.EMPTY);
          session.table("orders").put("" + id, Document.EMPTY);
        }
        assertThat(ids(session.table("orders").scan(ScanRange.ALL, DOWN))).isEqualTo(IDS);
        for (String node : nodes) { // Each of them must ask the leaders.
          assertThat(idsByGrpc(node, "carts", ReadLevel.of(Consistency.REGION_STRONG)))
              .isEqualTo(IDS);
        }
        for (ReadLevel level :
            List.of(
                ReadLevel.EVENTUAL, ReadLevel.within(Duration.ofMinutes(1)), ReadLevel.SNAPSHOT)) {
          RunningCluster.await()
              .untilAsserted(() ->
                  assertThat(idsByGrpc(addresses(cluster, US).get(0), "orders", level))
                      .isEqualTo(IDS));
        }
        scanThroughSplit(client);
      }
    }
    assertThat(failures).isEmpty();
  }

  private static void scanThroughSplit(IsochroneClient client) throws Exception {
    Table orders = client.table("orders");
    ScanOptions snapshot = DOWN.withLevel(ReadLevel.SNAPSHOT);
    RunningCluster.await()
        .untilAsserted(() -> assertThat(ids(orders.scan(ScanRange.ALL, snapshot))).isEqualTo(IDS));
    var split = client.partitions().split(EU, 1);
    RowScan first = orders.scan(ScanRange.ALL, snapshot.withLimit(10));
    assertThat(ids(first)).isEqualTo(IDS.subList(0, 10));
    RunningCluster.await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          assertThat(ids(orders.scan(ScanRange.ALL, DOWN))).isEqualTo(IDS);
          return client.partitions().hasEnded(EU, split);
        });
    orders.delete("7");
    assertThat(ids(orders.scan(ScanRange.ALL, snapshot.resumeFrom(first.resumeToken()))))
        .isEqualTo(IDS.subList(10, IDS.size()));
  }

  private static List<String> addresses(InProcessCluster cluster, Region region) {
    return cluster.directory().region(region).orElseThrow().nodes().values().stream()
        .map(node -> node.client().address())
        .toList();
  }

  private static void create(String node, String table) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    int exit =
        Main.run(
            writer,
            writer,
            ("table create " + table + " --key id:int64 --endpoints " + node).split(" ", -1));
    assertThat(exit).as("%s", output).isZero();
  }

  private static List<Long> idsByGrpc(String node, String table, ReadLevel level) {
    var request =
        ScanInOrderRequest.newBuilder()
            .setDescending(true)
            .setScan(
                RawGrpcClient.scan(table)
                    .setPageRows(7)
                    .setConsistency(ReadLevelWire.toProto(level)));
    return RawGrpcClient.call(node, data -> RawGrpcClient.rows(data.scanInOrder(request.build())))
        .stream()
        .map(row -> row.getKey().getComponents().getComponent(0).getInt64())
        .toList();
  }

  private static List<Long> ids(RowScan scan) throws Exception {
    try (scan) {
      List<Long> ids = new ArrayList<>();
      for (var row = scan.next(); row.isPresent(); row = scan.next()) {
        ids.add(Long.parseLong(KeyText.format(row.get().key())));
      }
      return ids;
    }
  }
}
