package dev.isochrone.server.audit;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableName;
import java.util.List;
import java.util.Optional;

/**
 * One thing that a caller did or tried. It never contains a row's values or a secret.
 *
 * @param principal the caller, such as {@code alice} or {@code cert:shop}; empty if it is unknown
 * @param address the caller's IP address
 * @param call the gRPC method, such as {@code Tables/DropTable}
 * @param keys the encoded key tuples of the rows; the log keeps only their keyed hashes
 * @param detail what the call concerns besides a table, such as a node or a grant; may be empty
 * @param result {@link #STARTED}, {@link #DONE}, or the name of a refusal code
 */
public record AuditEvent(
    String principal,
    String address,
    String call,
    Optional<TableName> table,
    List<Bytes> keys,
    String detail,
    String result) {
  /** The call is permitted, and begins after this event. */
  public static final String STARTED = "started";

  /** The change has taken effect. */
  public static final String DONE = "done";

  public AuditEvent {
    keys = List.copyOf(keys);
  }

  /** The same call with another result. */
  public AuditEvent withResult(String next) {
    return new AuditEvent(principal, address, call, table, keys, detail, next);
  }
}
