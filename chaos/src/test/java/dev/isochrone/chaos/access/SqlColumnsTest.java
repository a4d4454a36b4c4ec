package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static dev.isochrone.chaos.access.SecuredCluster.refusalOf;
import static dev.isochrone.model.document.Value.Null.NULL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.DescribeRequest;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.PatchRequest;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.client.TypedTable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.wire.DocumentWire;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.backup.Catalog;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.grpc.RowDemands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The other interfaces see the row that SQL sees. Each test has tables of its own. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SqlColumnsTest {
  private static final KeyForm ONE = KeyForm.of(1);
  private static final Document STORED =
      Document.of(Map.of("note", "old", "price", 3, "name", "tea"));
  private static final Document SHOWN =
      Document.of(Map.of("was", 3, "title", "tea", "role", NULL, "stock", 7));

  private SecuredCluster cluster;
  private IsochroneClient client;
  private Channels channels;
  private Sql sql;

  record Former(long id, String name) {}

  record Present(long nr, String title) {}

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SecuredCluster(dir, security -> security);
    Path password = Files.writeString(dir.resolve("password"), "battery-staple");
    cluster.administer(
        "user create root --password-file " + password,
        "grant admin to root",
        "grant admin to cert:local",
        "grant admin to cert:operator",
        "auth enable");
    client = cluster.connect(LOCAL);
    channels = cluster.channels(Optional.of(cluster.issue("operator", Optional.empty())), "");
    sql = cluster.connectSql(EU, "root", "battery-staple");
  }

  @AfterAll
  void stop() throws SQLException {
    sql.close();
    channels.close();
    client.close();
    cluster.close();
  }

  /** A table with row 1 as {@link #STORED}. */
  private Table create(String name, String options) throws Exception {
    sql.run(
        "CREATE TABLE "
            + name
            + " (id int PRIMARY KEY, note text, price int, name text UNIQUE, role text DEFAULT 'editor') "
            + options,
        "INSERT INTO " + name + " VALUES (1, 'old', 3, 'tea', NULL)");
    return client.table(name);
  }

  /** Afterwards row 1 is {@link #SHOWN}. The client's directory is not refreshed. */
  private Table migrate(Table table) {
    String statements =
        "ALTER TABLE @ RENAME price TO was; ALTER TABLE @ RENAME name TO title; ALTER TABLE @ RENAME id TO nr;"
            + "ALTER TABLE @ DROP note, ADD note text, ADD price int, ADD stock int DEFAULT 7";
    assertThat(sql.state(statements.replace("@", table.name().table()))).isEqualTo("00000");
    return table;
  }

  @Test
  void reads_showColumns_butBackupsGetStoredFields() throws Exception {
    Table table = migrate(create("reads", ""));
    HlcTimestamp written = table.history("1").versions().get(0).time();
    ScanOptions then = ScanOptions.DEFAULT.withLevel(ReadLevel.asOf(written));

    assertThat(table.get(ONE).document()).contains(SHOWN);
    assertThat(table.get(ONE, ReadLevel.asOf(written)).document()).contains(SHOWN);
    assertThat(table.history("1").versions().get(0).document()).contains(SHOWN);
    assertThat(first(table.scan(ScanRange.ALL, then))).isEqualTo(SHOWN);
    Catalog catalog = client.backups().catalog();
    TableSpec stored = catalog.directory().table(table.name()).orElseThrow();
    assertThat(first(client.backups().scan(catalog, stored, then))).isEqualTo(STORED);
    assertThat(table.lookUp("reads_name_key", Key.of("tea"), 0).get(0).document()).contains(SHOWN);
    client.transact(tx -> {
      assertThat(tx.get(table, ONE)).contains(SHOWN);
      assertThat(first(tx.scan(table, ScanRange.ALL))).isEqualTo(SHOWN);
    });
    var failed =
        catchThrowableOfType(
            RefusedException.class, () -> table.put(ONE, SHOWN, Condition.Absent.ABSENT));
    assertThat(failed.refusal().current().orElseThrow().document()).contains(SHOWN);

    sql.run("UPDATE reads SET price = 5");
    RowChange change = first(table.watch(FeedScope.ALL, FeedStart.after(written)));
    assertThat(change.before()).contains(SHOWN);
    assertThat(change.after()).contains(SHOWN.with(Document.of(Map.of("price", 5))));
    assertThat(
            first(client.backups().feed(table.name(), FeedScope.ALL, FeedStart.after(written)))
                .before())
        .contains(STORED);
  }

  @Test
  void feed_behindARewrite_showsTheColumnsOfItsOwnTable() throws Exception {
    Table table = migrate(create("rewritten", ""));
    Feed feed = table.watch();

    sql.run("DELETE FROM rewritten", "ALTER TABLE rewritten ALTER was TYPE text");

    assertThat(first(feed).before()).contains(SHOWN);
  }

  @Test
  void writes_reachTheColumnsThatTheyName() throws Exception {
    Table table = migrate(create("writes", ""));
    Document row = Document.of(Map.of("note", "new", "price", 5));

    table.merge(ONE, row.with(Document.of(Map.of("name", "alias"))));
    table.put("2", row);
    client.transact(tx -> tx.put(table, KeyForm.of(3), row));

    assertThat(sql.rows("SELECT writes::text FROM writes ORDER BY nr"))
        .containsExactly("(1,3,alias,,new,5,7)", "(2,,,editor,new,5,7)", "(3,,,editor,new,5,7)");
  }

  @Test
  void update_migrationBetweenReadAndWrite_movesNoValue() throws Exception {
    Table table = create("raced", "");

    table.update(
        ONE,
        read -> {
          migrate(table);
          return read.get(0).with(Document.of(Map.of("name", "mate")));
        });

    assertThat(sql.rows("SELECT raced::text FROM raced")).containsExactly("(1,3,mate,,,,7)");
  }

  @Test
  void typedTable_formerAndPresentNames_bothWork() throws Exception {
    Table table = create("typed", "");
    TypedTable<Former> former = client.table("typed", Former.class);
    migrate(table);

    former.update(Key.of(1), read -> new Former(1, read.get(0).name() + "s"));
    client.table("typed", Present.class).put(new Present(2, "mate"));
    client.jsonTable("typed").put("{\"nr\": 3, \"price\": \"5\"}");

    assertThat(former.get(Key.of(2))).contains(new Former(2, "mate"));
    assertThat(sql.rows("SELECT typed::text FROM typed ORDER BY nr"))
        .containsExactly("(1,3,teas,,,,7)", "(2,,mate,editor,,,7)", "(3,,,editor,,5,7)");
  }

  @Test
  void grpc_atAnotherRegion_hasColumnsInTypedFields_andStoredFieldsIfPacked() throws Exception {
    Table table = migrate(create("far", "WITH (copies = 'none')"));
    var channel = channels.to(cluster.node(US).client());
    var data = DataGrpc.newBlockingStub(channel);
    var get = GetRequest.newBuilder().setTable("far").setKey(KeyWire.toComponents(Key.of(1)));
    var scan = ScanRequest.newBuilder().setTable("far");
    var put = PutRequest.newBuilder().setTable("far").setKey(get.getKey());

    assertThat(data.get(get.build()).getDocument()).isEqualTo(DocumentWire.toFields(SHOWN));
    assertThat(ImmutableList.copyOf(data.scan(scan.build())))
        .flatMap(page -> page.getRowList())
        .map(row -> row.getDocument())
        .containsExactly(DocumentWire.toFields(SHOWN));
    assertThat(
            ClusterGrpc.newBlockingStub(channel)
                .describe(DescribeRequest.getDefaultInstance())
                .getDirectory()
                .getTableList())
        .filteredOn(each -> each.getName().equals("default.far"))
        .map(each -> each.getColumnNameMap())
        .containsExactly(
            Map.of(
                "id", "nr", "note", "", "price", "was", "name", "title", "note_2", "note",
                "price_2", "price"));

    GetAnswer packed = data.get(get.setPacked(true).build());
    assertThat(packed.getDocument()).isEqualTo(DocumentWire.packStored(STORED));
    put.setDocument(packed.getDocument())
        .getConditionBuilder()
        .setVersion(packed.getHeader().getVersion());
    assertThat(refusalOf(() -> data.put(put.build()))).isEmpty();
    assertThat(table.get(ONE).document()).contains(SHOWN);

    Document note = Document.of(Map.of("note", "new"));
    put.clearCondition().setDocument(DocumentWire.packStored(note));
    assertThat(refusalOf(() -> data.merge(put.build()))).contains(RefusalCode.INVALID_DOCUMENT);
    assertThat(refusalOf(() -> data.merge(put.setDocument(DocumentWire.toFields(note)).build())))
        .isEmpty();
    assertThat(table.get(ONE).document()).contains(SHOWN.with(note));
  }

  @Test
  void import_ofAnExport_keepsNullsInEveryFormat(@TempDir Path dir) throws Exception {
    migrate(create("source", ""));
    sql.run(
        "CREATE TABLE target (nr int PRIMARY KEY, was int, title text, role text DEFAULT 'x', note text DEFAULT 'x', price int, stock int)");

    for (String format : List.of("jsonl", "csv", "tsv")) {
      Path file = dir.resolve("rows." + format);
      cluster.administer(
          "export source " + file + " --consistency strong", "import target " + file);
      assertThat(
              sql.rows(
                  "DELETE FROM target RETURNING concat_ws(' ', nr, was, title, role, note, price, stock)"))
          .as(format)
          .containsExactly("1 3 tea 7");
    }
    cluster.administer(
        "import source "
            + Files.writeString(dir.resolve("former.csv"), "id,name,price\n2,mate,5\n"));
    assertThat(sql.rows("SELECT title, price FROM source WHERE nr = 2")).containsExactly("mate 5");
  }

  @Test
  void ttlAndHome_nameColumns_andRowsExpireByWhatSqlSees() throws Exception {
    sql.run(
        "CREATE TABLE offers (region text, id int, ends timestamptz, gone timestamptz, PRIMARY KEY (region, id)) WITH (home_column = 'region')",
        "INSERT INTO offers VALUES ('eu-west', 1, '2999-01-01'), ('eu-west', 2, '2000-01-01')",
        "ALTER TABLE offers DROP gone, DROP ends, ADD ends timestamptz DEFAULT '2000-01-01'",
        "ALTER TABLE offers RENAME region TO place",
        "UPDATE offers SET ends = NULL WHERE id = 2");

    assertThat(cluster.runAs(LOCAL, "table alter offers --ttl gone").output())
        .contains("was dropped");
    cluster.administer("table alter offers --ttl ends");

    await().atMost(DEADLINE).until(() -> sql.rows("SELECT id FROM offers"), List.of("2")::equals);
    assertThat(cluster.administer("table describe offers"))
        .containsPattern("home.*place")
        .containsPattern("ttl.*ends")
        .doesNotContain("ends_2", "gone");
  }

  @Test
  void restoreTtl_fieldWithTheNameOfAnotherColumn_keepsItsColumn() throws Exception {
    sql.run(
        "CREATE TABLE leases (id int PRIMARY KEY, ends timestamptz)",
        "ALTER TABLE leases RENAME ends TO due",
        "ALTER TABLE leases ADD ends timestamptz");
    TableName name = client.table("leases").name();

    client.backups().restoreTtl(name, Ttl.at("ends"));

    await()
        .atMost(DEADLINE)
        .until(
            () ->
                ColumnView.describe(client.refreshDirectory().table(name).orElseThrow())
                    .attributes()
                    .ttl(),
            Ttl.at("due")::equals);
  }

  @Test
  void patch_tableOfSql_needsTheRightsOfAMerge() throws Exception {
    var patch = PatchRequest.newBuilder().setTable(create("patched", "").name().toString());

    assertThat(
            new RowDemands(client.directory(), PhysicalClock.system())
                .patch(patch.build())
                .actions())
        .containsExactlyInAnyOrder(Action.READ, Action.WRITE);
  }

  @Test
  void reads_rowsThatGrowBeyondTheLimits_areServed() throws Exception {
    sql.run("CREATE TABLE large (id int PRIMARY KEY, body text)");
    Table table = client.table("large");
    Feed feed = table.watch();
    sql.run(
        "INSERT INTO large SELECT i, '' FROM generate_series(2, 100) i",
        "INSERT INTO large VALUES (1, repeat('x', 1040000))",
        "ALTER TABLE large ADD more text DEFAULT repeat('y', 100000)");

    assertThat(table.get(ONE).document().orElseThrow().fields()).containsOnlyKeys("body", "more");
    assertThat(
            client
                .jsonTable("large")
                .list(ScanRange.ALL, ScanOptions.DEFAULT.withConsistency(Consistency.STRONG)))
        .hasSize(100);
    assertThat(changes(feed)).hasSizeLessThanOrEqualTo(10);
  }

  @Test
  @Tag("full")
  @Order(Integer.MAX_VALUE) // It leaves a region failed over.
  void conflicts_ofAFailover_showColumns() throws Exception {
    Table table = migrate(create("lost", "WITH (home = 'us-east')"));

    await()
        .atMost(DEADLINE)
        .until(() -> table.get(ONE, ReadLevel.SNAPSHOT).document(), Optional::isPresent);
    cluster.administer("replication pause --from us-east --to eu-west");
    try (Sql us = cluster.connectSql(US, "root", "battery-staple")) {
      us.run("UPDATE lost SET price = 5");
    }
    cluster.administer(
        "region failover us-east --isolated", "replication resume --from us-east --to eu-west");

    Conflict conflict =
        await()
            .atMost(DEADLINE)
            .until(() -> table.conflicts(Bytes.EMPTY, 0).conflicts(), found -> !found.isEmpty())
            .get(0);

    assertThat(conflict.document()).contains(SHOWN.with(Document.of(Map.of("price", 5))));
    assertThat(table.conflict(conflict.id())).contains(conflict);
    assertThat(table.settle(conflict, Settlement.DROP).orElseThrow().document())
        .isEqualTo(conflict.document());
  }

  private static Document first(RowScan scan) throws RefusedException {
    try (scan) {
      return scan.next().orElseThrow().document().orElseThrow();
    }
  }

  private static RowChange first(Feed feed) {
    return changes(feed).get(0);
  }

  private static List<RowChange> changes(Feed feed) {
    return await()
        .atMost(DEADLINE)
        .until(() -> feed.next().changes(), changes -> !changes.isEmpty());
  }
}
