package dev.isochrone.region.votes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The answers of the cluster's controllers to one round of questions about their places
 * (<b>seats</b>) in the Raft groups of the directories. For each directory, an {@code Electorate}
 * concludes from these answers whether its group has a majority.
 *
 * @param controllers those that stay in the cluster, with their regions
 * @param reports the answers, by controller
 * @param hasEarlierRelease whether a controller runs a release that does not know the question
 */
public record Survey(
    Map<NodeId, Region> controllers,
    Map<NodeId, ControllerReport> reports,
    boolean hasEarlierRelease) {
  /** Nobody has been asked. */
  public static final Survey NONE = new Survey(Map.of(), Map.of(), /* hasEarlierRelease= */ false);

  public Survey {
    controllers = Map.copyOf(controllers);
    reports = Map.copyOf(reports);
  }

  /** The votes in the global directory. */
  public Electorate global() {
    return electorate(controller -> true, ControllerReport::global);
  }

  /** The votes in a region's directory. */
  public Electorate of(Region region) {
    return electorate(
        controller -> region.equals(controllers.get(controller)), ControllerReport::region);
  }

  private Electorate electorate(Predicate<NodeId> mayVote, Function<ControllerReport, Seat> seat) {
    Set<NodeId> ids = controllers.keySet().stream().filter(mayVote).collect(Collectors.toSet());
    SortedMap<NodeId, Seat> seats = new TreeMap<>();
    reports.forEach((controller, report) -> {
      if (mayVote.test(controller)) {
        seats.put(controller, seat.apply(report));
      }
    });
    return new Electorate(ids, seats);
  }
}
