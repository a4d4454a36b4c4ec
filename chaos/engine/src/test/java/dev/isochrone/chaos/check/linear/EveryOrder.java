package dev.isochrone.chaos.check.linear;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A simple model to compare the linearizability checker with: it tries all orders of the operations
 * of one key. It shares no code with the search.
 */
final class EveryOrder {
  /**
   * The version of a change that no answer and no read contains. The other constant is the version
   * before all writes.
   */
  private static final Object UNOBSERVED = "unseen";

  private static final Object INITIAL = "before";

  private record State(Optional<String> value, Object version) {}

  private final List<Operation> operations = new ArrayList<>();
  private final Set<ObservedVersion> observedVersions = new HashSet<>();

  private EveryOrder(List<Operation> all) {
    for (Operation operation : all) {
      boolean isUnansweredRead = operation.action().isRead() && !operation.isAnswered();
      if (!operation.isRefused() && !isUnansweredRead) {
        operations.add(operation);
      }
      operation.writtenVersion().ifPresent(observedVersions::add);
      valuesRead(operation)
          .forEach(versionedValue -> versionedValue.version().ifPresent(observedVersions::add));
    }
  }

  static boolean exists(List<Operation> operationsOfOneKey) {
    EveryOrder order = new EveryOrder(operationsOfOneKey);
    return order.exists(order.operations, new State(Optional.empty(), INITIAL));
  }

  private boolean exists(List<Operation> remaining, State state) {
    if (remaining.stream().noneMatch(Operation::isAnswered)) {
      return true;
    }
    for (Operation next : remaining) {
      boolean mayBeNext =
          remaining.stream().noneMatch(other -> other.isAnswered() && other.precedes(next));
      Optional<State> after = mayBeNext ? apply(state, next) : Optional.empty();
      if (after.isPresent()) {
        List<Operation> rest = new ArrayList<>(remaining);
        rest.remove(next);
        if (exists(rest, after.get())) {
          return true;
        }
      }
    }
    return false;
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  private Optional<State> apply(State state, Operation next) {
    Answer answer = next.answer().orElse(null);
    if (answer instanceof Answer.ReadResult) {
      return matches(state, valuesRead(next)) ? Optional.of(state) : Optional.empty();
    }
    if (next.action() instanceof Action.WriteIf write) {
      boolean holds =
          write.expected().isEmpty()
              ? state.value.isEmpty()
              : hasVersion(state, write.expected().get());
      if (answer instanceof Answer.ConditionFailed mismatch) {
        boolean isFound =
            mismatch
                .foundVersion()
                .map(observedVersion -> hasVersion(state, observedVersion))
                .orElse(true);
        boolean mayFail = !holds || (state.version == UNOBSERVED && write.expected().isPresent());
        return mayFail && isFound ? Optional.of(state) : Optional.empty();
      }
      return holds ? Optional.of(new State(next.value(), version(next))) : Optional.empty();
    }
    return Optional.of(new State(next.value(), version(next)));
  }

  private boolean matches(State state, List<VersionedValue> cells) {
    if (cells.isEmpty()) {
      return state.value.isEmpty();
    }
    VersionedValue versionedValue = cells.get(0);
    return cells.size() == 1
        && versionedValue.value().equals(state.value)
        && versionedValue.version().map(version -> hasVersion(state, version)).orElse(true);
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  private boolean hasVersion(State state, ObservedVersion version) {
    return state.version.equals(version)
        || (state.version == UNOBSERVED && !observedVersions.contains(version));
  }

  /**
   * Returns the version from the answer; otherwise the version that reads return with the write's
   * value, which was written only once.
   */
  private Object version(Operation write) {
    if (write.writtenVersion().isPresent()) {
      return write.writtenVersion().get();
    }
    Set<ObservedVersion> acknowledgedVersions = new HashSet<>();
    operations.forEach(other -> other.writtenVersion().ifPresent(acknowledgedVersions::add));
    for (Operation read : operations) {
      for (VersionedValue versionedValue : valuesRead(read)) {
        if (versionedValue.value().equals(write.value())
            && versionedValue.version().isPresent()
            && !acknowledgedVersions.contains(versionedValue.version().get())) {
          return versionedValue.version().get();
        }
      }
    }
    return UNOBSERVED;
  }

  private static List<VersionedValue> valuesRead(Operation operation) {
    return operation.answer().orElse(null) instanceof Answer.ReadResult readResult
        ? readResult.values()
        : List.of();
  }
}
