package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.ConflictPolicy;
import java.util.Optional;

/**
 * Records that an acknowledged version was lost, because it was replaced by a writer that had not
 * seen it. The record is created once, in the log of the partition where the version was written,
 * and is identical in all regions. If that region leaves the cluster, several others may create the
 * record, and their records are {@link #merged}.
 *
 * <p>A row with a home only loses <b>late</b> versions, which reached its heir after a failover.
 * The heir creates their records, which operators replay or drop.
 *
 * @param winner the version that replaced the lost one; it may have been replaced since
 * @param policy the conflict policy that decided
 * @param policyVersion the version of the table's conflict policy
 * @param arrivedLate when a late version reached the heir; the policy is {@code LWW} then
 */
public record ConflictRecord(
    StoredKey key,
    RowVersion loser,
    Version winner,
    ConflictPolicy policy,
    int policyVersion,
    State state,
    Optional<HlcTimestamp> arrivedLate) {

  /**
   * The state of a conflict record. It only moves forward. The numbers are part of stored records.
   */
  public enum State {
    /** The version is lost, as far as its region knows. */
    RECORDED(1),
    /**
     * The version was not lost: a writer in another region had read it before replacing it, or an
     * heir has completed its commit.
     */
    WITHDRAWN(2),
    /**
     * Another region has seen the version lose, but the version's own region has not decided yet.
     * The record stays hidden in the region that made it, and becomes a loss if the version's
     * region is lost. Despite its number, this state precedes the others.
     */
    UNDECIDED(3),
    /** An operator has given the version up. */
    DROPPED(4),
    /** An operator has written the version again. */
    REPLAYED(5);

    private final int number;

    State(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  /** The record of a version that reached the heir of its row too late. */
  public static ConflictRecord late(
      StoredKey key, RowVersion loser, Version winner, HlcTimestamp arrived) {
    return new ConflictRecord(
        key, loser, winner, ConflictPolicy.LWW, 0, State.RECORDED, Optional.of(arrived));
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

  /**
   * Whether the record says that a failover has not lost a write after all. Users don't see such a
   * record.
   */
  public boolean isWithdrawnLate() {
    return state == State.WITHDRAWN && arrivedLate.isPresent();
  }

  /** A copy with this state. */
  public ConflictRecord in(State state) {
    return new ConflictRecord(key, loser, winner, policy, policyVersion, state, arrivedLate);
  }

  /** Whether an operator has replayed or dropped the version. */
  public boolean isSettled() {
    return state == State.DROPPED || state == State.REPLAYED;
  }

  /** The greatest timestamp in the record. */
  public HlcTimestamp latest() {
    HlcTimestamp written = loser.version().stamp().at().max(winner.stamp().at());
    return written.max(arrivedLate.orElse(written));
  }

  /**
   * Joins two records of one loser, in any order: the least winner and the greatest state count. A
   * decided record replaces an undecided one.
   */
  public ConflictRecord merged(ConflictRecord other) {
    if (isDecided() != other.isDecided()) {
      return isDecided() ? this : other;
    }
    int order =
        winner.equals(other.winner)
            ? arrivedLate
                .orElse(HlcTimestamp.MIN)
                .compareTo(other.arrivedLate.orElse(HlcTimestamp.MIN))
            : winner.compareTo(other.winner);
    return (order <= 0 ? this : other).in(state.number > other.state.number ? state : other.state);
  }
}
