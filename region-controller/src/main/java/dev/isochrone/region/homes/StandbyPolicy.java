package dev.isochrone.region.homes;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.OpenCommit;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.failover.Standbys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the standbys of one region from surveys of the nodes. A <b>choice</b> names the regions
 * that a failover of this region <b>avoids</b> as heirs, and the standbys follow from that. For
 * example, if us-east is away, eu-west avoids it, and its standby becomes ap-south.
 *
 * <p>A change has two steps. In between, commits use both the present and the next standbys, so
 * that the default heirs have all commits at every moment. Not thread-safe.
 *
 * <pre>
 *   choice    if                                                then
 *   stable    a standby is away, or an avoided region is back   changing, if all next standbys keep up
 *   changing  a next standby is away                            stable, as before
 *   changing  the next standbys have all earlier commits        stable, with them
 *   stable    DDL needs a region that is away, and no heir      stable, and bars it
 * </pre>
 *
 * <p>DDL does not wait for a <b>barred</b> region, so that region may lack rows and must not
 * inherit. It returns in the same two steps as a next standby, even if it will be no standby.
 */
final class StandbyPolicy {

  private final Region region;

  /** How long a region may lag before it counts as away. */
  private final Duration patience;

  private final Ticker ticker;

  /** The regions that don't keep up with this one, and when they count as away. */
  private final Map<Region, TimeLimit> lagging = new HashMap<>();

  private final EarlierCommits earlierCommits = new EarlierCommits();

  StandbyPolicy(Region region, Duration patience, Ticker ticker) {
    this.region = region;
    this.patience = patience;
    this.ticker = ticker;
  }

  /** Whether the cluster has standbys that others could replace. */
  static boolean hasChoices(GlobalDirectoryState state) {
    return FormatFeature.STANDBY_CHOICES.isOn(state.formatLevel())
        && state.regions().size() > 2
        && state.tables().values().stream().anyMatch(table -> table.attributes().isTransactional());
  }

  /**
   * Whether regions may be barred now. None may while a staged commit is decided but has not ended,
   * so that the regions for which the commit waits stay the same. A restore of the directory relies
   * on that to find out whether the commit has ended.
   */
  static boolean canBar(GlobalDirectoryState state) {
    return FormatFeature.BARRED_HEIRS.isOn(state.formatLevel())
        && state.commits().byId().values().stream().noneMatch(OpenCommit::isDecided);
  }

  /**
   * The region's next choice, by the table in the class comment; the present one if nothing is due.
   */
  StandbyChoice choose(Directory directory, List<NodeStatus> nodes, boolean mayBar) {
    HomeVersions versions = directory.overrides().versions();
    StandbyChoice choice = versions.standbysOf(region);
    // Nothing changes while heirs revert the writes after a cut, because a new home version would
    // restart their reverts. Nor does it while this region is failed over, or none of its nodes
    // answers.
    if (!versions.openCuts().isEmpty()
        || versions.isFailedOver(region)
        || nodes.stream().noneMatch(node -> node.region().equals(region))) {
      lagging.clear();
      return choice;
    }
    Set<Region> away = findAway(directory, nodes);
    Standbys standbys = new Standbys(directory);
    if (choice.isChanging()) {
      StandbyChoice ended = choice.ended();
      // The regions that must catch up: the next standbys, and the barred regions whose bar this
      // change ends. DDL skips all other barred regions.
      List<RegionEntry> next = new ArrayList<>(standbys.of(region, ended));
      choice.barred().stream()
          .filter(barred -> !choice.skips(barred))
          .flatMap(back -> directory.region(back).stream())
          .forEach(next::add);
      if (isAnyIn(next, away)) {
        return choice.givenUp();
      }
      // Commits from the home version `since` on need the next standbys anyway. So the change can
      // end once these regions also have all commits from before that version.
      return next.stream()
              .allMatch(each -> earlierCommits.areIn(each, region, choice.since(), nodes))
          ? ended
          : choice;
    }
    earlierCommits.clear();
    Set<Region> unfit = withBarredElsewhere(away, directory);
    // A change begins if an avoided region is fit again, or a present standby is unfit. So a region
    // that is unfit, but is no standby, begins no change. All standbys after the change must be
    // keeping up.
    boolean begins =
        !unfit.equals(choice.avoided())
            && (!unfit.containsAll(choice.avoided()) || isAnyIn(standbys.of(region), unfit))
            && !isAnyIn(standbys.of(region, StandbyChoice.avoiding(unfit)), lagging.keySet());
    if (begins) {
      return choice.changingTo(unfit, versions.next().current());
    }
    return mayBar ? barring(away, choice, directory) : choice;
  }

