package dev.isochrone.chaos.history;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * One operation of a client, from its invocation to its outcome.
 *
 * @param id unique in its history, in ascending order of invocation
 * @param invokedNanos when the client sent the request, on the recorder's monotonic clock
 */
public record Operation(
    long id,
    Client client,
    String key,
    Action action,
    long invokedNanos,
    OperationOutcome outcome) {
  public Operation {
    if (outcome instanceof OperationOutcome.Ok ok && !ok.answer().canAnswer(action)) {
      throw new IllegalArgumentException(ok.answer() + " can't be the answer to " + action);
    }
    OptionalLong ended = endedNanos(outcome);
    if (ended.isPresent() && ended.getAsLong() < invokedNanos) {
      throw new IllegalArgumentException("operation " + id + " ended before it was invoked");
    }
  }

  /** Returns the same operation with another outcome. */
  public Operation withOutcome(OperationOutcome other) {
    return new Operation(id, client, key, action, invokedNanos, other);
  }

  /** Returns the same operation with another action. */
  public Operation withAction(Action other) {
    return new Operation(id, client, key, other, invokedNanos, outcome);
  }

  /** Returns when the client learned the outcome; empty if it never did. */
  public OptionalLong endedNanos() {
    return endedNanos(outcome);
  }

  /**
   * Returns whether the operation has an answer: a write took effect, a read returned a result, or
   * a condition did not hold.
   */
  public boolean isAnswered() {
    return outcome instanceof OperationOutcome.Ok;
  }

  /** Returns whether the operation certainly had no effect. */
  public boolean isRefused() {
    return outcome instanceof OperationOutcome.Failed;
  }

  /** Returns whether the operation may or may not have taken effect. */
  public boolean isUnknown() {
    return outcome instanceof OperationOutcome.Unknown || outcome instanceof OperationOutcome.Open;
  }

  /** Returns whether the operation is a write that was acknowledged. */
  public boolean isAcknowledgedWrite() {
    return answer().filter(answer -> answer instanceof Answer.Written).isPresent();
  }

  /** Returns the answer; empty if the operation was refused or its outcome is unknown. */
  public Optional<Answer> answer() {
    return outcome instanceof OperationOutcome.Ok ok ? Optional.of(ok.answer()) : Optional.empty();
  }

  /** Returns the version of an acknowledged write, if the answer contained it. */
  public Optional<ObservedVersion> writtenVersion() {
    return answer()
        .flatMap(answer ->
            answer instanceof Answer.Written written ? written.version() : Optional.empty());
  }

  /** Returns the value to write; empty for reads and deletes. */
  public Optional<String> value() {
    if (action instanceof Action.Write write) {
      return Optional.of(write.value());
    }
    return action instanceof Action.WriteIf write ? Optional.of(write.value()) : Optional.empty();
  }

  /** Returns whether the client knew the outcome before the other operation was invoked. */
  public boolean precedes(Operation operation) {
    OptionalLong ended = endedNanos();
    return ended.isPresent() && ended.getAsLong() < operation.invokedNanos;
  }

  private static OptionalLong endedNanos(OperationOutcome outcome) {
    if (outcome instanceof OperationOutcome.Ok ok) {
      return OptionalLong.of(ok.nanos());
    }
    if (outcome instanceof OperationOutcome.Failed failed) {
      return OptionalLong.of(failed.nanos());
    }
    return outcome instanceof OperationOutcome.Unknown unknown
        ? OptionalLong.of(unknown.nanos())
        : OptionalLong.empty();
  }
}
