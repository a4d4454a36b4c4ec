package dev.isochrone.chaos.check;

/** The kinds of consistency violations. The constants are stored in run files. */
public enum Violation {
  /** No sequential order of the key's operations explains all answers. */
  NOT_LINEARIZABLE,

  /** An acknowledged element is missing at the end. */
  ELEMENT_LOST,
  /** An element is present although its addition was refused. */
  ELEMENT_OF_A_REFUSAL,
  /** An element is present that no client added. */
  ELEMENT_OF_NOBODY,
  /** An element is present more than once. */
  ELEMENT_TWICE,

  /** A replica lacks a row that another replica has. */
  ROW_MISSING,
  /** Replicas have different numbers of versions of a row. */
  SIBLINGS_DIFFER,
  /** Replicas have different versions of a row. */
  VERSIONS_DIFFER,
  /** A version is a deletion on one replica and a value on another. */
  TOMBSTONES_DIFFER,
  /** A version has different values on two replicas. */
  VALUES_DIFFER,
  /** A version has the same value but different metadata on two replicas. */
  METADATA_DIFFERS,
  /** A dump contains keys or versions twice or out of order. */
  DUMP_OUT_OF_ORDER,

  /**
   * An acknowledged write is not visible, was not overwritten knowingly, and is not recorded as
   * lost.
   */
  WRITE_UNACCOUNTED,
  /** A version is recorded as lost, but is visible. */
  RECORDED_THOUGH_VISIBLE,
  /** A version is recorded as lost, but the writer that replaced it had read it. */
  RECORDED_THOUGH_SEEN,
  /** A version is recorded as lost that no client wrote. */
  RECORDED_OF_NOBODY,
  /** A version is recorded as lost twice. */
  RECORDED_TWICE,
  /** A conflict record names a winner that is not greater than the loser. */
  RECORD_UPSIDE_DOWN,
  /** A conflict record was withdrawn, but no writer had read the loser. */
  WITHDRAWN_THOUGH_LOST,
  /** Regions have different conflict records. */
  RECORDS_DIFFER,
  /** The visible version is not the greatest one. */
  LESSER_VISIBLE,
  /** A version is visible that no client wrote. */
  VISIBLE_OF_NOBODY,

  /** An entry's timestamp is not greater than those of earlier entries. */
  TIME_NOT_GROWING,
  /** A closed timestamp is smaller than an earlier one. */
  CLOSED_FELL,
  /** A version of the log's own origin is at or below an earlier closed timestamp. */
  WRITE_BELOW_CLOSED,
  /** An entry's closed timestamp is greater than all timestamps of the entry. */
  CLOSED_AHEAD,
  /** The indexes of a log do not increase. */
  INDEX_NOT_GROWING,
  /** The terms of a log decrease. */
  TERM_FELL,
  /** Two replicas have different entries at one index, and no leader change explains it. */
  LOGS_DIFFER,
  /** A replica has applied entries that its log does not contain. */
  LOG_TOO_SHORT,
  /** Two nodes led the same partition in one term. */
  TWO_LEADERS,
  /** A region took a write after the row's next home had taken one. */
  TWO_HOMES,
  /** A failover lost a write that its preview did not name, or the preview counted wrongly. */
  LOSS_UNANNOUNCED,
  /** A node joined a partition with a disk that is not its own. */
  FOREIGN_DISK_JOINED,

  /** A strong read misses a write that was acknowledged or strongly read before. */
  STALE_READ,
  /** A read shows a write that was invoked only after the read had ended. */
  READ_OF_THE_FUTURE,
  /** A read shows a value that no client wrote, or whose write was refused. */
  READ_OF_NOBODY,
  /** A later write has a version that is not greater than an earlier one. */
  VERSION_WENT_BACK,
  /** Two values have the same version. */
  VERSION_TWICE,
  /** One write has two versions, so it took effect twice. */
  WRITE_TWICE,

  /** A session does not see its own write. */
  OWN_WRITE_UNSEEN,
  /** A session reads an older version than it read before. */
  READ_WENT_BACK,
  /** A later write of a session has a smaller version than an earlier one. */
  WRITES_OUT_OF_ORDER,
  /** A session's write has a smaller version than one the session had read. */
  WRITE_BEFORE_ITS_CAUSE,

  /** A read is staler than the requested bound. */
  OLDER_THAN_BOUND,
  /** A read is staler than its answer reports. */
  OLDER_THAN_STATED,

  /** Transactions depend on each other in a cycle. */
  NOT_SERIALIZABLE,
  /** Every serial order puts a transaction before one that was acknowledged before it began. */
  NOT_STRICTLY_SERIALIZABLE,
  /** Some writes of a transaction took effect, and others did not. */
  TRANSACTION_TORN,
  /** A read shows only some of a transaction's appends to one list. */
  INTERMEDIATE_READ,
  /** A list that was read is no prefix of the final one. */
  LISTS_DIVERGE,
  /** The accounts of a bank don't add up to its total. */
  TOTAL_WRONG,
  /** An account has a negative balance. */
  OVERDRAWN,
  /** A range has more rows than the scans before its inserts allowed. */
  PHANTOM,
  /** An index lacks the entry of a row, or has one for no row. */
  INDEX_DIFFERS,
  /** A row's foreign key refers to no row. */
  ORPHAN,

  /** No operation was answered for too long. */
  UNAVAILABLE,
  /** An operation took too long. */
  OPERATION_TOO_LONG,
  /** An operation has no outcome. */
  NO_ENDING,
  /** Requests are refused while {@code status} finds no problems. */
  PROBLEM_UNREPORTED,
  /** A server ended by itself, or a command ended with an internal error. */
  INTERNAL_ERROR
}
