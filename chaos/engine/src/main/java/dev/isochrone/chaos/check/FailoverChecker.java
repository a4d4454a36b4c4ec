package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;

/**
 * Accounts for the writes that one failover lost. Before a failover, its preview <em>names</em> the
 * writes that may be lost, by a time. After the region's return, each write that was really lost
 * must have a conflict record.
 *
 * <p>{@link #check} compares these records with the preview and the history. {@link #survivors}
 * returns a history for the other checkers, in which the recorded writes count as refused. So those
 * checkers report a write that is lost without a record, and a recorded write that is still there.
 */
public final class FailoverChecker {
  private static final Duration HEIR_MAX = Duration.ofSeconds(10);
  private static final String KILL = "kill";

  /**
   * A conflict record of a write that came too late.
   *
   * @param key as in the history
   * @param value empty for a deletion
   */
  public record LateWrite(String key, ObservedVersion version, Optional<String> value) {}

  private final FailedRegion region;
  private final SortedMap<String, List<LateWrite>> logs;
  private final Set<LateWrite> records = new LinkedHashSet<>();

  /**
   * Creates a checker for the time after the region's return.
   *
   * @param logs the conflict records of each region
   */
  public FailoverChecker(FailedRegion region, SortedMap<String, List<LateWrite>> logs) {
    this.region = region;
    this.logs = logs;
    logs.values().forEach(records::addAll);
  }

  /**
   * Checks that all regions have the same records, each once, named by the preview, and of a write
   * that a client sent. A count in the preview must fit the history. The heir of a region that is
   * down or has a lease must take a write within 10 s, unless a server was killed first.
   *
   * <p>Figures: acknowledged writes that were {@code named} and {@code lost}; the {@code previewed}
   * count; {@code records}, which include attempts without an answer; {@code heir_ms} from the
   * order to the first write.
   *
   * @param history the operations on the rows of the failed region
   */
  public Verdict check(History history) {
    Findings findings = new Findings();
    logs.forEach((holder, log) -> checkLog(holder, log, findings));
    SortedMap<String, List<Operation>> byKey = history.byKey();
    for (LateWrite record : records) {
      if (!region.isNamed(record.version())) {
        findings.add(
            Violation.LOSS_UNANNOUNCED,
            record.key(),
            record.version() + " was lost, but the preview did not name it");
      }
      if (byKey.getOrDefault(record.key(), List.of()).stream()
          .noneMatch(write -> mayHaveCaused(write, record))) {
        findings.add(
            Violation.RECORDED_OF_NOBODY,
            record.key(),
            record.version() + " is recorded, but no client wrote it, or its write was refused");
      }
    }
    List<ObservedVersion> acknowledged =
        history.operations().stream().flatMap(write -> write.writtenVersion().stream()).toList();
    findings.setFigure("named", acknowledged.stream().filter(region::isNamed).count());
    findings.setFigure("lost", history.operations().stream().filter(this::isLost).count());
    findings.setFigure("records", records.size());
    region.preview().count().ifPresent(count -> checkCount(count, history, findings));
    checkHeir(history, findings);
    return findings.verdict();
  }

  private void checkLog(String holder, List<LateWrite> log, Findings findings) {
    Set<LateWrite> distinct = new HashSet<>();
    for (LateWrite record : log) {
      if (!distinct.add(record)) {
        findings.add(
            Violation.RECORDED_TWICE, record.key(), holder + " has " + record.version() + " twice");
      }
    }
    for (LateWrite record : records) {
      if (!distinct.contains(record)) {
        findings.add(Violation.RECORDS_DIFFER, record.key(), holder + " lacks " + record.version());
      }
    }
  }

  /**
   * Returns whether the record may be of this write: the value is the same, and the write has the
   * record's version or an unknown outcome. A version of the heir also fits, because a write whose
   * answer was lost may have been repeated at the heir.
   */
  private boolean mayHaveCaused(Operation write, LateWrite record) {
    return !write.action().isRead()
        && value(write).equals(record.value())
        && (write.isUnknown()
            || write
                .writtenVersion()
                .filter(version -> version.equals(record.version()) || isOfHeir(version))
                .isPresent());
  }

  /**
   * Checks the preview's count of lost writes against a range, because clients write while the
   * region counts. It is at least the lost writes that were acknowledged before the order, and at
   * most all known versions within the preview's times.
   */
  private void checkCount(long count, History history, Findings findings) {
    long least =
        history.operations().stream()
            .filter(
                write -> isLost(write) && write.endedNanos().orElseThrow() < region.orderedNanos())
            .count();
    Set<LateWrite> candidates = new HashSet<>(records);
    for (Operation write : history.operations()) {
      write
          .writtenVersion()
          .ifPresent(version -> candidates.add(new LateWrite(write.key(), version, value(write))));
    }
    long most = candidates.stream().map(LateWrite::version).filter(region::isCountable).count();
    findings.setFigure("previewed", count);
    if (count < least || count > most) {
      findings.add(
          Violation.LOSS_UNANNOUNCED,
          region.name(),
          "the preview counted %s writes, but the heir lacked %s to %s"
              .formatted(count, least, most));
    }
  }

