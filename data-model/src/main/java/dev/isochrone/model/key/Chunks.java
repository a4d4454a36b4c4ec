package dev.isochrone.model.key;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The stored form of values that don't fit their row. The row has a <b>reference</b> in place of
 * such a value. The value's bytes are in <b>chunks</b>: further rows of the same table, whose keys
 * continue the row's key. So chunks share the row's home, slot and subject, and logs, links and
 * backups never meet a row above their limit.
 */
public final class Chunks {
  public static final int BYTES = 256 << 10;

  /** The maximum size of a row with all its large values. It must fit an ordinary commit. */
  public static final int ROW_BYTES_MAX = 30 << 20;

  private static final int CHUNK_TAG = 129;
  private static final int DIGEST_BYTES = 32;
  private static final String FIELD = "\0";

  private Chunks() {}

  /** Stands for the value of a field, by the length and the digest of its encoding. */
  public record Reference(String field, int length, Bytes digest) {
    public static Reference to(String field, Bytes value) {
      return new Reference(
          field, value.length(), Bytes.wrap(Sha256.of(new ByteWriter().raw(value))));
    }

    private static Optional<Reference> parse(String field, Value value) {
      if (!(value instanceof Value.Unknown stored)
          || stored.tag() != DocumentCodec.REFERENCE_TAG
          || stored.content().length() != Integer.BYTES + DIGEST_BYTES) {
        return Optional.empty();
      }
      Bytes content = stored.content();
      int length = ByteBuffer.wrap(content.shared()).getInt();
      return Optional.of(
              new Reference(field, length, content.slice(Integer.BYTES, content.length())))
          .filter(any -> length > 0 && length <= ROW_BYTES_MAX);
    }

    public Value toValue() {
      return new Value.Unknown(
          DocumentCodec.REFERENCE_TAG, new ByteWriter().u32(length).raw(digest).toBytes());
    }

    /** The keys of its chunks, in the order of their bytes. */
    public List<Key> keys(Key row) {
      List<Key> keys = new ArrayList<>();
      while (keys.size() * BYTES < length) {
        List<KeyPart> parts = new ArrayList<>(row.parts());
        parts.add(new KeyPart.Text(field + "." + keys.size() + KeyTuple.CHUNK_SUFFIX));
        keys.add(new Key(parts));
      }
      return keys;
    }

    /** The document of one chunk of the encoded value. */
    public Document chunk(Bytes value, int number) {
      Bytes part = value.slice(number * BYTES, Math.min(length, (number + 1) * BYTES));
      return Document.of(
          Map.of(
              FIELD,
              new Value.Unknown(CHUNK_TAG, new ByteWriter().raw(digest).raw(part).toBytes())));
    }

    /** The bytes in a chunk; empty if it belongs to another version of the value. */
    public Optional<Bytes> bytesIn(Document chunk) {
      return (chunk.fields().get(FIELD) instanceof Value.Unknown stored
              && stored.content().startsWith(digest))
          ? Optional.of(stored.content().slice(DIGEST_BYTES, stored.content().length()))
          : Optional.empty();
    }
  }

  public static boolean isReference(Value value) {
    return Reference.parse("", value).isPresent();
  }

  /** The references in a row. The document is decoded only if it has any. */
  public static List<Reference> references(Document row) {
    return DocumentCodec.hasTag(row, DocumentCodec.REFERENCE_TAG)
        ? row.fields().entrySet().stream()
            .flatMap(field -> Reference.parse(field.getKey(), field.getValue()).stream())
            .toList()
        : List.of();
  }

  /** The keys of all chunks of a row. */
  public static List<Key> keys(Key key, Document row) {
    return references(row).stream().flatMap(each -> each.keys(key).stream()).toList();
  }

  /** The row with nulls in place of its references. No key or index can have such long values. */
  public static Document withNulls(Document row) {
    Document result = row;
    for (Reference reference : references(row)) {
      result = result.with(Document.of(Map.of(reference.field(), Value.Null.NULL)));
    }
    return result;
  }

  public static boolean isChunk(TableSpec table, Key key) {
    int columns = table.key().size();
    return key.parts().size() == columns + 1
        && table.placement().locality().isHomed()
        && key.parts().get(columns) instanceof KeyPart.Text last
        && last.value().endsWith(KeyTuple.CHUNK_SUFFIX);
  }

  /** Refuses a caller that names a chunk. */
  public static void requireRow(TableSpec table, Key key) throws RefusedException {
    if (isChunk(table, key)) {
      throw Refusal.of(RefusalCode.INVALID_KEY, KeyText.miscount(table, key.parts().size()))
          .asException();
    }
  }

  /** The tuple in the stored key of a row or a chunk. */
  public static Bytes tupleOf(TableSpec table, Key key) {
    return isChunk(table, key) ? KeyTuple.encodeMarked(key) : KeyTuple.encode(key);
  }

  /** The key of a chunk's row. Any other key stays as it is. */
  public static Key rowOf(TableSpec table, Key key) {
    return isChunk(table, key) ? key.prefix(table.key().size()) : key;
  }

  public static StoredKey rowOf(TableSpec table, StoredKey key) throws FormatException {
    return StoredKey.row(
        key.tableId(),
        key.slot().orElseThrow(),
        KeyTuple.encode(rowOf(table, KeyTuple.decode(key.tuple()))));
  }
}
