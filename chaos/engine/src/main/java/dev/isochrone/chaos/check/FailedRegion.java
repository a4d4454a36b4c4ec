package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the checkers know about a region that was failed over, and has come back since.
 *
 * @param origin the number of the region's origin, which its versions carry
 * @param epoch the home epoch that the failover gave to its rows
 * @param orderedNanos when the failover was ordered
 * @param fencedNanos from when on the region is fenced: it must not serve requests that begin later
 *     in its old epoch
 */
public record FailedRegion(
    String name, int origin, int epoch, Preview preview, long orderedNanos, long fencedNanos) {

  /**
   * What the failover's preview, which the operator sees beforehand, said about one table. The
   * preview <em>names</em> the writes that may be lost: all of the region's writes after a time.
   *
   * @param lostAfter the region's writes after this time may be lost
   * @param count the writes that the heir lacked; empty unless the region could count all of them
   * @param newest the time of the last counted write
   */
  public record Preview(HybridTime lostAfter, OptionalLong count, Optional<HybridTime> newest) {}

  /** Returns whether the preview named this version. */
  boolean isNamed(ObservedVersion version) {
    return isOwn(version) && version.at().compareTo(preview.lostAfter()) > 0;
  }

  /** Returns whether the preview may have counted this version. */
  boolean isCountable(ObservedVersion version) {
    return isNamed(version)
        && preview.newest().filter(time -> version.at().compareTo(time) <= 0).isPresent();
  }

  /** Returns whether the region acknowledged this write, and was not fenced when it began. */
  boolean tookBeforeFence(Operation write) {
    return write.writtenVersion().filter(this::isOwn).isPresent()
        && write.invokedNanos() < fencedNanos;
  }

  /** Returns whether the region wrote this version as the row's home before the failover. */
  private boolean isOwn(ObservedVersion version) {
    return version.origin() == origin && version.homeEpoch() < epoch;
  }
}
