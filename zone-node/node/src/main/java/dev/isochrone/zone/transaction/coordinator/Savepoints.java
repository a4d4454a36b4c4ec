package dev.isochrone.zone.transaction.coordinator;

import static dev.isochrone.model.request.TransactionLimits.SAVEPOINTS_MAX;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * The savepoints of one transaction, as a stack. Each has a name and a <b>mark</b>: a position
 * among the transaction's buffered writes, back to which the buffer can undo them until the mark is
 * closed. The methods return a refusal, or empty on success. Not thread-safe.
 */
final class Savepoints {
  private static final int NAME_CHARACTERS_MAX = 63;

  /** Room beyond the user's limit, for the savepoints that SQL itself sets around a statement. */
  private static final int INTERNAL_MAX = 16;

  private record Savepoint(String name, WriteMark mark) {}

  private final WriteBuffer writes;
  private final List<Savepoint> stack = new ArrayList<>();

  Savepoints(WriteBuffer writes) {
    this.writes = writes;
  }

  /** Adds a savepoint. It hides an earlier one of the same name, as in PostgreSQL. */
  Optional<Refusal> add(String name) {
    if (name.isEmpty() || name.length() > NAME_CHARACTERS_MAX) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the name of a savepoint has 1 to " + NAME_CHARACTERS_MAX + " characters"));
    } else if (stack.size() == SAVEPOINTS_MAX + INTERNAL_MAX) {
      return Optional.of(Refusals.tooLarge(SAVEPOINTS_MAX + " savepoints"));
    }
    stack.add(new Savepoint(name, writes.mark()));
    return Optional.empty();
  }

  /** Undoes the writes after a savepoint, which stays. Later savepoints go. */
  Optional<Refusal> rollBackTo(String name) {
    return withSavepoint(
        name,
        index -> {
          removeFrom(index + 1);
          writes.rollBackTo(stack.get(index).mark());
        });
  }

  /** Removes a savepoint and the later ones, and keeps their writes. */
  Optional<Refusal> release(String name) {
    return withSavepoint(name, this::removeFrom);
  }

  private void removeFrom(int index) {
    while (stack.size() > index) {
      stack.remove(stack.size() - 1).mark().close();
    }
  }

  private Optional<Refusal> withSavepoint(String name, IntConsumer action) {
    for (int index = stack.size() - 1; index >= 0; index--) {
      if (stack.get(index).name().equals(name)) {
        action.accept(index);
        return Optional.empty();
      }
    }
    return Optional.of(
        Refusal.of(RefusalCode.INVALID_REQUEST, "the transaction has no savepoint " + name));
  }
}
