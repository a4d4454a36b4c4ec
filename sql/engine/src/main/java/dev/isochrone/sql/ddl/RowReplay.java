package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.ChunkReader;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.WriteBatcher;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.write.Defaults;
import dev.isochrone.sql.write.EditBatcher;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays a transaction that a failover has lost: writes its rows again, as one statement. It
 * changes no other rows, because the lost rows already include the effects of the transaction's
 * cascades.
 *
 * <p>Each row has three versions: the <b>base</b> before the lost transaction, the <b>lost</b> one
 * that the transaction wrote, and the <b>present</b> one. Unless it may overwrite, the replay
 * refuses if any present row differs from its base. The table may have been altered since, so lost
 * rows are converted to its present columns and keys.
 */
public final class RowReplay {

  /**
   * A lost version of a stored row, or of a <b>chunk</b>: a further row that holds a piece of a
   * large value.
   *
   * @param document empty if the lost transaction has deleted the row
   * @param base what the row must be before the replay; empty for no row
   * @param isChanged whether the row is known to have changed; it then has no base
   */
  public record Write(
      Key key, Optional<Document> document, Optional<Document> base, boolean isChanged) {}

  private static final String CHANGED =
      "has a row that has changed since, or that lacks an earlier lost transaction; replay that first. 'isochrone lost show' has each row's base, lost and present value. Then correct the rows with SQL and drop the transaction, or add --overwrite, which destroys all that was written to its rows since the failover";
  private static final String WRITTEN =
      "has changed, and all rows have their lost values already; see 'isochrone lost show'. If a replay was interrupted, --overwrite finishes it";

  private final Library library;
  private final Context context;
  private final RowWriter writer;
  private final boolean overwrites;

  /**
   * A table with a row that differs from its base, but has its lost values already; null if none
   * was found. That can come from an earlier replay, or from another {@code n = n + 1}. The replay
   * then goes on, to learn whether all rows are like that, and refuses at the end.
   */
  private @Nullable OfTable changed;

  /** Whether all rows so far had their lost values already. */
  private boolean areAllWritten = true;

  public RowReplay(Library library, Context context, boolean overwrites) {
    this.library = library;
    this.context = context;
    this.writer = new RowWriter(library, context);
    this.overwrites = overwrites;
  }

  /**
   * The table in use that a lost write belongs to now: {@code stored} itself, or the table that has
   * taken its place, for example in a rewrite. Empty if there is none.
   */
  public static Optional<Table> successor(Schema schema, TableSpec stored) {
    return stored.dropped().isEmpty()
        ? schema.table(stored.name()).filter(live -> live.spec().id() == stored.id())
        : schema.stored().all().stream()
            .filter(live -> PastRows.areFormsOfOneTable(stored, live))
            .findAny()
            .flatMap(live -> schema.table(live.name()));
  }

  /** Takes the writes, grouped by their original tables. After an exception, roll back. */
  public void run(Map<TableSpec, List<Write>> writes) {
    writes.entrySet().stream()
        .map(each -> new OfTable(each.getKey(), each.getValue()))
        .sorted(Comparator.comparingInt(each -> ancestors(each.table)))
        .forEach(OfTable::write);
    if (changed != null) {
      throw changed.refusal(areAllWritten ? WRITTEN : CHANGED);
    }
    writer.finishWithoutActions();
  }

  /**
   * The stored rows that a replay of these writes would replace, in the table's {@link #successor}.
   * It takes no locks.
   */
  public List<Optional<Document>> findPresent(TableSpec stored, List<Key> lost) {
    return new OfTable(stored, List.of()).findPresent(lost);
  }

  /**
   * Counts a table and those from which it takes its homes. Sorting by this count puts such parents
   * before their children.
   */
  private int ancestors(Table table) {
    Set<Long> seen = new HashSet<>();
    Optional<Table> next = Optional.of(table);
    while (next.isPresent() && seen.add(next.get().id())) {
      next = Reference.ofHomes(context.schema(), next.get()).map(Reference::parent);
    }
    return seen.size();
  }

  /** Replays the writes of one table. */
  private final class OfTable {
    private final SqlTransaction transaction = context.transaction();
    private final Table table;

    /** The definition by which the lost rows are read. */
    private final Table former;

    private final List<Write> writes = new ArrayList<>();
    private final Map<Key, Document> chunks = new HashMap<>();

    OfTable(TableSpec stored, List<Write> all) {
      this.table =
          successor(context.schema(), stored)
              .orElseThrow(() -> SqlState.SERIALIZATION_FAILURE.error("a table has changed"));
      this.former = PastRows.formOf(table, stored, context.store(), context.schema());
      // A global table has each row under every home. One of those writes is enough.
      Set<Key> global = new HashSet<>();
      for (Write write : all) {
        if (Chunks.isChunk(stored, write.key())) {
          write.document().ifPresent(chunk -> chunks.put(write.key(), chunk));
        } else if (!former.isGlobal() || global.add(HomeKeys.withoutHome(write.key()))) {
          writes.add(write);
        }
      }
    }

