package dev.isochrone.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.write.TestSession;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UndropFromHistoryTest {

  private static final String ROWS =
      "SELECT * FROM users u LEFT JOIN orders o ON buyer = u.id ORDER BY 1";
  private static final String INVALID = "SELECT conname FROM pg_constraint WHERE NOT convalidated";

  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);
  private final Backfill backfill =
      new Backfill(engine.library(), store, transaction -> engine.context(store, transaction));
  private HlcTimestamp moment;

  UndropFromHistoryTest() {
    session.run(
        """
        CREATE TABLE users (id serial PRIMARY KEY, boss int REFERENCES users, mail text NOT NULL UNIQUE);
        CREATE TABLE orders (buyer int REFERENCES users);
        INSERT INTO users (mail) VALUES ('a'), ('b');
        INSERT INTO orders VALUES (1), (2)
        """);
    moment = store.now();
  }

  @Test
  void rowsAndColumn_inAnotherDatabase_useItsNames() {
    session.run("CREATE DATABASE shop");
    TestSession shop = new TestSession(store, engine, Map.of("database", "shop"));
    shop.run(
        "CREATE TYPE e AS ENUM ('a', 'b'); CREATE TABLE t (id serial, e e DEFAULT 'a' CHECK (e > 'a')); INSERT INTO t (e) VALUES ('b')");
    var options =
        new RowUndrop.Options(store.now(), /* isCascade= */ true, /* skipsConflicts= */ false);
    Backfill inShop =
        new Backfill(
            engine.library(),
            store,
            transaction ->
                engine.context(
                    store, transaction, StoreLocks.IGNORED, TableName.parse("shop__public.t")));

    shop.run("DELETE FROM t");
    var unused = RowUndrop.run(inShop, idOf("t"), options);
    shop.run("ALTER TABLE t DROP e");
    unused = ColumnUndrop.run(inShop, idOf("t"), "e");

    assertThat(shop.run("TABLE t")).containsExactly("1|b");
  }

  @Test
  void rowsAndColumn_typesHaveChangedSince_areRefused() {
    session.run(
        "CREATE DOMAIN d int; CREATE TYPE e AS ENUM ('a'); ALTER TABLE orders ADD d d; ALTER TABLE users ADD e e");
    session.run("UPDATE orders SET d = 0; UPDATE users SET e = 'a'");
    moment = store.now();
    session.run("DELETE FROM orders");
    session.run("ALTER TABLE users DROP e");
    session.run("ALTER DOMAIN d ADD CHECK (VALUE > 0); ALTER TYPE e RENAME VALUE 'a' TO 'b'");

    assertThatThrownBy(() -> undropRows("orders")).hasMessageContaining("d does not allow");
    assertThatThrownBy(() -> undropColumn("e")).hasMessageContaining("e does not allow");

    session.run("ALTER TYPE e RENAME VALUE 'b' TO 'a'");
    undropColumn("e");
    assertThat(session.run("SELECT e FROM users")).containsExactly("a", "a");
  }

  @Test
  void column_rowHasMovedSince_getsItsValue() {
    session.run("ALTER TABLE users SET (locality = 'by-row')");
    session.run("ALTER TABLE users DROP mail");
    session.run("UPDATE users SET sql_home = 'us-east' WHERE id = 1");

    undropColumn("mail");

    assertThat(session.run("SELECT mail FROM users ORDER BY id")).containsExactly("a", "b");
  }

  @ForSeeds(10)
  void column_rowsMoveMeanwhile_getTheirValues(long seed) {
    session.run("ALTER TABLE users SET (locality = 'by-row')");
    session.run("ALTER TABLE users DROP mail");
    session.run("UPDATE users SET boss = 1");
    Random random = new Random(seed);
    store.interleave(() ->
        session.run(
            "UPDATE users SET sql_home = CASE id WHEN %s THEN 'us-east' ELSE 'eu-west' END"
                .formatted(1 + random.nextInt(2))));

    undropColumn("mail");

    store.interleave(() -> {});
    assertThat(session.run("SELECT mail FROM users ORDER BY id")).containsExactly("a", "b");
  }

  @Test
  void rows_oneHasMovedSince_doesNotReturnTwice() {
    session.run("ALTER TABLE orders SET (locality = 'by-row')");
    var options =
        new RowUndrop.Options(store.now(), /* isCascade= */ false, /* skipsConflicts= */ true);
    session.run("DELETE FROM orders WHERE buyer = 2; UPDATE orders SET sql_home = 'us-east'");

    var _ = RowUndrop.run(backfill, idOf("orders"), options);

    assertThat(session.run("TABLE orders")).containsExactlyInAnyOrder("1", "2");
  }

  @Test
  void rows_parentsInLaterBatches_returnWithIndexesKeysAndSequence() {
    session.run("INSERT INTO users (boss, mail) SELECT 2100, n FROM generate_series(3, 2100) n");
    List<String> before = session.run(ROWS);
    moment = store.now();
    session.run(
        "BEGIN; TRUNCATE users RESTART IDENTITY CASCADE; COMMIT; SELECT nextval('users_id_seq')");

    undropRows("users");

    assertThat(session.run(ROWS)).isEqualTo(before);
    assertThat(session.run(INVALID)).isEmpty();
    assertThat(session.run("INSERT INTO users (mail) VALUES ('c') RETURNING id"))
        .containsExactly("2101");
    assertThat(session.stateOf("INSERT INTO users (mail) VALUES ('a')")).isEqualTo("23505");
  }

  @Test
  void rows_regionalSequence_continuesAfterThemInEachRegion() {
    session.run(
        "ALTER SEQUENCE users_id_seq SET (locality = 'regional'); INSERT INTO users VALUES (5000, NULL, 'c')");
    moment = store.now();
    session.run("TRUNCATE users RESTART IDENTITY CASCADE");
    undropRows("users");

    String next = "SELECT nextval('users_id_seq')";
    assertThat(session.run(next)).containsExactly("5001");
    assertThat(new TestSession(store.in("us-east"), TestSession.node(2)).run(next))
        .containsExactly("5120");
  }

  @Test
  void rows_sequenceIsFurther_doesNotSetItBack() {
    session.run(
        "TRUNCATE users CASCADE; SELECT setval('users_id_seq', 70), nextval('users_id_seq')");
    undropRows("users");
    assertThat(session.run("SELECT nextval('users_id_seq') > 71")).containsExactly("t");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1, NULL, 'new'", "9, NULL, 'a'"})
  void rows_newerRowConflicts_isRefusedWholeOrSkipsThatRow(String newer) {
    session.run("TRUNCATE users CASCADE");
    String kept = session.run("INSERT INTO users VALUES (" + newer + ") RETURNING id, mail").get(0);

    assertThatThrownBy(() -> undropRows("users")).hasMessageContaining("--skip-conflicts");
    assertThat(session.run("SELECT id, mail FROM users")).containsExactly(kept);
    assertThat(session.run(INVALID)).isEmpty();

    var skipping =
        new RowUndrop.Options(moment, /* isCascade= */ false, /* skipsConflicts= */ true);
    assertThat(RowUndrop.run(backfill, idOf("users"), skipping))
        .containsExactly("users: inserted 1 of the 2 rows of that moment");
    assertThat(session.run("SELECT id, mail FROM users")).containsExactlyInAnyOrder(kept, "2|b");
  }

  @Test
  void rows_lastRowIsSkipped_itsIdIsNotUsedAgain() {
    session.run("TRUNCATE users RESTART IDENTITY CASCADE; INSERT INTO users VALUES (0, NULL, 'b')");
    var skipping = new RowUndrop.Options(moment, /* isCascade= */ true, /* skipsConflicts= */ true);
    assertThat(RowUndrop.run(backfill, idOf("users"), skipping))
        .anyMatch(note -> note.contains("no parent"));
    assertThat(session.run("SELECT nextval('users_id_seq')")).containsExactly("3");
  }

  @Test
  void rows_parentIsGone_keepsTheOrphanAndSaysSo() {
    session.run("TRUNCATE orders; DELETE FROM users WHERE id = 1");
    assertThat(undropRows("orders")).anyMatch(note -> note.contains("some rows have no parent"));
    assertThat(session.run("TABLE orders")).hasSize(2);
    assertThat(session.run(INVALID)).containsExactly("orders_buyer_fkey");
  }

  @Test
  void rows_tableWasReplacedSince_comeFromItsPredecessor() {
    session.run("TRUNCATE users CASCADE; ALTER TABLE users ADD n int DEFAULT 7, ADD s serial");
    session.run("ALTER TABLE users DROP boss, DROP s, ADD t serial");
    undropRows("users");
    assertThat(undropRows("users")).contains("users: inserted 0 of the 2 rows of that moment");
    assertThat(session.run("SELECT mail, n, t > 0 FROM users"))
        .containsExactlyInAnyOrder("a|7|t", "b|7|t");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER mail TYPE text USING upper(mail)",
        "DROP CONSTRAINT users_pkey CASCADE",
        "ADD CHECK (id > 1)",
        "ADD n int NOT NULL"
      })
  void rows_noLongerFit_areRefused(String change) {
    session.run("TRUNCATE users CASCADE; ALTER TABLE users " + change);
    assertThatThrownBy(() -> undropRows("users"))
        .hasMessageFindingMatch("rewritten|violated|null values");
    assertThat(session.run("TABLE users")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ALTER TABLE users ADD s serial"})
  void column_rowsWereWrittenSince_hasTheValuesBeforeTheDrop(String rewrite) {
    session.run(
        """
        INSERT INTO users (mail) VALUES ('c'), ('d');
        ALTER TABLE users ADD n int DEFAULT 7;
        ALTER TABLE users ALTER n SET DEFAULT 8;
        UPDATE users SET n = nullif(id, 2) WHERE id > 1;
        ALTER TABLE users DROP n;
        UPDATE users SET boss = 4 WHERE id < 4;
        INSERT INTO users (mail, boss) VALUES ('e', 4);
        """
            + rewrite);

    undropColumn("n");

    assertThat(session.run("SELECT coalesce(n, 0), coalesce(boss, 0) FROM users ORDER BY id"))
        .containsExactly("7|4", "0|4", "3|4", "4|0", "8|4");
  }

  @Test
  void column_droppedByANodeWhoseClockIsBehind_keepsTheLastUpdate() {
    session.run("UPDATE users SET boss = 1");
    session.run("UPDATE users SET boss = NULL");
    store.setClockLag(1);
    session.run("ALTER TABLE users DROP boss");

    undropColumn("boss");

    assertThat(session.run("SELECT count(boss) FROM users")).containsExactly("0");
  }

  @Test
  void column_noRowWasWritten_writesNoneAndBringsNotNull() {
    session.run("ALTER TABLE users DROP mail");
    long lastWrite = store.lastCommitOf("users");

    assertThat(undropColumn("mail"))
        .anyMatch(note -> note.contains("users_mail_key stays dropped"));

    assertThat(store.lastCommitOf("users")).isEqualTo(lastWrite);
    assertThat(session.stateOf("INSERT INTO users DEFAULT VALUES")).isEqualTo("23502");
  }

  @Test
  void column_nameWasReused_needsARenameAndKeepsBoth() {
    session.run(
        "ALTER TABLE users DROP mail, ADD mail int; INSERT INTO users DEFAULT VALUES; UPDATE users SET mail = id");
    assertThatThrownBy(() -> undropColumn("mail")).hasMessageContaining("rename that first");
    session.run("ALTER TABLE users RENAME mail TO later");

    assertThat(undropColumn("mail")).anyMatch(note -> note.contains("lacks NOT NULL"));
    assertThat(session.run("SELECT concat(later, mail) FROM users ORDER BY id"))
        .containsExactly("1a", "2b", "3");
  }

  @Test
  void column_typeOrSequenceIsGone_returnsWithoutItsDefault() {
    session.run("CREATE TYPE state AS ENUM ('new'); ALTER TABLE users ADD s state DEFAULT 'new'");
    session.run(
        "ALTER TABLE users DROP id CASCADE; DROP TYPE state CASCADE; UPDATE users SET boss = 0");

    assertThat(undropColumn("s")).anyMatch(note -> note.contains("lacks its default"));
    assertThat(undropColumn("id")).anyMatch(note -> note.contains("lacks its default"));
    assertThat(session.run("SELECT id, s, pg_typeof(s) FROM users ORDER BY mail"))
        .containsExactly("1|new|text", "2|new|text");
  }

  @Test
  void column_droppedBelowLevel4_isNotRemembered() {
    store.setFormatLevel(3);
    session.run("ALTER TABLE users DROP mail");
    store.setFormatLevel(4);
    assertThatThrownBy(() -> undropColumn("mail")).hasMessageContaining("keeps no dropped column");
  }

  @Test
  void column_rowsAreWrittenMeanwhile_losesNoWrite() {
    session.run("ALTER TABLE users ADD n int DEFAULT 0, DROP mail");
    AtomicInteger writes = new AtomicInteger();
    store.interleave(() -> {
      session.run("UPDATE users SET n = n + 1");
      writes.incrementAndGet();
    });
    undropColumn("mail");
    store.interleave(() -> {});
    assertThat(session.run("SELECT mail, n FROM users ORDER BY id"))
        .containsExactly("a|" + writes, "b|" + writes);
  }

  @Test
  void undrop_failsAtAnyStep_isFinishedByTheNextOne() {
    failAtEachStep("TRUNCATE users RESTART IDENTITY CASCADE", test -> test.undropRows("users"));
    failAtEachStep(
        "ALTER TABLE users DROP mail; UPDATE users SET boss = NULL",
        test -> test.undropColumn("mail"));
  }

  private void failAtEachStep(String mistake, Consumer<UndropFromHistoryTest> undrop) {
    AtomicInteger left = new AtomicInteger();
    for (int step = 1; left.get() <= 0; step++) {
      var test = new UndropFromHistoryTest();
      test.session.run(mistake);
      left.set(step);
      test.store.interleave(() -> {
        if (left.decrementAndGet() == 0) {
          throw SqlState.ADMIN_SHUTDOWN.error("the node is stopping");
        }
      });
      try {
        undrop.accept(test);
      } catch (SqlException e) {
        undrop.accept(test);
      }
      test.store.interleave(() -> {});
      assertThat(test.session.run(ROWS)).as("step %s", step).isEqualTo(session.run(ROWS));
    }
  }

  @CanIgnoreReturnValue
  private List<String> undropRows(String table) {
    return RowUndrop.run(
        backfill,
        idOf(table),
        new RowUndrop.Options(moment, /* isCascade= */ true, /* skipsConflicts= */ false));
  }

  @CanIgnoreReturnValue
  private List<String> undropColumn(String name) {
    return ColumnUndrop.run(backfill, idOf("users"), name);
  }

  private int idOf(String table) {
    return store.tables().all().stream()
        .filter(each -> each.name().table().equals(table))
        .findAny()
        .orElseThrow()
        .id();
  }
}
