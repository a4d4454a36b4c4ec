package dev.isochrone.chaos.world.machine;

import java.lang.ref.WeakReference;

/**
 * Stands in for {@code WeakReference}. It is never cleared, because no seed decides on the
 * collector.
 */
public final class LastingReference<T> extends WeakReference<T> {
  private final T referent;

  public LastingReference(T referent) {
    super(referent);
    this.referent = referent;
  }

  @Override
  public T get() {
    return referent;
  }
}
