package dev.isochrone.chaos.world.cluster;

import com.google.common.collect.Range;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.Optional;

/** What the failover of a seed allows the cluster to lose. */
public final class Failovers {
  /** Commits of this age can still be on their way to other regions. */
  private static final Duration IN_FLIGHT = Duration.ofSeconds(2);

  private static final Range<Long> NEVER = Range.lessThan(0L);

  private final Scheduler scheduler = Scheduler.current();
  private Range<Long> troubled = NEVER;
  private boolean hasReturned;
  private Optional<Region> gone = Optional.empty();
  private boolean hasForgotten;

  /** Notes that a region's trouble begins, which may end with a failover. */
  void onTrouble() {
    troubled = Range.atLeast(scheduler.nanos() - IN_FLIGHT.toNanos());
  }

  void onFailedOver() {
    troubled = Range.closed(troubled.lowerEndpoint(), scheduler.nanos());
  }

  /** The region has returned without a failover. */
  void onRecovered() {
    troubled = NEVER;
  }

  void onReturned() {
    hasReturned = true;
  }

  void onForgotten(Region region) {
    onRemoved(region);
    hasForgotten = true;
  }

  void onRemoved(Region region) {
    gone = Optional.of(region);
  }

  /** Whether a request overlaps the time from the loss of a region to its failover. */
  public boolean concerns(long startNanos, long endNanos) {
    return troubled.isConnected(Range.closed(startNanos, endNanos));
  }

  /** Whether a failed region has returned, and has sent its lost transactions. */
  public boolean hasReturned() {
    return hasReturned;
  }

  /** Whether a commit in this home can be among the last ones of a region that is lost for good. */
  public boolean mayHaveForgotten(Region home, long nanos) {
    return hasForgotten && gone.equals(Optional.of(home)) && concerns(nanos, nanos);
  }

  /** The region that was removed or forgotten. */
  public Optional<Region> gone() {
    return gone;
  }
}
