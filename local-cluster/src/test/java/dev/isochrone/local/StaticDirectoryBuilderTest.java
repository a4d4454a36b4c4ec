package dev.isochrone.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.isochrone.local.InProcessClusterConfig.RegionSettings;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.config.ClusterFile;
import dev.isochrone.server.config.YamlFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaticDirectoryBuilderTest {
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final List<Zone> ZONES = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
  private static final ClusterId CLUSTER = new ClusterId("0123456789abcdef0123456789abcdef");
  private static final DomainName EUROPE = new DomainName("europe");

  @TempDir Path dir;

  @Test
  void of_withoutSettings_hasOnePartitionPerRegion() {
    for (RegionEntry region :
        StaticDirectoryBuilder.of(config(RegionSettings.PLAIN), CLUSTER).regions().values()) {
      assertThat(region.layout().partitions())
          .containsExactly(
              new PartitionEntry(0, List.of(SlotRange.ALL), List.copyOf(region.nodes().keySet())));
    }
  }

  @Test
  void of_withSettings_appliesThem() {
    Directory directory = StaticDirectoryBuilder.of(config(settings()), CLUSTER);

    RegionEntry eu = directory.region(EU).orElseThrow();
    assertThat(eu.layout().partitions())
        .hasSize(3)
        .allMatch(partition -> partition.replicas().size() == 3);
    assertThat(eu.coordinates()).contains(new Coordinates(53_350_000, -6_260_000));
    assertThat(directory.region(US).orElseThrow().layout().partitions()).hasSize(1);
    assertThat(directory.domains()).containsOnlyKeys(EUROPE);
  }

  /** The nodes read the directory from a file and must get the same result. */
  @Test
  void directory_writtenToFile_readsBack() throws IOException {
    Directory directory = StaticDirectoryBuilder.of(config(settings()), CLUSTER);
    Path file = dir.resolve("cluster.yaml");

    YamlFile.write(file, ClusterFile.of(directory));

    assertThat(ClusterFile.read(file)).isEqualTo(directory);
  }

  @Test
  void settings_unknownRegion_isRejected() {
    Region mars = new Region("mars-1");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> config(RegionSettings.partitioned(mars, 2)))
        .withMessageContaining("mars-1");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            config(
                new RegionSettings(
                    Map.of(), Map.of(), List.of(), Map.of(mars, new Coordinates(0, 0)))));
  }

  private static RegionSettings settings() {
    return new RegionSettings(
        Map.of(EU, 3),
        Map.of(),
        List.of(new ResidencyDomain(EUROPE, new TreeSet<>(List.of(EU)))),
        Map.of(EU, new Coordinates(53_350_000, -6_260_000)));
  }

  private InProcessClusterConfig config(RegionSettings settings) {
    return new InProcessClusterConfig(
        "test",
        dir,
        7_400,
        new TreeMap<>(Map.of(EU, ZONES, US, ZONES)),
        List.of(),
        settings,
        /* tls= */ false);
  }
}
