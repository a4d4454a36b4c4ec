package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A version that an heir wrote by itself after a failover. When a late write of the failed region
 * arrives, the heir gives its own row a new version with the same content, so that this row also
 * wins in regions that have applied the late write. No client wrote that version, so checkers would
 * report it. This class finds the version in a key's history, and replaces it by its source.
 *
 * @param source the version that the heir inherited; empty if it had none, and wrote a tombstone
 */
record HeirRewrite(ObservedVersion version, Optional<VersionedValue> source) {
  /**
   * Finds the rewrite of a key. It is the heir's first version, provided that no write was
   * acknowledged with it, and that reads show it only with the inherited content.
   *
   * @param operations the operations on one key that has a late write
   * @param isLate whether a version has a conflict record
   */
  static Optional<HeirRewrite> find(
      List<Operation> operations, int heirEpoch, Predicate<ObservedVersion> isLate) {
    List<VersionedValue> known =
        operations.stream()
            .flatMap(HeirRewrite::contents)
            .filter(each -> each.version().isPresent())
            .toList();
    Optional<VersionedValue> source =
        known.stream()
            .filter(
                each -> versionOf(each).homeEpoch() < heirEpoch && !isLate.test(versionOf(each)))
            .max(Comparator.comparing(HeirRewrite::versionOf));
    Optional<String> inherited = source.flatMap(VersionedValue::value);
    return Stream.concat(
            known.stream().map(HeirRewrite::versionOf),
            operations.stream().flatMap(each -> found(each).stream()))
        .filter(version -> version.homeEpoch() == heirEpoch)
        .min(Comparator.naturalOrder())
        .filter(first ->
            operations.stream()
                .map(Operation::writtenVersion)
                .noneMatch(Optional.of(first)::equals))
        .filter(first ->
            known.stream()
                .filter(each -> versionOf(each).equals(first))
                .allMatch(each -> each.value().equals(inherited)))
        .map(first -> new HeirRewrite(first, source));
  }

  /** Returns the operation as if the row still had its source version. */
  Operation undo(Operation operation) {
    Operation undone = operation;
    if (operation.action() instanceof Action.WriteIf write && is(write.expected())) {
      undone =
          undone.withAction(
              new Action.WriteIf(source.flatMap(VersionedValue::version), write.value()));
    }
    if (is(found(operation))) {
      // The found version is dropped instead of replaced by the source. If no read shows that
      // version, it may also be that of a write without an answer.
      return withAnswer(undone, new Answer.ConditionFailed(Optional.empty()));
    }
    if (operation.answer().orElse(null) instanceof Answer.ReadResult read
        && read.values().stream().anyMatch(value -> is(value.version()))) {
      return withAnswer(
          undone, new Answer.ReadResult(source.stream().toList(), read.stalenessNanos()));
    }
    return undone;
  }

  private boolean is(Optional<ObservedVersion> other) {
    return other.equals(Optional.of(version));
  }

  private static Stream<VersionedValue> contents(Operation operation) {
    return operation.writtenVersion().isPresent()
        ? Stream.of(new VersionedValue(operation.writtenVersion(), operation.value()))
        : KeyHistory.values(operation).stream();
  }

  private static ObservedVersion versionOf(VersionedValue value) {
    return value.version().orElseThrow();
  }

  /** The version that a failed conditional write has found; empty for any other answer. */
  private static Optional<ObservedVersion> found(Operation operation) {
    return operation.answer().orElse(null) instanceof Answer.ConditionFailed failed
        ? failed.foundVersion()
        : Optional.empty();
  }

  private static Operation withAnswer(Operation operation, Answer answer) {
    return operation.withOutcome(
        new OperationOutcome.Ok(operation.endedNanos().orElseThrow(), answer));
  }
}
