package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that strong reads respect real-time order. A strong read shows at least every write that
 * was acknowledged or strongly read before the read was invoked, and no write that was invoked only
 * after the read had ended. Later writes have greater versions. A version belongs to exactly one
 * value, and a value that was written once has exactly one version.
 *
 * <p>The check relies on versions, so it proves less than {@code LinearizabilityChecker}. In return
 * it takes linear time, works for histories of any length, and names the two operations that
 * contradict each other. Keys must have one home and distinct values, and the history must contain
 * all of their writes. Figures: {@code strong_reads}, {@code writes}, {@code untold} (reads whose
 * version is unknown).
 */
public final class StrongReadChecker {
  private final Set<Level> levels;
  private final Findings findings = new Findings();
  private long strongReads;
  private long writes;
  private long unknownVersions;

  private StrongReadChecker(Set<Level> levels) {
    this.levels = levels;
  }

  /**
   * Checks all writes, and the reads of these levels.
   *
   * @param levels the read levels that promise strong reads
   */
  public static Verdict check(History history, Set<Level> levels) {
    StrongReadChecker checker = new StrongReadChecker(Set.copyOf(levels));
    history.byKey().forEach(checker::check);
    checker.findings.setFigure("strong_reads", checker.strongReads);
    checker.findings.setFigure("writes", checker.writes);
    checker.findings.setFigure("untold", checker.unknownVersions);
    return checker.findings.verdict(checker.strongReads + checker.writes, "reads or writes");
  }

  private void check(String key, List<Operation> operations) {
    KeyHistory keyHistory = new KeyHistory(operations);
    List<Operation> reads = keyHistory.reads().stream().filter(this::isStrong).toList();
    KnownVersionTimeline acknowledged = KnownVersionTimeline.of(keyHistory.acknowledgedVersions());
    KnownVersionTimeline strongReadTimeline =
        KnownVersionTimeline.of(keyHistory.readVersions(reads));
    for (Operation read : reads) {
      strongReads++;
      unknownVersions += keyHistory.isVersionUnknown(read) ? 1 : 0;
      checkNotStale(key, keyHistory, read, acknowledged.before(read.invokedNanos()));
      checkNotStale(key, keyHistory, read, strongReadTimeline.before(read.invokedNanos()));
      KeyHistory.values(read)
          .forEach(versionedValue -> checkWriterOf(key, keyHistory, read, versionedValue));
    }
    for (Operation write : keyHistory.writes()) {
      writes++;
      checkWrite(key, write, acknowledged.before(write.invokedNanos()));
    }
    checkVersions(key, keyHistory);
  }

  private boolean isStrong(Operation operation) {
    return operation.action() instanceof Action.Read read && levels.contains(read.level());
  }

  /**
   * Reports a read that shows less than {@code floor}: the newest version that a client had learned
   * before the read was invoked.
   */
  private void checkNotStale(
      String key,
      KeyHistory keyHistory,
      Operation read,
      Optional<KnownVersionTimeline.Floor> floor) {
    floor
        .filter(known -> !keyHistory.hasReadAtLeast(read, known.version()))
        .ifPresent(known ->
            findings.add(
                Violation.STALE_READ,
                key,
                versionRead(keyHistory, read)
                    + " was read after a client had seen "
                    + known.version(),
                known.operation(),
                read));
  }

  private static String versionRead(KeyHistory keyHistory, Operation read) {
    return keyHistory.readVersion(read).map(ObservedVersion::toString).orElse("nothing");
  }

  private void checkWriterOf(
      String key, KeyHistory keyHistory, Operation read, VersionedValue versionedValue) {
    List<Operation> writers =
        versionedValue
            .value()
            .map(keyHistory::writesOf)
            .orElseGet(() ->
                keyHistory.writes().stream()
                    .filter(write -> write.action() instanceof Action.Delete)
                    .toList());
    List<Operation> possibleWriters =
        writers.stream().filter(StrongReadChecker::mayHaveWritten).toList();
    String description = versionedValue.value().map(value -> "value " + value).orElse("a deletion");
    if (possibleWriters.isEmpty()) {
      Operation[] proof = with(writers, read);
      findings.add(
          Violation.READ_OF_NOBODY,
          key,
          description
              + " was read, but "
              + (writers.isEmpty() ? "no client wrote it" : "its write was refused"),
          proof);
    } else if (possibleWriters.stream().allMatch(read::precedes)) {
      findings.add(
          Violation.READ_OF_THE_FUTURE,
          key,
          description + " was read before it was written",
          with(possibleWriters, read));
    }
  }

  private static boolean mayHaveWritten(Operation write) {
    return write.isAcknowledgedWrite() || write.isUnknown();
  }

  private static Operation[] with(List<Operation> operations, Operation last) {
    Operation[] all = operations.toArray(new Operation[operations.size() + 1]);
    all[operations.size()] = last;
    return all;
  }

  private void checkWrite(String key, Operation write, Optional<KnownVersionTimeline.Floor> floor) {
    if (write.writtenVersion().isEmpty() || floor.isEmpty()) {
      return;
    }
    ObservedVersion version = write.writtenVersion().get();
    if (version.compareTo(floor.get().version()) <= 0) {
      findings.add(
          Violation.VERSION_WENT_BACK,
          key,
          version + " was written after " + floor.get().version(),
          floor.get().operation(),
          write);
    }
  }

  /** Checks everything that contains a version: answers to writes, and reads of any level. */
  private void checkVersions(String key, KeyHistory keyHistory) {
    VersionIndex versionIndex = new VersionIndex(key);
    for (Operation write : keyHistory.writes()) {
      write
          .writtenVersion()
          .ifPresent(version -> versionIndex.record(version, write.value(), keyHistory, write));
    }
    for (Operation read : keyHistory.reads()) {
      for (VersionedValue seen : KeyHistory.values(read)) {
        seen.version()
            .ifPresent(version -> versionIndex.record(version, seen.value(), keyHistory, read));
      }
    }
  }

  /** Finds versions with two values, and values with two versions. */
  private final class VersionIndex {
    private record Observation(
        ObservedVersion version, Optional<String> value, Operation operation) {}

    private final String key;
    private final Map<ObservedVersion, Observation> byVersion = new HashMap<>();
    private final Map<String, Observation> byValue = new HashMap<>();
    private final Set<Object> reported = new HashSet<>();

    VersionIndex(String key) {
      this.key = key;
    }

    void record(
        ObservedVersion version,
        Optional<String> value,
        KeyHistory keyHistory,
        Operation operation) {
      Observation observation = new Observation(version, value, operation);
      Observation sameVersion = byVersion.putIfAbsent(version, observation);
      boolean isSecondWrite = sameVersion != null && bothWrote(sameVersion.operation, operation);
      if (sameVersion != null
          && (!sameVersion.value.equals(value) || isSecondWrite)
          && reported.add(version)) {
        findings.add(
            Violation.VERSION_TWICE,
            key,
            version + " belongs to two writes",
            sameVersion.operation,
            operation);
      }
      if (value.isPresent() && keyHistory.writesOf(value.get()).size() == 1) {
        Observation sameValue = byValue.putIfAbsent(value.get(), observation);
        if (sameValue != null && !sameValue.version.equals(version) && reported.add(value.get())) {
          findings.add(
              Violation.WRITE_TWICE,
              key,
              value.get()
                  + " was written once, but has versions "
                  + sameValue.version
                  + " and "
                  + version,
              sameValue.operation,
              operation);
        }
      }
    }

    private static boolean bothWrote(Operation operation, Operation other) {
      return operation.isAcknowledgedWrite() && other.isAcknowledgedWrite();
    }
  }
}
