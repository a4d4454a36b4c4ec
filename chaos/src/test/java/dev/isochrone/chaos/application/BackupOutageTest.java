package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.run.BackupWriter;
import dev.isochrone.backup.run.ClusterSource;
import dev.isochrone.backup.run.Schedule;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.cli.Main;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.sql.syntax.QualifiedName;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of a shop in three regions, whose client is connected to the region that fails. */
class BackupOutageTest {
  private static final Region ASIA = new Region("ap-south");
  private static final String ORDERS = "SELECT item FROM orders ORDER BY item";

  @TempDir private Path dir;
  private Cluster cluster;
  private IsochroneClient client;
  private BackupWriter writer;
  private Sql eu;
  private Sql us;
  private Sql asia;

  @BeforeEach
  void start() throws Exception {
    cluster = new Cluster(dir.resolve("shop"), Set.of(EU, US, ASIA), 2);
    eu = cluster.connectSql(EU);
    us = cluster.connectSql(US);
    asia = cluster.connectSql(ASIA);
    us.run(
        "CREATE TABLE tenants (id serial PRIMARY KEY, email text UNIQUE)",
        "CREATE TABLE orders (id serial PRIMARY KEY, tenant int NOT NULL REFERENCES tenants, item text); CREATE INDEX ON orders (item)",
        "ALTER TABLE tenants SET (locality = 'by-row')",
        "ALTER TABLE orders SET (home_of = 'tenant')",
        "CREATE TABLE prices (id int PRIMARY KEY); INSERT INTO prices VALUES (1)",
        "ALTER TABLE prices SET (locality = 'global')",
        "CREATE TABLE american (id int PRIMARY KEY); INSERT INTO american VALUES (1)");
    eu.run(
        "CREATE TABLE european (id int PRIMARY KEY)", "INSERT INTO tenants (email) VALUES ('eu')");
    us.run("INSERT INTO tenants (email) VALUES ('us')", order("us", "american"));
    client = cluster.connect(US);
    WrappingKey key =
        WrappingKeys.open(WrappingKeys.createFile(dir.resolve("key")), KeyServiceConfig.DEFAULT);
    var context =
        new BackupWriter.Context(
            new ClusterSource(client, Optional.empty()),
            "shop",
            Optional.empty(),
            new Schedule(Duration.ofDays(7), Duration.ofHours(1), HlcTimestamp.MIN),
            uri -> key,
            Ticker.system(),
            new AtomicLong()::incrementAndGet);
    writer =
        BackupWriter.open(
            context, Archive.openOrCreate(ObjectStore.at(dir.resolve("backup").toString()), key));
    backUpNow(BackupWriter.Progress::restorable);
  }

  @AfterEach
  void stop() throws SQLException {
    for (Sql each : List.of(eu, us, asia)) {
      each.close();
    }
    client.close();
    cluster.close();
  }

  @Test
  @Tag("ci")
  void backup_regionDies_hasTheOtherHomesBeforeAndAfterTheFailover() throws Exception {
    String tenant = eu.rows("SELECT id FROM tenants WHERE email = 'eu'").get(0);
    cluster.kill(US);
    cluster.pause(Duration.ofSeconds(10));
    eu.run(
        "INSERT INTO european VALUES (1)",
        "INSERT INTO orders (tenant, item) VALUES (%s, 'during')".formatted(tenant));

    HlcTimestamp during = backUpNow(BackupWriter.Progress::restorableWithout);

    cluster.run(EU, restore(during), any -> {}).requireRefused("add --without-latest us-east");
    try (Cluster other = new Cluster(dir.resolve("other"), Set.of(EU), 1);
        Sql restored = other.connectSql(EU)) {
      String maps = " --map us-east=eu-west --map ap-south=eu-west --without-latest us-east";
      Cluster.Result result = other.run(EU, restore(during) + maps, any -> {});
      result.requireDone();
      assertThat(result.output())
          .containsPattern("prices +indexes .* match")
          .containsPattern("orders +foreign keys .* match");
      assertThat(restored.rows(ORDERS)).containsExactly("american", "during");
      assertThat(restored.rows("TABLE american UNION ALL TABLE european")).hasSize(2);
      restored.run(order("us", "new"));
    }

    run("region failover us-east --isolated");
    eu.run(order("us", "inherited"));
    var _ = backUpNow(BackupWriter.Progress::restorable);

    assertThat(list()).contains("with --without-latest us-east");
    run(restore(during) + " --table european --as european_then");
    run(restore(during) + " --table orders --as orders_then --without-latest us-east");
    assertThat(eu.rows("SELECT item FROM orders_then"))
        .containsExactlyInAnyOrder("american", "during");
  }

