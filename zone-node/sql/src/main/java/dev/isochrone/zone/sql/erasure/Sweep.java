package dev.isochrone.zone.sql.erasure;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.write.IndexWriter;
import dev.isochrone.sql.write.ReferenceReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Erases deleted rows, and the deleted rows that referred to them. It goes depth first, with one
 * batch in memory for each level. A row is erased after its children and its index entries, so a
 * repetition finds what a failure has left. Used once.
 */
final class Sweep {
  /** Large, because each batch costs a pass over its table's indexes and children. */
  private static final int BATCH_BYTES_MAX = 8 << 20;

  private static final int KEYS_PER_TRANSACTION = 1_000;

  /** How many former versions of a unique entry are searched for its rows. */
  private static final int HOLDERS_MAX = 256;

  private final Cascade cascade;
  private final ErasureCalls calls;
  private final Deque<Runnable> steps = new ArrayDeque<>();

  /** The rows of the unfinished batches. A cycle of foreign keys leads back to them. */
  private final SetMultimap<Table, Key> open = HashMultimap.create();

  Sweep(Cascade cascade) {
    this.cascade = cascade;
    this.calls = cascade.calls();
  }

  void run(NamedRows rows) {
    Table table = rows.table();
    var deleted =
        Iterators.concat(
            Iterators.transform(
                rows.ranges(table.homes()).iterator(), range -> listDeleted(table, range)));
    // Leaders don't list a global row that another domain has erased, but it may have children
    // here.
    var named =
        storedKeys(table, rows.prefix().stream().toList()).stream()
            .filter(key -> table.isGlobal() && key.parts().size() == table.spec().key().size())
            .map(table.codec()::decodeKey);
    search(table, Iterators.concat(deleted, named.iterator()), rows.filter());
    while (!steps.isEmpty()) {
      steps.pop().run();
    }
  }

  private Iterator<@Nullable Object[]> listDeleted(Table table, ScanRange range) {
    return Iterators.concat(
        Iterators.transform(
            calls.listDeleted(table.spec(), range, 1, fieldsOf(table)),
            row -> decode(table, row.getKey(), row.getValue()).iterator()));
  }

  private void search(
      Table table, Iterator<@Nullable Object[]> versions, Predicate<@Nullable Object[]> isWanted) {
    steps.push(
        () ->
            nextBatch(
                table,
                Iterators.filter(
                    versions,
                    row ->
                        isWanted.test(row) && !open.containsEntry(table, identity(table, row)))));
  }

  /** The fields of unique indexes and foreign keys. */
  private Set<String> fieldsOf(Table table) {
    return Stream.concat(
            table.allIndexes().stream().filter(Index::isUnique).map(Index::inputs),
            cascade.reach().schema().referencesFrom(table).stream().map(Reference::childColumns))
        .flatMap(List::stream)
        .map(at -> table.columns().get(at).field())
        .collect(Collectors.toSet());
  }

  /** A row without known versions has nulls outside its key. */
  private static List<@Nullable Object[]> decode(Table table, Key key, List<Document> versions) {
    return versions.isEmpty()
        ? Collections.singletonList(table.codec().decodeKey(key))
        : Lists.transform(versions, each -> table.codec().decode(key, Chunks.withNulls(each)));
  }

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
    if (open.putAll(table, batch.keySet())) {
      steps.push(() -> erase(table, batch, absentAt));
      for (Reference reference : cascade.reach().followedFrom(table)) {
        ReferenceReader values = new ReferenceReader(reference);
        Set<List<Object>> parents =
            batch.values().stream()
                .map(values::ofParent)
                .filter(each -> !each.isEmpty())
                .collect(Collectors.toSet());
        search(
            reference.child(),
            listDeleted(reference.child(), ScanRange.ALL),
            child -> parents.contains(values.ofChild(child)));
      }
    }
  }

  /** A row that has gone to another parent may live on in another home. */
  private void removeLiving(Table table, Set<Key> rows) {
    for (List<Key> keys : Lists.partition(storedKeys(table, rows), KEYS_PER_TRANSACTION)) {
      cascade.transact(
          (context, transaction) ->
              Streams.forEachPair(
                  keys.stream(),
                  transaction.table(table.spec()).get(keys, Guard.NONE).stream(),
                  (key, found) ->
                      found.ifPresent(any -> rows.remove(NamedRows.identity(table, key)))));
    }
  }

  private void erase(
      Table table, ListMultimap<Key, @Nullable Object[]> batch, HlcTimestamp absentAt) {
    Set<Key> rows = batch.keySet();
    calls.record(table, rows, absentAt);
    for (Index index : table.allIndexes()) {
      if (index.hasEntries()) {
        Index claims = index.claims().orElse(index);
        if (IndexWriter.mayLeaveBehind(claims)) {
          Iterables.partition(batch.values(), KEYS_PER_TRANSACTION)
              .forEach(some -> deleteClaims(claims, some));
        }
        eraseEntries(index, rows);
      }
    }
    calls.eraseDeleted(table.spec(), storedKeys(table, rows));
    rows.forEach(row -> open.remove(table, row));
  }

  /** Deletes the claims that deletions have left behind. */
  private void deleteClaims(Index claims, List<@Nullable Object[]> rows) {
    TableSpec spec = claims.entries().spec();
    List<Row> entries = rows.stream().flatMap(row -> claims.entry(row).stream()).toList();
    cascade.transact(
        (context, transaction) -> {
          var holders =
              transaction
                  .table(claims.spec())
                  .get(Lists.transform(entries, EntryCodec::rowOf), Guard.LOCK);
          var present = transaction.table(spec).get(Lists.transform(entries, Row::key), Guard.LOCK);
          for (int i = 0; i < entries.size(); i++) {
            if (holders.get(i).isEmpty()
                && present.get(i).equals(Optional.of(entries.get(i).document()))) {
              transaction.table(spec).delete(entries.get(i).key());
            }
          }
          transaction.commit();
        });
  }

  private void eraseEntries(Index index, Set<Key> rows) {
    TableSpec spec = index.entries().spec();
    var deleted =
        calls.listDeleted(
            spec, ScanRange.ALL, index.isUnique() ? HOLDERS_MAX : 0, List.of(EntryCodec.ROW_FIELD));
    var own =
        Iterators.filter(
            deleted, entry -> isOnlyOf(index.table(), rows, entry.getKey(), entry.getValue()));
    Iterators.partition(Iterators.transform(own, Map.Entry::getKey), 10 * KEYS_PER_TRANSACTION)
        .forEachRemaining(keys -> calls.eraseDeleted(spec, keys));
  }

  /** Whether only erased rows have had an entry. Otherwise reads of the past still need it. */
  private boolean isOnlyOf(Table table, Set<Key> rows, Key entry, List<Document> versions) {
    List<Key> others =
        new ArrayList<>(
            Lists.transform(
                EntryCodec.isUnique(entry) ? versions : List.of(Document.EMPTY),
                version -> EntryCodec.rowOf(new Row(entry, version))));
    if (!others.removeIf(holder -> rows.contains(NamedRows.identity(table, holder)))) {
      return false;
    } else if (!others.isEmpty()) {
      cascade.transact(
          (context, transaction) ->
              others.retainAll(transaction.table(table.spec()).lockUnerased(others)));
    }
    return others.isEmpty();
  }

  private static Key identity(Table table, @Nullable Object[] row) {
    return NamedRows.identity(table, RowCodec.keyOf(row));
  }

  private static List<Key> storedKeys(Table table, Collection<Key> rows) {
    return rows.stream().flatMap(row -> HomeKeys.underEach(table.homes(), row).stream()).toList();
  }
}
