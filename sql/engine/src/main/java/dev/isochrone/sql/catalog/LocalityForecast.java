package dev.isochrone.sql.catalog;

import com.google.common.collect.Multimaps;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.activity.ObservedStatement;
import dev.isochrone.sql.advice.Choice;
import dev.isochrone.sql.advice.CostModel;
import dev.isochrone.sql.advice.CostModel.Need;
import dev.isochrone.sql.advice.LayoutSearch;
import dev.isochrone.sql.advice.Workload;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rows of {@code isochrone_locality_forecast}. The <b>advice</b> proposes a locality for each
 * table, from the statements that the nodes have observed. For each such statement, the forecast
 * predicts how many calls stay in their region once the advice is applied, and which changes of the
 * schema would make more calls local.
 *
 * <p>To find those changes, it searches the localities a second time, as if missing foreign keys
 * could be added and unique indexes changed. A {@link Need} is a reason why a call needs another
 * region, so a call without needs is local. A {@code Choice} is the locality of one table; it may
 * name a parent table, whose homes the rows follow. Tables are given by their OIDs, with 0 for no
 * parent.
 */
final class LocalityForecast {
  private final LocalityModel model;
  private final Workload workload;

  /** The costs under the advised localities, with today's schema. */
  private final CostModel advised;

  /** The costs under the best localities for a changed schema. */
  private final CostModel changed;

  /**
   * The costs under the localities of {@code changed}, but with today's unique indexes. Its needs
   * show which of those indexes must change.
   */
  private final CostModel withNewKeys;

  private LocalityForecast(LocalityModel model, Runnable checkCancelled) {
    this.model = model;
    workload = model.workload(/* mayChangeSchema= */ false);
    advised = new CostModel(workload, LayoutSearch.run(workload, checkCancelled));
    Workload other = model.workload(/* mayChangeSchema= */ true);
    Map<Integer, Choice> layout = LayoutSearch.run(other, checkCancelled);
    changed = new CostModel(other, layout);
    withNewKeys = new CostModel(workload, layout);
  }

  static void rows(Visible visible, Rows rows) {
    LocalityModel model = new LocalityModel(visible);
    LocalityForecast forecast = new LocalityForecast(model, visible.context()::checkCancelled);
    Multimaps.index(model.statements(), ObservedStatement::shape)
        .asMap()
        .forEach((shape, all) ->
            forecast.fill(
                rows.add().set("query", shape),
                all.stream().flatMap(LocalityModel::callsOf).toList()));
  }

  private void fill(Rows.Row row, List<Workload.Calls> all) {
    List<String> reasons =
        all.stream()
            .flatMap(calls -> advised.needs(calls).stream())
            .map(this::reasonOf)
            .distinct()
            .toList();
    row.set("calls", all.stream().mapToLong(Workload.Calls::count).sum())
        .set("local_calls", localCalls(advised, all))
        .set("reason", Optional.of(String.join("; ", reasons)).filter(any -> !reasons.isEmpty()))
        .set("local_calls_after_changes", localCalls(changed, all))
        .set(
            "schema_changes",
            all.stream()
                .filter(calls -> changed.needs(calls).isEmpty())
                .flatMap(this::changesFor)
                .distinct()
                .toList());
  }

  private static long localCalls(CostModel layout, List<Workload.Calls> all) {
    return all.stream()
        .filter(calls -> layout.needs(calls).isEmpty())
        .mapToLong(Workload.Calls::count)
        .sum();
  }

  private String reasonOf(Need need) {
    String table = Names.quote(model.table(need.table()).name());
    return switch (need.cause()) {
      case READ_ONE_HOME, WRITE_ONE_HOME -> oneHomeOf(model.table(need.table()));
      case READ_ALL_HOMES -> "no condition names the home of " + table;
      case WRITE_GLOBAL -> "writes the global table " + table;
      case SHARED_ROWS, DOUBT -> "users of all regions share the rows of " + table;
      case ABSENT_VALUE -> "looks for a value that " + table + " lacks";
      case UNIQUE_VALUE -> "uniqueness of " + need.constraint();
      case PARENT, CHILDREN -> "foreign key " + need.constraint();
    };
  }

  private String oneHomeOf(Table table) {
    return LocalityModel.hasPartitions(table)
        ? "%s stays in one home, because of PARTITION BY; make it one ordinary table, and ask again"
            .formatted(Names.quote(table.partitionParent().orElse(table).name()))
        : Names.quote(table.name()) + " stays in one home";
  }

  /**
   * Describes the changes of the schema that make these calls local: the missing foreign keys of
   * their tables and of the tables' ancestors, and changes of unique indexes.
   */
  private Stream<String> changesFor(Workload.Calls calls) {
    Footprint footprint = calls.footprint();
    Stream<String> keys =
        Stream.concat(
                footprint.reads().stream().map(Footprint.Read::table),
                footprint.writes().stream().map(Footprint.Write::table))
            .flatMap(table ->
                Stream.iterate(table, oid -> oid != 0, oid -> changed.choice(oid).parent()))
            .filter(oid -> workload.table(oid).lacksKeyFor(changed.choice(oid)))
            .map(this::newKeyOf);
    return Stream.concat(keys, withNewKeys.needs(calls).stream().flatMap(this::remedyOf));
  }

  private String newKeyOf(int table) {
    Choice choice = changed.choice(table);
    return "ALTER TABLE %s ADD FOREIGN KEY (%s) REFERENCES %s;"
        .formatted(nameOf(table), columnOf(table, choice.column()), nameOf(choice.parent()));
  }

  /**
   * Describes how to change the unique index that a need names, so that the call stays local. Empty
   * for other needs.
   */
  private Stream<String> remedyOf(Need need) {
    int table = need.table();
    return workload.table(table).uniques().stream()
        .filter(unique -> unique.name().equals(need.constraint()))
        .map(unique ->
            unique.columns().size() == 1
                ? "Let a sequence or gen_random_uuid() make %s of %s, as its default."
                    .formatted(columnOf(table, unique.columns().get(0)), nameOf(table))
                : "Add %s to the unique index %s of %s."
                    .formatted(
                        columnOf(table, changed.choice(table).column()),
                        Names.quote(unique.name()),
                        nameOf(table)));
  }

  private String nameOf(int table) {
    return LocalityAdvisor.nameOf(model.table(table));
  }

  private String columnOf(int table, int number) {
    return Names.quote(model.table(table).definition().column(number).orElseThrow().name());
  }
}
