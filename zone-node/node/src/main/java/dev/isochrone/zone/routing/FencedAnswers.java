package dev.isochrone.zone.routing;

import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadAnswer;
import java.util.Optional;

/**
 * Applies a node's {@link HomeFence}, the check of its region lease, to requests that it answers as
 * the home of their row. So a region that may have been failed over acknowledges nothing. The
 * process can pause after any check, so only a check after the write or read proves that the lease
 * still held.
 */
public record FencedAnswers(Region region, HomeFence fence) {
  private static final Refusal UNKNOWN =
      Refusal.of(
          RefusalCode.OUTCOME_UNKNOWN,
          "the write was logged, but this region may have been failed over meanwhile");

  /** Refuses a request before it has an effect. */
  public Optional<Refusal> check(LocatedRow row) {
    return row.isHomed() && row.home().region().equals(region)
        ? fence.check(row.homeVersion())
        : Optional.empty();
  }

  /** The answer to a strong read. */
  public Outcome<ReadAnswer> afterRead(LocatedRow row, Outcome<ReadAnswer> read) {
    Optional<Refusal> refusal = check(row);
    return refusal.isPresent() ? Outcome.refused(refusal.get()) : read;
  }

  /**
   * The answer to a write: its outcome is unknown if it was applied and the fence refuses by now. A
   * failed condition counts as applied, because it tells as much about the row as a read.
   */
  public Outcome<Version> afterWrite(LocatedRow row, Outcome<Version> written) {
    boolean isApplied =
        written.fold(
            version -> true,
            refusal ->
                refusal.code() == RefusalCode.CONDITION_FAILED
                    || refusal.code() == RefusalCode.TOO_FEW_REGIONS);
    return isApplied && check(row).isPresent() ? Outcome.refused(UNKNOWN) : written;
  }
}
