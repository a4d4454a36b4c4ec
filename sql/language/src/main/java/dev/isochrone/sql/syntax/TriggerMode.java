package dev.isochrone.sql.syntax;

/** In which sessions a trigger fires, by their {@code session_replication_role}. */
public enum TriggerMode {
  ORIGIN,
  DISABLED,
  REPLICA,
  ALWAYS;

  public boolean fires(boolean isReplica) {
    return this == ALWAYS || this == (isReplica ? REPLICA : ORIGIN);
  }
}
