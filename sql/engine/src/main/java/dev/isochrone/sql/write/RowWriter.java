package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.transaction.ChunkWriter;
import dev.isochrone.sql.transaction.ConstraintId;
import dev.isochrone.sql.transaction.PendingChecks;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.workspace.Nesting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one statement, enforces their constraints and keeps their indexes. Every write
 * passes {@code apply}, which stores a batch of rows, updates the indexes ({@code IndexWriter}),
 * and notes the changes for the foreign keys. {@code finish} ends the statement with the foreign
 * keys' actions and checks, and the {@code AFTER} triggers.
 *
 * <p>A row is an array of its columns' values, and a stored row has its key as a last element. New
 * rows must have all columns, with defaults and assignment casts applied. A parameter named {@code
 * planned} is a table as the statement's plan knows it, which may be older than the schema.
 *
 * <p>In this class, a partition is one of {@code PARTITION BY}, and the <b>replicas</b> of a row
 * are its keys in all homes of a global table. The <b>arbiters</b> are the unique indexes of an
 * {@code ON CONFLICT}.
 *
 * <p>After an exception the statement's writes are incomplete, and must be rolled back.
 */
public final class RowWriter {
  private static final int BATCH_ROWS_MAX = 2_000;

  private final Library library;
  private final Context context;
  private final Schema schema;
  private final ForeignKeys foreignKeys;
  private final RowHomes homes;
  private final ChildMoves moves;
  private final Triggers triggers;

  /**
   * The number of this statement's write. Higher numbers belong to the statements that its triggers
   * and functions run; see {@link Nesting#nextStatement}.
   */
  private final long statement;

  /** Whether a statement around this one has checks that must wait for its own end. */
  private final boolean hasOuterChecks;

  private final boolean isRefresh;
  private boolean isOneBatch;
  private @Nullable UUID lastHiddenKey;
  private Listener listener = (table, isDeleted) -> {};

  /** How many rows were written, by table id, for reports of progress. */
  private final Map<Integer, RowProgress> written = new HashMap<>();

  public RowWriter(Library library, Context context) {
    this(library, context, /* isRefresh= */ false);
  }

  /** A writer that may change materialized views. */
  public static RowWriter forRefresh(Library library, Context context) {
    return new RowWriter(library, context, /* isRefresh= */ true);
  }

  private RowWriter(Library library, Context context, boolean isRefresh) {
    this.isRefresh = isRefresh;
    this.library = library;
    this.context = context;
    this.schema = context.schema();
    this.homes = new RowHomes(context, Guard.PRESENCE);
    this.triggers = new Triggers(library, context, this);
    this.statement = context.workspace().nesting().nextStatement();
    this.hasOuterChecks = pending().filter(PendingChecks::hasDue).isPresent();
    this.moves = new ChildMoves(context, this);
    this.foreignKeys =
        new ForeignKeys(context, schema, new Defaults(library, context), this, moves);
  }

  /**
   * Overrides the {@code ON DELETE} actions of foreign keys, and sets a listener for the rows that
   * change.
   */
  public void cascade(Function<Reference, Action> onDelete, Listener onRows) {
    foreignKeys.setOnDelete(onDelete);
    listener = onRows;
  }

  /** Hears of each written row. */
  public interface Listener {
    void onRow(Table table, boolean isDeleted);
  }

  public Triggers triggers() {
    return triggers;
  }

  public RowHomes homes() {
    return homes;
  }

  /** Returns the rows with their keys. */
  @CanIgnoreReturnValue
  public List<@Nullable Object[]> insert(Table planned, List<@Nullable Object[]> rows) {
    Table table = writable(planned);
    if (table.isPartitioned()) {
      return insertIntoPartitions(table, rows);
    }
    homes.place(table, rows);
    List<@Nullable Object[]> keyed = rows.stream().map(row -> prepare(table, row)).toList();
    if (isOneBatch) {
      new LocksAhead(context, table)
          .lockAll(keyed, reference -> foreignKeys.checksNow(table, reference));
    }
    insertWithKeys(table, keyed);
    return keyed;
  }

