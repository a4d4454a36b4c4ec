package dev.isochrone.chaos.e2e;

import static dev.isochrone.chaos.e2e.UnevenCluster.ONE;
import static dev.isochrone.chaos.e2e.UnevenCluster.PARTITIONS;
import static dev.isochrone.chaos.e2e.UnevenCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.cli.Main;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests replication between a region with one partition and a region with three, and the commands
 * with which an operator observes and pauses it.
 */
@Tag("full")
class UnevenRegionsTest {
  private static final int ROWS = 60;
  private static final int LATER_ROWS = 25;
  private static final int BOUND_ROWS = 7;

  private UnevenCluster cluster;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = UnevenCluster.start(dir);
  }

  @AfterEach
  void stop() {
    assertThat(cluster.errors()).isEmpty();
    cluster.close();
  }

  @Test
  void replication_differentPartitionCounts_convergesAfterPause() throws Exception {
    IsochroneClient client = cluster.client(ONE);
    IsochroneClient remoteClient = cluster.client(THREE);
    put(client.table("people"), "FR", 0, BOUND_ROWS);
    put(client.table("cities"), "FR", 0, ROWS);
    put(remoteClient.table("cities"), "US", 0, ROWS);

    awaitRows(remoteClient.table("cities"), "FR", ROWS);
    awaitRows(client.table("cities"), "US", ROWS);
    assertThat(liveCitiesPerPartition()).allMatch(rows -> rows > 0);
    awaitAcknowledged();
    RunningCluster.await().until(() -> linkText("state").equals("streaming"));
    assertThat(linkNumber("rows_behind")).isZero();
    assertThat(linkNumber("held_back")).isEqualTo(BOUND_ROWS);
    RunningCluster.await()
        .untilAsserted(() -> assertThat(linkNumber("lag_millis")).isBetween(0L, 10_000L));

    assertThat(runReplicationCommand("pause", "--from", "eu-west", "--to", "us-east")).isZero();
    put(client.table("cities"), "FR", ROWS, LATER_ROWS);
    put(remoteClient.table("cities"), "US", ROWS, LATER_ROWS);
    awaitRows(
        client.table("cities"), "US", ROWS + LATER_ROWS); // The opposite direction is not paused.
    RunningCluster.await().until(() -> linkText("state").equals("paused"));
    assertThat(linkNumber("rows_behind")).isEqualTo(LATER_ROWS);
    assertThat(linkNumber("bytes_behind")).isPositive();
    assertThat(cursors()).allMatch(cursor -> cursor == ROWS + BOUND_ROWS);
    long trueLag = PhysicalClock.system().millis() - leastFrontier().millis();
    long reportedLag = linkNumber("lag_millis");
    long trueLagAfter = PhysicalClock.system().millis() - leastFrontier().millis();
    assertThat(reportedLag).isBetween(trueLag, trueLagAfter + 10_000);

    cluster.killOnlyNode(); // The next leader must keep the link paused.
    cluster.restartOnlyNode();
    RunningCluster.await().until(() -> linkText("state").equals("paused"));
    assertThat(linkNumber("rows_behind")).isEqualTo(LATER_ROWS);
    assertThat(cursors()).allMatch(cursor -> cursor == ROWS + BOUND_ROWS);

    // A new leader may refuse temporarily, which the exit code shows.
    RunningCluster.await()
        .until(() -> runReplicationCommand("resume", "--from", "eu-west", "--to", "us-east") == 0);
    awaitRows(remoteClient.table("cities"), "FR", ROWS + LATER_ROWS);
    awaitAcknowledged();
    assertThat(cursors()).allMatch(cursor -> cursor == ROWS + LATER_ROWS + BOUND_ROWS);
    assertThat(liveCitiesPerPartition().stream().mapToLong(x -> x).sum())
        .isEqualTo(2 * (ROWS + LATER_ROWS));
  }

  @Test
  void residencyDomain_otherRegion_storesNothing() throws Exception {
    Table table = cluster.client(ONE).table("people");
    put(table, "FR", 0, BOUND_ROWS);
    awaitAcknowledged();

    Table remoteTable = cluster.client(THREE).table("people");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      assertThat(cluster.replica(THREE, partition).metadata().parts().rowCounts().keySet())
          .noneMatch(count -> count.tableId() == UnevenCluster.PEOPLE);
    }
    RefusedException exception =
        catchThrowableOfType(
            RefusedException.class, () -> remoteTable.get("FR/0", Consistency.EVENTUAL));
    assertThat(exception.refusal().code()).isEqualTo(RefusalCode.NOT_RESIDENT);
    assertThat(exception.refusal().message()).contains("domain eu,");
    assertThat(remoteTable.get("FR/0", Consistency.STRONG).document()).contains(row("FR", 0));
    assertThat(remoteTable.locate("FR/0").copies())
        .extracting(copy -> copy.region())
        .containsExactly(ONE);

    RunningCluster.await() // A link that is not connected yet is a finding, too.
        .untilAsserted(() -> {
          StringWriter json = new StringWriter();
          assertThat(run(json, "status", "-o", "json")).isZero();
          assertThat(new ObjectMapper().readTree(json.toString()).path("findings"))
              .extracting(finding -> finding.path("what").asText())
              .containsExactlyInAnyOrder("residency", "few-votes"); // Two regions lack a witness.
        });
    StringWriter status = new StringWriter();
    assertThat(run(status, "status")).isZero();
    assertThat(status.toString().lines().toList())
        .anyMatch(line ->
            line.startsWith(
                    "warning  residency domain eu has only the region eu-west:"
                        + " [default.people]")
                && line.endsWith("are lost if this region is destroyed"))
        .contains("  next   isochrone residency list");
  }

  /** Other clients than the Java client ask any node, and follow the refusal. */
  @Test
  void residencyDomain_requestOutside_isRefusedWithNodeInside() throws Exception {
    put(cluster.client(ONE).table("people"), "FR", 0, 1);
    GetRequest get =
        GetRequest.newBuilder().setTable("people").setKey(RawGrpcClient.text("FR/0")).build();
    ManagedChannel outside = channel(cluster.endpoint(THREE));
    ManagedChannel inside = channel(cluster.endpoint(ONE));
    try {
      StatusRuntimeException refused =
          catchThrowableOfType(
              StatusRuntimeException.class, () -> DataGrpc.newBlockingStub(outside).get(get));

      Refusal refusal = GrpcRefusals.ofRead(refused);
      assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_HOME);
      assertThat(refusal.endpoint().orElseThrow().address()).isEqualTo(cluster.endpoint(ONE));
      assertThat(DataGrpc.newBlockingStub(inside).get(get).hasDocument()).isTrue();
      PutRequest put = RawGrpcClient.put("people", RawGrpcClient.text("FR/1"));
      assertThat(RawGrpcClient.refusalOf(() -> DataGrpc.newBlockingStub(outside).put(put)))
          .contains("NOT_HOME", "domain eu", cluster.endpoint(ONE));
    } finally {
      outside.shutdownNow();
      inside.shutdownNow();
    }
  }

  private static ManagedChannel channel(String address) {
    return ManagedChannelBuilder.forTarget(address).usePlaintext().build();
  }

  private static void put(Table table, String country, int first, int rows) throws Exception {
    for (int i = first; i < first + rows; i++) {
      table.put(country + "/" + i, row(country, i));
    }
  }

  private static Document row(String country, int id) {
    return Document.of(Map.of("name", new Value.Text(country + " " + id)));
  }

  private static void awaitRows(Table table, String country, int rows) {
    RunningCluster.await()
        .untilAsserted(() -> {
          for (int i = 0; i < rows; i++) {
            assertThat(table.get(country + "/" + i, Consistency.EVENTUAL).document())
                .contains(row(country, i));
          }
        });
  }

  /** Waits until all changes of the sending region are acknowledged, also in its log. */
  private void awaitAcknowledged() {
    RunningCluster.await()
        .until(() -> {
          PartitionMetadata.OutboxMarks outbox = cluster.replica(ONE, 0).metadata().outbox();
          return outbox.last() == outbox.trimmed() && linkNumber("rows_behind") == 0;
        });
  }

  private List<Long> liveCitiesPerPartition() {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(partition ->
            cluster.replica(THREE, partition).metadata().parts().rowCounts().values().stream()
                .mapToLong(rows -> rows)
                .sum())
        .toList();
  }

  /** Returns the sequence that each receiving partition has applied. */
  private List<Long> cursors() {
    OriginPartition origin = new OriginPartition(new Origin(1), 0);
    return IntStream.range(0, PARTITIONS)
        .mapToObj(partition ->
            cluster
                .replica(THREE, partition)
                .metadata()
                .parts()
                .cursors()
                .getOrDefault(origin, Cursor.NONE)
                .sequence())
        .toList();
  }

  private HlcTimestamp leastFrontier() {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(partition -> cluster.replica(THREE, partition).frontier(new Origin(1)).frontier())
        .min(HlcTimestamp::compareTo)
        .orElseThrow();
  }

  private String linkText(String field) throws Exception {
    return status().path(field).asText();
  }

  private long linkNumber(String field) throws Exception {
    return status().path(field).asLong(-1);
  }

  private JsonNode status() throws Exception {
    StringWriter out = new StringWriter();
    var _ = runReplicationCommand(out, "status", "--from", "eu-west", "-o", "json");
    List<JsonNode> links = new ArrayList<>();
    new ObjectMapper().readTree(out.toString()).path("links").forEach(links::add);
    assertThat(links).hasSize(1);
    return links.get(0);
  }

  private int runReplicationCommand(String... words) {
    return runReplicationCommand(new StringWriter(), words);
  }

  private int runReplicationCommand(StringWriter out, String... words) {
    List<String> all = new ArrayList<>(List.of("replication"));
    all.addAll(List.of(words));
    return run(out, all.toArray(String[]::new));
  }

  private int run(StringWriter out, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    Region other = THREE; // Any node can provide the directory.
    all.addAll(List.of("--endpoints", cluster.endpoint(other)));
    return Main.run(
        new PrintWriter(out, true), new PrintWriter(out, true), all.toArray(String[]::new));
  }
}
