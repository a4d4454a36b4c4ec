package dev.isochrone.chaos.check.linear;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The invocations and responses of all calls that are not placed yet, in time order. It serves the
 * check for linearizability, which searches for a sequential order of the clients' calls. A call is
 * <em>placed</em> when the {@link Search} has appended it to the order that it is trying. A call
 * whose outcome is unknown has no response.
 *
 * <p>The events form a circular linked list in arrays, which can remove a call and put it back in
 * constant time (Lowe's <i>lift</i> and <i>unlift</i>). An invocation comes before a response of
 * the same instant, because such calls overlap.
 */
final class CallTimeline {
  private static final int HEAD = 0;

  /**
   * The event at each position of the list, starting at 1: the call's index for its invocation, and
   * {@code ~index}, which is negative, for its response.
   */
  private final int[] events;

  private final int[] next;
  private final int[] previous;
  private final int[] invocation;

  /** Position of each call's response; {@link #HEAD} if it has none. */
  private final int[] response;

  private final int[] placedCalls;
  private final boolean[] isPlaced;
  private int placedCount;

  CallTimeline(List<? extends Call<?>> calls) {
    List<Integer> sortedEvents = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      sortedEvents.add(i);
      if (!calls.get(i).isUnknown()) {
        sortedEvents.add(~i);
      }
    }
    sortedEvents.sort(
        Comparator.<Integer>comparingLong(event -> time(calls, event))
            .thenComparing(event -> event < 0));
    events = new int[sortedEvents.size() + 1];
    next = new int[sortedEvents.size() + 1];
    previous = new int[sortedEvents.size() + 1];
    invocation = new int[calls.size()];
    response = new int[calls.size()];
    placedCalls = new int[calls.size()];
    isPlaced = new boolean[calls.size()];
    link(sortedEvents);
  }

  private static long time(List<? extends Call<?>> calls, int event) {
    return event < 0 ? calls.get(~event).toNanos() : calls.get(event).fromNanos();
  }

  private void link(List<Integer> sortedEvents) {
    for (int i = 0; i < sortedEvents.size(); i++) {
      int position = i + 1;
      int event = sortedEvents.get(i);
      events[position] = event;
      next[i] = position;
      previous[position] = i;
      if (event < 0) {
        response[~event] = position;
      } else {
        invocation[event] = position;
      }
    }
    next[sortedEvents.size()] = HEAD;
    previous[HEAD] = sortedEvents.size();
  }

  /**
   * Returns the unplaced calls that were invoked before the first remaining response, in order of
   * invocation. Only these can be placed next. If there is no response left, returns all unplaced
   * calls.
   */
  int[] unplacedBeforeFirstResponse() {
    int[] unplaced = new int[8];
    int count = 0;
    for (int position = next[HEAD];
        position != HEAD && events[position] >= 0;
        position = next[position]) {
      if (count == unplaced.length) {
        unplaced = Arrays.copyOf(unplaced, 2 * count);
      }
      unplaced[count++] = events[position];
    }
    return Arrays.copyOf(unplaced, count);
  }

  /**
   * Returns the position of the first remaining response, which identifies it. There must be one.
   */
  int firstResponse() {
    int position = next[HEAD];
    while (events[position] >= 0) {
      position = next[position];
    }
    return position;
  }

  /** Returns whether no response is left. */
  boolean hasNoResponseLeft() {
    int position = next[HEAD];
    while (position != HEAD && events[position] >= 0) {
      position = next[position];
    }
    return position == HEAD;
  }

  int placedCount() {
    return placedCount;
  }

  boolean isPlaced(int call) {
    return isPlaced[call];
  }

  void place(int call) {
    unlink(invocation[call]);
    if (response[call] != HEAD) {
      unlink(response[call]);
    }
    placedCalls[placedCount++] = call;
    isPlaced[call] = true;
  }

  /** Takes back the calls that were placed last, until only this many are placed. */
  void unplaceDownTo(int count) {
    while (placedCount > count) {
      int call = placedCalls[--placedCount];
      isPlaced[call] = false;
      if (response[call] != HEAD) {
        relink(response[call]);
      }
      relink(invocation[call]);
    }
  }

  private void unlink(int position) {
    next[previous[position]] = next[position];
    previous[next[position]] = previous[position];
  }

  private void relink(int position) {
    next[previous[position]] = position;
    previous[next[position]] = position;
  }
}
