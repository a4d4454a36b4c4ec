package dev.isochrone.console;

import com.google.common.collect.Maps;
import dev.isochrone.client.FailoverPreview;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.cluster.ReplicaStatus.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The console's calls that show the regions, the links between them, and what a failover would
 * lose.
 */
final class WorldCalls {
  /** The lag of an idle link is about half a second. */
  private static final Duration LAG_USUAL_MAX = Duration.ofSeconds(2);

  /**
   * @param links none if the caller may not monitor
   */
  record World(List<RegionState> regions, List<RegionLink> links, List<ResidencyDomain> domains) {}

  /**
   * @param answering how many nodes answer; empty if the caller may not monitor
   */
  record RegionState(
      Region name,
      Optional<Coordinates> coordinates,
      int nodes,
      Optional<Long> answering,
      int partitions,
      boolean isFailedOver,
      boolean isLeaving) {}

  /**
   * The state of a link, from the best to the worst. A {@code WAITING} link has no stream, and
   * retries by itself. An operator has stopped a {@code PAUSED} link. A {@code PARKED} link can't
   * continue until an operator fixes the cause.
   */
  enum State {
    STREAMING,
    LAGGING,
    WAITING,
    PAUSED,
    PARKED,
    UNKNOWN
  }

  /**
   * The links of all partitions from one region to another.
   *
   * @param lag the lag of the slowest link; empty unless all are known
   * @param loss the span of time whose writes only {@code from} has, and a failover would lose;
   *     empty unless all are known
   * @param changes how many changes are not acknowledged; a lower bound if the state is unknown
   */
  record RegionLink(
      Region from,
      Region to,
      State state,
      String why,
      Optional<Duration> lag,
      Optional<Duration> loss,
      long changes,
      long bytes) {}

  private WorldCalls() {}

  static World world(Visit visit) throws RefusedException {
    Directory directory = visit.client().directory();
    Optional<StatusResponses> status =
        visit.canMonitor() ? Optional.of(visit.status(List.of())) : Optional.empty();
    return new World(
        directory.regions().values().stream()
            .map(region -> describe(region, directory, status))
            .toList(),
        status.map(WorldCalls::links).orElse(List.of()),
        List.copyOf(directory.domains().values()));
  }

  record Preview(FailoverPreview preview, Map<TableName, String> labels) {}

  static Preview previewFailover(Visit visit) throws RefusedException, InterruptedException {
    FailoverPreview preview =
        visit.client().failovers().preview(visit.parse("region", Region::new), Optional.empty());
    return new Preview(
        preview, Maps.transformValues(visit.client().directory().tables(), TableSpec::label));
  }

  private static RegionState describe(
      RegionEntry region, Directory directory, Optional<StatusResponses> status) {
    return new RegionState(
        region.region(),
        region.coordinates(),
        region.nodes().size(),
        status.map(all ->
            region.nodes().keySet().stream().flatMap(node -> all.find(node).stream()).count()),
        region.layout().partitions().size(),
        directory.overrides().versions().isFailedOver(region.region()),
        directory.departure(region.region()).isPresent());
  }

  private static List<RegionLink> links(StatusResponses status) {
    List<RegionLink> links = new ArrayList<>();
    for (RegionEntry from : status.directory().regions().values()) {
      List<PartitionEntry> partitions = from.layout().partitions();
      List<Link> reported =
          partitions.stream()
              .flatMap(partition -> status.leader(from.region(), partition.id()).stream())
              .flatMap(leader -> leader.replica().outbox().links().stream())
              .toList();
      for (Region to : status.directory().regions().keySet()) {
        if (!to.equals(from.region())) {
          links.add(
              sum(
                  from.region(),
                  to,
                  partitions.size(),
                  reported.stream().filter(link -> link.peer().equals(to)).toList()));
        }
      }
    }
    return links;
  }

  /**
   * Combines the links of a region's partitions to one peer. The result has the worst of their
   * states, or an unknown state unless every partition has reported.
   */
  static RegionLink sum(Region from, Region to, int partitions, List<Link> reported) {
    Optional<Link> worst =
        reported.stream()
            .max(Comparator.comparing(WorldCalls::stateOf))
            .filter(any -> reported.size() == partitions);
    return new RegionLink(
        from,
        to,
        worst.map(WorldCalls::stateOf).orElse(State.UNKNOWN),
        worst.map(Link::why).orElse("a leader in " + from + " does not answer"),
        greatest(
            reported.stream().flatMap(link -> link.behind().lag().stream()).toList(), partitions),
        greatest(
            reported.stream().flatMap(link -> link.behind().loss().stream()).toList(), partitions),
        reported.stream().mapToLong(link -> link.behind().rows()).sum(),
        reported.stream().mapToLong(link -> link.behind().bytes()).sum());
  }

  private static Optional<Duration> greatest(List<Duration> known, int partitions) {
    return known.size() < partitions ? Optional.empty() : Optional.of(Collections.max(known));
  }

  private static State stateOf(Link link) {
    return switch (link.state()) {
      case STREAMING ->
          link.behind().lag().filter(lag -> lag.compareTo(LAG_USUAL_MAX) < 0).isPresent()
              ? State.STREAMING
              : State.LAGGING;
      case WAITING -> State.WAITING;
      case PAUSED -> State.PAUSED;
      case PARKED -> State.PARKED;
    };
  }
}
