package dev.isochrone.sql.activity;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which locks a backend (a session of SQL) holds, and for whom it waits. It names no row.
 *
 * @param owners the ids under which it holds locks: those of transactions, and one of the
 *     connection itself
 * @param blockers the ids of the owners for which it waits; empty unless it waits
 */
public record LockState(
    List<TransactionId> owners, List<TransactionId> blockers, List<Lock> locks) {
  public static final LockState NONE = new LockState(List.of(), List.of(), List.of());

  private static final long CONNECTION_TIME_MAX = (1L << 53) - 1;

  /**
   * A lock that is held or awaited. Of rows, only the awaited lock is listed.
   *
   * @param object the id of a table, or an advisory key
   * @param mode in the words of {@code pg_locks}
   */
  public record Lock(Kind kind, long object, String mode, boolean isGranted) {}

  /** What is locked. Nodes send each other these names. */
  public enum Kind {
    ROW("transactionid"),
    TABLE("relation"),
    ADVISORY("advisory"),
    /** Its key is two numbers of 32 bits. */
    ADVISORY_PAIR("advisory");

    private final String waitEvent;

    Kind(String waitEvent) {
      this.waitEvent = waitEvent;
    }

    public String waitEvent() {
      return waitEvent;
    }

    public boolean isAdvisory() {
      return this == ADVISORY || this == ADVISORY_PAIR;
    }
  }

  /**
   * Makes up the time for the id under which a connection owns table and advisory locks. It is in
   * the 1970s, which tells such ids from those of transactions.
   */
  public static HlcTimestamp timeOfConnection(long random) {
    return new HlcTimestamp(random & CONNECTION_TIME_MAX);
  }

  /** The owners without the connection itself. */
  public List<TransactionId> transactions() {
    return owners.stream().filter(id -> id.began().packed() > CONNECTION_TIME_MAX).toList();
  }

  public Optional<Lock> awaited() {
    return locks.stream().filter(lock -> !lock.isGranted()).findFirst();
  }

  public LockState plus(LockState other) {
    return new LockState(
        union(owners, other.owners), union(blockers, other.blockers), union(locks, other.locks));
  }

  private static <T> List<T> union(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
