package dev.isochrone.zone.store;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterators;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.RunStatus;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.ConflictLog;
import dev.isochrone.zone.store.memory.DeadRanges;
import dev.isochrone.zone.store.memory.Flusher;
import dev.isochrone.zone.store.memory.KeptRows;
import dev.isochrone.zone.store.memory.Memtable;
import dev.isochrone.zone.store.memory.MemtableView;
import dev.isochrone.zone.store.memory.OutboxStore;
import dev.isochrone.zone.store.memory.ReadSource;
import dev.isochrone.zone.store.memory.RecordLookup;
import dev.isochrone.zone.store.memory.SnapshotTracker;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.RecordKeyspace;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import dev.isochrone.zone.store.session.SessionRecord;
import dev.isochrone.zone.store.transfer.StateInstall;
import dev.isochrone.zone.store.transfer.StoreExports;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a partition replica: newest rows, outbox, conflict records, sessions and metadata,
 * in memtables in front of an engine.
 *
 * <p>The apply thread writes the changes of a log entry and then ends the entry. Changes are
 * readable immediately and flushed later: a memtable is <b>frozen</b> at the end of an entry, which
 * means that it takes no more changes, and is written as one batch together with its metadata.
 * (That is unrelated to the freeze of a home version.) So the engine always holds the exact state
 * at one log position. Everything that is only in memory is also in the log and will be replayed
 * after a restart.
 *
 * <p>A <b>checkpoint</b> is a second copy of the flushed state, from which a restart can recover.
 * An <b>install</b> replaces the whole content by that of another replica.
 *
 * <p>Threads: methods marked "apply thread" must be called by the thread that applies entries, or
 * after it has ended. All others are thread-safe. Readers see a row as soon as it is written, but
 * its outbox change only after the entry has ended.
 */
public final class PartitionStore implements AutoCloseable {
  /**
   * The apply thread waits for the flusher when memtables reach this multiple of the configured
   * memory limit, or exceed their share by one memtable. Leaders already refuse writes at the limit
   * itself. The wait is for replay and catch-up, which can't be refused.
   */
  private static final int STALL_FACTOR = 2;

  /** A share of the node's memory has room for this many memtables. */
  private static final int MEMTABLES_PER_SHARE = 4;

  /**
   * A store without changes flushes after this many log entries, so that a restart need not replay
   * more.
   */
  private static final int IDLE_ENTRIES_MAX = 4_096;

  /**
   * A store without changes also flushes this often between two checkpoints, because a checkpoint
   * can only follow a flush.
   */
  private static final int IDLE_FLUSHES_PER_CHECKPOINT = 8;

  /**
   * For {@code areNew}: reading this many other rows in sequence costs about as much as one get.
   */
  private static final int OTHERS_PER_NEW_ROW_MAX = 8;

  private final KvEngine engine;
  private final StoreConfig config;
  private final Ticker ticker;
  private final FlushJitter flushJitter;
  private final PartitionMetadata openedMetadata;
  private final Flusher flusher;
  private final SnapshotTracker snapshotTracker;
  private final ReadSource source;
  private final OutboxStore outbox;
  private final ConflictLog conflicts;

  private final RecoveryPoints recoveryPoints;
  private final StoreExports exports;
  private final HistoryLog historyLog;
  private final RowHistory history;
  private final SlotSum slotSum;

  /** What the node allows the memtables, if that is less than the configuration allows. */
  private volatile long memoryShare = Long.MAX_VALUE / 2;

  /** The size of the entries applied so far. Only the apply thread writes it. */
  private final AtomicLong loggedBytes = new AtomicLong();

  private final AtomicLong rowPuts = new AtomicLong();

  /**
   * Collects the flushed keys for a reader that copies the engine's content, and must read them
   * again.
   */
  private volatile Optional<FlushedKeys> watcher = Optional.empty();

  private final List<RowChanges> subscribers = new CopyOnWriteArrayList<>();
  private volatile boolean isFlushRequested;
  private final AtomicBoolean closed = new AtomicBoolean();

  // Used only by the apply thread.
  private SnapshotTracker.@Nullable Entry currentEntry; // Null until the entry writes a row.

  /** Whether the current log entry has changed anything, and has not ended yet. */
  private boolean insideEntry;

