package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import java.util.Optional;

/**
 * An operator's command during a drill that gives a region's rows to other regions without waiting
 * for the region: a failover, or a <em>forget</em>, which removes the region from the cluster. The
 * command's preview <em>names</em> the writes that may be lost. Checks use this record to excuse
 * the anomalies that the command was allowed to cause.
 *
 * @param origin the origin of that region
 * @param lostAfter the preview said that the region's writes after this time may be lost; empty if
 *     it named no write of the table
 * @param isFenced whether leases were in force, so that the region stops before its heir begins
 * @param isGone whether the region lost its disks or left, so that its late writes leave no record
 * @param orderedNanos when the drill gave the command
 * @param returnedNanos when a failback had returned the rows; {@code Long.MAX_VALUE} if none did
 */
public record Takeover(
    int origin,
    Optional<HybridTime> lostAfter,
    boolean isFenced,
    boolean isGone,
    long orderedNanos,
    long returnedNanos) {

  /** Returns the takeover of a region that will hand in no late writes. */
  public Takeover gone() {
    return new Takeover(
        origin, lostAfter, isFenced, /* isGone= */ true, orderedNanos, returnedNanos);
  }

  /** Returns the takeover after a failback. */
  public Takeover returnedAt(long nanos) {
    return new Takeover(
        origin, lostAfter, isFenced, isGone, orderedNanos, Math.min(returnedNanos, nanos));
  }

  /** Returns whether the preview named the version that an operation wrote or read. */
  boolean hasNamed(Operation operation, ObservedVersion version) {
    return version.origin() == origin
        && operation.invokedNanos() < returnedNanos
        && lostAfter.filter(time -> version.at().compareTo(time) > 0).isPresent();
  }

  /** Returns whether the region may have answered an operation although it had an heir. */
  boolean mayHaveServed(Operation answered) {
    return !isFenced
        && answered.endedNanos().orElseThrow() >= orderedNanos
        && answered.invokedNanos() < returnedNanos;
  }
}
