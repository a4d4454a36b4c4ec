package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.placement.NodeEntry;
import io.grpc.Status;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Scans real regions: at home, nearby, and while a leader is killed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ScanCases {
  private final RunningCluster cluster;

  ScanCases(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeAll
  void createTables() throws Exception {
    cluster.replaceTables(DemoTable.cities());
  }

  @Test
  void scan_strong_returnsAllAcknowledgedWritesInOrder() throws Exception {
    Table table = cluster.client(AP_SOUTH).table("cities");
    putAll(table, "FR", 0, 1_500);
    table.delete("FR/7");

    try (RowScan scan = table.scan(of("FR"))) {
      List<Long> expected = LongStream.range(0, 1_500).filter(id -> id != 7).boxed().toList();
      assertThat(ids(scan)).isEqualTo(expected);
      assertThat(scan.header().orElseThrow().served().region()).isEqualTo(EU_WEST);
      assertThat(scan.header().orElseThrow().staleness()).contains(Duration.ZERO);
      assertThat(scan.resumeCount()).isZero();
    }
  }

  @Test
  void scan_eventual_isServedNearbyWithStaleness() throws Exception {
    putAll(cluster.client(EU_WEST).table("cities"), "DE", 0, 200);
    Table nearby = cluster.client(US_EAST).table("cities");

    RunningCluster.await()
        .untilAsserted(() -> {
          try (RowScan scan =
              nearby.scan(of("DE"), ScanOptions.DEFAULT.withConsistency(Consistency.EVENTUAL))) {
            assertThat(ids(scan)).hasSize(200);
            assertThat(scan.header().orElseThrow().served().region()).isEqualTo(US_EAST);
            assertThat(scan.header().orElseThrow().staleness()).isPresent();
          }
        });
  }

  @Test
  void scan_wholeTable_returnsEachRowOnce() throws Exception {
    putAll(cluster.client(EU_WEST).table("cities"), "ES", 0, 50);
    putAll(cluster.client(EU_WEST).table("cities"), "IN", 0, 50);
    Table nearby = cluster.client(AP_SOUTH).table("cities");

    RunningCluster.await()
        .untilAsserted(() -> {
          assertThat(keys(nearby, ScanRange.ALL)).doesNotHaveDuplicates();
          assertThat(keys(nearby, ScanRange.ALL))
              .filteredOn(key -> isOf(key, "ES") || isOf(key, "IN"))
              .hasSize(100);
        });
  }

  @Test
  void grpcScan_strong_isServedByEveryNode() throws Exception {
    putAll(cluster.client(EU_WEST).table("cities"), "PT", 0, 30);

    for (Region region : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
      for (NodeEntry node : cluster.nodes(region)) {
        var scan = RawGrpcClient.scan("cities", "PT").setPageRows(7);
        assertThat(RawGrpcClient.rows(node.client().address(), scan))
            .map(row -> row.getKey().getComponents().getComponent(1).getInt64())
            .isEqualTo(LongStream.range(0, 30).boxed().toList());
      }
    }
  }

  /** Both scans share the connections from the first node to the home. */
  @Test
  void grpcScan_callerDoesNotRead_holdsUpNoOtherScan() throws Exception {
    putAll(cluster.client(EU_WEST).table("cities"), "AT", 0, 300, "x".repeat(20_000));
    var scan = RawGrpcClient.scan("cities", "AT").setPageRows(10);
    String abroad = cluster.nodes(AP_SOUTH).get(0).client().address();

    int rows =
        RawGrpcClient.call(
            abroad,
            data -> {
              var slow =
                  whenAvailable().until(() -> data.scan(scan.build()), pages -> pages.hasNext());
              int first = slow.next().getRowCount();
              assertThat(scanWhenAvailable(abroad, scan)).hasSize(300);
              return first + RawGrpcClient.rows(slow).size();
            });

    assertThat(rows).isEqualTo(300);
  }

  private static List<ScanPage.Row> scanWhenAvailable(String address, ScanRequest.Builder scan) {
    return whenAvailable().until(() -> RawGrpcClient.rows(address, scan), rows -> true);
  }

  /** A relay that finds no leader asks its caller to repeat the scan. Other failures count. */
  private static ConditionFactory whenAvailable() {
    return RunningCluster.await()
        .ignoreExceptionsMatching(
            e -> Status.fromThrowable(e).getCode() == Status.Code.UNAVAILABLE);
  }

  @Test
  void grpcSession_begunByPut_seesAllItsWritesElsewhere() {
    String asia = cluster.nodes(AP_SOUTH).get(0).client().address();
    String america = cluster.nodes(US_EAST).get(0).client().address();
    var first = RawGrpcClient.put("cities", RawGrpcClient.text("NL/1"));
    var second = RawGrpcClient.put("cities", RawGrpcClient.text("CA/1")).toBuilder();
    var scan = RawGrpcClient.scan("cities", "NL");
    scan.getConsistencyBuilder().setLevelValue(Consistency.SESSION.number());

    var one = RawGrpcClient.call(asia, data -> data.put(first)).getHeader();
    second.getHeaderBuilder().setSessionToken(one.getSessionToken());
    var two = RawGrpcClient.call(asia, data -> data.put(second.build())).getHeader();
    scan.getHeaderBuilder().setSessionToken(two.getSessionToken());

    assertThat(RawGrpcClient.rows(america, scan)).hasSize(1);
    String text = Base64.getUrlEncoder().encodeToString(two.getSessionToken().toByteArray());
    assertThat(SessionToken.parse(text).toOptional().orElseThrow().seen().upTo().values())
        .map(HlcTimestamp::packed)
        .containsExactlyInAnyOrder(one.getVersionHlc(), two.getVersionHlc());
  }

  @Test
  void scan_leaderKilled_resumesWithoutGapsOrDuplicates() throws Exception {
    Table table = cluster.client(US_EAST).table("cities");
    // More than the connection buffers: gRPC lets its window grow up to 8 MiB.
    putAll(table, "PL", 0, 600, "x".repeat(20_000));

    List<Long> ids = new ArrayList<>();
    try (RowScan scan = table.scan(of("PL"), ScanOptions.DEFAULT.withPageSize(20))) {
      ids.add(id(scan.next().orElseThrow().key()));
      NodeId leader = scan.header().orElseThrow().served().node();
      cluster.servers.kill(leader);
      try {
        ids.addAll(ids(scan));
      } finally {
        cluster.restartNodes();
      }

      assertThat(scan.resumeCount()).isPositive();
      assertThat(scan.header().orElseThrow().served().node()).isNotEqualTo(leader);
    }
    assertThat(ids).isEqualTo(LongStream.range(0, 600).boxed().toList());
  }

  @Test
  void scanCommand_withResumeToken_continues() throws Exception {
    putAll(cluster.client(EU_WEST).table("cities"), "IT", 0, 5);
    String endpoint = cluster.nodes(US_EAST).get(0).client().address();

    List<String> first =
        run("scan", "cities", "IT", "--limit", "3", "-o", "json", "--endpoints", endpoint);
    String last = first.get(first.size() - 1);
    String token = last.replaceAll(".*\"resume\":\"([^\"]*)\".*", "$1");
    List<String> rest =
        run("scan", "cities", "IT", "--resume", token, "-o", "json", "--endpoints", endpoint);
    List<String> between =
        run("scan", "cities", "IT", "--from", "1", "--to", "IT/3", "--endpoints", endpoint);

    assertThat(first).hasSize(4);
    assertThat(first.get(0)).contains("\"key\":\"IT/0\"", "\"row\":{\"name\":\"city 0\"}");
    assertThat(last).contains("\"rows\":3");
    assertThat(rest).hasSize(3);
    assertThat(rest.get(0)).contains("\"key\":\"IT/3\"");
    assertThat(rest.get(2)).doesNotContain("\"resume\":");
    assertThat(between.subList(0, 2))
        .containsExactly("IT/1  {\"name\":\"city 1\"}", "IT/2  {\"name\":\"city 2\"}");
    assertThat(between.get(2)).startsWith("2 rows, served by eu-west");
  }

  private static List<String> run(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    assertThat(exitCode).as(err.toString()).isZero();
    return out.toString().lines().toList();
  }

  private static void putAll(Table table, String country, int from, int to) {
    putAll(table, country, from, to, "city ");
  }

  private static void putAll(Table table, String country, int from, int to, String name) {
    List<CompletableFuture<WriteAnswer>> puts = new ArrayList<>();
    for (int id = from; id < to; id++) {
      Document document = Document.of(Map.of("name", new Value.Text(name + id)));
      puts.add(table.putAsync(new KeyForm.Text(country + "/" + id), document, Condition.None.NONE));
      if (puts.size() % 500 == 0) {
        puts.forEach(
            CompletableFuture::join); // Stays below the client's limit of concurrent requests.
      }
    }
    puts.forEach(CompletableFuture::join);
  }

  private static ScanRange of(String country) {
    return ScanRange.of(Key.of(new KeyPart.Text(country)));
  }

  private static List<Key> keys(Table table, ScanRange range) throws RefusedException {
    List<Key> keys = new ArrayList<>();
    try (RowScan scan = table.scan(range)) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        keys.add(row.get().key());
      }
    }
    return keys;
  }

  private static boolean isOf(Key key, String country) {
    return key.parts().get(0).equals(new KeyPart.Text(country));
  }

  private static List<Long> ids(RowScan scan) throws RefusedException {
    List<Long> ids = new ArrayList<>();
    for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
      ids.add(id(row.get().key()));
    }
    return ids;
  }

  private static long id(Key key) {
    return ((KeyPart.Int64) key.parts().get(1)).value();
  }
}