  // The last completed entry; null once its memtable is frozen, because there is nothing to flush
  // until the next entry ends.
  private @Nullable CompletedEntry completedEntry;
  private @Nullable TimeLimit flushDeadline; // Null while a flush would gain nothing.

  /** The log position at which the last memtable was frozen. */
  private LogPosition lastFrozen;

  private long lastFrozenLoggedBytes;

  /** Metadata and session changes as of the last completed log entry. */
  private record CompletedEntry(
      Supplier<PartitionMetadata> metadata, Supplier<SessionChanges> sessions) {}

  /** Keeps history, the watcher and the recovery points in step with the engine. */
  private final class AroundFlush implements Flusher.FlushListener {
    private final Consumer<Throwable> onFailure;

    AroundFlush(Consumer<Throwable> onFailure) {
      this.onFailure = onFailure;
    }

    @Override
    public void onFlushing() {
      slotSum.onWriting();
      historyLog.sync();
    }

    @Override
    public void onWritten(Iterable<KvChange> changes) {
      watcher.ifPresent(keys -> keys.onWritten(changes));
      slotSum.onWritten(changes);
    }

    @Override
    public void onFlushed(PartitionMetadata metadata) {
      recoveryPoints.onFlushed(metadata, loggedBytes.get());
    }

    @Override
    public void onMaintained(PartitionMetadata metadata) {
      recoveryPoints.onMaintained(metadata);
    }

    /**
     * After a failed write the operating system may drop pages that it never stored, so the
     * engine's files must not be used again.
     */
    @Override
    public void onFailed(Throwable cause) {
      recoveryPoints.invalidate();
      onFailure.accept(cause);
    }
  }

  private PartitionStore(
      KvEngine engine,
      HistoryConfig historyConfig,
      StoreConfig config,
      Ticker ticker,
      RecoveryPoints recoveryPoints,
      String name,
      Consumer<Throwable> onFailure) {
    this.engine = engine;
    this.slotSum = new SlotSum(engine);
    this.config = config;
    this.ticker = ticker;
    this.recoveryPoints = recoveryPoints;
    this.flushJitter = new FlushJitter(config.flushInterval(), name);
    engine.limitCache(config.cacheBytesMax());
    this.openedMetadata = StoreLoader.loadMetadata(engine);
    this.flusher = new Flusher(engine, openedMetadata, new AroundFlush(onFailure));
    this.snapshotTracker = new SnapshotTracker(openedMetadata);
    this.source = new ReadSource(snapshotTracker, flusher, engine, new DeadRanges(ticker));
    this.outbox = new OutboxStore(source, openedMetadata.outbox());
    this.conflicts = new ConflictLog(source);
    this.exports = new StoreExports(source, ticker);
    this.historyLog = new HistoryLog(historyConfig, openedMetadata);
    this.history = new RowHistory(historyLog, this::newest);
    this.lastFrozen = openedMetadata.applied();
  }

  /**
   * Opens the store with the engine's content, verifies all metadata checksums, and starts the
   * thread {@code "flusher-" + name}. If an install was interrupted, its partial content is
   * deleted, and the store is empty.
   *
   * @param engine the store closes it; if this method throws, the caller must
   * @param recoveryPoints notified of flushes and of the close
   * @param onFailure called once, on the flusher's thread, when a flush has failed: the replica
   *     must stop. It may close the store
   * @throws StoreException if the content is damaged or newer than this release
   */
  public static PartitionStore open(
      KvEngine engine,
      HistoryConfig history,
      StoreConfig config,
      Ticker ticker,
      RecoveryPoints recoveryPoints,
      String name,
      Consumer<Throwable> onFailure) {
    PartitionStore store =
        new PartitionStore(engine, history, config, ticker, recoveryPoints, name, onFailure);
    store.flusher.startThread(name);
    return store;
  }

  /** Opens a store that keeps no history. */
  public static PartitionStore open(
      KvEngine engine,
      StoreConfig config,
      Ticker ticker,
      RecoveryPoints recoveryPoints,
      String name,
      Consumer<Throwable> onFailure) {
    return open(engine, HistoryConfig.none(), config, ticker, recoveryPoints, name, onFailure);
  }

