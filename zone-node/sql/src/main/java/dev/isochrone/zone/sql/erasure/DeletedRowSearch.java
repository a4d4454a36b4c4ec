package dev.isochrone.zone.sql.erasure;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.LookupRanges;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.write.ReferenceReader;
import dev.isochrone.zone.sql.erasure.ErasureCalls.Listed;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds, lazily, the rows that are deleted but not erased yet, so that their past can still be
 * read. An erasure needs them to hide that past.
 *
 * <p>For each row it returns the last version before the deletion, and the versions that have lost
 * in conflicts. These versions have only the key and the columns of unique indexes and foreign
 * keys.
 *
 * @param cascade the running erasure
 * @param trust tells whether an index still has an entry for each deleted row, so that a search can
 *     use the index instead of a scan
 */
record DeletedRowSearch(Cascade cascade, IndexTrust trust) {
  private static final List<ScanRange> ALL = List.of(ScanRange.ALL);
  private static final int ENTRIES_PER_STEP = 10_000;

  Iterator<@Nullable Object[]> in(Table table, Collection<ScanRange> ranges) {
    return decode(table, list(table, ranges));
  }

  /** The deleted rows that referred to one of these parent rows by this foreign key. */
  Iterator<@Nullable Object[]> childrenOf(
      Reference reference, Collection<@Nullable Object[]> rows) {
    ReferenceReader values = new ReferenceReader(reference);
    List<@Nullable Object[]> parents =
        rows.stream().filter(row -> !values.ofParent(row).isEmpty()).toList();
    Set<List<Object>> wanted = parents.stream().map(values::ofParent).collect(Collectors.toSet());
    return Iterators.filter(
        decode(reference.child(), candidates(reference, parents)),
        row -> wanted.contains(values.ofChild(row)));
  }

  /**
   * Rows among which are all children of these parents. It uses the index of the foreign key if
   * that can be trusted, and otherwise lists all deleted rows. The parents must have no null in the
   * key's columns.
   */
  private Iterator<Listed> candidates(Reference reference, List<@Nullable Object[]> parents) {
    Index index =
        new ReferenceReader(reference).childIndex().filter(trust::showsDeletedRows).orElse(null);
    if (index == null) {
      return list(reference.child(), ALL);
    }
    List<ScanRange> ranges = LookupRanges.of(lookup(reference, index, parents));
    // The table's own key has no entries, so its ranges are ranges of rows. The range of all keys
    // results if a value is too long for a key. The entries then exclude no row, and the table is
    // listed directly.
    return (index.isKey() || ranges.equals(ALL))
        ? list(reference.child(), ranges)
        : byEntries(index, ranges);
  }

  /**
   * The lookup of the parents' children in an index of the child table. It uses those leading
   * columns of the index that belong to the foreign key, with each parent's values of the
   * corresponding columns.
   */
  private static Lookup lookup(Reference reference, Index index, List<@Nullable Object[]> parents) {
    List<Integer> ofChild = reference.childColumns();
    List<Integer> ofParent =
        index.columns().stream()
            .takeWhile(reference.searchableColumns()::contains)
            .map(at -> reference.parentColumns().get(ofChild.indexOf(at)))
            .toList();
    return Lookup.of(
        index,
        parents.stream()
            .map(row -> ofParent.stream().<Object>map(at -> requireNonNull(row[at])).toList())
            .distinct()
            .toList());
  }

  /**
   * Lists the deleted rows that the index entries in these ranges have named. It includes erased
   * entries, because a failed erasure may have left their rows. It includes entries that still
   * exist, because a unique entry may have gone to another row. If the former rows of an entry are
   * not all known, a scan of the table follows.
   */
  private Iterator<Listed> byEntries(Index index, List<ScanRange> ranges) {
    List<String> fields = index.isUnique() ? List.of(EntryCodec.ROW_FIELD) : List.of();
    AtomicBoolean needsScan = new AtomicBoolean();
    Iterator<List<ScanRange>> named =
        Iterators.transform(
            Iterators.partition(
                cascade.calls().listPast(index.entries().spec(), ranges, fields), ENTRIES_PER_STEP),
            entries -> {
              needsScan.compareAndSet(false, !entries.stream().allMatch(Listed::isComplete));
              return entries.stream()
                  .flatMap(entry -> rowsOf(entry).stream())
                  .distinct()
                  .map(ScanRange::of)
                  .toList();
            });
    // The filter is lazy, so it reads needsScan only after all entries were listed.
    Iterator<List<ScanRange>> scan =
        Iterators.filter(Iterators.singletonIterator(ALL), any -> needsScan.get());
    return Iterators.concat(
        Iterators.transform(Iterators.concat(named, scan), some -> list(index.table(), some)));
  }

  private Iterator<Listed> list(Table table, Collection<ScanRange> ranges) {
    Iterator<Listed> rows = cascade.calls().listDeleted(table.spec(), ranges, 1, fieldsOf(table));
    return Iterators.concat(
        Iterators.transform(
            Iterators.partition(rows, Sweep.KEYS_PER_TRANSACTION),
            some -> withLostVersions(table, some).iterator()));
  }

  /**
   * Adds the last versions that the leader no longer has, from other replicas. A leader can lose
   * history, for example to a full disk, while other replicas go on showing it. Only they can tell
   * whose child such a row was. The rows stay as they are if the leader has all their last versions
   * ({@code isComplete}), if the search needs no field, or if the format level lacks that request.
   */
  private List<Listed> withLostVersions(Table table, List<Listed> rows) {
    List<Key> lost = rows.stream().filter(row -> !row.isComplete()).map(Listed::key).toList();
    Set<String> fields = fieldsOf(table);
    if (lost.isEmpty()
        || fields.isEmpty()
        || !cascade.store().isOn(FormatFeature.NARROW_ERASURES)) {
      return rows;
    }
    SetMultimap<Key, Document> found = cascade.calls().findLastVersions(table.spec(), lost, fields);
    rows.forEach(row -> found.putAll(row.key(), row.versions()));
    return Lists.transform(
        rows, row -> new Listed(row.key(), List.copyOf(found.get(row.key())), row.isComplete()));
  }

  /** The stored keys of the rows that have had an entry. */
  // A unique entry names its row in its document, so each version may name another row. Any other
  // entry has the row's key in its own key.
  static List<Key> rowsOf(Listed entry) {
    return Lists.transform(
        EntryCodec.isUnique(entry.key()) ? entry.versions() : List.of(Document.EMPTY),
        version -> EntryCodec.rowOf(new Row(entry.key(), version)));
  }

  /** The stored fields that a search fetches: those of unique indexes and foreign keys. */
  private Set<String> fieldsOf(Table table) {
    return Stream.concat(
            table.allIndexes().stream().filter(Index::isUnique).map(Index::inputs),
            cascade.reach().schema().referencesFrom(table).stream().map(Reference::childColumns))
        .flatMap(List::stream)
        .map(at -> table.columns().get(at).field())
        .collect(Collectors.toSet());
  }

  private static Iterator<@Nullable Object[]> decode(Table table, Iterator<Listed> rows) {
    return Iterators.concat(Iterators.transform(rows, row -> decode(table, row).iterator()));
  }

  /** A row without known versions has nulls outside its key. */
  private static List<@Nullable Object[]> decode(Table table, Listed row) {
    return row.versions().isEmpty()
        ? Collections.singletonList(table.codec().decodeKey(row.key()))
        : Lists.transform(
            row.versions(), each -> table.codec().decode(row.key(), Chunks.withNulls(each)));
  }
}
