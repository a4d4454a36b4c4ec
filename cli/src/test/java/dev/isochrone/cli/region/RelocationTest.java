package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterators;
import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.wire.relocation.RelocationStatus;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Relocates rows of three regions in two domains, while a client that connected before keeps
 * writing them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
@Timeout(600)
class RelocationTest {
  private static final String WEST = "eu-west";
  private static final String NORTH = "eu-north";
  private static final String US = "us-east";

  private Path dir;
  private SmallRegions cluster;
  private IsochroneClient client;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    cluster = new SmallRegions(dir, WEST, NORTH, US);
    cluster.startAll(WEST, NORTH, US);
    eventually(() -> assertThat(run("residency check").err()).contains("nothing to prove"));
    eventually(() -> done(run("residency create eu --regions eu-west,eu-north")));
    done(run("residency create us --regions us-east"));
    client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster.endpoint(NORTH)).withTimeout(Duration.ofMinutes(1)));
  }

  @AfterAll
  void stop() {
    client.close();
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void homeMove_leavingTheDomain_takesTheRowAlong_andTheOldDomainForgetsIt() throws Exception {
    done(run("table create users --key region,id --residency by-home:eu,us --transactional"));
    done(run("put users eu-west/stays {}"));
    done(run("put users eu-west/ada {\"n\":0}"));
    String move = "home move users --key eu-west/ada --to us-east";
    assertThat(run(move).err()).contains("NOT_RESIDENT", "--leave-domain");
    assertThat(run(move + " --copy-rows").err()).contains("NOT_RESIDENT", "--leave-domain");
    assertThat(done(run(move + " --leave-domain --dry-run")))
        .containsPattern("eu-west -> us-east +us-east +eu-north, eu-west");

    whileCounting("users", "eu-west/ada", move + " --leave-domain");

    assertThat(done(run("get users eu-west/ada -c eventual"))).contains(US);
    assertThat(done(run("scan users"))).contains("2 rows");
    assertThat(done(run("scan users --domain eu"))).contains("1 row").doesNotContain("ada");
    assertThat(done(run("residency check users"))).contains("are inside their domains");
    assertThat(done(run("home history"))).contains("eu-west", US);
    assertCopiesAreRight();
  }

  @Test
  void tableRelocate_otherMapping_movesValues_andAddsOne() throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("cities.yaml"),
            """
            cities:
              key: [{name: country, type: string}, {name: id, type: string}]
              partition-key-columns: 1
              residency: by-home:eu,us
              home: {by-value: {column: country, regions: {FR: eu-west, GB: eu-west, US: us-east}}}
            """);
    done(run("table create -f " + file));
    for (String key : List.of("FR/1", "GB/1", "GB/2", "US/1")) {
      done(run("put cities " + key + " {\"n\":0}"));
    }
    String relocate = "table relocate cities --homes GB=us-east,FR=eu-north,XK=eu-west";
    assertThat(run(relocate).err()).contains("value GB", "--leave-domain");

    try (RowScan scan =
        client
            .table("cities")
            .scan(ScanRange.ALL, ScanOptions.DEFAULT.withConsistency(Consistency.EVENTUAL))) {
      assertThat(scan.next()).isPresent();
      whileCounting("cities", "GB/1", relocate + " --leave-domain");
      assertThatThrownBy(
              () -> {
                while (scan.next().isPresent()) {
                  assertThat(scan.header()).isPresent();
                }
              })
          .hasMessageContaining("from its beginning");
    }

    client.table("cities").put("XK/1", Document.EMPTY);
    assertThat(done(run("where cities FR/1"))).containsPattern("home +eu-north");
    assertThat(done(run("scan cities GB"))).contains("2 rows", US);
    assertThat(done(run("residency check cities"))).contains("are inside their domains");
    assertThat(done(run(relocate + " --dry-run"))).contains("none get another home");
  }

  @Test
  void tableRelocate_copiesAndPinnedHome_reachOtherRegions() throws Exception {
    done(run("table create notes --key id --pinned eu-west --copies none"));
    done(run("put notes old {}"));
    done(run("put notes hot {\"n\":0}"));

    assertThat(run("table relocate notes --pinned EU").err()).contains("--pinned EU: not a region");
    whileCounting("notes", "hot", "table relocate notes --copies all");
    assertThat(done(Command.at(cluster.endpoint(US), "get", "notes", "old", "-c", "eventual")))
        .contains("us-east");
    assertCopiesAreRight();

    whileCounting("notes", "hot", "table relocate notes --pinned us-east --copies none");
    assertThat(done(run("scan notes"))).contains("2 rows", US);
    assertThat(storedRows(WEST, "notes")).isZero();
    assertThat(storedRows(NORTH, "notes")).isZero();
  }

  /** The paused link holds the hand-over back, so the new holder gets the second version first. */
  @Test
  void readOfThePast_atANewHolder_neverMissesAnEarlierVersion() throws Exception {
    done(run("table create drafts --key id --pinned eu-west --copies none"));
    done(run("put drafts a {\"n\":1}"));
    HlcTimestamp first =
        client.table("drafts").get("a").header().version().orElseThrow().stamp().at();
    done(run("replication pause --from eu-north --to eu-west"));
    done(run("table relocate drafts --copies all --wait 0"));
    eventually(() -> assertThat(cluster.directory(WEST).relocation()).isPresent());
    done(run("put drafts a {\"n\":2}"));
    eventually(() -> assertThat(storedRows(US, "drafts")).isOne());
    done(run("replication resume --from eu-north --to eu-west"));
    var _ =
        client
            .relocations()
            .await(client.relocations().status().id(), Duration.ofMinutes(2), status -> {});

    Command past =
        Command.at(
            cluster.endpoint(US),
            "get",
            "drafts",
            "a",
            "--as-of",
            Instant.ofEpochMilli(first.millis() + 1).toString());

    assertThat(past.out() + past.err()).containsAnyOf("\"n\":1", "HISTORY_GONE");
  }

  @Test
  void residencyAlter_otherMembers_getAndForgetTheRowsOfAllTables() throws Exception {
    done(run("residency create team --regions eu-west,eu-north"));
    done(run("table create tasks --key region,id --residency team"));
    done(
        run("table create pages --key id --policy merge --columns views:counter --residency team"));
    done(run("put tasks eu-north/1 {\"n\":0}"));
    done(Command.at(cluster.endpoint(NORTH), "patch", "pages", "home", "--add", "views=2"));
    String alter = "residency alter team --regions eu-west,us-east";
    assertThat(run(alter).err()).contains("eu-north is the home", "home move");
    done(run("home move tasks eu-north --to eu-west"));

    whileCounting("tasks", "eu-north/1", alter);

    done(Command.at(cluster.endpoint(US), "patch", "pages", "home", "--add", "views=1"));
    done(Command.at(cluster.endpoint(US), "put", "tasks", "us-east/1", "{}"));
    eventually(() -> assertThat(done(run("get pages home"))).contains("\"views\":3"));
    assertThat(storedRows(NORTH, "pages") + storedRows(NORTH, "tasks")).isZero();
    assertThat(done(run("residency check tasks"))).contains("are inside their domains");
    assertCopiesAreRight();
  }

  @Test
  void relocationCancel_whileItCopies_keepsTheOldPlacement() throws Exception {
    done(run("table create orders --key region,id --residency by-home:eu,us"));
    done(run("put orders eu-west/1 {}"));
    done(run("replication pause --from eu-north --to us-east"));
    done(run("home move orders eu-west --to us-east --leave-domain --wait 0"));
    eventually(() -> assertThat(storedRows(US, "orders")).isOne());

    eventually(
        () -> assertThat(done(run("relocation status"))).contains("1/4", "waits for us-east"));
    assertThat(done(run("scan orders"))).contains("1 row");
    assertThat(run("residency check orders").out()).contains("OUTSIDE");
    assertThat(run("status").out()).contains("a relocation is in its stage copy");
    assertThat(run("table truncate orders --yes --timeout 1").err()).contains("relocates rows");

    int id = client.relocations().status().id();
    done(run("relocation cancel " + id));
    done(run("replication resume --from eu-north --to us-east"));
    assertThat(client.relocations().await(id, Duration.ofMinutes(2), status -> {}).isGivenUp())
        .isTrue();
    assertThat(storedRows(US, "orders")).isZero();
    assertThat(done(run("get orders eu-west/1"))).contains(WEST);
  }

  @Test
  void await_nextRelocationBeginsBetweenTwoPolls_knowsTheEnd() throws Exception {
    done(run("table create parcels --key id --pinned eu-west"));
    done(run("table relocate parcels --copies none --wait 0"));
    int id = client.relocations().status().id();

    var end =
        client
            .relocations()
            .await(
                id,
                Duration.ofMinutes(2),
                status -> {
                  if (status.stage() != Relocation.Stage.COPY) {
                    eventually(() -> done(run("table relocate parcels --copies all")));
                  }
                });

    assertThat(client.relocations().status().id()).isGreaterThan(id);
    assertThat(end)
        .returns(id, RelocationStatus::id)
        .returns(true, RelocationStatus::hasEnded)
        .returns(false, RelocationStatus::isGivenUp);
  }

  /**
   * Runs a command while a client counts in a row. No request may fail, and no count may be lost.
   */
  private void whileCounting(String name, String key, String command) throws Exception {
    Table table = client.table(name);
    long count = table.get(key).document().orElseThrow().getLong("n");
    CompletableFuture<Command> running =
        CompletableFuture.supplyAsync(() -> run(command), task -> new Thread(task).start());
    do {
      table.put(key, Document.of(Map.of("n", ++count)));
      assertThat(table.get(key).document().orElseThrow().getLong("n")).isEqualTo(count);
    } while (!running.isDone());
    assertThat(done(running.join())).contains("ended");
    assertThat(table.get(key).document().orElseThrow().getLong("n")).isEqualTo(count);
  }

  private void assertCopiesAreRight() {
    eventually(() -> done(run("verify --regions")));
  }

  private long storedRows(String region, String name) {
    Directory directory = cluster.directory(region);
    StoredKeyRange range =
        StoredKeyRange.ofTable(directory.table(TableName.parse(name)).orElseThrow().id());
    long rows = 0;
    for (PartitionEntry partition :
        directory.region(new Region(region)).orElseThrow().layout().partitions()) {
      try (StoreSnapshot snapshot =
          cluster.node(region).replica(partition.id()).orElseThrow().store().snapshot()) {
        rows += Iterators.size(snapshot.rows(range));
      }
    }
    return rows;
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(WEST), line.split(" ", -1));
  }
}
