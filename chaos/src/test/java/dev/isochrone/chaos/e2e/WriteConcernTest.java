package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.InProcessClusterConfig.RegionSettings;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.wire.cluster.LinkOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes and reads of several regions, while all regions are up and while one is away. */
@Tag("ci")
class WriteConcernTest {
  private static final String KEY = "FR/1";
  private static final WriteConcern TWO = WriteConcern.regions(2);

  private ThreeRegionCluster cluster;
  private IsochroneClient client;

  /** The table as clients in the other regions see it. */
  private final Map<Region, Table> elsewhere = new HashMap<>();

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    List<Zone> zone = List.of(new Zone("a"));
    cluster =
        ThreeRegionCluster.start(
            dir,
            new TreeMap<>(Map.of(EU_WEST, zone, US_EAST, zone, AP_SOUTH, zone)),
            List.of(StrictTables.letters()),
            RegionSettings.PLAIN);
    client = connect(EU_WEST, Duration.ofSeconds(6));
    for (Region region : List.of(US_EAST, AP_SOUTH)) {
      elsewhere.put(region, cluster.client(region).table("letters"));
    }
  }

  @AfterEach
  void stop() {
    client.close();
    assertThat(cluster.errors()).isEmpty();
    cluster.close();
  }

  @Test
  void put_allRegions_canBeReadEverywhereAtOnce() throws Exception {
    Table letters = cluster.client(EU_WEST).table("letters").with(WriteConcern.ALL);

    for (int i = 0; i < 50; i++) {
      Document document = text("letter " + i);
      letters.put(KEY, document);

      for (Region region : List.of(US_EAST, AP_SOUTH)) {
        assertThat(read(region)).as("letter %s in %s", i, region).isEqualTo(document);
      }
    }
  }

  @Test
  void put_regionAway_succeedsInTheOthersAndArrivesLater() throws Exception {
    Table letters = cluster.client(EU_WEST).table("letters");
    letters.with(WriteConcern.ALL).put(KEY, text("before"));
    Table impatient = client.table("letters");
    NodeId away = cluster.leader(AP_SOUTH);
    cluster.cluster.kill(away);

    letters.with(TWO).put(KEY, text("two"));
    assertThat(read(US_EAST)).isEqualTo(text("two"));
    RefusedException tooFew =
        catchThrowableOfType(
            RefusedException.class, () -> impatient.with(WriteConcern.ALL).put(KEY, text("three")));
    assertThat(tooFew.refusal().code()).isEqualTo(RefusalCode.TOO_FEW_REGIONS);
    assertThat(tooFew.refusal().message())
        .contains("is in " + EU_WEST + ", " + US_EAST, "reach " + AP_SOUTH);
    assertThat(letters.get(KEY).document()).contains(text("three"));

    cluster.cluster.start(away);
    Table restarted = Objects.requireNonNull(elsewhere.get(AP_SOUTH));
    ThreeRegionCluster.await() // The row may be absent while the node replays its log.
        .untilAsserted(
            () ->
                assertThat(restarted.get(KEY, Consistency.EVENTUAL).document())
                    .contains(text("three")));
    letters.with(WriteConcern.ALL).put(KEY, text("four"));
    assertThat(read(AP_SOUTH)).isEqualTo(text("four"));
  }

  /** Of three regions, two have the write and two answer, so one of those has it. */
  @Test
  void get_severalRegions_returnsAcknowledgedWriteWithoutItsHome() throws Exception {
    Table letters = cluster.client(EU_WEST).table("letters");
    letters.with(WriteConcern.ALL).put(KEY, text("before"));
    cluster.client(EU_WEST).setLinkPaused(new LinkOrder(EU_WEST, AP_SOUTH, true));
    letters.with(TWO).put(KEY, text("two"));
    cluster.cluster.kill(cluster.leader(EU_WEST));

    assertThat(read(AP_SOUTH)).isEqualTo(text("before"));
    try (IsochroneClient reader = connect(AP_SOUTH, Duration.ofSeconds(5))) {
      Table nearby = reader.table("letters");
      KeyForm key = new KeyForm.Text(KEY);
      Table patient = Objects.requireNonNull(elsewhere.get(AP_SOUTH));
      assertThat(patient.get(key, ReadLevel.regions(2)).document()).contains(text("two"));
      RefusedException tooFew =
          catchThrowableOfType(RefusedException.class, () -> nearby.get(key, ReadLevel.regions(3)));
      assertThat(tooFew.refusal().code()).isEqualTo(RefusalCode.REGIONS_UNREACHABLE);
      assertThat(tooFew.refusal().message()).contains(EU_WEST.name());
    }
  }

  private IsochroneClient connect(Region region, Duration timeout) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.nodes(region).get(0).client().address())
            .withRegion(region)
            .withTimeout(timeout));
  }

  private Document read(Region region) throws RefusedException {
    Table table = Objects.requireNonNull(elsewhere.get(region));
    return table.get(KEY, Consistency.EVENTUAL).document().orElseThrow();
  }

  private static Document text(String text) {
    return Document.of(Map.of("text", new Value.Text(text)));
  }
}
