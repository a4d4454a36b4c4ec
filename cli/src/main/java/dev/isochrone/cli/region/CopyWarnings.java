package dev.isochrone.cli.region;

import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.diagnosis.SurvivingTables;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.cluster.RemovalOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * What the removal of a region means for tables that need copies or heirs in other regions. The
 * command line shows these warnings to the operator.
 *
 * @param allRowsLost the region is lost, and no other region has any of its rows of these tables
 * @param fewerCopies these tables ask for more copies than regions remain
 * @param withoutHeir these tables must survive the loss of a region, and no possible heir remains
 */
record CopyWarnings(
    Region region,
    List<TableName> allRowsLost,
    List<TableName> fewerCopies,
    List<TableName> withoutHeir) {
  /**
   * Finds the warnings in a directory. There are none if the directory no longer has the region.
   */
  static CopyWarnings of(Directory directory, RemovalOrder order) {
    Region region = order.region();
    // Leaves out the sealed regions: those that are lost or removed already.
    List<Region> others =
        directory.regions().keySet().stream()
            .filter(other -> !other.equals(region))
            .filter(other -> directory.departure(other).filter(Departure::isSealed).isEmpty())
            .toList();
    List<TableName> allRowsLost = new ArrayList<>();
    List<TableName> fewerCopies = new ArrayList<>();
    for (TableSpec table : directory.tables().values()) {
      Copies copies = table.placement().copies();
      // Skips the tables that every region stores whole, and those of which this region may have no
      // rows.
      if (table.placement().isStoredWhole()
          || directory.region(region).isEmpty()
          || !directory.mayHold(table, region)) {
        continue;
      }
      if (order.isLost()
          && directory.homes(table).contains(region)
          && others.stream().noneMatch(other -> directory.holds(table, region, other))) {
        allRowsLost.add(table.name());
      }
      long remaining =
          others.stream()
              .filter(other ->
                  directory.departure(other).isEmpty() && directory.mayHold(table, region, other))
              .count();
      if (!copies.isAll() && remaining <= copies.elsewhere()) {
        fewerCopies.add(table.name());
      }
    }
    return new CopyWarnings(
        region,
        allRowsLost,
        fewerCopies,
        SurvivingTables.withoutHeirAfter(directory, order).stream().map(TableSpec::name).toList());
  }

  void addTo(CommandOutput result) {
    result
        .json("all_rows_lost", allRowsLost)
        .json("fewer_copies", fewerCopies)
        .json("without_heir", withoutHeir);
    if (!withoutHeir.isEmpty()) {
      result.text(
          "no heir",
          OutputValue.text(withoutHeir)
              + ": no region remains that may inherit their rows, so commits are refused until you set survive = 'zone'");
    }
    if (!allRowsLost.isEmpty()) {
      result.text(
          "all rows lost",
          OutputValue.text(allRowsLost)
              + ": no other region has a copy of the rows whose home is "
              + region);
    }
    if (!fewerCopies.isEmpty()) {
      result.text(
          "fewer copies",
          OutputValue.text(fewerCopies) + ": too few regions remain for the configured copies");
    }
  }
}
