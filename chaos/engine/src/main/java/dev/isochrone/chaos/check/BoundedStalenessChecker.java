package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import java.util.List;
import java.util.OptionalLong;

/**
 * Checks that reads are no staler than requested and reported. A read that may be {@code d} old
 * must show every write that was acknowledged more than {@code d} before the read was invoked. For
 * a read with a staleness bound, {@code d} is the bound; for an answer that reports its staleness,
 * {@code d} is that value.
 *
 * <p>Uses only the clock of the recorder, because the servers' clocks may be wrong. Figures: {@code
 * bounded_reads}, {@code stating_reads} (answers that report their staleness) and {@code stale_ns},
 * the greatest proven staleness of all these reads.
 */
public final class BoundedStalenessChecker {
  private final long toleranceNanos;
  private final Findings findings = new Findings();
  private long boundedReads;
  private long reportingReads;
  private long stalenessMaxNanos;

  private BoundedStalenessChecker(long toleranceNanos) {
    this.toleranceNanos = toleranceNanos;
  }

  /**
   * Checks all answered reads that have a bound or report their staleness.
   *
   * @param history must contain all writes to its keys, with versions
   * @param toleranceNanos maximum difference between the servers' clocks
   */
  public static Verdict check(History history, long toleranceNanos) {
    BoundedStalenessChecker checker = new BoundedStalenessChecker(toleranceNanos);
    history.byKey().values().forEach(checker::check);
    checker.findings.setFigure("bounded_reads", checker.boundedReads);
    checker.findings.setFigure("stating_reads", checker.reportingReads);
    checker.findings.setFigure("stale_ns", checker.stalenessMaxNanos);
    return checker.findings.verdict(
        checker.boundedReads + checker.reportingReads,
        "reads with a bound or a reported staleness");
  }

  private void check(List<Operation> operations) {
    KeyHistory keyHistory = new KeyHistory(operations);
    List<KnownVersionTimeline.Floor> writes = keyHistory.acknowledgedVersions();
    KnownVersionTimeline acknowledged = KnownVersionTimeline.of(writes);
    for (Operation read : keyHistory.reads()) {
      OptionalLong bound = requestedBound(read);
      OptionalLong reported = reportedStaleness(read);
      if (bound.isPresent()) {
        boundedReads++;
        check(Violation.OLDER_THAN_BOUND, keyHistory, read, acknowledged, bound.getAsLong());
      }
      if (reported.isPresent()) {
        reportingReads++;
        check(Violation.OLDER_THAN_STATED, keyHistory, read, acknowledged, reported.getAsLong());
      }
      if (bound.isPresent() || reported.isPresent()) {
        stalenessMaxNanos = Math.max(stalenessMaxNanos, provenStaleness(keyHistory, read, writes));
      }
    }
  }

  private void check(
      Violation violation,
      KeyHistory keyHistory,
      Operation read,
      KnownVersionTimeline acknowledged,
      long stalenessMax) {
    long mustShowBefore = read.invokedNanos() - stalenessMax - toleranceNanos;
    acknowledged
        .before(mustShowBefore)
        .filter(floor -> !keyHistory.hasReadAtLeast(read, floor.version()))
        .ifPresent(floor ->
            findings.add(
                violation,
                read.key(),
                floor.version()
                    + " was acknowledged "
                    + (read.invokedNanos() - floor.operation().endedNanos().orElseThrow())
                    + " ns before the read, which does not show it; allowed staleness: "
                    + stalenessMax
                    + " ns",
                floor.operation(),
                read));
  }

  /**
   * Returns how long before the read the oldest write was acknowledged that the read does not show.
   */
  private static long provenStaleness(
      KeyHistory keyHistory, Operation read, List<KnownVersionTimeline.Floor> writes) {
    return writes.stream()
        .filter(write ->
            write.operation().precedes(read) && !keyHistory.hasReadAtLeast(read, write.version()))
        .mapToLong(write -> read.invokedNanos() - write.operation().endedNanos().orElseThrow())
        .max()
        .orElse(0);
  }

  private static OptionalLong requestedBound(Operation read) {
    return read.action() instanceof Action.Read request
        ? request.boundNanos()
        : OptionalLong.empty();
  }

  private static OptionalLong reportedStaleness(Operation read) {
    return read.answer().orElse(null) instanceof Answer.ReadResult readResult
        ? readResult.stalenessNanos()
        : OptionalLong.empty();
  }
}
