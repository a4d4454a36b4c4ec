package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Placement;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.wire.cluster.LinkOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Rows that follow their users, hot keys and uneven load, in a cluster with controllers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class FollowUsersTest {
  private static final String AP = "ap-south";
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final Document ROW = Document.of(Map.of("name", new Value.Text("Ada")));

  private Path dir;
  private SmallRegions cluster;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    dir = temporary;
    cluster = new SmallRegions(dir, AP, EU, US);
    cluster.balance =
        new BalanceConfig(
            Duration.ofSeconds(1), /* requestsPerSecondMin= */ 20, /* maySplit= */ true);
    String file = cluster.describe(List.of(AP, EU, US), List.of());
    cluster.startControllers(AP, EU, US);
    done(Command.run("init", "-f", file));
    cluster.startNodes(AP, EU, US);
    eventually(() -> done(run("table create carts --key id:int64 --policy lww")));
  }

  @AfterAll
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void writesFromAnotherRegion_dryRunThenOn_moveOnlyTheirRow() throws Exception {
    done(
        run(
            "table create users --key region,id:int64 --follow-users dry-run --follow-by"
                + " partition-key --follow-period 2s --follow-writes 5"));
    try (IsochroneClient client = connectFrom(EU)) {
      eventually(() -> {
        client.table("users").put("us-east/4711", ROW);
        assertThat(done(run("home candidates users")))
            .containsPattern("key #\\w+ +us-east +eu-west .* 100 % .* would-move");
      });
      LinkOrder pause = new LinkOrder(new Region(US), new Region(EU), /* paused= */ true);
      client.setLinkPaused(pause);
      eventually(
          () -> assertThat(done(run("home candidates"))).contains("[eu-west-a] get the changes"));
      client.setLinkPaused(new LinkOrder(pause.from(), pause.to(), /* paused= */ false));
      assertThat(client.homes().history()).isEmpty();

      assertThat(done(run("table alter users --follow-users on")))
          .contains("on, by partition-key", "at least 5 for 2s");
      eventually(() -> {
        client.table("users").put("us-east/4711", ROW);
        assertThat(client.homes().history())
            .extracting(HomeChange::reason)
            .containsExactly(MoveReason.FOLLOWS_USERS);
      });

      eventually(() -> assertThat(homeOf(client, "us-east/4711")).isEqualTo(EU));
      assertThat(done(run("home history"))).contains("follows users");
      assertThat(homeOf(client, "us-east/1")).isEqualTo(US);
      assertThat(done(run("hot users"))).containsPattern("users +us-east/4711 +us-east");
      assertThat(done(run("hot users --region ap-south"))).contains("no requests");
      assertThat(client.diagnostics().collect().toString()).doesNotContain("us-east/4711");
    }
  }

  @Test
  void unevenPartition_isSplit_unlessOneKeyIsTheCause() throws Exception {
    done(run("table create items --key id:int64 --pinned ap-south"));
    try (IsochroneClient client = connectFrom(AP)) {
      List<String> keys = keysOfFirstPartition(client.directory());

      eventually(() -> {
        read(client, Collections.nCopies(100, keys.get(0)));
        assertThat(run("status").out()).containsPattern("ap-south: partition 0 .* One key");
      });
      assertThat(done(run("hot items"))).contains("partition key " + keys.get(0) + " of");
      assertThat(partitionsInAsia()).isEqualTo(2);

      eventually(() -> {
        read(client, keys);
        assertThat(partitionsInAsia()).isGreaterThan(2);
      });
    }
  }

  private static List<String> keysOfFirstPartition(Directory directory) throws RefusedException {
    TableSpec table = directory.table(TableName.parse("items")).orElseThrow();
    Layout layout = directory.region(new Region(AP)).orElseThrow().layout();
    List<String> keys = new ArrayList<>();
    for (int id = 0; keys.size() < 200; id++) {
      Slot slot = Placement.place(directory, table, Key.of(new KeyPart.Int64(id))).orThrow().slot();
      if (layout.owner(slot).id() == 0) {
        keys.add(String.valueOf(id));
      }
    }
    return keys;
  }

  private static void read(IsochroneClient client, List<String> keys) throws RefusedException {
    for (String key : keys) {
      client.table("items").get(key, Consistency.EVENTUAL);
    }
  }

  private int partitionsInAsia() {
    return cluster.directory(AP).region(new Region(AP)).orElseThrow().layout().partitions().size();
  }

  @Test
  void describe_asYaml_keepsTheSettings() throws IOException {
    done(run("table create pages --key id --pinned eu-west --follow-cool-down 2h"));
    String yaml = done(run("table describe pages -o yaml"));
    Path file =
        Files.writeString(
            dir.resolve("copy.yaml"), yaml.replace("pages", "copy").replace("\"off\"", "off"));

    done(run("table create -f " + file));

    assertThat(done(run("table describe copy"))).contains("off, by home-value", "cool-down 7200s");
  }

  @Test
  void alter_invalidSettings_areRefused() {
    assertRefused(run("table alter carts --follow-users on"), "no home to move");
    assertRefused(run("table alter carts --follow-majority 50"), "must be 60 to 100");
    assertRefused(run("table alter carts"), "nothing to change");
    assertRefused(run("hot --region mars"), "there is no region mars");
  }

  private static String homeOf(IsochroneClient client, String key) throws RefusedException {
    return client.table("users").get(key, Consistency.STRONG).header().home().region().name();
  }

  private IsochroneClient connectFrom(String region) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(region)).withRegion(new Region(region)));
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }

  private static void assertRefused(Command command, String why) {
    assertThat(command.err()).contains(why);
    assertThat(command.code()).as("%s", command).isEqualTo(ExitCode.INPUT.number());
  }
}
