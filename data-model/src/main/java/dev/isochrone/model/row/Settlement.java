package dev.isochrone.model.row;

/**
 * What an operator does with the version in a conflict record, which has lost against a concurrent
 * write or in a failover. The numbers are part of logs and of {@code isochrone.v1.Settlement}.
 */
public enum Settlement {
  /** Gives the version up. */
  DROP(1),
  /** Writes the version again, unless the row has changed since it was lost. */
  REPLAY(2),
  /** Writes the version again, whatever the row is now. */
  OVERWRITE(3);

  private final int number;

  Settlement(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** The state of the conflict record afterwards. */
  public ConflictRecord.State state() {
    return this == DROP ? ConflictRecord.State.DROPPED : ConflictRecord.State.REPLAYED;
  }
}
