package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Regions leave a cluster of real controllers and nodes, while one client stays open. */
@Tag("full")
class RegionRemovalTest {
  private static final String AP = "ap-south";
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final String SA = "sa-east";
  private static final Map<String, List<String>> KEYS =
      Map.of(
          "cities", List.of("IN/1", "IN/2", "FR/1", "US/1"),
          "users", List.of("ap-south/1", "ap-south/2", "eu-west/1", "us-east/1"),
          "events", List.of("1", "2", "3", "4", "5", "6", "7", "8"));

  /** Rows of tables with one copy. They are written once, so only a hand-over can move them. */
  private static final Map<String, List<String>> ONE_COPY =
      Map.of(
          "near",
          List.of("ap-south/1", "eu-west/1", "us-east/1"),
          "spread",
          List.of("1", "2", "3", "4", "5", "6", "7", "8"));

  @TempDir private Path dir;
  private SmallRegions cluster;

  @BeforeEach
  void reservePorts() throws IOException {
    cluster = new SmallRegions(dir, AP, EU, US, SA);
  }

  @AfterEach
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void forgetThenRemove_rowsGetNewHomes_andReachALaterRegion() throws Exception {
    createCluster();
    try (IsochroneClient client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster.endpoint(EU)).withTimeout(Duration.ofSeconds(60)))) {
      write(client, "first");
      eventually(() -> assertRows(client, Consistency.EVENTUAL, "first"));
      writeRowsWithFewCopies(client);
      forgetAsia(client);
      assertCopiesIn(EU, US);
      assertThat(client.table("alone").get("ap-south/1", Consistency.STRONG).document()).isEmpty();
      write(client, "second");
      removeAmerica();
      assertRows(client, Consistency.STRONG, "second");
      assertRemovedServersStepAside();
      addRegion();
      assertCopiesIn(EU, SA);
      assertThat(done(run("get alone us-east/1 -c eventual --region sa-east")))
          .contains("once", "eu-west-a");
      write(client, "third");
      assertRows(client, Consistency.STRONG, "third");
    }
    removeLastFounder();
  }

  @Test
  void init_newClusterOfTwoRegions_isRefused() throws Exception {
    String file = cluster.describe(List.of(EU, US), List.of());
    cluster.startControllers(EU, US);

    assertRefused(Command.run("init", "-f", file), ExitCode.INPUT, "witness: true");
    assertThat(cluster.controller(EU).cluster()).isEmpty();
  }

  private void createCluster() throws IOException {
    String file = cluster.describe(List.of(AP, EU, US), List.of());
    cluster.startControllers(AP, EU, US);
    done(Command.run("init", "-f", file));
    cluster.startNodes(AP, EU, US);
    Path tables =
        Files.writeString(
            dir.resolve("tables.yaml"),
            """
            cities:
              key: [{name: country, type: string}, {name: id, type: int64}]
              locality: regional-by-row
              partitioning: hash
              home:
                by-value:
                  column: country
                  continents: {africa: eu-west, antarctica: ap-south, asia: ap-south, europe: eu-west,
                    north-america: us-east, oceania: ap-south, south-america: us-east}
            """);
    eventually(
        () -> done(Command.at(cluster.endpoint(EU), "table", "create", "-f", tables.toString())));
    done(run("table create users --key region,id:int64"));
    done(run("table create events --key id:int64 --by-hash ap-south=2,eu-west=1,us-east=1"));
    done(run("table create near --key region,id:int64 --copies 1"));
    done(
        run(
            "table create spread --key id:int64 --by-hash ap-south=2,eu-west=1,us-east=1 --copies 1"));
    done(run("table create alone --key region,id:int64 --copies none"));
  }

  private static void writeRowsWithFewCopies(IsochroneClient client) throws RefusedException {
    client.table("alone").put("ap-south/1", row("once"));
    client.table("alone").put("us-east/1", row("once"));
    for (Map.Entry<String, List<String>> table : ONE_COPY.entrySet()) {
      for (String key : table.getValue()) {
        client.table(table.getKey()).with(WriteConcern.ALL).put(key, row("once"));
      }
    }
  }

  /** Each of these regions serves all rows with one copy itself, and never says "no row". */
  private void assertCopiesIn(String... regions) {
    for (String region : regions) {
      ONE_COPY.forEach((table, keys) ->
          keys.forEach(key ->
              eventually(() -> {
                Command get =
                    Command.at(
                        cluster.endpoint(region),
                        "get",
                        table,
                        key,
                        "-c",
                        "eventual",
                        "--region",
                        region);
                if (get.code() != ExitCode.LATER.number() && !get.out().contains("once")) {
                  throw new IllegalStateException(region + " lacks a row of " + table + ": " + get);
                }
                assertThat(done(get)).contains(region + "-a");
              })));
    }
  }

  /** The heir lacks the last write of the lost region, and gets it from the other survivor. */
  private void forgetAsia(IsochroneClient client) throws Exception {
    assertRefused(
        run("region forget ap-south --lost --yes"),
        ExitCode.LATER,
        "ap-south-a of ap-south answers");
    assertRefused(run("region remove mars --yes"), ExitCode.INPUT, "there is no region mars");
    done(run("replication pause --from ap-south --to us-east"));
    client.table("users").put("ap-south/9", row("last"));
    eventually(() -> assertThat(done(run("get users ap-south/9 -c eventual"))).contains("last"));
    eventually(() ->
        assertRefused(
            run("region remove ap-south --dry-run --timeout 1"), ExitCode.LATER, "paused link"));
    done(run("replication pause --from eu-west --to us-east"));
    cluster.stop(AP);

    eventually(() ->
        assertThat(done(run("region forget ap-south --lost --to us-east --dry-run")))
            .containsPattern("default.users +us-east +3 ")
            .containsPattern("default.events +eu-west, us-east ")
            .contains("their number can't be known")
            .containsPattern("all rows lost +default.alone: ")
            .doesNotContainPattern("default.(users|near) .*any time"));
    assertRefused(run("region forget ap-south --lost"), ExitCode.INPUT, "confirm with --yes");
    assertThat(client.removals().pending().regions()).isEmpty();
    assertRefused(
        run("region forget ap-south --lost --to us-east --yes --wait 0"),
        ExitCode.LATER,
        "goes on");
    eventually(() ->
        assertThat(run("status").out()).contains("ap-south is lost", "us-east has not received"));
    assertThat(run("region list").out()).contains("ap-south is lost");
    done(run("replication resume --from eu-west --to us-east"));
    done(run("region forget ap-south --lost --yes --wait 60"));

    assertRows(client, Consistency.STRONG, "first");
    assertThat(done(run("get users ap-south/9"))).contains("last", US);
    assertThat(done(run("table describe users")))
        .contains("5: eu-west 1, us-east 1, inherited from ap-south 3");
  }

  private void removeAmerica() {
    assertThat(done(run("region remove us-east --yes --wait 60")))
        .contains("all remaining nodes")
        .containsPattern("fewer copies +default.near, default.spread: ");
    assertThat(done(run("region remove us-east -o json")))
        .containsPattern("\"already_removed\" ?: ?true");
    assertRefused(run("region remove eu-west --yes"), ExitCode.INPUT, "last region with data");
    eventually(
        () -> assertThat(done(run("status"))).contains("no problems found").doesNotContain(AP, US));
    eventually(() ->
        assertThat(
                cluster
                    .node(EU)
                    .metrics()
                    .metrics()
                    .text()
                    .lines()
                    .filter(line -> !line.contains("_total{"))
                    .filter(line -> !line.startsWith("isochrone_region_removed{")))
            .noneMatch(line -> line.contains(AP) || line.contains(US)));
  }

  /** Their nodes learn the new homes, also from a lost controller that comes back. */
  private void assertRemovedServersStepAside() {
    eventually(() -> assertThat(cluster.directory(US).regions()).containsOnlyKeys(new Region(EU)));
    assertThat(done(Command.at(cluster.endpoint(US), "get", "users", "ap-south/9")))
        .contains("last");
    cluster.startControllers(AP);
    eventually(() ->
        assertThat(cluster.controller(AP).view().orThrow().directory().regions())
            .containsOnlyKeys(new Region(EU)));
    assertThat(cluster.node(US).metrics().metrics().text()).isNotEmpty();
    cluster.stopNode(US);
    assertThatThrownBy(() -> cluster.startNodes(US)).hasMessageContaining("us-east was removed");
    assertThat(cluster.controller(US).metrics().metrics().text()).isNotEmpty();
    cluster.stop(AP, US);
  }

  /** The last voter decides alone, whichever removed regions its file still has. */
  private void addRegion() throws Exception {
    cluster.stopController(EU);
    String oldFile = cluster.describe(List.of(AP, EU, US), List.of(SA));
    cluster.startControllers(EU);
    done(Command.run("region", "add", oldFile));
    cluster.startControllers(SA);
    cluster.startNodes(SA);
    eventually(() ->
        assertThat(
                cluster.node(SA).status().replicas().stream()
                    .flatMap(replica -> replica.rows().stream())
                    .mapToLong(ReplicaStatus.RowCount::live)
                    .sum())
            .isEqualTo(28));
    eventually(() ->
        assertThat(done(run("get users ap-south/9 -c eventual --region sa-east")))
            .contains("last", "sa-east-a"));

    cluster.stopController(EU);
    String newFile = cluster.describe(List.of(EU, US), List.of(SA));
    cluster.startControllers(EU);
    done(Command.run("init", "-f", newFile));
    eventually(() -> assertThat(done(run("status"))).contains("stops if it loses region eu-west"));
  }

  /** The only vote moves to the region that joined later. */
  private void removeLastFounder() {
    eventually(() -> done(run("region remove eu-west --yes --wait 60")));
    cluster.stop(EU);
    eventually(() ->
        done(
            Command.at(
                cluster.endpoint(SA),
                "table",
                "create",
                "last",
                "--key",
                "id:int64",
                "--pinned",
                SA)));
  }

  private static void write(IsochroneClient client, String value) throws RefusedException {
    for (Map.Entry<String, List<String>> table : KEYS.entrySet()) {
      for (String key : table.getValue()) {
        client.table(table.getKey()).put(key, row(value));
      }
    }
  }

  private static void assertRows(IsochroneClient client, Consistency level, String value)
      throws RefusedException {
    for (Map.Entry<String, List<String>> table : KEYS.entrySet()) {
      for (String key : table.getValue()) {
        assertThat(client.table(table.getKey()).get(key, level).document())
            .as("%s %s", table.getKey(), key)
            .contains(row(value));
      }
    }
  }

  private static Document row(String value) {
    return Document.of(Map.of("value", new Value.Text(value)));
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }

  private static void assertRefused(Command command, ExitCode code, String why) {
    assertThat(command.err()).contains(why);
    assertThat(command.code()).as("%s", command).isEqualTo(code.number());
  }
}