  /**
   * Opens the store without a flusher thread. The owner calls {@link #flushStep}, and all calls
   * must come from one thread. For simulations.
   */
  public static PartitionStore openWithoutThread(
      KvEngine engine,
      HistoryConfig history,
      StoreConfig config,
      Ticker ticker,
      RecoveryPoints recoveryPoints,
      String name,
      Consumer<Throwable> onFailure) {
    return new PartitionStore(engine, history, config, ticker, recoveryPoints, name, onFailure);
  }

  /** Opens a store that keeps no history, without a flusher thread. */
  public static PartitionStore openWithoutThread(
      KvEngine engine,
      StoreConfig config,
      Ticker ticker,
      RecoveryPoints recoveryPoints,
      String name,
      Consumer<Throwable> onFailure) {
    return openWithoutThread(
        engine, HistoryConfig.none(), config, ticker, recoveryPoints, name, onFailure);
  }

  /** Without a flusher thread: flushes the oldest frozen memtable; false if it did not. */
  public boolean flushStep() {
    return flusher.flushNext();
  }

  /** The metadata found when the store was opened; empty for a new store. */
  public PartitionMetadata openedMetadata() {
    return openedMetadata;
  }

  /** Apply thread, before the first entry: all stored sessions. Throws if one is damaged. */
  public List<SessionRecord> sessions() {
    try (KvSnapshot snapshot = flushed()) {
      return SessionCodec.read(snapshot);
    }
  }

  /** What the engine holds now. Close it soon. */
  public KvSnapshot flushed() {
    return engine.snapshot();
  }

  /**
   * The newest version of a row. The record is verified only when {@code RecordCodec} decodes it. A
   * reader that has seen a version never sees an older one afterwards.
   */
  public Optional<StoredRow> newest(StoredKey key) {
    return find(key, /* caches= */ true);
  }

  /** Like {@link #newest}, for a row that is about to be replaced, and so not worth caching. */
  public Optional<StoredRow> newestToReplace(StoredKey key) {
    return find(key, /* caches= */ false);
  }

  /** Apply thread: creates a cache for rows that are read now, and replaced by a later entry. */
  public KeptRows keepRows(int bytesMax) {
    return new KeptRows(source, this::newestToReplace, bytesMax);
  }

  private Optional<StoredRow> find(StoredKey key, boolean caches) {

    while (true) {
      MemtableView view = source.readableView();
      StoredRow inMemory = view.newest(key);
      Optional<StoredRow> row =
          inMemory == null
              ? engine.row(key, caches).map(entry -> KeyedRow.of(entry).row())
              : inMemory.isRemoved() ? Optional.empty() : Optional.of(inMemory);
      // If an install has replaced the store's content during the read, read again.
      if (view.installCount() == source.view().installCount()) {
        return row;
      }
    }
  }

  /**
   * Apply thread: whether these keys ascend and the store has none of them, not even as a
   * tombstone. One scan of their range replaces a get for each key. The scan gives up when it meets
   * far more other rows than it has passed keys, so false does not prove that a key exists.
   */
  public boolean areNew(List<StoredKey> keys) {
    // Try the first key with a get. If the rows are updates, that avoids the scan, for which the
    // memtables would have to be sorted.
    if (!Comparators.isInStrictOrder(keys, Comparator.naturalOrder())
        || newestToReplace(keys.get(0)).isPresent()) {
      return false;
    }
    // The end of a range is exclusive, so a zero byte after the last key makes it include that key.
    var range =
        new StoredKeyRange(
            keys.get(0).bytes(),
            new ByteWriter().raw(keys.get(keys.size() - 1).bytes()).u8(0).toBytes());
    Iterator<KeyedRow> inMemory = source.readableView().rows(range);
    try (KvSnapshot stored = flushed()) {
      return lacks(Iterators.transform(inMemory, KeyedRow::key), keys)
          && lacks(
              Iterators.transform(
                  stored.rows(range, ScanDirection.ASCENDING), entry -> RowKey.rowOf(entry.key())),
              keys);
    }
  }

