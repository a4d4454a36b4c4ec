package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that every acknowledged multi-master write is visible, was overwritten by a writer that
 * had read it, or is recorded as lost, and that there are no other records.
 *
 * <p>An acknowledged write without a version in its answer can't be checked, and makes the verdict
 * inconclusive. Figures: {@code acknowledged}, {@code visible}, {@code overwritten}, {@code
 * recorded}, {@code withdrawn}. A write counts as overwritten, too, if only a write with unknown
 * outcome may have replaced it.
 */
public final class LostWriteChecker {
  private final ConflictState conflictState;
  private final Findings findings = new Findings();
  private final Map<String, KeyVersions> keys = new HashMap<>();
  private long acknowledged;
  private long visible;
  private long overwritten;
  private long recorded;
  private long withoutVersion;

  private LostWriteChecker(ConflictState conflictState) {
    this.conflictState = conflictState;
  }

  /**
   * Checks the keys that the history writes.
   *
   * @param history must contain all writes to its keys
   */
  public static Verdict check(History history, ConflictState conflictState) {
    LostWriteChecker checker = new LostWriteChecker(conflictState);
    history.byKey().forEach((key, all) -> checker.keys.put(key, new KeyVersions(all)));
    checker.addConflictState();
    checker.keys.forEach(checker::check);
    checker.checkRecords();
    checker.findings.setFigure("acknowledged", checker.acknowledged);
    checker.findings.setFigure("visible", checker.visible);
    checker.findings.setFigure("overwritten", checker.overwritten);
    checker.findings.setFigure("recorded", checker.recorded);
    checker.findings.setFigure("withdrawn", checker.withdrawn());
    return checker.withoutVersion > 0
        ? checker.findings.failedOrInconclusive(
            checker.withoutVersion + " answers contained no version")
        : checker.findings.verdict(checker.acknowledged, "acknowledged writes");
  }

  private void addConflictState() {
    for (ConflictState.WrittenVersion written : conflictState.writtenVersions()) {
      versionsOf(written.key()).addWritten(written);
    }
    for (ReplicaDump.Row row : conflictState.visible()) {
      versionsOf(row.key()).addVisible(row);
    }
    conflictState.conflictLogs().values().stream()
        .flatMap(List::stream)
        .forEach(record -> versionsOf(record.key()).addLossRecord(record));
  }

  private KeyVersions versionsOf(String key) {
    return keys.computeIfAbsent(key, _ -> new KeyVersions(List.of()));
  }

  private void check(String key, KeyVersions versions) {
    if (!versions.isWritten()) {
      return;
    }
    for (Operation write : versions.acknowledged()) {
      acknowledged++;
      write
          .writtenVersion()
          .ifPresentOrElse(version -> check(key, versions, write, version), () -> withoutVersion++);
    }
    checkVisible(key, versions);
  }

  /**
   * Checks one acknowledged write. Its version is <b>superseded</b> if an acknowledged write has
   * replaced it after reading it. It is <b>maybe superseded</b> if a write with unknown outcome
   * would have done so; it is then correct both with and without a conflict record.
   */
  private void check(String key, KeyVersions versions, Operation write, ObservedVersion version) {
    boolean isVisible = versions.isVisible(version);
    boolean isRecorded = versions.isRecorded(version);
    visible += isVisible ? 1 : 0;
    recorded += isRecorded ? 1 : 0;
    if (isVisible) {
      if (isRecorded) {
        findings.add(
            Violation.RECORDED_THOUGH_VISIBLE,
            key,
            version + " is recorded as lost, but is visible",
            write);
      }
    } else if (versions.isSuperseded(version)) {
      overwritten++;
      if (isRecorded) {
        findings.add(
            Violation.RECORDED_THOUGH_SEEN,
            key,
            version + " is recorded as lost, but a later writer had read it",
            write);
      }
    } else if (versions.isMaybeSuperseded(version)) {
      overwritten += isRecorded ? 0 : 1;
    } else if (!isRecorded) {
      boolean withdrawn = versions.isWithdrawn(version);
      findings.add(
          withdrawn ? Violation.WITHDRAWN_THOUGH_LOST : Violation.WRITE_UNACCOUNTED,
          key,
          version
              + " is not visible, no writer replaced it knowingly, and "
              + (withdrawn ? "its record was withdrawn" : "no region recorded its loss"),
          write);
    }
  }

  private void checkVisible(String key, KeyVersions versions) {
    for (ReplicaDump.StoredVersion storedVersion : versions.visibleVersions()) {
      if (!versions.mayHaveWritten(storedVersion)) {
        findings.add(
            Violation.VISIBLE_OF_NOBODY,
            key,
            storedVersion.version() + " is visible, but no client wrote it");
      }
    }
    if (versions.visibleVersions().size() == 1) {
      ObservedVersion visibleVersion = versions.visibleVersions().get(0).version();
      versions
          .greatestKnown()
          .filter(greatest -> greatest.compareTo(visibleVersion) > 0)
          .ifPresent(greatest ->
              findings.add(
                  Violation.LESSER_VISIBLE,
                  key,
                  visibleVersion + " is visible instead of the greater version " + greatest));
    }
  }

  /** Checks each region's conflict log, and that all regions have the same records as the first. */
  private void checkRecords() {
    Set<ConflictState.LossRecord> expected = null;
    String first = "";
    for (Map.Entry<String, List<ConflictState.LossRecord>> log :
        conflictState.conflictLogs().entrySet()) {
      Set<ConflictState.LossRecord> records = new HashSet<>(log.getValue());
      checkRecordsOf(log.getKey(), log.getValue());
      if (expected != null && !records.equals(expected)) {
        List<ConflictState.LossRecord> differing = new ArrayList<>(records);
        differing.removeAll(expected);
        expected.stream().filter(record -> !records.contains(record)).forEach(differing::add);
        findings.add(
            Violation.RECORDS_DIFFER,
            log.getKey(),
            "conflict records differ from those of " + first + ": " + differing);
      } else if (expected == null) {
        expected = records;
        first = log.getKey();
      }
    }
  }

  private void checkRecordsOf(String region, List<ConflictState.LossRecord> records) {
    Map<String, Set<ObservedVersion>> losers = new HashMap<>();
    for (ConflictState.LossRecord record : records) {
      KeyVersions versions = versionsOf(record.key());
      String loser = record.key() + ": " + record.loser();
      if (!losers.computeIfAbsent(record.key(), _ -> new HashSet<>()).add(record.loser())) {
        findings.add(Violation.RECORDED_TWICE, region, loser + " is recorded twice");
      }
      if (record.winner().compareTo(record.loser()) <= 0) {
        findings.add(
            Violation.RECORD_UPSIDE_DOWN,
            region,
            loser + " is recorded as lost to the smaller version " + record.winner());
      }
      if (versions.isWritten() && !versions.mayHaveWritten(record.loser())) {
        findings.add(
            Violation.RECORDED_OF_NOBODY,
            region,
            loser + " is recorded as lost, but no client wrote it");
      }
    }
  }

  private long withdrawn() {
    return conflictState.conflictLogs().values().stream()
        .flatMap(List::stream)
        .filter(ConflictState.LossRecord::withdrawn)
        .distinct()
        .count();
  }
}