  private void checkHeir(History history, Findings findings) {
    OptionalLong first =
        history.operations().stream()
            .filter(write ->
                write
                    .writtenVersion()
                    .filter(version -> version.homeEpoch() == region.epoch())
                    .isPresent())
            .mapToLong(write -> write.endedNanos().orElseThrow())
            .min();
    if (first.isEmpty()) {
      findings.add(Violation.UNAVAILABLE, region.name(), "its heir took no write");
      return;
    }
    Duration wait = Duration.ofNanos(first.getAsLong() - region.orderedNanos());
    findings.setFigure("heir_ms", wait.toMillis());
    boolean wasDisturbed =
        history.faults().stream()
            .filter(fault -> fault.begins() && fault.fault().equals(KILL))
            .anyMatch(
                kill -> kill.nanos() > region.orderedNanos() && kill.nanos() < first.getAsLong());
    // The limit holds only if the region was fenced at once. Clients have no reason to leave a
    // region that still serves them.
    boolean wasFenced = region.fencedNanos() <= region.orderedNanos();
    if (wait.compareTo(HEIR_MAX) > 0 && wasFenced && !wasDisturbed) {
      findings.add(
          Violation.UNAVAILABLE,
          region.name(),
          "its heir took the first write after " + wait.toMillis() + " ms");
    }
  }

  /**
   * Returns the history that the heir continued. Recorded writes are refused. Reads and failed
   * conditions are left out if they show a recorded write, or if the failed region may have
   * answered them between its first late write and its <b>fence</b>, the time from which it must
   * not serve any more.
   *
   * <p>When a late write arrives, the heir writes its own row again with a new version. No client
   * wrote that version, so each such {@link HeirRewrite} is undone here.
   *
   * @param history may have rows of other regions, too
   */
  public History survivors(History history) {
    long since =
        history.operations().stream()
            .filter(this::isLost)
            .mapToLong(Operation::invokedNanos)
            .reduce(region.orderedNanos(), Math::min);
    Map<String, HeirRewrite> rewrites = rewrites(history);
    List<Operation> survivors = new ArrayList<>();
    for (Operation operation : history.operations()) {
      if (isLost(operation)) {
        survivors.add(
            operation.withOutcome(
                new OperationOutcome.Failed(operation.endedNanos().orElseThrow(), "LATE")));
      } else if (!isDoubtful(operation, since)) {
        HeirRewrite rewrite = rewrites.get(operation.key());
        survivors.add(rewrite == null ? operation : rewrite.undo(operation));
      }
    }
    return new History(history.provenance(), survivors, history.faults());
  }

  private Map<String, HeirRewrite> rewrites(History history) {
    SortedMap<String, List<Operation>> byKey = history.byKey();
    Map<String, HeirRewrite> rewrites = new HashMap<>();
    for (String key : records.stream().map(LateWrite::key).distinct().toList()) {
      HeirRewrite.find(
              byKey.getOrDefault(key, List.of()),
              region.epoch(),
              version -> isRecorded(key, version))
          .ifPresent(rewrite -> rewrites.put(key, rewrite));
    }
    return rewrites;
  }

  /** Returns whether the operation is an acknowledged write that has a conflict record. */
  private boolean isLost(Operation write) {
    return write
        .writtenVersion()
        .filter(version -> records.contains(new LateWrite(write.key(), version, value(write))))
        .isPresent();
  }

  private static Optional<String> value(Operation write) {
    return write.action() instanceof Action.Add add ? Optional.of(add.element()) : write.value();
  }

  private boolean isRecorded(String key, ObservedVersion version) {
    return region.isNamed(version)
        && records.stream()
            .anyMatch(record -> record.version().equals(version) && record.key().equals(key));
  }

  /**
   * Returns whether a read or a failed condition may have seen what the failover lost, so that the
   * heir's history need not explain it.
   *
   * @param since when the first lost write began, or when the failover was ordered if that is
   *     earlier
   */
  private boolean isDoubtful(Operation operation, long since) {
    List<ObservedVersion> shown;
    Answer answer = operation.answer().orElse(null);
    if (answer instanceof Answer.ReadResult read) {
      shown = read.values().stream().flatMap(value -> value.version().stream()).toList();
    } else if (answer instanceof Answer.ConditionFailed failed
        && operation.action() instanceof Action.WriteIf write) {
      if (write.expected().filter(version -> isRecorded(operation.key(), version)).isPresent()) {
        return true;
      }
      shown = failed.foundVersion().stream().toList();
    } else {
      return false;
    }
    boolean isUnfenced =
        operation.endedNanos().orElseThrow() >= since
            && operation.invokedNanos() < region.fencedNanos();
    return shown.stream().anyMatch(version -> isRecorded(operation.key(), version))
        || (isUnfenced && shown.stream().noneMatch(this::isOfHeir));
  }

  private boolean isOfHeir(ObservedVersion version) {
    return version.homeEpoch() >= region.epoch();
  }
}
