package dev.isochrone.zone.store.history;

import com.google.common.collect.Maps;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that lists what a replica's history durably has: for each table its floor, before which
 * reads are refused, and its segment files with their lengths. A <b>segment</b> is a file of former
 * versions of one table's rows. Files and bytes that the manifest does not list don't count, so a
 * torn write needs no repair.
 *
 * <p>After a split, parent and child <b>share</b> segment files through hard links. Each then
 * ignores the entries of the other's slots, its <b>hidden</b> slots. A random file id is equal in
 * all replicas that share a file.
 *
 * @param position history has seen all log entries up to here
 * @param tables by id. A table that is missing has never changed
 * @param isInherited the replica is the child of a split, and began with its parent's history
 */
record Manifest(LogPosition position, SortedMap<Integer, Series> tables, boolean isInherited) {
  static final String FILE_NAME = "manifest";

  private static final Logger LOG = LoggerFactory.getLogger(Manifest.class);
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("manifest of history", 1);
  private static final int SEGMENT_BYTES = 28;

  /** A flag in the stored size of a segment: one of its entries says that a row was erased. */
  private static final int HAS_ERASURE = 1 << 31;

  /** Encodes the manifest; with the part about shared files only if {@code canShare}. */
  Bytes encode(boolean canShare) {
    return FORMAT.encode(out -> {
      // The index is stored plus one, so that the position before the first entry is not negative.
      out.u64(position.term()).u64(position.index() + 1).varint(tables.size());
      tables.forEach((id, series) -> {
        out.u32(id).hlc(series.floor()).hlc(series.disorderedUpTo());
        out.varint(series.segments().size());
        for (Segment segment : series.segments()) {
          out.u64(segment.number()).u32(segment.bytes() | (segment.hasErasure() ? HAS_ERASURE : 0));
          out.hlc(segment.span().earliest()).hlc(segment.span().latest());
        }
      });
      if (canShare) {
        encodeSharing(out);
      }
    });
  }

  /**
   * Writes what a split needs to share files: each segment's file id and hidden slots. Most
   * segments hide the same slots, so each set is written once.
   */
  private void encodeSharing(ByteWriter out) {
    List<SlotSet> sets = segments().map(Segment::hidden).distinct().toList();
    out.u8(isInherited ? 1 : 0).varint(sets.size());
    sets.forEach(slots -> slots.write(out));
    segments().forEach(segment -> out.u64(segment.fileId()).u32(sets.indexOf(segment.hidden())));
  }

  /**
   * Decodes a manifest. If it was written without the part about shared files, its segments get new
   * file ids.
   */
  static Manifest decode(Bytes bytes, LongSupplier fileIds) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    LogPosition position =
        new LogPosition(in.nonNegativeLong("term"), in.nonNegativeLong("index") - 1);
    SortedMap<Integer, Series> tables = new TreeMap<>();
    for (int left = in.count(1); left > 0; left--) {
      int id = in.nonNegativeInt("table id");
      HlcTimestamp floor = in.hlc();
      HlcTimestamp disorderedUpTo = in.hlc();
      List<Segment> segments =
          in.list(SEGMENT_BYTES, each -> decodeSegment(id, each, fileIds.getAsLong()));
      tables.put(id, new Series(floor, disorderedUpTo, segments));
    }
    boolean isInherited = false;
    if (in.remaining() > 0) {
      isInherited = in.u8() != 0;
      decodeSharing(in, tables);
    }
    in.checkEnd(FORMAT.name());
    return new Manifest(position, tables, isInherited);
  }

  private static void decodeSharing(ByteReader in, SortedMap<Integer, Series> tables)
      throws FormatException {
    List<SlotSet> sets = in.list(1, SlotSet::read);
    for (Map.Entry<Integer, Series> table : tables.entrySet()) {
      Series series = table.getValue();
      List<Segment> segments = new ArrayList<>();
      for (Segment segment : series.segments()) {
        long fileId = in.u64();
        int set = in.nonNegativeInt("hidden slots");
        if (set >= sets.size()) {
          throw FormatException.malformed("a segment hides unknown slots");
        }
        segments.add(segment.shared(fileId, sets.get(set)));
      }
      table.setValue(new Series(series.floor(), series.disorderedUpTo(), segments));
    }
  }

  private static Segment decodeSegment(int tableId, ByteReader in, long fileId)
      throws FormatException {
    long number = in.nonNegativeLong("number");
    int size = in.u32();
    return new Segment(
        tableId,
        number,
        size & ~HAS_ERASURE,
        new Span(in.hlc(), in.hlc()),
        (size & HAS_ERASURE) != 0,
        fileId,
        SlotSet.EMPTY);
  }

  /**
   * Reads the manifest, and deletes all files that it does not list. Never fails: history that is
   * missing, unreadable or older than the store begins anew.
   *
   * <p>A manifest that is behind the store is useless, because the store will not apply the entries
   * in between again, so history would lack the versions that they have replaced.
   */
  static Manifest recover(HistoryConfig config, PartitionMetadata store) {
    HistoryFiles files = config.files();
    try {
      Map<String, Integer> sizes = files.list();
      Optional<Manifest> found =
          read(config, sizes).filter(manifest -> !store.applied().isAfter(manifest.position));
      Set<String> unlisted = new TreeSet<>(sizes.keySet());
      if (found.isPresent()) {
        unlisted.remove(FILE_NAME);
        found.get().segments().forEach(segment -> unlisted.remove(segment.fileName()));
      }
      for (String name : unlisted) {
        files.delete(name);
      }
      return found.orElseGet(() -> startingAt(store));
    } catch (IOException e) {
      LOG.warn("history begins anew, because its files can't be read", e);
      return startingAt(store);
    }
  }

  private static Optional<Manifest> read(HistoryConfig config, Map<String, Integer> sizes)
      throws IOException {
    Integer size = sizes.get(FILE_NAME);
    try {
      return size == null
          ? Optional.empty()
          : Optional.of(decode(config.files().read(FILE_NAME, 0, size), config.fileIds()));
    } catch (FormatException e) {
      LOG.warn("history begins anew, because its manifest is damaged: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /** An empty history, whose floors refuse all that the store has applied so far. */
  private static Manifest startingAt(PartitionMetadata store) {
    Series missed = Series.EMPTY.withFloor(store.time().last());
    return new Manifest(
        store.applied(),
        new TreeMap<>(Maps.transformValues(store.parts().rules(), any -> missed)),
        /* isInherited= */ false);
  }

  Stream<Segment> segments() {
    return tables.values().stream().flatMap(series -> series.segments().stream());
  }
}