  /**
   * Whether none of the ascending {@code others} is among the keys. Also false if the others are
   * too many: more than {@code OTHERS_PER_NEW_ROW_MAX} for each key that the scan has passed, after
   * a small allowance for the start. Gets would then be cheaper than the rest of the scan.
   */
  private static boolean lacks(Iterator<StoredKey> others, List<StoredKey> keys) {
    for (int seen = 0; others.hasNext(); seen++) {
      // A key that is not found gives the number of keys below it, plus 1. A key that is found
      // gives 0 or less.
      int passed = -Collections.binarySearch(keys, others.next());
      if (passed <= 0 || seen > OTHERS_PER_NEW_ROW_MAX * (passed + OTHERS_PER_NEW_ROW_MAX)) {
        return false;
      }
    }
    return true;
  }

  /** Whether {@link #newest} is likely to read a file. Never blocks. */
  public boolean needsDisk(StoredKey key) {
    return source.view().newest(key) == null && engine.needsDisk(key);
  }

  /**
   * Takes a snapshot of all rows after the last completed entry. Waits for the entry that is being
   * applied, so the apply thread and event loops must not call it.
   *
   * @return close it soon: memtables keep old versions for it
   * @throws StoreException {@code INSTALLING}, {@code CLOSED}, or {@code BUSY} if the entry takes
   *     too long
   */
  public StoreSnapshot snapshot() {
    return StoreSnapshot.take(source);
  }

  /** The ranges of keys that are known to have no live row, and that readers therefore skip. */
  public DeadRanges deadRanges() {
    return source.deadRanges();
  }

  /** The number of open snapshots. */
  public int openSnapshots() {
    return snapshotTracker.openCount();
  }

  /**
   * Apply thread: sets the newest version of a row.
   *
   * @param replaced the current result of {@link #newest}; that version is deleted
   */
  public void putRow(StoredKey key, StoredRow row, Optional<StoredRow> replaced) {
    SnapshotTracker.Entry current = beginEntry();
    source.readableView().active().put(key, row, replaced, current);
    rowPuts.lazySet(rowPuts.get() + 1); // Only one thread writes it.
    onWrite(key, row, replaced, current);
  }

  /** How often {@link #putRow} was called. */
  public long rowPuts() {
    return rowPuts.get();
  }

  /** Apply thread: adds at least one row. Their keys must have passed {@link #areNew}. */
  public void appendRows(List<KeyedRow> fresh) {
    SnapshotTracker.Entry current = beginEntry();
    source.readableView().active().append(fresh, current);
    fresh.forEach(each -> onWrite(each.key(), each.row(), Optional.empty(), current));
  }

  private SnapshotTracker.Entry beginEntry() {
    insideEntry = true;
    if (currentEntry == null) {
      currentEntry = snapshotTracker.beginEntry();
    }
    return currentEntry;
  }

  private void onWrite(
      StoredKey key, StoredRow row, Optional<StoredRow> replaced, SnapshotTracker.Entry current) {
    source.deadRanges().onWrite(key, row, current);
    for (RowChanges changes : subscribers) {
      if (changes.tableId() == key.tableId()) {
        changes.add(new RowChanges.Change(current.number(), key, replaced, row));
      }
    }
  }

  /**
   * Collects the changes of a table from now on. Every snapshot that is taken later contains the
   * changes from before this call, so the subscriber misses none.
   *
   * @param freeBytes the memory that the queue shares with other queues
   */
  public RowChanges subscribe(int tableId, Semaphore freeBytes) {
    RowChanges changes = new RowChanges(tableId, freeBytes, subscribers::remove);
    subscribers.add(changes);
    return changes;
  }

  /** Apply thread: adds a record that the store does not have; see {@link Memtable#add}. */
  public void addRecord(StoredRecord record) {
    insideEntry = true;
    source.readableView().active().add(record);
  }

  /** Apply thread: adds, replaces or removes a record. */
  public void putRecord(StoredRecord record) {
    insideEntry = true;
    source.readableView().active().put(record);
  }

  /** The records of a keyspace. */
  public RecordLookup records(RecordKeyspace keyspace) {
    return new RecordLookup(source, keyspace);
  }

  /** Reads the old versions of rows. */
  public RowHistory history() {
    return history;
  }

  /** The log that stores the old versions of rows until they expire. */
  public HistoryLog historyLog() {
    return historyLog;
  }

  /** The conflict records. */
  public ConflictLog conflicts() {
    return conflicts;
  }

  /**
   * Apply thread: the present entry needs a flush, even if it changes only metadata or sessions.
   */
  public void noteChange() {
    insideEntry = true;
  }

