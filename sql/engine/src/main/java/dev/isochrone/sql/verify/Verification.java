package dev.isochrone.sql.verify;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.ChunkReader;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.verify.Finding.Problem;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.IndexWriter;
import dev.isochrone.sql.write.KnownParents;
import dev.isochrone.sql.write.ReferenceReader;
import dev.isochrone.sql.write.RowProgress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the indexes or foreign keys of one table against its rows, and can repair the indexes. It
 * reads one snapshot, in batches and without locks. Not thread-safe.
 *
 * <p>For indexes, a first pass sums up the entries that the rows should have and those that are
 * stored, by groups of keys ({@code EntrySums}). Only if a group differs, further passes look up
 * its entries one by one, to find the missing and the surplus ones.
 *
 * <p>A global table stores each row once under every home. This class calls these rows
 * <b>replicas</b>; they are unrelated to the replicas of a partition.
 */
public final class Verification {
  /** Bounds the entries whose rows are in memory at once. */
  private static final int ENTRIES_MAX = 500;

  /** The number of expected entries that are looked up at once. */
  private static final int WANTED_MAX = 4_000;

  private final Context context;
  private final Table table;
  private final boolean repairs;
  private final SqlTransaction transaction;
  private final Map<List<Object>, Finding> findings = new LinkedHashMap<>();

  private Verification(Context context, Table table, boolean repairs) {
    this.context = context;
    this.table = table;
    this.repairs = repairs;
    this.transaction =
        SqlTransaction.beginBounded(context.store(), WriteConcern.HOME, context::checkCancelled);
  }

  /** Checks the valid indexes, and the replicas of a global table. A repair changes no row. */
  public static List<Finding> ofIndexes(Context context, Table table, boolean repairs) {
    return hasIndexes(table)
        ? new Verification(context, table, repairs).run(Verification::checkIndexes)
        : List.of();
  }

  /**
   * Checks that the table's rows have parents for all its valid foreign keys. It trusts the indexes
   * of the parents.
   */
  public static List<Finding> ofForeignKeys(Context context, Table table) {
    return hasForeignKeys(table)
        ? new Verification(context, table, /* repairs= */ false).run(Verification::checkForeignKeys)
        : List.of();
  }

  public static boolean hasForeignKeys(Table table) {
    return table.parts(Part.ForeignKey.class).stream().anyMatch(Part::isValid);
  }

  /** Whether {@link #ofIndexes} has anything to check. */
  public static boolean hasIndexes(Table table) {
    return table.spec().attributes().isTransactional()
        && (table.isGlobal() || !indexesOf(table).isEmpty());
  }

  private static List<Index> indexesOf(Table table) {
    return table.allIndexes().stream()
        .filter(index -> index.hasEntries() && index.isValid())
        .toList();
  }

  private List<Finding> run(Consumer<Verification> check) {
    try (transaction) {
      transaction.snapshot().pinAll(/* isLocal= */ false);
      check.accept(this);
      return List.copyOf(findings.values());
    }
  }

  /**
   * Reports <b>orphans</b>, the rows without a parent. If a key ties rows to the homes of their
   * parents, it also reports <b>strays</b>, the rows whose parent is in another home.
   */
  private void checkForeignKeys() {
    TableReader reader = new TableReader(transaction, context);
    Map<Reference, KnownParents> parents = new LinkedHashMap<>();
    for (Reference reference : context.schema().referencesFrom(table)) {
      if (reference.key().isValid()) {
        KnownParents known = KnownParents.ofAllChildren(context, reference);
        known.scanIfCheaper(reader, Guard.NONE);
        parents.put(reference, known);
      }
    }
    forEachBatch(rows -> {
      for (Map.Entry<Reference, KnownParents> known : parents.entrySet()) {
        Reference reference = known.getKey();
        String name = reference.key().name();
        ReferenceReader.StrayListener onStray =
            (row, parent) -> {
              if (reference.tiesHomes(context.schema())) {
                report(name, Problem.STRAY, RowCodec.keyOf(row));
              }
            };
        known
            .getValue()
            .orphans(rows, reader, Guard.NONE, onStray)
            .forEach(row -> report(name, Problem.ORPHAN, RowCodec.keyOf(row)));
      }
    });
    parents.values().forEach(KnownParents::close);
  }

