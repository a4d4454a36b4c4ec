package dev.isochrone.sql.syntax;

import com.google.common.base.CaseFormat;

/** PostgreSQL's modes of table locks. Advisory locks use SHARE and EXCLUSIVE. */
public enum LockMode {
  ACCESS_SHARE(1, "-------X"),
  ROW_SHARE(2, "------XX"),
  ROW_EXCLUSIVE(3, "----XXXX"),
  SHARE_UPDATE_EXCLUSIVE(4, "---XXXXX"),
  SHARE(5, "--XX-XXX"),
  SHARE_ROW_EXCLUSIVE(6, "--XXXXXX"),
  EXCLUSIVE(7, "-XXXXXXX"),
  ACCESS_EXCLUSIVE(8, "XXXXXXXX");

  private final int number;

  /** Has an X for each mode that conflicts with this one. */
  private final String conflicts;

  LockMode(int number, String conflicts) {
    this.number = number;
    this.conflicts = conflicts;
  }

  public boolean conflictsWith(LockMode other) {
    return conflicts.charAt(other.number - 1) == 'X';
  }

  /** Ordinary statements take the other modes, which don't conflict with each other. */
  public boolean isStrong() {
    return number > ROW_EXCLUSIVE.number;
  }

  public boolean excludesWriters() {
    return conflictsWith(ROW_EXCLUSIVE);
  }

  /** The name in {@code pg_locks}. */
  public String label() {
    return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, name()) + "Lock";
  }
}