  private List<@Nullable Object[]> insertIntoPartitions(
      Table table, List<@Nullable Object[]> rows) {
    List<Table> destinations = rows.stream().map(row -> destinationOf(table, row)).toList();
    Map<Table, List<@Nullable Object[]>> groups = new LinkedHashMap<>();
    Streams.forEachPair(
        destinations.stream(),
        rows.stream(),
        (partition, row) -> groups.computeIfAbsent(partition, any -> new ArrayList<>()).add(row));
    isOneBatch &= groups.size() == 1;
    Map<Table, Iterator<@Nullable Object[]>> keyed = new HashMap<>();
    groups.forEach((partition, group) -> keyed.put(partition, insert(partition, group).iterator()));
    return destinations.stream()
        .map(partition -> requireNonNull(keyed.get(partition)).next())
        .toList();
  }

  /** The table that must store a new row of this one: itself, or a partition. */
  public Table destinationOf(Table table, @Nullable Object[] row) {
    return !table.isPartitioned()
        ? table
        : table
            .partitionMap()
            .ofRow(row)
            .orElseThrow(() -> Violations.noPartition(table, row, context));
  }

  void generate(Table table, @Nullable Object[] row) {
    RowChecks.of(library, context, table).generate(row, context);
  }

  /**
   * Refuses rows outside the bound of a partition of a partitioned table. Every kind of write
   * passes here.
   */
  private void checkBound(Table table, List<RowEdit> changes) {
    if (!changes.isEmpty()) {
      table.checkNotPartitioned("this kind of write");
    }
    Table parent = table.partitionParent().orElse(null);
    for (RowEdit change : parent == null ? List.<RowEdit>of() : changes) {
      if (change.after() != null
          && !requireNonNull(parent)
              .partitionMap()
              .ofRow(change.after())
              .equals(Optional.of(table))) {
        throw Violations.bound(table, change.after(), context);
      }
    }
  }

  /**
   * Promises that the statement inserts one batch, and waits for nothing else. {@code insert} can
   * then take all its locks in one request.
   */
  public void expectOneBatch() {
    isOneBatch = true;
  }

  /**
   * Inserts rows that end with a former key. If the table's key has a hidden, generated component,
   * the rows keep it.
   */
  public void reinsert(Table table, List<@Nullable Object[]> rows) {
    homes.place(table, rows);
    rows.forEach(row -> RowChecks.of(library, context, table).check(null, row, context));
    insertWithKeys(
        table,
        rows.stream()
            .map(row -> table.codec().withKey(row, () -> KeyValues.last(RowCodec.keyOf(row))))
            .toList());
  }

  /** Inserts rows that have their keys, and need no {@link RowChecks}. */
  public void insertWithKeys(Table planned, List<@Nullable Object[]> keyed) {
    Table table = writable(planned);
    for (List<@Nullable Object[]> batch : Lists.partition(keyed, BATCH_ROWS_MAX)) {
      context.checkCancelled();
      apply(table, batch.stream().map(row -> new RowEdit(null, row)).toList());
    }
  }

  /** Takes new rows with their homes, and returns them with their keys. */
  @CanIgnoreReturnValue
  public List<@Nullable Object[]> update(
      Table table, List<@Nullable Object[]> lockedRows, List<@Nullable Object[]> newRows) {
    List<RowEdit> changes = new ArrayList<>(lockedRows.size());
    for (int i = 0; i < lockedRows.size(); i++) {

      changes.add(replace(table, lockedRows.get(i), newRows.get(i)));
    }
    apply(table, changes);
    return Lists.transform(changes, change -> requireNonNull(change.after()));
  }

  public void delete(Table table, List<@Nullable Object[]> lockedRows) {
    apply(table, lockedRows.stream().map(row -> new RowEdit(row, null)).toList());
  }

  /** Moves the children with these keys to the homes of their parents. */
  public void gather(Reference reference, List<Key> strays) {
    moves.gather(reference, strays);
  }

  /** Begins updates or deletions of any number of rows. */
  public EditBatcher edit(Table planned) {
    return edit(planned, triggers.none(planned));
  }

  /** Begins updates or deletions of any number of rows, which fire these triggers. */
  public EditBatcher edit(Table planned, Triggers.Firing firing) {
    return new EditBatcher(this, context, writable(planned), firing);
  }

