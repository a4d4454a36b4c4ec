package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.api.v1.FeedsGrpc;
import dev.isochrone.api.v1.ReadFeedRequest;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Feeds and backups of multi-master tables, and all feeds while regions go. Each test leaves its
 * state to the next.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FeedsOfRegionsTest {
  private static final Region AP = new Region("ap-south");
  private static final Region SA = new Region("sa-east");
  private static final List<String> MULTI_MASTER = List.of("lww", "vector", "merge");

  private final Map<Region, IsochroneClient> clients = new HashMap<>();
  private Cluster cluster;
  private String archive;
  private int writes;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir.resolve("cluster"), Set.of(EU, US, AP, SA), 2);
    Path key =
        Files.writeString(dir.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    archive = dir.resolve("backup") + " --key file:" + key;
    run(EU, "table create lww --key id --policy lww");
    run(EU, "table create vector --key id --policy vector");
    run(EU, "table create merge --key id --policy merge --columns n:counter,tags:set");
    run(EU, "table create homed --key region,id");
    run(EU, "table create alone --key id --pinned sa-east --copies none");
    run(EU, "table create scanned --key id --policy lww --history none");
    for (Region region : List.of(EU, US, AP, SA)) {
      clients.put(region, cluster.connect(region));
    }
  }

  @AfterAll
  void stop() {
    clients.values().forEach(IsochroneClient::close);
    cluster.close();
  }

  @Test
  @Order(0)
  void read_fromAMomentOfAnotherCopy_isRefused() {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(cluster.node(EU).client().address()).usePlaintext().build();
    var request = ReadFeedRequest.newBuilder().setTable("lww").setAfterHlc(Cluster.now().packed());
    try {
      for (String region : List.of("", "us-east")) {
        assertThatThrownBy(() ->
                FeedsGrpc.newBlockingStub(channel).read(request.setCopyRegion(region).build()))
            .hasMessageContaining("copy_region");
      }
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  @Order(1)
  void multiMaster_cutLinkKillAndSplit_mirrorsAndRestoresEqualTheCopy() throws Exception {
    write(EU, "old");
    write(EU, "secret");
    run(EU, "put scanned 1 {}");
    run(EU, "put scanned 2 {}");
    write(EU, "again");
    run(EU, "backup run --once --to " + archive);
    run(EU, "table alter scanned --history 1d");
    run(US, "feed create group merge");
    run(EU, "replication pause --from us-east --to eu-west");
    write(US, "both");
    write(US, "late");
    write(US, "late");
    List<Mirror> mirrors = mirrors(EU);
    write(EU, "both");
    for (String table : MULTI_MASTER) {
      table(EU, table).delete("old");
      table(EU, table).delete("again");
    }
    cluster.kill(EU);
    cluster.restart(EU);
    mirrors.get(0).requireEqual();
    HlcTimestamp cutOff = Cluster.now();
    run(EU, "replication resume --from us-east --to eu-west");
    patiently().until(() -> !table(EU, "vector").get("both").siblings().isEmpty());
    cluster.split(EU);

    for (Mirror mirror : mirrors) {
      mirror.moveTo(US).requireEqual();
      assertThat(mirror.gaps).isZero();
      run(EU, "erase %s secret --yes".formatted(mirror.table));
      mirror.requireEqual();
      assertThat(run(US, "watch %s secret --from -1h --until now".formatted(mirror.table)))
          .contains("delete")
          .doesNotContain("{");
      assertThat(scan(EU, mirror.table, cutOff)).containsOnlyKeys(Key.of("both"));
    }
    assertThat(run(EU, "watch vector both --from -1h --until now -o json"))
        .contains("\"siblings\":[{");
    assertThat(run(EU, "feed consume group --limit 1")).contains("us-east  insert");
    assertThat(table(EU, "vector").get("both", ReadLevel.SNAPSHOT).siblings()).hasSize(2);
    run(EU, "patch merge again --add tags=new");
    assertThat(run(US, "feed create prefixed merge both")).contains("prefixed");
    HlcTimestamp healed = Cluster.now();
    run(EU, "backup run --once --to " + archive);
    for (String table : MULTI_MASTER) {
      requireRestored(EU, table, cutOff);
      requireRestored(EU, table, healed);
    }
    run(EU, "table drop lww --yes");
    run(EU, "table undrop lww");
    mirrors.get(0).requireEqual();
  }

  @Test
  @Order(2)
  void remove_regionOfConsumersAndBackup_feedsAndHistoryGoOn() throws Exception {
    write(SA, "first");
    run(SA, "put alone 1 {}");
    HlcTimestamp before = Cluster.now();
    List<Mirror> mirrors = mirrors(SA);
    Mirror homed = new Mirror(EU, "homed");
    run(SA, "backup run --once --to " + archive);
    write(SA, "first");
    write(SA, "second");
    HlcTimestamp between = Cluster.now();

    run(EU, "region remove sa-east --to eu-west --yes");
    run(EU, "put homed sa-east/first {}");
    write(US, "third");

    for (Mirror mirror : mirrors) {
      mirror.moveTo(US).requireEqual();
    }
    homed.requireEqual();
    assertThat(homed.gaps).isZero();
    assertThatThrownBy(() -> scan(EU, "alone", before)).hasMessageContaining("history begins");
    assertThat(table(US, "homed").get("sa-east/first", ReadLevel.asOf(before)).document())
        .isPresent();
    assertThat(run(US, "watch homed sa-east/first --from -1h --until now --order transaction"))
        .containsSubsequence("sa-east  insert", "sa-east  update", "eu-west  update");
    run(EU, "backup run --once --to " + archive);
    requireRestored(EU, "homed", between);
    requireRestored(EU, "merge", between);
  }

  @Test
  @Order(3)
  void forget_regionWithUnsentWrites_endsOnlyTheFeedsThatReadThem() throws Exception {
    List<Mirror> survivors = mirrors(EU);
    survivors.add(new Mirror(EU, "homed"));
    survivors.add(new Mirror(US, "homed"));
    List<Mirror> misled = List.of(new Mirror(AP, "homed"), new Mirror(AP, "merge"));
    run(EU, "replication pause --from ap-south --to eu-west");
    write(AP, "relayed");
    HlcTimestamp between = Cluster.now();
    write(AP, "relayed");
    write(AP, "last");
    survivors.get(4).await(Key.of("ap-south", "last"));
    run(EU, "replication pause --from ap-south --to us-east");
    write(AP, "lost");
    misled.get(0).await(Key.of("ap-south", "lost"));
    misled.get(1).await(Key.of("lost"));

    cluster.kill(AP);
    run(EU, "region forget ap-south --lost --to eu-west --yes");
    write(EU, "afterwards");

    for (Mirror mirror : survivors) {
      mirror.moveTo(EU).requireEqual();
    }
    assertThat(survivors.get(3).rows).containsKey(Key.of("ap-south", "relayed"));
    for (Mirror mirror : misled) {
      assertThatThrownBy(() -> mirror.moveTo(EU).read()).hasMessageContaining("ap-south was lost");
    }
    assertThatThrownBy(() -> table(EU, "homed").get("ap-south/relayed", ReadLevel.asOf(between)))
        .hasMessageContaining("a lost region");
    run(EU, "backup run --once --to " + archive);
    assertThatThrownBy(() -> requireRestored(EU, "homed", between))
        .hasMessageContaining("restorable moments");
  }

  @Test
  @Order(4)
  void restore_tableOfSqlAndFormerlyScannedTable_showTheMoment() throws Exception {
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "CREATE TABLE pages (id serial PRIMARY KEY, title text NOT NULL, views bigint, tags text[]) WITH (policy = 'merge', counters = 'views', sets = 'tags')");
      sql.run("CREATE INDEX ON pages (title)");
      assertThatThrownBy(() ->
              sql.run(
                  "CREATE MATERIALIZED VIEW total WITH (refresh = 'continuous') AS SELECT count(*) FROM pages"))
          .hasMessageContaining("can't follow a multi-master table");
      sql.run("INSERT INTO pages (title, views, tags) VALUES ('a', 1, '{x}'), ('b', 2, '{}')");
      run(EU, "backup run --once --to " + archive);
      sql.run("ALTER TABLE pages RENAME title TO name");
      Mirror mirror = new Mirror(EU, "pages");
      sql.run("UPDATE pages SET views = views + 4, tags = '{y}' WHERE name = 'a'");
      sql.run("DELETE FROM pages WHERE name = 'b'");
      run(EU, "delete scanned 1");
      List<String> then = sql.rows("SELECT * FROM pages");
      HlcTimestamp moment = Cluster.now();
      sql.run("UPDATE pages SET views = views + 1");
      run(EU, "delete scanned 2");
      mirror.requireEqual();
      sql.run("DROP TABLE pages");
      run(EU, "backup run --once --to " + archive);

      requireRestored(EU, "scanned", moment);
      run(
          EU,
          "restore --from %s --at %s --table pages --as earlier"
              .formatted(archive, Instant.ofEpochMilli(moment.millis())));
      run(EU, "table undrop pages");

      assertThat(sql.rows("SELECT * FROM earlier")).isEqualTo(then);
      assertThat(sql.rows("SELECT views FROM earlier WHERE name = 'a'")).containsExactly("5");
      assertThat(sql.rows("SELECT views FROM pages WHERE name = 'a'")).containsExactly("6");
    }
  }

  @Test
  @Order(5)
  void forget_afterAFailover_endsNoFeed() throws Exception {
    Mirror mirror = new Mirror(EU, "homed");
    write(US, "inherited");
    mirror.await(Key.of("us-east", "inherited"));
    cluster.kill(US);
    run(EU, "region failover us-east --to eu-west --isolated");
    run(EU, "put homed us-east/inherited {}");
    mirror.requireEqual();

    run(EU, "region forget us-east --lost --yes");
    run(EU, "delete homed us-east/inherited");

    mirror.requireEqual();
    assertThat(mirror.gaps).isZero();
  }

  /** Begins with a snapshot, and follows the feed. */
  private final class Mirror {
    final String table;
    final Map<Key, Set<Document>> rows;
    Feed feed;

    /** Counts the changes whose old row the mirror did not have. */
    int gaps;

    Mirror(Region region, String table) throws Exception {
      HlcTimestamp moment = Cluster.now();
      this.table = table;
      this.rows = scan(region, table, moment);
      this.feed = table(region, table).watch(FeedScope.ALL, FeedStart.after(moment));
      read();
    }

    Mirror moveTo(Region region) throws Exception {
      feed = table(region, table).watch(FeedScope.ALL, feed.position());
      return this;
    }

    void read() throws Exception {
      for (RowChange change : feed.next(2).changes()) {
        Set<Document> old = rows.getOrDefault(change.key(), Set.of());
        gaps += change.before().map(old::contains).orElse(old.isEmpty()) ? 0 : 1;
        rows.put(change.key(), Set.copyOf(change.documents()));
        rows.remove(change.key(), Set.of());
      }
    }

    void await(Key key) {
      patiently()
          .until(() -> {
            read();
            return rows.containsKey(key);
          });
    }

    void requireEqual() {
      patiently()
          .untilAsserted(() -> {
            read();
            assertThat(rows).as(table).isEqualTo(scan(EU, table, Cluster.now()));
          });
    }
  }

  private List<Mirror> mirrors(Region region) throws Exception {
    List<Mirror> mirrors = new ArrayList<>();
    for (String table : MULTI_MASTER) {
      mirrors.add(new Mirror(region, table));
    }
    return mirrors;
  }

  private void write(Region region, String id) throws RefusedException {
    Document row = Document.of(Map.of("n", ++writes));
    table(region, "lww").put(id, row);
    table(region, "vector").put(id, row);
    run(region, "patch merge %s --add n=1 --add tags=t%s".formatted(id, writes));
    table(region, "homed").put(region + "/" + id, row);
  }

  private void requireRestored(Region region, String table, HlcTimestamp moment)
      throws RefusedException {
    String copy = table + moment.millis();
    run(
        region,
        "restore --from %s --at %s --table %s --as %s"
                .formatted(archive, Instant.ofEpochMilli(moment.millis()), table, copy)
            + (table.equals("homed") ? " --map sa-east=eu-west" : ""));
    assertThat(scan(region, copy, Cluster.now())).as(table).isEqualTo(scan(region, table, moment));
    run(region, "table drop %s --purge --yes".formatted(copy));
  }

  private Map<Key, Set<Document>> scan(Region region, String table, HlcTimestamp moment)
      throws RefusedException {
    Map<Key, Set<Document>> rows = new HashMap<>();
    try (RowScan scan =
        table(region, table)
            .scan(ScanRange.ALL, ScanOptions.DEFAULT.withLevel(ReadLevel.asOf(moment)))) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        rows.put(row.get().key(), Set.copyOf(row.get().documents()));
      }
    }
    return rows;
  }

  private Table table(Region region, String name) throws RefusedException {
    return Objects.requireNonNull(clients.get(region)).table(name);
  }

  private String run(Region region, String command) {
    Cluster.Result result = cluster.run(region, command, any -> {});
    result.requireDone();
    return result.output();
  }
}
