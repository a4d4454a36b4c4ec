package dev.isochrone.zone.sql.erasure;

import static dev.isochrone.zone.sql.erasure.NamedRows.storedKeys;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The last step of an erasure: it hides the past of deleted rows, and of the deleted rows that
 * referred to them. Used once.
 *
 * <p>It follows the foreign keys depth first, with one batch of rows in memory for each level. A
 * row is erased after its children and its index entries, so a repetition finds what a failure has
 * left. The pending work is on a stack, so the step that erases a batch is pushed before the
 * searches for its children.
 *
 * <p>Rows are told apart by their <b>identity</b>: the stored key without the home, which stays the
 * same when a row moves. One identity can have a stored key in each home.
 */
final class Sweep {
  /** Large, because each batch can cost a pass over its table's indexes and children. */
  private static final int BATCH_BYTES_MAX = 8 << 20;

  static final int KEYS_PER_TRANSACTION = 1_000;

  private final Cascade cascade;
  private final ErasureCalls calls;
  private final IndexTrust trust;
  private final DeletedRowSearch deleted;
  private final Deque<Runnable> steps = new ArrayDeque<>();

  /**
   * The rows of the unfinished batches. They are skipped if a cycle of foreign keys leads back to
   * them.
   */
  private final SetMultimap<Table, Key> open = HashMultimap.create();

  Sweep(Cascade cascade) {
    this.cascade = cascade;
    this.calls = cascade.calls();
    this.trust = new IndexTrust(cascade);
    this.deleted = new DeletedRowSearch(cascade, trust);
  }

  /** Erases the deleted rows that the erasure names, and their deleted descendants. */
  void run(NamedRows rows) {
    Table table = rows.table();
    var listed = deleted.in(table, rows.ranges(table.homes()));
    // Leaders don't list a row of a global table that the erasure in another residency domain has
    // already erased, but that row may have children here. So if the erasure names a whole key of a
    // global table, the sweep also starts from that key.
    var named =
        storedKeys(table, rows.prefix().stream().toList()).stream()
            .filter(key -> table.isGlobal() && key.parts().size() == table.spec().key().size())
            .map(table.codec()::decodeKey);
    search(
        table, Iterators.filter(Iterators.concat(listed, named.iterator()), rows.filter()::test));
    while (!steps.isEmpty()) {
      steps.pop().run();
    }
  }

  private void search(Table table, Iterator<@Nullable Object[]> versions) {
    steps.push(() ->
        nextBatch(
            table,
            Iterators.filter(versions, row -> !open.containsEntry(table, identity(table, row)))));
  }

  /**
   * Takes the next batch from the rows, and pushes its work. The stack runs that work in the
   * reverse order: first the searches for the batch's children, then the erasure of the batch, and
   * then the next batch.
   */
  private void nextBatch(Table table, Iterator<@Nullable Object[]> rows) {
    ListMultimap<Key, @Nullable Object[]> batch = ArrayListMultimap.create(0, 1);
    for (long bytes = 0; bytes < BATCH_BYTES_MAX && rows.hasNext(); ) {
      @Nullable Object[] row = rows.next();
      batch.put(identity(table, row), row);
      bytes += Memory.sizeOf(Arrays.asList(row));
    }
    if (batch.isEmpty()) {
      return;
    }
    HlcTimestamp absentAt = calls.now();
    removeLiving(table, batch.keySet());
    steps.push(() -> nextBatch(table, rows));
    // False if no row is left in the batch, because all of them still exist.
    if (open.putAll(table, batch.keySet())) {
      steps.push(() -> erase(table, batch, absentAt));
      for (Reference reference : cascade.reach().followedFrom(table)) {
        search(reference.child(), deleted.childrenOf(reference, batch.values()));
      }
    }
  }

  /**
   * Removes the rows that still exist from a batch. A row that has gone to another parent is
   * deleted in one home, but may live on in another.
   */
  private void removeLiving(Table table, Set<Key> rows) {
    for (List<Key> keys : Lists.partition(storedKeys(table, rows), KEYS_PER_TRANSACTION)) {
      cascade.transact((context, transaction) ->
          Streams.forEachPair(
              keys.stream(),
              transaction.table(table.spec()).get(keys, Guard.NONE).stream(),
              (key, found) -> found.ifPresent(any -> rows.remove(NamedRows.identity(table, key)))));
    }
  }

  /**
   * Tells restores to leave out the batch's versions, and then erases its index entries and rows.
   *
   * @param absentAt a time before the check that found the rows absent. Restores leave out the
   *     versions up to it
   */
  private void erase(
      Table table, ListMultimap<Key, @Nullable Object[]> batch, HlcTimestamp absentAt) {
    Set<Key> rows = batch.keySet();
    calls.record(table, rows, absentAt);
    new EntrySweep(cascade, trust, table, batch).run();
    calls.eraseDeleted(Map.of(table.spec(), storedKeys(table, rows)));
    rows.forEach(row -> open.remove(table, row));
  }

  private static Key identity(Table table, @Nullable Object[] row) {
    return NamedRows.identity(table, RowCodec.keyOf(row));
  }
}
