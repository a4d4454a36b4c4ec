package dev.isochrone.region.departures;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.departures.DepartureCommand.BeginDeparture;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand.RaiseFormatLevel;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.CommitChanges;
import dev.isochrone.region.tables.FreezeSurvey;
import dev.isochrone.region.tables.LostPublications;
import dev.isochrone.region.tables.TableCommand.DropTable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What an operator gives up in a restore of the global directory, and how that changes the restored
 * copy. A restore follows the loss of the controllers' majority, and continues from the newest copy
 * of the directory that is left. That copy can lack the last changes.
 *
 * <p>The first entry of the restored directory already declares the silent regions lost. So every
 * partition <b>seals</b> them: it takes no more changes from them.
 *
 * @param silent the regions of which no node answers. They may have acted on changes that the copy
 *     lacks, so no restored directory may exist in which they are not sealed
 * @param named the names of the nodes and regions that the operator declares lost for good
 * @param tables the tables that the operator drops
 */
public record RestoreLosses(List<Region> silent, Set<String> named, Set<TableName> tables) {
  /**
   * Completes the staged commits that the lost directory may have published ({@link
   * LostPublications}), and then applies the losses. A publication removes the commit's hidden
   * tables, so these need not be dropped any more. Blocks.
   */
  public GlobalDirectoryState applyTo(GlobalDirectoryState copy, FreezeSurvey freezes)
      throws RefusedException {
    GlobalDirectoryState published =
        new LostPublications(freezes, silent, named, tables).applyTo(copy);
    Set<TableName> remaining = new LinkedHashSet<>(tables);
    copy.sqlTables().inLoads().stream()
        .filter(table -> table.isHidden() && !published.tables().containsKey(table.name()))
        .forEach(table -> remaining.remove(table.name()));
    return new RestoreLosses(silent, named, remaining).applyTo(published);
  }

  /**
   * Returns the copy without the tables and those that they own, such as their indexes, and with
   * the departures of the lost regions begun.
   *
   * <p>The lost regions are the silent ones, and a region that is still joining if the operator has
   * named it. Any other named region has a node that answers, so the restore is refused, unless the
   * copy has declared that region lost already.
   */
  public GlobalDirectoryState applyTo(GlobalDirectoryState copy) throws RefusedException {
    GlobalDirectoryState state = copy;
    for (TableName name : tables) {
      TableSpec table = copy.tables().get(name);
      if (table == null) {
        throw refused("the newest copy has no table " + name);
      }
      state = drop(state, table);
      for (TableSpec linked : copy.sqlTables().linkedTo(name)) {
        state = linked.attributes().links().isOwnedBy(name) ? drop(state, linked) : state;
      }
    }
    Optional<Region> joining = copy.joiningRegion().map(region -> region.spec().region());
    if (joining.isPresent() && named.contains(joining.get().name())) {
      state = seal(state, joining.get());
    }
    for (Region region : copy.directory().regions().keySet()) {
      if (silent.contains(region)) {
        state = seal(state, region);
      } else if (named.contains(region.name())
          && !copy.departures().hasReached(region, Departure.Stage.LOST)) {
        throw refused(
            "a node of %s answers. Stop it if the region is lost; otherwise name only the lost nodes"
                .formatted(region));
      }
    }
    return state;
  }

  /**
   * Drops a table, also one that SQL defines. Normally only SQL may drop such a table, but SQL
   * can't run without a directory. So the definition is cleared first.
   */
  private static GlobalDirectoryState drop(GlobalDirectoryState state, TableSpec table)
      throws RefusedException {
    return CommitChanges.without(state, table)
        .copy(next ->
            next.tables.computeIfPresent(
                table.name(),
                (name, found) -> found.with(found.attributes().withDefinition(Bytes.EMPTY))))
        .apply(new DropTable(table.name(), table.id()))
        .outcome()
        .orThrow();
  }

  /**
   * Declares a region lost. An ordinary departure begins with a survey of the time up to which all
   * other regions have the region's versions. A restore has no such survey. So the departure names
   * the earliest time, and the other regions relay all the lost region's versions to each other.
   */
  private static GlobalDirectoryState seal(GlobalDirectoryState state, Region region)
      throws RefusedException {
    Departure lost =
        new Departure(
            region, state.origin(region).orElseThrow(), Departure.Stage.LOST, HlcTimestamp.MIN);
    CommandResult<GlobalDirectoryState> begun =
        state
            .apply(
                new RaiseFormatLevel(
                    FormatFeature.DIRECTORY_GENERATIONS
                        .level())) // The restore ends an upgrade anyway.
            .state()
            .apply(
                new BeginDeparture(lost, Optional.empty(), List.copyOf(state.regions().keySet())));
    if (begun.refusal().isPresent()) {
      throw refused(
          "the restore must forget %s, but %s. The restore itself drops a table with --drop, and removes a joining region with --without"
              .formatted(region, begun.refusal().get().message()));
    }
    return begun.state();
  }

  private static RefusedException refused(String why) {
    return Refusal.of(RefusalCode.INVALID_REQUEST, why).asException();
  }
}
