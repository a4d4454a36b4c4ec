package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.run.BackupWriter;
import dev.isochrone.backup.run.ClusterSource;
import dev.isochrone.backup.run.Schedule;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Commands that reach a node just after its start, while only its log has the latest changes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class LogReplayTest {
  private static final String EU = "eu-west";

  private Path dir;
  private BackedUpCluster cluster;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    cluster = new BackedUpCluster(dir, EU, "us-east", SmallRegions.WITNESS);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void conflictsList_hasTheLatestRecords() {
    create("memos --key id --policy lww");
    flush();
    cluster.runAll(
        """
        replication pause --from eu-west --to us-east
        replication pause --from us-east --to eu-west
        put memos ann {"n":1}
        put memos ann {"n":2} --region us-east
        replication resume --from eu-west --to us-east
        replication resume --from us-east --to eu-west\
        """);
    eventually(() -> assertThat(done(cluster.run("conflicts list memos"))).contains("recorded"));

    assertThat(restartAndRun("conflicts list memos")).contains("recorded");
  }

  @Test
  void runningBackup_ofMultiMasterTable_hasTheLatestRows() throws Exception {
    create("carts --key id --policy lww");
    WrappingKey key =
        WrappingKeys.open(
            new WrappingKeyUri.File(dir.resolve("backup.key")), KeyServiceConfig.DEFAULT);
    var hourly = new Schedule(Duration.ofHours(1), Duration.ofHours(1), HlcTimestamp.MIN);
    var context =
        new BackupWriter.Context(
            new ClusterSource(cluster.client, Optional.empty()),
            "all",
            Optional.empty(),
            hourly,
            uri -> key,
            Ticker.system(),
            () -> 1);

    try (ObjectStore store = ObjectStore.at(dir.resolve("all").toString())) {
      BackupWriter writer = BackupWriter.open(context, Archive.openOrCreate(store, key));
      flush();
      done(cluster.run("put carts ann {\"item\":\"tea\"}"));
      eventually(() -> done(cluster.run("get carts ann --region us-east")));
      // The backup can be restored to moments before the put, too.
      HlcTimestamp written = context.source().catalog(0).at();
      restart();
      eventually(() ->
          assertThat(cluster.client.status().values()).allMatch(Outcome.Done.class::isInstance));
      eventually(() ->
          assertThat(writer.runRound(Duration.ofMillis(300), new CountDownLatch(1)).restorable())
              .hasValueSatisfying(moment -> assertThat(moment).isGreaterThan(written)));
    }

    done(cluster.run("restore --from DIR/all KEY --table carts --as restored"));
    assertThat(done(cluster.run("get restored ann"))).contains("tea");
  }

  @Test
  void historyPurge_deletesTheLatestVersions() {
    create("notes --key id --pinned eu-west");
    flush();
    cluster.runAll(
        """
        put notes ann {"text":"secret"}
        put notes ann {"text":"public"}\
        """);

    assertThat(restartAndRun("history purge notes --yes")).contains("on all nodes");

    assertThat(done(cluster.run("history notes ann"))).contains("public").doesNotContain("secret");
  }

  private void create(String table) {
    eventually(() -> done(cluster.run("status")));
    done(cluster.run("table create " + table));
  }

  /** The next flush is then seconds away, so the node will start from this state. */
  private void flush() {
    for (int partition : List.of(0, 1)) {
      PartitionReplica replica = cluster.regions.node(EU).replica(partition).orElseThrow();
      long applied = replica.metadata().applied().index();
      replica.store().requestFlush();
      eventually(() -> assertThat(replica.durable().index()).isGreaterThanOrEqualTo(applied));
    }
  }

  private String restartAndRun(String line) {
    restart();
    return done(cluster.run(line + " --timeout 60"));
  }

  private void restart() {
    cluster.regions.stopNode(EU);
    cluster.regions.startNodes(EU);
  }
}
