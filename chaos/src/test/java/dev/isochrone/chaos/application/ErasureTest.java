package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import dev.isochrone.api.internal.v1.EraseDeletedRequest;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.Backups;
import dev.isochrone.client.Feed;
import dev.isochrone.client.SubjectAdmin;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Erasures and subjects on related tables. Each value of the erased customer contains "secret". */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ErasureTest {
  private static final String TABLES =
      """
      CREATE TABLE customers (id serial PRIMARY KEY, email text UNIQUE, friend int REFERENCES customers);
      CREATE TABLE orders (id serial PRIMARY KEY, customer int NOT NULL REFERENCES customers, note text);
      CREATE TABLE lines (id serial PRIMARY KEY, of_order int NOT NULL REFERENCES orders, item text);
      CREATE INDEX ON lines USING gin (to_tsvector('simple', item));
      CREATE INDEX ON lines (item)\
      """;
  private static final String FOREIGN_KEY_INDEXES =
      "CREATE INDEX ON orders (customer); CREATE INDEX ON lines (of_order)";
  private static final String VALUES =
      "SELECT email FROM customers UNION ALL SELECT left(note, 9) FROM orders UNION ALL SELECT item FROM lines ORDER BY 1";
  private static final List<String> OTHERS = List.of("bob", "bob-line", "bob-order");

  private Operator operator;
  private Path dir;
  private Sql sql;
  private int tests;
  private String schema;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;

    operator = new Operator(dir, /* round= */ 0);
  }

  @BeforeEach
  void connect() throws SQLException {
    schema = "s" + ++tests;

    sql = operator.cluster.connectSql(EU);
    sql.run(
        "CREATE SCHEMA " + schema,
        "SET search_path = " + schema,
        TABLES + ";" + FOREIGN_KEY_INDEXES);
  }

  @AfterEach
  void disconnect() throws SQLException {
    sql.run("DROP SCHEMA " + schema + " CASCADE");
    sql.close();
  }

  @AfterAll
  void stop() {
    operator.close();
  }

  @Test
  void previewAndTtl_ofTablesWithTriggers_warnThatNoneFires() throws Exception {
    fill();
    String trigger = "CREATE OR REPLACE TRIGGER t AFTER %s EXECUTE FUNCTION counted()";
    sql.run(
        "CREATE FUNCTION counted() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NULL; END$$");
    assertThat(sql.warnings(trigger.formatted("DELETE ON lines"))).isEmpty();
    sql.run(trigger.formatted("UPDATE ON orders"));

    assertThat(
            sql.rows(
                "SELECT relation::regclass FROM erase_preview('customers', 1) WHERE action = 'skip triggers'"))
        .containsExactly("lines");
    assertThat(sql.warnings("BEGIN; ALTER TABLE orders SET (ttl = '1 day')")).isEmpty();
    assertThat(
            sql.warnings(
                trigger.formatted("DELETE ON orders")
                    + "; ALTER TABLE lines SET (ttl = '1 day'); ROLLBACK"))
        .containsExactly(
            "rows of \"orders\" that expire fire no trigger",
            "rows of \"lines\" that expire fire no trigger");
  }

  @Test
  void erase_changedAndDeletedRows_leavesNoPast() throws Exception {
    HlcTimestamp start = Cluster.now();
    fill();
    sql.run(
        "CREATE MATERIALIZED VIEW items WITH (refresh = 'continuous') AS SELECT item, count(*) FROM lines GROUP BY 1",
        "CREATE MATERIALIZED VIEW names AS SELECT item FROM items");
    HlcTimestamp before = Cluster.now();
    sql.run(
        "UPDATE customers SET email = 'secret2' WHERE id = 1",
        "UPDATE customers SET friend = 1",
        "UPDATE orders SET note = repeat('secret', 200000) WHERE id = 1",
        "DELETE FROM lines WHERE id = 3",
        "DELETE FROM orders WHERE id = 3");

    List<String> preview =
        sql.rows(
            "SELECT concat_ws(' ', relation::regclass, action, rows) FROM erase_preview('customers', 1)");
    assertThat(preview)
        .containsExactlyInAnyOrder(
            "customers erase 1",
            "customers detach 1",
            "orders erase 1",
            "lines erase 1",
            "items refresh 0",
            "names refresh 0");
    assertThat(run("erase %s.customers 1 --dry-run").output()).contains("lines", "detach");
    assertThat(feedsWithSecrets(start)).hasSize(6);
    run("erase %s.customers 1 --yes").requireDone();

    assertThat(sql.rows(VALUES)).isEqualTo(OTHERS);
    assertThat(asOf(before, VALUES)).isEqualTo(OTHERS);
    assertThat(sql.rows("TABLE names")).containsExactly("bob-line");
    assertThatThrownBy(() -> asOf(before, "TABLE items")).hasMessageContaining("history");
    assertThat(feedsWithSecrets(start)).isEmpty();
    sql.run("INSERT INTO lines VALUES (9, 2, 'bob-line')");
    Cluster.patiently().until(() -> sql.rows("SELECT count FROM items"), List.of("2")::equals);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void erase_amongManyCustomers_examinesOnlyItsOwnRows(boolean isSpread) throws Exception {
    sql.run(
        "DROP TABLE customers, orders, lines",
        "BEGIN",
        TABLES,
        FOREIGN_KEY_INDEXES,
        "CREATE TABLE profiles (id int PRIMARY KEY, customer int NOT NULL UNIQUE REFERENCES customers)",
        "CREATE TABLE tags (customer int REFERENCES customers, tag text, PRIMARY KEY (customer, tag))",
        "INSERT INTO customers SELECT n, 'c' || n FROM generate_series(10, 1009) n",
        "INSERT INTO orders SELECT n, n, 'o' FROM generate_series(10, 1009) n",
        "INSERT INTO lines SELECT n, n, 'l' FROM generate_series(10, 1009) n",
        "INSERT INTO profiles SELECT n, n FROM generate_series(10, 1009) n",
        "INSERT INTO tags SELECT n, 't' FROM generate_series(10, 1009) n",
        "COMMIT");
    if (isSpread) {
      spread();
    }
    HlcTimestamp start = Cluster.now();
    fill();
    sql.run("INSERT INTO profiles VALUES (1, 1)", "INSERT INTO tags VALUES (1, 'secret')");
    HlcTimestamp before = Cluster.now();
    sql.run(
        "UPDATE customers SET email = 'secret2' WHERE id = 1",
        "BEGIN; UPDATE lines SET item = 'secret2' WHERE id = 1; UPDATE lines SET item = 'secret3' WHERE id = 1; COMMIT",
        "DELETE FROM lines WHERE id = 3; DELETE FROM orders WHERE id = 3",
        "DELETE FROM profiles WHERE id = 1; INSERT INTO profiles VALUES (3, 1)");
    if (isSpread) {
      sql.run("UPDATE customers SET sql_home = 'us-east' WHERE id = 1 OR id > 800");
    }

    assertThat(examinedByErasure()).isBetween(10L, 100L);

    assertThat(asOf(before, "SELECT * FROM (" + VALUES + ") v WHERE email ~ 'secret|bob'"))
        .isEqualTo(OTHERS);
    assertThat(asOf(before, "SELECT id FROM profiles WHERE id < 10")).isEmpty();
    assertThat(asOf(before, "SELECT tag FROM tags WHERE customer = 1")).isEmpty();
    assertThat(feedsWithSecrets(start)).isEmpty();
  }

  @Test
  void erase_indexIsYoungerThanADeletion_scansTheChildren() throws Exception {
    sql.run("DROP INDEX orders_customer_idx, lines_of_order_idx");
    fill();
    HlcTimestamp before = Cluster.now();
    sql.run("DELETE FROM lines WHERE id = 3; DELETE FROM orders WHERE id = 3", FOREIGN_KEY_INDEXES);

    sql.run("SELECT erase('customers', 1)");

    assertThat(asOf(before, VALUES)).isEqualTo(OTHERS);
  }

  /** Each change leaves an entry that the row's known versions don't show. */
  @ParameterizedTest
  @ValueSource(strings = {"large value", "many versions", "lost history"})
  void erase_versionsDoNotShowAllEntries_scansTheIndex(String reason) throws Exception {
    sql.run("CREATE INDEX ON orders (left(note, 9))");
    HlcTimestamp start = Cluster.now();
    fill();
    String update = "UPDATE orders SET note = %s WHERE id = 1";
    switch (reason) {
      case "large value" -> sql.run(update.formatted("repeat('secret', 200000)"));
      case "many versions" -> {
        for (int i = 0; i < 100; i++) {
          sql.run(update.formatted("repeat('secret" + i + "', 2000)"));
        }
      }
      default -> {
        sql.run(update.formatted("'secret2'"));
        loseHistory("orders");
      }
    }

    sql.run("SELECT erase('customers', 1)");

    assertThat(feedsWithSecrets(start, Set.of(Links.Kind.INDEX))).isEmpty();
  }

  @Test
  @Tag("full")
  void erase_versionFailsAnExpression_scansTheIndex() throws Exception {
    fill();
    sql.run(
        "UPDATE orders SET note = '1'", "CREATE INDEX ON orders (('secret' || note::int::text))");
    HlcTimestamp start = Cluster.now();

    sql.run("SELECT erase('customers', 1)");

    assertThat(feedsWithSecrets(start)).isEmpty();
  }

  /** The keys of these indexes begin in each of the possible ways. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          home_column = 'r'                                        | item
          home_column = 'r'                                        | item, r
          locality = 'by-row'                                      | item
          home_column = 'r', residency = 'by-home:eu-west,us-east' | item
          """)
  void erase_repairHasRemovedAWrongEntry_scansTheIndex(String options, String columns)
      throws Exception {
    try (Sql far = operator.cluster.connectSql(US)) {
      far.run(
          "SET search_path = " + schema,
          "SET isochrone.domain = 'local'",
          "DROP TABLE lines",
          "CREATE TABLE lines (id int, r text, item text, PRIMARY KEY (id, r)) WITH (%s); CREATE INDEX damaged ON lines (%s)"
              .formatted(options, columns));
      HlcTimestamp start = Cluster.now();
      far.run("INSERT INTO lines VALUES (1, 'us-east', 'right')");
      addWrongEntry(start);
      assertThat(far.rows("SELECT repaired FROM repair_indexes('lines')")).containsExactly("1");
      assertThat(feedsWithSecrets(start)).hasSize(1);

      far.run("SELECT erase('lines', 1, 'us-east')");

      assertThat(readFeeds(start, Set.of(Links.Kind.INDEX)).values()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void erase_leaderHasLostThePastOfChildren_hidesItInOtherRegions(boolean hasIndexes)
      throws Exception {
    if (!hasIndexes) {
      sql.run("DROP INDEX orders_customer_idx, lines_of_order_idx");
    }
    fill();
    sql.run(
        "INSERT INTO orders VALUES (4, 1, 'given')", "UPDATE orders SET customer = 2 WHERE id = 4");
    HlcTimestamp before = Cluster.now();
    sql.run("DELETE FROM lines", "DELETE FROM orders");
    loseHistory("orders");
    loseHistory("lines");

    sql.run("SELECT erase('customers', 1)");

    assertThat(asOf(before, VALUES)).containsExactly("bob", "bob-line", "bob-order", "given");
  }

  @Test
  @Tag("full")
  void erase_attemptHasErasedOnlyTheEntries_findsTheirRows() throws Exception {
    fill();
    HlcTimestamp before = Cluster.now();
    sql.run("DELETE FROM lines WHERE id = 3");
    eraseEntriesDeletedSince(before);

    sql.run("SELECT erase('customers', 1)");

    assertThat(asOf(before, VALUES)).isEqualTo(OTHERS);
  }

  @Test
  @Tag("full")
  void restore_childrenDeletedBeforeTheHistory_leavesThemOut() throws Exception {
    fill();
    HlcTimestamp before = backUp();
    sql.run("DELETE FROM lines WHERE id = 3", "DELETE FROM orders WHERE id = 3");
    spread();
    sql.run("SELECT erase('customers', 1)");
    HlcTimestamp after = backUp();

    run("restore --table %s.lines --as %s.copy --at " + before + " --from " + operator.backup.place)
        .requireDone();
    assertThat(sql.rows("SELECT item FROM copy")).containsExactly("bob-line");
    assertRestoresOthers(before);
    assertRestoresOthers(after);
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(booleans = {false, true})
  void restore_detachedChildren_hasNullsInRowsAndIndexes(boolean isSpread) throws Exception {
    sql.run(
        "ALTER TABLE lines ADD packer int UNIQUE REFERENCES customers ON DELETE SET NULL, ADD checker int REFERENCES customers ON DELETE SET NULL",
        "CREATE INDEX ON lines (packer, checker)");
    if (isSpread) {
      spread();
    }
    fill();
    var _ = backUp();
    sql.run(
        "UPDATE customers SET friend = 1", "UPDATE lines SET packer = 1, checker = 1 WHERE id = 2");
    HlcTimestamp before = backUp();
    sql.run("SELECT erase('customers', 1)");

    assertRestoresOthers(before);
    assertThat(sql.rows("SELECT item FROM lines WHERE packer IS NULL AND checker IS NULL"))
        .containsExactly("bob-line");
    run("verify --indexes --foreign-keys").requireDone();
  }

  @Test
  @Tag("full")
  void restore_peerWithAMandatoryKey_isNotLeftOut() throws Exception {
    sql.run(
        "CREATE TABLE staff (id int PRIMARY KEY, name text UNIQUE, boss int NOT NULL REFERENCES staff)",
        "INSERT INTO staff VALUES (1, 'secret', 1), (2, 'bob', 1)");
    HlcTimestamp before = backUp();
    sql.run("UPDATE staff SET boss = 2", "SELECT erase('staff', 1)", "DROP TABLE staff");
    run("restore --table %s.staff --at " + before + " --from " + operator.backup.place)
        .requireRefused("--waive foreign-keys");
  }

  @Test
  @Tag("full")
  void erase_keyWithATenant_detachesWithinTheTenant() throws Exception {
    sql.run(
        "CREATE TABLE users (tenant int, id int, friend int, PRIMARY KEY (tenant, id), FOREIGN KEY (tenant, friend) REFERENCES users)",
        "INSERT INTO users VALUES (5, 1, NULL), (5, 2, 1)",
        "SELECT erase('users', 5, 1)");
    assertThat(sql.rows("SELECT concat_ws(' ', tenant, id, friend) FROM users"))
        .containsExactly("5 2");
  }

  @Test
  @Tag("full")
  void erase_movedTenant_coversAllHomesButNoRowThatLeftIt() throws Exception {
    spread();
    HlcTimestamp start = Cluster.now();
    fill();
    sql.run("UPDATE orders SET customer = 1 WHERE id = 2");
    HlcTimestamp before = Cluster.now();
    sql.run(
        "UPDATE customers SET sql_home = 'us-east' WHERE id = 1",
        "UPDATE orders SET customer = 2 WHERE id = 2");
    HlcTimestamp moved = backUp();
    assertThat(run("erase %s.customers 1 --yes").output())
        .contains("history purge " + schema + ".lines", "table drop " + schema + ".lines --purge")
        .doesNotContain("for an undrop");

    assertThat(asOf(before, VALUES)).isEqualTo(OTHERS);
    assertThat(asOf(moved, VALUES)).isEqualTo(OTHERS);
    assertThat(feedsWithSecrets(start)).isEmpty();
    assertRestoresOthers(moved);
  }

  /** Such a table has no index, not even for its primary key. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"locality = 'global'", "locality = 'by-row', random_ids = true"})
  void eraseCommand_localityWithoutDependents_erasesUnderAllHomes(String options) throws Exception {
    List<String> ids = List.of(new UUID(0, 1).toString(), new UUID(0, 2).toString());
    sql.run("CREATE TABLE notes (id uuid PRIMARY KEY) WITH (%s)".formatted(options));
    try (Sql far = operator.cluster.connectSql(US)) {
      sql.run("INSERT INTO notes VALUES ('%s')".formatted(ids.get(0)));
      far.run("INSERT INTO %s.notes VALUES ('%s')".formatted(schema, ids.get(1)));

      ids.forEach(id -> run("erase %s.notes " + id + " --yes").requireDone());

      assertThat(sql.rows("TABLE notes")).isEmpty();
      assertThat(far.rows("TABLE " + schema + ".notes")).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void erase_globalParentWithManyChildren_isRepeatedAfterEachFailure() throws Exception {
    sql.run("ALTER TABLE customers SET (locality = 'global')");
    HlcTimestamp start = Cluster.now();
    fill();
    sql.run("INSERT INTO lines SELECT n, 1, 'secret' || n FROM generate_series(10, 7000) n");
    HlcTimestamp before = Cluster.now();
    String state = "";
    for (int millis = 100; !state.equals(Life.DONE); millis *= 2) {
      sql.run("SET statement_timeout = " + millis);
      state = sql.state("SELECT erase('customers', 1)");

      assertThat(state).isIn(Life.DONE, "57014", "40003");
      assertThat(millis).isLessThan(120_000);
    }
    sql.run("RESET statement_timeout");

    assertThat(asOf(before, VALUES)).isEqualTo(OTHERS);
    assertThat(feedsWithSecrets(start)).isEmpty();
  }

  @Test
  @Tag("full")
  void erase_deletedChildrenFillSeveralPages_hidesOnlyItsOwn() throws Exception {
    fill();
    sql.run(
        "CREATE TABLE visits (id int PRIMARY KEY, customer int NOT NULL REFERENCES customers)",
        "INSERT INTO visits SELECT n, 1 + sign(n % 100) FROM generate_series(1, 30000) n");
    HlcTimestamp before = Cluster.now();
    sql.run("DELETE FROM visits");

    sql.run("SELECT erase('customers', 1)");

    assertThat(asOf(before, "SELECT customer || ':' || count(*) FROM visits GROUP BY customer"))
        .containsExactly("2:29700");
  }

  @Test
  @Tag("full")
  void erase_nodeKilledAfterTheDeletion_isFinishedByARepetition() throws Exception {
    HlcTimestamp start = Cluster.now();
    fill();
    sql.run("INSERT INTO lines SELECT n, 1, 'secret' || n FROM generate_series(10, 3000) n");
    HlcTimestamp before = Cluster.now();
    String erase = "SELECT erase('customers', 1)";
    CompletableFuture<String> first = sql.start(erase);
    try (Sql watcher = operator.cluster.connectSql(EU)) {
      Cluster.eagerly().until(() -> watcher.rows("TABLE " + schema + ".customers").size() == 1);
    }

    operator.cluster.kill(EU);
    assertThat(first.join()).isNotEqualTo(Life.DONE);
    operator.cluster.restart(EU);
    sql = operator.cluster.connectSql(EU);
    sql.run("SET search_path = " + schema);
    Cluster.patiently().until(() -> sql.state(erase), Life.DONE::equals);

    assertThat(asOf(before, VALUES)).isEqualTo(OTHERS);
    assertThat(feedsWithSecrets(start)).isEmpty();
  }

  @Test
  @Tag("full")
  void erase_uniqueValueOfTwoRows_hidesOnlyTheErasedOne() throws Exception {
    sql.run(
        "CREATE TABLE users (id numeric PRIMARY KEY, login text, name text); CREATE UNIQUE INDEX ON users (login) INCLUDE (name)",
        "INSERT INTO users VALUES (1, 'a', 'secret')");
    HlcTimestamp first = Cluster.now();
    sql.run("DELETE FROM users", "INSERT INTO users VALUES (2, 'a', 'bob')");
    HlcTimestamp second = Cluster.now();
    sql.run("UPDATE users SET login = 'b'", "SELECT erase('users', '1')");

    String query = "SELECT name FROM users WHERE login = 'a'";
    assertThat(asOf(first, query)).isEmpty();
    assertThat(asOf(second, query)).containsExactly("bob");
  }

  @Test
  @Tag("full")
  void erase_optionalKeys_needAChoice() throws Exception {
    fill();
    sql.run(
        "CREATE TABLE posts (id int PRIMARY KEY, author int REFERENCES customers, editor int REFERENCES customers, next int NOT NULL REFERENCES posts)",
        "INSERT INTO posts VALUES (1, 1, 2, 3), (2, 2, 1, 2), (3, NULL, NULL, 1)");
    HlcTimestamp before = Cluster.now();
    run("erase %s.customers 1 --yes").requireRefused("posts_editor_fkey");

    sql.run(
        "COMMENT ON CONSTRAINT posts_author_fkey ON posts IS '@erase cascade'",
        "COMMENT ON CONSTRAINT posts_editor_fkey ON posts IS '@erase set null'",
        "SELECT erase('customers', 1)");
    assertThat(sql.rows("SELECT id FROM posts WHERE editor IS NULL")).containsExactly("2");
    assertThat(asOf(before, "SELECT id FROM posts")).containsExactly("2");
  }

  @ParameterizedTest
  @Tag("full")
  @CsvSource({"int, id", "text, handle"})
  void restore_parentWasErasedBeforeItsBackup_needsAWaiver(String type, String column)
      throws Exception {
    sql.run(
        "CREATE TABLE authors (id bigint PRIMARY KEY, handle text UNIQUE);"
            + " CREATE TABLE posts (id int PRIMARY KEY, author %s REFERENCES authors (%s) ON DELETE SET NULL)"
                .formatted(type, column));
    operator.backup.reach(Cluster.now());
    sql.run(
        "INSERT INTO authors VALUES (1, '1'), (2, '2')",
        "INSERT INTO posts VALUES (1, '1'), (2, '2')");
    HlcTimestamp before = Cluster.now();
    sql.run("SELECT erase('authors', 1)");
    operator.backup.reach(Cluster.now());
    sql.run("DROP TABLE authors, posts");

    String restore = "restore --table %s.posts --at " + before + " --from " + operator.backup.place;
    run(restore).requireRefused("in 1 of its rows");
    run(restore + " --waive foreign-keys").requireDone();
    assertThat(sql.state("ALTER TABLE posts VALIDATE CONSTRAINT posts_author_fkey"))
        .isEqualTo("23503");
  }

  @Test
  @Tag("full")
  void erase_unsuitableStatement_changesNothing() throws Exception {
    fill();
    sql.run("EXPLAIN SELECT * FROM erase('customers', 1)", "BEGIN");
    assertThatThrownBy(() -> sql.run("SELECT erase('customers', 1)"))
        .hasMessageContaining("transaction block");
    sql.run("ROLLBACK");
    assertThatThrownBy(() -> asOf(Cluster.now(), "SELECT erase('customers', 1)"))
        .isInstanceOf(SQLException.class);
    assertThatThrownBy(() -> sql.run("SELECT erase('customers', 1, 2)"))
        .hasMessageContaining("primary key");
    assertThat(sql.state("CREATE VIEW trap AS SELECT * FROM erase('customers', 1)"))
        .isEqualTo("0A000");
    assertThat(sql.state("CREATE TABLE trap (a text DEFAULT erase_subject('a'))"))
        .isEqualTo("0A000");
    assertThat(sql.rows(VALUES)).hasSize(8);
  }

  @Test
  @Tag("full")
  void undrop_childDroppedBeforeTheErasure_isRefused() throws Exception {
    fill();
    sql.run(
        "DROP TABLE lines", "SELECT erase('customers', id) FROM customers WHERE email = 'secret'");
    run("table undrop %s.lines").requireRefused("erased");
  }

  @Test
  @Tag("full")
  void erase_multiMasterTable_coversAllRegions() throws Exception {
    run("table create %s.carts --key id:int64 --policy lww").requireDone();
    run("put %s.carts 1 {}").requireDone();
    sql.run("SELECT erase('carts', 1)");
    assertThat(run("get %s.carts 1").isDone()).isFalse();
  }

  @Test
  @Tag("full")
  void erase_sameKeyInTwoDomains_sparesTheOtherPerson() throws Exception {
    run("residency create eu --regions eu-west").requireDone();
    run("residency create us --regions us-east").requireDone();
    spread();
    sql.run(
        "ALTER TABLE customers SET (residency = 'by-home:eu,us')",
        "SET isochrone.domain = 'local'");
    try (Sql far = operator.cluster.connectSql(US)) {
      far.run(
          "SET search_path = " + schema,
          "INSERT INTO customers VALUES (1, 'secret')",
          "INSERT INTO orders VALUES (1, 1, 'secret')");
    }
    fill();
    sql.run(
        "CREATE MATERIALIZED VIEW names WITH (residency = 'eu') AS SELECT email FROM customers");
    Path key = dir.resolve("eu.key");
    var _ = WrappingKeys.createFile(key);
    String place = dir.resolve("eu") + " --key file:" + key;
    operator
        .cluster
        .run(EU, "backup run --once --domain eu --to " + place, attempt -> {})
        .requireDone();
    HlcTimestamp before = Cluster.now();
    run("erase %s.customers 1 --yes").requireDone();
    assertThat(asOf(before, VALUES)).isEmpty();
    assertThat(sql.rows(VALUES)).hasSize(8);

    run("erase %s.customers eu-west/2 --yes").requireDone();
    assertThat(sql.rows("TABLE names")).containsExactly("secret");
    operator
        .cluster
        .run(
            EU,
            "restore --table " + schema + ".lines --as " + schema + ".copy --from " + place,
            attempt -> {})
        .requireDone();
    assertThat(sql.rows("SELECT item FROM copy")).containsExactly("secret", "secret");

    run("table create %s.visits --key id:int64,region --residency by-home:eu,us").requireDone();
    assertThatThrownBy(() -> sql.run("SELECT erase('visits', 1)"))
        .hasMessageContaining("another residency domain");
    assertThatThrownBy(() -> sql.run("SELECT erase('visits', 1, 'us-east')"))
        .hasMessageContaining("another residency domain");
    sql.run("SELECT erase('visits', 1, 'eu-west')");
  }

  @Test
  @Tag("full")
  void erase_childThatAFailoverLost_removesItsConflictRecords() throws Exception {
    fill();
    sql.run(
        "INSERT INTO lines SELECT n, 2, 'other' FROM generate_series(10, 209) n",
        "SET isochrone.write_concern = 'all'",
        "UPDATE lines SET item = item",
        "RESET isochrone.write_concern");
    run("replication pause --from eu-west --to us-east").requireDone();
    sql.run("INSERT INTO lines VALUES (4, 1, 'secret'), (5, 2, 'bob-line')");
    sql.close();
    operator.cluster.kill(EU);
    run("region failover eu-west --isolated").requireDone();
    operator.cluster.restart(EU);
    run("replication resume --from eu-west --to us-east").requireDone();
    Cluster.patiently()
        .until(() ->
            operator.client(US).refreshDirectory().overrides().versions().failovers().isEmpty());
    run("region failback eu-west").requireDone();
    sql = operator.cluster.connectSql(EU);
    assertThat(run("conflicts list %s.lines -o json").output()).contains("secret");

    sql.run("SET search_path = " + schema);
    assertThat(examinedByErasure()).as("rows of the scans").isGreaterThan(200);
    assertThat(run("conflicts list %s.lines -o json").output())
        .contains("bob-line")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(booleans = {false, true})
  void eraseSubject_relatedTables_leavesNothingDerived(boolean isSpread) throws Exception {
    Path key = dir.resolve(schema + ".key");
    var _ = WrappingKeys.createFile(key);
    if (isSpread) {
      spread();
      run("subject create %s --rows %s.customers/1 --key file:" + key).requireDone();
    }
    sql.run("SELECT create_subject('%s', 'file:%s', 'customers/1')".formatted(schema, key));
    fill();
    sql.run("ALTER TABLE customers ADD token uuid DEFAULT gen_random_uuid()");
    if (!isSpread) {
      assertThatThrownBy(this::spread).hasMessageContaining("has subjects");
    }
    HlcTimestamp start = Cluster.now();
    sql.run(
        "UPDATE customers SET token = NULL",
        "UPDATE orders SET note = note",
        "UPDATE lines SET item = item",
        "CREATE MATERIALIZED VIEW names AS SELECT email FROM customers",
        "CREATE INDEX ON customers (friend)");
    HlcTimestamp before = backUp();
    if (isSpread) {
      new SubjectAdmin(operator.client(US)).erase(schema);
    } else {
      sql.run("SELECT erase_subject('%s')".formatted(schema));
    }

    assertThat(asOf(before, VALUES)).isEqualTo(OTHERS);
    assertThat(sql.rows("TABLE names")).containsExactly("bob");
    sql.run("DROP INDEX customers_friend_idx");
    assertThat(feedsWithSecrets(start)).isEmpty();
    assertThatThrownBy(() -> sql.run("INSERT INTO customers VALUES (1)"))
        .hasMessageContaining("erased");
    assertRestoresOthers(before);
  }

  @Test
  void eraseSubject_rowsAreStillStored_scansOfItsKeyFindNone() throws Exception {
    Path key = dir.resolve(schema + ".key");
    var _ = WrappingKeys.createFile(key);
    run("table create %s.visits --key person:int64,day:int64 --partition-key-columns 1 --transactional --pinned eu-west")
        .requireDone();
    run("subject create %s --rows %s.visits/1 --key file:" + key).requireDone();
    sql.run("INSERT INTO visits VALUES (1, 1), (1, 2)");

    new SubjectAdmin(operator.client(EU)).erase(schema);

    Cluster.patiently().until(() -> sql.rows("SELECT day FROM visits WHERE person = 1").isEmpty());
  }

  private void fill() throws SQLException {
    sql.run(
        "INSERT INTO customers VALUES (1, 'secret'), (2, 'bob')",
        "INSERT INTO orders VALUES (1, 1, 'secret'), (2, 2, 'bob-order'), (3, 1, 'secret')",
        "INSERT INTO lines VALUES (1, 1, 'secret'), (2, 2, 'bob-line'), (3, 3, 'secret')");
  }

  private void spread() throws SQLException {
    sql.run(
        "ALTER TABLE customers SET (locality = 'by-row')",
        "ALTER TABLE orders SET (home_of = 'customer')",
        "ALTER TABLE lines SET (home_of = 'of_order')");
  }

  private HlcTimestamp backUp() {
    operator.backup.reach(Cluster.now());
    HlcTimestamp moment = Cluster.now();
    operator.backup.reach(Cluster.now());
    return moment;
  }

  private void assertRestoresOthers(HlcTimestamp moment) throws Exception {
    sql.run("DROP TABLE customers, orders, lines CASCADE");
    run("restore --table %s.lines --at " + moment + " --from " + operator.backup.place)
        .requireDone();
    assertThat(sql.rows(VALUES)).isEqualTo(OTHERS);
  }

  private List<String> asOf(HlcTimestamp moment, String query) throws SQLException {
    try (Sql far = operator.cluster.connectSql(US)) {
      far.run(
          "SET search_path = " + schema,
          "SET isochrone.domain = 'local'",
          "BEGIN AS OF SYSTEM TIME '" + moment + "'");
      return far.rows(query);
    }
  }

  /** How many rows and entries the leaders read to find the deleted ones of customer 1. */
  private long examinedByErasure() throws SQLException {
    long before = operator.cluster.sum("isochrone_erasures_examined_rows");
    sql.run("SELECT erase('customers', 1)");
    return operator.cluster.sum("isochrone_erasures_examined_rows") - before;
  }

  /** Drops the history of a table in its home, as a full disk would. Its indexes keep theirs. */
  private void loseHistory(String table) throws Exception {
    Directory directory = operator.client(EU).refreshDirectory();
    int id = directory.table(new TableName(schema, table)).orElseThrow().id();
    var node = operator.cluster.servers().node(operator.cluster.node(EU).id()).orElseThrow();
    for (var partition : directory.region(EU).orElseThrow().layout().partitions()) {
      node.replica(partition.id()).orElseThrow().store().history().purge(id);
    }
  }

  /** Gives the only new line a second entry, with an item that the line has never had. */
  private void addWrongEntry(HlcTimestamp since) throws Exception {
    Directory directory = operator.client(US).refreshDirectory();
    Border ofUs =
        (table, home) ->
            home.equals(Key.of(US.name())) ? Border.Side.INSIDE : Border.Side.OTHER_DOMAIN;
    Table lines =
        Schema.of(new StoredTables(0, directory.sqlTables().inUse().toList(), ofUs))
            .table(new TableName(schema, "lines"))
            .orElseThrow();
    var inserted = readFeeds(since, Set.of(Links.Kind.TABLE)).values().iterator().next();
    var row = lines.codec().decodeKey(inserted.key());
    row[lines.position(lines.column("item").orElseThrow().number())] = "secret";
    Index index =
        lines.indexes().stream()
            .filter(each -> each.name().equals("damaged"))
            .findAny()
            .orElseThrow();
    var entry = index.entry(row).orElseThrow();
    TableSpec spec = index.entries().spec();
    Routes routes = new Routes(directory);
    LocatedRow located = routes.locate(routes.place(spec, entry.key(), US));
    var put =
        new Mutation(
            located.place().key(),
            Optional.of(DocumentCodec.encode(entry.document())),
            Condition.None.NONE,
            Routes.routedBy(located),
            new RowVersion.WrittenBy(spec.versions().schema(), spec.versions().policy()),
            Optional.empty());
    var _ =
        operator
            .cluster
            .servers()
            .node(operator.cluster.node(located.home().region()).id())
            .flatMap(node -> node.replica(located.partition().id()))
            .orElseThrow()
            .write(
                new RowCommand.Write(Optional.empty(), List.of(put)),
                TimeLimit.in(Duration.ofMinutes(1), Ticker.system()))
            .join()
            .orThrow();
  }

  /** Does what an attempt does before it erases the rows. */
  private void eraseEntriesDeletedSince(HlcTimestamp since) throws Exception {
    var changes = readFeeds(since, Set.of(Links.Kind.INDEX));
    assertThat(changes.entries()).isNotEmpty();
    try (var channels = Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      var leader =
          new ControllerClient(channels, List.of(Address.of(operator.cluster.node(EU).internal())));
      for (var change : changes.entries()) {
        var request =
            EraseDeletedRequest.newBuilder()
                .setTableId(change.getKey().id())
                .addKey(ProtoBytes.toProto(KeyTuple.encode(change.getValue().key())));
        var _ =
            leader
                .callAny(ErasureStepsGrpc.getEraseDeletedMethod(), request.build())
                .join()
                .orThrow();
      }
    }
  }

  private Set<TableName> feedsWithSecrets(HlcTimestamp since) throws Exception {
    return feedsWithSecrets(since, Set.of(Links.Kind.TABLE, Links.Kind.INDEX));
  }

  private Set<TableName> feedsWithSecrets(HlcTimestamp since, Set<Links.Kind> kinds)
      throws Exception {
    Set<TableName> found = new HashSet<>();
    for (var each : readFeeds(since, kinds).entries()) {
      RowChange change = each.getValue();
      Bytes bytes =
          new ByteWriter()
              .raw(KeyTuple.encode(change.key()))
              .raw(DocumentCodec.encode(change.after().or(change::before).orElse(Document.EMPTY)))
              .toBytes();
      if (new String(bytes.shared(), StandardCharsets.ISO_8859_1).contains("secret")) {
        found.add(each.getKey().name());
      }
    }
    return found;
  }

  /** Reads the feeds of the three tables or their indexes, with chunks. */
  private ListMultimap<TableSpec, RowChange> readFeeds(HlcTimestamp since, Set<Links.Kind> kinds)
      throws Exception {
    ListMultimap<TableSpec, RowChange> changes = ArrayListMultimap.create();
    Backups backups = operator.client(US).backups();
    var catalog = backups.catalog();
    HlcTimestamp end = Cluster.now();
    for (TableSpec table : catalog.directory().sqlTables().inUse().toList()) {
      if (table.visibleName().toString().matches(schema + ".(customers|orders|lines)")
          && kinds.contains(table.attributes().links().kind())) {
        FeedScope scope =
            table.placement().isResidentByHome()
                ? FeedScope.ALL.inDomain(new DomainName(US.name()))
                : FeedScope.ALL;
        Feed feed = backups.feed(table.name(), scope, FeedStart.after(since));
        FeedPage page;
        do {
          page = feed.poll();
          changes.putAll(table, page.changes());
        } while (!page.upTo().isAfter(end));
      }
    }
    return changes;
  }

  private Cluster.Result run(String command) {
    return operator.cluster.run(US, command.replace("%s", schema), attempt -> {});
  }
}
