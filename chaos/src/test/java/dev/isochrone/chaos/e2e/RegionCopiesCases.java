package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests tables with fewer copies than regions: which regions store the rows, which ones serve them,
 * and what clients see.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RegionCopiesCases {
  private static final String EVERYWHERE = "everywhere";
  private static final String NEAREST = "nearest";
  private static final String HOME_ONLY = "alone";
  private static final int ROWS = 20;

  private final RunningCluster cluster;

  RegionCopiesCases(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeAll
  void fillTables() throws Exception {
    cluster.replaceTables(
        table(EVERYWHERE, Copies.ALL),
        table(NEAREST, new Copies(1)),
        table(HOME_ONLY, Copies.NONE));
    for (Region home : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
      IsochroneClient client = cluster.client(home);
      for (String table : List.of("nearest", "alone", "everywhere")) {
        for (int i = 0; i < ROWS; i++) {
          client.table(table).put("/" + i, row(home, i));
        }
      }
    }
    // Once the last row has arrived, all earlier ones have, too.
    for (Region region : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
      Table last = cluster.client(region).table("everywhere");
      RunningCluster.await()
          .untilAsserted(() -> {
            for (Region home : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
              assertThat(last.get(home + "/" + (ROWS - 1), Consistency.REGION_STRONG).isFound())
                  .isTrue();
            }
          });
    }
  }

  @Test
  void rows_areOnlyStoredInRegionsWithCopies() throws Exception {
    assertThat(rows(EU_WEST, EVERYWHERE)).isEqualTo(3 * ROWS);
    // The region nearest to Dublin is Ohio; the one nearest to the others is Dublin.
    assertThat(rows(EU_WEST, NEAREST)).isEqualTo(3 * ROWS);
    assertThat(rows(US_EAST, NEAREST)).isEqualTo(2 * ROWS);
    assertThat(rows(AP_SOUTH, NEAREST)).isEqualTo(ROWS);
    for (Region region : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
      assertThat(rows(region, HOME_ONLY)).isEqualTo(ROWS);
    }
  }

  @Test
  void get_eventual_isServedByCopyOrForwarded() throws Exception {
    Table indian = cluster.client(AP_SOUTH).table("nearest");
    Table american = cluster.client(US_EAST).table("nearest");

    ReadAnswer copied = // If the node is slow, the client also asks another region.
        RunningCluster.await()
            .until(
                () -> american.get("eu-west/3", Consistency.EVENTUAL),
                answer -> answer.header().served().region().equals(US_EAST));
    ReadAnswer fetched = indian.get("us-east/3", Consistency.EVENTUAL);
    ReadAnswer regional = indian.get("us-east/3", Consistency.REGION_STRONG);

    assertThat(copied.document()).contains(row(EU_WEST, 3));
    assertThat(fetched.document()).contains(row(US_EAST, 3));
    assertThat(fetched.header().served().region()).isNotEqualTo(AP_SOUTH);
    assertThat(regional.document()).contains(row(US_EAST, 3));
    assertThat(regional.header().served().region()).isEqualTo(US_EAST);
    assertThat(indian.get("us-east/3").document()).contains(row(US_EAST, 3));
  }

  @Test
  void grpcGet_regionWithoutCopy_isForwarded() {
    String endpoint = cluster.nodes(AP_SOUTH).get(0).client().address();
    ManagedChannel channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
    try {
      GetAnswer found =
          DataGrpc.newBlockingStub(channel)
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .get(
                  GetRequest.newBuilder()
                      .setTable("alone")
                      .setKey(dev.isochrone.api.v1.Key.newBuilder().setText("eu-west/4"))
                      .setConsistency(
                          dev.isochrone.api.v1.Consistency.newBuilder()
                              .setLevel(dev.isochrone.api.v1.Consistency.Level.EVENTUAL))
                      .build());

      assertThat(found.getFound()).isTrue();
      assertThat(found.getHeader().getRegion()).isEqualTo("eu-west");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void grpcScan_regionWithSomeRows_isForwarded() {
    String node = cluster.nodes(AP_SOUTH).get(0).client().address();

    assertThat(RawGrpcClient.rows(node, RawGrpcClient.scan("nearest"))).hasSize(3 * ROWS);
  }

  @Test
  void where_returnsRegionsWithCopies() throws Exception {
    assertThat(copies("nearest", "us-east/1")).containsExactly(EU_WEST, US_EAST);
    assertThat(copies("nearest", "ap-south/1")).containsExactly(AP_SOUTH, EU_WEST);
    assertThat(copies("alone", "ap-south/1")).containsExactly(AP_SOUTH);
    assertThat(copies("everywhere", "ap-south/1")).hasSize(3);
  }

  @Test
  void scan_isCompleteOrRefused() throws Exception {
    Table nearest = cluster.client(AP_SOUTH).table("nearest");
    Table alone = cluster.client(EU_WEST).table("alone");

    try (RowScan scan = nearest.scan(ScanRange.ALL)) {
      assertThat(count(scan)).isEqualTo(3 * ROWS);
      assertThat(scan.header().orElseThrow().served().region()).isEqualTo(EU_WEST);
    }
    try (RowScan scan =
        nearest.scan(
            ScanRange.of(Key.of(new KeyPart.Text("us-east"))),
            ScanOptions.DEFAULT.withConsistency(Consistency.EVENTUAL))) {
      assertThat(count(scan)).isEqualTo(ROWS);
      assertThat(scan.header().orElseThrow().served().region()).isNotEqualTo(AP_SOUTH);
    }
    try (RowScan scan = alone.scan(ScanRange.ALL)) {
      RefusedException refused = catchThrowableOfType(RefusedException.class, scan::next);
      assertThat(refused.refusal().code()).isEqualTo(RefusalCode.NOT_SUPPORTED);
      assertThat(refused.refusal().message()).contains("some rows of default.alone", "[]");
    }
  }

  private static long count(RowScan scan) throws RefusedException {
    long rows = 0;
    while (scan.next().isPresent()) {
      rows++;
    }
    return rows;
  }

  private List<Region> copies(String table, String key) throws RefusedException {
    return cluster.client(AP_SOUTH).table(table).locate(key).copies().stream()
        .map(copy -> copy.region())
        .toList();
  }

  /** Returns the number of rows of the table at the region's leader. */
  private long rows(Region region, String table) throws RefusedException {
    int id = cluster.client(region).directory().table(TableName.parse(table)).orElseThrow().id();
    return cluster
        .replica(cluster.leader(region))
        .metadata()
        .parts()
        .rowCounts()
        .entrySet()
        .stream()
        .filter(count -> count.getKey().tableId() == id)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private static Document row(Region home, int id) {
    return Document.of(Map.of("name", new Value.Text(home + " " + id)));
  }

  private static TableSpec table(String name, Copies copies) {
    return new TableSpec(
        1,
        TableName.parse(name),
        List.of(
            new KeyColumn(HomeRule.REGION_COLUMN, KeyType.STRING),
            new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(
                TableLocality.REGIONAL_BY_ROW,
                new HomeRule.ByRegionColumn(HomeRule.REGION_COLUMN),
                Partitioning.HASH)
            .with(copies),
        TableSpec.Versions.FIRST);
  }
}
