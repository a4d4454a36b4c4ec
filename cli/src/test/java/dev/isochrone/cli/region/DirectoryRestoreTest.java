package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.model.Region;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code isochrone directory restore} with real controllers and nodes. */
class DirectoryRestoreTest {
  private static final String AP = "ap-south";
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final Pattern ADVICE =
      Pattern.compile("isochrone (directory restore [^\"]*) --dry-run");

  @TempDir private Path dir;
  private String endpoint = "";

  /** The lost regions have failed the survivor over, which has heard nothing of it. */
  @Tag("full")
  @Test
  void restore_regionsThatWereGivenUpReturn_theirWritesReplaceNothing() throws IOException {
    try (SmallRegions cluster = new SmallRegions(dir, AP, EU, US)) {
      String file = create(cluster);
      assertRefused("directory restore " + file + " --dry-run", "has a majority");
      cluster.stop(EU);
      done(
          Command.at(
              cluster.endpoint(US),
              "region",
              "failover",
              EU,
              "--to",
              US,
              "--isolated",
              "--timeout",
              "60"));
      eventually(
          () -> done(Command.at(cluster.endpoint(US), "put", "rows", "1", "{\"v\":\"lost\"}")));
      cluster.stop(AP, US);
      cluster.startControllers(EU);
      cluster.startNodes(EU);

      String restore = adviceOfStatus();
      assertThat(restore).endsWith("--without ap-south,us-east");
      assertRefused("directory restore " + file + " --yes", "--without");
      assertRefused(restore + " --yes", "--drop");
      assertThat(done(run(restore + " --drop asian --dry-run")))
          .contains("forgotten", "nothing has changed");
      assertThat(run("audit export").out()).contains("CreateTable").doesNotContain("Restore");
      assertThat(done(run(restore + " --drop asian --yes -o json"))).contains("\"restored\":true");

      assertThat(
              run("audit export")
                  .out()
                  .lines()
                  .filter(line -> line.contains("Voters/RestoreDirectory")))
          .satisfiesExactly(
              first -> assertThat(first).contains("\"started\"", "127.0.0.1", US, "asian"),
              second ->
                  assertThat(second).contains("\"done\"", "127.0.0.1", "Later changes are lost"));
      eventually(
          () -> assertThat(cluster.directory(EU).regions()).containsOnlyKeys(new Region(EU)));
      eventually(() -> done(run("put rows 1 {\"v\":\"later\"}")));
      cluster.startNodes(US);
      cluster.startControllers(US);
      eventually(
          () -> assertThat(cluster.directory(US).regions()).containsOnlyKeys(new Region(EU)));
      assertThat(done(run("get rows 1"))).contains("later");
      done(run("table create afterwards --key id:int64 --pinned eu-west --timeout 60"));
      assertThat(cluster.failures).isEmpty();
    }
  }

  /** This is the advice for a node that was given up, and returns with newer keys. */
  @Tag("full")
  @Test
  void start_savedDirectoryWasMovedAway_keepsEncryptedRows() throws IOException {
    try (SmallRegions cluster = new SmallRegions(dir, EU)) {
      endpoint = cluster.endpoint(EU);
      String file = cluster.describe(List.of(EU), List.of());
      cluster.startControllers(EU);
      done(Command.run("init", "-f", file));
      cluster.startNodes(EU);
      WrappingKeyUri key = WrappingKeys.createFile(dir.resolve("wrapping"));
      eventually(() -> done(run("encryption enable --key " + key)));
      done(run("table create rows --key id:int64 --pinned eu-west --timeout 60"));
      eventually(() -> done(run("put rows 1 {\"v\":\"first\"}")));

      cluster.stopNode(EU);
      Files.move(dir.resolve("data-" + EU).resolve("directory"), dir.resolve("aside"));
      cluster.startNodes(EU);

      eventually(() -> assertThat(done(run("get rows 1"))).contains("first"));
      assertThat(cluster.failures).isEmpty();
    }
  }

  @Test
  void restore_badArguments_namesTheCause() {
    assertRefused("directory restore world.yaml", "--yes");
    assertRefused("directory restore --cluster world --dry-run", "--controller");
    assertRefused(
        "directory restore --cluster world --controller a:1 --region EU --dry-run",
        "--region EU: not a region name");
    assertRefused(
        "directory restore world.yaml --cluster world --controller a:1 --dry-run", "either");
    assertRefused(
        "directory restore --cluster world --controller nowhere --dry-run", "--controller: ");
    assertRefused("directory restore world.yaml --region eu --drop rows --dry-run", "no tables");
  }

  private String create(SmallRegions cluster) throws IOException {
    endpoint = cluster.endpoint(EU);
    String file = cluster.describe(List.of(AP, EU, US), List.of());
    cluster.startControllers(AP, EU, US);
    done(Command.run("init", "-f", file));
    cluster.startNodes(AP, EU, US);
    eventually(() -> done(run("residency create asia --regions ap-south")));
    done(run("table create asian --key id:int64 --pinned ap-south --residency asia --timeout 60"));
    done(run("table create rows --key id:int64 --pinned eu-west --timeout 60"));
    eventually(() -> done(run("put rows 1 {\"v\":\"first\"}")));
    return file;
  }

  private String adviceOfStatus() {
    Matcher advice = ADVICE.matcher("");
    eventually(() -> assertThat(advice.reset(run("status -o json").out()).find()).isTrue());
    return advice.group(1);
  }

  private Command run(String line) {
    String[] words = line.split(" ", -1);
    return line.startsWith("directory") ? Command.run(words) : Command.at(endpoint, words);
  }

  private void assertRefused(String line, String why) {
    Command command = run(line);
    assertThat(command.err()).contains(why);
    assertThat(command.code()).as("%s", command).isEqualTo(ExitCode.INPUT.number());
  }
}
