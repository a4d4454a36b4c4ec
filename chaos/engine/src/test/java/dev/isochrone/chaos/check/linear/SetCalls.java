package dev.isochrone.chaos.check.linear;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Converts the operations of one key to calls of a {@link GrowOnlySet}. */
final class SetCalls {
  private final Map<String, Integer> elements = new HashMap<>();

  private SetCalls() {}

  /** Checks keys that hold a set. It shows that the search does not depend on the model. */
  static Verdict check(History history, SearchLimits limits) {
    return new LinearizabilityChecker(limits).check(history, new GrowOnlySet(), SetCalls::of);
  }

  /**
   * Leaves out refused operations, because they had no effect, and unanswered reads.
   *
   * @param operations all operations on one key
   */
  static List<Call<GrowOnlySet.Step>> of(List<Operation> operations) {
    SetCalls calls = new SetCalls();
    List<Call<GrowOnlySet.Step>> all = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation.action() instanceof Action.Add add && !operation.isRefused()) {
        all.add(call(operation, new GrowOnlySet.Add(calls.number(add.element()))));
      } else if (operation.outcome() instanceof OperationOutcome.Ok ok
          && ok.answer() instanceof Answer.Contents contents) {
        all.add(call(operation, new GrowOnlySet.Read(calls.numbers(contents.elements()))));
      }
    }
    return all;
  }

  private static Call<GrowOnlySet.Step> call(Operation operation, GrowOnlySet.Step step) {
    long to = operation.outcome() instanceof OperationOutcome.Ok ok ? ok.nanos() : Call.NEVER;
    return new Call<>(
        Call.UNNUMBERED, step, operation.invokedNanos(), to, OptionalInt.empty(), operation);
  }

  private BitSet numbers(List<String> contents) {
    BitSet numbers = new BitSet();
    contents.forEach(element -> numbers.set(number(element)));
    return numbers;
  }

  private int number(String element) {
    return elements.computeIfAbsent(element, _ -> elements.size());
  }
}
