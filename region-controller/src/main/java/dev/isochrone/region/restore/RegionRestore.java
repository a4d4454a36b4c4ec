package dev.isochrone.region.restore;

import dev.isochrone.model.Region;
import dev.isochrone.region.departures.RestoreLosses;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.NodeCopy;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.region.restore.DirectoryRestore.Known;
import dev.isochrone.region.votes.Electorate;
import dev.isochrone.region.votes.Survey;
import dev.isochrone.server.encryption.RegionKeys;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a {@link DirectoryRestore} needs to know about the directory of this controller's region. A
 * restore rebuilds a directory whose majority of controllers is lost, from the newest copy that a
 * node or controller has. The global directory names the nodes to ask for copies.
 *
 * <p>The restore of the global directory first waits for region leases to run out, and for disks
 * that may only be unmounted. This one need not wait, so both durations in {@code find} are zero: a
 * region directory grants no leases, and a controller's new disk has already waited for the former
 * one before it got its name.
 */
public record RegionRestore(
    Region region, Supplier<GlobalDirectoryState> global, Supplier<RegionDirectoryState> own)
    implements DirectoryRestore.Subject<RegionDirectoryCommand, RegionDirectoryState> {

  /**
   * Orders copies from old to new. The version of the encryption keys counts first: a node that
   * missed a change of keys may have followed a directory that went back in time, up to a higher
   * version.
   */
  private static final Comparator<RegionDirectoryState> NEWER =
      Comparator.comparingLong(
              (RegionDirectoryState state) -> state.keys().map(RegionKeys::version).orElse(0L))
          .thenComparingLong(RegionDirectoryState::version);

  @Override
  public String name() {
    return "the directory of " + region;
  }

  @Override
  public Electorate electorate(Survey survey) {
    return survey.of(region);
  }

  @Override
  public Optional<Known<RegionDirectoryState>> find() {
    GlobalDirectoryState state = global.get();
    return Optional.ofNullable(state.regions().get(region))
        .flatMap(RegionRecord::published)
        .map(published ->
            new Known<>(
                own.get(),
                state.cluster().orElseThrow().id(),
                state.formatLevel(),
                Map.of(region, published),
                Duration.ZERO,
                Duration.ZERO));
  }

  @Override
  public Known<RegionDirectoryState> update(Known<RegionDirectoryState> known, NodeCopies copies) {
    return new Known<>(
        copies.copies().values().stream().map(NodeCopy::region).reduce(known.state(), this::newer),
        known.cluster(),
        known.formatLevel(),
        known.regions(),
        known.leaseWait(),
        known.diskWait());
  }

  @Override
  public RegionDirectoryState newer(RegionDirectoryState first, RegionDirectoryState second) {
    return NEWER.compare(first, second) < 0 ? second : first;
  }

  @Override
  public long version(RegionDirectoryState state) {
    return state.version();
  }

  @Override
  public RegionDirectoryCommand restoreInPlace(RegionDirectoryState copy) {
    return new RegionDirectoryCommand.Restore(copy);
  }

  @Override
  public Optional<String> checkUpgradeCanEnd(Known<RegionDirectoryState> known, NodeCopies copies) {
    return Optional.of(
        "earlier releases can't follow a restore; run 'isochrone upgrade finalize' first, with --without for the lost controllers");
  }

  /**
   * The operator can give up regions and tables, but these are in the global directory. So this
   * copy stays as it is.
   */
  @Override
  public RegionDirectoryState giveUp(RegionDirectoryState copy, RestoreLosses losses) {
    return copy;
  }

  @Override
  public RegionDirectoryCommand restore(RegionDirectoryState copy, Survey survey) {
    return new RegionDirectoryCommand.Restore(copy);
  }
}