  /**
   * If the table is closed, reads in one batch what {@link #findConflict} would read row by row.
   * The homes of the rows must be set.
   */
  public void prefetchConflicts(
      Table planned, List<@Nullable Object[]> rows, List<Index> arbiters) {
    if (rows.size() > 1 && context.transaction().table(planned.spec()).isClosed()) {
      Table table = writable(planned);
      new Duplicates(context.transaction(), table)
          .prefetch(
              rows.stream().map(row -> prepare(table, row)).toList(),
              indexesOf(table, arbiters),
              context::checkCancelled);
    }
  }

  /**
   * Finds and locks a row that conflicts with a new row in one of these unique indexes. If there is
   * none, the values stay locked for the insert. The home of the new row must be set.
   */
  public Optional<@Nullable Object[]> findConflict(
      Table planned, @Nullable Object[] row, List<Index> indexes, RowLockMode mode) {
    Table table = writable(planned);
    List<Index> arbiters = indexesOf(table, indexes);
    @Nullable Object[] keyed = prepare(table, row);
    Duplicates duplicates = new Duplicates(context.transaction(), table);
    if (!table.isGlobal()) {
      Optional<@Nullable Object[]> found =
          duplicates.find(keyed, newKey(table, keyed), arbiters, mode, context::checkCancelled);
      for (Index index : arbiters) {
        found =
            found.or(() ->
                new CrossHomeDuplicates(index, context.transaction(), context)
                    .lockDuplicate(keyed, mode));
      }
      return found;
    }
    // All writers of a global table meet in its first home.
    @Nullable Object[] first = HomeKeys.withHome(table, keyed, table.homes().get(0));
    return duplicates
        .find(first, newKey(table, first), arbiters, mode, context::checkCancelled)
        .map(found -> HomeKeys.withHome(table, found, HomeKeys.homeOf(keyed)));
  }

  /**
   * Ends the statement: runs the actions of foreign keys, and the checks and triggers that are not
   * deferred.
   */
  public void finish() {
    foreignKeys.finish();
    // While the statement ran, it could still lock or write rows by the keys in its snapshot. So
    // the children of moved parents had to wait, because following their parents changes their
    // keys. They may follow now.
    context.workspace().nesting().setNeedsKeys(false);
    // If an outer statement has checks that must wait for its own end, all due checks are left to
    // that statement.
    pending().filter(any -> !hasOuterChecks).ifPresent(PendingChecks::runDue);
    triggers.finish();
  }

  /** Like {@code finish}, but as if all foreign keys had NO ACTION. */
  public void finishWithoutActions() {
    foreignKeys.disableActions();
    finish();
  }

  Optional<PendingChecks> pending() {
    return context.transaction().checks();
  }

  boolean isDeferred(PendingChecks.Check check) {
    return pending().filter(all -> all.modes().isDeferred(check)).isPresent();
  }

  /** Leaves a check to {@link #pending}, which must be present. */
  void postpone(PendingChecks.Check check, List<@Nullable Object[]> rows) {
    new CheckRunner(library, context, pending().orElseThrow()).add(check, rows);
  }

  /** Runs a postponed check, unless its constraint was dropped with the table at its other end. */
  void check(PendingChecks.Check check, List<@Nullable Object[]> rows) {
    Table table = tableOf(check);
    Predicate<Reference> isMeant = each -> ConstraintId.of(each).equals(check.constraint());
    switch (check.kind()) {
      case NEW_CHILD ->
          schema.referencesFrom(table).stream()
              .filter(isMeant)
              .forEach(each -> foreignKeys.checkParents(each, rows));
      case REMOVED_PARENT ->
          schema.referencesTo(table).stream()
              .filter(isMeant)
              .forEach(each -> foreignKeys.checkRemoved(each, rows));
      case MOVED_PARENT ->
          schema.referencesTo(table).stream()
              .filter(isMeant)
              .forEach(each -> rows.forEach(row -> moves.add(each, HomeKeys.homeOf(row), row)));
      case TRIGGER -> throw new IllegalStateException("a trigger fires before it becomes due");
      case DUPLICATE ->
          table.allIndexes().stream()
              .filter(index -> index.definition().number() == check.constraint().number())
              .forEach(index ->
                  new IndexWriter(index, context.transaction(), context)
                      .settle(Lists.transform(rows, RowCodec::keyOf)));
    }
  }

