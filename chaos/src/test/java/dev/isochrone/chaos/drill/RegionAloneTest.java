package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the controllers of a region, and then all other regions, with SIGKILL. The region must
 * serve its own rows strongly all the time, also from restarted nodes. Restarted servers must catch
 * up.
 */
@Tag("full")
@Tag("processes")
class RegionAloneTest {
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int ROWS = 50;

  @Test
  @Timeout(600)
  void region_withoutControllersAndOtherRegions_servesItsRows(@TempDir Path dir) throws Exception {
    LocalDeployment deployment = createDeployment(dir);
    try {
      deployment.up(TIMEOUT, waitedFor -> {});
      createTable(deployment, "orders");
      writeAndRead(deployment, "together");

      deployment.kill(
          serverNames(deployment, server -> server.kind() == LocalDeployment.Kind.CONTROLLER));
      writeAndRead(deployment, "no controllers");

      deployment.kill(serverNames(deployment, server -> server.region().equals(US)));
      writeAndRead(deployment, "no other region");

      deployment.kill(List.of("eu-west-b"));
      deployment.start(List.of("eu-west-b"));
      awaitServing(deployment, "eu-west-b");
      deployment.kill(List.of("eu-west-a")); // Now the majority depends on the restarted node.
      writeAndRead(deployment, "one node from its disk");
      assertThatThrownBy(() -> createTable(deployment, "later"))
          .isInstanceOf(RefusedException.class);

      deployment.start(List.of("eu-west-a", "us-east-a"));
      awaitServing(deployment, "us-east-a");
      awaitCopies(
          deployment, "together", "no controllers", "no other region", "one node from its disk");

      deployment.start(
          serverNames(deployment, server -> server.kind() == LocalDeployment.Kind.CONTROLLER));
      Awaitility.await()
          .atMost(TIMEOUT)
          .ignoreException(RefusedException.class)
          .untilAsserted(() -> createTable(deployment, "later"));
    } finally {
      deployment.kill(serverNames(deployment, server -> true));
    }
  }

  private static LocalDeployment createDeployment(Path dir) throws Exception {
    SortedMap<Region, List<Zone>> regions = new TreeMap<>();
    regions.put(EU, List.of(new Zone("a"), new Zone("b"), new Zone("c")));
    regions.put(US, List.of(new Zone("a")));
    return LocalDeployment.create(
        dir,
        LocalDeploymentFile.plan(
            "alone",
            regions,
            /* partitions= */ 1,
            FreeLoopbackRange.find(RandomGenerator.getDefault())),
        InstalledServers.program());
  }

  private static List<String> serverNames(
      LocalDeployment deployment, Predicate<LocalDeployment.Server> condition) {
    return deployment.servers().stream()
        .filter(condition)
        .map(LocalDeployment.Server::name)
        .toList();
  }

  private static ClientConfig clientOf(LocalDeployment deployment, Region region) {
    return ClientConfig.forEndpoints(
            deployment.servers().stream()
                .filter(server ->
                    server.kind() == LocalDeployment.Kind.NODE && server.region().equals(region))
                .map(server -> server.address().toString())
                .toArray(String[]::new))
        .withRegion(region)
        .withTimeout(Duration.ofSeconds(20));
  }

  private static void createTable(LocalDeployment deployment, String name) throws Exception {
    TableName table = TableName.parse(name);
    try (IsochroneClient client = IsochroneClient.connect(clientOf(deployment, EU))) {
      client
          .schema()
          .createTable(
              new TableSpec(
                  1,
                  table,
                  List.of(
                      new KeyColumn("region", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
                  1,
                  List.of(),
                  new TableSpec.Placement(
                      TableLocality.REGIONAL_BY_ROW,
                      new HomeRule.ByRegionColumn("region"),
                      Partitioning.HASH),
                  TableSpec.Versions.FIRST));
      assertThat(client.schema().awaitPropagation(directory -> directory.table(table).isPresent()))
          .isEmpty();
    }
  }

  /** Writes rows with home in this region, and reads each one strongly. */
  private static void writeAndRead(LocalDeployment deployment, String phase) throws Exception {
    try (IsochroneClient client = IsochroneClient.connect(clientOf(deployment, EU))) {
      Table orders = client.table("orders");
      for (int i = 0; i < ROWS; i++) {
        String key = "eu-west/" + key(phase, i);
        Document row = Document.of(Map.of("phase", new Value.Text(phase)));
        orders.put(key, row);
        assertThat(orders.get(key, Consistency.STRONG).document()).contains(row);
      }
    }
  }

  private static void awaitCopies(LocalDeployment deployment, String... phases) throws Exception {
    try (IsochroneClient client = IsochroneClient.connect(clientOf(deployment, US))) {
      Table orders = client.table("orders");
      for (String phase : phases) {
        for (int i = 0; i < ROWS; i++) {
          String key = "eu-west/" + key(phase, i);
          Awaitility.await()
              .atMost(TIMEOUT)
              .until(() -> {
                var read = orders.get(key, Consistency.EVENTUAL);
                // While the node is slow, another region may answer.
                return read.header().served().region().equals(US) && read.document().isPresent();
              });
        }
      }
    }
  }

  private static long key(String phase, int i) {
    return Integer.toUnsignedLong(phase.hashCode()) * 1_000 + i;
  }

  private static void awaitServing(LocalDeployment deployment, String name) {
    String address =
        deployment.servers().stream()
            .filter(server -> server.name().equals(name))
            .map(server -> server.address().toString())
            .findAny()
            .orElseThrow();
    Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreException(RefusedException.class)
        .untilAsserted(() -> {
          try (IsochroneClient client =
              IsochroneClient.connect(
                  ClientConfig.forEndpoints(address).withTimeout(Duration.ofSeconds(2)))) {
            assertThat(client.directory().table(TableName.parse("orders"))).isPresent();
          }
        });
  }
}
