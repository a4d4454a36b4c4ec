package dev.isochrone.model.refusal;

import static dev.isochrone.model.refusal.RefusalKind.ELSEWHERE;
import static dev.isochrone.model.refusal.RefusalKind.LATER;
import static dev.isochrone.model.refusal.RefusalKind.NEVER;
import static dev.isochrone.model.refusal.RefusalKind.READ_AGAIN;
import static dev.isochrone.model.refusal.RefusalKind.UNKNOWN;

import java.util.Arrays;
import java.util.Optional;

/**
 * The reasons for which a request can be refused. The numbers are those of {@code
 * isochrone.v1.RefusalCode} and are never reused. The manual's table of errors is generated from
 * these constants.
 */
public enum RefusalCode {
  NOT_LEADER(
      100,
      ELSEWHERE,
      "This node does not lead the partition.",
      "Send the request to the endpoint named in the refusal."),
  NOT_HOME(
      101,
      ELSEWHERE,
      "The row's home is another region, and the request or the row's residency domain does not"
          + " allow forwarding.",
      "Send the request to the endpoint named in the refusal."),
  RULE_CHANGED(
      102,
      ELSEWHERE,
      "The request was routed by an outdated home rule or home epoch.",
      "Refresh the directory and send the request again."),
  CORRUPT(
      103,
      ELSEWHERE,
      "The data of this replica fails its checksum.",
      "Read from another replica, and rebuild this one with 'isochrone node rebuild'."),
  NOT_TRUSTED(
      104,
      ELSEWHERE,
      "One side does not trust the other's certificate, or only one side uses TLS.",
      "Fix the problem named in the message; docs/setup/tls.md lists the checks."),
  NOT_CAUGHT_UP(
      105,
      ELSEWHERE,
      "The region's copy is staler than the request allows, or lacks changes that the session has"
          + " seen.",
      "Send the request to the home region named in the refusal, or read with consistency eventual,"
          + " which reports the staleness."),
  HOME_MOVED(
      106,
      ELSEWHERE,
      "The row has a new home, and no attempt of this repeated write took effect at the former one.",
      "Refresh the directory and send the write to the new home, with a sequence of that partition."),

  NO_LEADER(
      200,
      LATER,
      "The partition or the controllers have no known leader.",
      "Try again; if it lasts, `isochrone status` says why."),
  OVERLOADED(
      201,
      LATER,
      "The server's queues are full; nothing was proposed.",
      "Try again later with fewer concurrent requests."),
  CLOCK_STALLED(
      202,
      LATER,
      "The node's hybrid clock is too far ahead of its wall clock, or its persisted bound could not"
          + " be extended.",
      "Try again; the message says how long it lasts. Check the node's time service and its disk."),
  NOT_READY(203, LATER, "The server is starting or stopping.", "Try again."),
  NOT_CONFIRMED(
      204,
      LATER,
      "No majority of the replicas confirmed that the leader still leads, or the node can't rule out a failover of its region.",
      "Try again; check the zones of the home region and, with region leases, the controllers."),
  HOME_UNREACHABLE(
      205,
      LATER,
      "No server that can serve the request was reached, such as one of the home region; the request was not sent.",
      "Try again; if it lasts, check the addresses, the network and the servers."),
  WROTE_TOO_LATE(
      206,
      LATER,
      "Another leader was elected before the write reached the log.",
      "Send the request again."),
  DEADLINE_PASSED(
      207,
      LATER,
      "The request's deadline expired before it was proposed.",
      "Use a longer timeout or fewer concurrent requests."),
  DISK_FULL(
      208,
      LATER,
      "The disk of the leader is almost full, or those of most replicas. Reads, deletions and drops continue.",
      "Enlarge the disks, delete rows or drop tables with `--purge`; writes are then accepted again."),
  CLOCK_BEHIND(
      209,
      LATER,
      "The write's causal context or session is newer than this region's clock.",
      "Try again after the delay given in the refusal; if it is long, check the time services of"
          + " the regions."),
  STALE(
      210,
      LATER,
      "The region's copy is staler than the request allows, or lacks changes that the session has"
          + " seen, and no other region has newer data.",
      "Try again, or read with consistency eventual, which reports the staleness. `isochrone"
          + " status` shows which links lag."),
  CHANGES_LOST(
      211,
      LATER,
      "The partition lost changes that another region has, so it serves neither writes nor strong"
          + " reads.",
      "Read with consistency eventual, in another region if possible. It takes them back once all regions answer:"
          + " docs/recovery/lost-changes.md."),
  DIRECTORY_REVERTED(
      212,
      LATER,
      "The controllers' directory is older than that of another server, so they refuse changes of"
          + " tables, domains and regions.",
      "Read and write rows as before. An operator must follow 'An older directory' in"
          + " docs/recovery/failures.md."),
  REGIONS_UNREACHABLE(
      213,
      LATER,
      "Fewer regions than the read requires could answer.",
      "Try again, or read from fewer regions. The message names those that did not answer."),

