package dev.isochrone.region.departures;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.Succession;
import dev.isochrone.region.departures.DepartureCommand.BeginDeparture;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.region.tables.CommitChanges;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Applies the commands that remove regions from the cluster. Pure. A <b>departure</b> has two
 * steps:
 *
 * <ol>
 *   <li>{@code begin} records the region as leaving, or as lost ({@code Departure.isSealed}) if it
 *       is gone for good. The region takes no more writes. Regions that will store its rows but
 *       lack them become <b>learners</b>: they get the rows, and serve none yet.
 *   <li>{@code end} follows once all other regions have the same versions of the region's rows. It
 *       removes the region, and gives the rows new homes ({@link HomeSuccession}).
 * </ol>
 *
 * <p>A departure begins only if all pending ones can end, for example because every table has an
 * heir. Until the end, {@code Overlaps} refuses the operations that could change that.
 */
record DepartureChanges(GlobalDirectoryState state) {

  /**
   * Begins a departure, or declares a leaving region lost. It builds the next state first, and then
   * checks that state. A region that has not placed its partitions has no rows, and is removed at
   * once.
   */
  CommandResult<GlobalDirectoryState> begin(BeginDeparture begin) {
    Departure departure = begin.departure();
    Region region = departure.region();
    Optional<Region> earlierHeir = state.departures().preferredHeir(region);
    if (state.departures().hasReached(region, departure.stage())) {
      // The request is a repetition. It succeeds, unless it names another heir for a pending
      // departure.
      return state.departures().isRemoved(region)
              || begin.heir().isEmpty()
              || begin.heir().equals(earlierHeir)
          ? CommandResult.done(state)
          : state.refused(
              RefusalCode.INVALID_REQUEST,
              "the removal of "
                  + region
                  + " has begun, so its heir can't change; repeat the request without one");
    }
    RegionRecord known = state.regions().get(region);
    if (known == null || !known.origin().equals(departure.origin())) {
      return state.refused(
          RefusalCode.INVALID_REQUEST,
          "there is no region " + region + " with " + departure.origin());
    }
    DepartureChanges begun =
        new DepartureChanges(
                state.change(next -> {
                  next.departures =
                      state.departures().with(departure, begin.heir().or(() -> earlierHeir));
                  next.homes = homesWithout(departure);
                  // Staged commits may have lost rows with the region, so they roll back or apply
                  // their patches again.
                  CommitChanges.interruptAll(next);
                  LostDomains.removeFrom(next);
                  if (state.openRelocation().isPresent()) {
                    // The interrupted relocation makes regions forget the rows that it has brought
                    // them. But such a region can now become a learner, and must then keep the rows
                    // that it gets. So raise the home version. A learner hears of the new version
                    // before it gets rows, and its partitions then refuse to forget by the
                    // relocation's older version.
                    next.homes = next.homes.withNextVersion();
                    next.relocation = next.relocation.map(RelocationRecord::interrupted);
                  }
                }))
            .withoutStrandedDrops(region);
    boolean hasRows = known.published().isPresent();
    // A planned removal waits for open cuts. A region can be declared lost at any time; only the
    // end of its departure waits for them.
    Optional<Refusal> refusal =
        begun
            .checkCluster(begin)
            .or(() -> departure.isSealed() ? Optional.empty() : checkNoCut())
            .or(() -> hasRows ? begun.checkRows(region) : Optional.empty());
    return refusal.isPresent()
        ? new CommandResult<>(state, refusal)
        : CommandResult.done(
            hasRows
                ? begun.withLearners()
                : begun.state.copy(next -> begun.remove(List.of(departure), next)));
  }

  /**
   * The moved homes once a departure has begun. They change in one case: the region is lost, and
   * all remaining regions are failed over. A failover ends only once an heir has taken the failed
   * region's late writes. No region is left for that, so these failovers could never end. They end
   * now instead, and the rows' next homes wait for all writes of these regions, as after a planned
   * move.
   */
  private MovedHomes homesWithout(Departure departure) {
    List<Region> remaining =
        state.directory().regions().keySet().stream()
            .filter(region ->
                !region.equals(departure.region()) && !state.departures().contains(region))
            .toList();
    return departure.isSealed()
            && FormatFeature.LOSS_ENDS_FAILOVERS.isOn(state.formatLevel())
            && remaining.stream().allMatch(state.homes()::isFailedOver)
        ? state.homes().withoutFailovers(remaining)
        : state.homes();
  }

  /**
   * Removes the regions. Changes nothing unless exactly these departures are pending, because the
   * partitions were flushed only for them.
   */
  CommandResult<GlobalDirectoryState> end(List<Departure> departures) {
    boolean isCurrent = !departures.isEmpty() && departures.equals(state.departures().pending());
    if (!isCurrent) {
      return CommandResult.done(state);
    }
    Optional<Refusal> early = checkNoCut();
    if (early.isPresent()) {
      return new CommandResult<>(state, early);
    }
    CopyPlan plan = CopyPlan.afterDepartures(state.directory(), state.departures()::preferredHeir);
    return CommandResult.done(
        state
            .copy(next -> remove(departures, next))
            .with(HomeSuccession.ofPending(state).correct(plan, /* hasEnded= */ true)));
  }

  /**
   * Refuses while the heirs of a failover still revert transactions. That work needs the heirs and
   * the failed region's entry in the directory, so no region may be removed meanwhile.
   */
  private Optional<Refusal> checkNoCut() {
    return state.homes().versions().openCuts().stream()
        .findFirst()
        .flatMap(cut ->
            refuse(
                RefusalCode.REGION_BUSY,
                "the heirs of "
                    + cut.region()
                    + " still revert its last transactions; see 'isochrone status'"));
  }

