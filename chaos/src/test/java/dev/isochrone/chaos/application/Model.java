package dev.isochrone.chaos.application;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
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
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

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

  /**
   * What an erasure has done in one table.
   *
   * @param ids the rows that must never return
   * @param mayCover also the children that were deleted before, whose last parents the model lacks
   * @param others the lineages of the other tables in use, which keep their rows
   */
  private record Erasure(
      int step, String lineage, List<String> ids, Predicate<String> mayCover, List<String> others) {
    Erasure(
        int step, Relation table, List<String> ids, Predicate<String> mayCover, Snapshot present) {
      this(
          step,
          table.lineage(),
          ids,
          mayCover,
          present.tables().stream()
              .filter(other -> !other.equals(table))
              .map(Relation::lineage)
              .toList());
    }
  }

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

  /** Deletes a row with its descendants, and refreshes the views of all tables that may change. */
  void erase(int step, String name, int id) throws SQLException {
    Snapshot before = Snapshot.read(sql);
    Relation root = before.get(name);
    List<ForeignKey> declared =
        before.foreignKeys().stream().filter(key -> !key.hasAction()).toList();
    for (ForeignKey key : declared) {
      sql.run(key.replace(key.rule().replace("(id)", "(id) ON DELETE CASCADE")));
    }
    sql.run(Writes.deleteOf(root, id));
    for (ForeignKey key : declared) {
      sql.run(key.replace(key.rule()));
    }
    erasures.add(new Erasure(step, root, List.of("" + id), ("" + id)::equals, before));

    Snapshot after = before.withRowsOf(sql);
    List<Relation> changed = Lists.newArrayList(root);
    before.keysTo(root).forEach(key -> changed.add(key.child()));
    for (Relation child : before.descendants(root)) {
      // Without a key, an id does not identify a row.
      Predicate<String> isGone =
          each -> !child.hasKey() || !after.get(child.name()).ids().contains(each);
      List<String> ids = child.hasKey() ? child.ids().stream().filter(isGone).toList() : List.of();
      erasures.add(new Erasure(step, child, ids, isGone, before));
      before.keysTo(child).forEach(key -> changed.add(key.child()));
    }
    if (changed.stream()
        .flatMap(table -> before.readers(table).stream())
        .anyMatch(Relation::isMaterialized)) {
      sql.run("REFRESH MATERIALIZED VIEW m");
    }
  }

  boolean hasErasedSince(Moment moment) {
    return erasures.stream().anyMatch(erasure -> erasure.step() >= moment.step());
  }

  boolean hasErasedSince(Moment moment, Relation table) {
    return erasuresSince(moment, table).findAny().isPresent();
  }

  /** The erasures in a table, and in its restored successors. */
  private Stream<Erasure> erasuresSince(Moment moment, Relation table) {
    return erasures.stream()
        .filter(erasure ->
            table.isTable()
                && erasure.step() >= moment.step()
                && erasure.lineage().startsWith(table.lineage()));
  }

  List<String> erasedSince(Moment moment, Relation table) {
    return erasuresSince(moment, table)
        .filter(erasure -> !erasure.others().contains(table.lineage()))
        .flatMap(erasure -> erasure.ids().stream())
        .toList();
  }

  boolean mayBeErased(Moment moment, Relation table, String id) {
    return erasuresSince(moment, table).anyMatch(erasure -> erasure.mayCover().test(id));
  }

  /** The rows of a moment that no erasure can have taken, neither directly nor with a parent. */
  Snapshot spared(Moment moment) {
    return moment
        .snapshot()
        .without((table, row) -> mayBeErased(moment, table, row.id()))
        .withoutOrphans();
  }

  /** Creates relations of the past again. */
  void recreate(List<Relation> relations, UnaryOperator<String> lineage) throws SQLException {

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
    sql.run(String.join("; ", rules));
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
