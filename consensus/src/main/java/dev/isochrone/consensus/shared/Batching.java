package dev.isochrone.consensus.shared;

/**
 * Lets tasks that belong to one unit of work run together at its end. For example, applying one log
 * entry answers many writes. Each answer defers the sending, so that the answers leave in one
 * message. Thread-safe.
 */
public interface Batching {
  /** Runs the work, then all tasks that it deferred. */
  void run(Runnable work);

  /**
   * Runs the task at the end of this thread's current unit of work, once even if it is deferred
   * several times; immediately if there is none.
   */
  void defer(Runnable task);
}