  /**
   * Compares a scan of the rows with one of each index, and looks only at the groups that differ.
   *
   * <p>Each group of keys has a sum. The first pass adds the hash of each entry that a row should
   * have, and the scan of the index subtracts the hash of each stored entry. An index whose sums
   * are all zero is done. For the others, an entry is <b>suspect</b> if its group's sum is not
   * zero. A second pass over the rows then looks up their suspect entries, to find the missing
   * ones. A second scan of the index looks up the rows of its suspect entries, to find the surplus
   * ones.
   */
  private void checkIndexes() {
    Map<Index, EntrySums> sums = new LinkedHashMap<>();
    indexesOf(table).forEach(index -> sums.put(index, new EntrySums(context.random())));
    forEachBatch(rows -> {
      sums.forEach((index, own) ->
          index.withClaims().forEach(each -> entriesOf(each, rows).forEach(own::add)));
      if (table.isGlobal()) {
        compareReplicas(Lists.transform(rows, RowCodec::keyOf));
      }
    });
    sums.forEach((index, own) -> scan(index.entries().spec()).forEachRemaining(own::subtract));
    sums.values().removeIf(EntrySums::isBalanced);
    if (!sums.isEmpty()) {
      // The second pass over the rows reports the incomplete rows again, which would count them
      // twice.
      findings.values().removeIf(finding -> finding.problem() == Problem.INCOMPLETE);
      forEachBatch(rows ->
          sums.forEach(
              (index, own) -> index.withClaims().forEach(each -> findMissing(each, rows, own))));
    }
    sums.forEach((index, own) ->
        Iterators.partition(
                Iterators.filter(scan(index.entries().spec()), own::isSuspect), ENTRIES_MAX)
            .forEachRemaining(some -> findSurplus(index, some)));
  }

  private Stream<Row> entriesOf(Index index, List<@Nullable Object[]> rows) {
    return rows.stream().flatMap(row -> index.allEntries(row, context::checkCancelled));
  }

  private void findMissing(Index index, List<@Nullable Object[]> rows, EntrySums sums) {
    Iterators.partition(entriesOf(index, rows).filter(sums::isSuspect).iterator(), WANTED_MAX)
        .forEachRemaining(wanted -> compareEntries(index, wanted));
  }

  /**
   * Looks up entries that the index should have. An entry that is absent or differs is reported as
   * missing, with one exception. If the stored entry under its key names another row, and that row
   * exists and really has this entry, then two rows have the same unique value. That is reported as
   * a duplicate. A repair can find further duplicates among the missing entries.
   */
  private void compareEntries(Index index, List<Row> wanted) {
    TableSpec spec = index.entries().spec();
    List<Optional<Document>> stored =
        transaction.table(spec).get(wanted.stream().map(Row::key).toList(), Guard.NONE);
    List<Key> missing = new ArrayList<>();
    for (int i = 0; i < wanted.size(); i++) {
      Row entry = wanted.get(i);
      Row present = stored.get(i).map(document -> new Row(entry.key(), document)).orElse(null);
      if (entry.equals(present)) {
        continue;
      }
      if (present != null
          && !EntryCodec.rowOf(present).equals(EntryCodec.rowOf(entry))
          && withoutRows(index, List.of(present)).isEmpty()) {
        report(index.name(), Problem.DUPLICATE, EntryCodec.rowOf(entry));
      } else {
        missing.add(EntryCodec.rowOf(entry));
      }
    }
    if (repairs) {
      List<Key> duplicates =
          new IndexRepair(context, index).add(missing.stream().distinct().toList());
      duplicates.forEach(row -> report(index.name(), Problem.DUPLICATE, row));
      missing.removeAll(Set.copyOf(duplicates));
    }
    missing.forEach(row -> report(index.name(), Problem.MISSING, row));
  }

