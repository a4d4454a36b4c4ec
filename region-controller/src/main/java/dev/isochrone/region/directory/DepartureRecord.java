package dev.isochrone.region.directory;

import dev.isochrone.model.Region;
import dev.isochrone.placement.Departure;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A region that leaves or has left the cluster, as the global directory records it. Its rows get
 * new homes in other regions, its heirs.
 *
 * @param departure the region, and how far its removal has come
 * @param preferredHeir the heir that the operator has chosen; empty once the region is removed
 * @param heirs for the tables whose rows name their home region in a column: by table id, the new
 *     home of the rows that still name the removed region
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