  /** Prepares for a postponed check of many rows. {@code count} estimates their number. */
  void expect(PendingChecks.Check check, Iterable<@Nullable Object[]> rows, long count) {
    if (check.kind() == PendingChecks.Kind.NEW_CHILD) {
      schema.referencesFrom(tableOf(check)).stream()
          .filter(each -> ConstraintId.of(each).equals(check.constraint()))
          .forEach(each -> foreignKeys.expect(each, rows, count));
    }
  }

  /**
   * The present definition of a check's table. A table with pending checks keeps its columns, but
   * may have become the parent of a new foreign key.
   */
  private Table tableOf(PendingChecks.Check check) {
    return writable(
        schema
            .table(check.table().id())
            .filter(now -> now.columns().equals(check.table().columns()))
            .orElse(check.table()));
  }

  /** A hidden component for the key of a new row. */
  public static KeyPart randomKey(Environment environment) {
    return new KeyPart.Uuid(new UUID(environment.random(), environment.random()));
  }

  /** Checks a new row, and returns it with its key. */
  private @Nullable Object[] prepare(Table table, @Nullable Object[] row) {
    // In a multi-master table that merges its writes, a counter or set is never null.
    for (int i = 0; table.spec().placement().isMerging() && i < table.columns().size(); i++) {
      SqlColumn column = table.columns().get(i);
      if (row[i] == null && table.spec().mergeTypeOf(column.field()).isPresent()) {
        row[i] = StoredValues.decode(column.type(), column.missing()); // 0, or the empty set.
      }
    }
    RowChecks.of(library, context, table).check(null, row, context);
    return table.codec().withKey(row, () -> hiddenKey(table));
  }

  /**
   * The generated key component for a new row, if the table's key has one that no column shows. It
   * is random. In a closed table, later keys count up from the first, which is cheaper to write.
   */
  private KeyPart hiddenKey(Table table) {
    UUID last = lastHiddenKey;
    lastHiddenKey =
        (last != null && context.transaction().table(table.spec()).isClosed())
            ? new UUID(last.getMostSignificantBits(), last.getLeastSignificantBits() + 1)
            : new UUID(context.random(), context.random());
    return new KeyPart.Uuid(lastHiddenKey);
  }

  /** Checks the next version of a row, and returns the edit. The row keeps its hidden key. */
  RowEdit replace(Table table, @Nullable Object[] before, @Nullable Object[] after) {
    RowChecks.of(library, context, table).check(before, after, context);
    return new RowEdit(
        before, table.codec().withKey(after, () -> KeyValues.last(RowCodec.keyOf(before))));
  }

  /** Like {@code replace}, for a row that follows its parent to another home. */
  RowEdit move(Table table, @Nullable Object[] before, String home) {
    @Nullable Object[] after = HomeKeys.withHome(table, before, home);
    RowChecks.of(library, context, table).checkMoved(before, after, context);
    return new RowEdit(
        before, table.codec().withKey(after, () -> KeyValues.last(RowCodec.keyOf(before))));
  }

  /** Writes rows that have passed their {@link RowChecks}. */
  void apply(Table planned, List<RowEdit> changes) {
    apply(planned, changes, RowEdit.Phase.BOTH);
  }

  /**
   * Like the other {@code apply}, but may do only one phase: removing the old keys and index
   * entries, or adding the new ones. Two separate passes let rows swap unique values.
   */
  void apply(Table planned, List<RowEdit> changes, RowEdit.Phase phase) {
    Table table = writable(planned);
    checkBound(table, changes);
    SqlTransaction transaction = context.transaction();
    // The homes of parent rows are cached. Those of tables that a trigger or function of this
    // statement has edited may be outdated.
    homes.forgetParents(this::isEditedWithin);
    homes.onEdits(table, changes);
    if (phase.removes()) {
      checkUntouched(table, changes);
      removeRows(table, changes);
    }
    if (phase.adds()) {
      putRows(table, changes);
    }
    for (Index index : table.allIndexes()) {
      // A deferrable unique index takes duplicates for now, and they are checked later. Without
      // pending checks, there is no later, so it is treated like any other index.
      if (index.isDeferrable() && pending().isPresent()) {
        postpone(
            PendingChecks.Check.ofDuplicates(index),
            new IndexWriter(index, transaction, context).applyWithDuplicates(changes, phase));
      } else if (index.hasEntries()) {
        new IndexWriter(index, transaction, context).apply(changes, phase);
      }
    }
    if (phase.adds()) {
      table.allIndexes().forEach(index -> checkSiblings(index, changes));
      foreignKeys.onChanges(table, changes);
      changes.forEach(change -> listener.onRow(table, change.after() == null));
      written
          .computeIfAbsent(table.spec().id(), id -> new RowProgress(context, table, "done"))
          .add(changes.size());
    }
  }

