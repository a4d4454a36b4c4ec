package dev.isochrone.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.workload.DrillWorkloads;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.YamlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DrillCatalogueTest {
  @TempDir private Path dir;

  @Test
  void all_writtenAndReadAgain_equalsOriginal() throws IOException {
    assertThat(DrillCatalogue.all()).hasSizeGreaterThan(5);
    for (Drill drill : DrillCatalogue.all()) {
      Path file = dir.resolve(drill.name());
      Files.writeString(file, DrillFile.of(drill).text());

      assertThat(YamlFile.read(file, DrillFile.class).toDrill()).isEqualTo(drill);
      assertThat(DrillWorkloads.names()).containsAll(drill.workloads());
      assertThat(drill.workloads()).containsAll(drill.limits().unansweredMax().keySet());
    }
  }

  /** With fewer, the drill is always inconclusive. */
  @ParameterizedTest
  @EnumSource(names = {"SPLIT", "MERGE"})
  void all_protocolWithinOneRegion_runsOnceForEachOfItsSteps(Protocol protocol) {
    Drill drill = DrillCatalogue.find(protocol.name().toLowerCase(Locale.ROOT)).orElseThrow();

    assertThat(Schedule.of(drill.faults()).steps())
        .filteredOn(step -> step.begins() && step.fault().flapping().isPresent())
        .hasSameSizeAs(protocol.steps());
  }

  @ParameterizedTest
  @CsvSource({
    "wrong-clock, true",
    "add-zone, true",
    "bank, true",
    "region-lost, true",
    "leader-kill, false",
    "failover, false",
    "merge, false"
  })
  void changesCluster_drillOfCatalogue_trueIfClocksServersOrPartitionsStayChanged(
      String name, boolean changes) {
    assertThat(DrillCatalogue.find(name).orElseThrow().changesCluster()).isEqualTo(changes);
  }

  @Test
  void replaysLogs_catalogue_trueOnlyForTheLossOfPower() {
    assertThat(DrillCatalogue.all())
        .filteredOn(Drill::replaysLogs)
        .extracting(Drill::name)
        .containsExactly("empty-disk");
  }

  @Test
  void parse_invalidFault_namesFileAndFault() {
    String text = "drill: mine\nabout: x\nloads: [inserts]\nfaults:\n  - for 5s, kil A\n";

    assertThatThrownBy(() -> YamlFile.parse(text, Path.of("mine.yaml"), DrillFile.class))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("mine.yaml")
        .hasMessageContaining("'kil A' is not a fault");
  }
}
