package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.TableName;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that read all rows of a table, after the rows were moved from home to home. */
@Tag("ci")
class MovedRowsTest {
  private static final String AP = "ap-south";
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final TableName USERS = TableName.parse("users");

  private SmallRegions cluster;
  private IsochroneClient client;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = new SmallRegions(dir, AP, EU, US);
    String file = cluster.describe(List.of(AP, EU, US), List.of());
    cluster.startControllers(AP, EU, US);
    done(Command.run("init", "-f", file));
    cluster.startNodes(AP, EU, US);
    eventually(() -> run("table create users --key id:int64 --pinned ap-south"));
    client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster.endpoint(EU)).withTimeout(Duration.ofSeconds(60)));
  }

  @AfterEach
  void stop() {
    client.close();
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  /** In the end, Europe is neither the rule's home nor the present one. */
  @Test
  void rowsOfAFormerHome_areCountedComparedAndRepaired() throws Exception {
    Table users = client.table("users");
    users.put("1", row("first"));
    users.put("2", row("first"));
    moveAllRows(EU);
    users.put("2", row("second"));
    putThatAmericaMisses(users, "3");
    moveAllRows(US);

    eventually(() ->
        assertThat(run("table list")).contains("last written in ap-south 1, eu-west 2, us-east 0"));
    eventually(() ->
        assertThat(Command.at(cluster.endpoint(EU), "verify", "--regions").out())
            .containsOnlyOnce("diverged")
            .doesNotContain("starved", "unknown")
            .contains("missing"));
    var _ = Command.at(cluster.endpoint(EU), "verify", "--regions", "--repair");

    assertThat(users.get("3", Consistency.STRONG).document()).contains(row("missed"));
    eventually(() -> run("verify --regions"));
    assertThat(run("scan users --count --max-staleness 5s")).contains("{us-east=3}");
  }

  private void moveAllRows(String to) throws Exception {
    int before = homeVersion(EU);
    client.homes().move(USERS, HomeScope.region(new Region(AP)), new Region(to));
    eventually(
        () -> assertThat(List.of(AP, EU, US)).allMatch(region -> homeVersion(region) > before));
  }

  private int homeVersion(String region) {
    return cluster.directory(region).overrides().versions().current();
  }

  /** Writes a row in Europe, and lets America believe that it has received the change. */
  private void putThatAmericaMisses(Table users, String key) throws Exception {
    int partition = users.locate(key).partition();
    OriginPartition sender = replica(EU, partition).metadata().identity().orElseThrow().self();
    long before = replica(EU, partition).metadata().outbox().last();
    eventually(
        () -> assertThat(replica(EU, partition).metadata().outbox().trimmed()).isEqualTo(before));
    run("replication pause --from eu-west --to us-east");
    users.put(key, row("missed"));
    OutboxWatermark announced =
        Awaitility.await()
            .until(
                () -> replica(EU, partition).metadata().time().announced(),
                mark -> mark.sequence() > before);
    for (int copies = 0; copies < 2; copies++) {
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(sender, 1, 2),
              new ChangeBatch.Interval(before, before + 1, /* heldBack= */ 1, 0),
              /* endsInsideEntry= */ false,
              announced.closed(),
              0,
              List.of(),
              Freeze.NONE);
      replica(US, copies).receive(batch).get().orThrow();
    }
    run("replication resume --from eu-west --to us-east");
  }

  private PartitionReplica replica(String region, int partition) {
    return cluster.node(region).replica(partition).orElseThrow();
  }

  private static Document row(String value) {
    return Document.of(Map.of("value", new Value.Text(value)));
  }

  private String run(String line) {
    return done(Command.at(cluster.endpoint(EU), line.split(" ", -1)));
  }
}