  /**
   * Finds the stored entries that no row accounts for. An index shares its hidden table with its
   * claims, so each kind is checked separately. Claims that a deletion may leave behind are no
   * error.
   */
  private void findSurplus(Index index, List<Row> entries) {
    for (Index each : index.withClaims()) {
      if (!IndexWriter.mayLeaveBehind(each)) {
        List<Row> surplus =
            withoutRows(
                each,
                entries.stream()
                    .filter(entry -> EntryCodec.isClaim(entry.key()) == each.isClaims())
                    .toList());
        if (repairs) {
          new IndexRepair(context, each).remove(surplus);
        }
        surplus.forEach(entry -> report(index.name(), Problem.SURPLUS, EntryCodec.rowOf(entry)));
      }
    }
  }

  /**
   * The entries whose rows are absent, or have other values. An entry is not listed if its row
   * lacks a chunk, because the row's values are then unknown.
   */
  private List<Row> withoutRows(Index index, List<Row> entries) {
    List<Key> keys = entries.stream().map(EntryCodec::rowOf).toList();
    List<Optional<Document>> rows = transaction.table(table.spec()).get(keys, Guard.NONE);
    return IntStream.range(0, keys.size())
        .filter(i ->
            rows.get(i).isEmpty()
                || decode(new Row(keys.get(i), rows.get(i).orElseThrow()))
                    .filter(row -> !TableReader.hasEntry(index, row, entries.get(i).key()))
                    .isPresent())
        .mapToObj(entries::get)
        .toList();
  }

  /**
   * Reports the rows of a global table whose replicas differ between its homes, or are absent in
   * some. The scan meets a row once in each home that has it. So that the row counts only once, it
   * is reported only for the key whose home is the first one that has the row.
   */
  private void compareReplicas(List<Key> keys) {
    var byRow =
        Lists.partition(
            transaction.table(table.spec()).get(HomeKeys.replicas(table, keys), Guard.NONE),
            table.homes().size());
    for (int i = 0; i < keys.size(); i++) {
      List<Optional<Document>> replicas = byRow.get(i);
      if (Set.copyOf(replicas).size() > 1
          && Iterables.indexOf(replicas, Optional::isPresent)
              == table.homes().indexOf(HomeKeys.homeOf(keys.get(i)))) {
        report(table.name(), Problem.DIVERGED, keys.get(i));
      }
    }
  }

  /** Passes on all whole rows. Each replica of a global row counts as a row. */
  private void forEachBatch(Consumer<List<@Nullable Object[]>> action) {
    Iterator<@Nullable Object[]> rows =
        Streams.stream(scan(table.spec()))
            .filter(stored -> !Chunks.isChunk(table.spec(), stored.key()))
            .flatMap(stored -> {
              Optional<@Nullable Object[]> row = decode(stored);
              if (row.isEmpty()) {
                report(table.name(), Problem.INCOMPLETE, stored.key());
              }
              return row.stream();
            })
            .iterator();
    try (RowProgress progress = RowProgress.ofPass(context, table, "verification", "verified")) {
      while (rows.hasNext()) {
        List<@Nullable Object[]> batch = Batches.take(rows);
        action.accept(batch);
        progress.add(batch.size());
        progress.giveWay();
      }
    }
  }

  private Iterator<Row> scan(TableSpec stored) {
    return transaction.table(stored).scan(RowScan.ALL.toEnd(), Guard.NONE);
  }

  /**
   * Decodes a row with its large values, which are stored in further rows, its chunks. Empty if a
   * chunk is missing.
   */
  private Optional<@Nullable Object[]> decode(Row stored) {
    context.checkCancelled();
    return new ChunkReader(transaction, table.spec(), Guard.NONE)
        .find(stored.key(), stored.document())
        .map(whole -> table.codec().decode(stored.key(), whole));
  }

  private void report(String name, Problem problem, Key row) {
    boolean isRepaired = repairs && (problem == Problem.MISSING || problem == Problem.SURPLUS);
    findings.merge(
        List.of(name, problem),
        new Finding(name, problem, 1, isRepaired ? 1 : 0, row),
        Finding::plus);
  }
}
