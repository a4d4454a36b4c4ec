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
import java.util.stream.Stream;

/**
 * An heir answers a late write by giving the row a new version with the same content (ADR 0037). No
 * client wrote that version, so checkers must judge such a row by its value alone.
 */
final class HeirRewrite {
  private HeirRewrite() {}

  /**
   * Hides the heir's first version of a row, unless a write was acknowledged with it.
   *
   * @param operations on one key that has a late write
   */
  static List<Operation> hide(List<Operation> operations, int heirEpoch) {
    Optional<ObservedVersion> first =
        operations.stream()
            .flatMap(HeirRewrite::answeredVersions)
            .filter(version -> version.homeEpoch() == heirEpoch)
            .min(Comparator.naturalOrder());
    if (first.isEmpty()
        || operations.stream().map(Operation::writtenVersion).anyMatch(first::equals)) {
      return operations;
    }
    return operations.stream().flatMap(each -> without(first.get(), each).stream()).toList();
  }

  private static Stream<ObservedVersion> answeredVersions(Operation operation) {
    if (operation.answer().orElse(null) instanceof Answer.ConditionFailed failed) {
      return failed.foundVersion().stream();
    }
    return Stream.concat(
        operation.writtenVersion().stream(),
        KeyHistory.values(operation).stream().flatMap(value -> value.version().stream()));
  }

  private static Optional<Operation> without(ObservedVersion rewrite, Operation operation) {
    Answer answer = operation.answer().orElse(null);
    if (operation.action() instanceof Action.WriteIf write
        && write.expected().equals(Optional.of(rewrite))) {
      return answer instanceof Answer.ConditionFailed
          ? Optional.empty()
          : Optional.of(operation.withAction(new Action.Write(write.value())));
    }
    if (answeredVersions(operation).noneMatch(rewrite::equals)) {
      return Optional.of(operation);
    }
    Answer hidden =
        answer instanceof Answer.ReadResult read
            ? withoutVersions(read)
            : new Answer.ConditionFailed(Optional.empty());
    return Optional.of(
        operation.withOutcome(
            new OperationOutcome.Ok(operation.endedNanos().orElseThrow(), hidden)));
  }

  /** The heir also writes a tombstone for a row that it never had. */
  private static Answer withoutVersions(Answer.ReadResult read) {
    return new Answer.ReadResult(
        read.values().stream()
            .map(VersionedValue::value)
            .filter(Optional::isPresent)
            .map(value -> new VersionedValue(Optional.empty(), value))
            .toList(),
        read.stalenessNanos());
  }
}