  /**
   * The regions to avoid: those that are away, and those that other homes have barred. A failover
   * also refuses an heir that a former home of the rows has barred, so this region avoids such an
   * heir, provided that it has another one.
   *
   * <p>Regions that this region bars itself are not added. Otherwise two homes that bar the same
   * region would each keep the other's bar from ending.
   */
  private Set<Region> withBarredElsewhere(Set<Region> away, Directory directory) {
    HomeVersions versions = directory.overrides().versions();
    Set<Region> unfit = new HashSet<>();
    versions
        .standbys()
        .forEach(
            (home, its) -> unfit.addAll(versions.isFailedOver(home) ? Set.of() : its.barred()));
    unfit.removeAll(versions.standbysOf(region).barred());
    unfit.remove(region);
    unfit.addAll(away);
    // An avoided region still inherits if no other one can. If that would happen, avoiding the
    // barred regions gains nothing, and only those that are away count.
    List<RegionEntry> instead = new Standbys(directory).of(region, StandbyChoice.avoiding(unfit));
    return isAnyIn(instead, unfit) ? away : unfit;
  }

  /**
   * Bars the regions that are away, unless they are failed over or heirs of this region. The heirs
   * stay the same, so this needs only one step.
   */
  private StandbyChoice barring(Set<Region> away, StandbyChoice choice, Directory directory) {
    StandbyChoice next = choice;
    for (Region other : away) {
      if (!directory.overrides().versions().isFailedOver(other) && !isHeir(other, directory)) {
        next = next.alsoBarring(other);
      }
    }
    return next;
  }

  /** Whether a region would by default inherit this region's rows of any table. */
  private boolean isHeir(Region other, Directory directory) {
    Standbys standbys = new Standbys(directory);
    return directory.tables().values().stream()
        .filter(table -> table.placement().locality().isHomed())
        .filter(table ->
            TableHomes.of(directory, table).stream().anyMatch(home -> home.region().equals(region)))
        .anyMatch(
            table -> standbys.heir(table, region, Optional.empty()).equals(Optional.of(other)));
  }

  /**
   * The regions that are away from this one. A region lags if it is failed over, or if the resolved
   * timestamp that it has received from this region is half the {@code patience} behind that of the
   * best other region. It is away once it has lagged for the whole patience. A lagging region is
   * away at once if the choice goes on avoiding it, or is changing to avoid it.
   *
   * <p>Comparing with the best region means that neither a clock nor a stall of the sender matters.
   */
  private Set<Region> findAway(Directory directory, List<NodeStatus> nodes) {
    HomeVersions versions = directory.overrides().versions();
    Map<Region, Long> resolvedMillis = new HashMap<>();
    for (Region other : directory.regions().keySet()) {
      if (!other.equals(region)) {
        resolvedMillis.put(
            other,
            EarlierCommits.arrived(region, other, nodes)
                .mapToLong(from -> from.resolved().millis())
                .max()
                .orElse(0));
      }
    }
    long enough = resolvedMillis.values().stream().reduce(0L, Math::max) - patience.toMillis() / 2;
    Set<Region> away = new HashSet<>();
    resolvedMillis.forEach((other, millis) -> {
      // A time of 0 means that nothing is known to have arrived, which counts as lagging.
      if (millis > Math.max(0, enough) && !versions.isFailedOver(other)) {
        lagging.remove(other);
      } else if (lagging.computeIfAbsent(other, any -> TimeLimit.in(patience, ticker)).isExpired()
          || versions.standbysOf(region).next().contains(other)) {
        away.add(other);
      }
    });
    return away;
  }

  private static boolean isAnyIn(List<RegionEntry> standbys, Set<Region> regions) {
    return standbys.stream().anyMatch(standby -> regions.contains(standby.region()));
  }
}
