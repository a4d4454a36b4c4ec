package dev.isochrone.sql.activity;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.row.TransactionId;
import java.time.Instant;
import java.util.Optional;

/**
 * What PostgreSQL calls a backend, as {@code pg_stat_activity} shows it: a session at one moment,
 * or a transaction without a known session, such as one of gRPC.
 *
 * @param pid negative unless it is a session
 * @param type for the column {@code backend_type}
 * @param database its OID; 0 unless it is a session
 */
public record Backend(
    String node,
    int pid,
    String type,
    String user,
    int database,
    Instant start,
    SessionActivity.Now now,
    LockState locks) {
  /**
   * The type of a lock holder whose node was not asked or has not answered. The time in its id may
   * be no real time.
   */
  public static final String UNKNOWN = "unknown";

  /** A transaction without a known session. Every node gives it the same pid. */
  public static Backend of(TransactionId id, String type, LockState locks) {
    Instant start = Instant.ofEpochMilli(id.began().millis());
    Optional<Instant> begin = Optional.of(start).filter(any -> !type.equals(UNKNOWN));
    var now =
        new SessionActivity.Now("", "active", start, begin, Optional.empty(), "transaction " + id);
    return new Backend(id.node().name(), -numberOf(id), type, "", 0, start, now, locks);
  }

  /** A positive hash, in the place of PostgreSQL's number of a transaction. */
  public static int numberOf(TransactionId id) {
    return 1
        + Math.floorMod(Murmur3.of(id.write(new ByteWriter()).toBytes()).low(), Integer.MAX_VALUE);
  }

  public boolean isSession() {
    return pid > 0;
  }
}
