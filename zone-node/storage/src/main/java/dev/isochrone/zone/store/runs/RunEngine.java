package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.RowUpdate;
import dev.isochrone.zone.store.kv.RunStatus;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The storage engine of a replica on disk. It keeps rows and conflict records in runs, which are
 * immutable sorted files. All other records, and the {@link RunList} that names the runs, are in a
 * second engine, {@code records}, which is Xodus.
 *
 * <p>A write first puts its rows into new runs ({@link ListEditor}). One transaction of Xodus then
 * commits the new list with the other records ({@link Commits}), which makes the write atomic.
 * Between writes, {@link Maintenance} merges and checks runs.
 *
 * <p>A store of an earlier release has its rows in Xodus, and the list {@code RunList.NONE}. Its
 * {@link Conversion} copies the rows into runs. Until then the list is not <b>complete</b>, and
 * reads of rows go to Xodus.
 *
 * <p>A row has one version: a batch that puts another one must delete the former.
 */
final class RunEngine implements FileEngine {
  private final KvEngine records;
  private final RunFiles files;
  private final MergePolicy policy;
  private final BooleanSupplier mayConvert;
  private final IntPredicate isIndex;
  private final BooleanSupplier hasOutboxBlocks;
  private final Commits commits;
  private final Maintenance maintenance;

  /** Whether the engine is closed, or a write is running or has failed. */
  @GuardedBy("this") private boolean refusesWrites;

  /** Whether maintenance has found nothing left to do, and nothing was written since. */
  private volatile boolean isSettled;

  /**
   * What the engines of a node have in common.
   *
   * @param mayConvert whether a store of an earlier release may get runs
   * @param isIndex whether a table has its rows in few slots, and may go without the {@linkplain
   *     RunKeys tuple entries} that order rows by primary key
   * @param hasOutboxBlocks whether the format level allows {@link OutboxBlocks}
   */
  record Config(
      MergePolicy policy,
      BooleanSupplier mayConvert,
      IntPredicate isIndex,
      BooleanSupplier hasOutboxBlocks,
      MaintenanceBudget budget,
      ContentDigest digest) {}

  /** Opens the runs that the records name. It changes no file before the first write. */
  RunEngine(KvEngine records, RunFiles files, Config config) {
    this.records = records;
    this.files = files;
    this.policy = config.policy();
    this.mayConvert = config.mayConvert();
    this.isIndex = config.isIndex();
    this.hasOutboxBlocks = config.hasOutboxBlocks();
    this.commits = new Commits(records, files);
    this.maintenance = new Maintenance(records, files, commits, config);
  }

  @Override
  public KvSnapshot snapshot() {
    return commits.snapshot();
  }

  @Override
  public Optional<KvEntry> row(StoredKey key, boolean caches) {
    Bytes inRuns = RunKeys.of(ColumnFamily.ROWS, key.bytes());
    return commits.read(list ->
        list.isComplete()
            ? list.get(inRuns, caches).map(value -> RunKeys.toEngine(inRuns, value))
            : FileEngine.super.row(key, caches));
  }

  @Override
  public boolean needsDisk(StoredKey key) {
    RunList list = commits.list();
    return list.isComplete() && list.needsDisk(RunKeys.of(ColumnFamily.ROWS, key.bytes()));
  }

  @Override
  public void write(KvBatch batch) {
    write(batch, () -> {});
  }

  @Override
  public void write(KvBatch batch, Runnable step) {
    write(batch, List.of(), step);
  }

  @Override
  public void write(KvBatch batch, Iterable<KvChange> rows, Runnable step) {
    write(batch, () -> RowUpdate.of(rows.iterator()), Set.of(), step);
  }

  @Override
  public synchronized void write(
      KvBatch given, Iterable<RowUpdate> rows, Set<Integer> clearedTables, Runnable step) {
    boolean empties = given.emptied().containsAll(RunKeys.FAMILIES);
    if (!empties && !Collections.disjoint(given.emptied(), RunKeys.FAMILIES)) {
      throw new IllegalArgumentException("only all of " + RunKeys.FAMILIES + " can be emptied");
    }
    beginWrite();
    KvBatch batch = OutboxBlocks.translate(given, records, hasOutboxBlocks.getAsBoolean());
    if (empties) {
      maintenance.reset();
    } else if (!batch.dropped().isEmpty()) {
      maintenance.completeConversion();
      maintenance.onSlotsDropped();
    }
    // Write runs if the store has a list of them, or if it is empty and may have runs. Otherwise
    // the rows go to Xodus. A cleared table proves that the cluster's format level allows runs,
    // even if this node does not know that yet.
    if (!commits.list().equals(RunList.NONE) || !clearedTables.isEmpty()) {
      // Some merges must precede the next flush. They are needless if the batch replaces all rows.
      while (!empties && maintenance.mergeOverdue(step)) {}
      RunList list = empties ? RunList.EMPTY : SharedRuns.hide(commits.list(), batch.dropped());
      add(list, batch, rows, clearedTables, step);
    } else if (mayConvert.getAsBoolean() && (empties || !Conversion.hasEntries(records))) {
      add(RunList.EMPTY, batch, rows, clearedTables, step);
    } else {
      records.write(batch, RowUpdate.toChanges(rows), step);
    }
    refusesWrites = false;
  }

