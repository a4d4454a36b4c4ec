package dev.isochrone.zone.partition.retention;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.config.DurationText;
import java.time.Duration;
import java.util.Optional;

/**
 * How long deleted data is kept at least.
 *
 * @param deletedRows the age from which deleted rows lose their last trace; zero: never
 * @param conflicts the age from which conflict records are removed; zero: never
 */
public record RetentionConfig(Duration deletedRows, Duration conflicts) {
  public static final RetentionConfig DEFAULT =
      new RetentionConfig(Duration.ofDays(7), Duration.ofDays(30));

  /**
   * Refuses a table's window of history unless it is shorter than the time for which tombstones are
   * kept. A scan of the past finds deleted rows by their tombstones.
   */
  public Optional<Refusal> checkHistory(Duration window) {
    return deletedRows.isZero() || window.compareTo(deletedRows) < 0
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "the history must be shorter than the nodes' retention.deleted-rows, which is "
                    + DurationText.inLargestUnit(deletedRows)
                    + "; choose a shorter one, or raise that setting"));
  }
}
