package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static dev.isochrone.chaos.access.SecuredCluster.refusalOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SQL over pgJDBC in two regions, under access control. Each test has tables of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class SqlClusterTest {
  private static final String DONE = "00000";
  private static final String PASSWORD = "battery-staple";

  private Path passwordFile;
  private SecuredCluster cluster;
  private IsochroneClient client;
  private Sql eu;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    passwordFile = Files.writeString(dir.resolve("password"), PASSWORD);
    cluster.administer(
        "residency create us --regions us-east",
        "user create root --password-file " + passwordFile,
        "grant admin to root",
        "grant admin to cert:local",
        "grant admin to cert:operator",
        "auth enable");
    client = cluster.connect(LOCAL);
    eu = connect(EU, "root");
    us = connect(US, "root");
  }

  @AfterAll
  void stop() throws SQLException {
    eu.close();
    us.close();
    client.close();
    cluster.close();
  }

  private Sql connect(Region region, String user) {
    return cluster.connectSql(region, user, PASSWORD);
  }

  @Test
  void insert_twoRegionsRaceForAUniqueValue_oneWins() throws Exception {
    eu.run(
        "CREATE TABLE users (region text, id int, email text UNIQUE, PRIMARY KEY (region, id)) WITH (home_column = 'region')");

    for (int i = 0; i < 3; i++) {
      String insert = "INSERT INTO users VALUES ('%s', " + i + ", 'user" + i + "')";
      CompletableFuture<String> other = us.start(insert.formatted("us-east"));
      assertThat(List.of(eu.state(insert.formatted("eu-west")), other.get()))
          .containsExactlyInAnyOrder(DONE, "23505");
    }

    assertThat(us.rows("SELECT email FROM users ORDER BY 1"))
        .containsExactly("user0", "user1", "user2");
    assertThat(us.rows("SELECT id FROM users WHERE region = 'mars' AND id = 1")).isEmpty();
    assertThat(us.state("INSERT INTO users VALUES ('mars', 1, 'x')")).isEqualTo("23514");
  }

  @Test
  void commit_hasCopiedARowThatNoStandbyHas_waitsForItUntilItsTimeout() throws Exception {
    us.run("CREATE TABLE payments (id int PRIMARY KEY)");
    eu.run("CREATE TABLE shipments (payment int PRIMARY KEY)");
    String ship = "INSERT INTO shipments TABLE payments";
    cluster.administer("replication pause --from us-east --to eu-west");
    try (Sql impatient = connect(EU, "root")) {
      us.run("INSERT INTO payments VALUES (1)");
      impatient.run("SET statement_timeout = '1s'");

      assertThat(impatient.state(ship)).isEqualTo("57014");
    } finally {
      cluster.administer("replication resume --from us-east --to eu-west");
    }
    assertThat(eu.rows(ship + " RETURNING payment")).containsExactly("1");
  }

  @Test
  @Tag("full")
  void plainWrite_hasCopiedLocalRowsThatNoStandbyHas_waitsForThem() throws Exception {
    eu.run("CREATE TABLE bills (id int PRIMARY KEY)");
    cluster.administer("table create totals --key n:int64 --pinned us-east");
    await().atMost(DEADLINE).until(() -> eu.state("TABLE totals"), DONE::equals);
    String copy = "INSERT INTO totals SELECT count(*) FROM bills WHERE id IN (1, 2)";
    cluster.administer("replication pause --from eu-west --to us-east");
    try (Sql impatient = connect(EU, "root")) {
      eu.run("INSERT INTO bills VALUES (1)");
      impatient.run("SET statement_timeout = '1s'");

      assertThat(impatient.state(copy)).isEqualTo("57014");
    } finally {
      cluster.administer("replication resume --from eu-west --to us-east");
    }
    assertThat(eu.rows(copy + " RETURNING n")).containsExactly("1");
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(
      strings = {
        "INSERT INTO copies TABLE originals",
        "INSERT INTO plain_copies SELECT count(*) FROM originals",
        "BEGIN; TABLE originals; CREATE TABLE conclusions (); COMMIT",
        "SET default_transaction_isolation = serializable; COMMIT; INSERT INTO copies TABLE originals"
      })
  void commit_hasCopiedARowThatNoStandbyGets_failsWithoutATimeout(String copy) throws Exception {
    us.run("CREATE TABLE IF NOT EXISTS originals (id uuid PRIMARY KEY)");
    eu.run("CREATE TABLE IF NOT EXISTS copies (id uuid PRIMARY KEY)");
    if (copy.contains("plain_copies")) {
      cluster.administer("table create plain_copies --key n:int64 --pinned eu-west");
      await().atMost(DEADLINE).until(() -> eu.state("TABLE plain_copies"), DONE::equals);
    }
    cluster.administer("replication pause --from us-east --to eu-west");
    try (Sql copier = connect(EU, "root")) {
      us.run("INSERT INTO originals VALUES (gen_random_uuid())");

      assertThat(copier.start(copy).get(1, TimeUnit.MINUTES)).isEqualTo("40001");
    } finally {
      cluster.administer("replication resume --from us-east --to eu-west");
    }
  }

  @Test
  void insert_racesTheDeletionOfItsParent_oneWins() throws Exception {
    eu.run(
        "CREATE TABLE parents (id int PRIMARY KEY)",
        "INSERT INTO parents SELECT generate_series(0, 4)");
    us.run("CREATE TABLE children (id int PRIMARY KEY, parent int REFERENCES parents)");

    eu.run("BEGIN", "DELETE FROM parents WHERE id = 0");
    assertWaits(us, "INSERT INTO children VALUES (0, 0)");
    eu.run("COMMIT");

    us.run("BEGIN", "INSERT INTO children VALUES (4, 4)");
    assertWaits(eu, "DELETE FROM parents WHERE id = 4");
    eu.run("UPDATE parents SET id = id WHERE id = 4");
    us.run("COMMIT");

    for (int i = 1; i <= 3; i++) {
      CompletableFuture<String> insert =
          us.start("INSERT INTO children VALUES (%s, %1$s)".formatted(i));
      assertThat(List.of(eu.state("DELETE FROM parents WHERE id = " + i), insert.get()))
          .containsExactlyInAnyOrder(DONE, "23503");
    }

    assertThat(eu.rows("SELECT parent FROM children ORDER BY 1"))
        .isEqualTo(eu.rows("SELECT id FROM parents ORDER BY 1"));
  }

  @Test
  void child_keepsTheKeysOfItsParent_butNotItsOtherColumns() throws Exception {
    eu.run(
        "CREATE TABLE shops (id int PRIMARY KEY, name text UNIQUE, visits int)",
        "CREATE TABLE sales (shop int REFERENCES shops, name text REFERENCES shops (name))",
        "INSERT INTO shops VALUES (1, 'a', 0), (2, 'b', 0)");
    try (Sql other = connect(EU, "root")) {
      eu.run("BEGIN", "INSERT INTO sales VALUES (1, 'b')");
      other.run("UPDATE shops SET visits = 1");
      assertWaits(other, "DELETE FROM shops WHERE id = 1");
      assertWaits(other, "UPDATE shops SET name = 'x' WHERE id = 2");
      eu.run("COMMIT");
    }
    assertThat(eu.rows("SELECT * FROM sales")).containsExactly("1 b");
  }

  private static void assertWaits(Sql sql, String statement) {
    assertThat(sql.state("SET LOCAL lock_timeout = 1; " + statement)).isEqualTo("55P03");
  }

  @Test
  @Tag("full")
  void createIndex_whileAnotherNodeWrites_agreesWithItsTable() throws Exception {
    eu.run(
        "CREATE TABLE items (id int PRIMARY KEY, colour int)",
        "INSERT INTO items SELECT i, i % 5 FROM generate_series(1, 500) i");
    CompletableFuture<String> build = eu.start("CREATE INDEX items_colour ON items (colour)");

    for (int i = 1; !build.isDone(); i++) {
      assertThat(us.state("UPDATE items SET colour = (colour + 1) % 5 WHERE id = " + (i % 500)))
          .isEqualTo(DONE);
      assertThat(us.state("INSERT INTO items VALUES (%s, %s)".formatted(500 + i, i % 5)))
          .isEqualTo(DONE);
    }

    assertThat(build.get()).isEqualTo(DONE);
    assertThat(String.join("\n", us.rows("EXPLAIN SELECT id FROM items WHERE colour = 1")))
        .contains("items_colour");
    for (int colour = 0; colour < 5; colour++) {
      assertThat(us.rows("SELECT id FROM items WHERE colour = " + colour))
          .containsExactlyInAnyOrderElementsOf(
              us.rows("SELECT id FROM items WHERE colour + 0 = " + colour));
    }
  }

  @Test
  void alterTable_waitsForTheWritersOfItsTable_andChecksTheirRows() throws Exception {
    eu.run(
        "CREATE TABLE prices (id int PRIMARY KEY, amount int)",
        "CREATE TABLE notes (id int PRIMARY KEY)");
    try (Sql other = connect(US, "root");
        Transaction ofGrpc = client.begin()) {
      us.run("BEGIN", "INSERT INTO prices VALUES (1, -1)");
      other.run(
          "BEGIN ISOLATION LEVEL SERIALIZABLE", "INSERT INTO notes SELECT count(*) FROM notes");
      ofGrpc.put(client.table("prices"), KeyForm.of(2), Document.of(Map.of("amount", -2)));
      ofGrpc.flush();

      String alter = "ALTER TABLE prices ADD CHECK (amount > 0)";
      assertWaits(eu, alter);
      us.run("ROLLBACK");
      assertWaits(eu, alter);
      assertThat(refusalOf(ofGrpc::commit)).isEmpty();
      assertThat(eu.state(alter)).isEqualTo("23514");
      eu.run("DELETE FROM prices; " + alter);

      assertThat(other.state("COMMIT")).isEqualTo(DONE);
    }
    assertThat(eu.rows("SELECT * FROM prices")).isEmpty();
  }

  @Test
  void grpc_keepsConstraintsAndIndexes_andLooksRowsUp() throws Exception {
    eu.run(
        "CREATE TABLE teams (id int PRIMARY KEY)",
        "INSERT INTO teams VALUES (1)",
        "CREATE TABLE players (id int PRIMARY KEY, name text NOT NULL UNIQUE, age int CHECK (age > 0), team int REFERENCES teams ON DELETE CASCADE)");
    Table players = client.table("players");
    WriteAnswer first = players.put("1", player("ada", 30, 1));

    for (Document invalid :
        List.of(player("ada", 1, 1), player("bob", 0, 1), player("bob", 1, 2), Document.EMPTY)) {
      assertThat(refusalOf(() -> players.put("2", invalid)))
          .contains(RefusalCode.CONSTRAINT_VIOLATED);
      assertThat(refusalOf(() -> client.transact(tx -> tx.put(players, KeyForm.of(2), invalid))))
          .contains(RefusalCode.CONSTRAINT_VIOLATED);
    }
    assertThat(
            refusalOf(
                () -> players.put(KeyForm.of(1), player("eve", 1, 1), Condition.Absent.ABSENT)))
        .contains(RefusalCode.CONDITION_FAILED);
    assertThat(
            refusalOf(
                () -> players.put(KeyForm.of(1), player("eve", 1, 1), Condition.Present.PRESENT)))
        .contains(RefusalCode.NOT_SUPPORTED);
    players.put(KeyForm.of(1), player("eve", 31, 1), Condition.on(first.header().version()));
    players.merge("1", Document.of(Map.of("age", 32)));

    assertThat(eu.rows("SELECT id, age FROM players WHERE name = 'eve'")).containsExactly("1 32");
    assertThat(players.lookUp("players_name_key", Key.of("eve"), 0))
        .map(ScannedRow::key)
        .containsExactly(Key.of(1));
    assertThat(players.lookUp("players_name_key", Key.of("ada"), 0)).isEmpty();
    assertThat(cluster.administer("scan players --index players_name_key eve"))
        .contains("\"age\":32", "1 row");
    client.table("teams").delete("1");
    assertThat(eu.rows("SELECT * FROM players")).isEmpty();
  }

  @Test
  void undrop_ofTheTableBeforeARewrite_bringsItsRowsAndForeignKeysToEveryRegion() throws Exception {
    eu.run(
        "CREATE TABLE makers (id serial PRIMARY KEY, name text UNIQUE)",
        "CREATE TABLE tools (id serial PRIMARY KEY, maker int REFERENCES makers)",
        "INSERT INTO makers (name) VALUES ('a')",
        "INSERT INTO tools (maker) VALUES (1)");
    int id =
        client.backups().catalog().directory().table(TableName.parse("makers")).orElseThrow().id();
    eu.run("ALTER TABLE makers ALTER name TYPE int USING 0", "DROP TABLE makers CASCADE");

    cluster.administer("table undrop makers --id " + id);

    await()
        .atMost(DEADLINE)
        .until(
            () ->
                us.rows(
                    "SELECT 1 FROM pg_constraint WHERE conname = 'tools_maker_fkey' AND convalidated"),
            List.of("1")::equals);
    assertThat(us.rows("SELECT id FROM makers WHERE name = 'a'")).containsExactly("1");
    assertThat(us.state("DELETE FROM makers")).isEqualTo("23503");
    assertThat(us.state("INSERT INTO makers (name) VALUES ('b')")).isEqualTo(DONE);
  }

  private static Document player(String name, int age, int team) {
    return Document.of(Map.of("name", name, "age", age, "team", team));
  }

  @Test
  @Tag("full")
  void commands_thatWouldBypassAnIndex_areRefused_andUndropBringsItBack() throws Exception {
    eu.run(
        "CREATE TABLE tags (id int PRIMARY KEY, name text UNIQUE)",
        "INSERT INTO tags VALUES (1, 'a')");
    TableSpec entries =
        client.backups().catalog().directory().tables().values().stream()
            .filter(table -> table.attributes().links().isOwnedBy(TableName.parse("tags")))
            .findAny()
            .orElseThrow();
    Table index = client.table(entries.name().toString());
    Key entry;
    try (RowScan scan =
        index.scan(ScanRange.ALL, ScanOptions.DEFAULT.withConsistency(Consistency.STRONG))) {
      entry = scan.next().orElseThrow().key();
    }

    assertThat(refusalOf(() -> index.delete(new KeyForm.Typed(entry))))
        .contains(RefusalCode.NOT_SUPPORTED);
    assertThat(refusalOf(() -> index.erase(entry))).contains(RefusalCode.NOT_SUPPORTED);
    for (String command : List.of("table truncate tags --yes", "table drop tags --yes")) {
      assertThat(cluster.runAs(LOCAL, command).output()).contains("NOT_SUPPORTED");
    }
    assertThat(cluster.administer("table list"))
        .contains("tags")
        .doesNotContain(entries.name().table());
    eu.run("DROP TABLE tags");
    assertThat(us.state("TABLE tags")).isEqualTo("42P01");
    cluster.administer("table undrop tags");
    await()
        .atMost(DEADLINE)
        .until(() -> eu.state("INSERT INTO tags VALUES (2, 'a')"), "23505"::equals);
  }

  @Test
  @Tag("full")
  void operations_inSql_needTheirGrants() throws Exception {
    us.run(
        "CREATE TABLE members (id int PRIMARY KEY, name text UNIQUE)",
        "CREATE TABLE fees (member int NOT NULL REFERENCES members)",
        "INSERT INTO members VALUES (1, 'Ada')");
    cluster.administer(
        "user create checker --password-file " + passwordFile,
        "grant reader on members to checker");
    try (Sql reader = connect(US, "checker")) {
      await()
          .atMost(DEADLINE)
          .until(() -> reader.state("SELECT * FROM verify_indexes('members')"), DONE::equals);
      for (String call :
          List.of(
              "verify_foreign_keys('fees')",
              "erase_preview('members', 1)",
              "erase('members', 1)")) {
        assertThat(reader.state("SELECT * FROM " + call)).as(call).isEqualTo("42501");
      }
      assertThat(reader.state("ALTER TABLE members SET (ttl = '1 s')")).isEqualTo("42501");
    }
  }

  @Test
  @Tag("full")
  void operations_thatCouldTearAnIndex_areRefusedOrWarnedOf() throws Exception {
    us.run("CREATE TABLE books (id int PRIMARY KEY, title text UNIQUE)");
    Table books = client.table("books");
    await().atMost(DEADLINE).until(() -> eu.state("TABLE books"), DONE::equals);

    assertThat(
            refusalOf(() ->
                client.transact(
                    Transaction.Options.WAIVE_STANDBYS,
                    tx -> tx.put(books, KeyForm.of(1), Document.EMPTY))))
        .contains(RefusalCode.NOT_SUPPORTED);

    assertThat(cluster.administer("region failover us-east --dry-run --keep-all"))
        .contains("verify --indexes --foreign-keys");
  }

  @Test
  @Tag("full")
  void select_rowWithSiblings_isACardinalityViolation() throws Exception {
    cluster.administer("table create carts --key id:int64 --columns n:int64 --policy vector");
    await().atMost(DEADLINE).until(() -> us.state("TABLE carts"), DONE::equals);
    cluster.administer(
        "replication pause --from eu-west --to us-east",
        "put carts 1 {\"n\":1} --region eu-west",
        "put carts 1 {\"n\":2} --region us-east",
        "replication resume --from eu-west --to us-east");

    await()
        .atMost(DEADLINE)
        .until(() -> us.state("SELECT n FROM carts WHERE id = 1"), "21000"::equals);
    assertThat(us.state("TABLE carts")).isEqualTo("21000");
  }

  @Test
  @Tag("full")
  void conflictFunctions_needGrants_andKeepResidency() throws Exception {
    us.run(
        "CREATE TABLE wishes (id serial PRIMARY KEY) WITH (policy = 'vector', residency = 'us')",
        "INSERT INTO wishes DEFAULT VALUES");
    cluster.administer(
        "user create wisher --password-file " + passwordFile, "grant reader on wishes to wisher");
    try (Sql reader = connect(US, "wisher")) {
      for (String function : List.of("isochrone_conflicts", "isochrone_siblings")) {
        String list = "SELECT * FROM " + function + "('wishes')";
        await().atMost(DEADLINE).until(() -> reader.state(list), DONE::equals);
        assertThat(List.of(eu.state(list), us.state("CREATE TABLE leak AS " + list)))
            .as(function)
            .containsOnly("42501");
      }
      assertThat(reader.state("SELECT isochrone_settle('wishes', 'AAAA', 'drop')"))
          .isEqualTo("42501");
      assertThat(reader.state("DELETE FROM wishes")).isEqualTo("42501");
    }
  }

  @Test
  void grpc_globalRowWithAGrantForOneHome_isNotWritten() throws Exception {
    eu.run("CREATE TABLE rates (id int PRIMARY KEY, n int) WITH (locality = 'global')");
    var unusedCertificate = cluster.issue("clerk", Optional.empty());
    cluster.administer("grant writer on rates where home in eu-west to cert:clerk");
    var _ = client.table("rates").put("eu-west/1", Document.of(Map.of("n", 1)));

    try (IsochroneClient clerk =
        await()
            .atMost(DEADLINE)
            .ignoreExceptions()
            .until(() -> cluster.connect("clerk"), any -> true)) {
      Table rates = clerk.table("rates");
      await()
          .atMost(DEADLINE)
          .ignoreExceptions()
          .until(() -> rates.get("eu-west/1").document().isPresent());
      assertThatThrownBy(() -> rates.put("eu-west/1", Document.EMPTY))
          .hasMessageContaining("clerk");
      assertThatThrownBy(() -> rates.delete("eu-west/1")).hasMessageContaining("clerk");
    }
    assertThat(us.rows("SELECT n FROM rates")).containsExactly("1");
  }

  @Test
  void grants_coverTheIndexesAndSequencesOfTheirTable_andNothingElse() throws Exception {
    eu.run(
        "CREATE TABLE visits (region text, id serial, page text, PRIMARY KEY (region, id), UNIQUE (page)) WITH (home_column = 'region')",
        "CREATE TABLE secrets (id int PRIMARY KEY)",
        "CREATE TABLE notices (id int PRIMARY KEY)",
        "INSERT INTO visits (region, page) VALUES ('us-east', 'far')");
    cluster.administer(
        "user create ann --password-file " + passwordFile,
        "grant reader on notices to ann",
        "grant writer on visits where home in eu-west to ann");

    try (Sql ann = connect(EU, "ann")) {
      await()
          .atMost(DEADLINE)
          .until(
              () -> ann.state("INSERT INTO visits (region, page) VALUES ('eu-west', 'near')"),
              DONE::equals);
      assertThat(ann.rows("SELECT page FROM visits WHERE region = 'eu-west'"))
          .containsExactly("near");
      for (String statement :
          List.of(
              "SELECT * FROM visits",
              "SELECT * FROM visits WHERE page = 'none'",
              "INSERT INTO visits (region, page) VALUES ('us-east', 'x')",
              "SELECT * FROM secrets",
              "WITH i AS (INSERT INTO visits (region, page) VALUES ('us-east', 'x')) SELECT",
              "WITH d AS (DELETE FROM secrets) SELECT",
              "DELETE FROM notices WHERE false",
              "SELECT FROM notices WHERE false FOR UPDATE",
              "DROP TABLE visits",
              "SELECT 1; LOCK visits IN SHARE MODE",
              "SELECT 1; LOCK secrets IN ACCESS SHARE MODE",
              "CREATE TABLE own (id int)")) {
        assertThat(ann.state(statement)).as(statement).isEqualTo("42501");
      }
      assertThat(ann.rows("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"))
          .containsExactlyInAnyOrder("visits", "notices");
    }
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.administer("audit export").lines())
                .anySatisfy(line ->
                    assertThat(line)
                        .contains("root", "Tables/CreateTable", "default.secrets", "done"))
                .anySatisfy(line ->
                    assertThat(line)
                        .contains("ann", "Sql/LockTable", "default.visits", "NOT_PERMITTED"))
                .anySatisfy(line ->
                    assertThat(line)
                        .contains("ann", "Data/Scan", "default.secrets", "NOT_PERMITTED")));
  }

  @Test
  @Tag("full")
  void largeTransaction_ofAWriter_fillsAndPatches_butReplacesNoRows() throws Exception {
    eu.run("CREATE TABLE bulky (id int PRIMARY KEY, body text)");
    cluster.administer(
        "user create bea --password-file " + passwordFile, "grant writer on bulky to bea");

    try (Sql bea = connect(EU, "bea")) {
      await().atMost(DEADLINE).until(() -> bea.state("TABLE bulky"), DONE::equals);
      bea.run(
          "INSERT INTO bulky SELECT i, repeat('a', 100000) FROM generate_series(1, 340) i",
          "BEGIN; UPDATE bulky SET body = upper(body); TRUNCATE bulky");
      assertThat(bea.state("COMMIT")).isEqualTo("42501");
      bea.run("UPDATE bulky SET body = 'b' || body");
    }
    assertThat(us.rows("SELECT count(*) FROM bulky WHERE body LIKE 'ba%'")).containsExactly("340");
  }

  @Test
  void residency_nodeOutsideTheDomain_refusesAndNamesOneInside() throws Exception {
    us.run(
        "CREATE TABLE taxes (id int PRIMARY KEY, payer text UNIQUE) WITH (residency = 'us')",
        "INSERT INTO taxes VALUES (1, 'bob')");

    for (String statement :
        List.of(
            "SELECT * FROM taxes",
            "SELECT * FROM taxes WHERE id = 1",
            "SELECT * FROM taxes WHERE payer = 'bob'",
            "INSERT INTO taxes VALUES (2, 'eve')")) {
      assertThatThrownBy(() -> eu.run(statement))
          .hasMessageContaining("us-east")
          .hasFieldOrPropertyWithValue("SQLState", "42501");
    }
    eu.run("SET isochrone.consistency = 'eventual'");
    assertThat(eu.state("SELECT * FROM taxes")).isEqualTo("42501");
    eu.run("RESET ALL");
  }

  @Test
  @Tag("full")
  void select_belowStrong_readsTheLocalCopy() throws Exception {
    eu.run(
        "CREATE TABLE news (id int PRIMARY KEY, topic int UNIQUE)",
        "INSERT INTO news SELECT i, i FROM generate_series(1, 1500) i");

    try (Sql reader = connect(US, "root")) {
      reader.run("SET isochrone.max_staleness = '5s'");
      for (String level : List.of("eventual", "snapshot", "bounded-staleness")) {
        reader.run("SET isochrone.consistency = '" + level + "'");
        await()
            .atMost(DEADLINE)
            .pollDelay(Duration.ZERO)
            .until(
                () ->
                    reader.rows(
                        "SELECT count(*), (SELECT id FROM news WHERE topic = 7), (SELECT topic FROM news WHERE id = 8) FROM news"),
                List.of("1500 7 8")::equals);
      }
    }
  }

  @Test
  @Tag("full")
  void tableThatIsNotTransactional_takesSingleWrites_andLosesNoUpdate() throws Exception {
    cluster.administer("table create counters --key id:int64 --columns n:int64 --pinned eu-west");
    await()
        .atMost(DEADLINE)
        .until(() -> us.state("INSERT INTO counters VALUES (1, 0)"), DONE::equals);
    int done = 0;

    for (int i = 0; i < 10; i++) {
      CompletableFuture<String> other = us.start("UPDATE counters SET n = n + 1 WHERE id = 1");
      done +=
          Collections.frequency(
              List.of(eu.state("UPDATE counters SET n = n + 1 WHERE id = 1"), other.get()), DONE);
    }

    assertThat(us.rows("SELECT n FROM counters")).containsExactly(String.valueOf(done));
    assertThat(done).isGreaterThan(10);
    assertThat(eu.state("INSERT INTO counters VALUES (1, 0)")).isEqualTo("23505");
    assertThat(eu.state("INSERT INTO counters VALUES (2, 0), (3, 0)")).isEqualTo("0A000");
    assertThat(eu.state("WITH d AS (DELETE FROM counters WHERE id = 1) SELECT")).isEqualTo("0A000");
    assertThat(eu.state("BEGIN; DELETE FROM counters WHERE id = 1")).isEqualTo("0A000");
    eu.run("ROLLBACK");
  }

  @Test
  @Tag("full")
  void update_ofALockedRow_waitsUntilItIsCancelled() throws Exception {
    eu.run(
        "CREATE TABLE seats (id int PRIMARY KEY, taken int)",
        "INSERT INTO seats VALUES (1, 0)",
        "BEGIN",
        "UPDATE seats SET taken = taken + 1");

    us.run("SET statement_timeout = 300");
    assertThat(us.state("UPDATE seats SET taken = 7")).isEqualTo("57014");
    us.run("RESET ALL");
    CompletableFuture<String> second = us.start("UPDATE seats SET taken = taken + 1");
    eu.run("COMMIT");

    assertThat(second.get()).isEqualTo(DONE);
    assertThat(eu.rows("SELECT taken FROM seats")).containsExactly("2");
  }

  @Test
  @Tag("full")
  void addPrimaryKey_reloadsTheTable_unlessKeysRepeat() throws Exception {
    eu.run(
        "CREATE TABLE rooms (id int, name text UNIQUE)",
        "INSERT INTO rooms SELECT i, i FROM generate_series(1, 9000) i",
        "INSERT INTO rooms VALUES (1, 'again')");

    assertThat(eu.state("ALTER TABLE rooms ADD PRIMARY KEY (id)")).isEqualTo("23505");
    eu.run("DELETE FROM rooms WHERE name = 'again'", "ALTER TABLE rooms ADD PRIMARY KEY (id)");

    assertThat(us.rows("SELECT count(*), (SELECT id FROM rooms WHERE name = '77') FROM rooms"))
        .containsExactly("9000 77");
  }
}
