package dev.isochrone.region.directory;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The cluster directory that a controller serves to nodes and clients. Controllers keep two
 * directories. The <b>global</b> one has the tables and regions. Each region also has a <b>region
 * directory</b> with its own nodes and partitions, and <b>publishes</b> its changes to the global
 * one.
 *
 * <p>The view combines both: the controller's own region comes from the region directory and
 * includes Raft endpoints; everything else comes from the global directory. A region that is
 * disconnected from all others can therefore still inform its own nodes about each other.
 *
 * <p>The version of the view is the global version plus the number of changes that the region has
 * not published yet. A publication raises the global version by exactly that number. So the version
 * never decreases from one view to a later one, and a publication alone changes neither content nor
 * version.
 *
 * <p>There is no view before each of the cluster's first regions has placed its partitions on
 * nodes. The reason is that a partition's log starts with the list of peer regions that receive its
 * changes. A region that joins later gets a copy of all rows instead.
 *
 * <p>A view is known to be at least as new as another one only if neither its global nor its region
 * version is lower, so callers that keep a view must compare both.
 *
 * @param global the global directory it is based on
 * @param region the region directory it is based on
 */
public record DirectoryView(
    Directory directory, GlobalDirectoryState global, RegionDirectoryState region) {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /** Version of the global directory it is based on. */
  public long globalVersion() {
    return global.version();
  }

  /** Version of the region directory it is based on. */
  public long regionVersion() {
    return region.version();
  }

  /** Combines both directories; {@code NOT_READY} if there is no view yet. */
  public static Outcome<DirectoryView> of(
      GlobalDirectoryState global, RegionDirectoryState regionDirectory) {
    if (global.cluster().isEmpty() || regionDirectory.binding().isEmpty()) {
      return notReady("there is no cluster yet, or this region has not joined it");
    }
    RegionBinding binding = regionDirectory.binding().get();
    Region region = binding.region();
    RegionRecord regionRecord = global.regions().get(region);
    // The two directories are replicated separately, so this controller's copy of either can be
    // behind. The global one is behind if it lacks the region, and they don't match if it has
    // another incarnation of the region. The region directory is behind if the global one already
    // has a later version of it. These are the cases of "catching up" below.
    if (global.departures().isRemoved(region)) {
      // A removed region still gets a view, so that its nodes can tell their clients about the new
      // homes.
      return Outcome.done(new DirectoryView(global.directory(), global, regionDirectory));
    } else if (regionRecord == null
        || !regionRecord.origin().equals(binding.origin())
        || regionDirectory.version() < regionRecord.publishedVersion()) {
      return notReady("this controller is catching up");
    } else if (binding.role() == RegionRole.DATA && regionDirectory.layout().isEmpty()) {
      return notReady(
          regionDirectory.nodes().size()
              + " nodes of region "
              + region
              + " have registered; partitions are placed when there are "
              + binding.topology().nodes()
              + " in "
              + binding.topology().replicas()
              + " zones");
    } else if (!global.unplacedRegions().isEmpty()) {
      return notReady("the partitions of " + global.unplacedRegions() + " are not placed yet");
    }
    return of(global, regionDirectory, regionDirectory.version() - regionRecord.publishedVersion());
  }

  /**
   * Builds the view, in which the region's own entry replaces the published one.
   *
   * @param ahead the number of changes that the region has not published yet
   */
  private static Outcome<DirectoryView> of(
      GlobalDirectoryState global, RegionDirectoryState regionDirectory, long ahead) {
    SortedMap<Region, RegionEntry> regions = global.entries();
    regionDirectory
        .entry()
        .ifPresent(entry ->
            regions.put(
                entry.region(),
                Optional.ofNullable(global.regions().get(entry.region()))
                    .flatMap(regionRecord -> regionRecord.spec().location())
                    .map(entry::at)
                    .orElse(entry)));
    // A region without partitions, such as a witness, publishes nothing. No publication would ever
    // raise the global version by its changes, so they must not count.
    long version = regionDirectory.layout().isEmpty() ? global.version() : global.version() + ahead;
    try {
      return Outcome.done(
          new DirectoryView(global.directory(version, regions), global, regionDirectory));
    } catch (IllegalArgumentException e) {
      // An unpublished node of this region has the same id as a node of another region.
      return notReady(String.valueOf(e.getMessage()));
    }
  }

  private static Outcome<DirectoryView> notReady(String why) {
    return Outcome.refused(Refusal.later(RefusalCode.NOT_READY, why, RETRY_DELAY));
  }
}