    void write() {
      context.locks().lockTable(table.spec(), LockMode.ROW_EXCLUSIVE);
      List<Key> keys = presentKeys(Lists.transform(writes, Write::key));
      // Keys that differed only in their homes can become equal in the present table, and two lost
      // rows would then be one.
      require(
          Set.copyOf(keys).size() == keys.size(),
          "has another locality since; write the rows with SQL");
      var _ = new RowLocker(transaction, table).lock(keys, RowLockMode.WRITE, LockWait.WAIT);
      require(
          transaction.table(table.spec()).lockUnerased(keys).size() == keys.size(),
          "has erased rows since, which must not return; write the others with SQL");
      if (table.spec().attributes().hasDefinition()) {
        writeRows(keys);
      } else {
        writeDocuments(keys);
      }
    }

    List<Optional<Document>> findPresent(List<Key> lost) {
      return follow(
          presentKeys(lost), keys -> transaction.table(table.spec()).get(keys, Guard.NONE));
    }

    /**
     * Writes the stored documents of a table without a definition. Such a table has no constraints,
     * and decoding its rows into columns would not keep every value.
     */
    private void writeDocuments(List<Key> keys) {
      var present = transaction.table(table.spec()).get(keys, Guard.LOCK);
      WriteBatcher batcher = new WriteBatcher(transaction.table(table.spec()));
      for (int i = 0; i < keys.size(); i++) {
        Write write = writes.get(i);
        Key key = keys.get(i);
        checkUnchanged(write, present.get(i)::equals);
        write
            .document()
            .ifPresentOrElse(
                row -> batcher.put(new StoreTransaction.Row(key, row)), () -> batcher.delete(key));
      }
      batcher.flush();
    }

    private void writeRows(List<Key> keys) {
      TableReader reader = new TableReader(transaction, context);
      List<Optional<@Nullable Object[]>> found =
          follow(keys, some -> reader.get(table, some, Guard.LOCK));
      List<@Nullable Object[]> deleted = new ArrayList<>();
      EditBatcher updates = writer.edit(table);
      List<@Nullable Object[]> inserted = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        Write write = writes.get(i);
        Optional<@Nullable Object[]> present = found.get(i);
        checkUnchanged(write, version -> isSame(write.key(), version, present));
        if (write.document().isEmpty()) {
          present.ifPresent(deleted::add);
          continue;
        }
        var row = decode(write.key(), write.document().get(), present);
        require(
            row.isPresent(), "lacks a large value that a lost row had; write the rows with SQL");
        present.ifPresentOrElse(
            old -> updates.update(old, row.orElseThrow()), () -> inserted.add(row.orElseThrow()));
      }
      // A deletion needs the stronger lock, which waits for the transactions that have written
      // children of the row.
      new RowLocker(transaction, table).lockKeys(deleted);
      writer.delete(table, deleted);
      updates.finish();
      writer.reinsert(table, inserted);
    }

    /**
     * Reads rows, and looks in the other homes for those that have moved since. If the lost
     * transaction has moved a row itself, its keys name that row in two homes, and each key is read
     * as it is.
     */
    private <T> List<Optional<T>> follow(
        List<Key> keys, Function<List<Key>, List<Optional<T>>> get) {
      boolean mayHaveMoved =
          table.isByRow()
              && keys.stream().map(HomeKeys::withoutHome).distinct().count() == keys.size();
      return mayHaveMoved ? HomeKeys.findInAnyHome(table, keys, get) : get.apply(keys);
    }

    /**
     * Compares a present row with its base, unless the replay may overwrite. A row that differs
     * from its base always makes the replay fail. If it lacks its lost values too, this throws at
     * once. Otherwise it sets {@code changed}, and {@code run} throws at the end.
     *
     * @param isPresent tests whether a version equals the present row
     */
    private void checkUnchanged(Write write, Predicate<Optional<Document>> isPresent) {
      boolean isWritten = isPresent.test(write.document());
      areAllWritten &= isWritten;
      if (!overwrites && (write.isChanged() || !isPresent.test(write.base()))) {
        require(isWritten, CHANGED);
        changed = this;
      }
    }

    /**
     * Whether a lost or base version equals the present row. The version may be of a former
     * definition, so it is converted, and both are compared in the present table's encoding. Two
     * absent rows are equal.
     */
    private boolean isSame(Key key, Optional<Document> version, Optional<@Nullable Object[]> row) {
      Function<@Nullable Object[], Document> encode = each -> table.codec().encode(each).document();
      return (version.isEmpty() || row.isEmpty())
          ? version.isEmpty() == row.isEmpty()
          : decode(key, version.get(), row).map(encode).equals(row.map(encode));
    }