  /**
   * The same version of the state, with a plan of copies that names the learners of the pending
   * departures. That plan says which regions store the rows of each table and home.
   */
  private GlobalDirectoryState withLearners() {
    CopyPlan plan = CopyPlan.duringDepartures(state.directory(), state.departures()::preferredHeir);
    return state.with(HomeSuccession.ofPending(state).correct(plan, /* hasEnded= */ false));
  }

  /** Refuses a departure after which the cluster could not work. The state has it already. */
  private Optional<Refusal> checkCluster(BeginDeparture begin) {
    Region region = begin.departure().region();
    List<Region> remaining =
        state.directory().regions().keySet().stream()
            .filter(each -> !state.departures().contains(each))
            .toList();
    if (!FormatFeature.REGION_CHANGES.isOn(state.formatLevel())) {
      return refuse(
          RefusalCode.NOT_SUPPORTED,
          "no region can be removed while servers may go back to 0.1.0; upgrade all of them, then run 'isochrone upgrade finalize'");
    } else if (!state.unplacedRegions().isEmpty()) {
      return refuse(
          RefusalCode.REGION_BUSY,
          "the partitions of "
              + state.unplacedRegions()
              + " are not placed yet; start their nodes");
    } else if (remaining.isEmpty()) {
      return refuse(
          RefusalCode.INVALID_REQUEST,
          region + " is the last region with data; add another one first");
    } else if (begin.voters().stream().allMatch(state.departures()::contains)) {
      return refuse(
          RefusalCode.INVALID_REQUEST,
          region
              + " has the last vote in the global directory, and regions that joined later get none until the upgrade is final; run 'isochrone upgrade finalize'");
    } else if (remaining.stream().allMatch(state.homes()::isFailedOver)) {
      return refuse(
          RefusalCode.REGION_BUSY,
          "all other regions are failed over; start "
              + remaining
              + " again, and wait until that has ended");
    } else if (begin.heir().filter(state.homes()::isFailedOver).isPresent()) {
      return refuse(
          RefusalCode.INVALID_REQUEST, begin.heir().get() + " is failed over; choose another heir");
    } else if (begin.heir().isPresent() && !remaining.contains(begin.heir().get())) {
      return refuse(
          RefusalCode.INVALID_REQUEST,
          begin.heir().get() + " can't take over rows; choose one of " + remaining);
    }
    return Optional.empty();
  }

  /**
   * Purges the dropped tables that are kept for an undrop, but have no heir for the region's rows.
   * Such a table must not hold the departure up.
   */
  private DepartureChanges withoutStrandedDrops(Region region) {
    return new DepartureChanges(
        state.copy(next -> {
          if (next.tables.removeIf(
              table -> table.dropped().isPresent() && !hasHeir(state.directory(), table, region))) {
            next.forgetDroppedTables();
          }
        }));
  }

  private boolean hasHeir(Directory directory, TableSpec table, Region region) {
    return Succession.heir(directory, table, region, Optional.empty())
        .filter(this::mayInherit)
        .isPresent();
  }

  /**
   * Refuses the departure of a region with rows if another operation forbids it, or a table has no
   * heir.
   */
  private Optional<Refusal> checkRows(Region region) {
    Optional<Refusal> overlap = Operation.REMOVE.check(state);
    if (overlap.isPresent()) {
      return overlap;
    }
    Directory directory = state.directory();
    for (TableSpec table : state.tables().values()) {
      if (!hasHeir(directory, table, region)) {
        return refuse(
            RefusalCode.INVALID_REQUEST,
            "the residency domain of table "
                + table.label()
                + " has no region left without "
                + region
                + (state.homes().versions().failovers().isEmpty()
                    ? ""
                    : ", except failed-over ones")
                + "; export the table if you can, and drop it");
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a region may be an heir. {@code Succession.heir} names a failed-over region only as the
   * last resort for a lost region, and that needs the format feature {@code LOSS_ENDS_FAILOVERS}.
   */
  private boolean mayInherit(Region heir) {
    return !state.homes().isFailedOver(heir)
        || FormatFeature.LOSS_ENDS_FAILOVERS.isOn(state.formatLevel());
  }

  /**
   * Takes the regions out of the draft: out of the tables' home rules, the residency domains and
   * the moved homes. A rule by region column can't be rewritten, because the rows themselves name
   * the region. For such a table, the departure's record keeps the heir.
   */
  private void remove(List<Departure> ending, GlobalDraft next) {
    Directory directory = state.directory();
    HomeSuccession succession = new HomeSuccession(state, ending);
    next.tables.replaceAll((name, table) -> succession.rewrite(table));
    for (Departure departure : ending) {
      Region region = departure.region();
      next.regions.remove(region);
      next.departures = next.departures.with(departure.ended(), Optional.empty());
      for (TableSpec table : next.tables.values()) {
        if (table.placement().rule() instanceof HomeRule.ByRegionColumn
            && directory.homes(table).contains(region)) {
          next.departures =
              next.departures.withHeir(table.id(), region, succession.heir(table, region));
        }
      }
    }
    for (ResidencyDomain domain : state.domains().values()) {
      SortedSet<Region> rest = new TreeSet<>(domain.regions());
      rest.retainAll(next.regions.keySet());
      if (rest.isEmpty()) {
        next.domains.remove(domain.name());
      } else {
        next.domains.put(domain.name(), new ResidencyDomain(domain.name(), rest));
      }
    }
    next.homes = succession.homes();
    // A client may have a directory from the removed region, whose version also counts changes that
    // the region never published. Skip versions, so that the next one is greater.
    next.version += GlobalDirectoryState.SKIPPED_VERSIONS;
  }

  private static Optional<Refusal> refuse(RefusalCode code, String why) {
    return Optional.of(Refusal.of(code, why));
  }
}
