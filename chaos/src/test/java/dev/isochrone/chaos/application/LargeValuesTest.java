package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.Backups;
import dev.isochrone.client.Feed;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PreferQueryMode;

/**
 * Values that don't fit a row, in two regions. The case file {@code large-values} has their SQL.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeValuesTest {
  private static final int MAX = 16 << 20;

  /** A text of five chunks, which all differ, also from those of other ids. */
  private static final String BODY = "repeat(md5(id::text) || '.', 36000)";

  private Operator operator;
  private Path dir;
  private Sql sql;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    operator = new Operator(dir, /* round= */ 0);
  }

  @BeforeEach
  void connect() throws SQLException {
    sql = operator.cluster.connectSql(EU);
  }

  @AfterEach
  void disconnect() throws SQLException {
    sql.close();
  }

  @AfterAll
  void stop() {
    operator.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "bytea", "json", "jsonb", "text[]"})
  void largestValue_throughEachProtocol_isReadInAnotherRegion(String type) throws Exception {
    String value =
        switch (type) {
          case "text" -> "é" + hex(MAX - 2);
          case "bytea" -> "\\x" + hex(2 * MAX);
          case "text[]" -> "{" + hex(MAX / 2) + "," + hex(MAX / 2 - 16) + "}";
          default -> "[\"" + hex(MAX - 4) + "\"]";
        };
    sql.run(
        "DROP TABLE IF EXISTS files, owners",
        "CREATE TABLE owners (id serial PRIMARY KEY)",
        "INSERT INTO owners VALUES (1)",
        "CREATE TABLE files (id serial PRIMARY KEY, name text UNIQUE, owner int DEFAULT 1 REFERENCES owners ON DELETE CASCADE, body "
            + type
            + ")");
    try (var insert = sql.connection().prepareStatement("INSERT INTO files (body) VALUES (?)")) {
      insert.setObject(1, value, Types.OTHER);
      insert.execute();
    }
    BaseConnection connection = sql.connection().unwrap(BaseConnection.class);
    connection
        .getCopyAPI()
        .copyIn("COPY files (body) FROM STDIN", new StringReader(value.replace("\\", "\\\\")));
    connection.getQueryExecutor().setPreferQueryMode(PreferQueryMode.SIMPLE);
    sql.run("INSERT INTO files (body) VALUES ('" + value + "')");
    assertThat(sql.rows("UPDATE files SET name = id WHERE id + 0 = 2 RETURNING body"))
        .map(value::equals)
        .containsExactly(true);
    try (Sql far = operator.cluster.connectSql(US)) {
      assertThat(far.rows("SELECT body FROM files"))
          .map(value::equals)
          .containsExactly(true, true, true);
    }
    sql.run("DELETE FROM owners");
    assertThat(storedRows("files")).isZero();
  }

  @Test
  void insert_beyondTheLimits_isRefused() throws Exception {
    sql.run("CREATE TABLE limited (a text, b text)");
    assertThatThrownBy(() -> sql.run("INSERT INTO limited VALUES ('x" + hex(MAX) + "')"))
        .hasMessageContaining("has 16777217 bytes; the maximum is 16 MiB");
    assertThatThrownBy(
            () -> sql.run("INSERT INTO limited SELECT x, x FROM repeat('x', 16000000) x"))
        .hasMessageContaining("the maximum is 30 MiB");
    assertThat(storedRows("limited")).isZero();
  }

  @Test
  void write_rowNeedsFewerChunks_leavesNoneBehind() throws Exception {
    fill("shrunk");
    sql.run(
        "UPDATE shrunk SET body = body || body WHERE id = 1",
        "UPDATE shrunk SET body = " + BODY,
        "UPDATE shrunk SET id = id + 1");
    assertThat(storedRows("shrunk")).isEqualTo(18);
    sql.run("UPDATE shrunk SET body = '' WHERE id = 2");
    assertThat(storedRows("shrunk")).isEqualTo(13);
    sql.run(
        "ALTER TABLE shrunk DROP body",
        "BEGIN",
        "CREATE INDEX ON shrunk (n)",
        "DELETE FROM shrunk",
        "COMMIT");
    assertThat(storedRows("shrunk")).isZero();
  }

  @Test
  void update_waitsForAnotherWriter_seesItsValue() throws Exception {
    fill("contended");
    try (Sql other = operator.cluster.connectSql(EU)) {
      sql.run("BEGIN", "UPDATE contended SET body = body || 'x'");
      var waiting = operator.cluster.startBlocked(other, "UPDATE contended SET body = body || 'y'");
      sql.run("COMMIT");
      assertThat(waiting.get()).isEqualTo(Life.DONE);
    }
    sql.run(
        "BEGIN ISOLATION LEVEL SERIALIZABLE",
        "UPDATE contended SET body = replace(body, 'xy', '') WHERE body LIKE '%xy'",
        "COMMIT");
    assertIntact("contended", 3);
  }

  @Test
  void grpc_largeRow_hidesItsChunksAndKeepsThem() throws Exception {
    fill("shown");
    HlcTimestamp before = Cluster.now();
    Table table = operator.client(EU).table("shown");
    var unused = table.merge("1", Document.of(Map.of("n", 7)));
    Document row = table.get("1").document().orElseThrow();
    assertThatThrownBy(() -> table.put("2", row)).hasMessageContaining("large value");
    assertThatThrownBy(() -> table.delete(KeyForm.of(1, "body.0.chunk")))
        .isInstanceOf(RefusedException.class);
    assertThat(count(table.scan(ScanRange.ALL))).isEqualTo(3);
    try (Transaction transaction = operator.client(EU).begin()) {
      assertThat(count(transaction.scan(table, ScanRange.ALL, ScanOptions.DEFAULT))).isEqualTo(3);
    }
    assertIntact("shown", 3);
    assertThat(run("export shown " + dir.resolve("shown.jsonl")).output()).contains("COPY");
    unused = table.delete("3");
    assertThat(storedRows("shown")).isEqualTo(12);
    Feed feed = table.watch(FeedScope.ALL, FeedStart.after(before));
    List<Key> changed = new ArrayList<>();
    HlcTimestamp end = Cluster.now();
    Cluster.eagerly()
        .until(
            feed::poll,
            page -> {
              page.changes().forEach(change -> changed.add(change.key()));
              return page.upTo().isAfter(end);
            });
    assertThat(changed).containsExactlyInAnyOrder(Key.of(1), Key.of(3));
  }

  @Test
  void undrop_ofRowsColumnAndTable_bringsValuesBack() throws Exception {
    fill("undone");
    HlcTimestamp before = Cluster.now();
    sql.run("TRUNCATE undone");
    assertThat(storedRows("undone")).isZero();
    run("table undrop undone --as-of " + before).requireDone();
    sql.run("ALTER TABLE undone DROP body", "UPDATE undone SET n = 1 WHERE id > 1");
    run("table undrop undone --column body").requireDone();
    sql.run("DROP TABLE undone");
    run("table undrop undone").requireDone();
    assertIntact("undone", 3);
  }

  @Test
  void restore_afterRewriteAndErasure_hasTheOtherValues() throws Exception {
    sql.run("CREATE TABLE saved AS SELECT id, " + BODY + " AS body FROM generate_series(1, 2) id");
    operator.backup.reach(Cluster.now());
    sql.run("INSERT INTO saved SELECT id, " + BODY + " FROM generate_series(3, 4) id");
    HlcTimestamp before = Cluster.now();
    sql.run("ALTER TABLE saved ADD PRIMARY KEY (id)");
    run("erase saved 2 --yes").requireDone();
    assertIntact("saved", 3);
    operator.backup.reach(Cluster.now());
    run("restore --table saved --as restored --at " + before + " --from " + operator.backup.place)
        .requireDone();
    assertIntact("restored", 3);
  }

  @Test
  void ttl_rowExpires_takesOnlyItsChunks() throws Exception {
    fill("expiring");
    sql.run(
        "ALTER TABLE expiring ADD until timestamptz",
        "UPDATE expiring SET until = '2000-01-01' WHERE id = 1");
    run("table alter expiring --ttl until").requireDone();
    Cluster.patiently().until(() -> storedRows("expiring") <= 12);
    assertIntact("expiring", 2);
  }

  @Test
  void continuousView_largeValueChanges_follows() throws Exception {
    fill("viewed");
    sql.run(
        "CREATE MATERIALIZED VIEW sizes WITH (refresh = 'continuous') AS SELECT sum(length(body)) FROM viewed",
        "UPDATE viewed SET body = body || 'x'");
    Cluster.patiently().until(() -> sql.rows("TABLE sizes"), List.of("3564003")::equals);
  }

  @Test
  void failover_afterASplit_keepsValues() throws Exception {
    fill("inherited");
    operator.cluster.split(EU);
    assertIntact("inherited", 3);
    operator.disturb();
    sql.close();
    sql = operator.cluster.connectSql(US);
    sql.run(
        "UPDATE inherited SET n = 1",
        "INSERT INTO inherited SELECT id, " + BODY + " FROM abs(4) id");
    operator.proceed();
    assertIntact("inherited", 4);
    sql.run("SET isochrone.consistency = 'snapshot'");
    assertIntact("inherited", 4);
  }

  private void fill(String table) throws SQLException {
    sql.run(
        "CREATE TABLE " + table + " (id serial PRIMARY KEY, body text, n int)",
        "INSERT INTO " + table + " SELECT id, " + BODY + " FROM generate_series(1, 3) id");
  }

  private void assertIntact(String table, int rows) throws Exception {
    assertThat(sql.rows("SELECT body = " + BODY + " FROM " + table))
        .hasSize(rows)
        .containsOnly("t");
    assertThat(storedRows(table)).isEqualTo(6 * rows);
  }

  /** Counts chunks too. */
  private int storedRows(String table) throws RefusedException {
    Backups backups = operator.client(EU).backups();
    var catalog = backups.catalog();
    var spec = catalog.directory().table(TableName.parse(table)).orElseThrow();
    return count(
        backups.scan(catalog, spec, ScanOptions.DEFAULT.withLevel(ReadLevel.asOf(Cluster.now()))));
  }

  private static int count(RowScan scan) throws RefusedException {
    try (scan) {
      int rows = 0;
      while (scan.next().isPresent()) {
        rows++;
      }
      return rows;
    }
  }

  private Cluster.Result run(String command) {
    return operator.cluster.run(EU, command, attempt -> {});
  }

  private static String hex(int length) {
    byte[] bytes = new byte[length / 2];
    new Random(length).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