  /** Apply thread: appends a change; see {@link OutboxStore#append}. */
  public void appendOutbox(OutboxRecord change) {
    insideEntry = true;
    outbox.append(change);
  }

  /** Apply thread: deletes changes up to this one, inclusive; see {@link OutboxStore#trim}. */
  public void trimOutbox(long upTo) {
    if (!outbox.isTrimmed(upTo)) {
      insideEntry = true;
      outbox.trim(upTo);
    }
  }

  /**
   * Apply thread: ends an entry. Its changes can be flushed from now on, all together. Waits for
   * the flusher if the memtables are far above the memory limit.
   *
   * @param metadata returns the metadata at this entry. It may be called now, and later on any
   *     thread. It must always return the same value
   * @param sessions returns the session changes since its previous call; called once each time a
   *     memtable is frozen, together with {@code metadata}
   * @throws StoreException if a flush has failed
   */
  public void endEntry(Supplier<PartitionMetadata> metadata, Supplier<SessionChanges> sessions) {
    flusher.requireNotFailed();
    MemtableView view = source.readableView();
    // The first entry since the last freeze that is worth a flush starts the timer for that flush.
    if (flushDeadline == null && (insideEntry || holdsLogBack(metadata.get().applied()))) {
      flushDeadline = TimeLimit.in(Duration.ofNanos(flushJitter.nextDelayNanos()), ticker);
    }
    completedEntry = new CompletedEntry(metadata, sessions);
    completeEntry(metadata);
    view.active().endEntry(outbox.last());
    // The entry has dropped slots in a split. Their rows leave the engine only with a flush, and
    // reads would find them there until then. So flush now, and wait. The subscribers end, because
    // they get no changes for the rows that disappear.
    if (!view.active().dropped().isEmpty()) {
      var _ = flush();
      awaitFlushes(); // No later entry may find the rows.
      slotSum.cancel();
      subscribers.forEach(RowChanges::close);
    }
    flushIfDue();
    if (isFull()) {
      var _ = flusher.hurry();
    }
    long share = memoryShare;
    flusher.awaitBelow(
        Math.min(STALL_FACTOR * config.memoryBytesMax(), share + share / MEMTABLES_PER_SHARE));
  }

  /**
   * Whether a flush is due for the sake of the Raft log, even if no record has changed. That is so
   * when many entries or bytes were applied since the last freeze, because the log can't be purged
   * beyond the flushed position, and a restart replays the rest. It is also so when the term has
   * changed. A replica whose log was cut after damage restricts its votes, because it may lack
   * entries that it had acknowledged. It votes freely again only once it has stored a later term.
   */
  private boolean holdsLogBack(LogPosition applied) {
    return applied.term() != lastFrozen.term()
        || applied.index() - lastFrozen.index()
            >= Math.min(IDLE_ENTRIES_MAX, recoveryPoints.idleEntriesMax())
        || loggedBytes.get() - lastFrozenLoggedBytes
            >= config.checkpointEveryBytes() / IDLE_FLUSHES_PER_CHECKPOINT;
  }

  /**
   * Makes the entry's changes visible to new snapshots. Must precede a freeze; see {@link
   * SnapshotTracker#endEntry}.
   */
  private void completeEntry(Supplier<PartitionMetadata> metadata) {
    insideEntry = false;
    currentEntry = null;
    snapshotTracker.endEntry(metadata);
  }

  /** Apply thread, between entries: starts a flush if one is due, without waiting for it. */
  public void flushIfDue() {
    CompletedEntry completed = completedEntry;
    if (completed != null && isFlushDue(source.readableView())) {
      freeze(completed);
    }
  }

  /**
   * Whether the active memtable should be frozen now. That is always so if it is full. A smaller
   * one is frozen if a flush was requested or its time has come, but only while no other memtable
   * waits for its flush.
   */
  private boolean isFlushDue(MemtableView view) {
    return view.active().bytes()
            >= Math.min(config.memtableBytesMax(), memoryShare / MEMTABLES_PER_SHARE)
        // No need to freeze a small memtable while another one is being flushed.
        || (view.frozen().isEmpty()
            && (isFlushRequested || (flushDeadline != null && flushDeadline.isExpired())));
  }

