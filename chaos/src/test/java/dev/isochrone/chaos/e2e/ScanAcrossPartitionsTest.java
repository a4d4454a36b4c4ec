package dev.isochrone.chaos.e2e;

import static dev.isochrone.chaos.e2e.UnevenCluster.ONE;
import static dev.isochrone.chaos.e2e.UnevenCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.Consistency.Level;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.cli.Main;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scans a whole table in a region with one partition, and in a region with three partitions on
 * three nodes.
 */
@Tag("full")
class ScanAcrossPartitionsTest {
  private static final int ROWS = 90;

  private final SortedMap<String, Document> model = new TreeMap<>();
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
  void scan_wholeTable_returnsSameRowsInEveryRegion() throws Exception {
    Table inOnePartition = cluster.client(ONE).table("cities");
    Table inThreePartitions = cluster.client(THREE).table("cities");
    for (int i = 0; i < ROWS; i++) {
      put(inOnePartition, "FR/" + i, i);
      put(inThreePartitions, "US/" + i, i);
    }
    for (int i = 0; i < ROWS; i += 7) {
      inOnePartition.delete("FR/" + i);
      model.remove("FR/" + i);
    }
    for (int i = 1; i < ROWS; i += 9) {
      put(inOnePartition, "US/" + i, 1_000 + i);
    }

    for (Table table : List.of(inOnePartition, inThreePartitions)) {
      RunningCluster.await().untilAsserted(() -> assertThat(scanAll(table)).isEqualTo(model));
    }
    assertThat(scanAtOnce(inThreePartitions))
        .isEqualTo(scanAtOnce(inOnePartition)); // Rows are ordered by slot.
    for (Table table : List.of(inOnePartition, inThreePartitions)) {
      assertThat(scanInPages(table, table)).isEqualTo(scanAtOnce(inOnePartition));
    }
    // A resume token is valid in every region.
    assertThat(scanInPages(inThreePartitions, inOnePartition))
        .isEqualTo(scanAtOnce(inOnePartition));
    assertThat(scanBetween(inThreePartitions, "FR/20", "FR/50"))
        .isEqualTo(model.keySet().stream().filter(key -> isBetween(key, 20, 50)).toList());

    long french = model.keySet().stream().filter(key -> key.startsWith("FR")).count();
    for (Region region : List.of(ONE, THREE)) {
      JsonNode counted = count(region);
      assertThat(counted.path("rows").asLong()).isEqualTo(model.size());
      assertThat(counted.path("homes").path("eu-west").asLong()).isEqualTo(french);
      assertThat(counted.path("homes").path("us-east").asLong()).isEqualTo(model.size() - french);
      assertThat(counted.path("region").asText()).isEqualTo(region.name());
      assertThat(counted.path("resumptions").asLong(-1)).isZero();
    }
  }

  /** Does not wait for replication, because the scans of a session must do so. */
  @Test
  void scan_inSession_seesOwnWritesInEveryRegion() throws Exception {
    Session session = cluster.client(ONE).session();
    Table cities = session.table("cities");
    for (int i = 0; i < ROWS; i++) {
      put(cities, (i % 2 == 0 ? "FR/" : "US/") + i, i);
    }
    for (Region region : List.of(THREE, ONE, THREE)) {
      String next = model.firstKey();
      cities.delete(next);
      model.remove(next);

      Table table = cluster.client(region).session(session.token()).table("cities");

      assertThat(scanAll(table)).isEqualTo(model);
    }
  }

