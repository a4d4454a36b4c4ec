package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.ObservedVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks timestamps, closed timestamps and leadership in partition logs. Reads on other replicas
 * rely on these rules: timestamps increase in log order across leader changes, closed timestamps
 * never decrease, all replicas have the same log, and a term has one leader.
 *
 * <p>An entry reserves the timestamps from its {@code at} to its {@code last}. Versions of the
 * log's own region must lie in that range, and after all timestamps that earlier entries have
 * closed. Versions from other regions have their own times.
 *
 * <p>The verdict reports these counts as figures: {@code logs}, {@code entries}, {@code versions},
 * {@code leaderships}.
 */
public final class LogChecker {
  /** A log index or a term of one partition. */
  private record PartitionPosition(String partition, long indexOrTerm) {}

  private record EntryKey(PartitionPosition position, long term) {}

  private final Findings findings = new Findings();
  private final Map<EntryKey, PartitionLog.Entry> entries = new HashMap<>();
  private final Map<PartitionPosition, PartitionLog.Entry> applied = new HashMap<>();
  private final Map<PartitionPosition, String> leaders = new HashMap<>();
  private long entryCount;
  private long versions;

  private LogChecker() {}

  /**
   * Checks complete logs or their last parts.
   *
   * @param leaderships leaders of terms, observed by any node
   */
  public static Verdict check(List<PartitionLog> logs, List<PartitionLog.Leadership> leaderships) {
    LogChecker checker = new LogChecker();
    logs.forEach(checker::check);
    leaderships.forEach(checker::check);
    checker.findings.setFigure("logs", logs.size());
    checker.findings.setFigure("entries", checker.entryCount);
    checker.findings.setFigure("versions", checker.versions);
    checker.findings.setFigure("leaderships", leaderships.size());
    return checker.findings.verdict(checker.entryCount, "log entries");
  }

  private void check(PartitionLog log) {
    Optional<PartitionLog.Entry> before = Optional.empty();
    Optional<HybridTime> last = Optional.empty();
    Optional<HybridTime> closed = Optional.empty();
    for (PartitionLog.Entry entry : log.entries()) {
      entryCount++;
      before.ifPresent(previous -> checkOrder(log, previous, entry));
      if (entry.at().millis() > 0) { // A leader voids an entry by giving it no time.
        last.ifPresent(time -> checkTimestamp(log, time, entry));
        closed.ifPresent(time -> checkClosedTimestamp(log, time, entry));
      }
      checkEntry(log, entry);
      compareReplicas(log, entry);
      before = Optional.of(entry);
      last = Optional.of(greater(last, entry.last()));
      closed = Optional.of(greater(closed, entry.closed()));
    }
    checkEnd(log, before.map(PartitionLog.Entry::index).orElse(-1L));
  }

  private void checkEnd(PartitionLog log, long end) {
    if (log.applied() > end) {
      findings.add(
          Violation.LOG_TOO_SHORT,
          log.partition() + " of " + log.replica(),
          "ends at index " + end + ", but index " + log.applied() + " was applied");
    }
  }

  private void checkOrder(PartitionLog log, PartitionLog.Entry previous, PartitionLog.Entry entry) {
    if (entry.index() <= previous.index()) {
      addFinding(Violation.INDEX_NOT_GROWING, log, entry, "comes after index " + previous.index());
    }
    if (entry.term() < previous.term()) {
      addFinding(
          Violation.TERM_FELL,
          log,
          entry,
          "has term " + entry.term() + " after term " + previous.term());
    }
  }

  private void checkTimestamp(PartitionLog log, HybridTime last, PartitionLog.Entry entry) {
    if (entry.at().compareTo(last) <= 0) {
      addFinding(
          Violation.TIME_NOT_GROWING, log, entry, "has time " + entry.at() + " after " + last);
    }
  }

  private void checkClosedTimestamp(PartitionLog log, HybridTime closed, PartitionLog.Entry entry) {
    if (entry.closed().compareTo(closed) < 0) {
      addFinding(
          Violation.CLOSED_FELL, log, entry, "closes " + entry.closed() + " after " + closed);
    }
    for (ObservedVersion version : entry.versions()) {
      if (version.origin() == log.origin() && version.at().compareTo(closed) <= 0) {
        addFinding(
            Violation.WRITE_BELOW_CLOSED,
            log,
            entry,
            "writes " + version + " although " + closed + " was closed");
      }
    }
  }

  private void checkEntry(PartitionLog log, PartitionLog.Entry entry) {
    versions += entry.versions().size();
    if (entry.closed().compareTo(entry.last()) > 0) {
      addFinding(
          Violation.CLOSED_AHEAD,
          log,
          entry,
          "closes " + entry.closed() + ", which is after its last timestamp " + entry.last());
    }
    for (ObservedVersion version : entry.versions()) {
      boolean isWithin =
          version.at().compareTo(entry.at()) >= 0 && version.at().compareTo(entry.last()) <= 0;
      if (version.origin() == log.origin() && !isWithin) {
        addFinding(
            Violation.TIME_NOT_GROWING,
            log,
            entry,
            "writes " + version + " outside of its own timestamps");
      }
    }
  }

  /**
   * Compares the entry with those of other replicas. A leader writes one entry at one index, so
   * entries with the same index and term must be equal. Entries at the same index with different
   * terms are allowed as long as at most one of them was committed: a replica keeps an uncommitted
   * entry until it hears from the next leader. Therefore two applied entries must have the same
   * term.
   */
  private void compareReplicas(PartitionLog log, PartitionLog.Entry entry) {
    PartitionPosition position = new PartitionPosition(log.partition(), entry.index());
    PartitionLog.Entry copy = entries.putIfAbsent(new EntryKey(position, entry.term()), entry);
    if (copy != null && !copy.equals(entry)) {
      addFinding(Violation.LOGS_DIFFER, log, entry, "differs from another replica's " + copy);
    }
    if (entry.index() <= log.applied()) {
      PartitionLog.Entry other = applied.putIfAbsent(position, entry);
      if (other != null && other.term() != entry.term()) {
        addFinding(
            Violation.LOGS_DIFFER, log, entry, "was applied, but another replica applied " + other);
      }
    }
  }

  private void check(PartitionLog.Leadership leadership) {
    PartitionPosition term = new PartitionPosition(leadership.partition(), leadership.term());
    String other = leaders.putIfAbsent(term, leadership.node());
    if (other != null && !other.equals(leadership.node())) {
      findings.add(
          Violation.TWO_LEADERS,
          leadership.partition(),
          "term " + leadership.term() + " had two leaders, " + other + " and " + leadership.node());
    }
  }

  private void addFinding(
      Violation violation, PartitionLog log, PartitionLog.Entry entry, String description) {
    findings.add(
        violation, log.partition() + " of " + log.replica(), entry.index() + " " + description);
  }

  private static HybridTime greater(Optional<HybridTime> hybridTime, HybridTime other) {
    return hybridTime.filter(time -> time.compareTo(other) > 0).orElse(other);
  }
}
