package dev.isochrone.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.workload.DrillWorkloads;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.YamlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  @ParameterizedTest
  @CsvSource({
    "leader-pause, stale-leader, true",
    "leader-pause, bank, false",
    "bank, leader-pause, false"
  })
  void canShareClusterWith_nextDrill_onlyIfTheClusterFits(String first, String next, boolean can) {
    assertThat(
            DrillCatalogue.find(first)
                .orElseThrow()
                .canShareClusterWith(DrillCatalogue.find(next).orElseThrow()))
        .isEqualTo(can);
  }

  @Test
  void canShareClusterWith_ofTheDefaultSize_notAfterASplitOrBeforeALossOfPower()
      throws IOException {
    Drill kill = drillWith("kill A");

    assertThat(kill.canShareClusterWith(drillWith("split A"))).isTrue();
    assertThat(drillWith("split A").canShareClusterWith(kill)).isFalse();
    assertThat(kill.canShareClusterWith(drillWith("unplug leader of A"))).isFalse();
  }

  private static Drill drillWith(String fault) throws IOException {
    String text = "drill: mine\nabout: x\nloads: [bank]\nfaults: ['for 5s, " + fault + "']";
    return YamlFile.parse(text, Path.of("mine.yaml"), DrillFile.class).toDrill();
  }

  @ParameterizedTest
  @CsvSource({"bank", "bank-clocks", "sql"})
  void find_drillOfTransactions_hasAMinimumAndThreeNodesInA(String name) {
    Drill drill = DrillCatalogue.find(name).orElseThrow();

    assertThat(drill.commitsMin()).isEqualTo(1_000);
    assertThat(drill.repeatableFaults())
        .isNotEmpty()
        .noneMatch(timed -> timed.fault() instanceof Fault.Split);
    for (long seed = 0; seed < 10; seed++) {
      var zones = drill.cluster().orElseThrow().zones(seed);
      assertThat(zones.get(Drill.assignLetters(List.copyOf(zones.keySet()), seed).get(0)))
          .hasSize(3);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'cluster: {nodes: [3, 2, 1], partitions: 1}', 1 or 3 nodes",
    "'cluster: {nodes: [3, 1, 1], partitions: 0}', partitions must",
    "'cluster: {nodes: [3, 1], partitions: 1}', 3 regions",
    "'commits: -1', negative"
  })
  void parse_impossibleSize_isRefused(String line, String message) {
    String text = "drill: mine\nabout: x\nloads: [bank]\nfaults: ['for 5s, kill C']\n" + line;

    assertThatThrownBy(() -> YamlFile.parse(text, Path.of("mine.yaml"), DrillFile.class).toDrill())
        .hasMessageContaining(message);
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
