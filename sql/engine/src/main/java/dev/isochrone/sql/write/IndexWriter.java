package dev.isochrone.sql.write;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexTokens;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.WriteBatcher;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries of one index in step with its table. An entry is a row of the index's hidden
 * table, and names the indexed row. The row that a unique entry names at present is its
 * <b>holder</b>.
 *
 * <p>The transaction locks a unique entry before it writes it, so the second writer of a value
 * waits for the first. In a table with homes by row, a unique value may also have a claim: a second
 * entry in the one home that decides whether the value is free. This class writes those, too.
 *
 * <p>A {@code RowEdit.Phase} says whether a call removes the old entries, adds the new ones, or
 * does both. A large statement makes one pass for each, so that rows can swap unique values.
 *
 * <p>A unique index that includes the {@code home_of} column has no claims, because equal values
 * then mean the same parent, and so normally the same home. {@link CrossHomeDuplicates} looks for
 * duplicates among the children that are not in their parent's home.
 */
public final class IndexWriter {
  private final Index index;

  /** The hidden table with the entries. In contrast, {@code index.spec()} is the indexed table. */
  private final TableSpec spec;

  private final SqlTransaction transaction;
  private final Context context;
  private final TableReader reader;

  public IndexWriter(Index index, SqlTransaction transaction, Context context) {
    this.index = index;
    this.spec = index.entries().spec();
    this.transaction = transaction;
    this.context = context;
    this.reader = new TableReader(transaction, context);
  }

  /**
   * Indexes rows that existed before the index. The transaction must have locked or validated them.
   */
  public void fill(List<@Nullable Object[]> rows) {
    write(
        insertsOf(rows),
        RowEdit.Phase.BOTH,
        row -> {
          throw Violations.existingDuplicate(index, row, context);
        });
    new CrossHomeDuplicates(index, transaction, context).checkExisting(rows);
  }

  /** Removes the entries of rows that the transaction has deleted. */
  public void remove(List<@Nullable Object[]> rows) {
    apply(Lists.transform(rows, row -> new RowEdit(row, null)), RowEdit.Phase.BOTH);
  }

  /**
   * Writes the entries of locked rows again, but not their claims, or the copies in a global
   * table's other homes. Returns the keys of the rows whose unique values another row has.
   */
  public List<Key> restore(List<@Nullable Object[]> rows) {
    List<Key> duplicates = new ArrayList<>();
    writeOwn(insertsOf(rows), RowEdit.Phase.BOTH, row -> duplicates.add(RowCodec.keyOf(row)));
    return duplicates;
  }

  /** Follows changes that the transaction has written to the table. */
  void apply(List<RowEdit> changes, RowEdit.Phase phase) {
    write(
        changes,
        phase,
        row -> {
          throw Violations.duplicate(index, row, context);
        });
  }

  /**
   * Like {@code apply}, for a deferrable unique index. It returns the rows whose values other rows
   * have. Those get provisional entries, whose keys end with the row's key and so don't collide. No
   * transaction commits such entries: it must first {@link #settle} them.
   */
  List<@Nullable Object[]> applyWithDuplicates(List<RowEdit> changes, RowEdit.Phase phase) {
    List<@Nullable Object[]> duplicates = new ArrayList<>();
    forEachSpace(
        changes, (writer, edits) -> duplicates.addAll(writer.writeProvisionally(edits, phase)));
    return duplicates;
  }

  private List<@Nullable Object[]> writeProvisionally(List<RowEdit> changes, RowEdit.Phase phase) {
    List<@Nullable Object[]> duplicates = new ArrayList<>();
    writeOwn(changes, phase, duplicates::add);
    WriteBatcher batcher = new WriteBatcher(transaction.table(spec));
    for (@Nullable Object[] row : duplicates) {
      batcher.put(
          provisional(index.entry(row).orElseThrow())
              .orElseThrow(() -> Violations.entryTooLarge(index)));
    }
    batcher.flush();
    return duplicates;
  }

