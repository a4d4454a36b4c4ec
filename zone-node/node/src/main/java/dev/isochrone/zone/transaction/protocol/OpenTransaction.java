package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.row.TransactionId;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * A transaction as operators see it: on its coordinator, or in a partition that this node leads. It
 * has no keys or values.
 *
 * <p>A transaction with several partitions commits in two phases. Each partition first prepares it.
 * One of them, the <b>primary</b>, stores the <b>verdict</b>, commit or abort, which the others
 * follow.
 *
 * @param age on the coordinator since it began; in a partition since its prepare or commit
 * @param partition empty on the coordinator
 * @param reason what it waits for; may be empty
 */
public record OpenTransaction(
    TransactionId id, Duration age, State state, OptionalInt partition, String reason) {
  public enum State {
    OPEN,
    /** It waits for a lock. */
    WAITING,
    COMMITTING,
    /** A partition has locked its rows, and waits for the verdict. */
    PREPARED,
    /** Its primary keeps the verdict until the other participants have followed it. */
    COMMITTED,
    /** It is prepared or committed, and recovery can't reach the partition that it needs. */
    IN_DOUBT
  }
}
