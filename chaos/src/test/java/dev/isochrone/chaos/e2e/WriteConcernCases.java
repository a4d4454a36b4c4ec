package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.wire.cluster.LinkOrder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Writes and reads of several regions, while all regions are up and while one is away. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class WriteConcernCases {
  private static final String KEY = "US/1";
  private static final WriteConcern TWO = WriteConcern.regions(2);

  private final RunningCluster cluster;
  private IsochroneClient client;

  /** The table as clients in the other regions see it. */
  private final Map<Region, Table> elsewhere = new HashMap<>();

  WriteConcernCases(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void createTable() throws Exception {
    cluster.replaceTables(StrictTables.openCities());
    client = connect(US_EAST, Duration.ofSeconds(6));
    for (Region region : List.of(EU_WEST, AP_SOUTH)) {
      elsewhere.put(region, cluster.client(region).table("cities"));
    }
  }

  @AfterEach
  void restartNodes() throws Exception {
    cluster.restartNodes();
    setLinkToAsiaPaused(false);
    client.close();
  }

  @Test
  void put_allRegions_canBeReadEverywhereAtOnce() throws Exception {
    Table cities = cluster.client(US_EAST).table("cities").with(WriteConcern.ALL);

    for (int i = 0; i < 50; i++) {
      Document document = text("city " + i);
      cities.put(KEY, document);

      for (Region region : List.of(EU_WEST, AP_SOUTH)) {
        assertThat(read(region)).as("city %s in %s", i, region).isEqualTo(document);
      }
    }
  }

  @Test
  void put_regionAway_succeedsInTheOthersAndArrivesLater() throws Exception {
    Table cities = cluster.client(US_EAST).table("cities");
    cities.with(WriteConcern.ALL).put(KEY, text("before"));
    Table impatient = client.table("cities");
    NodeId away = cluster.leader(AP_SOUTH);
    cluster.servers.kill(away);

    cities.with(TWO).put(KEY, text("two"));
    assertThat(read(EU_WEST)).isEqualTo(text("two"));
    RefusedException tooFew =
        catchThrowableOfType(
            RefusedException.class, () -> impatient.with(WriteConcern.ALL).put(KEY, text("three")));
    assertThat(tooFew.refusal().code()).isEqualTo(RefusalCode.TOO_FEW_REGIONS);
    assertThat(tooFew.refusal().message())
        .contains("is in " + US_EAST + ", " + EU_WEST, "reach " + AP_SOUTH);
    assertThat(cities.get(KEY).document()).contains(text("three"));

    cluster.servers.start(away);
    Table restarted = Objects.requireNonNull(elsewhere.get(AP_SOUTH));
    RunningCluster.await() // The row may be absent while the node replays its log.
        .untilAsserted(() ->
            assertThat(restarted.get(KEY, Consistency.EVENTUAL).document())
                .contains(text("three")));
    cities.with(WriteConcern.ALL).put(KEY, text("four"));
    assertThat(read(AP_SOUTH)).isEqualTo(text("four"));
  }

  /** Of three regions, two have the write and two answer, so one of those has it. */
  @Test
  void get_severalRegions_returnsAcknowledgedWriteWithoutItsHome() throws Exception {
    Table cities = cluster.client(US_EAST).table("cities");
    cities.with(WriteConcern.ALL).put(KEY, text("before"));
    setLinkToAsiaPaused(true);
    cities.with(TWO).put(KEY, text("two"));
    cluster.servers.kill(cluster.leader(US_EAST));

    assertThat(read(AP_SOUTH)).isEqualTo(text("before"));
    try (IsochroneClient reader = connect(AP_SOUTH, Duration.ofSeconds(5))) {
      Table nearby = reader.table("cities");
      KeyForm key = new KeyForm.Text(KEY);
      Table patient = Objects.requireNonNull(elsewhere.get(AP_SOUTH));
      assertThat(patient.get(key, ReadLevel.regions(2)).document()).contains(text("two"));
      RefusedException tooFew =
          catchThrowableOfType(RefusedException.class, () -> nearby.get(key, ReadLevel.regions(3)));
      assertThat(tooFew.refusal().code()).isEqualTo(RefusalCode.REGIONS_UNREACHABLE);
      assertThat(tooFew.refusal().message()).contains(US_EAST.name());
    }
  }

  private void setLinkToAsiaPaused(boolean isPaused) {
    LinkOrder order = new LinkOrder(US_EAST, AP_SOUTH, isPaused);
    RunningCluster.await().until(() -> client.setLinkPaused(order), logged -> !logged.isEmpty());
  }

  private IsochroneClient connect(Region region, Duration timeout) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.nodes(region).get(0).client().address())
            .withRegion(region)
            .withTimeout(timeout));
  }

  /** Reads at the region's leader, because a follower may not have applied the write yet. */
  private Document read(Region region) throws RefusedException {
    ReadAnswer read =
        Objects.requireNonNull(elsewhere.get(region)).get(KEY, Consistency.REGION_STRONG);
    assertThat(read.header().served().region()).isEqualTo(region);
    return read.document().orElseThrow();
  }

  private static Document text(String text) {
    return Document.of(Map.of("text", new Value.Text(text)));
  }
}