  /**
   * Fills the engine of a split's child with links to the parent's runs, and hides the rows outside
   * the child's slots. The child continues the parent's schedule of scrubs, the daily passes that
   * merge and check all runs, because erasures rely on that schedule.
   */
  @Override
  public synchronized void inherit(KvEngine parent, SlotSet slots, KvBatch batch) {
    RunEngine from = (RunEngine) parent;
    from.completeConversion();
    beginWrite();
    RunList linked = from.commits.read(list -> SharedRuns.link(list, from.files, files));
    commits.commit(
        SharedRuns.hide(linked, slots.complement()),
        batch.with(maintenance.inherit(from.maintenance)),
        () -> {});
    refusesWrites = false;
  }

  /** Waits for a running merge only if there is something to convert. */
  private void completeConversion() {
    if (!commits.list().isComplete()) {
      synchronized (this) {
        beginWrite();
        maintenance.completeConversion();
        refusesWrites = false;
      }
    }
  }

  /**
   * Refuses further writes until the caller resets {@code refusesWrites}. The caller does so only
   * on success, so a failure stops the engine.
   */
  @GuardedBy("this") private void beginWrite() {
    if (refusesWrites) {
      throw new StoreException(Problem.CLOSED, "engine");
    }
    refusesWrites = true;
    isSettled = false;
    files.requireIntact();
  }

  /**
   * Writes the rows and conflict records as new runs on top of a list, and commits the resulting
   * list together with the batch's other changes. Changes of the cleared tables are left out, and
   * their stored entries are removed.
   */
  private void add(
      RunList list,
      KvBatch batch,
      Iterable<RowUpdate> rows,
      Set<Integer> clearedTables,
      Runnable step) {
    List<KvChange> forRuns = new ArrayList<>();
    List<KvChange> others = new ArrayList<>();
    batch
        .changes()
        .forEach(
            change -> (RunKeys.FAMILIES.contains(change.family()) ? forRuns : others).add(change));
    maintenance.onClearing(clearedTables);
    forRuns.removeIf(change -> change.isOfAny(clearedTables));
    Iterable<RowUpdate> kept =
        clearedTables.isEmpty()
            ? rows
            : Iterables.filter(rows, row -> !clearedTables.contains(row.key().tableId()));
    Set<Integer> withoutTuples = new HashSet<>(list.withoutTuples());
    // An index goes without tuple entries only if that is so from its first row on. So a table
    // joins the set only while it has no rows, which only a complete list can tell.
    IntPredicate needsTuples =
        table -> {
          if (!withoutTuples.contains(table)
              && list.isComplete()
              && isIndex.test(table)
              && !list.hasRows(table)) {
            withoutTuples.add(table);
          }
          return !withoutTuples.contains(table);
        };
    Iterator<KvEntry> entries =
        Iterators.transform(
            RunKeys.entriesOf(kept, forRuns, needsTuples),
            entry -> {
              maintenance.onAdding(entry, withoutTuples);
              return entry;
            });
    try {
      ListEditor editor = new ListEditor(files, policy, step);
      RunList next = editor.add(TableRemoval.apply(list, clearedTables, editor), entries);
      // Until a conversion is complete, Xodus gets the rows too.
      KvBatch forXodus =
          next.isComplete()
              ? new KvBatch(batch.emptied(), others)
              : batch.with(RowUpdate.toChanges(rows));
      commits.commit(
          next.withoutTuplesOf(Sets.difference(withoutTuples, clearedTables)),
          forXodus.with(maintenance.changes()),
          step);
    } catch (IOException e) {
      commits.abort();
      throw new StoreException(Problem.IO, "could not write and sync a run", e);
    }
  }

  @Override
  public synchronized boolean maintain(Runnable step) {
    beginWrite();
    commits.deleteUnusedFiles();
    boolean hasWorked = maintenance.next(step);
    isSettled = !hasWorked && maintenance.isSettled() && !commits.hasFilesToDelete();
    refusesWrites = false;
    return hasWorked;
  }

  @Override
  public boolean isSettled() {
    return isSettled && files.isIntact();
  }

  @Override
  public void onUnsettled(Runnable listener) {
    files.onRepairArranged(listener);
  }

  @Override
  public synchronized boolean mergeOverdue(Runnable step) {
    beginWrite();
    boolean hasMerged = maintenance.mergeOverdue(step);
    refusesWrites = false;
    return hasMerged;
  }

  @Override
  public synchronized void verifyRuns(Runnable step) {
    maintenance.verify(step);
  }

  @Override
  public synchronized void verifyRoots() {
    commits.list().runs().forEach(Run::verifyRoot);
  }

  @Override
  public RunStatus runStatus() {
    return maintenance.status();
  }

  @Override
  public void onDamage(Predicate<Path> arrangeRepair) {
    files.onDamage(arrangeRepair);
  }

  @Override
  public synchronized void withFrozenFiles(FilesCopy copier) throws IOException {
    if (!(records instanceof FileEngine stored)) {
      throw new IllegalStateException("the engine's records have no files");
    }
    List<Path> runs = commits.list().runs().map(run -> files.path(run.number())).toList();
    if (runs.stream().anyMatch(Files::notExists)) {
      throw new StoreException(Problem.DAMAGED, files + " lacks a run");
    }
    stored.withFrozenFiles((closed, growing) ->
        copier.copy(Stream.concat(closed.stream(), runs.stream()).toList(), growing));
  }

  @Override
  public long storedBytes() {
    RunList list = commits.list();
    return records.storedBytes() + (list.isComplete() ? SharedRuns.ownBytes(list) : 0);
  }

  @Override
  public void limitCache(long bytes) {
    files.cache().resize(bytes);
  }

  @Override
  public ReplicaStatus.RowCache cacheCounts() {
    return files.cache().counts();
  }

  @Override
  public synchronized void close() {
    refusesWrites = true;
    maintenance.reset();
    try {
      records.close();
    } finally {
      files.close();
    }
  }
}
