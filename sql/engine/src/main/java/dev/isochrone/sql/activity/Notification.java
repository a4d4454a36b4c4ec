package dev.isochrone.sql.activity;

import com.google.common.base.Utf8;

/**
 * What one {@code NOTIFY} sends.
 *
 * @param database its OID
 * @param pid that of the sender; 0 for a write through gRPC
 */
public record Notification(int database, int pid, String channel, String payload) {
  private static final int OVERHEAD_BYTES = 128;

  /** About its size in memory. */
  public int bytes() {
    return OVERHEAD_BYTES + channel.length() + Utf8.encodedLength(payload);
  }
}
