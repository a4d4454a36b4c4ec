package dev.isochrone.chaos.application;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** The steps that change rows. The model gets each as a statement. */
final class Writes {
  private Writes() {}

  static void insert(Life life) {
    insert(life, life.table(), life.choose.below(ColumnType.IDS));
  }

  static void insert(Life life, Relation table, int id) {
    life.both(insertOf(life, table, id));
  }

  /** Our sequences have gaps, so the model takes the number that we have drawn. It must be new. */
  static void insertNumbered(Life life) throws SQLException {
    Relation table =
        life.table(each -> each.columns().get(0).options().contains(Relation.IDENTITY));
    life.note("nextval of " + table.name());
    String id =
        life.sql()
            .rows("SELECT nextval(pg_get_serial_sequence('%s', 'id'))".formatted(table.name()))
            .get(0);
    assertThat(table.rows()).extracting(Row::id).doesNotContain(id);
    insert(life, table, Integer.parseInt(id));
  }

  static void update(Life life) {
    life.both(updateOf(life, life.table(), life.choose.below(ColumnType.IDS)));
  }

  static void delete(Life life) {
    life.both(deleteOf(life.table(), life.choose.below(ColumnType.IDS)));
  }

  /** An insert, an update or a deletion. */
  static String any(Life life, Relation table) {
    int id = life.choose.below(ColumnType.IDS);
    return life.choose.of(
        insertOf(life, table, id), updateOf(life, table, id), deleteOf(table, id));
  }

  static String insertOf(Life life, Relation table, int id) {
    Map<String, Optional<Object>> fields = someFields(life, table);
    return upsert(table, id, fields, fields.keySet());
  }

  private static String updateOf(Life life, Relation table, int id) {
    Relation.Column column = life.pick(table.fields());
    String value = Row.literal(column.type().valueOrNull(life.choose));
    return "UPDATE %s SET %s = %s WHERE id = %s".formatted(table.name(), column.name(), value, id);
  }

  static String deleteOf(Relation table, int id) {
    return "DELETE FROM %s WHERE id = %s".formatted(table.name(), id);
  }

  static void truncate(Life life) throws RefusedException {
    Relation table = life.table();
    life.remember();
    life.both("TRUNCATE " + table.name() + life.choose.of("", " CASCADE"));
  }

  static void put(Life life) throws Exception {
    Relation table = life.table(Relation::hasKey);
    int id = life.choose.below(ColumnType.IDS);
    Map<String, Optional<Object>> fields = someFields(life, table);
    overGrpc(
        life,
        upsert(table, id, fields, Lists.transform(table.fields(), Relation.Column::name)),
        () -> life.grpc(table).put(String.valueOf(id), Document.of(fields)));
  }

  static void merge(Life life) throws Exception {
    Relation table = life.table(Relation::hasKey);
    int id = life.choose.below(ColumnType.IDS);
    Map<String, Optional<Object>> fields = someFields(life, table);
    String changes =
        fields.entrySet().stream()
            .map(field -> ", " + field.getKey() + " = " + Row.literal(field.getValue()))
            .collect(joining());
    overGrpc(
        life,
        table.rows().stream().anyMatch(row -> row.id().equals(String.valueOf(id)))
            ? "UPDATE %s SET id = id%s WHERE id = %s".formatted(table.name(), changes, id)
            : upsert(table, id, fields, List.of()),
        () -> life.grpc(table).merge(String.valueOf(id), Document.of(fields)));
  }

  static void remove(Life life) throws Exception {
    Relation table = life.table(Relation::hasKey);
    String id = String.valueOf(life.choose.below(ColumnType.IDS));
    overGrpc(
        life,
        "DELETE FROM %s WHERE id = %s".formatted(table.name(), id),
        () -> life.grpc(table).delete(id));
  }

  /** The call must be refused exactly if the statement violates a constraint of the model. */
  private static void overGrpc(Life life, String statement, Callable<?> call) throws Exception {
    life.note("over gRPC: " + statement);
    String state = life.model.sql.state(statement);
    try {
      var _ = call.call();
      assertThat(state).as("PostgreSQL's answer to an acknowledged write").isEqualTo(Life.DONE);
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.CONSTRAINT_VIOLATED || !state.startsWith("23")) {
        throw e;
      }
    }
  }

  private static Map<String, Optional<Object>> someFields(Life life, Relation table) {
    Map<String, Optional<Object>> fields = new TreeMap<>();
    for (Relation.Column column : table.fields()) {
      if (!life.choose.oneIn(3)) {
        fields.put(column.name(), column.type().valueOrNull(life.choose));
      }
    }
    return fields;
  }

  private static String upsert(
      Relation table, int id, Map<String, Optional<Object>> fields, Collection<String> replaced) {
    String insert =
        "INSERT INTO %s (id%s) VALUES (%s%s)"
            .formatted(
                table.name(),
                fields.keySet().stream().map(name -> ", " + name).collect(joining()),
                id,
                fields.values().stream()
                    .map(value -> ", " + Row.literal(value))
                    .collect(joining()));
    if (!table.hasKey()) {
      return insert;
    }
    return insert
        + " ON CONFLICT (id) DO "
        + (replaced.isEmpty()
            ? "NOTHING"
            : replaced.stream()
                .map(name -> name + " = excluded." + name)
                .collect(joining(", ", "UPDATE SET ", "")));
  }
}
