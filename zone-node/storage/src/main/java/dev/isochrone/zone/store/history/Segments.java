package dev.isochrone.zone.store.history;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes and reads the segment files of a replica, and caches their indexes. Thread-safe, but each
 * segment has one writer. Reads throw {@link DamagedException}, or {@link UncheckedIOException} for
 * a failure that may pass.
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
  private final Cache<Long, SegmentIndex> indexes;

  Segments(HistoryConfig config, long lastNumber) {
    this.files = config.files();
    this.codec = new BlockCodec(config.keys());
    this.lastNumber = new AtomicLong(lastNumber);
    this.indexes =
        Caffeine.newBuilder()
            .maximumWeight(config.indexBytesMax())
            .weigher((Long number, SegmentIndex index) -> index.memoryBytes())
            .executor(Runnable::run)
            .build();
  }

  void limitIndexes(long bytes) {
    indexes.policy().eviction().orElseThrow().setMaximum(bytes);
  }

  long indexBytes() {
    return indexes.policy().eviction().orElseThrow().weightedSize().orElseThrow();
  }

  /** A new segment, which has no file yet. */
  Segment create(int tableId) {
    return new Segment(tableId, lastNumber.incrementAndGet(), 0, Span.EMPTY);
  }

  /** Writes a block, and returns the segment with it. */
  Segment append(Segment segment, List<OldVersion> entries) throws IOException {
    Bytes block = codec.encode(segment, entries);
    files.write(segment.fileName(), segment.bytes(), block);
    return new Segment(
        segment.tableId(),
        segment.number(),
        segment.bytes() + block.length(),
        segment.span().join(Span.of(entries)));
  }

  void delete(Segment segment) throws IOException {
    files.delete(segment.fileName());
    indexes.invalidate(segment.number());
  }

  /** The index of a segment. Reads the blocks that the cached index lacks. */
  SegmentIndex index(Segment segment) {
    SegmentIndex cached = indexes.getIfPresent(segment.number());
    if (cached != null && cached.end() >= segment.bytes()) {
      return cached;
    }
    return Objects.requireNonNull(
        indexes
            .asMap()
            .compute(
                segment.number(),
                (number, index) -> extend(index == null ? SegmentIndex.EMPTY : index, segment)));
  }

  private SegmentIndex extend(SegmentIndex index, Segment segment) {
    int missing = segment.bytes() - index.end();
    return missing <= 0
        ? index
        : read(segment, index.end(), missing, bytes -> index.extended(segment, bytes, codec));
  }

  List<OldVersion> read(Segment segment, SegmentIndex.Block block) {
    return read(
        segment,
        block.offset(),
        block.bytes(),
        bytes -> codec.decode(segment, block.offset(), new ByteReader(bytes)));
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