    private List<Key> presentKeys(List<Key> lost) {
      require(
          keyFields(former).equals(keyFields(table)),
          "has another key since; write the rows with SQL");
      return lost.stream().map(this::presentKey).toList();
    }

    /**
     * Converts a lost key to the key of the present table. A row of a global table, or one that had
     * no home, gets the home near this region.
     */
    private Key presentKey(Key lost) {
      @Nullable Object[] row = convert(lost, Document.EMPTY, at -> null);
      if (table.isGlobal() || (table.isByRow() && row[table.homePosition()] == null)) {
        row[table.homePosition()] = table.nearHome(context.store().region());
      }
      return RowCodec.keyOf(table.codec().withKey(row, () -> KeyValues.last(lost)));
    }

    /**
     * Decodes a lost or base version into a row of the present table. Columns that were added since
     * keep their present values, or get their defaults. Empty if a large value is neither among the
     * lost chunks nor in the present row.
     */
    private Optional<@Nullable Object[]> decode(
        Key key, Document stored, Optional<@Nullable Object[]> present) {
      Function<Key, Optional<Document>> find =
          chunk ->
              Optional.ofNullable(chunks.get(chunk))
                  .or(() -> present.flatMap(row -> chunkOf(row, chunk)));
      var reader =
          new ChunkReader(
              transaction, table.spec(), Guard.LOCK, keys -> Lists.transform(keys, find::apply));
      Document whole = reader.find(key, stored).orElse(null);
      if (whole == null) {
        return Optional.empty();
      }
      Defaults defaults = new Defaults(library, context);
      @Nullable Object[] row =
          convert(
              key, whole, at -> present.isPresent() ? present.get()[at] : defaults.of(table, at));
      if (present.isPresent() && table.locality().filter(Locality::isHidden).isPresent()) {
        // The home column is hidden, so it is no value of the user's. The row stays in the home
        // that it has now, even if it has moved since.
        row[table.homePosition()] = HomeKeys.homeOf(present.get());
      }
      return Optional.of(row);
    }

    /**
     * Reads the present row's chunk that corresponds to a lost chunk. The key of a chunk is that of
     * its row plus one component, and the row's key may have changed. The row is locked already, so
     * the guard {@code CLOSED} serves to read the present without a further lock.
     */
    private Optional<Document> chunkOf(@Nullable Object[] row, Key lostChunk) {
      List<KeyPart> parts = new ArrayList<>(RowCodec.keyOf(row).parts());
      parts.add(KeyValues.last(lostChunk));
      return transaction.table(table.spec()).get(List.of(new Key(parts)), Guard.CLOSED).get(0);
    }

    /**
     * Converts a stored row of the former definition to the present columns. The last element of
     * the result is the lost key.
     *
     * @param added gives the values of the columns that were added since
     */
    private @Nullable Object[] convert(Key key, Document stored, RowUndrop.Added added) {
      @Nullable Object[] old = former.codec().decode(key, stored);
      @Nullable Object[] row = new Object[table.columns().size() + 1];
      List<Integer> numbers = Lists.transform(former.columns(), SqlColumn::number);
      for (int i = 0; i < table.columns().size(); i++) {
        SqlColumn column = table.columns().get(i);
        int at = numbers.indexOf(column.number());
        row[i] = at < 0 ? added.valueAt(i) : cast(old[at], former.columns().get(at), column);
      }
      row[row.length - 1] = key;
      return row;
    }

    /**
     * Converts a value to the present type of its column. Refuses if a rewrite has computed the
     * column's values anew since the lost write: {@code versionOf} identifies the last such
     * rewrite, and a cast could not repeat its computation.
     */
    private @Nullable Object cast(@Nullable Object value, SqlColumn from, SqlColumn to) {
      require(
          former.spec().attributes().ancestry().versionOf(from.field())
              == table.spec().attributes().ancestry().versionOf(to.field()),
          "has a column whose values were computed anew since; write the rows with SQL");
      if (value == null || from.type().equals(to.type())) {
        return value;
      }
      return Casts.find(from.type(), to.type(), Casts.Use.ASSIGNMENT)
          .map(cast -> cast.apply(value, context))
          .orElseGet(() -> to.type().parse(from.type().format(value, context), context));
    }

    private void require(boolean condition, String problem) {
      if (!condition) {
        throw refusal(problem);
      }
    }

    SqlException refusal(String problem) {
      String message = "table \"%s\" %s".formatted(table.name(), problem);
      return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error("%s", message)
          .causedBy(Refusal.of(RefusalCode.CONDITION_FAILED, message));
    }
  }

  private static List<String> keyFields(Table table) {
    int homes = table.locality().isPresent() ? 1 : 0;
    return table.spec().key().stream().skip(homes).map(KeyColumn::name).toList();
  }
}
