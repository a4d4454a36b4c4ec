package dev.isochrone.wire.failover;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Succession;
import dev.isochrone.placement.TableHomes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the heirs of a failover. A region's <b>standby</b> is the heir that its failover would
 * choose by default; each table can have another one. Pure.
 *
 * <p>A region's {@link StandbyChoice} names the regions that it <b>avoids</b> as heirs, because
 * they are away or behind. While the region changes that choice, it has both a present and a next
 * standby, and its commits need both.
 */
public record Standbys(Directory directory) {
  /**
   * The present and next standbys of the region's rows in transactional tables. In a failover, the
   * standby that is furthest behind decides the cut.
   */
  public List<RegionEntry> of(Region region) {
    return of(region, choiceOf(region));
  }

  /**
   * The regions for which a commit waits: the standbys, and the regions that are returning from a
   * failover. The end of its failover makes such a region the standby of rows that have no other
   * heir.
   */
  public List<RegionEntry> awaitedBy(Region region) {
    Stream<RegionEntry> returning =
        directory.overrides().versions().returning().stream()
            .flatMap(back -> directory.region(back).stream());
    return Stream.concat(of(region).stream(), returning).toList();
  }

  /** The standbys with another choice than the directory's. */
  public List<RegionEntry> of(Region region, StandbyChoice choice) {
    return directory.tables().values().stream()
        .filter(table -> table.attributes().isTransactional())
        .filter(table ->
            TableHomes.of(directory, table).stream().anyMatch(home -> home.region().equals(region)))
        .flatMap(table -> presentAndNext(table, region, choice))
        .distinct()
        .toList();
  }

  /**
   * The standby of a table's rows in this region; empty if a failover would leave them with the
   * region.
   */
  public Optional<RegionEntry> of(TableSpec table, Region region) {
    return heir(table, region, Optional.empty()).flatMap(directory::region);
  }

  /**
   * Refuses {@code survive = 'region'} if no region may inherit the table's rows in a home. A
   * region that could inherit them but is failed over is enough: it is the one region whose loss
   * the table must survive, so the home goes on without it.
   */
  public Optional<Refusal> checkHeir(TableSpec table, Region home) {
    boolean hasHeir =
        of(table, home).isPresent()
            || directory.overrides().versions().failovers().keySet().stream()
                .anyMatch(failed ->
                    !failed.equals(home)
                        && directory.holds(table, home, failed)
                        && hasSameHolders(table, failed, home));
    return hasHeir
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "%s can't survive the loss of %s, because no other region may inherit its rows there; allow one in its residency and copies, or set survive = 'zone'"
                    .formatted(table.visibleName(), home)));
  }

  /** Applies {@code checkHeir} to each possible home of a table. */
  public Optional<Refusal> checkHeirs(TableSpec table) {
    return directory.homes(table).stream()
        .flatMap(home -> checkHeir(table, home).stream())
        .findFirst();
  }

  /**
   * The standbys of a table's rows in a region: two while one replaces the other. They keep the
   * intents, which are the region's writes in transactions over several regions.
   */
  public Stream<RegionEntry> presentAndNext(TableSpec table, Region region) {
    return presentAndNext(table, region, choiceOf(region));
  }

  private Stream<RegionEntry> presentAndNext(TableSpec table, Region region, StandbyChoice choice) {
    return Stream.of(choice.avoided(), choice.next())
        .distinct()
        .flatMap(avoided -> heir(table, region, Optional.empty(), avoided).stream())
        .distinct()
        .flatMap(heir -> directory.region(heir).stream());
  }

  /**
   * The heir of a table's rows in a failover of the region. The heir's rows must have the same
   * holders as the region's rows. Among such regions, the preferred one comes first, and avoided
   * ones come last. A region that joined the cluster after the failed one comes late, because it
   * may still lack its first copy.
   */
  public Optional<Region> heir(TableSpec table, Region region, Optional<Region> preferred) {
    return heir(table, region, preferred, choiceOf(region).avoided());
  }

  private Optional<Region> heir(
      TableSpec table, Region region, Optional<Region> preferred, Set<Region> avoided) {
    // The candidates are the answers of Succession for the preferred region, for no preference, and
    // for each region. Among equals, min keeps the first, which is the default heir.
    return Stream.concat(
            Stream.of(preferred, Optional.<Region>empty()),
            directory.regions().keySet().stream().map(Optional::of))
        .flatMap(choice -> Succession.heir(directory, table, region, choice).stream())
        .filter(heir -> hasSameHolders(table, heir, region))
        .min(
            Comparator.comparing((Region heir) -> !preferred.equals(Optional.of(heir)))
                .thenComparing(heir -> avoided.contains(heir))
                .thenComparing(heir -> joinedAfter(heir, region)));
  }

  private boolean hasSameHolders(TableSpec table, Region heir, Region region) {
    return directory.regions().keySet().stream()
        .allMatch(any -> directory.holds(table, heir, any) == directory.holds(table, region, any));
  }

  private StandbyChoice choiceOf(Region region) {
    return directory.overrides().versions().standbysOf(region);
  }

  /**
   * Whether the heir began without the cluster's rows, and later than the region. Origins rise, so
   * a greater one has joined later.
   */
  private boolean joinedAfter(Region heir, Region region) {
    return directory.joinedLater().contains(heir) && origin(heir).compareTo(origin(region)) > 0;
  }

  private Origin origin(Region region) {
    return directory.region(region).orElseThrow().origin();
  }
}