  /**
   * Checks unique values against the children of the same parent that are in other homes; see
   * {@code CrossHomeDuplicates}.
   */
  private void checkSiblings(Index index, List<RowEdit> changes) {
    var duplicates =
        new CrossHomeDuplicates(index, context.transaction(), context).duplicatesAfter(changes);
    if (index.isDeferrable() && pending().isPresent()) {
      postpone(PendingChecks.Check.ofDuplicates(index), duplicates);
    } else if (!duplicates.isEmpty()) {
      throw Violations.duplicate(index, duplicates.get(0), context);
    }
  }

  public static SqlException alreadyModified(Table table) {
    return SqlState.TRIGGERED_DATA_CHANGE_VIOLATION
        .error(
            "a row of \"%s\" was already modified by an operation triggered by the current command",
            table.name())
        .withHint("Change other rows in an AFTER trigger.");
  }

  /** Whether a trigger or function of this statement has updated or deleted rows of a table. */
  public boolean isEditedWithin(Table table) {
    return context.workspace().nesting().isEditedWithin(table, statement);
  }

  /**
   * Fails if a trigger or function of this statement has changed one of the rows since the
   * statement read it. Writing over that change would lose it, and leave its index entries behind.
   *
   * <p>It also notes this statement's edit of the table, for the same check in the statements
   * around it. The rows are read again only if a statement within this one has noted an edit.
   */
  private void checkUntouched(Table table, List<RowEdit> changes) {
    List<@Nullable Object[]> read = new ArrayList<>();
    for (RowEdit change : changes) {
      if (change.before() != null) {
        read.add(change.before());
      }
    }
    if (read.isEmpty()) {
      return;
    }
    context.workspace().nesting().onEdit(table, statement);
    if (isEditedWithin(table)) {
      var now =
          new TableReader(context.transaction(), context)
              .get(table, Lists.transform(read, RowCodec::keyOf), Guard.LOCK);
      for (int i = 0; i < read.size(); i++) {
        if (!Arrays.equals(read.get(i), now.get(i).orElse(null))) {
          throw alreadyModified(table);
        }
      }
    }
  }

  /**
   * Deletes the old keys of deleted rows, and of rows whose key changes. A row that keeps its key
   * is simply overwritten by {@code putRows}.
   */
  private void removeRows(Table table, List<RowEdit> changes) {
    lockKeys(table, changes);
    ChunkWriter batcher = new ChunkWriter(context.transaction(), table.spec());
    for (RowEdit change : changes) {
      if (change.before() != null && change.affectsKey()) {
        batcher.delete(HomeKeys.replicas(table, RowCodec.keyOf(change.before())));
      }
    }
    batcher.flush();
  }

  /**
   * Stores the new versions. It first checks that each new or changed primary key is free. A key
   * with a hidden, generated component needs no check.
   */
  private void putRows(Table table, List<RowEdit> changes) {
    List<@Nullable Object[]> arriving = new ArrayList<>();
    for (RowEdit change : changes) {
      if (change.after() != null && change.affectsKey() && !table.codec().hasHiddenKey()) {
        arriving.add(change.after());
      }
    }
    claimKeys(table, arriving);
    ChunkWriter batcher = new ChunkWriter(context.transaction(), table.spec());
    for (RowEdit change : changes) {
      if (change.after() != null) {
        put(batcher, table, change.after());
      }
    }
    batcher.flush();
  }

