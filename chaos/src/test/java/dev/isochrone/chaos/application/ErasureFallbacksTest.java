package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MoreCollectors;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.api.internal.v1.FindConflictsRequest;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.partition.retention.RetentionConfig;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
 * The events after which an erasure must scan. Each test builds its index after the events of the
 * earlier tests, and lets a window pass after its own, so that it has only one reason for a scan.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ErasureFallbacksTest {
  private static final Region ASIA = new Region("ap-south");
  private static final int ROWS = 100;
  private static final Duration CONFLICTS_KEPT = Duration.ofMinutes(20);

  private Cluster cluster;
  private Sql sql;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    var retention = new RetentionConfig(RetentionConfig.DEFAULT.deletedRows(), CONFLICTS_KEPT);
    cluster =
        new Cluster(
            dir, Set.of(EU, US, ASIA), 2, node -> node.with(draft -> draft.retention = retention));
    sql = cluster.connectSql(EU);
  }

  @AfterAll
  void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  @Test
  @Order(1)
  void erase_conflictRecordIsOlderThanTheWindow_scans() throws Exception {
    try (Sql far = cluster.connectSql(US)) {
      create(far, "conflicting");
      create(far, "untouched");
      run("replication pause --from us-east --to eu-west");
      far.run("UPDATE conflicting SET name = 'lost' WHERE id = 1");
    }
    cluster.kill(US);
    run("region failover us-east --isolated --to eu-west");
    cluster.restart(US);
    run("replication resume --from us-east --to eu-west");
    cluster.failBackRunning(US, EU);
    passWindow();

    assertThat(examinedByErasure("conflicting")).isGreaterThanOrEqualTo(ROWS);
    assertThat(examinedByErasure("untouched")).isLessThan(ROWS);
  }

  /** The heir deletes a lost entry when the region returns, which can be long after the cut. */
  @Test
  @Order(2)
  void erase_conflictRecordsExpireWithinTheWindow_findsTheLostEntry() throws Exception {
    try (Sql far = cluster.connectSql(US)) {
      create(far, "expiring");
      far.run("ALTER TABLE expiring SET (history = '30m')");
      run("replication pause --from us-east --to eu-west");
      run("replication pause --from us-east --to ap-south"); // Or the heir gets the write there.
      far.run("UPDATE expiring SET name = 'lost' WHERE id = " + ROWS);
    }
    cluster.kill(US);
    run("region failover us-east --isolated --to eu-west");
    cluster.pause(Duration.ofMinutes(31));
    HlcTimestamp returned = cluster.present();
    cluster.restart(US);
    run("replication resume --from us-east --to eu-west");
    run("replication resume --from us-east --to ap-south");
    try (var client = cluster.connect(EU)) {
      Cluster.patiently()
          .until(() -> client.refreshDirectory().overrides().versions().failovers().isEmpty());
      cluster.pause(CONFLICTS_KEPT.plusMinutes(1));
      Directory directory = client.refreshDirectory();
      var all = directory.sqlTables().inUse().map(TableSpec::id).toList();
      for (PartitionEntry partition : directory.region(EU).orElseThrow().layout().partitions()) {
        Cluster.patiently().until(() -> findConflicts(partition, all).isEmpty());
      }
      assertThat(readIndexFeed(client, "expiring", returned)).isNotEmpty();

      sql.run("SELECT erase('expiring', %s)".formatted(ROWS));

      assertThat(readIndexFeed(client, "expiring", returned)).isEmpty();
    } finally {
      cluster.failBackRunning(US, EU);
    }
  }

  @Test
  @Order(3)
  void erase_failoverHasKeptAll_scansOlderIndexes() throws Exception {
    try (Sql far = cluster.connectSql(US)) {
      create(far, "before_failover");
    }
    cluster.kill(US);
    run("region failover us-east --isolated --keep-all --to eu-west");
    cluster.failBack(US, EU);
    create(sql, "after_failover");
    passWindow();

    assertThat(examinedByErasure("before_failover")).isGreaterThanOrEqualTo(ROWS);
    assertThat(examinedByErasure("after_failover")).isLessThan(ROWS);
  }

  @Test
  @Order(4)
  void erase_regionWasLost_scansOlderIndexes() throws Exception {
    create(sql, "before_loss");
    passWindow();
    assertThat(examinedByErasure("before_loss")).isLessThan(ROWS);
    cluster.kill(ASIA);
    run("region forget ap-south --lost --yes");
    passWindow();

    assertThat(examinedByErasure("before_loss")).isGreaterThanOrEqualTo(ROWS);
  }

  /** The caller would not ask the partition's other half, so it must scan. */
  @Test
  @Order(5)
  void findConflicts_callerHasMissedASplit_namesAllTables() throws Exception {
    create(sql, "halved");
    Directory directory;
    try (var client = cluster.connect(EU)) {
      directory = client.refreshDirectory();
    }
    int id = directory.table(TableName.parse("halved")).orElseThrow().id();
    PartitionEntry whole = directory.region(EU).orElseThrow().layout().partition(1);
    assertThat(findConflicts(whole, List.of(id))).isEmpty();

    cluster.split(EU);

    assertThat(findConflicts(whole, List.of(id))).containsExactly(id);
  }

  private static void create(Sql home, String table) throws SQLException {
    home.run(
        "CREATE TABLE %s (id int PRIMARY KEY, name text) WITH (history = '10m')".formatted(table),
        "CREATE INDEX ON %s (name)".formatted(table),
        "SET isochrone.write_concern = 'all'",
        "INSERT INTO %s SELECT n, n FROM generate_series(1, %s) n".formatted(table, ROWS),
        "RESET isochrone.write_concern");
  }

  private void passWindow() {
    cluster.pause(TableAttributes.TRANSACTIONAL_HISTORY_MIN.plusMinutes(1));
  }

  /** How many rows and entries the leaders read to erase one row. */
  private long examinedByErasure(String table) throws SQLException {
    long before = cluster.sum("isochrone_erasures_examined_rows");
    sql.run("SELECT erase('%1$s', (SELECT max(id) FROM %1$s))".formatted(table));
    return cluster.sum("isochrone_erasures_examined_rows") - before;
  }

  private List<RowChange> readIndexFeed(IsochroneClient client, String table, HlcTimestamp since)
      throws Exception {
    TableSpec index =
        client
            .directory()
            .sqlTables()
            .inUse()
            .filter(each -> each.attributes().links().isOwnedBy(TableName.parse(table)))
            .collect(MoreCollectors.onlyElement());
    Feed feed = client.backups().feed(index.name(), FeedScope.ALL, FeedStart.after(since));
    HlcTimestamp end = cluster.present();
    List<RowChange> changes = new ArrayList<>();
    FeedPage page;
    do {
      page = feed.poll();
      changes.addAll(page.changes());
    } while (!page.upTo().isAfter(end));
    return changes;
  }

  private List<Integer> findConflicts(PartitionEntry partition, List<Integer> tableIds)
      throws Exception {
    var request =
        FindConflictsRequest.newBuilder()
            .addAllTableId(tableIds)
            .setFirstSlot(partition.slots().get(0).first())
            .setSlots(partition.slots().stream().mapToInt(SlotRange::size).sum())
            .build();
    try (var channels = Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      return new ControllerClient(channels, List.of(Address.of(cluster.node(EU).internal())))
          .callAny(ErasureStepsGrpc.getFindConflictsMethod(), request)
          .join()
          .orThrow()
          .getTableIdList();
    }
  }

  private void run(String command) {
    cluster.run(EU, command, attempt -> {}).requireDone();
  }
}
