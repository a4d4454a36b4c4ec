package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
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
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The only controller of a cluster loses its disk, and with it all directories. */
@Tag("full")
@Tag("processes")
class LostDirectoriesTest {
  private static final Region EU = new Region("eu-west");
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @Test
  @Timeout(600)
  void up_onlyControllerLostItsDisk_restoresTheDirectoriesFromNodes(@TempDir Path dir)
      throws Exception {
    LocalDeployment deployment =
        LocalDeployment.create(
            dir,
            LocalDeploymentFile.plan(
                "small",
                new TreeMap<>(Map.of(EU, List.of(new Zone("a"), new Zone("b"), new Zone("c")))),
                /* partitions= */ 1,
                FreeLoopbackRange.find(RandomGenerator.getDefault())),
            InstalledServers.program());
    try {
      deployment.up(TIMEOUT, waitedFor -> {});
      ClusterId cluster;
      TableSpec orders;
      try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
        cluster = client.directory().cluster().id();
        orders = createTable(client, "orders");
        client.table("orders").put("1", Document.EMPTY);
      }

      deployment.kill(List.of("eu-west-controller"));
      deployment.disk("eu-west-controller").destroy();
      deployment.up(TIMEOUT, waitedFor -> {});

      try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
        assertThat(client.directory().cluster().id()).isEqualTo(cluster);
        TableSpec later = createTable(client, "later");
        assertThat(later.id()).as("never reused").isGreaterThan(orders.id() + 1);
        assertThat(client.table("orders").get("1", Consistency.STRONG).document()).isPresent();
        assertThat(client.moves().nodes(EU).nodes()).hasSize(3);
      }
    } finally {
      deployment.kill(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
    }
  }

  /** Returns once all nodes know the table. */
  private static TableSpec createTable(IsochroneClient client, String name) throws Exception {
    TableName table = TableName.parse(name);
    TableSpec created =
        client
            .schema()
            .createTable(
                new TableSpec(
                    1,
                    table,
                    List.of(new KeyColumn("id", KeyType.INT64)),
                    1,
                    List.of(),
                    new TableSpec.Placement(
                        TableLocality.REGIONAL_BY_TABLE,
                        new HomeRule.Pinned(EU),
                        Partitioning.HASH),
                    TableSpec.Versions.FIRST));
    assertThat(client.schema().awaitPropagation(known -> known.table(table).isPresent())).isEmpty();
    return created;
  }
}
