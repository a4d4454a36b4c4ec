package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** {@link ColumnView} on the definitions that the engine writes. */
class ColumnViewTest {
  private final MemoryStore store = new MemoryStore();
  private final TestSession session = new TestSession(store, TestSession.node(1));

  @ForSeeds(20)
  void show_afterRandomMigrations_agreesWithTheEngine(long seed) throws RefusedException {
    Random random = new Random(seed);
    session.run("CREATE TYPE mood AS ENUM ('ok')");
    session.run("CREATE TABLE t (id int PRIMARY KEY, m mood); COMMENT ON COLUMN t.m IS 'any'");
    List<Document> stored = new ArrayList<>();
    for (int step = 0; step < 25; step++) {
      session.run("ALTER TABLE t " + migration(random));
      Table table = table();
      Object[] row = new Object[table.columns().size() + 1];
      for (int i = 2; i < table.columns().size(); i++) {
        if (random.nextBoolean()) {
          row[i] = (long) random.nextInt();
        }
      }
      row[row.length - 1] = Key.of(1);
      stored.add(table.codec().encode(row).document());
      for (Document document : stored) {
        checkAgreement(table, document);
      }
    }
  }

  private String migration(Random random) {
    String name = "c" + random.nextInt(4);
    String other = "c" + random.nextInt(4);
    if (table().column(name).isEmpty()) {
      return "ADD " + name + (random.nextBoolean() ? " int" : " int DEFAULT " + random.nextInt(99));
    } else if (table().column(other).isEmpty()) {
      return "RENAME " + name + " TO " + other;
    }
    return List.of(
            "DROP " + name, "ALTER " + name + " SET DEFAULT 100", "ALTER " + name + " DROP DEFAULT")
        .get(random.nextInt(3));
  }

  private static void checkAgreement(Table table, Document stored) throws RefusedException {
    ColumnView view = ColumnView.of(table.spec());
    var row = table.codec().decode(Key.of(1), stored);
    Map<String, Value> expected = new HashMap<>();
    for (int i = 1; i < table.columns().size(); i++) {
      SqlColumn column = table.columns().get(i);
      if (row[i] != null
          || column.defaultText().isPresent()
          || stored.fields().containsKey(column.field())) {
        expected.put(column.name(), StoredValues.encode(row[i]));
      }
    }
    Document shown = view.show(stored);
    assertThat(shown.fields()).isEqualTo(expected);
    assertThat(table.codec().decode(Key.of(1), view.toStored(view.resolve(shown)))).isEqualTo(row);
    assertThat(view.impliedBy(stored).with(view.resolveStored(stored, () -> stored)))
        .isEqualTo(shown);
  }

  @Test
  void show_tableAsAnOrmCreatesIt_returnsTheSameDocument() {
    session.run(
        "CREATE TABLE t (id serial PRIMARY KEY, \"unit price\" int, n int NOT NULL DEFAULT 1)");
    Document stored = Document.of(Map.of("unit_price", 1, "n", 1));

    assertThat(ColumnView.of(table().spec()).show(stored)).isSameAs(stored);
  }

  @Test
  void describe_columnsOfEachKindOfType_haveTheirPresentNames() {
    session.run(
        "CREATE EXTENSION citext; CREATE TYPE pair AS (a int, b int); CREATE DOMAIN word AS text COLLATE \"C\"");
    session.run(
        "CREATE TABLE t (a text COLLATE \"de-x-icu\", b citext[], c pair, d word, e inet, f tsvector, g int GENERATED ALWAYS AS (1) STORED, old int)");
    session.run("ALTER TABLE t RENAME old TO h");

    assertThat(ColumnView.describe(table().spec()).columns())
        .map(column -> column.name())
        .containsExactly("a", "b", "c", "d", "e", "f", "g", "h");
  }

  @Test
  void describe_namesThatCollideAsFields_stayDistinct() {
    session.run("CREATE TABLE t (\"a b\" int, a_b int, sql_row_id int)");

    assertThat(ColumnView.describe(table().spec()).columns())
        .map(column -> column.name())
        .containsExactly("a_b_2", "a_b", "sql_row_id_2");
  }

  @Test
  void resolve_valueThatWouldBeLostOrMisplaced_isRefused() throws RefusedException {
    session.run("CREATE TABLE t (id int PRIMARY KEY, gone int, price int)");
    session.run(
        "ALTER TABLE t DROP gone; ALTER TABLE t RENAME price TO was; ALTER TABLE t ADD price int");
    ColumnView view = ColumnView.of(table().spec());
    Document dropped = Document.of(Map.of("gone", 1));
    Document both = Document.of(Map.of("price", 1, "price_2", 2));

    assertThatThrownBy(() -> view.resolve(dropped)).hasMessageContaining("dropped");
    assertThatThrownBy(() -> view.resolve(both)).hasMessageContaining("also given as price_2");
    assertThatThrownBy(() -> view.resolveStored(dropped, () -> both))
        .hasMessageContaining("dropped");
    assertThatThrownBy(() -> view.resolveStored(Document.of(Map.of("price", 3)), () -> both))
        .hasMessageContaining("has taken this name");
    assertThat(view.resolveStored(both, () -> Document.EMPTY))
        .isEqualTo(Document.of(Map.of("was", 1, "price", 2)));
    assertThat(view.resolve(Document.of(Map.of("gone", Value.Null.NULL))))
        .isEqualTo(Document.EMPTY);
  }

  private Table table() {
    return (Table) Schema.of(store.tables()).relation("public", "t").orElseThrow();
  }
}
