package dev.isochrone.chaos.check;

import dev.isochrone.chaos.check.FailoverChecker.LateWrite;
import dev.isochrone.chaos.check.KnownVersionTimeline.Floor;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the recorded operations on rows with a home, through any number of takeovers, moves and
 * failbacks. A {@link Takeover} gives a region's rows to other regions without waiting for that
 * region: it is a failover, or the command that forgets a lost region. Its preview <em>names</em>
 * the writes that may be lost. {@link FailoverChecker} proves more, but only about a single
 * failover.
 *
 * <p>A version is <em>doubtful</em> if a takeover's preview named it, or if it has a conflict
 * record: the heir may or may not have it. All reads of the history must be strong, and no two
 * writes may have the same value.
 */
public final class TakeoverChecker {
  private record RowVersion(String key, ObservedVersion version) {}

  private final List<Takeover> takeovers;
  private final Set<RowVersion> records;
  private final History history;

  /**
   * Creates a checker.
   *
   * @param records the conflict records of all regions
   */
  public TakeoverChecker(History history, List<Takeover> takeovers, Collection<LateWrite> records) {
    this.takeovers = List.copyOf(takeovers);
    this.records =
        records.stream()
            .map(record -> new RowVersion(record.key(), record.version()))
            .collect(Collectors.toSet());
    this.history = takeovers.isEmpty() ? history : withoutRewrites(history);
  }

  /**
   * Checks that every acknowledged write is the final row, was superseded, or is missing for a
   * reason. If its region has returned, a missing write needs a conflict record; else a preview
   * must have named it. A write with a record must have been named by a preview too, unless several
   * regions were taken over: the second heir may lack what the first one had.
   *
   * <p>Figures: the acknowledged writes that are {@code rows}, {@code superseded}, {@code
   * recorded}, or only {@code named}.
   *
   * @param end the rows after all regions have converged
   */
  public Verdict checkWrites(ReplicaDump end) {
    Map<String, String> values = new HashMap<>();
    end.rows()
        .forEach(
            row -> row.versions().get(0).value().ifPresent(value -> values.put(row.key(), value)));
    Findings findings = new Findings();
    Map<String, Long> fates = new HashMap<>();
    history
        .byKey()
        .forEach((key, operations) ->
            checkWrites(key, operations, Optional.ofNullable(values.remove(key)), fates, findings));
    values.forEach((key, value) -> addRowOfNobody(key, value, findings));
    fates.forEach(findings::setFigure);
    return findings.verdict(fates.size(), "acknowledged writes");
  }

  private void checkWrites(
      String key,
      List<Operation> operations,
      Optional<String> row,
      Map<String, Long> fates,
      Findings findings) {
    List<Operation> writes = new KeyHistory(operations).writes();
    // These writes may have made the final row; they are deletions if the row is absent.
    List<Operation> last =
        writes.stream().filter(write -> !write.isRefused() && write.value().equals(row)).toList();
    if (last.isEmpty()) {
      row.ifPresent(value -> addRowOfNobody(key, value, findings));
    }
    for (Operation write : writes) {
      if (write.writtenVersion().isEmpty()) {
        continue;
      }
      ObservedVersion version = write.writtenVersion().get();
      String fate;
      if (last.contains(write)) {
        fate = "rows";
      } else if (last.stream().anyMatch(other -> maySupersede(other, version))) {
        fate = "superseded";
      } else {
        fate = checkMissing(write, version, findings);
      }
      fates.merge(fate, 1L, Long::sum);
    }
  }

  private static void addRowOfNobody(String key, String value, Findings findings) {
    findings.add(
        Violation.VISIBLE_OF_NOBODY,
        key,
        key + " has the value " + value + ", but no client wrote it, or its write was refused");
  }

  /**
   * Whether a write may have come after a version. That is always so if the write's own version is
   * unknown.
   */
  private static boolean maySupersede(Operation write, ObservedVersion version) {
    return write.writtenVersion().map(own -> own.compareTo(version) > 0).orElse(true);
  }

  private String checkMissing(Operation write, ObservedVersion version, Findings findings) {
    List<Takeover> naming =
        takeovers.stream().filter(takeover -> takeover.hasNamed(write, version)).toList();
    String missing = "the acknowledged write " + version + " of " + write.key() + " is missing";
    if (records.contains(new RowVersion(write.key(), version))) {
      if (naming.isEmpty() && takeovers.stream().map(Takeover::origin).distinct().count() < 2) {
        findings.add(
            Violation.LOSS_UNANNOUNCED, write.key(), missing + ", and no preview named it", write);
      }
      return "recorded";
    } else if (naming.stream().anyMatch(Takeover::isGone)) {
      return "named";
    }
    findings.add(
        Violation.WRITE_UNACCOUNTED,
        write.key(),
        missing
            + (naming.isEmpty()
                ? "; it has no conflict record, and no preview named it"
                : "; it has no conflict record, although its region is back"),
        write);
    return "missing";
  }

  /**
   * Checks that strong reads are fresh, and that rows have one home, as {@link StrongReadChecker}
   * does. Doubtful versions may vanish. A region without a lease may go on serving, but not to a
   * client that has seen the heir's version of the row.
   */
  public Verdict checkReads() {
    Findings findings = new Findings();
    List<Operation> certain = new ArrayList<>();
    history.byKey().values().forEach(operations -> separate(operations, certain, findings));
    Verdict ofOldHomes = findings.verdict();
    return ofOldHomes instanceof Verdict.Failed
        ? ofOldHomes
        : StrongReadChecker.check(
            new History(history.provenance(), certain, history.faults()), Set.of(Level.STRONG));
  }

