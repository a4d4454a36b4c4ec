package dev.isochrone.zone.sql.erasure;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.write.IndexWriter;
import dev.isochrone.zone.sql.erasure.ErasureCalls.Listed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A step of an erasure: after a batch of rows is deleted, it erases their deleted index entries,
 * because the history of those entries still shows the rows' values. Used once.
 *
 * <p>It computes the keys of the entries from all versions of the rows. If that might miss an
 * entry, it scans the whole index instead. One such case is a repair that has removed a wrong
 * entry, which no version names. A repair therefore also deletes a reserved key of the index, its
 * <b>repair mark</b>, which this class looks for.
 */
final class EntrySweep {
  private static final int ENTRIES_PER_STEP = 10_000;

  /** How many former versions of a unique entry are searched for its rows. */
  private static final int HOLDERS_MAX = 256;

  private final Cascade cascade;
  private final ErasureCalls calls;
  private final Table table;
  private final ListMultimap<Key, @Nullable Object[]> batch;
  private final List<Index> indexes;

  /** The indexes that need no scan so far. */
  private final Set<Index> computable;

  /** The entries that are computed and not yet erased, and the repair marks to look for. */
  private final SetMultimap<Index, ScanRange> computed = HashMultimap.create();

  /**
   * Prepares the sweep.
   *
   * @param trust tells for which indexes the versions of the rows name all past entries
   * @param batch the last versions of the rows, by their keys without the home, which stay the same
   *     when a row moves ({@code NamedRows.identity})
   */
  EntrySweep(
      Cascade cascade, IndexTrust trust, Table table, ListMultimap<Key, @Nullable Object[]> batch) {
    this.cascade = cascade;
    this.calls = cascade.calls();
    this.table = table;
    this.batch = batch;
    this.indexes = table.allIndexes().stream().filter(Index::hasEntries).toList();
    // A field is the name under which a column is stored in the row's document. A column with the
    // field "" is the whole document, which leaders don't return when they list past versions.
    this.computable =
        indexes.stream()
            .filter(index -> !fieldsOf(index).contains("") && trust.followsFromVersions(index))
            .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  void run() {
    for (Index index : indexes) {
      Index claims = index.claims().orElse(index);
      if (IndexWriter.mayLeaveBehind(claims)) {
        Iterables.partition(batch.values(), Sweep.KEYS_PER_TRANSACTION)
            .forEach(some -> deleteClaims(claims, some));
      }
    }
    if (!computable.isEmpty()) {
      computeAndErase();
    }
    indexes.stream().filter(index -> !computable.contains(index)).forEach(this::scanAndErase);
  }

  /**
   * Deletes the claims that the deletion of these rows has left behind. A deletion may skip the
   * claims of integers and UUIDs, but an erasure must not. A claim is deleted only if it still
   * names its row, and that row is absent.
   */
  private void deleteClaims(Index claims, List<@Nullable Object[]> rows) {
    TableSpec spec = claims.entries().spec();
    List<Row> entries = rows.stream().flatMap(row -> claims.entry(row).stream()).toList();
    cascade.transact((context, transaction) -> {
      var holders =
          transaction
              .table(claims.spec())
              .get(Lists.transform(entries, EntryCodec::rowOf), Guard.LOCK);
      var present = transaction.table(spec).get(Lists.transform(entries, Row::key), Guard.LOCK);
      for (int i = 0; i < entries.size(); i++) {
        // `holders` are the rows that the claims name, and `present` the claims as they are stored
        // now.
        if (holders.get(i).isEmpty()
            && present.get(i).equals(Optional.of(entries.get(i).document()))) {
          transaction.table(spec).delete(entries.get(i).key());
        }
      }
      transaction.commit();
    });
  }

  /**
   * Computes and erases the entries of the {@code computable} indexes. It removes an index from
   * that set once an entry may have been missed, and all of them if a leader lacks a version of a
   * row. {@code run} then scans the removed indexes.
   *
   * <p>The keys of the repair marks go into {@code computed} like those of entries, so that the
   * same listing of deleted keys finds them.
   */
  private void computeAndErase() {
    List<Key> keys = NamedRows.storedKeys(table, batch.keySet());
    for (Index index : computable) {
      keys.forEach(
          row -> computed.put(index, ScanRange.of(index.entries().repairMark(table.spec(), row))));
    }
    List<ScanRange> rows = Lists.transform(keys, ScanRange::of);
    Set<String> fields =
        computable.stream().flatMap(index -> fieldsOf(index).stream()).collect(Collectors.toSet());
    fields.add(table.spec().key().get(0).name()); // Without a field, leaders read no versions.
    for (var past = calls.listPast(table.spec(), rows, fields); past.hasNext(); ) {
      Listed row = past.next();
      for (Document version : row.versions()) {
        computable.removeIf(index -> !addEntries(index, row.key(), version));
      }
      if (!row.isComplete()) {
        computable.clear();
        return;
      } else if (computed.size() >= ENTRIES_PER_STEP) {
        eraseComputed();
      }
    }
    eraseComputed();
  }

  /**
   * Adds the entries that one version of a row has in an index to {@code computed}. Returns false
   * if they can't be computed: an indexed value is so large that it is stored outside the row, or
   * an expression of the index fails.
   */
  private boolean addEntries(Index index, Key key, Document version) {
    if (Chunks.references(version).stream()
        .anyMatch(large -> fieldsOf(index).contains(large.field()))) {
      return false;
    }
    try {
      @Nullable Object[] row = table.codec().decode(key, Chunks.withNulls(version));
      // A key that is too long to be stored can't have been an entry.
      index.withClaims().stream()
          .flatMap(each -> each.allEntries(row, cascade.checkCancelled()))
          .map(Row::key)
          .filter(KeyValues::fits)
          .forEach(entry -> computed.put(index, ScanRange.of(entry)));
      return true;
    } catch (SqlException e) {
      cascade.checkCancelled().run();
      return false;
    }
  }

  private List<String> fieldsOf(Index index) {
    return Lists.transform(index.inputs(), at -> table.columns().get(at).field());
  }

  /**
   * Erases in all indexes at once, because each erasure waits for all regions. If the deleted keys
   * of an index include a repair mark, the computed entries may be incomplete. That index is then
   * left to the scan.
   */
  private void eraseComputed() {
    Map<TableSpec, List<Key>> own = new HashMap<>();
    for (Index index : computed.keySet()) {
      List<Listed> deleted = Lists.newArrayList(listDeleted(index, computed.get(index)));
      if (deleted.stream().map(Listed::key).anyMatch(EntryCodec::isRepairMark)) {
        computable.remove(index);
      } else {
        own.put(index.entries().spec(), Lists.newArrayList(ownKeys(deleted.iterator())));
      }
    }
    calls.eraseDeleted(own);
    computed.clear();
  }

  private void scanAndErase(Index index) {
    Iterators.partition(ownKeys(listDeleted(index, List.of(ScanRange.ALL))), ENTRIES_PER_STEP)
        .forEachRemaining(keys -> calls.eraseDeleted(Map.of(index.entries().spec(), keys)));
  }

  /**
   * Lists the entries in these ranges that are deleted but not yet erased. Several rows can have
   * had a unique entry in turn, and each version names its row, so the versions are listed too. Any
   * other entry names its only row in its key.
   */
  private Iterator<Listed> listDeleted(Index index, Collection<ScanRange> ranges) {
    return calls.listDeleted(
        index.entries().spec(),
        ranges,
        index.isUnique() ? HOLDERS_MAX : 0,
        List.of(EntryCodec.ROW_FIELD));
  }

  /**
   * The keys of those entries that belong only to the batch. A repair mark names no row, so it
   * stays for later erasures.
   */
  private Iterator<Key> ownKeys(Iterator<Listed> deleted) {
    return Iterators.transform(Iterators.filter(deleted, this::isOnlyOfBatch), Listed::key);
  }

  /**
   * Whether a row of the batch has had the entry, and all other rows that had it are erased.
   * Otherwise reads of the past still need it. For example, a unique e-mail address may have
   * belonged to another customer first.
   *
   * <p>{@code others} begins with all rows that have had the entry. It loses those of the batch,
   * and then those whose newest version is an erasure.
   */
  private boolean isOnlyOfBatch(Listed entry) {
    List<Key> others = new ArrayList<>(DeletedRowSearch.rowsOf(entry));
    if (!others.removeIf(holder -> batch.containsKey(NamedRows.identity(table, holder)))) {
      return false;
    } else if (!others.isEmpty()) {
      cascade.transact((context, transaction) ->
          others.retainAll(transaction.table(table.spec()).lockUnerased(others)));
    }
    return others.isEmpty();
  }
}
