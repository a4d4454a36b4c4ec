package dev.isochrone.diagnosis;

import dev.isochrone.diagnosis.RegionLoss.Recovery;
import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.wire.cluster.DirectoryVotes.Voter;
import dev.isochrone.wire.failover.Standbys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Works out what would happen if one region were lost now, from the directory and the nodes'
 * status. The resulting {@link RegionLoss} says whether a failover would begin by itself, which
 * tables would have no heir, and how many seconds of writes the heirs would lack. Pure.
 */
final class LossSurvey {
  private final StatusResponses responses;
  private final Directory directory;
  private final HomeVersions versions;
  private final RegionEntry lost;

  /** The regions that would inherit any of its rows. */
  private final SortedSet<Region> heirs = new TreeSet<>();

  private final List<TableSpec> inherited = new ArrayList<>();
  private final SortedSet<String> withoutHeir = new TreeSet<>();

  LossSurvey(StatusResponses responses, RegionEntry lost) {
    this.responses = responses;
    this.directory = responses.directory();
    this.versions = directory.overrides().versions();
    this.lost = lost;
    directory.tables().values().stream().filter(this::hasRowsHere).forEach(this::findHeir);
  }

  private boolean hasRowsHere(TableSpec table) {
    return !table.isHidden()
        && table.attributes().links().kind() != Links.Kind.NO_ROWS
        && TableHomes.of(directory, table).stream()
            .anyMatch(home -> home.region().equals(lost.region()));
  }

  private void findHeir(TableSpec table) {
    Optional<RegionEntry> heir = new Standbys(directory).of(table, lost.region());
    if (heir.isPresent()) {
      heirs.add(heir.get().region());
      inherited.add(table);
    } else { // An index or a sequence stops its table.
      withoutHeir.add(
          table.attributes().links().owner().flatMap(directory::table).orElse(table).label());
    }
  }

  RegionLoss loss() {
    // The counts are of users' tables only. A table "survives" if it has `survive = 'region'`, so
    // that a failover loses none of its acknowledged writes.
    List<TableSpec> tables =
        inherited.stream().filter(table -> !table.attributes().links().isInternal()).toList();
    // While another failover is open, no table counts as surviving, because a second failover can
    // lose what the first heir has just acknowledged.
    int surviving =
        otherFailover().isPresent()
            ? 0
            : (int) tables.stream().filter(table -> table.attributes().survivesRegion()).count();
    return new RegionLoss(
        lost.region(),
        recovery(),
        surviving,
        tables.size() - surviving,
        lag(),
        List.copyOf(withoutHeir));
  }

  /** Whether the rows would get their heirs without an operator, and how, or why not. */
  private Recovery recovery() {
    List<Voter> voters = responses.voters();
    long remaining =
        voters.stream().filter(one -> one.answers() && !one.region().equals(lost.region())).count();
    Optional<Departure> removal =
        directory.departures().stream().filter(Departure::isPending).findFirst();
    if (directory.regions().size() == 1) {
      return byOperator("it is the only region with data");
    } else if (responses.responding().isEmpty()) {
      return unknown("no node answers");
    } else if (responses.isWithoutControllers()) {
      return byOperator("a cluster without controllers has no failover");
    } else if (voters.isEmpty()) {
      return unknown("no controller says who votes");
    } else if (2 * remaining <= voters.size()) {
      return byOperator(
          "no majority of votes would remain, so no failover is possible"
              + (versions.leases().isOn() ? ", and all regions stop" : ""));
    } else if (versions.isFailedOver(lost.region())) {
      return new Recovery(Optional.of(false), "it is failed over already");
    } else if (removal.isPresent()) {
      return byOperator("no failover is possible while " + removal.get().region() + " is removed");
    }
    return failover();
  }

  /** Follows the conditions under which the controllers begin a failover. */
  private Recovery failover() {
    String command = "'isochrone region failover " + lost.region() + "'";
    if (otherFailover().isPresent()) {
      return byOperator(
          "the failover of %s is open, so only %s helps, and it can tear transactions"
              .formatted(otherFailover().get(), command));
    } else if (!versions.leases().isAutomatic()) {
      return byOperator("failover is manual, by " + command);
    }
    return directory.regions().keySet().stream()
        .filter(other -> !other.equals(lost.region()))
        .filter(other -> heirs.contains(other) ? !hasLeaders(other) : responses.isSilent(other))
        .findFirst()
        .map(other -> unknown("an automatic failover needs " + other + ", which does not answer"))
        .orElseGet(() ->
            new Recovery(
                Optional.of(false),
                "failover is automatic after "
                    + RegionLoss.seconds(versions.leases().settings().automaticAfter())));
  }

  private Optional<Region> otherFailover() {
    return versions.failovers().keySet().stream()
        .filter(other -> !other.equals(lost.region()))
        .findFirst();
  }

  private boolean hasLeaders(Region region) {
    return leaders(region).allMatch(Optional::isPresent);
  }

  private Stream<Optional<ReplicaReport>> leaders(Region region) {
    return directory.region(region).orElseThrow().layout().partitions().stream()
        .map(partition -> responses.leader(region, partition.id()));
  }

  /**
   * How far the slowest partition of any heir is behind the region. Empty if that is unknown, as
   * for a region that does not answer, which may or may not have stopped writing.
   */
  private Optional<Duration> lag() {
    boolean isCut = inherited.stream().anyMatch(table -> table.attributes().isTransactional());
    return responses.isSilent(lost.region())
        ? Optional.empty()
        : greatest(
            heirs.stream()
                .flatMap(this::leaders)
                .map(leader -> leader.flatMap(report -> lag(report, isCut))));
  }

  /**
   * How far one partition of an heir is behind the region.
   *
   * @param isCut whether a failover would have a cut, at which the heirs also undo what they have
   *     of later transactions. The age of the region's resolved timestamp then counts too
   */
  private Optional<Duration> lag(ReplicaReport heir, boolean isCut) {
    return heir.replica().arrived().stream()
        .filter(from -> from.origin().origin().equals(lost.origin()))
        .filter(from -> !isCut || !from.resolved().equals(HlcTimestamp.MIN))
        .map(from -> {
          long unresolved = isCut ? heir.node().clock().millis() - from.resolved().millis() : 0;
          return Duration.ofMillis(Math.max(unresolved, from.lag().toMillis()));
        })
        .max(Comparator.naturalOrder());
  }

  /** The greatest lag; empty if any lag is unknown. */
  private static Optional<Duration> greatest(Stream<Optional<Duration>> lags) {
    return lags.reduce(
        Optional.of(Duration.ZERO),
        (one, other) -> one.flatMap(a -> other.map(b -> a.compareTo(b) >= 0 ? a : b)));
  }

  private static Recovery byOperator(String how) {
    return new Recovery(Optional.of(true), how);
  }

  private static Recovery unknown(String why) {
    return new Recovery(Optional.empty(), why);
  }
}
