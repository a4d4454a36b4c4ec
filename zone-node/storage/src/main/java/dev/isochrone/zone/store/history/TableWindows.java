package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Gives a replica's history, which keeps the former versions of rows, what it needs to know from
 * the newest directory: how long the windows of tables are, which regions store them, and which of
 * their versions a failover has taken back. Thread-safe.
 */
public record TableWindows(Supplier<Directory> directory, IntSupplier formatLevel)
    implements HistoryConfig.Windows {
  /**
   * The window of a table. ZERO if the table keeps no history, was dropped, or is not known here
   * yet.
   */
  @Override
  public Duration apply(int tableId) {
    return directory
        .get()
        .table(tableId)
        .map(table -> table.attributes().history())
        .orElse(Duration.ZERO);
  }

  /**
   * Whether the region {@code holder} is known to store all rows of a table before the removal of a
   * departing region ends. Otherwise that removal may bring it rows without their history.
   *
   * <p>That is always so if the table has copies in all regions. Otherwise the directory must say
   * that the holder has all rows of its domain, and must still list the departing region. A
   * directory without that region describes the holders after the removal, which says nothing about
   * the time before.
   */
  @Override
  public boolean hasAllRowsBefore(Departure departure, int tableId, Origin holder) {
    Directory now = directory.get();
    Optional<Region> region =
        now.regionName(holder).filter(any -> now.origin(departure.origin()).isPresent());
    return now.table(tableId)
        .filter(table ->
            table.placement().copies().isAll()
                || (region.isPresent() && now.holdsDomain(table, region.get())))
        .isPresent();
  }

  /**
   * Finds the cut of the failover that takes a version back, because the failed region wrote the
   * version after the cut's time. A cut is <b>open</b> until the heirs have undone those writes,
   * and a match is provisional until then.
   */
  @Override
  public Optional<Cut> findCut(int tableId, Version version, HlcTimestamp time) {
    Directory now = directory.get();
    for (Cut cut : now.overrides().versions().cuts()) {
      // Four things must hold. The version is from before the failover, whose home version is
      // `since`. Its time is after the cut's, and before the cut's end if the cut has ended; an
      // open cut whose time is not known yet matches every time. The failed region wrote it. And
      // its table is transactional, because a cut concerns no others.
      if (version.homeEpoch() < cut.since()
          && (cut.isOpen() ? cut.at().stream().allMatch(time::isAfter) : cut.hides(time))
          && now.regionName(version.stamp().origin()).equals(Optional.of(cut.region()))
          && now.table(tableId).filter(table -> table.attributes().isTransactional()).isPresent()) {
        return Optional.of(cut);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the format level lets history hide the versions that {@code findCut} finds. All nodes
   * that may copy the history then do so too.
   */
  @Override
  public boolean hidesLateVersions() {
    return FormatFeature.EXACT_LOSSES.isOn(formatLevel.getAsInt());
  }

  /** Whether the format level lets the parent and the child of a split share files of history. */
  @Override
  public boolean canShare() {
    return FormatFeature.SHARED_HISTORY.isOn(formatLevel.getAsInt());
  }
}
