package dev.isochrone.diagnosis;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/**
 * A problem with the cluster, its location and the suggested action.
 *
 * @param where location, such as {@code eu-west/0} or {@code eu-west -> us-east}
 * @param says description for people, a sentence without the final period
 * @param since start of the problem by the clocks of the servers that noticed it; empty if unknown
 * @param next the command to run, or what else to do
 */
public record Problem(Kind kind, String where, String says, Optional<Instant> since, String next) {

  /**
   * The kind of problem, from most to least serious. JSON output contains the constants' names, see
   * {@link #label}.
   */
  public enum Kind {
    REGION_DEPARTING,
    REGION_FAILED_OVER,
    REGION_SILENT,
    NODE_SILENT,
    CONTROLLER_SILENT,
    MAJORITY_LOST,
    DIRECTORY_REVERTED,
    NO_LEADER,
    WRITES_REFUSED,
    /** A partition runs without some of its replicas. */
    DEGRADED,
    /** A node fetches partitions, and takes no writes for them until it has all. */
    FETCHING,
    /** A replica has stopped applying log entries. */
    STANDING_STILL,
    CATCHING_UP,
    DISK_FULL,
    FLUSH_OVERDUE,
    CHECKPOINT_OVERDUE,
    PURGE_OVERDUE,
    CLOCK_APART,
    WRAPPING_KEY_FAILS,
    CERTIFICATE_EXPIRES,
    WRONG_COPIES,
    /** A link does not retry until an operator acts. */
    LINK_PARKED,
    LINK_PAUSED,
    LINK_DOWN,
    LAG_HIGH,
    /**
     * Rows that move away from a region wait, because not every other region has confirmed that its
     * disks are its newest.
     */
    MOVES_WAIT,
    TRANSACTION_IN_DOUBT,
    /** Work does not advance, such as a failover. */
    STALLED,
    /** Work keeps other work waiting, such as a migration that blocks a table. */
    HELD_UP,
    /** The global directory would stop after the loss of one voter or region. */
    FEW_VOTES,
    /** Commits survive the loss of a region, but its rows would wait for an operator. */
    MANUAL_FAILOVER,
    UPGRADE_NOT_FINAL,
    RESIDENCY,
    RELOCATION,
    BACKUP;

    /** Returns the name in JSON output, such as {@code node-silent}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns whether something does not work; otherwise this is only a warning. A rolling upgrade
     * waits until there is no failure, so a state that lasts until the upgrade ends must not count
     * as one.
     */
    public boolean isFailure() {
      return this != HELD_UP
          && this != FEW_VOTES
          && this != MANUAL_FAILOVER
          && this != RESIDENCY
          && this != RELOCATION
          && this != BACKUP
          && this != UPGRADE_NOT_FINAL;
    }
  }

  /** Returns the description and the start time in one line. */
  public String line() {
    return says + since.map(at -> ", since " + at.truncatedTo(ChronoUnit.SECONDS)).orElse("");
  }
}
