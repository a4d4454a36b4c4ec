package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import dev.isochrone.cli.Command;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Backups, restores, undrops and erasures through commands, in two regions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
class BackupTest {
  private static final String BACK_UP = "backup run --to DIR/all KEY --once";
  private static final String RESTORE = "restore --from DIR/all KEY";

  private Path dir;
  private BackedUpCluster cluster;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    cluster = new BackedUpCluster(dir, "eu-west", "us-east", SmallRegions.WITNESS);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void restore_intoOtherRegions_hasAllKindsOfRowsWithUsersDomainsAndSubjects() throws Exception {
    createAllKindsOfRows();
    assertThat(done(cluster.run("status")))
        .contains(
            "no backup covers default.carts, default.invoices, default.pages",
            "table alter TABLE --history 1d",
            "--domain us");
    cluster.assertRefused(
        "backup run --to DIR/us KEY --once --domain us", "run it in one of [us-east]");
    cluster.runAll(
        """
        backup run --to DIR/all KEY --once
        backup run --to DIR/eu KEY --once --domain eu
        backup run --to DIR/us KEY --once --domain us --region us-east
        backup run --to DIR/all KEY --once
        backup run --to DIR/eu KEY --once --domain eu\
        """);
    cluster.assertRefused("backup run --to DIR/eu KEY --once", "has the backup of", "domain eu");
    cluster.assertRefused("backup run --to DIR/unmounted KEY --once", "has run before");
    eventually(() ->
        assertThat(done(cluster.run("status")))
            .containsOnlyOnce("no backup covers")
            .contains("covers default.plain"));
    eventually(() ->
        assertThat(
                cluster
                    .regions
                    .node("eu-west")
                    .metrics()
                    .registry()
                    .find("isochrone_backup_age_seconds")
                    .gauges())
            .hasSize(3));

    String restore = RESTORE + " --from DIR/eu --from DIR/us --map eu-west=north --waive transit";
    try (BackedUpCluster next = new BackedUpCluster(dir, "north", "south", SmallRegions.WITNESS)) {
      next.assertRefused(restore, "us-east", "--map");
      Files.move(dir.resolve("c42.key"), dir.resolve("away.key"));
      next.assertRefused(restore + " --map us-east=south", "--erased-subject c42");
      Files.move(dir.resolve("away.key"), dir.resolve("c42.key"));
      assertThat(done(next.run("table list"))).doesNotContain("default.");

      assertThat(done(next.run(restore + " --map us-east=south")))
          .contains("not restored: default.plain");

      for (String table : List.of("patients", "invoices", "carts", "pages")) {
        eventually(() -> assertThat(next.rows(table)).isNotEmpty().isEqualTo(cluster.rows(table)));
      }
      assertThat(done(next.run("where patients us-east/1")))
          .contains("south")
          .doesNotContain("north-a");
      assertThat(done(next.run("table describe invoices"))).contains("30d");
      assertThat(done(next.run("user list"))).contains("ann", "south");
      done(next.run("login ann --password-file DIR/password --token-file DIR/token"));
      var unusedCode = next.run("subject erase c42 --yes");
      eventually(() -> assertThat(next.rows("invoices")).containsOnlyKeys("7/1"));
    }

    done(cluster.run(RESTORE + " --table invoices --as invoices_before"));
    assertThat(cluster.rows("invoices_before")).hasSize(2);
    var unusedCode = cluster.run("subject erase c42 --yes");
    eventually(() -> assertThat(cluster.rows("invoices_before")).containsOnlyKeys("7/1"));
    assertThat(done(cluster.run(RESTORE + " --table invoices --as invoices_after")))
        .containsPattern(" 1 +1\\n");
  }

