package dev.isochrone.chaos.check.linear;

import org.jspecify.annotations.Nullable;

/**
 * The sequential behaviour of one key. A <em>step</em> is an operation together with its answer,
 * and a <em>change</em> is a step that can alter the state.
 *
 * @param <S> the state, compared by equality
 * @param <C> a step
 */
interface Model<S, C> {
  S initial();

  /** Returns the state after the step, or null if the answer is impossible in this state. */
  @Nullable S apply(S state, C step);

  /** Returns whether the step never changes the state. */
  boolean isReadOnly(C step);

  /**
   * Returns whether the change <em>explains</em> the other step: if that step follows soon after,
   * it may prove that the change took effect. For example, a write of 5 explains a read that
   * returned 5. A change that explains no other step may as well not have happened.
   *
   * <p>The search places a change with unknown outcome only if it explains a step that may directly
   * follow.
   */
  boolean canExplain(C change, C other);

  /**
   * Returns the state after the change if it does not depend on the state before; otherwise null.
   */
  @Nullable S resultingState(C step);

  /** Returns the same change without its condition, or the step itself if it has none. */
  C withoutCondition(C step);
}
