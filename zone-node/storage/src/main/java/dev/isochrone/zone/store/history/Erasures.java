package dev.isochrone.zone.store.history;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tells which old versions of rows a reader of history must not see, because a later erasure of
 * their row hides them. Not thread-safe.
 *
 * <p>History is an undo log. Each entry says what a row was until a greater version replaced it,
 * and whether that version is an erasure. Written entries are in the blocks of segment files, and
 * the newest ones are still buffered in memory. This class reads only blocks that have both an
 * erasure and the row, each once.
 */
final class Erasures {
  private final Segments segments;
  private final List<Segment> withErasures;
  private final Set<Map.Entry<Long, Integer>> readBlocks = new HashSet<>();

  /** For each row, its greatest erasure among the entries that were read so far. */
  private final Map<StoredKey, Version> latest = new HashMap<>();

  /** The view must have the buffered entries of all rows that are asked for. */
  Erasures(Segments segments, HistoryLog.View view) {
    this.segments = segments;
    this.withErasures = view.series().segments().stream().filter(Segment::hasErasure).toList();
    view.buffered().forEach(this::note);
  }

  boolean hides(StoredKey key, StoredRow row) {
    return hides(key, row.version());
  }

  /**
   * The old row of a multi-master entry, unless that or a later entry is an erasure. Such an entry
   * is ordered by the time at which this region's copy changed, so the test uses a version just
   * before that time.
   */
  Optional<StoredRow> rowBefore(OldVersion entry) {
    Stamp justBefore =
        new Stamp(new HlcTimestamp(entry.until().packed() - 1), entry.greater().stamp().origin());
    return entry.row().filter(any -> !hides(entry.key(), new Version(0, justBefore)));
  }

  boolean hides(StoredKey key, Version version) {
    for (Segment segment : withErasures) {
      if (!version.stamp().at().isAfter(segment.span().latest())) {
        for (SegmentIndex.Block block : segments.index(segment).blocksOf(key)) {
          if (block.hasErasure() && readBlocks.add(Map.entry(segment.number(), block.offset()))) {
            segments.read(segment, block).forEach(this::note);
          }
        }
      }
    }
    Version erasure = latest.get(key);
    return erasure != null && erasure.compareTo(version) > 0;
  }

  private void note(OldVersion entry) {
    entry.erasure().ifPresent(version -> latest.merge(entry.key(), version, Comparators::max));
  }
}
