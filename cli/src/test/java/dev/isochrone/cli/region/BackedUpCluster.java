package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Regions in this process, with a key for backups, and the commands that tests run on them. */
final class BackedUpCluster implements AutoCloseable {
  final SmallRegions regions;
  final IsochroneClient client;
  private final Path dir;
  private final String first;

  /** All clusters with the same parent directory share the key. */
  BackedUpCluster(Path parent, String... names) throws Exception {
    dir = parent;
    first = names[0];
    regions = new SmallRegions(Files.createDirectories(parent.resolve(first)), names);
    regions.startAll(names);
    if (!Files.exists(dir.resolve("backup.key"))) {
      var _ = WrappingKeys.createFile(dir.resolve("backup.key"));
    }
    eventually(() -> done(run("status")));
    client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(regions.endpoint(first)).withTimeout(Duration.ofMinutes(1)));
  }

  /** Runs a command in the first region. {@code DIR} and {@code KEY} are replaced. */
  Command run(String line) {
    return Command.at(regions.endpoint(first), words(line));
  }

  /** Starts the same in a process of its own. */
  Killable start(String line, Map<String, String> environment) {
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.configurationFile=logback.xml",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(words(line + " --endpoints " + regions.endpoint(first))));
    return new Killable(dir.resolve(words(line)[0] + ".log"), command, environment);
  }

  /** Runs a command that needs no cluster. */
  Command runAlone(String line) {
    return Command.run(words(line));
  }

  private String[] words(String line) {
    return line.replace("KEY", "--key file:DIR/backup.key")
        .replace("DIR", dir.toString())
        .split(" ", -1);
  }

  /** Runs commands that must succeed, one on each line. */
  void runAll(String lines) {
    lines.lines().forEach(line -> done(run(line)));
  }

  void assertRefused(String line, String... why) {
    Command command = run(line);
    assertThat(command.err()).as("%s", command).contains(why);
    assertThat(command.code()).as("%s", command).isEqualTo(ExitCode.INPUT.number());
  }

  /** The documents of a table by their keys, once its copies have all acknowledged writes. */
  SortedMap<String, List<Document>> rows(String table) throws RefusedException {
    TableName name = client.table(table).name();
    TableSpec spec = client.directory().table(name).orElseThrow();
    return rows(table, spec.attributes().hasHistory() ? ReadLevel.asOf(now()) : ReadLevel.EVENTUAL);
  }

  SortedMap<String, List<Document>> rows(String table, ReadLevel level) throws RefusedException {
    SortedMap<String, List<Document>> rows = new TreeMap<>();
    try (RowScan scan =
        client.table(table).scan(ScanRange.ALL, ScanOptions.DEFAULT.withLevel(level))) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        rows.put(KeyText.format(row.get().key()), row.get().documents());
      }
    }
    return rows;
  }

  /** Waits until the only backup has all acknowledged writes. */
  void awaitCovered() {
    HlcTimestamp now = now();
    Path log = dir.resolve("backup.log");
    eventually(() ->
        assertThat(client.backups().readState(Coverage.ALL, Coverage::of))
            .as("the backup, which has printed: %s", Files.exists(log) ? Files.readString(log) : "")
            .singleElement()
            .matches(backup -> backup.upTo().isAfter(now)));
  }

  /** A moment after all acknowledged writes, and before all later ones. */
  HlcTimestamp now() {
    long millis = PhysicalClock.system().millis();
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> PhysicalClock.system().millis() > millis);
    return HlcTimestamp.endOf(millis);
  }

  @Override
  public void close() {
    List<Throwable> failures = List.copyOf(regions.failures);
    client.close();
    regions.close();
    assertThat(failures).isEmpty();
  }
}
