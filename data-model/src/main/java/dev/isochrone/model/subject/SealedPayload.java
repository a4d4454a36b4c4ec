package dev.isochrone.model.subject;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.StoredKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A row's document, encrypted (<b>sealed</b>) with its subject's key. Its first byte is not that of
 * a document, so no client can write a sealed payload, and no code can mistake it for a document.
 */
public record SealedPayload(long subject, Bytes ciphertext) {
  /** The bytes that sealing adds: format, subject and the cipher's tag. */
  public static final int OVERHEAD = 1 + 8 + 16;

  private static final int FORMAT = 0x81;

  /** No encoded document has a field without a name. */
  private static final String PLACEHOLDER_FIELD = "";

  /** A sealed payload and the key of its row. */
  public record OfRow(StoredKey key, Bytes payload) {}

  public static boolean isSealed(Bytes payload) {
    return !payload.isEmpty() && isSealed(payload.shared(), 0);
  }

  /** Whether the payload that begins at this offset is sealed. */
  public static boolean isSealed(byte[] array, int from) {
    return array[from] == (byte) FORMAT;
  }

  public static SealedPayload decode(Bytes payload) throws FormatException {
    ByteReader in = new ByteReader(payload);
    if (in.u8() != FORMAT) {
      throw FormatException.malformed("the payload is not sealed");
    }
    return new SealedPayload(in.u64(), in.rest());
  }

  public Bytes encode() {
    return new ByteWriter(ciphertext.length() + OVERHEAD)
        .u8(FORMAT)
        .u64(subject)
        .raw(ciphertext)
        .toBytes();
  }

  /**
   * Wraps a sealed row in a placeholder document. When a condition fails, apply returns the current
   * row, but has no keys to decrypt it. The placeholder carries the row to the gateway. It can't be
   * encoded, so it never reaches a client.
   */
  public static Document toPlaceholder(StoredKey key, Bytes payload) {
    return Document.of(
        Map.of(
            PLACEHOLDER_FIELD,
            new Value.Listing(List.of(new Value.Binary(key.bytes()), new Value.Binary(payload)))));
  }

  /** What {@link #toPlaceholder} put into this document; empty for a real document. */
  public static Optional<OfRow> fromPlaceholder(Document document) {
    return document.fields().get(PLACEHOLDER_FIELD) instanceof Value.Listing parts
            && parts.values().get(0) instanceof Value.Binary key
            && parts.values().get(1) instanceof Value.Binary payload
        ? Optional.of(new OfRow(new StoredKey(key.value()), payload.value()))
        : Optional.empty();
  }
}
