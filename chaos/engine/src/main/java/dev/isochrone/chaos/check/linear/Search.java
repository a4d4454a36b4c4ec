package dev.isochrone.chaos.check.linear;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Searches for a sequential order of the calls that the model explains and that respects real time:
 * a call that began after another one had ended comes later. The search builds the order depth
 * first. It <em>places</em> a call by appending it to the order, and takes calls back at a dead
 * end.
 *
 * <p>The algorithm is that of J. Wing and C. Gong, <i>Testing and verifying concurrent objects</i>
 * (1993): try each call that began before the first unplaced response. G. Lowe, <i>Testing for
 * linearizability</i> (2017), adds that each {@link Configuration} is visited only once, and that
 * unplaced calls are kept in a linked list.
 *
 * <p>Four rules make the search fast without changing its result. A read that matches the state is
 * placed immediately, because an earlier position is never worse. The search does not leave a state
 * while there are calls that are only possible in it ({@link ForcedCalls}). A change with unknown
 * outcome is placed only if it explains a call that could directly follow, because otherwise it
 * could be left out. Changes are tried in the order of their versions.
 *
 * <p>The number of configurations limits memory and time. Not thread-safe; each instance runs once.
 */
final class Search<S, C> {
  private static final int ABSENT = -1;

  /** The result of a search. */
  enum End {
    /** There is a valid order. */
    FOUND,
    /** There is no valid order. */
    NONE,
    /** The search exceeded its limit of configurations. */
    TOO_MANY
  }

  /**
   * A state with the calls that may come next, as indexes of {@code calls}; those from {@code next}
   * on have not been tried. {@code placed} is the length of the order in this state, to which a
   * dead end goes back.
   */
  private static final class Frame<S> {
    final S state;
    final int[] candidates;
    final int placed;
    int next;

    Frame(S state, int[] candidates, int placed) {
      this.state = state;
      this.candidates = candidates;
      this.placed = placed;
    }
  }

  private final Model<S, C> model;
  private final List<Call<C>> calls;
  private final int configurationsMax;
  private final ForcedCalls<S> forcedCalls;

  /**
   * For each call's number, its index in {@code calls}, or {@code ABSENT}. {@code ForcedCalls}
   * names calls by their numbers, and this search may have only a subset of them.
   */
  private final int[] indexOfNumber;

  private final CallTimeline timeline;
  private final Set<Configuration<S>> configurations = new HashSet<>();
  private final Deque<Frame<S>> frames = new ArrayDeque<>();

  Search(
      Model<S, C> model, List<Call<C>> calls, ForcedCalls<S> forcedCalls, int configurationsMax) {
    this.model = model;
    this.forcedCalls = forcedCalls;
    this.calls = List.copyOf(calls);
    this.configurationsMax = configurationsMax;
    this.timeline = new CallTimeline(this.calls);
    this.indexOfNumber = indexByNumber(this.calls);
  }

  End run() {
    if (enterState(model.initial())) {
      return End.FOUND;
    }
    while (!frames.isEmpty()) {
      if (configurations.size() > configurationsMax) {
        return End.TOO_MANY;
      }
      Frame<S> frame = frames.getLast();
      timeline.unplaceDownTo(frame.placed);
      if (frame.next == frame.candidates.length) {
        frames.removeLast();
      } else if (tryNext(frame)) {
        return End.FOUND;
      }
    }
    return End.NONE;
  }

  int configurations() {
    return configurations.size();
  }

  private boolean tryNext(Frame<S> frame) {
    int candidate = frame.candidates[frame.next++];
    Call<C> call = calls.get(candidate);
    S after = model.apply(frame.state, call.step());
    if (after == null
        || isForcedCallMissing(frame.state, candidate)
        || (call.isUnknown() && !canExplainAny(candidate, frame.candidates))) {
      return false;
    }
    timeline.place(candidate);
    return enterState(after);
  }

  /**
   * Returns whether an answered call that is only possible in this state is still unplaced, so that
   * the candidate must not leave the state. The candidate does not count, because it may itself be
   * such a call.
   */
  private boolean isForcedCallMissing(S state, int candidate) {
    for (int number : forcedCalls.of(state)) {
      int call = number < indexOfNumber.length ? indexOfNumber[number] : ABSENT;
      if (call != ABSENT
          && call != candidate
          && !calls.get(call).isUnknown()
          && !timeline.isPlaced(call)) {
        return true;
      }
    }
    return false;
  }

  private static int[] indexByNumber(List<? extends Call<?>> calls) {
    int max = calls.stream().mapToInt(Call::number).max().orElse(Call.UNNUMBERED);
    int[] indexes = new int[max + 1];
    Arrays.fill(indexes, ABSENT);
    for (int i = 0; i < calls.size(); i++) {
      if (calls.get(i).number() != Call.UNNUMBERED) {
        indexes[calls.get(i).number()] = i;
      }
    }
    return indexes;
  }

  private boolean canExplainAny(int unknown, int[] others) {
    for (int other : others) {
      if (other != unknown
          && model.canExplain(calls.get(unknown).step(), calls.get(other).step())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Places all matching reads. Returns true if no response is left; otherwise adds a frame, unless
   * the configuration was visited before.
   */
  private boolean enterState(S state) {
    int[] unplaced = timeline.unplacedBeforeFirstResponse();
    while (placeMatchingRead(state, unplaced)) {
      unplaced = timeline.unplacedBeforeFirstResponse();
    }
    if (timeline.hasNoResponseLeft()) {
      return true;
    }
    if (configurations.add(new Configuration<>(timeline.firstResponse(), unplaced, state))) {
      frames.addLast(new Frame<>(state, sortedByVersion(unplaced), timeline.placedCount()));
    }
    return false;
  }

  private boolean placeMatchingRead(S state, int[] unplaced) {
    for (int call : unplaced) {
      C step = calls.get(call).step();
      if (model.isReadOnly(step) && model.apply(state, step) != null) {
        timeline.place(call);
        return true;
      }
    }
    return false;
  }

  /** Insertion sort, because there are few calls and they are nearly sorted. */
  private int[] sortedByVersion(int[] unplaced) {
    int[] ordered = unplaced.clone();
    for (int i = 1; i < ordered.length; i++) {
      int moved = ordered[i];
      int position = i;
      for (; position > 0 && isBefore(moved, ordered[position - 1]); position--) {
        ordered[position] = ordered[position - 1];
      }
      ordered[position] = moved;
    }
    return ordered;
  }

  private boolean isBefore(int call, int other) {
    int byVersion = Integer.compare(hint(call), hint(other));
    return byVersion != 0 ? byVersion < 0 : calls.get(call).toNanos() < calls.get(other).toNanos();
  }

  private int hint(int call) {
    return calls.get(call).orderHint().orElse(Integer.MAX_VALUE);
  }
}
