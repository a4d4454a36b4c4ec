package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

class IndexWriterTest {
  private static final List<String> COLUMNS =
      List.of("a", "b", "a, b", "b, region", "region, a", "b, id");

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
              : "CREATE %s INDEX i%s ON t (%s)"
                  .formatted(
                      random.nextBoolean() ? "UNIQUE" : "",
                      round,
                      COLUMNS.get(random.nextInt(COLUMNS.size())));
      assertThat(builder.stateOf(definition)).isIn("00000", "23505");
      store.interleave(() -> {});
      checkEntries();
      String condition = condition(random);
      assertThat(writer.run("SELECT * FROM t WHERE " + condition))
          .containsExactlyInAnyOrderElementsOf(
              writer.run("SELECT * FROM t WHERE (" + condition + ") IS TRUE"));
    }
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
    Schema schema = Schema.of(store.tables());
    Table table = schema.tables().get(0);
    assertThat(store.tables().all()).hasSameSizeAs(table.specs());
    StoreTransaction transaction = SessionTransaction.beginOwn(store, WriteConcern.HOME, () -> {});
    List<@Nullable Object[]> rows =
        Lists.newArrayList(
            new TableReader(transaction, engine.context(store, transaction))
                .scan(table, Guard.NONE));
    for (Index index : table.allIndexes()) {
      assertThat(index.isValid()).isTrue();
      if (!index.isKey()) {
        // Duplicates in a unique index would be two expected entries with one key.
        List<Row> expected = rows.stream().flatMap(row -> index.entry(row).stream()).toList();
        assertThat(transaction.scan(index.entries().spec(), ScanRange.ALL, Guard.NONE))
            .toIterable()
            .containsExactlyInAnyOrderElementsOf(expected);
      }
    }
    transaction.rollBack();
  }
}
