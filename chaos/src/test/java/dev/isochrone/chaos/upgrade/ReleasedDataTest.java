package dev.isochrone.chaos.upgrade;

import static dev.isochrone.chaos.upgrade.ReleasedApiClient.HOMED;
import static dev.isochrone.chaos.upgrade.ReleasedApiClient.MULTI_MASTER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the data directories that each released version has written, and backs them up. */
@Tag("ci")
@Tag("processes")
@Timeout(900)
class ReleasedDataTest {
  private static final int ROWS = 200;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path dir;

  @Test
  void start_afterStopAndKillOfLatestRelease_hasAllRowsWithTheirVersions() throws Exception {
    startAfterStopAndKill(Release.versions().get(Release.versions().size() - 1));
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("olderVersions")
  void start_afterStopAndKillOfOlderRelease_hasAllRowsWithTheirVersions(String version)
      throws Exception {
    startAfterStopAndKill(version);
  }

  static List<String> olderVersions() throws Exception {
    List<String> versions = Release.versions();
    return versions.subList(0, versions.size() - 1);
  }

  /**
   * The stop puts the first rows into the store. After the kill, the others are only in the log.
   */
  private void startAfterStopAndKill(String version) throws Exception {
    try (ReleasedCluster cluster =
        ReleasedCluster.create(
            Release.build(version), dir.resolve("cluster"), Map.of("eu-west", List.of("a")))) {
      cluster.createTables();
      String unused = cluster.releasedCommand("import", HOMED, writeRows().toString());
      unused = cluster.releasedCommand("put", MULTI_MASTER, "eu-west/1", "{\"item\":\"tea\"}");
      cluster.deployment().stop(List.of("eu-west-a"));
      cluster.startReleased();
      unused = cluster.releasedCommand("del", HOMED, "eu-west/7");
      unused = cluster.releasedCommand("put", HOMED, "eu-west/8", "{\"note\":\"changed\"}");
      String rows = scan(cluster);
      assertThat(rows).contains("note 199", "changed", "tea").doesNotContain("\"note 7\"");

      cluster.killAndUpgrade();

      assertThat(scan(cluster)).isEqualTo(rows);
      Path store = cluster.deployment().data("eu-west-a").resolve("partition-0/store");
      boolean hasRuns = Release.versionsFrom("0.4.0").contains(version);
      assertThat(cluster.isConverted("eu-west-a")).isEqualTo(hasRuns);
      if (!hasRuns) {
        assertThat(store).isDirectoryNotContaining("glob:**.run");
      }
      cluster.finalizeUpgrade();
      assertThat(scan(cluster)).isEqualTo(rows);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> cluster.isConverted("eu-west-a"));
      assertThat(store).isDirectoryContaining("glob:**.run");
      assertThat(scan(cluster)).isEqualTo(rows);
      unused = cluster.releasedCommand("put", HOMED, "eu-west/7", "{\"note\":\"again\"}");
      assertThat(cluster.command("get", HOMED, "eu-west/7")).contains("again");
      verifyBackup(cluster);
    }
  }

  /** A table of any release needs only one command before it can be backed up. */
  private void verifyBackup(ReleasedCluster cluster) throws Exception {
    String place = dir.resolve("backup").toString();
    String key = WrappingKeys.createFile(dir.resolve("backup.key")).toString();

    var _ = cluster.command("table", "alter", HOMED, "--history", "1d");
    var _ = cluster.command("backup", "run", "--to", place, "--key", key, "--once");
    var _ =
        cluster.command("restore", "--from", place, "--key", key, "--table", HOMED, "--as", "copy");

    assertThat(export(cluster, "copy"))
        .hasSize(ROWS)
        .containsExactlyInAnyOrderElementsOf(export(cluster, HOMED));
  }

  private List<String> export(ReleasedCluster cluster, String table) throws Exception {
    Path rows = dir.resolve(table + ".jsonl");
    var _ = cluster.command("export", table, rows.toString());
    return Files.readAllLines(rows);
  }

  private Path writeRows() throws Exception {
    String row = "{\"region\":\"eu-west\",\"id\":%1$d,\"note\":\"note %1$d\"}";
    return Files.write(
        dir.resolve("rows.jsonl"), IntStream.range(0, ROWS).mapToObj(row::formatted).toList());
  }

  /** Returns the rows of both tables, with their versions. Older scans have no contexts. */
  private static String scan(ReleasedCluster cluster) {
    return Stream.of(HOMED, MULTI_MASTER)
        .flatMap(table -> cluster.command("scan", table, "-o", "json").lines())
        .filter(line -> line.startsWith("{\"key\""))
        .map(line -> line.replaceFirst(",\"context\":\"[^\"]+\"", ""))
        .collect(Collectors.joining("\n"));
  }
}
