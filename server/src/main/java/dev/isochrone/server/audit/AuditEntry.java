package dev.isochrone.server.audit;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * What a record of the audit log says, without its place in the chain of hashes that links the
 * records. Texts are cut to their limits.
 *
 * @param principal the caller; empty if unknown
 * @param address the caller's IP address
 * @param call the gRPC method, or one of the names {@code Log/...} for an event of the log itself
 * @param table empty if the call concerns none
 * @param keys the keyed hashes of row keys
 * @param count the number of events that the record stands for
 */
public record AuditEntry(
    Instant time,
    String principal,
    String address,
    String call,
    String result,
    String table,
    List<String> keys,
    String detail,
    long count) {
  /** A call with more keys gets several records. */
  static final int KEYS_MAX = 256;

  static final String START = "Log/Start";
  static final String STOP = "Log/Stop";
  static final String REPAIR = "Log/Repair";
  static final String FAILURE = "Log/Failure";
  static final String REFUSALS = "Log/Refusals";
  private static final String TRIM = "Log/Trim";
  private static final String TRIM_DETAIL = "removed the records before ";
  private static final int NAME_MAX = 256;
  private static final int DETAIL_MAX = 2048;

  public AuditEntry {
    principal = cut(principal, NAME_MAX);
    address = cut(address, NAME_MAX);
    call = cut(call, NAME_MAX);
    result = cut(result, NAME_MAX);
    keys = List.copyOf(keys);
    detail = cut(detail, DETAIL_MAX);
  }

  /** An entry about the log itself. It has no address, so no caller can imitate it. */
  static AuditEntry ofLog(Instant time, String call, String detail) {
    return new AuditEntry(time, "", "", call, AuditEvent.DONE, "", List.of(), detail, 1);
  }

  /**
   * An entry which says that the log's size limit removes all records before the one with the
   * number {@code firstKept}.
   */
  static AuditEntry trim(Instant time, long firstKept) {
    return ofLog(time, TRIM, TRIM_DETAIL + firstKept);
  }

  /** The first record that was kept, if this entry is a {@link #trim}. */
  OptionalLong firstKept() {
    return call.equals(TRIM) && address.isEmpty() && detail.matches(TRIM_DETAIL + "[0-9]{1,18}")
        ? OptionalLong.of(Long.parseLong(detail.substring(TRIM_DETAIL.length())))
        : OptionalLong.empty();
  }

  /**
   * Cuts a text to this length. Also replaces halves of surrogate pairs, which some JSON parsers
   * reject.
   */
  private static String cut(String text, int max) {
    String part = text.length() <= max ? text : text.substring(0, max - 3) + "...";
    return new String(part.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }
}
