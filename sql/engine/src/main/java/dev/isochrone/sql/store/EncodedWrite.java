package dev.isochrone.sql.store;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.Optional;

/**
 * A put or deletion whose key and document are already bytes, as in a transaction's temporary
 * files, in the blocks that it uploads, and in the store. A large commit encodes each row once, and
 * passes it on like this.
 *
 * @param tuple the key as a {@link KeyTuple}
 * @param document empty for a deletion
 */
public record EncodedWrite(Bytes tuple, Bytes document) {
  /** Refuses what the store would refuse at the commit. */
  public static EncodedWrite of(Write write) {
    try {
      Bytes document =
          write.document().isEmpty() ? Bytes.EMPTY : DocumentCodec.encode(write.document().get());
      Bytes tuple = KeyTuple.encode(write.key());
      checkSize("key", tuple, KeyTuple.BYTES_MAX);
      checkSize("document", document, DocumentCodec.BYTES_MAX);
      return new EncodedWrite(tuple, document);
    } catch (FormatException e) {
      throw SqlState.DATA_EXCEPTION.error("%s", e.getMessage());
    }
  }

  private static void checkSize(String what, Bytes bytes, int bytesMax) {
    if (bytes.length() > bytesMax) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "the %s has %s bytes; the maximum is %s", what, bytes.length(), bytesMax);
    }
  }

  public boolean isPut() {
    return !document.isEmpty();
  }

  public int bytes() {
    return tuple.length() + document.length();
  }

  public Key decodeKey() {
    try {
      return KeyTuple.decode(tuple);
    } catch (FormatException e) {
      throw damaged(e);
    }
  }

  public Write decode() {
    try {
      return new Write(
          decodeKey(),
          isPut() ? Optional.of(DocumentCodec.fromVerifiedRecord(document)) : Optional.empty());
    } catch (FormatException e) {
      throw damaged(e);
    }
  }

  private static IllegalStateException damaged(FormatException cause) {
    return new IllegalStateException("a row that this node has encoded is damaged", cause);
  }
}
