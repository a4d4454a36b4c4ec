package dev.isochrone.zone.store.history;

import com.dynatrace.hash4j.hashing.Hashing;
import com.google.common.primitives.Longs;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Finds the blocks of a segment that may have entries of a row. A <b>segment</b> is a file of a
 * table's history, and consists of blocks. Each <b>entry</b> in a block says what a row was until a
 * greater version replaced it.
 *
 * <p>Readers build the index, so that a write pays nothing for it. Immutable; it takes 8 bytes for
 * each distinct row of each block.
 */
final class SegmentIndex {
  static final SegmentIndex EMPTY = new SegmentIndex(List.of(), new long[0]);

  /**
   * A block of a segment.
   *
   * @param span the period that its entries cover
   * @param byOrigin the spans of each region's changes. They lie far apart while a link catches up
   * @param hasOvertaken whether an entry's old version arrived after the greater one, as it can
   *     when the row's home has moved
   * @param hasErasure whether an entry says that its row was erased
   */
  record Block(
      int offset,
      int bytes,
      Span span,
      Map<Origin, Span> byOrigin,
      boolean hasOvertaken,
      boolean hasErasure) {
    static Block of(int offset, int bytes, List<OldVersion> entries) {
      Map<Origin, Span> byOrigin = new HashMap<>();
      entries.forEach(
          entry -> byOrigin.merge(entry.arrived().stamp().origin(), Span.of(entry), Span::join));
      return new Block(
          offset,
          bytes,
          Span.of(entries),
          Map.copyOf(byOrigin),
          entries.stream().anyMatch(OldVersion::isOvertaken),
          OldVersion.hasErasure(entries));
    }

    Span spanOf(Origin origin) {
      return byOrigin.getOrDefault(origin, Span.EMPTY);
    }
  }

  private final List<Block> blocks;

  /** The hash of a key in the upper half, and the number of a block in the lower; ascending. */
  private final long[] postings;

  private SegmentIndex(List<Block> blocks, long[] postings) {
    this.blocks = blocks;
    this.postings = postings;
  }

  /** The end of the last block that is indexed. */
  int end() {
    Block last = blocks.isEmpty() ? null : blocks.get(blocks.size() - 1);
    return last == null ? 0 : last.offset + last.bytes;
  }

  int memoryBytes() {
    return 200 + 300 * blocks.size() + Long.BYTES * postings.length;
  }

  List<Block> blocks() {
    return blocks;
  }

  /** The blocks with this key or another one of the same hash, in the order of the file. */
  List<Block> blocksOf(StoredKey key) {
    long first = posting(key, 0);
    int found = Arrays.binarySearch(postings, first);
    List<Block> matches = new ArrayList<>();
    for (int i = found < 0 ? ~found : found;
        i < postings.length && postings[i] >> Integer.SIZE == first >> Integer.SIZE;
        i++) {
      matches.add(blocks.get((int) postings[i]));
    }
    return matches;
  }

  /** Returns an index that also has the blocks which follow {@link #end}. */
  SegmentIndex extended(Segment segment, Bytes following, BlockCodec codec)
      throws FormatException, IOException {
    List<Block> all = new ArrayList<>(blocks);
    LongStream.Builder added = LongStream.builder();
    ByteReader in = new ByteReader(following);
    for (int offset = end(); in.remaining() > 0; ) {
      int before = in.remaining();
      List<OldVersion> entries = codec.decode(segment, offset, in, any -> true);
      entries.forEach(entry -> added.add(posting(entry.key(), all.size())));
      all.add(Block.of(offset, before - in.remaining(), entries));
      offset += before - in.remaining();
    }
    long[] merged = Longs.concat(postings, added.build().sorted().distinct().toArray());
    Arrays.sort(merged); // Two ascending runs, which the JDK merges in linear time.
    return new SegmentIndex(all, merged);
  }

  private static long posting(StoredKey key, int block) {
    int hash = Hashing.murmur3_32().hashBytesToInt(key.bytes().shared());
    return (long) hash << Integer.SIZE | block;
  }
}
