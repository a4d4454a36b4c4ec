package dev.isochrone.server.audit;

import java.util.concurrent.CompletableFuture;

/** Takes the events of the audit log. Thread-safe; never blocks. */
public interface AuditTrail {
  /** Whether events of this level are recorded. */
  boolean records(AuditLevel level);

  /**
   * Records a permitted request for rows or for the cluster's state soon.
   *
   * @return false if the log can't take it now. The request must then be refused
   */
  boolean tryAppend(AuditEvent event);

  /**
   * Records a step of a change. Completes on any thread: with true once the event is on the disk,
   * or with false if it can't be written. A change must not start before that.
   */
  CompletableFuture<Boolean> appendDurably(AuditEvent event);

  /**
   * Records a refusal soon. Any caller can cause refusals, so beyond a limit they are only counted,
   * and they never displace other events.
   */
  void appendRefusal(AuditEvent event);
}
