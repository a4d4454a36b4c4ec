package dev.isochrone.chaos.check.linear;

import java.util.Arrays;

/**
 * A state of the search for a sequential order that explains the concurrent calls of one key, as
 * linearizability requires. It says which calls are <b>placed</b> in that order so far, and which
 * state of the model they lead to. The search keeps these objects in a set, so that it explores no
 * state twice.
 *
 * <p>The placed calls are not stored, because the first remaining response and the unplaced calls
 * that were invoked before it identify them. The first remaining response is the earliest response
 * of an unplaced call. Every other call that was invoked before that response is placed, and no
 * call that was invoked later is.
 */
final class Configuration<S> {
  private final int firstResponse;
  private final int[] unplaced;
  private final S state;

  /**
   * @param unplaced must not be changed afterwards
   */
  Configuration(int firstEnd, int[] unplaced, S state) {
    this.firstResponse = firstEnd;
    this.unplaced = unplaced;
    this.state = state;
  }

  @Override
  public boolean equals(Object object) {
    return object instanceof Configuration<?> configuration
        && firstResponse == configuration.firstResponse
        && state.equals(configuration.state)
        && Arrays.equals(unplaced, configuration.unplaced);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * firstResponse + Arrays.hashCode(unplaced)) + state.hashCode();
  }
}
