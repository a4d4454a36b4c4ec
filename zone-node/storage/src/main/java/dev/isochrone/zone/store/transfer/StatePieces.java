package dev.isochrone.zone.store.transfer;

import com.google.common.hash.Hashing;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.Queue;
import java.util.zip.CRC32C;

/**
 * Encodes a snapshot of a store as the <b>state stream</b> that another replica installs, and cuts
 * that stream into pieces. The keys decide where a piece ends, not its offset, so two states have
 * the same pieces wherever they have the same entries (content-defined chunking). A fetch that
 * starts again with a newer state therefore needs only the pieces that have changed. Not
 * thread-safe.
 *
 * <p>The stream ascends by store, which here means column family, and key. Its first byte and its
 * end are pieces of their own.
 *
 * <pre>
 * u8 format | n times (u8 store, bytes key, bytes value) | u8 0 | u64 n | crc
 * </pre>
 */
final class StatePieces {
  private static final int PIECE_BYTES_MEAN = 512 << 10;

  /** A piece ends with the entry that reaches this size, and still fits into a message. */
  private static final int PIECE_BYTES_MAX = 2 << 20;

  private static final int ID_BYTES = 16;

  private final KvSnapshot snapshot;

  /**
   * The column families that are not finished yet. The digests of other families are left out,
   * because the first release ignores that family, so it must not be part of an export.
   */
  private final Queue<ColumnFamily> families =
      new ArrayDeque<>(EnumSet.complementOf(EnumSet.of(ColumnFamily.DIGESTS)));

  private final CRC32C crc = new CRC32C();

  /** Where the next piece begins in the first of the families. */
  private Bytes nextKey = Bytes.EMPTY;

  private long count;
  private boolean hasBegun;
  private boolean hasEnded;

  /**
   * A part of the stream.
   *
   * @param again reads the same content once more, and holds no reference to it
   */
  record Piece(Bytes content, Reader again) {}

  @FunctionalInterface
  interface Reader {
    Bytes read() throws IOException;
  }

  /**
   * Consecutive entries of a family, and the key after them, if there is one. It is unrelated to
   * the runs of a store.
   */
  private record Run(Bytes content, int entries, Optional<Bytes> nextKey) {}

  StatePieces(KvSnapshot snapshot) {
    this.snapshot = snapshot;
  }

  /** Names a piece by its content. */
  static Bytes idOf(Bytes content) {
    return Bytes.wrap(Hashing.sha256().hashBytes(content.shared()).asBytes()).slice(0, ID_BYTES);
  }

  /**
   * The next piece; empty after the last one.
   *
   * @throws IOException if an entry is damaged
   */
  Optional<Piece> next() throws IOException {
    if (!hasBegun) {
      hasBegun = true;
      return fixed(sum(new ByteWriter().u8(StateStreamFormat.FORMAT)));
    }
    while (!families.isEmpty()) {
      ColumnFamily family = families.element();
      Bytes from = nextKey;
      Run run = read(family, from);
      nextKey = run.nextKey().orElse(Bytes.EMPTY);
      if (run.nextKey().isEmpty()) {
        families.remove();
      }
      if (run.entries() > 0) {
        count += run.entries();
        crc.update(run.content().shared());
        return Optional.of(new Piece(run.content(), () -> read(family, from).content()));
      }
    }
    if (hasEnded) {
      return Optional.empty();
    }
    hasEnded = true;
    ByteWriter end = sum(new ByteWriter().u8(StateStreamFormat.END).u64(count));
    return fixed(end.u32((int) crc.getValue()));
  }

  private Run read(ColumnFamily family, Bytes from) throws IOException {
    ByteWriter out = new ByteWriter();
    Iterator<KvEntry> entries = snapshot.from(family, from);
    int written = 0;
    boolean isComplete = false;
    while (!isComplete && entries.hasNext()) {
      KvEntry entry = entries.next();
      try {
        StateStreamFormat.verify(family, entry);
      } catch (FormatException e) {
        throw new IOException(StoreException.damaged(family, e));
      }
      out.u8(family.number()).bytes(entry.key()).bytes(entry.value());
      written++;
      isComplete = endsPiece(entry) || out.size() >= PIECE_BYTES_MAX;
    }
    return new Run(
        out.toBytes(),
        written,
        entries.hasNext() ? Optional.of(entries.next().key()) : Optional.empty());
  }

  /**
   * Whether a piece ends after this entry. The hash of the key decides, with a probability in
   * proportion to the entry's size, so pieces have about the mean size.
   */
  private static boolean endsPiece(KvEntry entry) {
    int hash = Hashing.murmur3_32_fixed().hashBytes(entry.key().shared()).asInt();
    return Math.floorMod(hash, PIECE_BYTES_MEAN) < entry.key().length() + entry.value().length();
  }

  private static Optional<Piece> fixed(ByteWriter out) {
    Bytes content = out.toBytes();
    return Optional.of(new Piece(content, () -> content));
  }

  private ByteWriter sum(ByteWriter out) {
    return out.updateChecksum(crc, 0, out.size());
  }
}
