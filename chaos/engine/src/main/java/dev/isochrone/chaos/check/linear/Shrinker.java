package dev.isochrone.chaos.check.linear;

import java.util.ArrayList;
import java.util.List;

/**
 * Shrinks a set of calls that has no valid order, from thousands of calls to the few that a person
 * can follow. A <b>call</b> is an operation on one key with its answer; it is a read or a
 * <b>change</b>. An order is valid if it shows that the calls are linearizable. A change
 * <b>explains</b> a call if that call's answer is possible right after the change.
 *
 * <p>It removes halves, then quarters, down to single calls, as long as the remaining calls still
 * have no valid order (A. Zeller and R. Hildebrandt, <i>Simplifying and isolating failure-inducing
 * input</i>, 2002).
 *
 * <p>The remaining calls must prove a violation of the complete history, so only these removals are
 * allowed: A read may always be removed. A change may be removed if it explains no remaining call,
 * together with the reads that may have observed it; then the remaining calls would have a valid
 * order if all calls had one. A condition that held may be dropped, because that only allows more
 * orders.
 */
final class Shrinker<S, C> {
  private final Model<S, C> model;
  private final ForcedCalls<S> forcedCalls;

  /** How many more states all further searches for an order may visit. Shrinking ends at 0. */
  private long configurationsLeft;

  Shrinker(Model<S, C> model, ForcedCalls<S> forcedCalls, long configurationsMax) {
    this.model = model;
    this.forcedCalls = forcedCalls;
    this.configurationsLeft = configurationsMax;
  }

  /** Returns a subset that has no valid order either. The calls must have none. */
  List<Call<C>> shrink(List<Call<C>> calls) {
    List<Call<C>> remaining = changeChunks(upToFirstContradiction(calls), this::withoutConditions);
    int before;
    do {
      before = remaining.size();
      remaining = changeChunks(remaining, this::withoutCalls);
    } while (remaining.size() < before);
    return remaining;
  }

  /**
   * Cuts the history at the first response that contradicts it. Binary search works, because a
   * history with a valid order also has one up to every earlier instant.
   */
  private List<Call<C>> upToFirstContradiction(List<Call<C>> calls) {
    long[] ends =
        calls.stream()
            .filter(call -> !call.isUnknown())
            .mapToLong(Call::toNanos)
            .sorted()
            .toArray();
    int low = 0;
    int high = ends.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isNotLinearizable(knownAt(ends[middle], calls))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return knownAt(ends[high], calls);
  }

  private List<Call<C>> knownAt(long instant, List<Call<C>> calls) {
    return calls.stream()
        .filter(call -> call.fromNanos() <= instant)
        .map(call -> call.knownAt(instant))
        .filter(call -> !(call.isUnknown() && model.isReadOnly(call.step())))
        .toList();
  }

  /**
   * Applies a change to smaller and smaller chunks, and keeps the result if it still has no valid
   * order.
   */
  private List<Call<C>> changeChunks(List<Call<C>> calls, Change<C> change) {
    List<Call<C>> current = calls;
    for (int size = Math.max(1, calls.size() / 2); size >= 1; size /= 2) {
      int from = 0;
      while (from < current.size() && configurationsLeft > 0) {
        int to = Math.min(current.size(), from + size);
        List<Call<C>> changed = change.apply(current, from, to);
        if (!changed.equals(current) && isNotLinearizable(changed)) {
          from = changed.size() < current.size() ? from : to;
          current = changed;
        } else {
          from = to;
        }
      }
    }
    return current;
  }

  /** A change to the calls of a range. */
  private interface Change<C> {
    /** Returns the calls unchanged if the change is not allowed. */
    List<Call<C>> apply(List<Call<C>> calls, int from, int to);
  }

  private List<Call<C>> withoutConditions(List<Call<C>> calls, int from, int to) {
    List<Call<C>> changed = new ArrayList<>(calls);
    changed
        .subList(from, to)
        .replaceAll(call -> call.withStep(model.withoutCondition(call.step())));
    return changed;
  }

  private List<Call<C>> withoutCalls(List<Call<C>> calls, int from, int to) {
    List<Call<C>> removedChanges =
        calls.subList(from, to).stream().filter(call -> !model.isReadOnly(call.step())).toList();
    List<Call<C>> rest = new ArrayList<>(calls.subList(0, from));
    rest.addAll(calls.subList(to, calls.size()));
    List<Call<C>> changes = rest.stream().filter(call -> !model.isReadOnly(call.step())).toList();
    List<Call<C>> remaining = new ArrayList<>();
    for (Call<C> call : rest) {
      boolean isExplained =
          removedChanges.stream().anyMatch(change -> mayExplain(change, call, changes));
      if (isExplained && !model.isReadOnly(call.step())) {
        return calls;
      }
      if (!isExplained) {
        remaining.add(call);
      }
    }
    return remaining;
  }

  /**
   * Returns whether the other call may have observed the change. It has not if it ended before the
   * change began. Nor has it if a remaining change certainly came between the two, and the call has
   * another explanation.
   */
  private boolean mayExplain(Call<C> change, Call<C> other, List<Call<C>> remainingChanges) {
    return change.fromNanos() <= other.toNanos()
        && model.canExplain(change.step(), other.step())
        && !(hasOtherExplanation(other, remainingChanges)
            && isOverwritten(change, other, remainingChanges));
  }

  private boolean hasOtherExplanation(Call<C> call, List<Call<C>> remainingChanges) {
    return model.apply(model.initial(), call.step()) != null
        || remainingChanges.stream()
            .anyMatch(change -> model.canExplain(change.step(), call.step()));
  }

  private boolean isOverwritten(Call<C> change, Call<C> before, List<Call<C>> remainingChanges) {
    return remainingChanges.stream()
        .anyMatch(between ->
            change.toNanos() < between.fromNanos()
                && between.toNanos() < before.fromNanos()
                && model.resultingState(between.step()) != null);
  }

  private boolean isNotLinearizable(List<Call<C>> calls) {
    int configurationsMax = (int) Math.min(Integer.MAX_VALUE, configurationsLeft);
    Search<S, C> search = new Search<>(model, calls, forcedCalls, configurationsMax);
    Search.End end = search.run();
    configurationsLeft -= search.configurations();
    return end == Search.End.NONE;
  }
}
