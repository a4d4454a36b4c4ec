package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits each new {@link RunList}, the list of the runs that make up a store. The list is kept in
 * Xodus, the embedded database that has the store's <b>records</b> outside of runs, and is written
 * in one transaction with those records.
 *
 * <p>This class also decides when the file of a run may be deleted: it counts the readers of each
 * list, and keeps the files of a replaced list until its last reader has left. One thread at a time
 * writes; any thread reads, without a lock.
 */
final class Commits {
  private static final Logger LOG = LoggerFactory.getLogger(Commits.class);

  /** A list and the number of its users. The engine is one of them until the next commit. */
  private static final class Shared {
    private final RunList list;
    private final AtomicInteger users = new AtomicInteger(1);

    Shared(RunList list) {
      this.list = list;
    }

    /** False if the last user has left, so the files may be gone. */
    boolean retain() {
      return users.updateAndGet(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
      users.decrementAndGet();
    }
  }

  /**
   * The lists that a snapshot of the records can name.
   *
   * @param next the same as {@code current}, except during a commit
   */
  private record Lists(Shared current, Shared next) {}

  private final KvEngine records;
  private final RunFiles files;
  private volatile Lists lists;

  // Only the writer uses these.
  /** The replaced lists that may still have readers. */
  private final List<Shared> former = new ArrayList<>();

  private boolean mayHaveUnusedFiles = true;

  /** Opens the runs that the records name. */
  Commits(KvEngine records, RunFiles files) {
    this.records = records;
    this.files = files;
    try (KvSnapshot snapshot = records.snapshot()) {
      Shared opened =
          new Shared(
              storedIn(snapshot).map(list -> RunList.decode(list, files)).orElse(RunList.NONE));
      this.lists = new Lists(opened, opened);
    }
  }

  private static Optional<Bytes> storedIn(KvSnapshot snapshot) {
    return snapshot.get(ColumnFamily.META, RunList.KEY);
  }

  /** The committed list. Only the writer may read its files. */
  RunList list() {
    return lists.current().list;
  }

  /** Reads the committed list. That is cheaper than a snapshot. */
  <T> T read(Function<RunList, T> reader) {
    Shared shared;
    do {
      shared = lists.current();
    } while (!shared.retain());
    try {
      return reader.apply(shared.list);
    } finally {
      shared.release();
    }
  }

  /**
   * Takes a snapshot of the records, and pairs it with the list of the same commit. During a commit
   * that can be the current or the next list, and the list that is stored in the snapshot tells
   * which. It starts again if a commit has begun or ended meanwhile.
   */
  KvSnapshot snapshot() {
    while (true) {
      // The first read of `lists` precedes the snapshot, and the second one follows it. If both are
      // equal, the snapshot was taken while only these two lists could be stored.
      Lists before = lists;
      KvSnapshot snapshot = records.snapshot();
      boolean isTaken = false;
      try {
        boolean hasNext =
            !before.next().equals(before.current())
                && storedIn(snapshot).equals(Optional.of(before.next().list.encode()));
        Shared shared = hasNext ? before.next() : before.current();
        isTaken = lists.equals(before) && shared.retain();
        if (isTaken) {
          return new RunSnapshot(snapshot, shared.list, shared::release);
        }
      } finally {
        if (!isTaken) {
          snapshot.close();
        }
      }
    }
  }

  /**
   * Writes a list and other records in one transaction.
   *
   * @param step may be called after each small piece of work, and may block to slow the write down
   * @throws StoreException it is then unknown which list the disk has, so the files of both stay
   */
  void commit(RunList list, KvBatch batch, Runnable step) {
    Shared current = lists.current();
    // The stored list need not be written again if it is unchanged. A batch that empties column
    // families is an exception, because it may remove the stored list.
    if (list.equals(current.list) && batch.emptied().isEmpty()) {
      records.write(batch, step);
      return;
    }
    try {
      // The names of new files must be durable before a stored list refers to them.
      files.syncNames();
    } catch (IOException e) {
      throw new StoreException(Problem.IO, "could not sync the directory of the runs", e);
    }
    Shared next = new Shared(list);
    // Readers must know the next list before any snapshot of the records can contain it.
    lists = new Lists(current, next);
    records.write(
        batch.with(List.of(new KvChange.Put(ColumnFamily.META, RunList.KEY, list.encode()))), step);
    lists = new Lists(next, next);
    former.add(current);
    current.release();
    deleteUnusedFiles();
  }

  /** Deletes the files of a list that will not be committed. */
  void abort() {
    mayHaveUnusedFiles = true;
    deleteUnusedFiles();
  }

  /** Whether {@link #deleteUnusedFiles} waits for readers, or has failed. */
  boolean hasFilesToDelete() {
    return mayHaveUnusedFiles || !former.isEmpty();
  }

  /** Deletes the files that only former lists without readers name, or no list at all. */
  void deleteUnusedFiles() {
    mayHaveUnusedFiles |= former.removeIf(shared -> shared.users.get() == 0);
    if (mayHaveUnusedFiles) {
      mayHaveUnusedFiles = false;
      try {
        files.retain(
            Stream.concat(former.stream(), Stream.of(lists.current(), lists.next()))
                .flatMap(shared -> shared.list.runs())
                .map(Run::number)
                .collect(Collectors.toSet()));
      } catch (IOException e) {
        mayHaveUnusedFiles = true;
        LOG.warn("could not delete unused runs; trying again", e);
      }
    }
  }
}
