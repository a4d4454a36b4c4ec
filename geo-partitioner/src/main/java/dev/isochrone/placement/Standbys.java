package dev.isochrone.placement;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the heirs of a failover. A <b>standby</b> is the heir that it would choose by default.
 * Pure.
 */
public record Standbys(Directory directory) {
  /** The standbys of the region's rows in transactional tables. The slowest one decides the cut. */
  public List<RegionEntry> of(Region region) {
    return directory.tables().values().stream()
        .filter(table -> table.attributes().isTransactional())
        .filter(
            table ->
                TableHomes.of(directory, table).stream()
                    .anyMatch(home -> home.region().equals(region)))
        .flatMap(table -> of(table, region).stream())
        .distinct()
        .toList();
  }

  /** Empty if the rows would stay with the region. */
  public Optional<RegionEntry> of(TableSpec table, Region region) {
    return heir(table, region, Optional.empty()).flatMap(directory::region);
  }

  /**
   * The table's heir after a failover. Its copies are where those of the region are. A region that
   * joined after it comes last unless it is preferred, because it may still lack its first copy.
   */
  public Optional<Region> heir(TableSpec table, Region region, Optional<Region> preferred) {
    return Stream.concat(
            Stream.of(preferred, Optional.<Region>empty()),
            directory.regions().keySet().stream().map(Optional::of))
        .flatMap(choice -> Succession.heir(directory, table, region, choice).stream())
        .filter(
            heir ->
                directory.regions().keySet().stream()
                    .allMatch(
                        any ->
                            directory.holds(table, heir, any)
                                == directory.holds(table, region, any)))
        .min(
            Comparator.comparing(
                heir -> !preferred.equals(Optional.of(heir)) && joinedAfter(heir, region)));
  }

  private boolean joinedAfter(Region heir, Region region) {
    return directory.joinedLater().contains(heir) && origin(heir).compareTo(origin(region)) > 0;
  }

  private Origin origin(Region region) {
    return directory.region(region).orElseThrow().origin();
  }
}
