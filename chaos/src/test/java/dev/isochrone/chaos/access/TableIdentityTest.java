package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.ErasureRecord;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.grpc.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Erasures and clients tell tables apart, whatever their names. All tests share one backup. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class TableIdentityTest {
  private SecuredCluster cluster;
  private IsochroneClient client;
  private Sql sql;
  private String place;
  private HlcTimestamp moment;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("backup.key"));
    place = dir.resolve("backup") + " --key file:" + dir.resolve("backup.key");
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    cluster.administer(
        "user create root --password-file "
            + Files.writeString(dir.resolve("password"), "battery-staple"),
        "grant admin to root",
        "grant admin to cert:local",
        "grant reader to cert:analyst",
        "auth enable");
    client = cluster.connect(LOCAL);
    sql = cluster.connectSql(EU, "root", "battery-staple");
    for (String table :
        List.of(
            "blue", "green", "again", "copied", "retyped", "shifted", "old", "other", "resumed")) {
      createWithRows(table);
    }
    sql.run(
        "CREATE TABLE leads (id int, name text)",
        "INSERT INTO leads VALUES (7, 'erased'), (NULL, 'erased too'), (9, 'kept')",
        "CREATE TABLE users (id int PRIMARY KEY, email text CONSTRAINT mail UNIQUE)",
        "INSERT INTO users VALUES (7, 'former'), (8, 'taken')",
        "CREATE TABLE orders (id int PRIMARY KEY, buyer int REFERENCES users)",
        "INSERT INTO orders VALUES (1, 7), (2, 8), (3, NULL)",
        "CREATE MATERIALIZED VIEW mails AS SELECT email FROM users",
        "CREATE MATERIALIZED VIEW heads WITH (refresh = 'continuous') AS SELECT count(*) FROM users");
    backUp();
    sql.run(
        "BEGIN",
        "UPDATE users SET email = 'kept' WHERE id = 8",
        "UPDATE users SET email = 'taken' WHERE id = 7",
        "COMMIT");
    moment = client.backups().catalog().at();
    sql.run("UPDATE leads SET id = 8 WHERE id = 9", "UPDATE leads SET id = 9 WHERE id IS NULL");
    backUp();
  }

  @AfterAll
  void stop() throws SQLException {
    sql.close();
    client.close();
    cluster.close();
  }

  @Test
  void restore_afterTablesSwappedNames_lacksOnlyTheErasedRow() throws Exception {
    swap("blue", "green");
    erase("green 7");
    swap("blue", "green");

    assertThat(restoreCopy("blue")).containsExactly("8");
    assertThat(restoreCopy("green")).containsExactlyInAnyOrder("7", "8");
  }

  @Test
  @Tag("full")
  void restore_afterErasuresInRestoredTableAndNamesake_obeysOnlyTheFirst() throws Exception {
    sql.run("DROP TABLE again");
    cluster.administer(restore("again --as replacement"));
    erase("replacement 7");
    createWithRows("again");
    erase("again 8");
    sql.run("DROP TABLE again");

    assertThat(restoreCopy("again")).containsExactly("8");
  }

  @Test
  @Tag("full")
  void erase_inCopyBesideItsOriginal_namesAndSparesTheOriginal() throws Exception {
    cluster.administer(restore("copied --as scratch"));
    int predecessor = idOf("copied");
    sql.run("ALTER TABLE copied ALTER id TYPE text");

    assertThat(cluster.administer("erase scratch 7 --yes")).contains("table copied");
    assertThat(restoreCopy("copied")).containsExactlyInAnyOrder("7", "8");
    sql.run("DROP TABLE copied");
    cluster.administer("table undrop copied --id " + predecessor);
    assertThat(sql.rows("TABLE copied")).containsExactlyInAnyOrder("7", "8");
  }

  @Test
  @Tag("full")
  void restore_continuedAfterErasureInTheOriginal_isRefused() throws Exception {
    sql.run("ALTER TABLE resumed RENAME TO original");
    cluster.administer(restore("resumed"));
    int id = idOf("resumed");
    RestoreMark unfinished =
        client.backups().readState(RestoreMark.ALL, row -> row.as(RestoreMark.class)).stream()
            .filter(mark -> mark.tableId() == id)
            .findAny()
            .orElseThrow()
            .afterFile();
    var _ =
        client
            .table("backups.state")
            .put(new KeyForm.Typed(unfinished.key()), Document.from(unfinished));
    erase("original 7");

    assertRefused(restore("resumed"), "after this restore began");
  }

  @Test
  @Tag("full")
  void restore_toBeforeThePrimaryKey_followsEachRowToItsLaterKey() throws Exception {
    sql.run("ALTER TABLE leads ADD PRIMARY KEY (id)");
    erase("leads 7");
    erase("leads 9");

    assertThat(restoreCopy("leads")).containsExactly("9 kept");
  }

  @Test
  @Tag("full")
  void restore_toBeforeCastOfTheKey_lacksTheErasedRow() throws Exception {
    sql.run("ALTER TABLE retyped ALTER id TYPE text");
    erase("retyped 7");

    assertThat(restoreCopy("retyped")).containsExactly("8");
  }

  @Test
  @Tag("full")
  void restore_toBeforeComputedKey_needsWaiver_andTakesNoOtherRow() throws Exception {
    sql.run("ALTER TABLE shifted ALTER id TYPE int USING id + 1");
    erase("shifted 8");

    assertRefused(restore("shifted --as unshifted"), "--waive changed-keys");
    assertThat(cluster.administer(restore("shifted --as unshifted --waive changed-keys")))
        .contains("erase them again");
    assertThat(sql.rows("TABLE unshifted")).containsExactlyInAnyOrder("7", "8");
  }

  @Test
  @Tag("full")
  void restore_withRecordsOfRelease030_appliesEachToTheTableThatHadTheName() throws Exception {
    recordByName("old", 7);
    backUp();
    swap("old", "other");
    backUp();
    recordByName("old", 8);
    backUp();
    swap("old", "other");
    backUp();

    assertThat(restoreCopy("old")).containsExactly("8");
    assertThat(restoreCopy("other")).containsExactly("7");
  }

  @Test
  @Tag("full")
  void restore_toMomentWithIndexViewAndChildren_hasErasedValuesInNone() throws Exception {
    sql.run(
        "DROP MATERIALIZED VIEW mails, heads",
        "DROP TABLE orders",
        "ALTER TABLE users DROP CONSTRAINT mail");
    erase("users 7");
    sql.run("DROP TABLE users");
    String restore = restore("users --table orders --table mails --table heads");

    assertRefused(restore, "in 1 of its rows; add --waive foreign-keys");
    assertThat(cluster.administer(restore + " --waive foreign-keys"))
        .contains("is not valid", "REFRESH MATERIALIZED VIEW");

    assertThat(sql.rows("SELECT id FROM users WHERE email = 'kept'")).containsExactly("8");
    assertThat(cluster.administer("watch sql_index_users --from -1h --until now"))
        .contains(hex("kept"))
        .doesNotContain(hex("taken"), hex("former"));
    assertThat(cluster.administer("scan mails")).doesNotContain("former");
    assertThat(sql.state("TABLE mails")).isEqualTo("55000");
    sql.run("REFRESH MATERIALIZED VIEW mails", "INSERT INTO users VALUES (9, 'taken')");
    assertThat(sql.rows("TABLE mails")).containsExactly("kept");
    assertThat(sql.rows("SELECT id FROM orders")).hasSize(3);
    assertThat(sql.rows("SELECT conname FROM pg_constraint WHERE NOT convalidated"))
        .containsExactly("orders_buyer_fkey");
    assertThat(sql.state("INSERT INTO orders VALUES (4, 7)")).isEqualTo("23503");
    await()
        .atMost(SecuredCluster.DEADLINE)
        .until(() -> sql.rows("TABLE heads"), List.of("2")::equals);
  }

  @Test
  @Tag("full")
  void erase_withoutGrantOnAChild_isRefused() throws Exception {
    sql.run(
        "CREATE TABLE patrons (id int PRIMARY KEY, name text UNIQUE)",
        "CREATE TABLE loans (patron int NOT NULL REFERENCES patrons)",
        "INSERT INTO patrons VALUES (7)",
        "INSERT INTO loans VALUES (7)");
    var _ = cluster.issue("eraser", Optional.empty());
    String grant = "grant admin on %s where action in schema,delete to cert:eraser";
    cluster.administer(grant.replace("%s", "patrons"));

    assertThat(cluster.runAs("eraser", "erase patrons 7 --yes").output())
        .contains("NOT_PERMITTED", "loans");
    assertThat(sql.rows("TABLE loans")).hasSize(1);
    cluster.administer(grant.replace("%s", "loans"));
    assertThat(cluster.runAs("eraser", "erase patrons 7 --yes").output()).contains("erased rows");
    assertThat(sql.rows("TABLE loans")).isEmpty();
  }

  @Test
  @Tag("full")
  void erase_viewWhoseFunctionTheCallerMayNotCall_isEmptied() throws Exception {
    sql.run(
        "CREATE TABLE guests (id int PRIMARY KEY)",
        "INSERT INTO guests VALUES (7), (8)",
        "CREATE SEQUENCE tickets",
        "CREATE MATERIALIZED VIEW seats AS SELECT id, setval('tickets', id) FROM guests",
        "SELECT setval('tickets', 1)");
    var _ = cluster.issue("host", Optional.empty());
    cluster.administer("grant admin on guests to cert:host");
    cluster.administer("grant admin on seats to cert:host");

    assertThat(cluster.runAs("host", "erase guests 7 --yes").output())
        .contains("erased rows", "empty");
    assertThat(sql.rows("SELECT last_value FROM tickets")).containsExactly("1");
    assertThat(sql.rows("SELECT ispopulated FROM pg_matviews WHERE matviewname = 'seats'"))
        .containsExactly("f");
  }

  @Test
  void undrop_afterErasureInSuccessor_needsWaiverOfAdministrator() throws Exception {
    createWithRows("migrated");
    int id = idOf("migrated");
    sql.run("ALTER TABLE migrated ALTER id TYPE text");
    erase("migrated 7");
    sql.run("DROP TABLE migrated");
    String undrop = "table undrop migrated --id " + id;
    var _ = cluster.issue("migrator", Optional.empty());
    cluster.administer("grant schema on migrated to cert:migrator");

    assertRefused(undrop, "--waive-erasures");
    assertThat(cluster.runAs("migrator", undrop + " --waive-erasures").output())
        .contains("action admin");
    cluster.administer(undrop + " --waive-erasures");
    assertThat(sql.rows("TABLE migrated")).containsExactlyInAnyOrder("7", "8");
  }

  @Test
  @Tag("full")
  void undropOfRowsAndColumn_afterErasures_bringsNothingErased() throws Exception {
    sql.run(
        "CREATE TABLE notes (id int PRIMARY KEY, body text)",
        "INSERT INTO notes VALUES (6, 'erased'), (7, 'erased'), (8, 'kept')",
        "ALTER TABLE notes DROP body");
    String rows = "table undrop notes --as-of " + client.backups().catalog().at();
    sql.run("TRUNCATE notes");
    erase("notes 6");
    erase("notes 7");
    sql.run("INSERT INTO notes VALUES (6)");
    var _ = cluster.issue("designer", Optional.empty());
    cluster.administer("grant schema on notes to cert:designer");
    assertThat(cluster.runAs("designer", "table undrop notes --column body").output())
        .contains("action read");

    cluster.administer(rows, "table undrop notes --column body");
    assertThat(sql.rows("SELECT concat(id, body) FROM notes"))
        .containsExactlyInAnyOrder("6", "8kept");

    sql.run(
        "TRUNCATE notes",
        "ALTER TABLE notes ADD n float DEFAULT random()",
        "ALTER TABLE notes DROP n");
    assertThat(cluster.administer(rows)).contains("inserted 1 of the 1 rows");
    erase("notes 8");
    assertRefused(rows, "rows that were erased");
  }

  @Test
  @Tag("full")
  void listDropped_sequenceOfATableWithALongWindow_showsTheEndOfThatWindow() throws Exception {
    sql.run(
        "CREATE TABLE lasting (id serial)",
        "ALTER TABLE lasting SET (history = '3d')",
        "DROP TABLE lasting");
    Instant end =
        client
            .schema()
            .droppedTables()
            .get(0)
            .dropped()
            .orElseThrow()
            .keptUntil(Duration.ofDays(3));

    assertThat(cluster.administer("table list --dropped --all"))
        .containsPattern("lasting_id_seq .*" + end.truncatedTo(ChronoUnit.SECONDS));
    assertThat(cluster.administer("table list --dropped -o json")).contains(end.toString());
  }

  @Test
  @Tag("full")
  void get_fromDroppedTable_isRefusedToReaderOfAllTables() throws Exception {
    createWithRows("gone");
    var get =
        GetRequest.newBuilder()
            .setTable("gone")
            .setKey(KeyWire.toProto(new KeyForm.Typed(Key.of(7))));
    String kept = Dropped.keptName(idOf("gone")).toString();
    try (Channels channels =
        cluster.channels(Optional.of(cluster.issue("analyst", Optional.empty())), "")) {
      var data = DataGrpc.newBlockingStub(channels.to(cluster.node(EU).client()));
      assertThat(SecuredCluster.refusalOf(() -> data.get(get.build()))).isEmpty();
      sql.run("DROP TABLE gone");

      assertThat(SecuredCluster.refusalOf(() -> data.get(get.setTable(kept).build())))
          .contains(RefusalCode.NOT_PERMITTED);
    }
  }

  @Test
  @Tag("full")
  void undrop_ofPlainTableWhoseSuccessorErasedRows_isRefused() throws Exception {
    cluster.administer("table create plain --key id:int64 --pinned eu-west", "put plain 7 {}");
    int id = idOf("plain");
    cluster.administer(
        "table truncate plain --yes", "erase plain 7 --yes", "table drop plain --yes");

    assertRefused("table undrop plain --id " + id, "--waive-erasures");
  }

  @Test
  @Tag("full")
  void setFollowUsers_afterTablesSwappedNames_changesTheNamedTable() throws Exception {
    createWithRows("east");
    createWithRows("west");
    int id = idOf("west");
    swap("east", "west");

    FollowUsers settings = FollowUsers.OFF.with(FollowUsers.Mode.DRY_RUN);
    assertThat(client.schema().setFollowUsers(TableName.parse("east"), settings).id())
        .isEqualTo(id);
  }

  @Test
  @Tag("full")
  void scan_tableIsReplacedBetweenTwoDomains_doesNotContinueInTheNewOne() throws Exception {
    String create = "table create split --key region,id --residency by-home";
    cluster.administer(
        "residency create eu --regions eu-west",
        "residency create us --regions us-east",
        create,
        "put split eu-west/old {}");
    try (RowScan scan = client.table("split").scan(ScanRange.ALL)) {
      assertThat(scan.next()).isPresent();
      cluster.administer("table drop split --yes", create, "put split us-east/new {}");

      assertThat(SecuredCluster.refusalOf(scan::next)).contains(RefusalCode.INVALID_REQUEST);
    }
  }

  private void createWithRows(String table) throws SQLException {
    sql.run(
        "CREATE TABLE " + table + " (id int PRIMARY KEY)",
        "INSERT INTO " + table + " VALUES (7), (8)");
  }

  private int idOf(String table) throws RefusedException {
    return client.backups().catalog().directory().table(TableName.parse(table)).orElseThrow().id();
  }

  private void swap(String one, String other) throws SQLException {
    sql.run(
        "ALTER TABLE " + one + " RENAME TO swapped",
        "ALTER TABLE " + other + " RENAME TO " + one,
        "ALTER TABLE swapped RENAME TO " + other);
  }

  private void erase(String tableAndPrefix) {
    cluster.administer("erase " + tableAndPrefix + " --yes");
  }

  private void recordByName(String table, int id) throws Exception {
    TableName name = TableName.parse(table);
    var record = new ErasureRecord(name.toString(), 1, client.backups().catalog().at().packed());
    var _ =
        client
            .backups()
            .open(BackupTables.defineErasures(EU))
            .put(new KeyForm.Typed(ErasureRecord.keyOf(name, Key.of(id))), Document.from(record));
  }

  private void backUp() {
    cluster.administer("backup run --once --to " + place);
  }

  private String restore(String tables) {
    return "restore --from " + place + " --at " + moment + " --table " + tables;
  }

  private List<String> restoreCopy(String table) throws SQLException {
    cluster.administer(restore(table + " --as " + table + "_then"));
    return sql.rows("TABLE " + table + "_then");
  }

  private void assertRefused(String command, String why) {
    SecuredCluster.Result result = cluster.runAs(LOCAL, command);
    assertThat(result.output()).contains(why);
    assertThat(result.exit()).isNotZero();
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
  }
}
