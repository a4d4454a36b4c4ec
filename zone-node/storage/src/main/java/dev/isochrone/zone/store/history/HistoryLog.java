package dev.isochrone.zone.store.history;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.placement.Departure;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and manages the history of one replica: it takes the old versions that apply produces, and
 * keeps track of which times can be read. {@link RowHistory} does the reading.
 *
 * <p>Entries ({@link OldVersion}) wait in a buffer per table. The apply thread appends a full
 * buffer as one <b>block</b> to a <b>segment</b>, a file with entries of that table, without a
 * sync. Before the flusher writes to the store, it calls {@link #sync}, which syncs the segments
 * and lists them in the {@link Manifest}. So history is never behind the store, and the replay of
 * the log adds what a crash took. Segments are deleted once they have left their table's window.
 *
 * <p>A failure never reaches apply or the flusher. Whatever history drops, misses or loses, it
 * raises the table's <b>floor</b> past it, and reads before the floor are refused. Rows that come
 * from another replica without their history leave a {@link Gap}, which acts as a floor until that
 * history is copied.
 *
 * <p>Thread-safe. This object's lock guards the state, and is never held during a sync.
 */
public final class HistoryLog {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryLog.class);

  /** A window is divided into this many segments, so a version outlives it by at most one. */
  private static final int SEGMENTS_PER_WINDOW = 8;

  /** A smaller backlog waits for the next flush; see {@link #syncBacklog}. */
  private static final int BACKLOG_BYTES_MIN = 1 << 20;

  /**
   * The history of one table at one moment, as a reader searches it.
   *
   * @param floor the floor of the series, or the end of a gap if that is later
   * @param buffered the unwritten entries that concern the reader
   */
  record View(Series series, HlcTimestamp floor, List<OldVersion> buffered) {}

  /**
   * A block that is about to be written: its segment, and its entries, which were chosen when the
   * table had this floor.
   */
  private record Draft(Segment segment, List<OldVersion> entries, Span span, HlcTimestamp floor) {}

  /**
   * The history of one table: its segments and floor in {@code series}, and the entries that are
   * not written yet in {@code buffer}.
   */
  private static final class Table {
    Series series = Series.EMPTY;

    final List<OldVersion> buffer = new ArrayList<>();
    int bufferBytes;

    /**
     * The segment to append to. Null after a start or a failed write, because the last segment may
     * then end in a partly written block.
     */
    @Nullable Segment active;
  }

  private final HistoryConfig config;
  private final Segments segments;

  /** Orders syncs, deletions and the close. Taken before this object's lock. */
  private final Object diskLock = new Object();

  private volatile boolean isClosed;

  @GuardedBy("this") private final Map<Integer, Table> tables = new HashMap<>();

  /** The segments with blocks that are not synced yet, by their numbers. */
  @GuardedBy("this") private final Map<Long, Segment> unsynced = new LinkedHashMap<>();

  @GuardedBy("this") private long unsyncedBytes;

  /** Segments whose files are yet to be deleted. */
  @GuardedBy("this") private final List<Segment> dropped = new ArrayList<>();

  @GuardedBy("this") private int bufferedBytes;

  @GuardedBy("this") private long segmentBytes;

  /** No segment leaves its window before this time, unless a window changes. */
  @GuardedBy("this") private long nextExpiryMillis;

  /**
   * The periods whose history is yet to be copied, oldest first. A merge of partitions can add a
   * gap while an earlier one is still being closed.
   */
  @GuardedBy("this") private final List<Gap> gaps = new ArrayList<>();

  /** The partition's metadata after the last log entry that apply has ended. */
  @GuardedBy("this") private PartitionMetadata applied;

  /** The last log entry that history has seen. It is ahead of {@link #applied} during a replay. */
  @GuardedBy("this") private LogPosition seen = LogPosition.START;

  /** Whether history began as that of the parent, so that the split leaves no gap. */
  @GuardedBy("this") private boolean isInherited;

  @GuardedBy("this") private long failures;

  /**
   * Counts the changes of multi-master rows in the present log entry. They can share one time, so
   * the count gives their order.
   */
  @GuardedBy("this") private int mergeSteps;

  /**
   * Raises floors, or remembers versions, when a failover or the loss of a region makes a part of
   * the past wrong.
   */
  @GuardedBy("this") private final RegionLosses losses;

  /** Continues from the files, for a store that was opened with this metadata. */
  public HistoryLog(HistoryConfig config, PartitionMetadata stored) {
    Manifest manifest = Manifest.recover(config, stored);
    this.config = config;
    this.segments = new Segments(config, manifest.segments().toList());
    this.losses = new RegionLosses(config.windows(), this::raiseFloor);
    this.applied = stored;
    load(manifest);
  }

  private synchronized void load(Manifest manifest) {
    seen = manifest.position();
    isInherited = manifest.isInherited();
    tables.clear();
    losses.forgetLateVersions();
    manifest.tables().forEach((id, series) -> table(id).series = series);
    segmentBytes = manifest.segments().mapToLong(Segment::bytes).sum();
    nextExpiryMillis = 0;
  }

  // Apply

  /**
   * Apply thread: adds the entry for a row that is about to be replaced. For a multi-master row,
   * the entry has the time at which this region's copy changes. That time is after the last log
   * entry, and not before any stamp of the new row.
   */
  public synchronized void append(StoredKey key, Optional<StoredRow> row, StoredRow successor) {
    if (successor.isMultiMaster()) {
      Stamp local =
          new Stamp(
              applied.time().last().next().max(successor.stampedAt()),
              applied
                  .identity()
                  .map(own -> own.self().origin())
                  .orElse(successor.version().stamp().origin()));
      append(OldVersion.merged(key, row, local, new OldVersion.Merge(successor, mergeSteps++)));
    } else {
      append(OldVersion.replaced(key, row, successor));
    }
  }

  /**
   * Apply thread: adds an entry. Call it before the row changes in the store: readers look at the
   * row first, and must find the entry if they see the new version.
   */
  public synchronized void append(OldVersion entry) {
    int tableId = entry.key().tableId();
    if (!keepsHistory(tableId)) {
      raiseFloor(tableId, entry.changedAt());
      return;
    }
    buffer(table(tableId), entry);
  }

  /** Apply thread: adds the entries for a block of new rows, whose table has homes. */
  public synchronized void appendNew(List<KeyedRow> block) {
    int tableId = block.get(0).key().tableId();
    if (keepsHistory(tableId)) {
      Table table = table(tableId);
      block.forEach(
          each -> buffer(table, OldVersion.replaced(each.key(), Optional.empty(), each.row())));
    } else {
      raiseFloor(tableId, Collections.max(Lists.transform(block, each -> each.row().stampedAt())));
    }
  }

  @GuardedBy("this") private void buffer(Table table, OldVersion entry) {
    noteDisorder(table, entry);
    table.buffer.add(entry);
    table.bufferBytes += entry.bytes();
    bufferedBytes += entry.bytes();
    if (table.bufferBytes >= config.blockBytes()) {
      writeBuffer(table);
    } else if (bufferedBytes >= config.bufferedBytesMax()) {
      tables.values().forEach(this::writeBuffer);
    }
  }

  /** Refuses reads of the table before this time from now on, and drops what only they need. */
  public synchronized void raiseFloor(int tableId, HlcTimestamp to) {
    Table table = table(tableId);
    for (Segment segment : table.series.endingBy(to)) {
      dropped.add(segment);
      segmentBytes -= segment.bytes();
    }
    table.series = table.series.withFloor(to);
  }

  /**
   * Apply thread: notes that this replica may have a version that a failover has lost. If a cut has
   * taken the version back, readers recognize it and refuse to show it. Otherwise the table's floor
   * rises to this time.
   */
  public synchronized void onLateVersion(ConflictRecord late, HlcTimestamp at) {
    losses.onLateVersion(late, at);
  }

  /**
   * Apply thread: ends a log entry, after which the partition has this metadata.
   *
   * <p>After a restart, history can be ahead of the store, and the log then replays entries that
   * history has seen. Normally that replay arrives at {@code seen}. If it meets another entry
   * instead, the log has lost entries whose versions history has, and all history is dropped.
   */
  public synchronized void endEntry(PartitionMetadata next) {
    PartitionMetadata before = applied;
    boolean wasReplaying = isReplaying();
    applied = next;
    mergeSteps = 0;
    // History has seen this entry before the restart.
    if (isReplaying() || seen.equals(next.applied())) {
      return;
    }
    seen = next.applied();
    // The replay has met an entry that differs from those that history had seen.
    if (wasReplaying) {
      LOG.warn("history begins anew, because it has entries that the log has lost");
      tableIds().forEach(id -> raiseFloor(id, latest(id).max(next.time().last())));
    } else {
      // A region's departure that reaches its next stage can raise floors to the present time. But
      // the first metadata of a split's child has its parent's departures, which only look new.
      // They raise no floor here, because their floors come with the parent's history, whether that
      // is inherited or copied. So they get the time MIN.
      boolean isChild = before.identity().isEmpty() && (isInherited || !gaps.isEmpty());
      HlcTimestamp at = isChild ? HlcTimestamp.MIN : next.time().last();
      for (Departure departure : next.parts().departures().byOrigin().values()) {
        if (!before.parts().departures().hasReached(departure)) {
          Origin self = next.identity().orElseThrow().self().origin();
          losses.onNextStage(departure, tableIds(), self, at);
        }
      }
    }
  }

  /**
   * Whether apply is repeating log entries that history had seen before a restart: {@code seen} is
   * later than the last applied entry, and a log that ends at {@code seen} can contain that entry,
   * by its term and index.
   */
  @GuardedBy("this") private boolean isReplaying() {
    return seen.contains(applied.applied()) && seen.isAfter(applied.applied());
  }

  // Gaps

  /**
   * Apply thread: gives the child of a split the history that its parent has of some slots,
   * durably. It makes hard links to the parent's files. If the parent is closed or has a gap, or if
   * the disk fails, the child gets a gap instead, and copies the history after the split.
   */
  public void inherit(HistoryLog parent, SlotSet slots, PartitionMetadata forked) {
    if (!config.windows().canShare() || !parent.keepsAnyHistory()) {
      return;
    }
    synchronized (parent.diskLock) { // The parent deletes no file meanwhile.
      Optional<Manifest> shared = parent.share(slots.complement(), forked.applied());
      if (shared.isPresent()) {
        synchronized (diskLock) {
          link(parent, shared.get());
          endEntry(forked);
        }
      }
    }
  }

  /**
   * Syncs all segments, ends the appending to them, and returns the manifest of a child that shares
   * their files. Empty if this history is closed or has a gap.
   *
   * @param hidden the slots whose entries the child must not see
   */
  private Optional<Manifest> share(SlotSet hidden, LogPosition forkedAt) {
    synchronized (this) {
      if (isClosed || !gaps.isEmpty()) { // Before the sync: a copy may write until its gap closes.
        return Optional.empty();
      }
    }
    sync();
    synchronized (this) {
      tables.values().forEach(table -> table.active = null);
      // A segment that the parent has inherited itself already hides some slots. The child's link
      // to it hides both sets. The map computes each such union once.
      Map<SlotSet, SlotSet> unions = new HashMap<>();
      SortedMap<Integer, Series> all = manifest().tables();
      all.replaceAll((id, series) ->
          series.map(each ->
              each.shared(each.fileId(), unions.computeIfAbsent(each.hidden(), hidden::union))));
      return Optional.of(new Manifest(forkedAt, all, /* isInherited= */ true));
    }
  }

  private void link(HistoryLog parent, Manifest shared) {
    synchronized (this) {
      dropped.addAll(allSegments()); // A crash may have interrupted an earlier attempt.
    }
    deleteDropped();
    try {
      for (Segment segment : shared.segments().toList()) {
        segments.link(parent.segments, segment);
      }
      config.files().replace(Manifest.FILE_NAME, shared.encode(/* canShare= */ true));
      load(shared);
    } catch (IOException e) {
      onFailure("could not link the files of its parent, and will copy them", e);
      synchronized (this) {
        load(new Manifest(shared.position(), new TreeMap<>(), /* isInherited= */ false));
        dropped.addAll(shared.segments().toList());
      }
      deleteDropped(); // The copy will use the same names.
    }
  }

  /**
   * Apply thread: the store has another replica's content now, with this metadata. All history is
   * dropped, and a gap stands for it until it is copied.
   */
  public synchronized void onInstalled(PartitionMetadata installed) {
    applied = installed;
    seen = installed.applied();
    dropped.addAll(allSegments());
    tables.clear();
    losses.forgetLateVersions();
    segmentBytes = 0;
    bufferedBytes = 0;
    isInherited = false;
    gaps.clear();
    // Reads before the installed state's time are refused, and a replica that has reached this time
    // has the missing history.
    gaps.add(new Gap(installed.time().last(), installed.time().last(), Optional.empty()));
  }

  /**
   * Apply thread: from this time on, the partition has the rows of a split or merge. That opens a
   * gap, unless a split's child has inherited their history. A merge always opens one. A replayed
   * entry opens none, because the manifest already has the copied history, or floors in its place.
   *
   * <p>Reads before {@code at} are refused until the gap is closed. A replica of the giver has the
   * missing history once it has reached the time at which it gave the rows away.
   */
  public synchronized void onSlotsTaken(SplitProgress.SlotTransfer transfer, HlcTimestamp at) {
    if (!isReplaying() && (transfer.isMerge() || !isInherited)) {
      gaps.add(new Gap(at, transfer.giver().time().last(), Optional.of(transfer)));
    }
  }

  /**
   * The missing history that is yet to be copied from another replica. Empty if none is missing, or
   * if no table keeps history.
   */
  public synchronized List<Gap> gaps() {
    return gaps.isEmpty() || !keepsAnyHistory() ? List.of() : List.copyOf(gaps);
  }

  /** The gap to close next: the first of {@code gaps()}. */
  public Optional<Gap> gap() {
    return gaps().stream().findFirst();
  }

  /**
   * Ends a gap, unless an install has replaced it. The source of its copy had these floors, and
   * they become this replica's. But none rises above the gap's end, because this replica has
   * recorded the later history itself.
   */
  synchronized void closeGap(Gap closed, Map<Integer, HlcTimestamp> floors) {
    if (gaps.remove(closed)) {
      floors.forEach((id, floor) -> raiseFloor(id, floor.min(closed.upTo())));
    }
  }

  /** Turns a gap into floors, because no replica has its history. */
  public synchronized void abandonGap(Gap abandoned) {
    closeGap(abandoned, Maps.toMap(tableIds(), id -> abandoned.upTo()));
  }

  // Writing

  private synchronized void writeBuffer(Table table) {
    table.active = write(table.active, table.buffer);
    bufferedBytes -= table.bufferBytes;
    table.bufferBytes = 0;
    table.buffer.clear();
  }

  /**
   * Writes entries of one table as a block.
   *
   * @param last the segment that the previous call returned; it takes the block if it has room
   */
  synchronized @Nullable Segment write(@Nullable Segment last, List<OldVersion> entries) {
    Draft draft = draft(last, entries);
    return draft == null ? last : write(draft, () -> segments.encode(draft.segment, draft.entries));
  }

  /**
   * Like {@code write}, for entries that are copied from another replica. It encodes and encrypts
   * outside the lock, so apply need not wait for that.
   */
  @Nullable Segment writeCopy(@Nullable Segment last, List<OldVersion> entries) {
    Draft draft = draft(last, entries);
    if (draft == null) {
      return last;
    }
    Bytes block;
    try {
      block = segments.encode(draft.segment, draft.entries);
    } catch (UncheckedIOException e) {
      return write(last, entries); // If that fails too, it raises the floor.
    }
    synchronized (this) {
      Series series = table(draft.segment.tableId()).series;
      // The block is useless if the log was closed, the floor has moved or the segment was dropped
      // during the encoding. A new segment, with no bytes yet, is not in the series, and can't have
      // been dropped.
      boolean isOutdated =
          isClosed
              || !series.floor().equals(draft.floor)
              || (draft.segment.bytes() > 0 && !series.segments().contains(draft.segment));
      return isOutdated ? write(last, entries) : write(draft, () -> block);
    }
  }

  /** Chooses the entries to write and their segment. Null if there is nothing to write. */
  private synchronized @Nullable Draft draft(@Nullable Segment last, List<OldVersion> entries) {
    if (entries.isEmpty() || isClosed) {
      return null;
    }
    int tableId = entries.get(0).key().tableId();
    Series series = table(tableId).series;
    List<OldVersion> block =
        entries.stream().filter(entry -> entry.changedAt().isAfter(series.floor())).toList();
    if (block.isEmpty()) {
      return null;
    }
    Span span = Span.of(block);
    Segment segment =
        last != null && series.segments().contains(last) && hasRoom(last, span)
            ? last
            : segments.create(tableId);
    return new Draft(segment, block, span, series.floor());
  }

  @GuardedBy("this") private @Nullable Segment write(Draft draft, Supplier<Bytes> block) {
    Segment segment = draft.segment;
    Table table = table(segment.tableId());
    draft.entries.forEach(entry -> noteDisorder(table, entry));
    try {
      Segment longer = segments.append(segment, block.get(), draft.entries, draft.span);
      table.series = table.series.with(longer);
      unsynced.put(longer.number(), longer);
      unsyncedBytes += longer.bytes() - segment.bytes();
      segmentBytes += longer.bytes() - segment.bytes();
      noteExpiry(longer);
      return longer;
    } catch (IOException | UncheckedIOException e) {
      dropped.add(segment);
      onLost(segment.tableId(), segment.span().join(draft.span), e);
      return null;
    }
  }

  /**
   * Notes an entry whose versions have arrived out of order. Up to its time, readers must expect
   * several entries of a row to cover the same time.
   */
  private static void noteDisorder(Table table, OldVersion entry) {
    if (entry.isOutOfOrder()) {
      table.series = table.series.withDisorder(entry.changedAt());
    }
  }

  /**
   * Whether a segment may take a block: it is not full, and would not cover too much of the window.
   */
  private boolean hasRoom(Segment segment, Span block) {
    Duration spanMax = config.windows().apply(segment.tableId()).dividedBy(SEGMENTS_PER_WINDOW);
    return segment.bytes() < config.segmentBytesMax()
        && segment.span().join(block).duration().compareTo(spanMax) <= 0;
  }

  /** Makes all entries and floors durable. Blocks on the disk. */
  public void sync() {
    synchronized (diskLock) {
      List<Segment> written;
      Optional<Manifest> manifest;
      synchronized (this) {
        if (isClosed) {
          return;
        }
        tables.values().forEach(this::writeBuffer);
        written = takeUnsynced();
        manifest = keepsAnyHistory() ? Optional.of(manifest()) : Optional.empty();
      }
      written.forEach(this::sync);
      try {
        if (manifest.isPresent()) {
          config
              .files()
              .replace(Manifest.FILE_NAME, manifest.get().encode(config.windows().canShare()));
        }
      } catch (IOException e) { // A restart may now find history behind the store.
        onFailure("could not write its manifest", e);
      }
      deleteDropped();
    }
  }

  /**
   * Syncs the written blocks, if they are many. Otherwise they would reach the disk in one burst,
   * and the syncs of the Raft log would wait for it. Call it about every second. Blocks on the
   * disk.
   */
  public void syncBacklog() {
    synchronized (diskLock) {
      List<Segment> written;
      synchronized (this) {
        written = isClosed || unsyncedBytes < BACKLOG_BYTES_MIN ? List.of() : takeUnsynced();
      }
      written.forEach(this::sync);
    }
  }

  private synchronized List<Segment> takeUnsynced() {
    List<Segment> written = List.copyOf(unsynced.values());
    unsynced.clear();
    unsyncedBytes = 0;
    return written;
  }

  /**
   * Syncs a segment. If that fails, the manifest may still list the segment; readers then notice by
   * the checksums what it lacks.
   */
  private void sync(Segment segment) {
    try {
      config.files().sync(segment.fileName());
    } catch (IOException e) {
      onDamaged(new Segments.DamagedException(segment, e));
    }
  }

  /**
   * The present state as a manifest. Gaps are not stored, so no copy would close them after a
   * restart. The manifest has floors in their place.
   */
  @GuardedBy("this") private Manifest manifest() {
    SortedMap<Integer, Series> all = new TreeMap<>();
    floors(HlcTimestamp.MAX).forEach((id, floor) -> all.put(id, table(id).series.withFloor(floor)));
    return new Manifest(seen, all, isInherited);
  }

  /** Waits for a running sync. Afterwards only readers use the files. */
  public void close() {
    synchronized (diskLock) {
      synchronized (this) {
        isClosed = true;
      }
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  // Failures

  /** Raises the floor past a segment that could not be read, unless it was dropped anyway. */
  synchronized void onDamaged(Segments.DamagedException damage) {
    int tableId = damage.segment.tableId();
    table(tableId).series.segments().stream()
        .filter(segment -> segment.number() == damage.segment.number())
        .findAny()
        .ifPresent(segment -> onLost(tableId, segment.span(), damage));
  }

  private synchronized void onLost(int tableId, Span lost, Exception cause) {
    raiseFloor(tableId, lost.latest());
    onFailure("has lost entries of table " + tableId + " up to " + lost.latest(), cause);
  }

  /**
   * Counts a failure. A disk that stays broken fails for every block, so only the 1st, 2nd, 4th,
   * 8th and so on are logged.
   */
  private synchronized void onFailure(String what, Exception cause) {
    config.onFailure().run();
    if (Long.bitCount(++failures) == 1) {
      LOG.warn("history {} (failure {}): {}", what, failures, cause.toString());
    }
  }

  // Deleting

  /**
   * Deletes the segments that have left their tables' windows. Blocks on the disk.
   *
   * @param windowEnds the end of each table's window, by its id
   */
  public void expire(IntFunction<HlcTimestamp> windowEnds) {
    synchronized (this) {
      while (!gaps.isEmpty() && !keepsAnyHistory()) {
        abandonGap(gaps.get(0));
      }
      nextExpiryMillis = Long.MAX_VALUE;
      // While a gap is open, the tables without entries count too: one without a window then gets
      // the gap's end as its floor.
      for (int id : gaps.isEmpty() ? idsWithEntries() : tableIds()) {
        long windowMillis = config.windows().apply(id).toMillis();
        HlcTimestamp begin =
            HlcTimestamp.of(Math.max(0, windowEnds.apply(id).millis() - windowMillis), 0);
        List<Segment> expired = table(id).series.endingBy(begin);
        if (windowMillis == 0) {
          raiseFloor(id, latest(id));
        } else if (!expired.isEmpty()) {
          raiseFloor(id, expired.get(expired.size() - 1).span().latest());
        }
        table(id).series.segments().stream().findFirst().ifPresent(this::noteExpiry);
      }
    }
    deleteDropped();
  }

  /** Whether {@link #expire} may have work, if the windows are still those of its last call. */
  public synchronized boolean isExpiryDue(HlcTimestamp now) {
    return now.millis() >= nextExpiryMillis || !gaps.isEmpty() || !dropped.isEmpty();
  }

  private synchronized void noteExpiry(Segment segment) {
    long windowMillis = config.windows().apply(segment.tableId()).toMillis();
    nextExpiryMillis = Math.min(nextExpiryMillis, segment.span().latest().millis() + windowMillis);
  }

  /** Deletes all history of a table, durably. Blocks on the disk. */
  void purge(int tableId) {
    discard(tableId);
    sync();
  }

  /** Drops all history of a table. Its files go with the next sync. */
  public synchronized void discard(int tableId) {
    raiseFloor(tableId, latest(tableId));
  }

  /**
   * The size of each table's history that {@link #evict} can shorten. That needs a later change
   * than those of the oldest segment, so that dropping this segment leaves some history.
   */
  public synchronized SortedMap<Integer, Long> evictable() {
    SortedMap<Integer, Long> sizes = new TreeMap<>();
    tables.forEach((id, table) -> {
      List<Segment> all = table.series.segments();
      if (!all.isEmpty() && table.series.latest().isAfter(all.get(0).span().latest())) {
        sizes.put(id, table.series.bytes());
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
      if (evictable().containsKey(tableId)) {
        raiseFloor(tableId, table(tableId).series.segments().get(0).span().latest());
      }
    }
    deleteDropped();
  }

  /** Drops a segment whose entries were written again. */
  synchronized void dropCopied(Segment segment) {
    Table table = table(segment.tableId());
    segmentBytes -= table.series.segments().contains(segment) ? segment.bytes() : 0;
    table.series = table.series.without(segment);
    dropped.add(segment);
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

  // Reading

  synchronized View view(int tableId, Predicate<OldVersion> isWanted) {
    Table table = table(tableId);
    return new View(table.series, floor(tableId), table.buffer.stream().filter(isWanted).toList());
  }

  synchronized HlcTimestamp floor(int tableId) {
    return floor(tableId, HlcTimestamp.MAX);
  }

  /**
   * The table's floor, raised to the end of each gap that concerns the rows which the partition had
   * at the time {@code heldAt} of its log; MAX for all its rows. The gap of a later split or merge
   * does not count, because it concerns only the rows that came with it.
   */
  private synchronized HlcTimestamp floor(int tableId, HlcTimestamp heldAt) {
    losses.decideLateVersions(tableId);
    HlcTimestamp floor = table(tableId).series.floor();
    for (Gap gap : gaps) {
      if (gap.concernsRowsHeldAt(heldAt)) {
        floor = floor.max(gap.upTo());
      }
    }
    return floor;
  }

  /** Whether a gap is open, and the table's history would cover this time without that gap. */
  synchronized boolean isInGap(int tableId, HlcTimestamp at) {
    return !gaps.isEmpty() && keepsHistory(tableId) && !table(tableId).series.floor().isAfter(at);
  }

  /**
   * The floors of all tables, for a manifest or for a replica that copies this history. They hold
   * for the rows that the partition had at the time {@code heldAt} of its log. They also lie above
   * the lost versions whose failover has not ended yet, because only this object's memory knows of
   * those ({@link RegionLosses}).
   */
  synchronized SortedMap<Integer, HlcTimestamp> floors(HlcTimestamp heldAt) {
    SortedMap<Integer, HlcTimestamp> floors = new TreeMap<>();
    for (int id : tableIds()) {
      floors.put(id, floor(id, heldAt).max(losses.undecidedUpTo(id)));
    }
    return floors;
  }

  synchronized List<Segment> allSegments() {
    return tables.values().stream().flatMap(table -> table.series.segments().stream()).toList();
  }

  /** The size of all segments. */
  public synchronized long bytes() {
    return segmentBytes;
  }

  /** The size of these histories together. A file that they share counts once. */
  public static long bytesOf(Collection<HistoryLog> logs) {
    Map<Long, Integer> sizes = new HashMap<>();
    logs.forEach(log -> log.allSegments().forEach(each -> sizes.put(each.fileId(), each.bytes())));
    return sizes.values().stream().mapToLong(size -> size).sum();
  }

  /** The metadata after the last log entry that apply has passed to history. */
  public synchronized PartitionMetadata applied() {
    return applied;
  }

  Segments segments() {
    return segments;
  }

  HistoryConfig.Windows windows() {
    return config.windows();
  }

  boolean keepsHistory(int tableId) {
    return !config.windows().apply(tableId).isZero();
  }

  /** Whether any table of the partition has a window. */
  public synchronized boolean keepsAnyHistory() {
    return tableIds().stream().anyMatch(this::keepsHistory);
  }

  /** The greatest time of a change that the table's history has or has missed. */
  private synchronized HlcTimestamp latest(int tableId) {
    Table table = table(tableId);
    return floor(tableId).max(table.series.latest()).max(Span.of(table.buffer).latest());
  }

  private synchronized Table table(int id) {
    return tables.computeIfAbsent(id, any -> new Table());
  }

  private synchronized List<Integer> idsWithEntries() {
    return List.copyOf(
        Maps.filterValues(
                tables, table -> !table.buffer.isEmpty() || !table.series.segments().isEmpty())
            .keySet());
  }

  private synchronized List<Integer> tableIds() {
    return List.copyOf(Sets.union(tables.keySet(), applied.parts().rules().keySet()));
  }
}
