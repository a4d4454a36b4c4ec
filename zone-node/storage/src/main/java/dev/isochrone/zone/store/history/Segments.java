package dev.isochrone.zone.store.history;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.SlotSet;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Writes and reads the <b>segments</b> of a replica, the files of its history. A segment consists
 * of blocks, whose entries are old versions of one table's rows. After a split, two partitions
 * share a segment's file, and each <b>hides</b> the other's rows.
 *
 * <p>Thread-safe, but each segment has one writer. Reads throw {@link DamagedException}, or {@link
 * UncheckedIOException} for a failure that may pass.
 */
final class Segments {
  /** A segment has lost entries, or was deleted after the reader had chosen it. */
  static final class DamagedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    final transient Segment segment;

    DamagedException(Segment segment, Exception cause) {
      super("segment " + segment.number() + ": " + cause, cause);
      this.segment = segment;
    }
  }

  private final HistoryFiles files;
  private final BlockCodec codec;
  private final AtomicLong lastNumber;
  private final IndexCache indexes;
  private final LongSupplier fileIds;

  Segments(HistoryConfig config, List<Segment> existing) {
    this.files = config.files();
    this.codec = new BlockCodec(config.keys());
    this.lastNumber = new AtomicLong(existing.stream().mapToLong(Segment::number).max().orElse(0));
    this.indexes = config.indexes();
    this.fileIds = config.fileIds();
    existing.forEach(indexes::remove); // An earlier opening may have indexed unsynced blocks.
  }

  /** A new segment, which has no file yet. */
  Segment create(int tableId) {
    return new Segment(
        tableId,
        lastNumber.incrementAndGet(),
        0,
        Span.EMPTY,
        /* hasErasure= */ false,
        fileIds.getAsLong(),
        SlotSet.EMPTY);
  }

  /** Encodes the next block of a segment. */
  Bytes encode(Segment segment, List<OldVersion> entries) {
    return codec.encode(segment, entries);
  }

  /** Writes the block of entries that have this span, and returns the segment with it. */
  Segment append(Segment segment, Bytes block, List<OldVersion> entries, Span span)
      throws IOException {
    files.write(segment.fileName(), segment.bytes(), block);
    return segment.withBlock(block.length(), span, OldVersion.hasErasure(entries));
  }

  /**
   * Gives this replica a hard link to another one's file. The segment keeps its number, because the
   * encryption of its blocks depends on that.
   */
  void link(Segments owner, Segment segment) throws IOException {
    lastNumber.accumulateAndGet(segment.number(), Math::max);
    files.link(owner.files, segment.fileName());
  }

  void delete(Segment segment) throws IOException {
    files.delete(segment.fileName());
    indexes.remove(segment);
  }

  /** Fails if the directory has other segments than these. */
  void requireOnly(List<Segment> expected) throws IOException {
    Set<String> others = new TreeSet<>(files.list().keySet());
    others.remove(Manifest.FILE_NAME);
    expected.forEach(segment -> others.remove(segment.fileName()));
    if (!others.isEmpty()) {
      throw new IOException("could not delete the files " + others + " of history");
    }
  }

  /**
   * The index of a segment. It also covers the rows that the segment hides from this replica. Reads
   * the blocks that the cached index lacks.
   */
  SegmentIndex index(Segment segment) {
    return indexes.get(segment, index -> extend(index, segment));
  }

  private SegmentIndex extend(SegmentIndex index, Segment segment) {
    int missing = segment.bytes() - index.end();
    return missing <= 0
        ? index
        : read(segment, index.end(), missing, bytes -> index.extended(segment, bytes, codec));
  }

  List<OldVersion> read(Segment segment, SegmentIndex.Block block) {
    return read(segment, block, any -> true);
  }

  /** The entries of some rows. This is several times faster than reading all. */
  List<OldVersion> read(Segment segment, SegmentIndex.Block block, Predicate<StoredKey> isWanted) {
    return read(
        segment,
        block.offset(),
        block.bytes(),
        bytes ->
            codec.decode(
                segment,
                block.offset(),
                new ByteReader(bytes),
                key -> !segment.hides(key) && isWanted.test(key)));
  }

  private interface Decoder<T> {
    T decode(Bytes bytes) throws FormatException, IOException;
  }

  private <T> T read(Segment segment, int offset, int length, Decoder<T> decoder) {
    try {
      return decoder.decode(files.read(segment.fileName(), offset, length));
    } catch (FormatException | NoSuchFileException | EOFException e) {
      throw new DamagedException(segment, e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
