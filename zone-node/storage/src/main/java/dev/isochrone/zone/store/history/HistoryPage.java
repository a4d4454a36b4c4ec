package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A part of a replica's history, for a {@link HistoryCopy}. A replica that has got rows without
 * their old versions, by an installed state, a split or a merge, fetches those versions page by
 * page from another replica. History is a sequence of numbered segment files, which consist of
 * blocks.
 *
 * @param floors by table id, the earliest moment from which the sender's history is complete. They
 *     are taken after the blocks were read, so they account for damage that this read has found
 * @param blocks each has entries of one table
 * @param next where the next page begins; empty after the last one
 */
public record HistoryPage(
    SortedMap<Integer, HlcTimestamp> floors, List<List<OldVersion>> blocks, Optional<Start> next) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("page of history", 1);

  /** A page ends with the block that reaches this size, so it fits into a message. */
  private static final int BYTES = 1 << 20;

  /** A place in history, whose segments are ordered by number. */
  public record Start(long segment, int offset) {
    public static final Start FIRST = new Start(0, 0);
  }

  /**
   * Reads a page. Together, the pages have all entries that the replica had before the first one.
   * Blocks on the disk.
   */
  public static HistoryPage read(HistoryLog log, Start start) throws IOException {
    return read(log, start, HlcTimestamp.MAX);
  }

  /**
   * Like {@code read(HistoryLog, Start)}, but the floors hold only for the rows that the replica
   * had at the time {@code heldAt} of its log. A later merge of partitions may have brought rows
   * whose history the replica still lacks, and the floors ignore that.
   */
  public static HistoryPage read(HistoryLog log, Start start, HlcTimestamp heldAt)
      throws IOException {
    if (start.equals(Start.FIRST)) {
      log.sync(); // From now on these entries keep their places, also through a restart.
    }
    if (log.isClosed()) {
      throw new IOException("the replica is closed");
    }
    Optional<Segment> found =
        log.allSegments().stream()
            .filter(segment -> segment.number() >= start.segment)
            .min(Comparator.comparingLong(Segment::number));
    if (found.isEmpty()) {
      return new HistoryPage(log.floors(heldAt), List.of(), Optional.empty());
    }
    Segment segment = found.get();
    int from = segment.number() == start.segment ? start.offset : 0;
    Start next = new Start(segment.number() + 1, 0);
    List<List<OldVersion>> blocks = new ArrayList<>();
    try {
      for (SegmentIndex.Block block : log.segments().index(segment).blocks()) {
        if (block.offset() - from >= BYTES) {
          next = new Start(segment.number(), block.offset());
          break;
        } else if (block.offset() >= from) {
          blocks.add(log.segments().read(segment, block));
        }
      }
    } catch (Segments.DamagedException e) {
      log.onDamaged(e); // The floors tell the receiver.
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new HistoryPage(log.floors(heldAt), blocks, Optional.of(next));
  }

  public Bytes encode() {
    return FORMAT.encode(out -> {
      out.varint(floors.size());
      floors.forEach((table, floor) -> out.u32(table).hlc(floor));
      out.varint(blocks.size());
      blocks.forEach(block -> out.bytes(BlockCodec.encodeEntries(block)));
      out.u8(next.isPresent() ? 1 : 0);
      next.ifPresent(start -> out.u64(start.segment).u32(start.offset));
    });
  }

  public static HistoryPage decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    SortedMap<Integer, HlcTimestamp> floors = new TreeMap<>();
    for (int left = in.count(1); left > 0; left--) {
      floors.put(in.nonNegativeInt("table id"), in.hlc());
    }
    List<List<OldVersion>> blocks =
        in.list(1, each -> BlockCodec.decodeEntries(each.slice(each.count(1)), any -> true));
    Optional<Start> next =
        in.u8() == 0
            ? Optional.empty()
            : Optional.of(new Start(in.nonNegativeLong("segment"), in.nonNegativeInt("offset")));
    in.checkEnd(FORMAT.name());
    return new HistoryPage(floors, blocks, next);
  }
}
