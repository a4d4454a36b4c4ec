package dev.isochrone.sql.type;

import java.time.Instant;
import java.time.ZoneId;

/** What a value or function may depend on besides its arguments. */
public interface Environment {
  ZoneId timeZone();

  default Styles styles() {
    return Styles.DEFAULT;
  }

  Instant transactionStart();

  Instant statementStart();

  Instant now();

  /**
   * Returns the time since 1970 in steps of 1/4,096 of a millisecond, for ordered UUIDs. A node's
   * implementation gives each call a later step than the call before.
   */
  default long nextTimeStep() {
    return now().toEpochMilli() << 12;
  }

  /** 64 bits from a secure source. */
  long random();

  /**
   * Throws if the statement was cancelled or has run out of time. Long loops call it; it is cheap.
   */
  void checkCancelled();

  /** Reads a name as {@code regclass} and its like do. */
  long oidOf(int regTypeOid, String name);

  /** Prints an OID as {@code regclass} and its like do. */
  String nameOf(int regTypeOid, long oid);
}
