package dev.isochrone.sql.catalog;

import dev.isochrone.model.Region;
import dev.isochrone.sql.activity.ObservedStatements.Observation;
import dev.isochrone.sql.activity.ObservedStatements.Source;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Fills the system views that give advice on localities, from the tables and statements that the
 * user may see.
 */
final class LocalityRows {
  private LocalityRows() {}

  /**
   * The rows of {@code isochrone_locality_advice}: suggested statements, in the order in which to
   * run them.
   */
  static void advice(Visible visible, Rows rows) {
    List<Sequence> sequences =
        visible.relations(Sequence.class).stream()
            .filter(each -> LocalityModel.hasOneHome(each.spec()))
            .toList();
    int step = 0;
    for (LocalityAdvisor.Advice advice :
        new LocalityAdvisor(new LocalityModel(visible), visible.context()::checkCancelled)
            .advise(sequences)) {
      rows.add()
          .set("step", ++step)
          .set("statement", advice.statement())
          .set("reason", advice.reason());
    }
  }

  /**
   * The rows of {@code isochrone_missing_homes}. A table with a locality has a list of homes, which
   * can lack a region. This lists each such table with the statement that adds the missing homes.
   * Parents come before their children, which follow them.
   */
  static void missingHomes(Visible visible, Rows rows) {
    List<Table> tables =
        visible.relations(Table.class).stream()
            .filter(table -> table.locality().isPresent())
            .sorted(
                Comparator.comparingInt(table ->
                    table.isGlobal() ? 0 : Reference.homeLineage(visible.schema(), table).size()))
            .toList();
    int step = 0;
    for (Table table : tables) {
      List<String> missing =
          visible.context().store().possibleHomes(table.spec()).stream()
              .map(Region::name)
              .filter(region ->
                  !table.homes().contains(region)
                      && HomeKeys.ofRegion(table.spec(), table.homes(), region).isEmpty())
              .toList();
      if (!missing.isEmpty()) {
        rows.add()
            .set("step", ++step)
            .set("statement", repetition(table))
            .set("regions", String.join(", ", missing));
      }
    }
  }

  /**
   * The statement that sets a table's present locality again, which gives the table its missing
   * homes.
   */
  private static String repetition(Table table) {
    return PlacementOptions.ofLocality(table, table.locality().orElseThrow()).stream()
        .map(option -> option.split("=", 2))
        .filter(option -> !option[0].equals("home_rule")) // It follows from the present homes.
        .map(option -> option[0] + " = " + Names.literal(option[1]))
        .collect(
            Collectors.joining(
                ", ",
                "ALTER TABLE %s.%s SET ("
                    .formatted(Names.quote(table.schema()), Names.quote(table.name())),
                ")"));
  }

  /**
   * The rows of {@code isochrone_remote_statements}: the statements seen at this node that need
   * other regions, with the reasons.
   */
  static void remoteStatements(Visible visible, Rows rows) {
    observed(visible)
        .forEach((source, seen) -> {
          List<String> reasons = seen.reasons();
          if (!reasons.isEmpty() || seen.roundTrips() > 0) {
            rows.add()
                .set("usename", source.user())
                .set("query", source.shape())
                .set("calls", seen.calls())
                .set("round_trips", seen.roundTrips())
                .set(
                    "reason",
                    reasons.isEmpty()
                        ? "some calls, or their transactions, needed rows that are not in this region"
                        : String.join("; ", reasons));
          }
        });
  }

  private static Map<Source, Observation> observed(Visible visible) {
    Context context = visible.context();
    return context
        .activity()
        .node()
        .observed()
        .in(visible.schema().database().oid(), ActivityRows.users(context));
  }
}