  private void freeze(CompletedEntry completed) {
    PartitionMetadata metadata = completed.metadata().get();
    if (!metadata.applied().isAfter(lastFrozen)) {
      throw new IllegalStateException(
          "cannot freeze at " + metadata.applied() + ": the last flush was at " + lastFrozen);
    }
    if (!metadata.outbox().equals(outbox.marks())) {
      throw new IllegalStateException(
          "metadata has " + metadata.outbox() + ", but the store has " + outbox.marks());
    }
    lastFrozen = metadata.applied();
    lastFrozenLoggedBytes = loggedBytes.get();
    flushDeadline = null;
    isFlushRequested = false;
    completedEntry = null;
    flusher.rotate(metadata, completed.sessions().get());
  }

  /**
   * Apply thread, between entries: starts a flush of all completed entries without waiting for it.
   *
   * @return completed on the flusher's thread, with the position that is then durable
   */
  public CompletableFuture<LogPosition> flush() {
    if (insideEntry) {
      throw new IllegalStateException("flush called inside an entry");
    }
    CompletedEntry pending = completedEntry;
    if (pending != null) {
      freeze(pending);
    }
    // Throws if the store can't be read now.
    source.readableView();
    return flusher.hurry();
  }

  /** Hurries the running flush, and starts another one with the first entry that ends after it. */
  public void requestFlush() {
    isFlushRequested = true;
    var _ = flusher.hurry();
  }

  /**
   * Replaces the store's watcher. It gets the keys of each later flush before {@link #durable}
   * covers them.
   */
  public void watch(Optional<FlushedKeys> keys) {
    watcher = keys;
  }

  /** The changes that peers have not acknowledged yet. */
  public OutboxStore outbox() {
    return outbox;
  }

  /** The approximate size of the content on disk. */
  public long storedBytes() {
    return engine.storedBytes();
  }

  /** The state of merges, scrub and conversion. */
  public RunStatus runStatus() {
    return engine.runStatus();
  }

  /** The estimated size of all memtables. */
  public long memoryBytes() {
    return flusher.view().bytes();
  }

  /**
   * Whether new writes must be refused, because the memory limit is reached or a flush has failed.
   */
  public boolean isFull() {
    return flusher.hasFailed()
        || flusher.view().bytes() >= Math.min(config.memoryBytesMax(), memoryShare);
  }

  /** Whether flushes lag, so that bulk rows should leave the rest of the memory to other writes. */
  public boolean isBacklogged() {
    return isFull() || flusher.view().frozen().size() >= MEMTABLES_PER_SHARE / 2;
  }

  /**
   * Sets this store's shares of the node's memory. They only lower the configured limits. The cache
   * shrinks at once, the memtables with the next entry.
   */
  public void limitMemory(long memtableBytes, long cacheBytes) {
    memoryShare = memtableBytes;
    engine.limitCache(Math.min(config.cacheBytesMax(), cacheBytes));
  }

  /** Whether a memtable waits for its flush. */
  public boolean isFlushPending() {
    return !flusher.view().frozen().isEmpty();
  }

  /** Apply thread: counts the size of an entry before it is applied. */
  public void addLoggedBytes(long bytes) {
    loggedBytes.lazySet(loggedBytes.get() + bytes); // Only one thread writes it.
  }

  /** The checkpoints that a restart recovers from. */
  public RecoveryPoints recoveryPoints() {
    return recoveryPoints;
  }

  /**
   * The log can be purged up to this position: neither this replica nor one that fetches its state
   * needs the earlier entries.
   */
  public LogPosition purgeableUpTo() {
    return exports.limitPurge(recoveryPoints.checkpointed());
  }

  /** Statistics of the row cache. */
  public ReplicaStatus.RowCache cacheCounts() {
    return engine.cacheCounts();
  }

  /** The log position up to which the engine durably holds all changes. */
  public LogPosition durable() {
    return flusher.flushedMetadata().applied();
  }

  /** Gives the flushed content to other replicas. */
  public StoreExports exports() {
    return exports;
  }

  /**
   * Apply thread: replaces the whole content by one of another replica's {@link #exports} and
   * verifies it. Reads are refused meanwhile. On return the new content is durable. If this throws,
   * the store has no content, also after it is opened again.
   */
  public PartitionMetadata install(InputStream state) throws IOException {
    suspend();
    PartitionMetadata installed = StateInstall.install(engine, state);
    recoveryPoints.onInstalled(installed);
    historyLog.onInstalled(installed);
    resume(installed, Optional.empty());
    return installed;
  }

