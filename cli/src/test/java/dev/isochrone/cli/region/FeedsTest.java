package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.api.v1.FeedsGrpc;
import dev.isochrone.api.v1.ReadFeedAnswer;
import dev.isochrone.api.v1.ReadFeedRequest;
import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.Feed;
import dev.isochrone.client.GroupMember;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Feeds and consumer groups through commands and the Java client, in two regions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
class FeedsTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";

  private SmallRegions cluster;
  private IsochroneClient client;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SmallRegions(dir, EU, US, SmallRegions.WITNESS);
    String file = cluster.describe(List.of(EU, US), List.of());
    cluster.startControllers(EU, US, SmallRegions.WITNESS);
    done(Command.run("init", "-f", file));
    cluster.startNodes(EU, US);
    eventually(() -> done(run("table create orders --key region,id:int64 --transactional")));
    client = connect();
  }

  @AfterAll
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    client.close();
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void watch_withItsToken_continuesInAnotherRegionUntilChangesAreMissing() throws Exception {
    done(run("table create notes --key owner,id:int64 --pinned eu-west"));
    done(run("put notes ann/1 {\"n\":1}"));
    done(run("put notes ann/1 {\"n\":2}"));
    done(run("put notes bob/1 {\"n\":9}"));

    done(run("delete notes ann/1"));

    Command first = run("watch notes ann --from -1h --limit 2");
    String token = first.err().strip().replaceAll(".* ", "");
    String rest = "watch notes ann --until now --from " + token;

    assertThat(done(first).lines().map(line -> line.substring(line.indexOf(EU))))
        .containsExactly(
            "eu-west  insert  ann/1  {\"n\":1}", "eu-west  update  ann/1  {\"n\":1} -> {\"n\":2}");
    assertThat(done(Command.at(cluster.endpoint(US), rest.split(" ", -1))))
        .hasLineCount(1)
        .contains("delete  ann/1  {\"n\":2}");
    assertThat(done(run(rest + " -o json")))
        .containsSubsequence("\"before\":{\"n\":2},\"version\"", "\"token\"");
    assertRefused(rest + " --order transaction", "belongs to another");
    assertRefused(rest.substring(0, rest.length() - 4), "is incomplete");
    done(run("history purge notes --yes"));
    assertRefused(rest, "HISTORY_GONE", "scan the table");
    done(run("table truncate notes --yes"));
    assertRefused(rest, "replaced by a load");
    done(run("table alter notes --history none"));
    assertRefused("watch notes", "keeps no history");
  }

  @Test
  void next_whileALinkIsPaused_delaysOnlyThatRegionOrWholeTransactions() throws Exception {
    Table orders = client.table("orders");
    Feed byRegion = orders.watch();
    Feed whole = orders.watch(FeedScope.ALL.with(FeedOrder.TRANSACTION), FeedStart.NOW);
    client.transact(transaction -> {
      transaction.put(orders, new KeyForm.Text("eu-west/1"), Document.EMPTY);
      transaction.put(orders, new KeyForm.Text("us-east/1"), Document.EMPTY);
    });
    assertThat(read(byRegion, 2)).containsExactlyInAnyOrder("eu-west/1", "us-east/1");
    FeedPage both = nextWithChanges(whole);
    assertThat(both.changes()).hasSize(2);
    assertThat(both.isResolved()).isTrue();

    done(run("replication pause --from us-east --to eu-west"));

    HlcTimestamp paused = both.changes().get(0).time();
    orders.put("us-east/2", Document.EMPTY);
    orders.put("eu-west/2", Document.EMPTY);
    assertThat(readInEurope(FeedOrder.REGION, paused)).containsExactly("eu-west/2");
    assertThat(readInEurope(FeedOrder.TRANSACTION, paused)).isEmpty();

    done(run("replication resume --from us-east --to eu-west"));
    assertThat(read(byRegion, 2)).containsExactlyInAnyOrder("us-east/2", "eu-west/2");
    assertThat(read(whole, 2)).containsExactlyInAnyOrder("us-east/2", "eu-west/2");
  }

  @Test
  void next_rowsOfTheGreatestSize_fitIntoPages() throws Exception {
    done(run("table create blobs --key id:int64 --pinned eu-west --copies none"));
    Table blobs = client.table("blobs");
    Feed feed = blobs.watch();
    for (int i = 0; i < 6; i++) {
      blobs.put(Integer.toString(i % 3), Document.of(Map.of("text", "x".repeat(1_040_000))));
    }

    assertThat(read(feed, 6)).containsExactly("0", "1", "2", "0", "1", "2");
  }

  @Test
  void commit_byMembersThatOverlapAndDie_hasEachEffectOnce() throws Exception {
    done(run("table create events --key id:int64 --pinned eu-west"));
    done(run("table create totals --key name --pinned eu-west --transactional"));
    done(run("feed create counter events --shards 2"));
    done(run("feed create counter events --shards 2"));
    assertRefused("feed create counter events --shards 3", "exists with another feed");
    assertRefused("feed create Bad! events", "name");
    for (int id = 0; id < 20; id++) {
      client.table("events").put(Integer.toString(id), Document.EMPTY);
    }

    IsochroneClient doomed = connect();
    GroupMember first = doomed.feedGroups().join("counter");
    Map<Integer, GroupMember.Batch> held = new HashMap<>();
    while (held.size() < 2) {
      GroupMember.Batch batch = poll(first);
      held.put(batch.shard(), batch);
    }
    try (GroupMember second = client.feedGroups().join("counter")) {
      GroupMember.Batch taken = poll(second);
      assertThat(count(taken)).isTrue();
      assertThat(count(Objects.requireNonNull(held.get(taken.shard())))).isFalse();
      assertThat(done(run("feed list")))
          .containsPattern("counter +default.events +- +region +2 +2 ");

      doomed.close();
      while (total() < 20) {
        count(poll(second));
      }
      assertThat(second.shards()).hasSize(2);
      assertThat(second.poll()).isEmpty();
    }
    first.close();

    assertThat(total()).isEqualTo(20);
    eventually(() ->
        assertThat(
                cluster
                    .node(EU)
                    .metrics()
                    .registry()
                    .find("isochrone_feed_group_lag_seconds")
                    .tag("group", "counter")
                    .gauge())
            .isNotNull());
    done(run("feed reset counter --from -1h"));
    assertThat(done(run("feed consume counter --limit 20"))).hasLineCount(20);
  }

  @Test
  void feedsAndGroups_tablesSwapTheirNames_followTheirTable() throws Exception {
    sql("CREATE TABLE blue (id int PRIMARY KEY)", "CREATE TABLE green (id int PRIMARY KEY)");
    Feed feed = client.table("blue").watch();
    done(run("feed create painter blue --shards 1"));
    done(run("feed create former blue --shards 1"));
    Table former = client.table("feed_groups.former"); // As 0.3.0 has written it.
    former.put(
        "definition/feed",
        Document.of(
            Map.of(
                "table",
                "default.blue",
                "prefix",
                new Value.Binary(Bytes.EMPTY),
                "domain",
                "",
                "shards",
                1L,
                "order",
                "REGION")));
    former.put("position/0", new GroupRows.Position(Bytes.EMPTY, feed.poll().upTo()).toDocument());
    sql("INSERT INTO blue VALUES (1)");
    assertThat(done(run("feed consume former --limit 1"))).contains("insert  1");

    sql(
        "ALTER TABLE blue RENAME TO teal",
        "ALTER TABLE green RENAME TO blue",
        "INSERT INTO blue VALUES (8), (9)",
        "INSERT INTO teal VALUES (2)");

    assertThat(done(run("feed consume painter --limit 2")))
        .hasLineCount(2)
        .contains("insert  1", "insert  2");
    assertThat(done(run("feed consume former --limit 1"))).contains("insert  2");
    assertThat(read(feed, 2)).containsExactly("1", "2");

    sql("ALTER TABLE teal ALTER id TYPE text");
    done(run("feed reset painter"));
    assertThat(done(run("feed list"))).containsPattern("painter +teal ");
  }

  @Test
  void group_itsTableIsDropped_ignoresANamesakeAndContinuesAfterTheUndrop() throws Exception {
    done(run("table create cups --key id:int64 --pinned eu-west"));
    done(run("feed create washer cups --shards 1"));
    done(run("put cups 1 {}"));
    done(run("table drop cups --yes"));
    done(run("table create cups --key id:int64 --pinned eu-west"));
    done(run("put cups 9 {}"));

    assertRefused("feed consume washer --limit 1", "HISTORY_GONE");

    done(run("table drop cups --purge --yes"));
    done(run("table undrop cups"));
    assertThat(done(run("feed consume washer --limit 1"))).contains("insert  1");
  }

  @Test
  void group_itsTableGetsAnotherKey_getsNoRowsOfTheSuccessor() throws Exception {
    sql("CREATE TABLE tags (id int PRIMARY KEY)");
    done(run("feed create tagger tags --shards 1"));

    sql("INSERT INTO tags VALUES (1)", "ALTER TABLE tags ALTER id TYPE text");

    assertRefused("feed consume tagger --limit 1", "HISTORY_GONE");
  }

  @Test
  void group_itsTableIsTruncated_getsTheDeletionsAndGoesOn() throws Exception {
    done(run("table create tasks --key id:int64 --pinned eu-west"));
    done(run("feed create doer tasks --shards 4"));
    done(run("put tasks 1 {}"));
    done(run("put tasks 2 {}"));
    done(run("table truncate tasks --yes"));
    done(run("put tasks 1 {}"));

    assertThat(done(run("feed consume doer --limit 5")))
        .hasLineCount(5)
        .containsSubsequence("insert  1", "delete  1", "insert  1")
        .containsSubsequence("insert  2", "delete  2");
  }

  @Test
  void group_itsTableLosesAMove_getsTheLastChangesOfAllShardsFirst() throws Exception {
    done(run("table create jobs --key id:int64 --pinned eu-west"));
    done(run("feed create worker jobs --shards 8"));
    Feed late = client.table("jobs").watch();
    for (int id = 0; id < 4; id++) {
      client.table("jobs").put(Integer.toString(id), Document.EMPTY);
    }
    done(run("home move jobs --key 9 --to us-east"));
    done(run("table truncate jobs --yes"));

    Command consumed = run("feed consume worker");

    assertThat(consumed.out()).hasLineCount(4);
    assertThat(consumed.err()).contains("HISTORY_GONE", "replaced by a load");
    assertThat(late.next(1).changes()).hasSize(1);
    done(run("history purge jobs --yes"));
    assertThatThrownBy(late::next).hasMessageContaining("replaced by a load");
  }

  @Test
  void next_afterARewrite_returnsNothingThatAnErasureMayHaveMissed() throws Exception {
    sql("CREATE TABLE people (id int PRIMARY KEY, age int)");
    Feed early = client.table("people").watch();
    Feed late = client.table("people").watch();
    sql("INSERT INTO people VALUES (1, 30), (2, 40)", "ALTER TABLE people ALTER age TYPE text");
    assertThat(read(early, 2)).containsExactlyInAnyOrder("1", "2");

    done(run("erase people 1 --yes"));

    assertThatThrownBy(late::next).hasMessageContaining("replaced by a load");
  }

  private void sql(String... statements) throws SQLException {
    try (Connection connection = cluster.connectSql(EU);
        Statement statement = connection.createStatement()) {
      for (String each : statements) {
        statement.execute(each);
      }
    }
  }

  /** Runs last, because the new node soon gets replicas. */
  @Test
  @Order(Integer.MAX_VALUE)
  void read_overGrpcAtANodeWithoutReplicas_getsThePartsFromTheOthers() throws Exception {
    done(run("table create lamps --key id:int64 --pinned eu-west"));
    done(run("put lamps 7 {\"watts\":40}"));
    long before = HlcTimestamp.endOf(PhysicalClock.system().millis() - 3_600_000).packed();
    var request =
        ReadFeedRequest.newBuilder()
            .setTable("lamps")
            .setAfterHlc(before)
            .setWaitMillis(500)
            .build();
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(cluster.startSecondNode(EU)).usePlaintext().build();
    try {
      ReadFeedAnswer answer =
          await()
              .ignoreExceptions()
              .until(
                  () -> FeedsGrpc.newBlockingStub(channel).read(request),
                  page -> page.getChangeCount() > 0);

      assertThat(answer.getNode()).isEqualTo("eu-west-b");
      assertThat(answer.getChange(0).getKey().getComponents().getComponent(0).getInt64())
          .isEqualTo(7);
      assertThat(answer.getChange(0).getAfter().getFields().getFieldOrThrow("watts").getInt64())
          .isEqualTo(40);
    } finally {
      channel.shutdownNow();
    }
  }

  private boolean count(GroupMember.Batch batch) throws RefusedException {
    Table totals = client.table("totals");
    KeyForm key = new KeyForm.Text("events");
    return batch.commit(transaction -> {
      long before = transaction.get(totals, key).map(row -> row.getLong("n")).orElse(0L);
      transaction.put(
          totals, key, Document.of(Map.of("n", before + batch.page().changes().size())));
    });
  }

  private long total() throws RefusedException {
    return client.table("totals").get("events").document().orElseThrow().getLong("n");
  }

  /** A slow node would send the client on to the other region, which has all changes. */
  private List<String> readInEurope(FeedOrder order, HlcTimestamp after) {
    FeedScope scope = FeedScope.ALL.with(order);
    return await()
        .until(
            () -> client.table("orders").watch(scope, FeedStart.after(after)).next(),
            page ->
                page.served().region().name().equals(EU)
                    && (order == FeedOrder.TRANSACTION || !page.changes().isEmpty()))
        .changes()
        .stream()
        .map(change -> KeyText.format(change.key()))
        .toList();
  }

  private static GroupMember.Batch poll(GroupMember member) {
    return await().until(member::poll, Optional::isPresent).orElseThrow();
  }

  private static FeedPage nextWithChanges(Feed feed) {
    return await().until(feed::next, page -> !page.changes().isEmpty());
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofMinutes(1));
  }

  private static List<String> read(Feed feed, int count) {
    List<String> keys = new ArrayList<>();
    while (keys.size() < count) {
      nextWithChanges(feed).changes().forEach(change -> keys.add(KeyText.format(change.key())));
    }
    return keys;
  }

  private IsochroneClient connect() throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(EU)).withTimeout(Duration.ofMinutes(1)));
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }

  private void assertRefused(String line, String... why) {
    Command command = run(line);
    assertThat(command.err()).as("%s", command).contains(why);
    assertThat(command.code()).as("%s", command).isEqualTo(ExitCode.INPUT.number());
  }
}
