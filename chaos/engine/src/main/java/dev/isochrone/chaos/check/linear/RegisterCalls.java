package dev.isochrone.chaos.check.linear;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * Converts the operations of one key to calls of a {@link Register}, the model against which
 * linearizability is checked. The model works with numbers, so each distinct value gets one, and so
 * does each version, in ascending order.
 *
 * <p>A write without an answer has a version, too, and reads may show it. It is the version that
 * reads return with the write's value and that no answer to a write contains. If several such
 * writes or versions have the same value, the version can't be determined, and is {@code
 * Register.ANY}. If no read returns such a version, no client observed it, and it is {@code
 * Register.UNOBSERVED}.
 */
final class RegisterCalls {
  /**
   * The value number of a read that returned siblings. No write has it, so no order explains such a
   * read.
   */
  private static final int SIBLINGS = -1;

  private final Set<Level> levels;
  private final Map<Optional<String>, Integer> valueNumbers = new HashMap<>();

  /**
   * By value, the number of writes whose answers have given no version. An empty value is a
   * deletion.
   */
  private final Map<Optional<String>, Integer> unansweredWrites = new HashMap<>();

  /** By value, the versions that reads have returned, and that no answer to a write contains. */
  private final Map<Optional<String>, NavigableSet<ObservedVersion>> versionsOfUnanswered =
      new HashMap<>();

  private final NavigableSet<ObservedVersion> knownVersions = new TreeSet<>();
  private final Map<ObservedVersion, Integer> versionNumbers = new HashMap<>();

  private RegisterCalls(Set<Level> levels) {
    this.levels = levels;
    valueNumbers.put(Optional.empty(), Register.ABSENT);
  }

  /**
   * Leaves out refused operations, because they had no effect, unanswered reads, and reads of other
   * levels.
   *
   * @param operations all operations on one key
   */
  static List<Call<Register.Step>> of(List<Operation> operations, Set<Level> levels) {
    RegisterCalls calls = new RegisterCalls(levels);
    List<Operation> included = operations.stream().filter(calls::isIncluded).toList();
    included.forEach(calls::recordWrite);
    included.forEach(calls::recordRead);
    calls.numberVersions();
    return included.stream().map(calls::call).toList();
  }

  private boolean isIncluded(Operation operation) {
    if (operation.isRefused() || operation.action() instanceof Action.Add) {
      return false;
    }
    return operation.action() instanceof Action.Read read
        ? operation.isAnswered() && levels.contains(read.level())
        : !operation.action().isRead();
  }

  private void recordWrite(Operation operation) {
    if (!operation.action().isRead() && !isConditionFailed(operation)) {
      operation
          .writtenVersion()
          .ifPresentOrElse(
              knownVersions::add, () -> unansweredWrites.merge(operation.value(), 1, Integer::sum));
    }
  }

  /**
   * Called after all writes, to distinguish versions in answers to writes from those that only
   * reads contain.
   */
  private void recordRead(Operation operation) {
    valuesRead(operation)
        .forEach(versionedValue ->
            versionedValue
                .version()
                .filter(version -> !knownVersions.contains(version))
                .ifPresent(version -> versionsWithoutAnswer(versionedValue.value()).add(version)));
  }

  private NavigableSet<ObservedVersion> versionsWithoutAnswer(Optional<String> value) {
    return versionsOfUnanswered.computeIfAbsent(value, _ -> new TreeSet<>());
  }

  private void numberVersions() {
    versionsOfUnanswered.values().forEach(knownVersions::addAll);
    knownVersions.forEach(version -> versionNumbers.put(version, versionNumbers.size()));
  }

  private Call<Register.Step> call(Operation operation) {
    Register.Step step = step(operation);
    int version =
        step instanceof Register.Read || isConditionFailed(operation)
            ? -1
            : state(operation).version();
    return new Call<>(
        Call.UNNUMBERED,
        step,
        operation.invokedNanos(),
        operation.outcome() instanceof OperationOutcome.Ok ok ? ok.nanos() : Call.NEVER,
        version >= 0 ? OptionalInt.of(version) : OptionalInt.empty(),
        operation);
  }

  private Register.Step step(Operation operation) {
    Action action = operation.action();
    Optional<Answer> answer = operation.answer();
    if (action instanceof Action.Read) {
      return readStep(valuesRead(operation));
    }
    if (action instanceof Action.WriteIf write) {
      Register.Condition condition = condition(write.expected());
      return answer.isPresent() && answer.get() instanceof Answer.ConditionFailed conditionFailed
          ? new Register.PutIfFailed(condition, versionNumber(conditionFailed.foundVersion()))
          : new Register.PutIf(condition, state(operation));
    }
    return new Register.Put(state(operation));
  }

  private Register.Step readStep(List<VersionedValue> cells) {
    if (cells.size() > 1) {
      return new Register.Read(SIBLINGS, Register.NOT_GIVEN);
    }
    return cells.isEmpty()
        ? new Register.Read(Register.ABSENT, Register.NOT_GIVEN)
        : new Register.Read(
            valueNumber(cells.get(0).value()), versionNumber(cells.get(0).version()));
  }

  private Register.Condition condition(Optional<ObservedVersion> expected) {
    return new Register.Condition(expected.isEmpty(), versionNumber(expected));
  }

  private Register.State state(Operation write) {
    return new Register.State(
        valueNumber(write.value()),
        write.writtenVersion().isPresent()
            ? versionNumber(write.writtenVersion())
            : unansweredVersion(write.value()));
  }

  private int unansweredVersion(Optional<String> value) {
    NavigableSet<ObservedVersion> observed =
        versionsOfUnanswered.getOrDefault(value, new TreeSet<>());
    if (observed.isEmpty()) {
      return Register.UNOBSERVED;
    }
    boolean certain = observed.size() == 1 && unansweredWrites.getOrDefault(value, 0) == 1;
    return certain ? versionNumber(Optional.of(observed.first())) : Register.ANY;
  }

  private int versionNumber(Optional<ObservedVersion> version) {
    return version
        .map(observedVersion -> versionNumbers.getOrDefault(observedVersion, Register.UNOBSERVED))
        .orElse(Register.NOT_GIVEN);
  }

  private int valueNumber(Optional<String> value) {
    return valueNumbers.computeIfAbsent(value, _ -> valueNumbers.size());
  }

  private static boolean isConditionFailed(Operation operation) {
    return operation
        .answer()
        .filter(answer -> answer instanceof Answer.ConditionFailed)
        .isPresent();
  }

  private static List<VersionedValue> valuesRead(Operation operation) {
    List<VersionedValue> cells = new ArrayList<>();
    operation
        .answer()
        .ifPresent(answer -> {
          if (answer instanceof Answer.ReadResult readResult) {
            cells.addAll(readResult.values());
          }
        });
    return cells;
  }
}
