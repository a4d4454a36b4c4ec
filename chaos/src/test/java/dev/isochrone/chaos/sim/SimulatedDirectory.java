package dev.isochrone.chaos.sim;

import dev.isochrone.model.Origin;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Departure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One version of the global directory.
 *
 * @param members the regions that have joined and are not removed
 * @param departures in the order in which they began
 * @param heirs the region that took over the rows of each removed one
 */
record SimulatedDirectory(
    int version,
    List<SimulatedRegion> members,
    List<Departure> departures,
    SortedMap<Origin, Origin> heirs,
    HomeVersions homes) {

  static SimulatedDirectory first(List<SimulatedRegion> members) {
    return new SimulatedDirectory(1, members, List.of(), new TreeMap<>(), HomeVersions.NONE);
  }

  SimulatedDirectory withMember(SimulatedRegion region) {
    List<SimulatedRegion> next = new ArrayList<>(members);
    next.add(region);
    return new SimulatedDirectory(version + 1, next, departures, heirs, homes);
  }

  SimulatedDirectory with(Departure departure) {
    List<Departure> next = new ArrayList<>(departures);
    next.removeIf(former -> former.origin().equals(departure.origin()));
    next.add(departure);
    return new SimulatedDirectory(version + 1, members, next, heirs, homes);
  }

  SimulatedDirectory withHomes(HomeVersions next) {
    return new SimulatedDirectory(version + 1, members, departures, heirs, next);
  }

  /** Ends all pending departures. */
  SimulatedDirectory withHeir(SimulatedRegion heir) {
    SortedMap<Origin, Origin> next = new TreeMap<>(heirs);
    pending().forEach(departure -> next.put(departure.origin(), heir.origin()));
    return new SimulatedDirectory(
        version + 1, staying(), departures.stream().map(Departure::ended).toList(), next, homes);
  }

  List<Departure> pending() {
    return departures.stream().filter(Departure::isPending).toList();
  }

  /** Returns the members that don't depart. */
  List<SimulatedRegion> staying() {
    return members.stream().filter(region -> departure(region.origin()).isEmpty()).toList();
  }

  /** Returns the members that are not lost. */
  List<SimulatedRegion> linked() {
    return members.stream().filter(region -> !isLost(region.origin())).toList();
  }

  List<SimulatedRegion> peersOf(SimulatedRegion region) {
    return linked().stream().filter(other -> other != region).toList();
  }

  /** Returns whether the region was declared lost, also after its removal. */
  boolean isLost(Origin origin) {
    return departure(origin).filter(Departure::wasLost).isPresent();
  }

  Optional<Departure> departure(Origin origin) {
    return departures.stream().filter(departure -> departure.origin().equals(origin)).findAny();
  }

  /** Returns the present home of the rows that this region has, or once had. */
  Origin home(Origin former) {
    Origin heir = heirs.get(former);
    return heir == null ? former : home(heir);
  }
}
