package dev.isochrone.sql.syntax;

import com.google.common.base.CaseFormat;

/** PostgreSQL's modes of table locks. Advisory locks use SHARE and EXCLUSIVE. */
public enum LockMode {
  ACCESS_SHARE(1, "-------#"),
  ROW_SHARE(2, "------##"),
  ROW_EXCLUSIVE(3, "----####"),
  SHARE_UPDATE_EXCLUSIVE(4, "---#####"),
  SHARE(5, "--##-###"),
  SHARE_ROW_EXCLUSIVE(6, "--######"),
  EXCLUSIVE(7, "-#######"),
  ACCESS_EXCLUSIVE(8, "########");

  private final int number;

  /** Has a # for each mode that conflicts with this one. */
  private final String conflicts;

  LockMode(int number, String conflicts) {
    this.number = number;
    this.conflicts = conflicts;
  }

  public boolean conflictsWith(LockMode other) {
    return conflicts.charAt(other.number - 1) == '#';
  }

  /**
   * Whether the mode is stronger than {@code ROW_EXCLUSIVE}. Ordinary statements take the three
   * weak modes, which don't conflict with each other.
   */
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
