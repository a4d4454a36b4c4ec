package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that rows which move together have one home at a time. There are two rules. Each home
 * epoch belongs to one region. No write of an older epoch begins after a write of a newer epoch was
 * acknowledged. Only a {@link FailedRegion} may break the second rule, until it is fenced.
 *
 * <p>Figures: {@code handovers} counts the changes between epochs that took writes. {@code
 * pause_median_ms} and {@code pause_max_ms} are the times without an acknowledged write at the
 * handovers that were no failover. {@code unfenced_writes} counts the writes that a failed region
 * took after its heir's first write.
 */
public final class HomeChecker {
  private static final Comparator<Operation> BY_END = Comparator.comparingLong(HomeChecker::end);

  private final String subject;
  private final List<FailedRegion> failovers;
  private final NavigableMap<Integer, List<Operation>> writesByEpoch;
  private final Findings findings = new Findings();

  private HomeChecker(String subject, History history, List<FailedRegion> failovers) {
    this.subject = subject;
    this.failovers = failovers;
    this.writesByEpoch =
        history.operations().stream()
            .filter(operation -> operation.writtenVersion().isPresent())
            .sorted(BY_END)
            .collect(
                Collectors.groupingBy(
                    write -> version(write).homeEpoch(), TreeMap::new, Collectors.toList()));
  }

  /**
   * Checks the acknowledged writes.
   *
   * @param history has only rows that always moved together
   * @param lastEpoch the epoch of their last move, which must have taken a write
   */
  public static Verdict check(
      String subject, History history, int lastEpoch, List<FailedRegion> failovers) {
    HomeChecker checker = new HomeChecker(subject, history, failovers);
    checker.writesByEpoch.values().forEach(checker::checkOneRegion);
    checker.checkOrder();
    checker.measurePauses();
    if (checker.writesByEpoch.ceilingKey(lastEpoch) == null) {
      checker.findings.add(
          Violation.UNAVAILABLE, subject, "the home of epoch " + lastEpoch + " took no write");
    }
    long homes =
        checker.writesByEpoch.values().stream()
            .map(writes -> version(writes.get(0)).origin())
            .distinct()
            .count();
    // The verdict is inconclusive if only one region took writes, because then no move was tested.
    return checker.findings.verdict(Math.max(0, homes - 1), "writes of a second region");
  }

  private void checkOneRegion(List<Operation> writes) {
    Operation first = writes.get(0);
    writes.stream()
        .filter(write -> version(write).origin() != version(first).origin())
        .findFirst()
        .ifPresent(other ->
            findings.add(
                Violation.TWO_HOMES,
                subject,
                "two regions took writes in epoch " + version(first).homeEpoch(),
                first,
                other));
  }

  private void checkOrder() {
    long unfenced = 0;
    for (List<Operation> writes : writesByEpoch.values()) {
      // The successor is the write that was acknowledged first among all newer epochs.
      Optional<Operation> successor =
          writesByEpoch.tailMap(version(writes.get(0)).homeEpoch(), false).values().stream()
              .map(newer -> newer.get(0))
              .min(BY_END);
      for (Operation write : writes) {
        if (successor.isEmpty() || !successor.get().precedes(write)) {
          continue;
        }
        if (failovers.stream().anyMatch(failed -> failed.tookBeforeFence(write))) {
          unfenced++;
        } else {
          findings.add(
              Violation.TWO_HOMES,
              subject,
              version(write) + " was written after the next home wrote " + version(successor.get()),
              successor.get(),
              write);
        }
      }
    }
    if (!failovers.isEmpty()) {
      findings.setFigure("unfenced_writes", unfenced);
    }
  }

  private void measurePauses() {
    List<Long> pauses = new ArrayList<>();
    writesByEpoch.forEach((epoch, writes) -> {
      long first = end(writes.get(0));
      if (failovers.stream().noneMatch(failed -> failed.epoch() == epoch)) {
        writesByEpoch.headMap(epoch).values().stream()
            .flatMap(List::stream)
            .mapToLong(HomeChecker::end)
            .filter(nanos -> nanos <= first)
            .max()
            .ifPresent(last -> pauses.add(Duration.ofNanos(first - last).toMillis()));
      }
    });
    findings.setFigure("handovers", Math.max(0, writesByEpoch.size() - 1));
    if (!pauses.isEmpty()) {
      pauses.sort(Comparator.naturalOrder());
      findings.setFigure("pause_median_ms", pauses.get((pauses.size() - 1) / 2));
      findings.setFigure("pause_max_ms", pauses.get(pauses.size() - 1));
    }
  }

  private static ObservedVersion version(Operation write) {
    return write.writtenVersion().orElseThrow();
  }

  private static long end(Operation write) {
    return write.endedNanos().orElseThrow();
  }
}
