package dev.isochrone.model.row;

import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.ConflictPolicy;

/**
 * Records that an acknowledged version was lost, because it was replaced by a writer that had not
 * seen it. The record is created once, in the log of the partition where the version was written,
 * and is identical in all regions. If that region departs, several others may create it, and their
 * records are {@link #merged}.
 *
 * @param winner the version that replaced the lost one; it may have been replaced since
 * @param policy the conflict policy that decided
 * @param policyVersion the version of the table's conflict policy
 */
public record ConflictRecord(
    StoredKey key,
    RowVersion loser,
    Version winner,
    ConflictPolicy policy,
    int policyVersion,
    State state) {

  /**
   * The state of a conflict record. It only moves forward. The numbers are part of stored records.
   */
  public enum State {
    /** The version is lost, as far as its region knows. */
    RECORDED(1),
    /** The version was not lost: a writer in another region had read it before replacing it. */
    WITHDRAWN(2),
    /**
     * The version's region has not decided yet. The record stays in the region that made it,
     * hidden, and becomes a loss if the version's region is lost. It precedes the other states.
     */
    UNDECIDED(3);

    private final int number;

    State(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  public ConflictRecord {
    if (loser.version().equals(winner) || policyVersion < 0) {
      throw new IllegalArgumentException(
          loser.version() + " lost to " + winner + " by policy " + policyVersion);
    }
  }

  /** The id of the conflict. */
  public ConflictId id() {
    return new ConflictId(key, loser.version().stamp());
  }

  /** Whether the record belongs to the conflict log, which all regions share. */
  public boolean isDecided() {
    return state != State.UNDECIDED;
  }

  /** A copy with this state. */
  public ConflictRecord in(State state) {
    return new ConflictRecord(key, loser, winner, policy, policyVersion, state);
  }

  /**
   * Joins two records of one loser, in any order: the least winner counts, and a withdrawal stays.
   * A decided record replaces an undecided one.
   */
  public ConflictRecord merged(ConflictRecord other) {
    if (isDecided() != other.isDecided()) {
      return isDecided() ? this : other;
    }
    ConflictRecord least = winner.compareTo(other.winner) <= 0 ? this : other;
    return least.in(state == State.WITHDRAWN ? state : other.state);
  }
}
