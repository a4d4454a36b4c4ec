package dev.isochrone.zone.config;

import dev.isochrone.server.config.ByteSize;
import dev.isochrone.server.config.Percentage;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.disk.OutboxLimits;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a node's disk, in its configuration file; see {@link DiskWatermarks}. They must be
 * consistent with each other, including the defaults of absent ones.
 *
 * @param warn disk usage from which on a warning is logged
 * @param refuse disk usage from which on writes are refused
 * @param resume disk usage below which writes are accepted again
 * @param outbox the maximum size of the changes that each partition keeps for a region that is away
 * @param outboxAge the maximum age of the oldest of them. Past either limit, the partition drops
 *     the changes, and the region gets a copy of all rows when it returns
 */
public record Disk(
    @Nullable Percentage warn,
    @Nullable Percentage refuse,
    @Nullable Percentage resume,
    @Nullable ByteSize outbox,
    @Nullable Duration outboxAge) {
  public Disk {
    // Validated here, so that the error names the line.
    var _ = watermarks(warn, refuse, resume, limits(outbox, outboxAge));
  }

  DiskWatermarks config() {
    return watermarks(warn, refuse, resume, limits(outbox, outboxAge));
  }

  private static Optional<OutboxLimits> limits(
      @Nullable ByteSize outbox, @Nullable Duration outboxAge) {
    OutboxLimits defaults = OutboxLimits.DEFAULT;
    return outbox == null && outboxAge == null
        ? Optional.empty()
        : Optional.of(
            new OutboxLimits(
                outbox == null ? defaults.bytesMax() : outbox.bytes(),
                outboxAge == null ? defaults.ageMax() : outboxAge));
  }

  private static DiskWatermarks watermarks(
      @Nullable Percentage warn,
      @Nullable Percentage refuse,
      @Nullable Percentage resume,
      Optional<OutboxLimits> outbox) {
    DiskWatermarks defaults = DiskWatermarks.DEFAULT;
    return new DiskWatermarks(
        fraction(warn, defaults.warn()),
        fraction(refuse, defaults.refuse()),
        fraction(resume, defaults.resume()),
        outbox);
  }

  private static double fraction(@Nullable Percentage percentage, double defaults) {
    return percentage == null ? defaults : percentage.fraction();
  }
}