  /**
   * The sum of the digests and row counts in the slots that a split gives away. Advance it before
   * {@link #drop}, which otherwise has to read all these rows.
   */
  public SlotSum slotSum() {
    return slotSum;
  }

  /**
   * Apply thread: removes the rows and conflict records of some slots at the end of this entry,
   * because a split gives them away. They must not have changed since the last {@link #flush}.
   *
   * @return the part of the partition's digest and row counts that they make up
   */
  public SlotSum.Total drop(SlotSet slots) {
    awaitFlushes();
    insideEntry = true;
    source.readableView().active().drop(slots);
    return slotSum.take(slots, flusher.flushedMetadata());
  }

  private void awaitFlushes() {
    var _ = flusher.hurry();
    flusher.awaitBelow(0);
  }

  /**
   * Apply thread: fills the empty store of a split's child with the slots that its parent is about
   * to {@link #drop}. On return the content survives a power loss.
   */
  public void inherit(PartitionStore parent, PartitionMetadata metadata) throws IOException {
    suspend();
    List<KvChange> records =
        new ArrayList<>(PartitionMetadataCodec.changes(PartitionMetadata.EMPTY, metadata));
    records.add(SessionCodec.digest(metadata.applied(), metadata.sessionDigest()));
    SlotSet slots = parent.source.view().active().dropped();
    historyLog.inherit(parent.historyLog, slots, metadata); // It is never behind the store.
    engine.inherit(parent.engine, slots, KvBatch.of(records));
    recoveryPoints.onInherited(metadata);
    resume(metadata, Optional.of(parent.deadRanges()));
  }

  /** Stops flushes, reads and exports, before the whole content is replaced. */
  private void suspend() {
    completedEntry = null;
    flusher.suspend();
    exports.release();
    slotSum.onWriting();
    slotSum.cancel();
  }

  /**
   * Ends {@code suspend}. All that was derived from the former content starts anew. {@code slotSum}
   * learns that the writing has ended. The new content becomes visible to snapshots as if it were
   * one entry. The watcher and the subscribers have got none of its changes, so the watcher learns
   * that it has missed keys, and the subscribers end.
   *
   * @param inherited for the child of a split, the parent's ranges without live rows
   */
  private void resume(PartitionMetadata installed, Optional<DeadRanges> inherited) {
    slotSum.onWritten(List.of());

    lastFrozen = installed.applied();
    outbox.reset(installed.outbox());
    SnapshotTracker.Entry entry = snapshotTracker.beginEntry();
    source.deadRanges().onInstall(entry);
    inherited.ifPresent(ranges -> source.deadRanges().inherit(ranges, entry));
    completeEntry(() -> installed);
    watcher.ifPresent(FlushedKeys::onMissed);
    subscribers.forEach(RowChanges::close);
    flusher.resume(installed);
  }

  /**
   * Flushes all completed entries, stops the flusher and closes the engine. Call it after the apply
   * thread's last call. Idempotent. If an entry is incomplete, all changes since the last freeze
   * are left to the log.
   */
  @Override
  public void close() {
    CompletedEntry pending = completedEntry;
    closeOnce(
        Flusher.StopMode.DRAINED,
        () -> {
          if (pending != null && !insideEntry && !flusher.hasFailed()) {
            freeze(pending);
          }
        });
  }

  /** Closes without flushing, for a replica whose apply failed, and to simulate a crash. */
  public void abandon() {
    closeOnce(Flusher.StopMode.ABANDONED, () -> {});
  }

  private void closeOnce(Flusher.StopMode mode, Runnable beforeStop) {
    if (closed.getAndSet(true)) {
      return;
    }
    try {
      exports.release();
      beforeStop.run();
    } finally {
      closeEngine(mode);
    }
  }

  private void closeEngine(Flusher.StopMode mode) {
    boolean cleanly = false;
    try {
      try {
        flusher.stop(mode);
      } finally {
        slotSum.cancel();
        historyLog.close();
        engine.close();
      }
      cleanly = mode == Flusher.StopMode.DRAINED && !flusher.hasFailed();
    } finally {
      recoveryPoints.onClosed(cleanly);
    }
  }
}