  /** Gives those of these rows that still exist their unique entries, or refuses a duplicate. */
  void settle(List<Key> keys) {
    List<@Nullable Object[]> rows =
        reader.get(index.table(), keys, Guard.NONE).stream().flatMap(Optional::stream).toList();
    WriteBatcher batcher = new WriteBatcher(transaction.table(spec));
    for (Index each : index.withClaims()) {
      rows.forEach(row ->
          each.entry(row).flatMap(this::provisional).map(Row::key).ifPresent(batcher::delete));
    }
    batcher.flush();
    apply(insertsOf(rows), RowEdit.Phase.BOTH);
    var duplicates = new CrossHomeDuplicates(index, transaction, context).duplicates(rows);
    if (!duplicates.isEmpty()) {
      throw Violations.duplicate(index, duplicates.get(0), context);
    }
  }

  /**
   * The provisional form of an entry. Empty if the index is not deferrable, or the key would be too
   * long.
   */
  private Optional<Row> provisional(Row entry) {
    return Optional.of(entry)
        .filter(any -> index.isDeferrable())
        .map(EntryCodec::provisional)
        .filter(other -> KeyValues.fits(other.key()));
  }

  private static List<RowEdit> insertsOf(List<@Nullable Object[]> rows) {
    return rows.stream().map(row -> new RowEdit(null, row)).toList();
  }

  static Optional<Row> newEntry(Index index, @Nullable Object[] row, Runnable checkCancelled) {
    Optional<Row> entry = index.entry(row, checkCancelled);
    if (entry.isPresent() && !KeyValues.fits(entry.get().key())) {
      throw Violations.entryTooLarge(index);
    }
    return entry;
  }

