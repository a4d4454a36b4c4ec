package dev.isochrone.region.directory;

import dev.isochrone.model.Origin;
import dev.isochrone.placement.RegionEntry;
import java.util.Optional;

/**
 * A region in the global directory.
 *
 * @param origin origin of its current incarnation
 * @param published its partitions and nodes, as its own controllers have last reported them; empty
 *     before its partitions are placed
 * @param joinedLater whether the other regions served their rows before it joined, and do not wait
 *     for it
 */
public record RegionRecord(
    RegionSpec spec, Origin origin, Optional<PublishedRegion> published, boolean joinedLater) {

  /** The region for nodes and clients; empty before its partitions are placed. */
  public Optional<RegionEntry> entry() {
    return published.map(publishedRegion ->
        new RegionEntry(
            spec.region(),
            origin,
            publishedRegion.layout(),
            publishedRegion.nodes(),
            spec.location()));
  }

  /** The published version of the region directory; 0 if there is none. */
  public long publishedVersion() {
    return published.map(PublishedRegion::version).orElse(0L);
  }
}
