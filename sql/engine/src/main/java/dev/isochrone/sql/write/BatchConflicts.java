package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.UsedTable;
import dev.isochrone.sql.write.Duplicates.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the conflicting rows for a whole batch of {@code INSERT ... ON CONFLICT} in a few requests,
 * where {@link RowWriter#findConflict} needs some for each row. The <b>arbiters</b> are, as in
 * PostgreSQL, the unique indexes that {@code ON CONFLICT} names. A <b>value</b> is a primary key,
 * or the key of a unique entry of an index. Its <b>holder</b> is the row that has it.
 *
 * <p>{@code tryFind} takes three steps: it computes the values of the new rows ({@code prepare}),
 * finds and locks their holders ({@code findHolders}), and locks the values of the rows that have
 * none ({@code claim}). It handles only the <b>plain</b> case, in which no row would wait for a
 * lock, fail, or depend on an earlier row of the batch. A key that another transaction has locked
 * is <b>skipped</b> instead of awaited. If the case is not plain, it gives all locks back, and the
 * caller goes on with fewer rows.
 *
 * <p>The caller also collects the updates of {@code DO UPDATE}, and writes them together. This
 * class tracks their unique values, and says when the order of writes matters.
 */
public final class BatchConflicts {
  private final Context context;
  private final RowWriter writer;
  private final RowChecks checks;
  private final Table table;
  private final List<Index> arbiters;
  private final List<Index> uniqueIndexes;
  private final RowLockMode mode;

  /**
   * One action for each lock request of the running {@code tryFind}, which releases the locks that
   * the request has newly taken.
   */
  private final List<Runnable> undo = new ArrayList<>();

  /** The values by which the last batch has searched, {@linkplain #withoutHome without homes}. */
  private final Set<Value> searched = new HashSet<>();

  /** The unique values that the updates which are not written yet give up or take. */
  private final Set<Value> changing = new HashSet<>();

  /**
   * Creates a finder that locks the conflicting rows in {@code mode}, which is a write mode for
   * {@code DO UPDATE}.
   */
  public BatchConflicts(
      Context context,
      RowWriter writer,
      RowChecks checks,
      Table table,
      List<Index> arbiters,
      RowLockMode mode) {
    this.context = context;
    this.writer = writer;
    this.checks = checks;
    this.table = table;
    this.arbiters = Duplicates.withClaims(arbiters);
    this.uniqueIndexes =
        Stream.concat(
                Stream.of(table.primary()), table.allIndexes().stream().filter(Index::isUnique))
            .toList();
    this.mode = mode;
  }

  /**
   * Whether this class can serve the table: its rows have locks, or would have them if it were not
   * closed.
   */
  public boolean canFind() {
    return table.spec().attributes().isTransactional()
        && !table.spec().isMultiMaster()
        && !table.spec().placement().isMerging();
  }

  /**
   * Whether a new row has a unique value that an unwritten update gives up or takes. Its insert
   * must then follow those updates.
   */
  public boolean dependsOnUpdates(@Nullable Object[] row) {
    return !changing.isEmpty()
        && !Collections.disjoint(
            changing,
            valuesOf(
                table.codec().withKey(row, () -> RowWriter.randomKey(context)), uniqueIndexes));
  }

  /**
   * Notes an update that the caller will write later. An update that changes no input of a unique
   * index needs no note. Otherwise its values are those that it gives up or takes. If it shares one
   * with another unwritten update, their order matters, so this runs {@code flush} first.
   *
   * @return whether the results of {@code tryFind} for the later rows of the batch still hold. They
   *     don't if the update takes a value for which the batch has searched
   */
  public boolean beforeUpdate(@Nullable Object[] before, @Nullable Object[] after, Runnable flush) {
    checks.generate(after, context);
    RowEdit edit = new RowEdit(before, after);
    if (uniqueIndexes.stream().noneMatch(index -> edit.affects(index.inputs()))) {
      return true;
    }
    @Nullable Object[] keyed = requireNonNull(writer.replace(table, before, after).after());
    Set<Value> values =
        Sets.symmetricDifference(valuesOf(before, uniqueIndexes), valuesOf(keyed, uniqueIndexes));
    if (values.stream().anyMatch(changing::contains)) {
      flush.run();
    }
    changing.addAll(values);
    return Sets.difference(valuesOf(keyed, arbiters), valuesOf(before, arbiters)).stream()
        .noneMatch(searched::contains);
  }

  /** Notes that all updates are written. */
  public void onFlush() {
    changing.clear();
  }

  private Set<Value> valuesOf(@Nullable Object[] keyed, List<Index> indexes) {
    Set<Value> values = new HashSet<>();
    for (Index index : indexes) {
      Optional<Key> key =
          index.isKey()
              ? Optional.of(RowCodec.keyOf(keyed))
              : new IndexWriter(index, context.transaction(), context)
                  .oldEntry(keyed)
                  .map(Row::key)
                  .filter(EntryCodec::isUnique);
      key.ifPresent(found -> values.add(withoutHome(new Value(index, found))));
    }
    return values;
  }

  /**
   * Removes the home from a value's key, because equal values conflict even if their rows have
   * different homes.
   */
  private Value withoutHome(Value value) {
    return table.locality().isEmpty()
        ? value
        : new Value(value.index(), HomeKeys.withHome(value.key(), ""));
  }

  /**
   * Returns the conflicting row, if any, for each of these rows, as if they were written in this
   * order. Returns an empty list if this is not the plain case. The homes of the rows must be set.
   */
  public List<Optional<@Nullable Object[]>> tryFind(List<@Nullable Object[]> rows) {
    var _ = writer.writable(table);
    undo.clear();
    List<Candidate> candidates = prepare(rows);
    if (candidates.isEmpty() || !findHolders(candidates) || !claim(candidates)) {
      undo.forEach(Runnable::run);
      return List.of();
    }
    searched.clear();
    candidates.stream().flatMap(this::decidingValues).map(this::withoutHome).forEach(searched::add);
    // A global table was searched in its first home. The caller gets each holder with the home of
    // its own new row.
    return Streams.zip(
            rows.stream(),
            candidates.stream(),
            (row, candidate) ->
                Optional.ofNullable(candidate.holder)
                    .map(found ->
                        table.isGlobal()
                            ? HomeKeys.withHome(
                                table, found, (String) requireNonNull(row[table.homePosition()]))
                            : found))
        .toList();
  }

  /** A new row with its key, and the row that has one of its unique values. */
  private static final class Candidate {
    final @Nullable Object[] row;
    final List<Value> values;
    @Nullable Object @Nullable [] holder;

    Candidate(@Nullable Object[] row, List<Value> values) {
      this.row = row;
      this.values = values;
    }
  }

  /**
   * Checks the rows, and computes their keys and unique values. Returns an empty list if a row is
   * invalid. A row of a global table gets the table's first home, where all its writers meet.
   */
  private List<Candidate> prepare(List<@Nullable Object[]> rows) {
    Duplicates duplicates = new Duplicates(context.transaction(), table);
    List<Candidate> candidates = new ArrayList<>();
    try {
      for (@Nullable Object[] row : rows) {
        checks.check(null, row, context);
        @Nullable Object[] keyed = table.codec().withKey(row, () -> RowWriter.randomKey(context));
        keyed = table.isGlobal() ? HomeKeys.withHome(table, keyed, table.homes().get(0)) : keyed;
        Key key = RowCodec.keyOf(keyed);
        if (!KeyValues.fits(key)) {
          return List.of();
        }
        candidates.add(
            new Candidate(
                keyed, duplicates.valuesOf(keyed, key, arbiters, context::checkCancelled)));
      }
      return candidates;
    } catch (SqlException e) {
      if (e.isOfData()) {
        return List.of();
      }
      throw e;
    }
  }

  /**
   * Finds and locks the stored rows that conflict with the candidates. It first reads the values of
   * the arbiters, without waiting for or keeping locks if the transaction allows that. {@code
   * taken} then has the first value of each candidate that some row has, and {@code named} has the
   * primary key of that row. Last, it locks these rows.
   *
   * <p>Returns false unless this is the plain case. It is not if a value has a writer, if a holder
   * is locked, gone or large, or if a holder no longer has its value.
   */
  private boolean findHolders(List<Candidate> candidates) {
    Map<Value, LockedRow> stored =
        lock(candidates.stream().flatMap(this::decidingValues), RowLockMode.NONE);
    if (stored.values().stream().anyMatch(LockedRow::isSkipped)) {
      return false;
    }
    Set<Value> present = takenAmong(stored);
    Map<Value, Value> named = new LinkedHashMap<>();
    Map<Candidate, Value> taken = new LinkedHashMap<>();
    for (Candidate each : candidates) {
      decidingValues(each)
          .filter(present::contains)
          .findFirst()
          .ifPresent(value -> taken.put(each, value));
    }
    for (Value value : taken.values()) {
      Key row =
          value.index().isKey()
              ? value.key()
              : Duplicates.rowOf(value.key(), requireNonNull(stored.get(value))).orElseThrow();
      named.put(value, new Value(table.primary(), row));
    }
    Map<Value, LockedRow> holders = lock(named.values().stream(), mode);
    // Fewer holders than candidates with a holder means that two candidates would update the same
    // row. That is no plain case.
    if ((mode.isWrite() && holders.size() < taken.size())
        || !holders.values().stream().allMatch(BatchConflicts::isSmallRow)) {
      return false;
    }
    for (Map.Entry<Candidate, Value> each : taken.entrySet()) {
      Value value = each.getValue();
      Value row = requireNonNull(named.get(value));
      @Nullable Object[] holder =
          table
              .codec()
              .decode(row.key(), requireNonNull(holders.get(row)).document().orElseThrow());
      if (!value.index().isKey() && !TableReader.hasEntry(value.index(), holder, value.key())) {
        return false;
      }
      each.getKey().holder = holder;
    }
    return true;
  }

  /** The values that some row has. A claim that a deleted row has left behind does not count. */
  private Set<Value> takenAmong(Map<Value, LockedRow> stored) {
    Set<Value> taken = new HashSet<>();
    Map<Value, Key> claims = new LinkedHashMap<>();
    stored.forEach((value, row) -> {
      row.document().ifPresent(any -> taken.add(value));
      if (IndexWriter.mayLeaveBehind(value.index())) {
        Duplicates.rowOf(value.key(), row).ifPresent(named -> claims.put(value, named));
      }
    });
    taken.removeAll(new Duplicates(context.transaction(), table).leftOver(claims));
    return taken;
  }

  /**
   * Whether a row is locked, exists, and has no large values. A batch of rows with large values
   * might not fit the memory.
   */
  private static boolean isSmallRow(LockedRow row) {
    return !row.isSkipped()
        && row.document().filter(found -> Chunks.references(found).isEmpty()).isPresent();
  }

  /** A candidate's values in the arbiters, which decide whether it conflicts. */
  private Stream<Value> decidingValues(Candidate candidate) {
    return candidate.values.stream().filter(value -> arbiters.contains(value.index()));
  }

  /**
   * Locks the values of the rows that will be inserted. A candidate may also conflict with an
   * earlier one of the batch, which is plain only for {@code DO NOTHING}. The name has nothing to
   * do with the index entries that are called claims.
   *
   * <p>Returns false unless this is the plain case. For that, all locks must be free, and no row
   * may have taken one of the values since {@code findHolders}. Nor may a child of the same parent
   * have one of them in another home, which {@code CrossHomeDuplicates} checks.
   */
  private boolean claim(List<Candidate> candidates) {
    Map<Value, Candidate> owners = new HashMap<>();
    List<Candidate> inserted = new ArrayList<>();
    for (Candidate each : candidates) {
      Candidate earlier =
          decidingValues(each).map(owners::get).filter(Objects::nonNull).findFirst().orElse(null);
      if (earlier != null && mode.isWrite()) {
        return false;
      } else if (earlier != null) {
        each.holder = earlier.row;
      } else if (each.holder == null) {
        each.values.forEach(value -> owners.put(value, each));
        inserted.add(each);
      }
    }
    List<@Nullable Object[]> rows = Lists.transform(inserted, each -> each.row);
    Map<Value, LockedRow> locked =
        lock(inserted.stream().flatMap(each -> each.values.stream()), RowLockMode.WRITE);
    return locked.values().stream().noneMatch(LockedRow::isSkipped)
        && takenAmong(locked).isEmpty()
        && arbiters.stream()
            .allMatch(index ->
                new CrossHomeDuplicates(index, context.transaction(), context)
                    .duplicates(rows)
                    .isEmpty());
  }

  /**
   * Locks values, with one request for each index. It skips locked values instead of waiting,
   * unless the transaction can't give locks back.
   */
  private Map<Value, LockedRow> lock(Stream<Value> values, RowLockMode wanted) {
    SqlTransaction transaction = context.transaction();
    LockWait wait =
        transaction.table(table.spec()).canUnlock() ? LockWait.SKIP_LOCKED : LockWait.WAIT;
    Map<Value, LockedRow> locked = new HashMap<>();
    Multimaps.index(values.distinct().iterator(), Value::index)
        .asMap()
        .forEach((index, some) -> {
          List<Key> keys = some.stream().map(Value::key).toList();
          UsedTable target = transaction.table(some.iterator().next().spec());
          List<LockedRow> rows =
              index.isKey()
                  ? new RowLocker(transaction, table).lock(keys, wanted, wait)
                  : target.lock(keys, wanted, wait);
          Streams.forEachPair(some.stream(), rows.stream(), locked::put);
          List<Key> fresh =
              some.stream()
                  .filter(value -> requireNonNull(locked.get(value)).isNew())
                  .map(Value::key)
                  .toList();
          // A row of a global table was locked under its keys in all homes, so all of these are
          // released.
          undo.add(() -> target.unlock(index.isKey() ? HomeKeys.replicas(table, fresh) : fresh));
        });
    return locked;
  }
}
