package dev.isochrone.region.directory;

import dev.isochrone.model.Region;
import dev.isochrone.placement.Departure;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A region that leaves or has left, in the global directory.
 *
 * @param preferredHeir the operator's choice; empty once the region is removed
 * @param heirs by table id, the home of the rows whose region column names the removed region
 */
public record DepartureRecord(
    Departure departure, Optional<Region> preferredHeir, SortedMap<Integer, Region> heirs) {
  public DepartureRecord {
    heirs = Collections.unmodifiableSortedMap(new TreeMap<>(heirs));
  }

  DepartureRecord withHeirs(Consumer<SortedMap<Integer, Region>> change) {
    SortedMap<Integer, Region> next = new TreeMap<>(heirs);
    change.accept(next);
    return new DepartureRecord(departure, preferredHeir, next);
  }
}
