package dev.isochrone.model.request;

/**
 * The modes of a row lock. There are PostgreSQL's four, and a variant of each of the two strongest
 * for a transaction that has also written the row: {@code WRITE} for {@code NO_KEY_UPDATE}, and
 * {@code KEY_WRITE} for {@code UPDATE}. The variants exist because an insert waits for the writer
 * of a row with its key, but not for a transaction that has only locked it.
 *
 * <pre>
 *   waits for              KEY_SHARE  SHARE  NO_KEY_UPDATE  WRITE  UPDATE  KEY_WRITE
 *   NONE                                                    x              x
 *   KEY_SHARE                                                      x       x
 *   SHARE                                    x              x      x       x
 *   NO_KEY_UPDATE, WRITE              x      x              x      x       x
 *   UPDATE, KEY_WRITE      x          x      x              x      x       x
 * </pre>
 */
public enum RowLockMode {
  /** Takes no lock, but waits for the row's writer. */
  NONE(0, false),
  KEY_SHARE(1, false),
  SHARE(2, false),
  NO_KEY_UPDATE(3, false),
  /** For an insert, or an update that keeps all unique columns. */
  WRITE(3, true),
  UPDATE(4, false),
  /** For a deletion, or an update of a unique column. */
  KEY_WRITE(4, true);

  private final int strength;
  private final boolean isWrite;

  RowLockMode(int strength, boolean isWrite) {
    this.strength = strength;
    this.isWrite = isWrite;
  }

  public boolean isWrite() {
    return isWrite;
  }

  /** Whether a request for this mode waits for another transaction that holds that one. */
  public boolean waitsFor(RowLockMode held) {
    // Two locks conflict if their strengths add up to more than 4, which gives the table above.
    return this == NONE ? held.isWrite : strength + held.strength > UPDATE.strength;
  }

  /** Whether a holder of this mode needs no further lock for that one. */
  public boolean covers(RowLockMode other) {
    return strength >= other.strength && (isWrite || !other.isWrite);
  }

  /** The weakest mode that covers both. */
  public RowLockMode and(RowLockMode other) {
    return covers(other) ? this : other.covers(this) ? other : KEY_WRITE;
  }
}