  @Test
  @Tag("full")
  void backupAndHistory_cutOffRegionHasLateWrites_outlastItsFailoverAndFailback() throws Exception {
    Region heir = cluster.standbysOf(US).get(0);
    HlcTimestamp before = cluster.present();
    // These scans wait until the copies have passed that moment, so the failover won't revert it.
    for (Sql each : List.of(eu, asia)) {
      assertThat(each.rows(americanAsOf(before))).containsExactly("1");
    }
    links("pause");
    us.run("INSERT INTO american VALUES (2)");
    eu.run("INSERT INTO european VALUES (1)");
    HlcTimestamp during = backUpNow(BackupWriter.Progress::restorableWithout);

    run("region failover us-east --isolated");
    eu.run(order("us", "inherited"));
    HlcTimestamp failedOver = backUpNow(BackupWriter.Progress::restorable);
    links("resume");
    run("region failback us-east");
    us.run(order("us", "returned"));
    HlcTimestamp returned = backUpNow(BackupWriter.Progress::restorable);

    run(restore(during) + " --table european --as european_then");
    run(restore(during) + " --table american --as american_then --without-latest us-east");
    run(restore(returned) + " --table american --as american_now");
    assertThat(eu.rows("TABLE european_then")).containsExactly("1");
    assertThat(eu.rows("TABLE american_then UNION ALL TABLE american_now"))
        .containsExactly("1", "1");
    for (Sql each : List.of(eu, us, asia)) {
      assertThat(each.rows(americanAsOf(before))).containsExactly("1");
    }
    assertThatThrownBy(() -> scanAmerican(US, failedOver))
        .hasMessageContaining("a failover has lost");
    assertThat(scanAmerican(heir, failedOver)).isEqualTo(1);
    try (IsochroneClient inUs = cluster.connect(US)) {
      FeedScope all = FeedScope.ALL.with(FeedOrder.TRANSACTION);
      assertThat(pollAmerican(inUs, all, before).changes())
          .allMatch(change -> change.after().isEmpty());
      assertThat(pollAmerican(inUs, all, failedOver).changes())
          .allMatch(change -> change.before().isEmpty());
      FeedScope partial = all.without(Set.of(new Region("removed")));
      assertThatThrownBy(() -> pollAmerican(inUs, partial, returned))
          .hasMessageContaining("not in the cluster");
      assertThatThrownBy(() -> inUs.feedGroups().create("g", "american", partial, 1, FeedStart.NOW))
          .hasMessageContaining("can't leave out homes");
    }

    eu.run("ALTER DATABASE %s SET isochrone.survive = 'region'".formatted(QualifiedName.DATABASE));
    String weaker = restore(returned) + " --table european --as weaker";
    assertThat(cluster.run(EU, weaker, any -> {}).output()).contains("unlike its database");
  }

  private static FeedPage pollAmerican(IsochroneClient reader, FeedScope scope, HlcTimestamp after)
      throws RefusedException, InterruptedException {
    return reader.backups().feed(TableName.parse("american"), scope, FeedStart.after(after)).poll();
  }

  private int scanAmerican(Region region, HlcTimestamp moment) throws RefusedException {
    try (IsochroneClient reader = cluster.connect(region);
        RowScan scan =
            reader
                .table("american")
                .scan(ScanRange.ALL, ScanOptions.DEFAULT.withLevel(ReadLevel.asOf(moment)))) {
      int rows = 0;
      while (scan.next().isPresent()) {
        rows++;
      }
      return rows;
    }
  }

  private static String americanAsOf(HlcTimestamp moment) {
    return "SELECT id FROM american AS OF SYSTEM TIME '%s'"
        .formatted(Instant.ofEpochMilli(moment.millis()));
  }

  private static String order(String email, String item) {
    return "INSERT INTO orders (tenant, item) SELECT id, '%s' FROM tenants WHERE email = '%s'"
        .formatted(item, email);
  }

  /** Runs rounds until the backup has passed the present, and returns that moment. */
  private HlcTimestamp backUpNow(Function<BackupWriter.Progress, Optional<HlcTimestamp>> reached) {
    HlcTimestamp now = cluster.present();
    patiently()
        .until(
            () -> writer.runRound(Duration.ofMillis(300), new CountDownLatch(1)),
            progress -> reached.apply(progress).filter(upTo -> upTo.isAfter(now)).isPresent());
    return now;
  }

  private String restore(HlcTimestamp moment) {
    return "restore --from %s --key file:%s --at %s"
        .formatted(dir.resolve("backup"), dir.resolve("key"), moment);
  }

  private String list() {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, /* autoFlush= */ true);
    assertThat(
            Main.run(
                out,
                out,
                "backup",
                "list",
                "--from",
                dir.resolve("backup").toString(),
                "--key",
                "file:" + dir.resolve("key")))
        .isZero();
    return output.toString();
  }

  private void links(String verb) {
    for (Region other : List.of(EU, ASIA)) {
      run("replication %s --from us-east --to %s".formatted(verb, other));
      run("replication %s --from %s --to us-east".formatted(verb, other));
    }
  }

  private void run(String command) {
    cluster.run(EU, command, any -> {}).requireDone();
  }
}
