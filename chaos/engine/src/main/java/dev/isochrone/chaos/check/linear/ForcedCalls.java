package dev.isochrone.chaos.check.linear;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prunes the search for a linearizable order of one key's calls. The search <b>places</b> one call
 * after another into that order. This class lists, for each state of the key, the calls that are
 * only possible in that state.
 *
 * <p>If a value was written once, a read of it must be placed while the value is present. A
 * conditional change must directly follow the change whose version it expects. So the search must
 * not leave a state while such calls are unplaced.
 *
 * <p>This makes histories with distinct values cheap to check (P. Gibbons and E. Korach, <i>Testing
 * shared memories</i>, 1997: the problem is polynomial for them). The result is also valid for
 * subsets of the calls, because a subset offers no additional explanations.
 */
final class ForcedCalls<S> {
  private static final List<Integer> NONE = List.of();

  private final Map<S, List<Integer>> byState = new HashMap<>();

  private ForcedCalls() {}

  /**
   * Finds the forced calls. A call with an unknown outcome is never forced, and neither is a call
   * that is possible in the initial state.
   *
   * @param calls all calls of a key, with numbers
   */
  static <S, C> ForcedCalls<S> of(Model<S, C> model, List<Call<C>> calls) {
    ForcedCalls<S> forcedCalls = new ForcedCalls<>();
    List<Call<C>> changes =
        calls.stream().filter(call -> model.resultingState(call.step()) != null).toList();
    for (Call<C> call : calls) {
      boolean mayBeFirst = model.apply(model.initial(), call.step()) != null;
      S state = call.isUnknown() || mayBeFirst ? null : onlyState(model, call, changes);
      if (state != null) {
        forcedCalls.byState.computeIfAbsent(state, _ -> new ArrayList<>()).add(call.number());
      }
    }
    return forcedCalls;
  }

  /**
   * Returns the numbers of the calls that are only possible in this state, including changes that
   * leave it.
   */
  List<Integer> of(S state) {
    return byState.getOrDefault(state, NONE);
  }

  /**
   * Returns the state in which the call is possible, if exactly one change can explain the call;
   * otherwise null. For example, a write of 5 explains a read that returned 5.
   */
  private static <S, C> @Nullable S onlyState(
      Model<S, C> model, Call<C> call, List<Call<C>> changes) {
    S only = null;
    for (Call<C> change : changes) {
      if (model.canExplain(change.step(), call.step())) {
        if (only != null) {
          return null;
        }
        only = model.resultingState(change.step());
      }
    }
    return only;
  }
}