  /**
   * Takes the strongest row lock on updated rows whose key or unique columns change, because a
   * foreign key could refer to those. Deleted rows have that lock already.
   */
  private void lockKeys(Table table, List<RowEdit> changes) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    List<Key> former = new ArrayList<>();
    for (RowEdit change : changes) {
      if (change.before() != null && change.after() != null) {
        if (change.affectsKey()) {
          former.add(RowCodec.keyOf(change.before()));
        }
        if (change.affectsKey()
            || table.indexes().stream()
                .anyMatch(index ->
                    index.isUnique() && index.isPlain() && change.affects(index.columns()))) {
          rows.add(change.before());
        }
      }
    }
    lockKeys(table, rows, former);
  }

  /**
   * Locks rows that move to another partition of a partitioned table. They count as getting other
   * keys, so a statement that waits for one of them runs again.
   */
  void lockLeaving(Table table, List<@Nullable Object[]> rows) {
    lockKeys(table, rows, Lists.transform(rows, RowCodec::keyOf));
  }

  /**
   * Takes the strongest lock on these rows. {@code former} has the keys that rows are leaving. The
   * commit marks them, so that a statement which waits for one learns that its row has moved. A
   * closed table has no other writers, and needs neither.
   */
  private void lockKeys(Table table, List<@Nullable Object[]> rows, List<Key> former) {
    if (!rows.isEmpty() && !context.transaction().table(table.spec()).isClosed()) {
      new RowLocker(context.transaction(), table).lockKeys(rows);
      context.transaction().table(table.spec()).onKeysChanged(HomeKeys.replicas(table, former));
    }
  }

  /** Stores a row under its key, or in a global table under those of all its replicas. */
  public static void put(ChunkWriter batcher, Table table, @Nullable Object[] row) {
    batcher.put(
        HomeKeys.replicas(table, RowCodec.keyOf(row)), table.codec().encode(row).document());
  }

  /** Locks the primary keys of arriving rows, and fails if one is taken. */
  private void claimKeys(Table table, List<@Nullable Object[]> rows) {
    if (rows.isEmpty()) {
      return;
    }
    Set<Key> keys = new LinkedHashSet<>();
    for (@Nullable Object[] row : rows) {
      if (!keys.add(newKey(table, row))) {
        throw Violations.duplicate(table.primary(), row, context);
      }
    }
    // Only saves a round trip, by locking the keys together with their claims, the index entries
    // that reserve them in all homes. The next line makes the check.
    new LocksAhead(context, table).lockWithClaims(rows);
    int taken = new RowLocker(context.transaction(), table).claim(List.copyOf(keys));
    if (taken >= 0) {
      throw Violations.duplicate(table.primary(), rows.get(taken), context);
    }
  }

  private static Key newKey(Table table, @Nullable Object[] row) {
    Key key = RowCodec.keyOf(row);
    if (!KeyValues.fits(key)) {
      throw Violations.entryTooLarge(table.primary());
    }
    return key;
  }

  /**
   * Returns the present definition of a planned table, and checks that it can be written. The
   * schema may be newer than the statement's plan, and only it knows all foreign keys.
   */
  Table writable(Table planned) {
    if (!(schema.relation(planned.oid()).orElse(null) instanceof Table table)
        || !table.hasDefinitionOf(planned.spec())) {
      throw SqlState.SERIALIZATION_FAILURE.error(
          "table \"%s\" has changed meanwhile", planned.name());
    }
    checkWritable(schema, table);
    if (context.workspace().definitions().isEdited(table.spec())) {
      context.locks().excludeRowLocks(LockName.ofTable(table.spec().id()));
    }
    context.workspace().channels().onUse(table);
    if (!isRefresh) {
      checkNoView(table);
    }
    return table;
  }

  /**
   * Finds the indexes of a plan in the table of the newer schema. It compares their definitions,
   * because an {@code Index} equals only itself.
   */
  private static List<Index> indexesOf(Table table, List<Index> planned) {
    return planned.stream()
        .map(index ->
            table.indexes().stream()
                .filter(own -> own.definition().equals(index.definition()))
                .findFirst()
                .orElse(index))
        .toList();
  }

  public static void checkNoView(Table table) {
    if (table.materialization().isPresent()) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "cannot change materialized view \"%s\"", table.name());
    }
  }

  public static void checkWritable(Schema schema, Table table) {
    Optional<Part> lost = schema.lostPart(table);
    if (lost.isPresent()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error(
              "table \"%s\" is read-only, because the table behind \"%s\" is gone",
              table.name(), lost.get().name())
          .withHint("Drop that index or constraint, and create it again.");
    }
  }
}
