package dev.isochrone.server.audit;

/** How much the audit log records. Each level includes the ones before it. */
public enum AuditLevel {
  /** Refusals for lack of credentials or rights, logins, and changes of anything but rows. */
  ADMIN,
  /** Also writes of rows. */
  WRITES,
  /** Also reads of rows and of the cluster's state. */
  ALL
}
