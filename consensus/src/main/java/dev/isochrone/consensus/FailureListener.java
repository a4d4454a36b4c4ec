package dev.isochrone.consensus;

/**
 * Notified when a group member stops after an unrecoverable error: it could not apply an entry or
 * install a state, or the log's disk failed. The member no longer serves requests and no longer
 * calls its {@link ReplicatedStateMachine}. A process that depends on the member should exit,
 * unless the cause is a {@link DismissedException}.
 */
@FunctionalInterface
public interface FailureListener {
  /**
   * Called at most once per member, on a thread that holds no locks; the callee may close the
   * group.
   */
  void onStopped(GroupId group, Throwable cause);
}