  /**
   * Sorts the operations on one key. Those that no takeover can have affected go to {@code
   * certain}, for the {@link StrongReadChecker}. The others show a doubtful version, or an older
   * one than a client had seen before, and are judged here. Such a read is then dropped, and such a
   * write goes to {@code certain} with an unknown outcome.
   *
   * <p>A <em>floor</em> is a version that is not doubtful, with the operation by which a client
   * learned it. Later operations must show at least this version.
   */
  private void separate(List<Operation> operations, List<Operation> certain, Findings findings) {
    List<Floor> floors = new ArrayList<>();
    for (Operation operation : operations) {
      shown(operation)
          .filter(version -> !isDoubtful(operation, version))
          .ifPresent(version -> floors.add(new Floor(version, operation)));
    }
    KnownVersionTimeline known = KnownVersionTimeline.of(floors);
    for (Operation operation : operations) {
      Optional<ObservedVersion> shown = shown(operation);
      if (shown.isEmpty()) {
        certain.add(operation);
        continue;
      }
      ObservedVersion version = shown.get();
      Optional<Floor> missed =
          known
              .before(operation.invokedNanos())
              .filter(floor -> floor.version().compareTo(version) > 0);
      if (missed.isEmpty() && !isDoubtful(operation, version)) {
        certain.add(operation);
        continue;
      }
      // A failed region without a lease may have answered with its outdated row. That is a
      // violation only if the same client had already seen a version of a later home.
      if (takeovers.stream().anyMatch(takeover -> takeover.mayHaveServed(operation))
          && (isOfFailedRegion(version)
              || missed.stream().anyMatch(floor -> isOfLaterHome(floor, version)))) {
        missed = seenBySameClient(operation, version, floors);
      }
      missed.ifPresent(floor -> addMissed(operation, version, floor, findings));
      if (!operation.action().isRead()) {
        certain.add(operation.withOutcome(OperationOutcome.Open.OPEN));
      }
    }
  }

  private boolean isOfFailedRegion(ObservedVersion version) {
    return takeovers.stream().anyMatch(takeover -> takeover.origin() == version.origin());
  }

  private static boolean isOfLaterHome(Floor floor, ObservedVersion version) {
    return floor.version().homeEpoch() > version.homeEpoch();
  }

  private static Optional<Floor> seenBySameClient(
      Operation operation, ObservedVersion version, List<Floor> floors) {
    return floors.stream()
        .filter(floor -> floor.operation().client().equals(operation.client()))
        .filter(floor -> floor.operation().precedes(operation) && isOfLaterHome(floor, version))
        .findFirst();
  }

  private static void addMissed(
      Operation operation, ObservedVersion version, Floor floor, Findings findings) {
    boolean isRead = operation.action().isRead();
    findings.add(
        isRead ? Violation.STALE_READ : Violation.TWO_HOMES,
        operation.key(),
        "%s of %s was %s after a client had seen %s"
            .formatted(version, operation.key(), isRead ? "read" : "written", floor.version()),
        floor.operation(),
        operation);
  }

  private boolean isDoubtful(Operation operation, ObservedVersion version) {
    return records.contains(new RowVersion(operation.key(), version))
        || takeovers.stream().anyMatch(takeover -> takeover.hasNamed(operation, version));
  }

  /** Returns the version that an operation wrote or read. */
  private static Optional<ObservedVersion> shown(Operation operation) {
    return operation
        .writtenVersion()
        .or(() ->
            KeyHistory.values(operation).stream().findFirst().flatMap(VersionedValue::version));
  }

  private static Optional<String> shownValue(Operation operation) {
    return operation
        .value()
        .or(() -> KeyHistory.values(operation).stream().findFirst().flatMap(VersionedValue::value));
  }

  /**
   * Returns the history in which reads show a rewritten value with its first version. An heir
   * answers a late write by writing its row again with its own epoch, and no client wrote that new
   * version.
   */
  private static History withoutRewrites(History history) {
    Map<String, ObservedVersion> first = new HashMap<>();
    for (Operation operation : history.operations()) {
      Optional<ObservedVersion> version = shown(operation);
      Optional<String> value = shownValue(operation);
      if (version.isPresent() && value.isPresent()) {
        first.merge(value.get(), version.get(), (a, b) -> a.compareTo(b) < 0 ? a : b);
      }
    }
    return new History(
        history.provenance(),
        history.operations().stream().map(operation -> withSource(operation, first)).toList(),
        history.faults());
  }

  private static Operation withSource(Operation operation, Map<String, ObservedVersion> first) {
    Optional<String> value = shownValue(operation);
    Optional<ObservedVersion> source =
        value
            .map(first::get)
            .filter(version ->
                shown(operation).stream().anyMatch(own -> own.homeEpoch() > version.homeEpoch()));
    if (source.isPresent() && operation.answer().orElse(null) instanceof Answer.ReadResult read) {
      Answer answer =
          new Answer.ReadResult(List.of(new VersionedValue(source, value)), read.stalenessNanos());
      return operation.withOutcome(
          new OperationOutcome.Ok(operation.endedNanos().orElseThrow(), answer));
    }
    return operation;
  }
}
