package dev.isochrone.model.table;

import java.util.Arrays;
import java.util.Optional;

/**
 * How concurrent versions of a row in a multi-master table are resolved. The numbers are those of
 * {@code isochrone.v1.ConflictPolicy} and are part of logs; 0 means no policy. The module
 * conflict-resolution implements the policies.
 */
public enum ConflictPolicy {
  /**
   * Last writer wins: the version with the greatest stamp is the row. A version that the winner's
   * writer had not seen is recorded as lost.
   */
  LWW(1),
  /**
   * All concurrent versions are kept as siblings until a client that has read them writes the row.
   */
  VECTOR(2),

  /**
   * Concurrent versions are stored like those of {@link #VECTOR}, and readers get them merged field
   * by field. Columns with a {@link MergeType} combine their values. In any other field the last
   * write wins, and the value that loses is recorded.
   */
  MERGE(3);

  private final int number;

  ConflictPolicy(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Whether a row stores all its concurrent versions. */
  public boolean keepsSiblings() {
    return this != LWW;
  }

  /** Finds the policy with this number; empty for 0, and if a newer release added the number. */
  public static Optional<ConflictPolicy> numbered(int number) {
    return Arrays.stream(values()).filter(policy -> policy.number == number).findAny();
  }
}
