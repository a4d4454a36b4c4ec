package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.placement.Residency;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Validates an incoming change batch before it is proposed. A batch is valid if all its records are
 * undamaged and belong to the batch's origin, this region may hold its rows, and no timestamp is
 * too far in the future. Once a batch is in the log it can't be rejected any more, and a timestamp
 * from the far future would advance every clock of the region.
 *
 * @param clock limits how far timestamps may be ahead
 * @param self this region
 * @param residency which rows this region may hold. Rows of unknown tables pass, because apply has
 *     its own rules for them
 */
public record BatchValidator(ClockSkewGuard clock, Region self, Residency residency) {
  /** Decodes and validates the batch with all its records, including conflicts. Thread-safe. */
  public Outcome<ChangeBatch> validate(Bytes bytes) {
    if (bytes.length() > LinkConfig.BATCH_BYTES_LIMIT) {
      return refused(
          RefusalCode.TOO_LARGE,
          "the batch has "
              + bytes.length()
              + " bytes; the maximum is "
              + LinkConfig.BATCH_BYTES_LIMIT);
    }
    try {
      ChangeBatch batch = ChangeBatchCodec.decode(bytes);
      return findError(batch)
          .<Outcome<ChangeBatch>>map(Outcome::refused)
          .orElse(Outcome.done(batch));
    } catch (FormatException e) {
      RefusalCode code =
          e.problem() == Problem.NEWER_FORMAT
              ? RefusalCode.NEWER_FORMAT
              : RefusalCode.INVALID_REQUEST;
      return refused(code, "invalid batch: " + e.getMessage());
    }
  }

  private Optional<Refusal> findError(ChangeBatch batch) throws FormatException {
    HlcTimestamp latest = batch.closed();
    Set<Integer> tableIds = new LinkedHashSet<>();
    for (Change change : batch.changes()) {
      Change.Subject subject = change.subject();
      Origin origin = subject.version().origin();
      boolean isOfSender = origin.equals(batch.source().origin().origin());
      // Only a copy, such as those that fill a new region, may carry a version that another region
      // has written.
      if (!isOfSender && !change.kind().isCopy()) {
        return Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "change "
                    + change.sequence()
                    + " belongs to "
                    + origin
                    + ", not to the batch's origin"));
      }
      tableIds.add(change.key().tableId());
      latest = latest.max(subject.latest());
    }
    for (int tableId : tableIds) {
      Residency.Decision decision = residency.of(tableId, self);
      if (decision.permission() == Residency.Permission.MUST_NOT_HOLD) {
        return Optional.of(decision.refusal(self));
      }
    }
    return tooFarAhead(clock.tooFarAheadMillis(latest));
  }

  /**
   * Refuses a sender whose clock is too far ahead.
   *
   * @param aheadMillis how far it is ahead; 0 if that is acceptable
   */
  public static Optional<Refusal> tooFarAhead(long aheadMillis) {
    if (aheadMillis <= 0) {
      return Optional.empty();
    }
    Duration wait = Duration.ofMillis(Math.min(aheadMillis, Refusal.RETRY_AFTER_MAX.toMillis()));
    return Optional.of(
        Refusal.later(
            RefusalCode.CLOCK_STALLED,
            "the sender's clock is "
                + aheadMillis
                + " ms ahead of this node's clock; check both clocks",
            wait));
  }

  private static Outcome<ChangeBatch> refused(RefusalCode code, String message) {
    return Outcome.refused(Refusal.of(code, message));
  }
}