  @Test
  void scan_regionStrongOfMultiMasterTable_visitsEachLeader() throws Exception {
    Table carts = cluster.client(THREE).table("carts");
    for (int i = 0; i < ROWS; i++) {
      put(carts, "US/" + i, i);
    }

    List<String> keys = new ArrayList<>();
    try (RowScan scan =
        carts.scan(ScanRange.ALL, ScanOptions.DEFAULT.withConsistency(Consistency.REGION_STRONG))) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        keys.add(text(row.get()));
      }
    }
    var relayed = RawGrpcClient.scan("carts");
    relayed.getConsistencyBuilder().setLevel(Level.REGION_STRONG);

    assertThat(keys).containsExactlyInAnyOrderElementsOf(model.keySet());
    assertThat(RawGrpcClient.rows(cluster.endpoint(THREE), relayed)).hasSize(ROWS);
  }

  /** The node has only the last of its region's three partitions. */
  @Test
  void grpcReads_atOneNode_reachAllPartitions() throws Exception {
    Session session = cluster.client(THREE).session();
    for (int i = 0; i < ROWS; i++) {
      put(session.table("cities"), "US/" + i, i);
    }
    String node = cluster.endpoint(THREE);
    var inSession = RawGrpcClient.scan("cities");
    inSession.getConsistencyBuilder().setLevel(Level.SESSION);
    inSession
        .getHeaderBuilder()
        .setSessionToken(ByteString.copyFrom(Base64.getUrlDecoder().decode(session.token())));

    // The scan is refused until the other home, too, has closed the session's last timestamp.
    var firstAnswer =
        RunningCluster.await()
            .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage()).contains("staler than"))
            .until(() -> RawGrpcClient.rows(node, inSession), any -> true);
    assertThat(firstAnswer).hasSize(ROWS).doesNotHaveDuplicates();
    var all = RawGrpcClient.rows(node, RawGrpcClient.scan("cities").setPageRows(4));
    assertThat(all).hasSize(ROWS).doesNotHaveDuplicates();
    assertThat(RawGrpcClient.rows(node, RawGrpcClient.scan("cities").setLimit(ROWS - 5)))
        .isEqualTo(all.subList(0, ROWS - 5));

    var get = GetRequest.newBuilder().setTable("cities").setKey(all.get(0).getKey());
    get.getConsistencyBuilder().setLevel(Level.EVENTUAL);
    assertThat(RawGrpcClient.call(node, data -> data.get(get.build())).getFound()).isTrue();
    get.getHeaderBuilder().setNoForward(true);
    assertThat(
            RawGrpcClient.refusalOf(() -> RawGrpcClient.call(node, data -> data.get(get.build()))))
        .contains("NOT_LEADER", cluster.node(THREE, 0) + " has one");
  }

  private void put(Table table, String key, int number) throws RefusedException {
    Document row = Document.of(Map.of("name", new Value.Text("city " + number)));
    table.put(key, row);
    model.put(key, row);
  }

  private static SortedMap<String, Document> scanAll(Table table) throws RefusedException {
    SortedMap<String, Document> rows = new TreeMap<>();
    try (RowScan scan = table.scan(ScanRange.ALL, ScanOptions.DEFAULT.withPageSize(4))) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        assertThat(rows.put(text(row.get()), row.get().document().orElseThrow())).isNull();
      }
      assertThat(scan.resumeToken()).isEqualTo(Bytes.EMPTY);
    }
    return rows;
  }

  private static List<String> scanAtOnce(Table table) throws RefusedException {
    List<String> keys = new ArrayList<>();
    try (RowScan scan = table.scan(ScanRange.ALL)) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        keys.add(text(row.get()));
      }
    }
    return keys;
  }

  /** Resumes the scan after every few rows, alternating between two regions. */
  private static List<String> scanInPages(Table table, Table other) throws RefusedException {
    List<String> keys = new ArrayList<>();
    Bytes token = Bytes.EMPTY;
    int scans = 0;
    do {
      ScanOptions options = ScanOptions.DEFAULT.withLimit(7).withPageSize(7).resumeFrom(token);
      try (RowScan scan = (scans++ % 2 == 0 ? table : other).scan(ScanRange.ALL, options)) {
        for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
          keys.add(text(row.get()));
        }
        token = scan.resumeToken();
      }
    } while (!token.isEmpty());
    assertThat(new HashSet<>(keys)).hasSameSizeAs(keys);
    return keys;
  }

  private static List<String> scanBetween(Table table, String from, String to) throws Exception {
    List<ScannedRow> rows = new ArrayList<>();
    ScanRange range = ScanRange.ALL.from(key(from)).to(key(to));
    try (RowScan scan = table.scan(range)) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        rows.add(row.get());
      }
    }
    return rows.stream().map(ScanAcrossPartitionsTest::text).sorted().toList();
  }

  private static boolean isBetween(String key, long from, long to) {
    long id = Long.parseLong(key.substring(3));
    return key.startsWith("FR") && id >= from && id < to;
  }

  private static Key key(String text) {
    return Key.of(
        new KeyPart.Text(text.substring(0, 2)),
        new KeyPart.Int64(Long.parseLong(text.substring(3))));
  }

  private static String text(ScannedRow row) {
    return KeyText.format(row.key());
  }

  private JsonNode count(Region region) throws Exception {
    StringWriter out = new StringWriter();
    PrintWriter printed = new PrintWriter(out, true);
    int exitCode =
        Main.run(
            printed,
            printed,
            "scan",
            "cities",
            "--count",
            "-o",
            "json",
            "--region",
            region.name(),
            "--endpoints",
            cluster.endpoint(region));
    assertThat(exitCode).as(out.toString()).isZero();
    assertThat(out.toString().lines()).hasSize(1);
    return new ObjectMapper().readTree(out.toString());
  }
}
