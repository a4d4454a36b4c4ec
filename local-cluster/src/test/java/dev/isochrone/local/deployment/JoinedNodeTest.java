package dev.isochrone.local.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.local.deployment.LocalDeploymentFile.NodePart;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinedNodeTest {
  private static final Region EU = new Region("eu");
  private static final Region US = new Region("us");
  private static final Zone ZONE = new Zone("a");

  private final LocalDeploymentFile before = LocalDeploymentFile.plan("drill", regions(), 1, 11);

  private static SortedMap<Region, List<Zone>> regions() {
    SortedMap<Region, List<Zone>> regions = new TreeMap<>();
    List.of(EU, US, new Region("ap"))
        .forEach(region -> regions.put(region, List.of(ZONE, new Zone("b"), new Zone("c"))));
    return regions;
  }

  private static LocalDeploymentFile withNode(LocalDeploymentFile file, Region region) {
    DeploymentChanges changes = new DeploymentChanges(file);
    return changes.withNode(region, ZONE, changes.newNodeName(region, ZONE));
  }

  private static LocalDeploymentFile without(LocalDeploymentFile file, String node) {
    return new DeploymentChanges(file).withoutNode(EU, node);
  }

  @Test
  void withNode_afterALoss_reusesNoNameAndNoAddress() {
    LocalDeploymentFile after =
        withNode(without(without(withNode(before, EU), "eu-a"), "eu-a-2"), EU);

    LocalDeploymentFile.RegionPart eu = Objects.requireNonNull(after.regions().get("eu"));
    assertThat(eu.nodes()).containsOnlyKeys("eu-a-3", "eu-b", "eu-c");
    assertThat(eu.everyNode().values())
        .hasSize(5)
        .extracting(NodePart::client)
        .doesNotHaveDuplicates();
    assertThat(after.clientAddresses()).hasSize(9).contains(new Address("127.11.2.5", 7400));
  }

  @Test
  void withNode_descriptionOfTheNewCluster_staysTheSame() {
    assertThat(without(withNode(before, EU), "eu-b").toFoundingFile())
        .isEqualTo(before.toFoundingFile());
  }

  @Test
  void withNode_existingProxies_keepTheirAddresses() {
    LocalDeploymentFile joined = withNode(before, US);

    assertThat(ProxyPlan.of(joined, 12).connections())
        .containsAllEntriesOf(ProxyPlan.of(before, 12).connections());
    assertThat(ProxyPlan.of(withNode(joined, EU), 12).connections())
        .containsAllEntriesOf(ProxyPlan.of(joined, 12).connections());
  }

  @Test
  void withoutNode_writtenAndReadAgain_equalsOriginal(@TempDir Path dir) throws IOException {
    LocalDeploymentFile after = without(withNode(before, EU), "eu-a");
    YamlFile.write(dir.resolve("cluster.yaml"), after);

    assertThat(LocalDeploymentFile.read(dir.resolve("cluster.yaml"))).isEqualTo(after);
  }

  @Test
  void withRegion_nameBeforeTheOthers_keepsTheirProxies() {
    LocalDeploymentFile grown = withNode(before, US);
    LocalDeploymentFile after =
        new DeploymentChanges(grown).withRegion(new Region("af"), List.of(ZONE));

    assertThat(ProxyPlan.of(after, 12).connections())
        .containsAllEntriesOf(ProxyPlan.of(grown, 12).connections());
  }

  @Test
  void withoutRegion_joinedLater_isNotAddedAgain() {
    Region joined = new Region("af");
    LocalDeploymentFile with = new DeploymentChanges(before).withRegion(joined, List.of(ZONE));

    LocalDeploymentFile after = new DeploymentChanges(with).withoutRegion(joined);

    assertThat(after.toFoundingFile()).isEqualTo(before.toFoundingFile());
    assertThat(after.clientAddresses()).isEqualTo(before.clientAddresses());
    assertThat(after.controllerAddresses()).isEqualTo(before.controllerAddresses());
  }
}
