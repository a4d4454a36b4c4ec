package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterables;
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
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An engine with rows and conflict records in runs, and all other records in a second engine. A row
 * has one version: a batch that puts another one must delete the former.
 */
final class RunEngine implements FileEngine {
  private static final Logger LOG = LoggerFactory.getLogger(RunEngine.class);

  private final KvEngine records;
  private final RunFiles files;
  private final MergePolicy policy;
  private final BooleanSupplier mayConvert;
  private final Commits commits;

  /** Whether the engine is closed, or a write is running or has failed. */
  @GuardedBy("this") private boolean refusesWrites;

  /** Whether the disk has refused a merge since the last batch. */
  @GuardedBy("this") private boolean isResting;

  @GuardedBy("this") private boolean mayHaveFormerEntries = true;

  /** Writes runs, and returns the list that names them. */
  @FunctionalInterface
  private interface Edit {
    RunList apply(ListEditor editor) throws IOException;
  }

  /**
   * Opens the runs that the records name. It changes no file before the first write.
   *
   * @param mayConvert whether a store of an earlier release may get runs
   */
  RunEngine(KvEngine records, RunFiles files, MergePolicy policy, BooleanSupplier mayConvert) {
    this.records = records;
    this.files = files;
    this.policy = policy;
    this.mayConvert = mayConvert;
    this.commits = new Commits(records, files);
  }

  @Override
  public KvSnapshot snapshot() {
    return commits.snapshot();
  }

  @Override
  public Optional<KvEntry> row(StoredKey key, boolean caches) {
    Bytes inRuns = RunKeys.of(ColumnFamily.ROWS, key.bytes());
    return commits.read(
        list ->
            list.isComplete()
                ? list.get(inRuns, caches).map(value -> RunKeys.toEngine(inRuns, value))
                : FileEngine.super.row(key, caches));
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
  public synchronized void write(KvBatch batch, Iterable<KvChange> rows, Runnable step) {
    boolean empties = batch.emptied().containsAll(RunKeys.FAMILIES);
    if (!empties && !Collections.disjoint(batch.emptied(), RunKeys.FAMILIES)) {
      throw new IllegalArgumentException("only all of " + RunKeys.FAMILIES + " can be emptied");
    }
    beginWrite();
    isResting = false;
    if (!commits.list().equals(RunList.NONE)) {
      while (!empties && merge(policy.overdue(commits.list()), step)) {}
      add(empties ? RunList.EMPTY : commits.list(), batch, rows, step);
    } else if (mayConvert.getAsBoolean() && (empties || !Conversion.hasEntries(records))) {
      add(RunList.EMPTY, batch, rows, step);
    } else {
      records.write(batch, rows, step);
    }
    refusesWrites = false;
  }

  @GuardedBy("this") private void beginWrite() {
    if (refusesWrites) {
      throw new StoreException(Problem.CLOSED, "engine");
    }
    refusesWrites = true;
    files.requireIntact();
  }

  private void add(RunList list, KvBatch batch, Iterable<KvChange> rows, Runnable step) {
    List<KvChange> forRuns = new ArrayList<>();
    List<KvChange> others = new ArrayList<>();
    batch
        .changes()
        .forEach(
            change -> (RunKeys.FAMILIES.contains(change.family()) ? forRuns : others).add(change));
    try {
      RunList next =
          new ListEditor(files, policy, step)
              .add(list, RunKeys.entriesOf(Iterables.concat(rows, forRuns).iterator()));
      commits.commit(
          next, next.isComplete() ? new KvBatch(batch.emptied(), others) : batch.with(rows), step);
    } catch (IOException e) {
      commits.abort();
      throw new StoreException(Problem.IO, "could not write and sync a run", e);
    }
  }

  @Override
  public synchronized boolean maintain(Runnable step) {
    beginWrite();
    commits.deleteUnusedFiles();
    boolean hasWorked = merge(policy.due(commits.list()), step) || convert(step);
    refusesWrites = false;
    return hasWorked;
  }

  @GuardedBy("this") private boolean merge(Optional<MergePolicy.Merge> merge, Runnable step) {
    return merge.isPresent() && attempt(editor -> editor.merge(commits.list(), merge.get()), step);
  }

  @GuardedBy("this") private boolean convert(Runnable step) {
    RunList list = commits.list();
    if (!list.isComplete()) {
      return mayConvert.getAsBoolean()
          && attempt(editor -> Conversion.step(records, list, editor), step);
    }
    // In a commit of its own, because a snapshot that is taken during it may find the families
    // empty.
    if (mayHaveFormerEntries && Conversion.hasEntries(records)) {
      records.write(new KvBatch(Set.copyOf(RunKeys.FAMILIES), List.of()));
    }
    mayHaveFormerEntries = false;
    return false;
  }

  /** Commits an edit that changes no content. So the store can go on if the disk refuses it. */
  @GuardedBy("this") private boolean attempt(Edit edit, Runnable step) {
    if (isResting) {
      return false;
    }
    try {
      commits.commit(edit.apply(new ListEditor(files, policy, step)), KvBatch.of(List.of()), step);
      return true;
    } catch (IOException e) {
      LOG.warn("a store could not rewrite its rows; trying again at its next flush", e);
      isResting = true;
      commits.abort();
      return false;
    }
  }

  @Override
  public synchronized void withFrozenFiles(FilesCopy copier) throws IOException {
    if (!(records instanceof FileEngine stored)) {
      throw new IllegalStateException("the engine's records have no files");
    }
    List<Path> runs = commits.list().runs().map(run -> files.path(run.number())).toList();
    stored.withFrozenFiles(
        (closed, growing) ->
            copier.copy(Stream.concat(closed.stream(), runs.stream()).toList(), growing));
  }

  @Override
  public long storedBytes() {
    RunList list = commits.list();
    return records.storedBytes() + (list.isComplete() ? list.bytes() : 0);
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
    try {
      records.close();
    } finally {
      files.close();
    }
  }
}
