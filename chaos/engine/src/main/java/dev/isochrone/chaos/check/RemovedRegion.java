package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A region that left the cluster during a run, as one table saw it. The preview of the removal
 * <em>names</em> the writes that may be lost: those of this region after {@code lostAfter}.
 *
 * @param lostAfter empty if the region left as planned
 */
public record RemovedRegion(String name, int origin, Optional<HybridTime> lostAfter) {

  /**
   * Returns the history for other checkers. In it, the writes that the preview named have an
   * unknown outcome, so they may be present or not.
   */
  public History excuse(History history) {
    return new History(
        history.provenance(),
        history.operations().stream()
            .map(operation ->
                isNamed(operation) ? operation.withOutcome(OperationOutcome.Open.OPEN) : operation)
            .toList(),
        history.faults());
  }

  /**
   * Checks a set to which clients have added elements, and whose home was this region: only named
   * additions are missing, another region takes over, and this one takes no addition after that.
   *
   * <p>Figures: {@code named} by the preview, {@code lost}, and {@code no_home_ms} between the last
   * answer of this region and the first of its heir.
   *
   * @param finalElements the set as it was read at the end of the run
   */
  public Verdict check(String key, History history, Set<String> finalElements) {
    List<Operation> added =
        history.operations().stream()
            .filter(operation -> operation.key().equals(key) && operation.isAcknowledgedWrite())
            .toList();
    List<Operation> lost =
        added.stream()
            .filter(operation ->
                operation.action() instanceof Action.Add add
                    && !finalElements.contains(add.element()))
            .toList();
    Findings findings = new Findings();
    findings.setFigure("named", added.stream().filter(this::isNamed).count());
    findings.setFigure("lost", lost.size());
    lost.stream()
        .filter(operation -> !isNamed(operation))
        .forEach(operation ->
            findings.add(
                Violation.ELEMENT_LOST,
                key,
                "an acknowledged insert is missing that no preview named",
                operation));
    checkHeir(key, added, findings);
    return findings.verdict(added.size(), "elements");
  }

  private void checkHeir(String key, List<Operation> added, Findings findings) {
    Optional<Operation> first =
        added.stream()
            .filter(operation -> !isOwn(operation))
            .min(Comparator.comparingLong(RemovedRegion::endedNanos));
    if (first.isEmpty()) {
      findings.add(Violation.UNAVAILABLE, key, "no other region took writes instead of " + name);
      return;
    }
    List<Operation> own = added.stream().filter(this::isOwn).toList();
    own.stream()
        .filter(first.get()::precedes)
        .forEach(late ->
            findings.add(
                Violation.TWO_HOMES,
                key,
                name + " took a write after its heir",
                first.get(),
                late));
    own.stream()
        .mapToLong(RemovedRegion::endedNanos)
        .max()
        .ifPresent(last ->
            findings.setFigure(
                "no_home_ms", Duration.ofNanos(endedNanos(first.get()) - last).toMillis()));
  }

  private boolean isOwn(Operation operation) {
    return operation.writtenVersion().filter(version -> version.origin() == origin).isPresent();
  }

  private boolean isNamed(Operation operation) {
    return isOwn(operation)
        && lostAfter
            .filter(time -> operation.writtenVersion().orElseThrow().at().compareTo(time) > 0)
            .isPresent();
  }

  private static long endedNanos(Operation operation) {
    return operation.endedNanos().orElseThrow();
  }
}
