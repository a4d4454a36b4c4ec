package dev.isochrone.zone.store.history;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.placement.Departure;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the old versions that apply produces, and keeps track of which times history can answer.
 *
 * <p>Entries wait in a buffer per table, and the apply thread writes a full buffer as one block,
 * without a sync. The flusher calls {@link #sync} before it writes to the store. So history is
 * never behind the store, and a replay adds what a crash took.
 *
 * <p>A failure never reaches apply or the flusher. Whatever history drops, misses or loses, it
 * raises the table's <b>floor</b> past it, and reads before the floor are refused.
 *
 * <p>Thread-safe. This object's lock guards the state, and is never held during a sync.
 */
public final class HistoryLog {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryLog.class);

  /** A segment spans this part of its table's window, and so outlives the window by no more. */
  private static final int SEGMENTS_PER_WINDOW = 8;

  /** What a reader searches: a table's segments, and those buffered entries that concern it. */
  record View(Series series, List<OldVersion> buffered) {}

  private static final class Table {
    Series series = Series.EMPTY;
    final List<OldVersion> buffer = new ArrayList<>();
    int bufferBytes;

    /** Takes the next block. Null after a start, whose last segment may have a torn end. */
    @Nullable Segment active;
  }

  private final HistoryConfig config;
  private final Segments segments;

  /** Orders syncs, deletions and the close. Taken before this object's lock. */
  private final Object diskLock = new Object();

  @GuardedBy("diskLock") private boolean isClosed;

  @GuardedBy("this") private final Map<Integer, Table> tables = new HashMap<>();

  @GuardedBy("this") private final Map<Long, Segment> unsynced = new LinkedHashMap<>();

  /** Segments whose files are yet to be deleted. */
  @GuardedBy("this") private final List<Segment> dropped = new ArrayList<>();

  @GuardedBy("this") private int bufferedBytes;

  @GuardedBy("this") private PartitionMetadata applied;

  /** The last log entry that history has seen. It is ahead of {@link #applied} during a replay. */
  @GuardedBy("this") private LogPosition seen;

  @GuardedBy("this") private long failures;

  /** Continues from the files, for a store that was opened with this metadata. */
  public HistoryLog(HistoryConfig config, PartitionMetadata stored) {
    Manifest manifest = Manifest.recover(config.files(), stored);
    this.config = config;
    this.segments =
        new Segments(config, manifest.segments().mapToLong(Segment::number).max().orElse(0));
    this.applied = stored;
    this.seen = manifest.position();
    manifest.tables().forEach((id, series) -> table(id).series = series);
  }

  // Apply

  /** Apply thread: adds an entry, before the row changes. Readers look at the row first. */
  public synchronized void append(OldVersion entry) {
    int tableId = entry.key().tableId();
    if (!keepsHistory(tableId)) {
      raiseFloor(tableId, entry.changedAt());
      return;
    }
    Table table = table(tableId);
    if (!entry.changedAt().isAfter(table.series.floor())) {
      return;
    }
    if (entry.isOutOfOrder()) {
      table.series = table.series.withDisorder(entry.changedAt());
    }
    table.buffer.add(entry);
    table.bufferBytes += entry.bytes();
    bufferedBytes += entry.bytes();
    if (table.bufferBytes >= config.blockBytes()) {
      writeBuffer(tableId, table);
    } else if (bufferedBytes >= config.bufferedBytesMax()) {
      writeBuffers();
    }
  }

  /** Refuses reads of the table before this time from now on, and drops what only they need. */
  public synchronized void raiseFloor(int tableId, HlcTimestamp to) {
    Table table = table(tableId);
    if (to.isAfter(table.series.floor())) {
      for (Segment segment : table.series.segments()) {
        if (!segment.span().endsAfter(to)) {
          dropped.add(segment);
        }
      }
      table.series = table.series.withFloor(to);
    }
  }

  /** Apply thread: ends a log entry, after which the partition has this metadata. */
  public synchronized void endEntry(PartitionMetadata next) {
    PartitionMetadata before = applied;
    applied = next;
    if (seen.isAfter(next.applied()) || seen.equals(next.applied())) {
      return; // A replay.
    }
    boolean hasDiverged = seen.isAfter(before.applied());
    seen = next.applied();
    if (hasDiverged) {
      LOG.warn("history begins anew, because the log has lost entries that history has");
      tableIds().forEach(id -> raiseFloor(id, latest(id).max(next.time().last())));
    } else if (hasTakenSlots(before.parts().split(), next.parts().split())) {
      openGaps();
    } else if (lostRegions(next) > lostRegions(before)) {
      // Some of a lost region's versions have reached only other regions.
      tableIds().forEach(id -> raiseFloor(id, next.time().last()));
    }
  }

  private static boolean hasTakenSlots(SplitProgress before, SplitProgress after) {
    return after.transfer().isEmpty() && !after.since().equals(before.since());
  }

  private static int lostRegions(PartitionMetadata metadata) {
    int lost = 0;
    for (Departure departure : metadata.parts().departures().byOrigin().values()) {
      lost += departure.wasLost() && !departure.isPending() ? 1 : 0;
    }
    return lost;
  }

  /** Apply thread: the store has another replica's content now, with this metadata. */
  public synchronized void onInstalled(PartitionMetadata installed) {
    applied = installed;
    seen = installed.applied();
    for (Table table : tables.values()) {
      dropped.addAll(table.series.segments());
      clearBuffer(table);
      table.series = Series.EMPTY;
      table.active = null;
    }
    openGaps();
  }

  @GuardedBy("this") private void openGaps() {
    for (int id : tableIds()) {
      table(id).series = table(id).series.withGap(applied.time().last());
    }
  }

  @GuardedBy("this") private void writeBuffers() {
    tables.forEach(this::writeBuffer);
  }

  private synchronized void writeBuffer(int tableId, Table table) {
    table.buffer.removeIf(entry -> !entry.changedAt().isAfter(table.series.floor()));
    if (!table.buffer.isEmpty()) {
      Span span = Span.of(table.buffer);
      Segment active = table.active;
      Segment segment =
          active != null && hasRoom(active, table.series, span) ? active : segments.create(tableId);
      try {
        Segment longer = segments.append(segment, table.buffer);
        table.active = longer;
        table.series = table.series.with(longer);
        unsynced.put(longer.number(), longer);
      } catch (IOException | UncheckedIOException e) {
        table.active = null;
        dropped.add(segment);
        onLost(tableId, segment.span().join(span), e);
      }
    }
    clearBuffer(table);
  }

  private boolean hasRoom(Segment active, Series series, Span block) {
    Duration spanMax = config.windows().apply(active.tableId()).dividedBy(SEGMENTS_PER_WINDOW);
    return active.span().endsAfter(series.floor())
        && active.bytes() < config.segmentBytesMax()
        && active.span().join(block).duration().compareTo(spanMax) <= 0;
  }

  @GuardedBy("this") private void clearBuffer(Table table) {
    bufferedBytes -= table.bufferBytes;
    table.bufferBytes = 0;
    table.buffer.clear();
  }

  /** Raises the floor past a segment that a reader could not read, unless it was dropped anyway. */
  synchronized void onDamaged(Segments.DamagedException damage) {
    int tableId = damage.segment.tableId();
    series(tableId).segments().stream()
        .filter(segment -> segment.number() == damage.segment.number())
        .findAny()
        .ifPresent(segment -> onLost(tableId, segment.span(), damage));
  }

  private synchronized void onLost(int tableId, Span lost, Exception cause) {
    raiseFloor(tableId, lost.latest());
    onFailure("has lost entries of table " + tableId + " up to " + lost.latest(), cause);
  }

  /** A disk that stays broken fails for every block, so ever fewer failures are logged. */
  private synchronized void onFailure(String what, Exception cause) {
    if (Long.bitCount(++failures) == 1) {
      LOG.warn("history {} (failure {}): {}", what, failures, cause.toString());
    }
  }

  // Durability and expiry

  /** Makes all entries and floors durable. Blocks on the disk. */
  public void sync() {
    synchronized (diskLock) {
      if (isClosed) {
        return;
      }
      List<Segment> written;
      Manifest manifest;
      synchronized (this) {
        writeBuffers();
        written = List.copyOf(unsynced.values());
        unsynced.clear();
        manifest = manifest();
      }
      written.forEach(this::sync);
      try {
        if (manifest.tables().keySet().stream().anyMatch(this::keepsHistory)) {
          config.files().replace(Manifest.FILE_NAME, manifest.encode());
        }
      } catch (IOException e) { // A start finds an older manifest than the store.
        onFailure("could not write its manifest", e);
      }
      deleteDropped();
    }
  }

  /** If this fails the manifest may still list the segment, whose checksums show what it lacks. */
  private void sync(Segment segment) {
    try {
      config.files().sync(segment.fileName());
    } catch (IOException e) {
      onDamaged(new Segments.DamagedException(segment, e));
    }
  }

  @GuardedBy("this") private Manifest manifest() {
    SortedMap<Integer, Series> all = new TreeMap<>();
    tableIds().forEach(id -> all.put(id, table(id).series));
    return new Manifest(seen, all);
  }

  /** Deletes the segments that have left their tables' windows. Blocks on the disk. */
  public void expire(HlcTimestamp now) {
    synchronized (this) {
      for (int id : tableIds()) {
        long windowMillis = config.windows().apply(id).toMillis();
        if (windowMillis == 0) {
          raiseFloor(id, latest(id));
        }
        for (Segment segment : table(id).series.segments()) {
          if (segment.span().latest().millis() < now.millis() - windowMillis) {
            raiseFloor(id, segment.span().latest());
          }
        }
      }
    }
    deleteDropped();
  }

  /** Deletes all history of a table, durably. Blocks on the disk. */
  void purge(int tableId) {
    synchronized (this) {
      raiseFloor(tableId, latest(tableId));
    }
    sync();
  }

  /** The bytes that {@link #evict} can free, by table. */
  public synchronized Map<Integer, Long> evictableBytes() {
    Map<Integer, Long> sizes = new TreeMap<>();
    tables.forEach(
        (id, table) -> {
          List<Segment> all = table.series.segments();
          if (all.size() > 1) {
            sizes.put(id, table.series.bytes() - Iterables.getLast(all).bytes());
          }
        });
    return sizes;
  }

  /**
   * Deletes a table's oldest segment before its time. The newest one stays, because running
   * transactions need it. Blocks on the disk.
   */
  public void evict(int tableId) {
    synchronized (this) {
      List<Segment> all = table(tableId).series.segments();
      if (all.size() > 1) {
        raiseFloor(tableId, all.get(0).span().latest());
      }
    }
    deleteDropped();
  }

  private void deleteDropped() {
    synchronized (diskLock) {
      List<Segment> due;
      synchronized (this) {
        due = isClosed ? List.of() : List.copyOf(dropped);
        due.forEach(segment -> unsynced.remove(segment.number()));
        dropped.clear();
      }
      for (Segment segment : due) {
        try {
          segments.delete(segment);
        } catch (IOException e) {
          onFailure("could not delete a segment; the next start tries again", e);
        }
      }
    }
  }

  /** Waits for a running sync. Afterwards only readers use the files. */
  public void close() {
    synchronized (diskLock) {
      isClosed = true;
    }
  }

  // Reading

  synchronized View view(int tableId, Predicate<OldVersion> isWanted) {
    Table table = table(tableId);
    return new View(table.series, table.buffer.stream().filter(isWanted).toList());
  }

  synchronized Series series(int tableId) {
    return table(tableId).series;
  }

  Segments segments() {
    return segments;
  }

  synchronized PartitionMetadata applied() {
    return applied;
  }

  boolean keepsHistory(int tableId) {
    return !config.windows().apply(tableId).isZero();
  }

  /** The size of all segments. */
  public synchronized long bytes() {
    return tables.values().stream().mapToLong(table -> table.series.bytes()).sum();
  }

  /** How often a segment was damaged, or the disk has failed, since the store was opened. */
  public synchronized long failures() {
    return failures;
  }

  /** The memory of the cached indexes. */
  public long indexBytes() {
    return segments.indexBytes();
  }

  /** Sets this replica's share of the node's memory for indexes. */
  public void limitIndexes(long bytes) {
    segments.limitIndexes(bytes);
  }

  /** The greatest time of a change that the table's history has or has missed. */
  private synchronized HlcTimestamp latest(int tableId) {
    Table table = table(tableId);
    return table.series.latest().max(Span.of(table.buffer).latest());
  }

  private synchronized Table table(int id) {
    return tables.computeIfAbsent(id, any -> new Table());
  }

  @GuardedBy("this") private List<Integer> tableIds() {
    return List.copyOf(Sets.union(applied.parts().rules().keySet(), tables.keySet()));
  }
}
