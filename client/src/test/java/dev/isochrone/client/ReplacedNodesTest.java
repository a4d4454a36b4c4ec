package dev.isochrone.client;

import static dev.isochrone.client.FakeCluster.EU;
import static dev.isochrone.client.FakeCluster.LYON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.wire.grpc.GrpcRefusals;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that was idle while all nodes were replaced. Only its endpoint leads to a new one. */
@Timeout(60)
@Tag("ci")
class ReplacedNodesTest {
  private static final List<String> NODES = List.of("eu-1", "eu-2", "eu-3", "us-1", "us-2");

  private final FakeCluster cluster = FakeCluster.start();
  private final IsochroneClient client;
  private final Table cities;

  ReplacedNodesTest() throws Exception {
    cluster.crash("us-2");
    NODES.forEach(id -> cluster.move(id, cluster.node("us-2").endpoint().port()));
    cluster.publish(2, 1);
    client = cluster.connect(cluster.config().withRegion(EU));
    cities = client.table("cities");
    NODES.forEach(id -> cluster.move(id, cluster.node(id).endpoint().port()));
    cluster.publish(3, 1);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void get_reachesTheNewNodes() throws Exception {
    assertThat(cities.get(LYON, Consistency.STRONG).header().served().region()).isEqualTo(EU);
  }

  @Test
  void put_reachesTheNewNodes() throws Exception {
    assertThat(cities.put(LYON, Document.EMPTY).header().served().region()).isEqualTo(EU);
  }

  @Test
  void transact_reachesTheNewNodes() throws Exception {
    KeyForm lyon = new KeyForm.Text(LYON);

    assertThat(client.transact(tx -> tx.put(cities, lyon, Document.EMPTY)).attempts()).isOne();
  }

  @Test
  void scan_reachesTheNewNodes() throws Exception {
    Refusal answer = Refusal.of(RefusalCode.INVALID_REQUEST, "from a new node");
    Exception status = GrpcRefusals.toStatus(answer, "scan");
    NODES.forEach(id -> cluster.node(id).scans().then(scan -> scan.observer().onError(status)));

    try (RowScan scan = cities.scan(ScanRange.ALL)) {
      assertThatThrownBy(scan::next).hasMessageContaining(answer.message());
    }
  }
}