  HOME_MOVING(
      214,
      LATER,
      "The row is between two homes, because it moves or its home region leaves the cluster.",
      "Refresh the directory and try again. If it lasts, the message or `isochrone status` says what it waits for."),

  REGION_BUSY(
      215,
      LATER,
      "The state of a region does not allow this change of the cluster.",
      "Do what the message says, and try again."),

  LOCKED(
      230,
      LATER,
      "A transaction has locked the row, and did not end in time; or a load, migration or large transaction has closed its table.",
      "Try again; if it lasts, `isochrone transactions` says what the transaction waits for."),
  CONDITION_FAILED(
      300,
      READ_AGAIN,
      "The request's condition does not hold: the row has another version, exists, or does not exist; or homes have changed.",
      "Look at the current state, and decide again."),
  UNREAD(
      301,
      READ_AGAIN,
      "The row has versions that the writer has not seen, or too many versions from this region.",
      "Read the row, merge its versions, and write the result with the context that the read"
          + " returned."),

  TRANSACTION_CONFLICT(
      330,
      READ_AGAIN,
      "The transaction has ended without effect, because what it read has changed, or the cluster changed during its commit.",
      "Run the transaction again. Locking reads make it wait instead of fail."),
  DEADLOCK(
      331,
      READ_AGAIN,
      "The transaction has ended without effect, because it and others waited for each other's locks.",
      "Run the transaction again. Lock rows in one order, or with one statement."),
  INVALID_REQUEST(
      400,
      NEVER,
      "The request is malformed, or does not fit the cluster.",
      "Correct what the message names."),
  INVALID_KEY(
      401,
      NEVER,
      "The key does not match the table's key columns.",
      "Write the key as the message says; `isochrone table describe` shows its columns."),
  INVALID_DOCUMENT(
      402,
      NEVER,
      "The document does not match the table's columns.",
      "Give the columns their declared types."),
  NO_SUCH_TABLE(
      403,
      NEVER,
      "The table does not exist.",
      "Check the name; `isochrone table list` shows all tables."),
  NO_HOME(
      404,
      NEVER,
      "The table's home rule assigns no region to this key.",
      "Use a value that the rule maps, or add it with `isochrone table relocate`."),
  TOO_LARGE(
      405,
      NEVER,
      "The key, document or request exceeds the size limit, or the cluster has reached a limit.",
      "Stay within the limit that the message names."),
  NOT_SUPPORTED(
      406,
      NEVER,
      "This release does not support the requested feature.",
      "Use the alternative named in the message."),
  WRONG_CLUSTER(
      407,
      NEVER,
      "The peer belongs to another cluster, or is not the expected server.",
      "Check the addresses and cluster ids on both sides."),
  NEWER_FORMAT(
      408,
      NEVER,
      "The request uses a format that is newer than this release.",
      "Upgrade the server."),
  SESSION_EXPIRED(
      409,
      NEVER,
      "The session has expired, is too old for its first write in this partition, or belongs to another caller.",
      "Open a new session. Read the row to see whether a write of the old session took effect."),
  ANSWER_FORGOTTEN(
      410,
      NEVER,
      "The client has already confirmed the answer to this sequence, so the server no longer keeps"
          + " it.",
      "Read the row to see whether the write took effect."),
  SEQUENCE_REUSED(
      411,
      NEVER,
      "The session has already used this sequence for another request.",
      "Use a new sequence for each request of a session."),
  NO_SINGLE_HOME(
      412,
      NEVER,
      "All regions write the rows of this table, so they have no home that could serve this read, or move.",
      "Use a request that needs no home, such as a region-strong or eventual get."),
  NOT_RESIDENT(
      413,
      NEVER,
      "The region is outside the residency domain of the table.",
      "Choose a region of the domain (`isochrone residency list`). Only writes and strong gets find it by themselves."),

