package dev.isochrone.chaos.application;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.hlc.HlcTimestamp;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * What a life's schema must hold. PostgreSQL has its present. This class remembers its past, and
 * plays back what PostgreSQL lacks: restores and erasures. Not thread-safe.
 */
final class Model {
  /**
   * A moment to which the life may return.
   *
   * @param tableIds our ids of the tables, by their names
   */
  record Moment(int step, HlcTimestamp time, Snapshot snapshot, Map<String, Integer> tableIds) {}

  /** A table that was dropped or rewritten just after the moment. */
  record Kept(Moment moment, Relation table) {}

  private record Erasure(int step, String lineage, String id) {}

  final Sql sql;
  final List<Moment> moments = new ArrayList<>();
  final List<Kept> kept = new ArrayList<>();

  /** The lineages that have ever had a view or a foreign key. */
  final Set<String> referenced = new HashSet<>();

  private final List<Erasure> erasures = new ArrayList<>();
  private int lineages;

  Model(Sql sql) {
    this.sql = sql;
  }

  /**
   * The lineage of a table that is restored from one with the given lineage; of a new table for "".
   */
  String descend(String lineage) {
    return lineage + ++lineages + "/";
  }

  void setLineage(String table, String lineage) throws SQLException {
    sql.run("COMMENT ON TABLE %s IS '%s'".formatted(table, lineage));
  }

  void onSnapshot(Snapshot snapshot) {
    snapshot.tables().stream()
        .filter(table -> !snapshot.isAlone(table))
        .forEach(table -> referenced.add(table.lineage()));
  }

  /** Offers a table for a later undrop, unless that would also bring views or foreign keys. */
  void keep(Moment moment, Relation table) {
    if (table.isTable() && moment.snapshot().isAlone(table)) {
      kept.add(new Kept(moment, table));
    }
  }

  void erase(int step, Relation table, int id) throws SQLException {
    sql.run("DELETE FROM %s WHERE id = %s".formatted(table.name(), id));
    erasures.add(new Erasure(step, table.lineage(), String.valueOf(id)));
  }

  boolean hasErasedSince(Moment moment) {
    return erasures.stream().anyMatch(erasure -> erasure.step() >= moment.step());
  }

  /** The ids that were erased since a moment, from a table or from its restored successors. */
  List<String> erasedSince(Moment moment, Relation table) {
    return erasures.stream()
        .filter(
            erasure ->
                table.isTable()
                    && erasure.step() >= moment.step()
                    && erasure.lineage().startsWith(table.lineage()))
        .map(Erasure::id)
        .toList();
  }

  Relation withoutErased(Moment moment, Relation table) {
    Relation left = table;
    for (String id : erasedSince(moment, table)) {
      left = left.without(id);
    }
    return left;
  }

  /**
   * Creates relations of the past again.
   *
   * @return false, and nothing has changed, if their rows violate a foreign key
   */
  boolean recreate(List<Relation> relations, UnaryOperator<String> lineage) throws SQLException {
    sql.run("BEGIN");
    List<String> rules = new ArrayList<>();
    for (Relation relation : relations) {
      if (relation.isTable()) {
        createWithRows(relation);
        setLineage(relation.name(), lineage.apply(relation.lineage()));
      } else {
        sql.run("CREATE %s %s AS %s".formatted(relation.kind(), relation.name(), relation.query()));
      }
      relation.rules().keySet().forEach(rule -> rules.add(relation.add(rule)));
    }
    rules.sort(Comparator.comparing(rule -> rule.contains("FOREIGN KEY")));
    String state = sql.state(String.join("; ", rules));
    sql.run("END");
    assertThat(state).isIn(Life.DONE, "23503");
    return state.equals(Life.DONE);
  }

  private void createWithRows(Relation table) throws SQLException {
    sql.run("CREATE TABLE %s (%s)".formatted(table.name(), Joiner.on(", ").join(table.columns())));
    for (Row row : table.rows()) {
      insert(table, row);
    }
  }

  private void insert(Relation table, Row row) throws SQLException {
    sql.run(
        table.columns().stream()
            .map(column -> Row.literal(Optional.ofNullable(row.values().get(column.name()))))
            .collect(joining(", ", "INSERT INTO " + table.name() + " VALUES (", ")")));
  }
}
