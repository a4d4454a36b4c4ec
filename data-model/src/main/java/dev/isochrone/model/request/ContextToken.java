package dev.isochrone.model.request;

import dev.isochrone.model.bytes.Bytes;

/**
 * An opaque token from a read of a multi-master row. It holds the read's <b>causal context</b>:
 * which versions of the row the reader has seen. Callers pass it back when they write the same row,
 * so that the write replaces those versions and counts as concurrent with any others. The node that
 * proposes the write decodes it.
 */
public record ContextToken(Bytes bytes) {
  /** Maximum size of a token. It has room for far more origins than can exist. */
  public static final int BYTES_MAX = 1 << 14;

  public ContextToken {
    if (bytes.isEmpty() || bytes.length() > BYTES_MAX) {
      throw new IllegalArgumentException(
          "the causal context has " + bytes.length() + " bytes, not 1 to " + BYTES_MAX);
    }
  }
}