  REGION_REMOVED(
      414,
      NEVER,
      "The server belongs to a region that was removed from the cluster.",
      "Stop the servers of that region."),
  NOT_AUTHENTICATED(
      415,
      NEVER,
      "The caller's password or token is missing, wrong or expired.",
      "Run `isochrone login`, get a new token from your provider, or use a client certificate."),
  NOT_PERMITTED(
      416,
      NEVER,
      "No grant of the caller permits the request, or the caller may not know whether the table exists.",
      "Run `isochrone whoami` to see your grants; an administrator adds one with `isochrone grant`."),

  SUBJECT_ERASED(
      420,
      NEVER,
      "The row belongs to a subject that was erased, so it takes no new documents.",
      "Use another value in the first key column; docs/operating/subjects.md has the reason."),
  HISTORY_GONE(
      421,
      NEVER,
      "The table's history does not reach back to the time of the read.",
      "Read as of a later time; the message names the earliest. A feed must begin anew: docs/developing/feeds.md. `isochrone table alter --history` sets the window."),
  TRANSACTION_ENDED(
      430,
      NEVER,
      "The transaction or load is not open: it was committed or rolled back, or took too long.",
      "Begin a new one."),
  CONSTRAINT_VIOLATED(
      440,
      NEVER,
      "The write would break a constraint that SQL has defined for the table.",
      "Correct the row; the message names the constraint and its SQLSTATE."),
  OUTCOME_UNKNOWN(
      500,
      UNKNOWN,
      "The write or the change of the cluster was sent, but its outcome is unknown.",
      "Check whether it took effect. A put or delete is safe to repeat only if it belongs to a session."),
  TOO_FEW_REGIONS(
      501,
      UNKNOWN,
      "The write happened, but fewer regions than its write concern requires had applied it in"
          + " time.",
      "Do not write it again: the other regions get it later. The message names the regions that"
          + " have it."),
  COMMITTED_NOT_APPLIED(
      530,
      UNKNOWN,
      "The transaction is committed, but a partition did not confirm its writes in time. It applies them when it is reachable, unless a failover comes first.",
      "Do not run the transaction again. Strong reads of its rows wait for the writes.");

  private final int number;
  private final RefusalKind kind;
  private final String meaning;
  private final String nextStep;

  RefusalCode(int number, RefusalKind kind, String meaning, String nextStep) {
    this.number = number;
    this.kind = kind;
    this.meaning = meaning;
    this.nextStep = nextStep;
  }

  /** The number on the wire. Its hundreds digit is the number of the kind. */
  public int number() {
    return number;
  }

  /** What the caller can do. */
  public RefusalKind kind() {
    return kind;
  }

  /** The meaning of the code, in one sentence. */
  public String meaning() {
    return meaning;
  }

  /**
   * What the caller or the operator should do, in one or two sentences. It holds for every request
   * that can get this code; advice for one case belongs into the message of the refusal.
   */
  public String nextStep() {
    return nextStep;
  }

  /** Finds the code with this number; empty if a newer release added it. */
  public static Optional<RefusalCode> numbered(int number) {
    return Arrays.stream(values()).filter(code -> code.number == number).findAny();
  }
}