  private void createAllKindsOfRows() throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("c42.key"));
    Files.writeString(dir.resolve("password"), "a long password");
    cluster.runAll(
        """
        residency create eu --regions eu-west
        residency create us --regions us-east
        table create patients --key region,id:int64 --residency by-home:eu,us
        table create invoices --key customer:int64,id:int64 --pinned us-east --ttl 30d
        table create carts --key id --policy vector
        table create pages --key id --policy merge --columns views:counter,tags:set
        table create plain --key id --pinned eu-west --history none
        subject create c42 --rows invoices/42 --key file:DIR/c42.key
        user create ann --password-file DIR/password
        grant reader on patients where home in us-east to ann
        put patients eu-west/1 {"name":"Ann"}
        put patients us-east/1 {"name":"Bob"}
        put invoices 42/1 {"sum":42}
        put invoices 7/1 {"sum":7}
        patch pages tea --add views=3 --add tags=green\
        """);
    ContextToken none = cluster.client.table("carts").get("7").context().orElseThrow();
    cluster.client.table("carts").put("7", Document.of(Map.of("item", "tea")), none);
    cluster.client.table("carts").put("7", Document.of(Map.of("item", "milk")), none);
  }

  @Test
  void restore_ofATableDroppedUnderLoad_hasEachAcknowledgedRowAndNoLaterOne() throws Exception {
    done(cluster.run("table create orders --key region,id:int64"));
    Table orders = cluster.client.table("orders");
    orders.put("us-east/0", Document.EMPTY);
    done(cluster.run(BACK_UP));
    done(cluster.run("home move orders us-east --to eu-west"));
    NavigableMap<HlcTimestamp, String> acknowledged = new ConcurrentSkipListMap<>();
    CompletableFuture<Void> load =
        CompletableFuture.runAsync(
            () -> writeUntilRefused(orders, acknowledged), task -> new Thread(task).start());
    eventually(() -> assertThat(acknowledged).hasSizeGreaterThan(50));
    HlcTimestamp moment = cluster.now();
    eventually(() -> assertThat(acknowledged.tailMap(moment)).isNotEmpty());

    assertThat(done(cluster.run("table drop orders --yes")))
        .contains("table undrop default.orders, within 1d");
    load.join();
    done(cluster.run("table create orders --key other" + " --pinned eu-west"));
    done(cluster.run(BACK_UP));
    cluster.assertRefused(RESTORE + " --table orders --at " + moment, "exists");
    done(cluster.run(RESTORE + " --table orders --as orders_before --at " + moment));

    assertThat(Sets.difference(cluster.rows("orders_before").keySet(), Set.of("us-east/0")))
        .containsExactlyInAnyOrderElementsOf(acknowledged.headMap(moment, true).values());
    cluster.assertRefused(
        RESTORE + " --table orders --as older --at -1h", "restorable moments are");

    done(cluster.run(RESTORE + " --table orders --as orders_before --at " + moment));
    cluster.assertRefused(
        RESTORE + " --table orders --as orders_before --at " + acknowledged.firstKey(),
        "continue that with --at " + moment);

    cluster.assertRefused("table undrop orders", "another table is called");
    cluster.runAll("table drop orders --yes --purge\ntable undrop orders");
    eventually(
        () -> assertThat(cluster.rows("orders").keySet()).containsAll(acknowledged.values()));
    assertThat(done(cluster.run("put orders us-east/0 {}"))).contains("eu-west");
  }

  private static void writeUntilRefused(Table orders, Map<HlcTimestamp, String> acknowledged) {
    try {
      for (int id = 1; ; id++) {
        acknowledged.put(
            orders
                .put("us-east/" + id, Document.EMPTY)
                .header()
                .version()
                .orElseThrow()
                .stamp()
                .at(),
            "us-east/" + id);
      }
    } catch (RefusedException e) {
      assertThat(e.refusal().code()).isEqualTo(RefusalCode.NO_SUCH_TABLE);
    }
  }

  @Test
  void restore_ofATableThatCameAndWentBetweenRounds_hasItsLastRows() throws Exception {
    cluster.runAll(
        BACK_UP
            + "\ntable create flash --key id --pinned us-east\nput flash a {}\ntable drop flash --yes\n"
            + BACK_UP);

    done(cluster.run(RESTORE + " --table flash"));

    assertThat(cluster.rows("flash")).containsOnlyKeys("a");
  }

  @Test
  void drop_withAShortWindow_isPurgedByTheControllers() {
    cluster.runAll(
        "table create brief --key id --pinned eu-west --history 1s\ntable drop brief --yes");

    eventually(() -> assertThat(done(cluster.run("table list --dropped"))).doesNotContain("brief"));
    cluster.assertRefused("table undrop brief", "no such table is kept");
  }

  @Test
  void erase_ofOneCustomer_reachesHistoryFeedsAndRestores() throws Exception {
    cluster.runAll(
        """
        table create notes --key owner,id:int64 --partition-key-columns 2 --pinned us-east
        put notes ann/1 {"text":"secret1"}
        put notes ann/1 {"text":"secret2"}
        put notes ann/2 {"text":"secret3"}
        delete notes ann/2
        put notes anna/1 {"text":"kept"}
        backup run --to DIR/all KEY --once\
        """);
    HlcTimestamp before = cluster.now();
    cluster.assertRefused("erase notes ann", "--yes");

    assertThat(done(cluster.run("erase notes ann --yes")))
        .containsPattern("erased rows +1")
        .contains("history", "backups");
    cluster.runAll("put notes ann/1 {\"text\":\"again\"}\n" + BACK_UP);

    for (String region : List.of(" --region eu-west", " --region us-east")) {
      assertThat(done(cluster.run("scan notes --as-of " + before + region)))
          .contains("kept")
          .doesNotContain("secret");
      assertThat(done(cluster.run("watch notes --from -1h --until now" + region)))
          .contains("kept", "delete  ann/1", "again")
          .doesNotContain("secret");
    }
    assertThat(done(cluster.run("history notes ann/1"))).contains("again").doesNotContain("secret");
    cluster.runAll(
        RESTORE
            + " --table notes --as notes1 --at "
            + before
            + "\n"
            + RESTORE
            + " --table notes --as notes2");
    assertThat(cluster.rows("notes1")).containsOnlyKeys("anna/1");
    assertThat(cluster.rows("notes2"))
        .containsOnlyKeys("anna/1", "ann/1")
        .isEqualTo(cluster.rows("notes"));
    done(cluster.run(RESTORE + " --table notes --as notes3 --waive erasures --at " + before));
    assertThat(cluster.rows("notes3")).containsOnlyKeys("anna/1", "ann/1");
  }

  @Test
  void erase_ofMoreThanOneSliceReads_leavesNoRow() throws Exception {
    done(cluster.run("table create scans --key owner,id:int64 --pinned eu-west"));
    for (int id = 0; id < 5; id++) {
      done(cluster.run("put scans ann/%s {\"page\":\"%s\"}".formatted(id, "x".repeat(600_000))));
    }

    assertThat(done(cluster.run("erase scans ann --yes"))).containsPattern("erased rows +5");

    assertThat(cluster.rows("scans")).isEmpty();
  }

  @Test
  void erase_ofRowsInConflict_removesTheRecordsInAllRegions() {
    cluster.runAll(
        """
        table create profiles --key user --policy lww
        replication pause --from eu-west --to us-east
        replication pause --from us-east --to eu-west
        put profiles ann {"city":"London"} --region eu-west
        put profiles bob {"city":"Paris"} --region eu-west
        put profiles ann {"city":"Boston"} --region us-east
        put profiles bob {"city":"Denver"} --region us-east
        replication resume --from eu-west --to us-east
        replication resume --from us-east --to eu-west
        erase profiles ann --yes\
        """);

    for (String region : List.of(" --region eu-west", " --region us-east")) {
      assertThat(done(cluster.run("conflicts list profiles" + region)))
          .contains("bob")
          .doesNotContain("ann");
      assertThat(done(cluster.run("scan profiles" + region))).contains("bob").doesNotContain("ann");
    }
  }

  @Test
  void verify_withAFlippedBitInAnyFile_namesIt() throws Exception {
    cluster.runAll(
        """
        residency create small --regions eu-west
        table create few --key id --pinned eu-west --residency small
        put few a {}
        backup run --to DIR/small KEY --once --domain small\
        """);
    String verify = "backup verify --from DIR/small KEY";
    Path root = dir.resolve("small");
    List<Path> files;
    try (Stream<Path> all = Files.walk(root)) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    assertThat(files.toString()).contains("/key", "/manifests/", "/catalogs/", "/rows/");

    for (Path file : files) {
      byte[] intact = Files.readAllBytes(file);
      byte[] flipped = intact.clone();
      flipped[flipped.length / 2] ^= 4;
      Files.write(file, flipped);
      Command verified = cluster.runAlone(verify);
      assertThat(verified.code()).isNotZero();
      assertThat(verified.out() + verified.err())
          .contains("the file " + root.relativize(file) + " is damaged");
      Files.write(file, intact);
    }
    assertThat(done(cluster.runAlone(verify))).contains("all are intact");
    assertThat(done(cluster.runAlone("backup list --from DIR/small KEY")))
        .containsPattern("default.few +\\d+ +followed +1 ");

    Path rows =
        files.stream().filter(file -> file.toString().contains("/rows/")).findFirst().orElseThrow();
    String restore = "restore --from DIR/small KEY --table few --as few_before";
    Files.copy(files.get(0), rows, StandardCopyOption.REPLACE_EXISTING);
    cluster.assertRefused(restore, "comes from another backup, or had another name");
    Files.delete(rows);
    cluster.assertRefused(restore, "is missing");
    var _ = WrappingKeys.createFile(dir.resolve("other.key"));
    cluster.assertRefused(restore.replace("KEY", "--key file:DIR/other.key"), "is the wrong key");
    assertThat(done(cluster.run("table list"))).doesNotContain("few_before");
  }
}
