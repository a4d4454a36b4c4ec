package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.Table;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that nodes recover from a crash with their stores and logs, and that no replica of any
 * region misses an acknowledged write.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KilledNodesCases {

  private final RunningCluster cluster;

  /** Decides the home of the rows that a test writes. */
  private String country = "";

  KilledNodesCases(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void createTables() throws Exception {
    cluster.replaceTables(DemoTable.cities());
  }

  @Test
  void kill_leaderDuringWrites_losesNothing() throws Exception {
    country = "FR";
    Table table = cluster.client(EU_WEST).table("cities");
    SortedMap<Integer, Document> acknowledged = new TreeMap<>(putAll(table, 0, 400));
    NodeId leader = cluster.leader(EU_WEST);

    List<CompletableFuture<WriteAnswer>> pending = putAsync(table, 400, 800);
    cluster.servers.kill(leader);
    acknowledged.putAll(acknowledged(pending, 400));
    acknowledged.putAll(putAll(table, 800, 1_000));
    cluster.servers.start(leader);

    cluster.awaitLeaders();
    assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(600);
    checkReplicas(EU_WEST, acknowledged);
  }

  @Test
  @Tag("full")
  void kill_allNodesOfRegion_losesNothingAndOthersCatchUp() throws Exception {
    country = "FR";
    Table table = cluster.client(AP_SOUTH).table("cities");
    SortedMap<Integer, Document> acknowledged = putAll(table, 0, 500);

    List<NodeId> nodes = cluster.nodes(EU_WEST).stream().map(NodeEntry::id).toList();
    cluster.servers.kill(nodes);
    for (NodeId node : nodes) {
      cluster.servers.start(node);
    }
    cluster.awaitLeaders();
    acknowledged.putAll(putAll(table, 500, 600));

    for (Region region : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
      checkReplicas(region, acknowledged);
    }
  }

  @Test
  @Tag("full")
  void kill_receivingRegion_catchesUpFromItsCursor() throws Exception {
    country = "US";
    Table table = cluster.client(US_EAST).table("cities");
    SortedMap<Integer, Document> acknowledged = putAll(table, 0, 200);
    List<NodeId> nodes = cluster.nodes(EU_WEST).stream().map(NodeEntry::id).toList();

    cluster.servers.kill(nodes);
    acknowledged.putAll(putAll(table, 200, 400));
    for (NodeId node : nodes) {
      cluster.servers.start(node);
    }

    checkReplicas(EU_WEST, acknowledged);
  }

  /**
   * Checks that all replicas of the region have the rows, and equal digests at one log position. If
   * a node is slow, another region may answer an eventual read, and it may be behind.
   */
  private void checkReplicas(Region region, SortedMap<Integer, Document> rows)
      throws RefusedException {
    Table table = cluster.client(region).table("cities");
    int last = rows.lastKey();
    RunningCluster.await()
        .untilAsserted(() ->
            assertThat(table.get(country + "/" + last, Consistency.EVENTUAL).document())
                .contains(rows.get(last)));
    List<PartitionMetadata> metadata = cluster.awaitConverged(region);
    assertThat(metadata.stream().map(PartitionMetadata::digest).distinct()).hasSize(1);
    rows.forEach((id, document) -> {
      try {
        assertThat(table.get(country + "/" + id, Consistency.STRONG).document()).contains(document);
        RunningCluster.await()
            .pollDelay(Duration.ZERO)
            .until(() ->
                table
                    .get(country + "/" + id, Consistency.EVENTUAL)
                    .document()
                    .equals(Optional.of(document)));
      } catch (RefusedException e) {
        throw new AssertionError(e);
      }
    });
  }

  private SortedMap<Integer, Document> putAll(Table table, int from, int to) {
    List<CompletableFuture<WriteAnswer>> puts = putAsync(table, from, to);
    SortedMap<Integer, Document> done = acknowledged(puts, from);
    assertThat(done).hasSize(to - from);
    return done;
  }

  private List<CompletableFuture<WriteAnswer>> putAsync(Table table, int from, int to) {
    List<CompletableFuture<WriteAnswer>> puts = new ArrayList<>();
    for (int id = from; id < to; id++) {
      puts.add(
          table.putAsync(new KeyForm.Text(country + "/" + id), document(id), Condition.None.NONE));
    }
    return puts;
  }

  /** Returns the rows whose puts were acknowledged. All other puts must have an unknown outcome. */
  private static SortedMap<Integer, Document> acknowledged(
      List<CompletableFuture<WriteAnswer>> puts, int from) {
    SortedMap<Integer, Document> done = new TreeMap<>();
    for (int i = 0; i < puts.size(); i++) {
      try {
        puts.get(i).join();
        done.put(from + i, document(from + i));
      } catch (CompletionException e) {
        assertThat(e.getCause())
            .isInstanceOfSatisfying(
                RefusedException.class,
                exception -> assertThat(exception.refusal().kind()).isEqualTo(RefusalKind.UNKNOWN));
      }
    }
    return done;
  }

  private static Document document(int id) {
    return Document.of(Map.of("name", new Value.Text("city " + id)));
  }
}
