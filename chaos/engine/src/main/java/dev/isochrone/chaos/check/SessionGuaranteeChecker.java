package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the four session guarantees for each key, in whatever region the session continues: read
 * your writes, monotonic reads, monotonic writes, and writes follow reads (D. Terry and others,
 * <i>Session guarantees for weakly consistent replicated data</i>, 1994).
 *
 * <p>A row with siblings counts as its greatest version. Figures: {@code sessions}, {@code reads},
 * {@code writes}.
 */
public final class SessionGuaranteeChecker {
  private final Set<Level> levels;
  private final Findings findings = new Findings();
  private long sessions;
  private long reads;
  private long writes;

  private SessionGuaranteeChecker(Set<Level> levels) {
    this.levels = levels;
  }

  /**
   * Checks all operations that belong to a session.
   *
   * @param levels the read levels that promise the guarantees
   */
  public static Verdict check(History history, Set<Level> levels) {
    SessionGuaranteeChecker checker = new SessionGuaranteeChecker(Set.copyOf(levels));
    history
        .byKey()
        .forEach((key, all) -> {
          KeyHistory keyHistory = new KeyHistory(all);
          all.stream()
              .filter(operation -> !operation.client().session().isEmpty())
              .collect(
                  Collectors.groupingBy(
                      operation -> operation.client().session(), TreeMap::new, Collectors.toList()))
              .forEach((session, operations) -> checker.check(key, keyHistory, operations));
        });
    checker.findings.setFigure("sessions", checker.sessions);
    checker.findings.setFigure("reads", checker.reads);
    checker.findings.setFigure("writes", checker.writes);
    return checker.findings.verdict(checker.reads + checker.writes, "operations in sessions");
  }

  /**
   * @param keyHistory all operations on the key, also those of other clients
   */
  private void check(String key, KeyHistory keyHistory, List<Operation> operations) {
    sessions++;
    List<Operation> sessionReads = operations.stream().filter(this::isRead).toList();
    // For each moment, the newest version that this session had written, or read, by then. That
    // version is the floor: a later read must see at least it, and a later write must be above it.
    KnownVersionTimeline written =
        KnownVersionTimeline.of(new KeyHistory(operations).acknowledgedVersions());
    KnownVersionTimeline read = KnownVersionTimeline.of(keyHistory.readVersions(sessionReads));
    for (Operation operation : sessionReads) {
      reads++;
      written
          .before(operation.invokedNanos())
          .filter(floor -> !keyHistory.hasReadAtLeast(operation, floor.version()))
          .ifPresent(floor -> addFinding(Violation.OWN_WRITE_UNSEEN, key, floor, operation));
      read.before(operation.invokedNanos())
          .filter(floor -> !keyHistory.hasReadAtLeast(operation, floor.version()))
          .ifPresent(floor -> addFinding(Violation.READ_WENT_BACK, key, floor, operation));
    }
    operations.stream()
        .filter(Operation::isAcknowledgedWrite)
        .forEach(write -> {
          writes++;
          long invokedNanos = write.invokedNanos();
          checkWrite(Violation.WRITES_OUT_OF_ORDER, key, written.before(invokedNanos), write);
          checkWrite(Violation.WRITE_BEFORE_ITS_CAUSE, key, read.before(invokedNanos), write);
        });
  }

  private boolean isRead(Operation operation) {
    return operation.isAnswered()
        && operation.action() instanceof Action.Read read
        && levels.contains(read.level());
  }

  private void checkWrite(
      Violation violation,
      String key,
      Optional<KnownVersionTimeline.Floor> floor,
      Operation write) {
    write
        .writtenVersion()
        .flatMap(version -> floor.filter(known -> version.compareTo(known.version()) <= 0))
        .ifPresent(known -> addFinding(violation, key, known, write));
  }

  private void addFinding(
      Violation violation, String key, KnownVersionTimeline.Floor floor, Operation operation) {
    Optional<ObservedVersion> version = operation.writtenVersion();
    findings.add(
        violation,
        key,
        "session "
            + operation.client().session()
            + " had seen "
            + floor.version()
            + ", but then "
            + version.map(written -> "wrote " + written).orElse("read an older version"),
        floor.operation(),
        operation);
  }
}
