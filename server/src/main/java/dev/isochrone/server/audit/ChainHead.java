package dev.isochrone.server.audit;

import java.util.HexFormat;

/**
 * The last record of a chain of audit records, as far as a node, an export or a reader knows. Each
 * node appends numbered records to its own audit log, and links them by SHA-256 into a
 * <b>chain</b>. So the hash of the last record vouches for all earlier ones.
 *
 * @param chain the random id of the chain: 16 hexadecimal digits
 * @param sequence the number of the last record; 0 before the first record
 * @param hash 64 hexadecimal digits; zeros before the first record
 */
public record ChainHead(String chain, long sequence, String hash) {
  static final String NO_HASH = "0".repeat(64);

  /** The head of a chain without records. */
  static ChainHead start(long id) {
    return new ChainHead(HexFormat.of().toHexDigits(id), 0, NO_HASH);
  }
}