  /**
   * The entry of a row's old version. An index under construction has no entry for a row that is
   * too large, or for which its expression fails with a data exception (SQLSTATE class 22).
   */
  Optional<Row> oldEntry(@Nullable Object[] row) {
    try {
      return index.entry(row, context::checkCancelled).filter(entry -> KeyValues.fits(entry.key()));
    } catch (SqlException e) {
      if (index.isValid() || !e.state().code().startsWith("22")) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Writes the entries and claims for edits. A new row whose unique values another row has gets no
   * entry, and goes to {@code onDuplicate}.
   */
  private void write(
      List<RowEdit> changes, RowEdit.Phase phase, Consumer<@Nullable Object[]> onDuplicate) {
    forEachSpace(changes, (writer, edits) -> writer.writeOwn(edits, phase, onDuplicate));
  }

  /**
   * Calls an action for each set of entries that the edits affect: once for each home of a global
   * table, or else for the index's own entries and then for its claims.
   */
  private void forEachSpace(List<RowEdit> changes, BiConsumer<IndexWriter, List<RowEdit>> action) {
    Table table = index.table();
    if (table.isGlobal()) {
      table
          .homes()
          .forEach(
              home -> action.accept(this, Lists.transform(changes, each -> each.in(table, home))));
    } else {
      action.accept(this, changes);
      index
          .claims()
          .ifPresent(
              claims -> action.accept(new IndexWriter(claims, transaction, context), changes));
    }
  }

  /**
   * Writes one set of entries. It computes the entries to remove and to add, locks the unique ones,
   * and then deletes before it adds, so that rows can swap values.
   */
  private void writeOwn(
      List<RowEdit> changes, RowEdit.Phase phase, Consumer<@Nullable Object[]> onDuplicate) {
    if (index.isInverted()) {
      writeTokens(changes, phase);
      return;
    }
    List<Row> removed = new ArrayList<>();
    List<Row> added = new ArrayList<>();
    List<@Nullable Object[]> addedRows = new ArrayList<>();
    for (RowEdit change :
        Iterables.filter(changes, each -> each.affects(index.inputs()) || each.affectsKey())) {
      Optional<Row> old = change.before() == null ? Optional.empty() : oldEntry(change.before());
      Optional<Row> entry =
          change.after() == null
              ? Optional.empty()
              : newEntry(index, change.after(), context::checkCancelled);
      // The old entry goes if its key changes, or its row gets another key or is deleted. The
      // exception is the claim of a deleted row, which may be left behind.
      if (phase.removes()
          && (change.affectsKey() || !old.map(Row::key).equals(entry.map(Row::key)))) {
        old.filter(each -> change.after() != null || !isLeftBehind(each)).ifPresent(removed::add);
      }
      if (phase.adds() && entry.isPresent() && !entry.equals(old)) {
        added.add(entry.get());
        addedRows.add(change.after());
      }
    }
    Map<Key, Key> holders = lock(Iterables.concat(removed, added));
    WriteBatcher batcher = new WriteBatcher(transaction.table(spec));
    for (Row entry : removed) {
      // A unique entry is deleted only if it names this row. While the index is being filled, it
      // may name a duplicate of this row. In a deferrable index, this row may then have a
      // provisional entry, which is deleted instead.
      if (!EntryCodec.isUnique(entry.key())
          || holders.remove(entry.key(), EntryCodec.rowOf(entry))) {
        batcher.delete(entry.key());
      } else {
        provisional(entry).map(Row::key).ifPresent(batcher::delete);
      }
    }
    forgetLeftOver(holders, added);
    // The entries for which a duplicate was found. For these, `holders` now names the duplicate
    // instead of the real holder, so a further row with the value needs this set.
    Set<Key> taken = new HashSet<>();
    for (int i = 0; i < added.size(); i++) {
      Row entry = added.get(i);
      Key row = RowCodec.keyOf(addedRows.get(i));
      Key holder = EntryCodec.isUnique(entry.key()) ? holders.put(entry.key(), row) : null;
      // The entry names another row. That is a duplicate only if that row still has the value.
      if (holder != null && !holder.equals(row)) {
        batcher.flush();
        if (taken.contains(entry.key()) || holds(holder, entry.key())) {
          taken.add(entry.key());
          onDuplicate.accept(addedRows.get(i));
          continue;
        } else if (index.isClaims()) {
          // The claim is replaced because its holder is gone, but a failover could undo the
          // holder's deletion. Locking the holder's key makes this commit depend on that absence.
          var _ = transaction.table(index.spec()).get(List.of(holder), Guard.LOCK);
        }
      }
      batcher.put(entry);
    }
    batcher.flush();
  }

  /**
   * Removes from {@code holders} the claims that deleted rows have left behind, so that the new
   * rows can take these values. It finds them for all rows at once, so that no row needs a request
   * of its own. With a single holder that saves nothing, and {@code writeOwn} checks it with {@code
   * holds}.
   *
   * @param holders for each locked unique entry, the row that it names
   */
  private void forgetLeftOver(Map<Key, Key> holders, List<Row> added) {
    if (holders.size() < 2 || !mayLeaveBehind(index)) {
      return;
    }
    Map<Key, Key> named = new LinkedHashMap<>();
    for (Row entry : added) {
      Key holder = holders.get(entry.key());
      if (holder != null && !holder.equals(EntryCodec.rowOf(entry))) {
        named.put(entry.key(), holder);
      }
    }
    Set<Key> claims = new Duplicates(transaction, index.table()).leftOver(named);
    named.keySet().retainAll(claims);
    if (!named.isEmpty()) {
      // The commit must depend on the holders' absence, or a failover could bring them back.
      var _ =
          transaction
              .table(index.spec())
              .get(named.values().stream().distinct().toList(), Guard.LOCK);
      holders.keySet().removeAll(claims);
    }
  }

  /**
   * Updates an inverted index, which has one entry for each token of a value. For a row that keeps
   * its key, it writes only the tokens that differ. Rows with new keys are added last, because rows
   * can swap keys.
   */
  private void writeTokens(List<RowEdit> changes, RowEdit.Phase phase) {
    WriteBatcher batcher = new WriteBatcher(transaction.table(spec));
    List<@Nullable Object[]> arrivals = new ArrayList<>();
    for (RowEdit change : changes) {
      @Nullable Object[] before = change.before();
      @Nullable Object[] after = change.after();
      if (before == null || after == null || change.affectsKey()) {
        if (before != null && phase.removes()) {
          oldTokens(before)
              .forEach(token -> batcher.delete(index.entryOfToken(token, before).key()));
        }
        if (after != null && phase.adds()) {
          arrivals.add(after);
        }
      } else if (phase.adds() && change.affects(index.inputs())) {
        Set<Bytes> old = oldTokens(before);
        Set<Bytes> tokens = IndexTokens.of(index, after, context::checkCancelled);
        Sets.difference(old, tokens)
            .forEach(token -> batcher.delete(index.entryOfToken(token, before).key()));
        Sets.difference(tokens, old)
            .forEach(token -> batcher.put(index.entryOfToken(token, after)));
      }
    }
    arrivals.forEach(row -> index.allEntries(row, context::checkCancelled).forEach(batcher::put));
    batcher.flush();
  }

  /**
   * The tokens of a row's old version. An index under construction has none for a row whose value
   * exceeds a limit, or for which its expression fails.
   */
  private Set<Bytes> oldTokens(@Nullable Object[] row) {
    try {
      return IndexTokens.of(index, row, context::checkCancelled);
    } catch (SqlException e) {
      if (index.isValid() || !(e.isOfData() || e.state() == SqlState.PROGRAM_LIMIT_EXCEEDED)) {
        throw e;
      }
      return Set.of();
    }
  }

  /**
   * Whether deleting a row leaves this claim in place, which saves a write to another region. It
   * does if the claim is neither in the row's home nor in this region.
   */
  private boolean isLeftBehind(Row entry) {
    if (!mayLeaveBehind(index)) {
      return false;
    }
    String arbiter = HomeKeys.homeOf(entry.key());
    return !arbiter.equals(HomeKeys.homeOf(EntryCodec.rowOf(entry)))
        && !arbiter.equals(context.store().region().name());
  }

  /**
   * Whether the entries of an index are claims that a deletion need not remove. Only integers and
   * UUIDs qualify, because other values may be personal data.
   */
  public static boolean mayLeaveBehind(Index index) {
    return index.isClaims()
        && !index.isDeferrable()
        && index.keys().stream()
            .allMatch(
                key -> Stream.of(Types.INT4, Types.INT8, Types.UUID).anyMatch(key.type()::is));
  }

  /** Locks the unique ones among these entries, and returns the rows that they name at present. */
  private Map<Key, Key> lock(Iterable<Row> entries) {
    List<Key> keys =
        Streams.stream(entries).map(Row::key).filter(EntryCodec::isUnique).distinct().toList();
    Map<Key, Key> holders = new HashMap<>();
    if (!keys.isEmpty()) {
      Streams.forEachPair(
          keys.stream(),
          transaction.table(spec).get(keys, Guard.LOCK).stream(),
          (key, found) ->
              found.ifPresent(
                  document -> holders.put(key, EntryCodec.rowOf(new Row(key, document)))));
    }
    return holders;
  }

  /**
   * Whether a row still has the values of the entry that names it. This transaction has locked the
   * entry, and a writer of that row may be waiting for the entry. So waiting for the row could
   * deadlock.
   *
   * <p>If the transaction can release single locks, {@code isTaken} releases the entry while it
   * waits for the row, and has locked it again if it returns false. Otherwise the first read takes
   * no lock. Only if that read does not find the values, a second one locks the row and reads its
   * newest version.
   */
  private boolean holds(Key row, Key entry) {
    if (transaction.table(spec).canUnlock()) {
      return new Duplicates(transaction, index.table()).isTaken(index, entry);
    }
    // The first read uses the statement's snapshot, which still has a row that another part of this
    // statement has deleted. So it is skipped for a row that this statement has written
    // (`isHidden`).
    return (!transaction.table(index.spec()).isHidden(row)
            && read(row, entry, Guard.NONE).isPresent())
        || read(row, entry, Guard.LOCK).isPresent();
  }

  private Optional<@Nullable Object[]> read(Key row, Key entry, Guard guard) {
    return reader
        .get(index.table(), List.of(row), guard)
        .get(0)
        .filter(found -> TableReader.hasEntry(index, found, entry));
  }
}
