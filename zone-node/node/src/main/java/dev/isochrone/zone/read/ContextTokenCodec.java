package dev.isochrone.zone.read;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;

/**
 * Encodes causal contexts as tokens for clients. A <b>causal context</b> says which versions of a
 * multi-master row a reader has seen. The client passes the token with its next write, which then
 * replaces these versions. A causal context is valid for one row only, so the token contains a hash
 * of the row's key.
 */
public final class ContextTokenCodec {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("causal context", 1);

  private ContextTokenCodec() {}

  /** The token for a client that has read all siblings of the row. */
  public static ContextToken encode(StoredKey key, CausalContext causalContext) {
    return new ContextToken(
        FORMAT.encode(out ->
            RecordCodec.context(out.u32(key.tableId()).u64(fingerprint(key)), causalContext)));
  }

  /** Decodes a token; fails if it belongs to another row. */
  public static CausalContext decode(StoredKey key, ContextToken token) throws FormatException {
    // Before the checksum, so that a client learns that a newer release made the token.
    new ByteReader(token.bytes()).checkFormat(FORMAT.number(), FORMAT.name());
    ByteReader in = FORMAT.decode(token.bytes());
    boolean isSameRow =
        in.nonNegativeInt("table id") == key.tableId() && in.u64() == fingerprint(key);
    if (!isSameRow) {
      throw FormatException.malformed("causal context of another row");
    }
    CausalContext causalContext = RecordCodec.context(in);
    in.checkEnd(FORMAT.name());
    return causalContext;
  }

  private static long fingerprint(StoredKey key) {
    return Murmur3.of(key.bytes()).high();
  }
}
