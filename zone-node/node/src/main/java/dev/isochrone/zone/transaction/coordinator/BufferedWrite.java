package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Home;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One write in a {@link WriteBuffer}, which keeps a transaction's writes until its commit. A row's
 * writes form a chain from new to old, so that a rollback to a savepoint or an earlier statement
 * finds the former value. The <b>payload</b> is the encoded document. It can <b>spill</b> from the
 * heap into the buffer's file.
 *
 * <p>The fields are primitive or nullable instead of wrapped, to save memory, because a buffer has
 * very many writes.
 */
final class BufferedWrite {
  private static final int DELETION = -1;

  /** What many writes have in common. */
  record Target(Home home, RowVersion.WrittenBy writtenBy) {}

  final StoredKey key;
  final Target target;

  /** Rises with each write of the transaction. */
  final long number;

  /** The size of the payload, also after it has spilled; {@code DELETION} for a deletion. */
  private final int length;

  /** The row's write before this one. */
  @Nullable BufferedWrite replaced;

  /** Null for a deletion, and once the payload is at {@link #position} in the file. */
  @Nullable Bytes payload;

  long position;

  BufferedWrite(StoredKey key, Target target, long number, Optional<Bytes> payload) {
    this.key = key;
    this.target = target;
    this.number = number;
    this.length = payload.map(Bytes::length).orElse(DELETION);
    this.payload = payload.orElse(null);
  }

  boolean isDeletion() {
    return length == DELETION;
  }

  boolean isSpilled() {
    return payload == null && !isDeletion();
  }

  int payloadBytes() {
    return Math.max(0, length);
  }

  /** The size of key and payload. */
  long bytes() {
    return (long) key.bytes().length() + payloadBytes();
  }
}
