package dev.isochrone.zone.store.record;

import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What a partition's log knows of a table: the <b>rule</b> by which its rows are routed, and how
 * its writes are merged. Apply can't read the directory, so the rule comes through the log. Each
 * write names the version of the rule that routed it, and apply refuses outdated ones.
 *
 * <p>The three highest rule versions mark the stages of a dropped table. They concern the
 * partition's <b>digest</b>, a checksum that sums up all its rows:
 *
 * <ol>
 *   <li><b>dropped</b>: writes are refused, but changes from other regions can still arrive;
 *   <li><b>detached</b>: the table never changes, so the leader can sum up its share of the digest;
 *   <li><b>cleared</b>: the table has left the partition's digest, and its rows go with the next
 *       flush.
 * </ol>
 *
 * @param homeEpoch the home epoch of rows whose home was never moved; 0 in multi-master tables
 * @param policy the conflict policy; present exactly for multi-master tables
 * @param tableCount the number of tables that the rule stands for. It is 1, except that cleared
 *     tables with consecutive ids share one rule, which has the last of these ids
 */
public record ActiveRule(
    int tableId,
    int ruleVersion,
    int homeEpoch,
    TableLocality locality,
    Partitioning partitioning,
    int policyVersion,
    Optional<ConflictPolicy> policy,
    int tableCount) {
  public ActiveRule {
    if (locality.isHomed() == policy.isPresent()) {
      throw new IllegalArgumentException(locality + " with policy " + policy);
    } else if (tableCount != 1
        && (ruleVersion != CLEARED || tableCount < 1 || tableCount > tableId)) {
      throw new IllegalArgumentException(
          "the rule of table " + tableId + " can't stand for " + tableCount + " tables");
    }
  }

  /** The rule of one table. */
  public ActiveRule(
      int tableId,
      int ruleVersion,
      int homeEpoch,
      TableLocality locality,
      Partitioning partitioning,
      int policyVersion,
      Optional<ConflictPolicy> policy) {
    this(tableId, ruleVersion, homeEpoch, locality, partitioning, policyVersion, policy, 1);
  }

  /**
   * The rule version of a dropped table. No request is routed by it, so replicas of every release
   * refuse all writes to the table from then on.
   */
  private static final int DROPPED = Integer.MAX_VALUE;

  // The later stages of a dropped table; see the class comment.
  private static final int DETACHED = DROPPED - 1;
  private static final int CLEARED = DROPPED - 2;

  /** The rule that replaces this one when the table is dropped. */
  public ActiveRule dropped() {
    return withVersion(DROPPED);
  }

  public ActiveRule detached() {
    return withVersion(DETACHED);
  }

  public ActiveRule cleared() {
    return withVersion(CLEARED);
  }

  private ActiveRule withVersion(int version) {
    return new ActiveRule(
        tableId, version, homeEpoch, locality, partitioning, policyVersion, policy);
  }

  /** The same rule for other tables. */
  ActiveRule forTables(int lastId, int count) {
    return new ActiveRule(
        lastId, ruleVersion, homeEpoch, locality, partitioning, policyVersion, policy, count);
  }

  public IntStream tableIds() {
    return IntStream.rangeClosed(tableId - tableCount + 1, tableId);
  }

  /**
   * The home version at which a relocation last changed the rule; 0 if none has. A relocation gives
   * the rule its home version as the rule version; other rules in use have version 1.
   */
  public int relocatedAt() {
    return HomeVersions.isOfRelocation(ruleVersion) && !isDropped() ? ruleVersion : 0;
  }

  /** Whether the table was dropped. */
  public boolean isDropped() {
    return ruleVersion == DROPPED || isDetached();
  }

  /** Whether apply neither reads nor changes the dropped table's rows and conflict records. */
  public boolean isDetached() {
    return ruleVersion == DETACHED || isCleared();
  }

  /** Whether the rows and conflict records of the detached table are gone. */
  public boolean isCleared() {
    return ruleVersion == CLEARED;
  }

  /**
   * Whether this rule may replace the given one. A table with data can't change its conflict
   * policy, nor switch between home regions and multi-master.
   */
  public boolean canReplace(ActiveRule current) {
    return ruleVersion > current.ruleVersion
        && !current.isDropped()
        && locality.isHomed() == current.locality.isHomed()
        && policy.equals(current.policy);
  }
}
