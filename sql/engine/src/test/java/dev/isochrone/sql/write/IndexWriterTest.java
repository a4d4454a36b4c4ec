package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Json;
import dev.isochrone.testing.ForSeeds;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexWriterTest {
  private static final List<String> SHAPES =
      List.of(
          "(a)",
          "(b DESC)",
          "(a DESC NULLS LAST, b)",
          "(b NULLS FIRST, region)",
          "(region, a DESC)",
          "(b, id)",
          "(abs(a))",
          "(b) WHERE a > 0",
          "(region, length(b)) INCLUDE (a)",
          "(a) INCLUDE (b) WHERE id < 15");

  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession writer = new TestSession(store, engine);
  private final TestSession builder = new TestSession(store, engine);

  @ForSeeds(8)
  void entries_afterRandomWritesRollbacksAndBuilds_equalTheirTable(long seed) {
    Random random = new Random(seed);
    String key = seed % 2 == 0 ? ", PRIMARY KEY (region, id)" : "";
    builder.run(
        "CREATE TABLE t (region text, id int, a numeric, b text"
            + key
            + ") WITH (home_column = region)");
    for (int round = 0; round < 12; round++) {
      write(random);
      store.interleave(() -> write(random));
      String definition =
          random.nextInt(4) == 0
              ? "DROP INDEX IF EXISTS i" + random.nextInt(round + 1)
              : "CREATE %s INDEX CONCURRENTLY i%s ON t %s"
                  .formatted(
                      random.nextBoolean() ? "UNIQUE" : "",
                      round,
                      SHAPES.get(random.nextInt(SHAPES.size())));
      assertThat(builder.stateOf(definition)).isIn("00000", "23505");
      if (round % 6 == 5) {
        builder.run("REINDEX TABLE CONCURRENTLY t");
      }
      store.interleave(() -> {});
      checkEntries();
      String condition = condition(random);
      assertThat(writer.run("SELECT * FROM t WHERE " + condition))
          .containsExactlyInAnyOrderElementsOf(
              writer.run("SELECT * FROM t WHERE (" + condition + ") IS TRUE"));
    }
  }

  @Test
  void reindex_indexOfTheFirstFormat_addsNullsAndDirections() {
    store.setFormatLevel(3);
    writer.run(
        "CREATE TABLE t (id int PRIMARY KEY, a int); CREATE INDEX i ON t (a DESC); INSERT INTO t VALUES (1, 1), (2, NULL)");
    assertThat(writer.stateOf("CREATE INDEX ON t (a) WHERE id > 0")).isEqualTo("0A000");
    store.setFormatLevel(4);
    writer.run("INSERT INTO t VALUES (3, 2), (4, NULL)");
    assertThat(index().table().object().definition().formatLevel()).isEqualTo(3);
    assertThat(ids(List.of(), Optional.empty(), Optional.empty())).containsExactly("1", "3");

    writer.run("REINDEX INDEX i");

    assertThat(index().table().object().definition().formatLevel()).isEqualTo(4);
    assertThat(ids(List.of(), Optional.empty(), Optional.empty()))
        .containsExactly("2", "4", "3", "1");
    checkEntries();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ASC", "DESC", "NULLS FIRST", "DESC NULLS LAST"})
  void ranges_anyOrder_haveExactlyTheRowsOfTheirBounds(String order) {
    String keys = "a %s, b %1$s".formatted(order);
    writer.run(
        "CREATE TABLE t (id serial PRIMARY KEY, a int, b text); CREATE INDEX i ON t ("
            + keys
            + ")");
    writer.run(
        "INSERT INTO t (a, b) SELECT * FROM unnest('{-300,0,1,NULL}'::int[]) a, unnest(ARRAY['', 'x', 'xx', NULL]) b");
    Function<String, List<String>> select =
        where ->
            writer.run("SELECT id FROM t WHERE (%s) IS TRUE ORDER BY %s".formatted(where, keys));
    for (String orEqual : List.of("", "=")) {
      var zero = Optional.of(new EntryCodec.Bound(List.of(0L), !orEqual.isEmpty()));
      var text = Optional.of(new EntryCodec.Bound(List.of("x"), !orEqual.isEmpty()));
      var both = Optional.of(new EntryCodec.Bound(List.of(0L, "x"), !orEqual.isEmpty()));
      assertThat(ids(List.of(), zero, Optional.empty()))
          .isEqualTo(select.apply("a >" + orEqual + " 0"));
      assertThat(ids(Collections.singletonList(null), Optional.empty(), text))
          .isEqualTo(select.apply("a IS NULL AND b <" + orEqual + " 'x'"));
      assertThat(ids(List.of(), both, both))
          .isEqualTo(
              select.apply("(a, b) >%s (0, 'x') AND (a, b) <%1$s (0, 'x')".formatted(orEqual)));
    }
  }

  @Test
  void entries_ofNulls_useAllBuckets() {
    writer.run(
        "CREATE TABLE t (id int PRIMARY KEY, a int); CREATE INDEX i ON t (a); INSERT INTO t SELECT generate_series(1, 200)");

    assertThat(
            entries(List.of(ScanRange.ALL)).stream().map(entry -> entry.key().prefix(1)).distinct())
        .hasSize(16);
  }

  @Test
  void coveredRow_afterAnUpdateToEqualValues_hasTheirNewForm() {
    writer.run(
        "CREATE TABLE t (id int PRIMARY KEY, a numeric, j jsonb, other int); CREATE UNIQUE INDEX i ON t (a) INCLUDE (j)");
    writer.run("INSERT INTO t VALUES (7, 1, '2', 3); UPDATE t SET a = 1.0; UPDATE t SET j = '2.0'");

    assertThat(Arrays.toString(index().coveredRow(entries(List.of(ScanRange.ALL)).get(0))))
        .startsWith("[7, 1.0, " + Json.parse("2.0") + ", null");
    assertThat(index().covers(List.of(0, 1, 2))).isTrue();
    assertThat(index().covers(List.of(3))).isFalse();
  }

  private Index index() {
    return (Index) engine.schemaOf(store.tables()).relation("public", "i").orElseThrow();
  }

  private List<String> ids(
      List<@Nullable Object> prefix,
      Optional<EntryCodec.Bound> lower,
      Optional<EntryCodec.Bound> upper) {
    return Lists.transform(
        entries(index().entries().ranges(prefix, lower, upper)),
        entry -> String.valueOf(index().coveredRow(entry)[0]));
  }

  private List<Row> entries(List<ScanRange> ranges) {
    EntryCodec codec = index().entries();
    var order = new RowScan.Order(codec.skipped(), ScanDirection.ASCENDING, 1);
    SqlTransaction transaction = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    List<Row> entries =
        Lists.newArrayList(
            transaction.table(codec.spec()).scan(RowScan.of(ranges, order), Guard.NONE));
    transaction.rollBack();
    return entries;
  }

  private void write(Random random) {
    writer.run("BEGIN");
    for (int i = random.nextInt(4); i > 0; i--) {
      writer.run("SAVEPOINT s");
      String state = writer.stateOf(statement(random));
      assertThat(state).isIn("00000", "23505");
      if (!state.equals("00000") || random.nextInt(5) == 0) {
        writer.run("ROLLBACK TO s");
      }
    }
    writer.run(random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
  }

  private static String statement(Random random) {
    String row =
        "(%s, %s, %s, %s)"
            .formatted(region(random), random.nextInt(20), number(random), text(random));
    return switch (random.nextInt(8)) {
      case 0 -> "DELETE FROM t WHERE " + condition(random);
      case 1 -> "UPDATE t SET a = " + number(random) + " WHERE " + condition(random);
      case 2 -> "UPDATE t SET a = -a, b = " + text(random) + " WHERE id = " + random.nextInt(20);
      case 3 ->
          "UPDATE t SET id = 19 - id, region = " + region(random) + " WHERE " + condition(random);
      case 4 -> "INSERT INTO t VALUES " + row + " ON CONFLICT DO NOTHING";
      default -> "INSERT INTO t VALUES " + row;
    };
  }

  private static String condition(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> "a = " + number(random);
      case 1 ->
          "a BETWEEN "
              + number(random)
              + " AND "
              + number(random)
              + " AND region = "
              + region(random);
      case 2 -> "b = " + text(random) + " AND region = " + region(random);
      default -> "b > " + text(random) + " AND a < " + number(random);
    };
  }

  private static String region(Random random) {
    return random.nextBoolean() ? "'eu-west'" : "'us-east'";
  }

  private static String number(Random random) {
    return random.nextInt(6) == 0
        ? "NULL"
        : (random.nextInt(30) - 15) + (random.nextBoolean() ? ".0" : "");
  }

  private static String text(Random random) {
    return random.nextInt(6) == 0 ? "NULL" : "'" + "x".repeat(random.nextInt(30)) + "'";
  }

  private void checkEntries() {
    Schema schema = engine.schemaOf(store.tables());
    Table table = schema.tables().get(0);
    assertThat(store.tables().all()).hasSameSizeAs(table.specs());
    SqlTransaction transaction = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    List<@Nullable Object[]> rows =
        Lists.newArrayList(
            new TableReader(transaction, engine.context(store, transaction))
                .scan(table, Guard.NONE));
    for (Index index : table.allIndexes()) {
      assertThat(index.isValid()).isTrue();
      if (!index.isKey()) {
        // Duplicates in a unique index would be two expected entries with one key.
        List<Row> expected = rows.stream().flatMap(row -> index.entry(row).stream()).toList();
        assertThat(transaction.table(index.entries().spec()).scan(RowScan.ALL, Guard.NONE))
            .toIterable()
            .containsExactlyInAnyOrderElementsOf(expected);
      }
    }
    transaction.rollBack();
  }
}
