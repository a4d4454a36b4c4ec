package dev.isochrone.sql.workspace;

import com.google.common.base.Preconditions;
import com.google.common.collect.Collections2;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.spill.PrivateRows;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.StagedCommit;
import dev.isochrone.sql.store.StagedCommit.Role;
import dev.isochrone.sql.store.StagedCommit.Upload;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreAccess.CommandState;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.sql.syntax.LockMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the open transaction of a session has beyond an ordinary transaction of the store. All of it
 * stays at this node, unseen by others, until {@code commit} makes a staged commit. Not
 * thread-safe.
 *
 * <ul>
 *   <li>Its DDL is in a {@code PrivateSchema}.
 *   <li>It <b>closes</b> a table, which keeps all other writers out, before it relies on all of the
 *       table's rows, for example to build an index.
 *   <li>Its writes to a closed, new or temporary table go to an {@code Overlay}, which can spill to
 *       disk. So do all writes of a large transaction that stores its locks. An overlay is
 *       <b>whole</b> if no stored row counts, because the table is new, truncated or rewritten.
 *   <li>The commit <b>uploads</b> each table's writes in one of three roles: as a {@code NEW}
 *       table, as the {@code REPLACEMENT} of an existing table whose overlay is whole, or as a
 *       {@code PATCH} of its rows.
 * </ul>
 *
 * <p>It also keeps the session's temporary tables and notification channels, and a few logs that
 * must follow savepoints. The overview of the package {@code transaction} says which rows are here.
 */
public final class Workspace {
  /** What a rollback restores. */
  public record Mark(
      PrivateSchema definitions,
      Map<Integer, Overlay> overlays,
      long rows,
      int closedCount,
      int domainSteps,
      SessionChannels.Mark channels,
      int commandCount,
      Strays strays) {}

  private static final Schema NO_TABLES = Schema.of(new StoredTables(0, List.of()));

  private final Store store;
  private final Supplier<Schema> committed;
  private final Supplier<Scratch> scratches;

  /**
   * The memory and files of all overlays. It numbers their writes, so that one number, a mark,
   * names a state of all of them.
   */
  private final Scratch scratch;

  private final Budget budget;

  /** The transaction's DDL, for other residency domains to repeat at the commit. */
  private final DomainLog domainLog;

  private final SessionChannels channels;

  /** The changes of schema and rights, whose outcome the audit log must get. */
  private final CommandLog commands;

  /** What running writes must know of the statements that their triggers and functions run. */
  private final Nesting nesting = new Nesting();

  private final SessionLocks locks;
  private final Runnable checkCancelled;
  private final Consumer<SqlException> notices;
  private final PrivateSequences sequences = new PrivateSequences();
  private final TemporaryTables temporary = new TemporaryTables();

  /** The tables that the transaction has closed, by their ids, in the order of their closing. */
  private final Map<Integer, TableSpec> closed = new LinkedHashMap<>();

  /**
   * The overlays by table id, for tables that are closed, new, temporary, or written with stored
   * locks. A closed table gets its overlay on first use. Marks share this map, so each change
   * copies it.
   */
  private Map<Integer, Overlay> overlays = Map.of();

  /** Null until the transaction asks for it. */
  private @Nullable PrivateSchema definitions;

  /** An estimate for the edits of {@link #definitions}. */
  private long editedBytes;

  /** Whether the store keeps the transaction's row locks in {@link #staged}, without a limit. */
  private boolean storesLocks;

  /** Null until a table is closed or the commit is staged. */
  private @Nullable StagedCommit staged;

  /** Where the transaction may have rows that are not in the home of their parent row. */
  private Strays strays = Strays.NONE;

  /**
   * The mark of the scratch at the last commit. The end of a transaction rolls back to it, so only
   * committed rows of temporary tables stay.
   */
  private long committedRows;

  /**
   * Whether this workspace is a <b>delegate</b>: it repeats the DDL of a gateway in another
   * residency domain on this domain's rows. That gateway has closed the tables already.
   */
  private boolean isDelegate;

  /** {@code committed} gives the cluster's newest schema. */
  public Workspace(
      Store store,
      Supplier<Schema> committed,
      Supplier<Scratch> scratches,
      Budget budget,
      SessionLocks locks,
      Runnable checkCancelled,
      Consumer<SqlException> notices) {
    this.store = store;
    this.committed = committed;
    this.scratches = scratches;
    this.scratch = scratches.get();
    this.budget = budget;
    this.commands = new CommandLog(store);
    this.locks = locks;
    this.checkCancelled = checkCancelled;
    this.notices = notices;
    this.domainLog = new DomainLog(store, this);
    this.channels = new SessionChannels(store, budget);
  }

  /** A workspace that stays empty: it knows no table, and has no files. */
  public static Workspace none(Store store) {
    return new Workspace(
        store,
        () -> NO_TABLES,
        () -> new Scratch(Workspace::noFile, 0),
        Budget.unlimited(),
        new SessionLocks(StoreLocks.IGNORED, () -> Duration.ZERO, Budget.unlimited(), () -> {}),
        () -> {},
        notice -> {});
  }

  private static SpillFile noFile() {
    throw new IllegalStateException("this workspace takes no rows");
  }

  /** An empty workspace for a transaction beside that of the session. */
  public Workspace sibling() {
    return new Workspace(store, committed, scratches, budget, locks, checkCancelled, notices);
  }

  /** An estimate of its memory, without the rows. */
  public long keptBytes() {
    return editedBytes + temporary.bytes() + channels.bytes() + commands.bytes();
  }

  public DomainLog domainLog() {
    return domainLog;
  }

  public SessionChannels channels() {
    return channels;
  }

  public CommandLog commands() {
    return commands;
  }

  public Nesting nesting() {
    return nesting;
  }

  public Strays strays() {
    return strays;
  }

  public void setStrays(Strays next) {
    strays = next;
  }

  public void becomeDelegate() {
    isDelegate = true;
  }

  /** Repeats an edit of the gateway whose delegate this is. */
  public void repeat(DomainWork.Edited edit) {
    PrivateSchema before = requireRebased();
    definitions =
        before.with(
            new TableChange(
                before.schema().stored(), edit.created(), edit.changed(), edit.dropped()));
    overlay(edit.created(), /* isWhole= */ true);
  }

  /** Returns a delegate's rows of a table that is new or replaced, for their upload. */
  public Iterable<EncodedWrite> rowsOf(int tableId) {
    if (!sequences.isEmpty()) { // The gateway has handed out the same values.
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "a sequence can't fill a column before its own commit; create the sequence first, and then add a column with DEFAULT nextval(...)");
    }
    Upload upload =
        uploadOf(Objects.requireNonNull(schema().stored().byId().get(tableId)), List::of);
    Preconditions.checkState(upload.role() != Role.PATCH, "no task has replaced the table");
    return upload.writes();
  }

  public TemporaryTables temporary() {
    return temporary;
  }

  /** The newest schema without the edits of the transaction. */
  private Schema basis() {
    return temporary.over(committed.get());
  }

  public Schema schema() {
    return definitions == null ? basis() : definitions().schema();
  }

  /** The edits, on the newest basis that they don't conflict with. */
  public PrivateSchema definitions() {
    return rebase().orElseGet(() -> Objects.requireNonNull(definitions));
  }

  /**
   * Moves the edits onto the newest schema. Empty if they conflict with it; they then stay on their
   * former basis.
   */
  private Optional<PrivateSchema> rebase() {
    Schema newest = basis();
    PrivateSchema last = definitions == null ? new PrivateSchema(newest) : definitions;
    Optional<PrivateSchema> next =
        last.basis().equals(newest) ? Optional.of(last) : last.rebase(newest);
    definitions = next.orElse(last);
    return next;
  }

  private PrivateSchema requireRebased() {
    return rebase()
        .orElseThrow(() ->
            SqlState.SERIALIZATION_FAILURE.error(
                "another transaction has changed the schema in a way that conflicts with this one"));
  }

  /**
   * Runs an edit of the schema, and locks the tables that it changes. If the schema has changed
   * while it waited for a lock, it runs the edit again.
   *
   * @param lock takes the table lock for one changed table
   */
  @CanIgnoreReturnValue
  public <T> T edit(Consumer<TableSpec> lock, Function<Draft, T> edit) {
    while (true) {
      PrivateSchema before = requireRebased();
      Draft draft =
          new Draft(
              before.schema(),
              name ->
                  temporary
                      .newId(name, before.schema())
                      .orElseGet(() -> store.reserveTableId(checkCancelled)));
      T result = edit.apply(draft);
      if (draft.isEmpty()) {
        return result;
      }
      TableChange change = withFirstIds(draft.toChange(store));
      TemporaryTables.checkApart(change, draft.schema());
      TableChange shared = TemporaryTables.permanentPart(change, change.basis());
      if (!shared.isEmpty()) {
        store.checkChange(shared);
      }
      int lockCount = locks.savepoint();
      draft.affected().stream().filter(this::isLockable).forEach(lock);
      // The edit still holds if no new lock was taken, so that nothing was waited for, or if the
      // committed schema is unchanged. `savepoint()` counts the locks.
      if (locks.savepoint() == lockCount || before.basis().equals(basis())) {
        long growth = PrivateSchema.growthBy(change);
        budget.keep(growth);
        editedBytes += growth;
        definitions = before.with(change);
        domainLog.onEdit(shared);
        overlay(change.created(), /* isWhole= */ true);
        return result;
      }
    }
  }

  /** Edits objects that have no locks. */
  public void edit(Consumer<Draft> edit) {
    edit(
        table -> {},
        draft -> {
          edit.accept(draft);
          return draft;
        });
  }

  /** Whether statements of other transactions can hold locks on a table that are worth a wait. */
  public boolean isLockable(TableSpec table) {
    return table.attributes().isTransactional()
        && (!table.attributes().links().isInternal() || SqlTables.isPartitioned(table))
        && !isPrivate(table);
  }

  /** Whether no other session knows a table. */
  public boolean isPrivate(TableSpec table) {
    return Temporary.has(table) || definitions().isNew(table);
  }

  /**
   * Records the provisional id of each new table as its first id. A table's OID follows from its
   * first id, so the OID stays the same when the commit gives the table its final id.
   */
  private static TableChange withFirstIds(TableChange change) {
    List<TableSpec> created =
        change.created().stream()
            .map(table -> table.with(new LoadState(table.id(), HlcTimestamp.MIN, Optional.empty())))
            .toList();
    return new TableChange(change.basis(), created, change.changed(), change.dropped());
  }

  /**
   * Returns where a sequence keeps its position, if it is temporary, or this transaction has
   * created or restarted it. Empty if the sequence takes its values from the cluster.
   */
  public Optional<PrivateSequences> positionsFor(Sequence sequence) {
    if (Temporary.has(sequence.spec())) {
      return Optional.of(temporary.sequences());
    }
    PrivateSchema now = definitions();
    // The cluster can't give the values if its schema lacks the sequence, or has it from before
    // this transaction's restart.
    return now.isEdited(sequence.spec()) && !PrivateSequences.isIn(now.basis(), sequence)
        ? Optional.of(sequences)
        : Optional.empty();
  }

  /** Takes the locks for {@link #close}. Returns false if it would have to wait, and may not. */
  public boolean lock(List<Table> tables, boolean waits) {
    List<NamedLock> wanted =
        tables.stream()
            .map(table -> new NamedLock(LockName.ofTable(table.spec().id()), LockMode.EXCLUSIVE))
            .toList();
    wanted.forEach(store::admit);
    return locks.lockAll(wanted, waits);
  }

  /** Whether no other transaction can write a table. That includes new and temporary tables. */
  public boolean isClosed(TableSpec table) {
    return closed.containsKey(table.id()) || hasAllRows(table);
  }

  public boolean storesLocks() {
    return storesLocks;
  }

  /**
   * Whether the transaction keeps writers out already: by a table lock on one of these tables, or
   * because it needs a staged commit anyway.
   */
  public boolean excludesWriters(List<Table> tables) {
    return needsStages() || tables.stream().anyMatch(table -> locks.excludesWriters(table.spec()));
  }

  /**
   * Lifts the limits on the size of the transaction without closing tables: the store keeps its row
   * locks in the staged commit from now on. Call {@link #patch} for a table before its next write.
   */
  public void storeLocks(StoreTransaction transaction) {
    storesLocks = true;
    transaction.storeLocksIn(staged());
  }

  /** Gives a table an overlay, although it stays open. */
  public void patch(TableSpec table) {
    if (overlayOf(table).isEmpty()) {
      overlay(List.of(table), /* isWhole= */ false);
    }
  }

  /**
   * Closes a table with its indexes. Returns false if that was not needed, because all of them were
   * closed already.
   *
   * <p>It takes an exclusive lock on the table, unless the transaction has edited it, and so has
   * locked it before. A delegate only notes the tables, because its gateway has closed them.
   */
  public boolean close(Table table) {
    List<TableSpec> open = table.specs().stream().filter(spec -> !isClosed(spec)).toList();
    if (!open.isEmpty()) {
      if (store.tables().withIds(Set.of(table.spec().id())).stream()
          .anyMatch(TableSpec::isMultiMaster)) {
        throw notClosable(table);
      }
      if (!definitions().isEdited(table.spec())) {
        locks.lockTable(table.spec(), LockMode.EXCLUSIVE);
      }
      if (!isDelegate) {
        staged().close(open);
      }
      open.forEach(spec -> closed.put(spec.id(), spec));
      // The table may have changed while this call waited.
      if (!(requireRebased().schema().relation(table.oid()).orElse(null) instanceof Table now
          && now.hasDefinitionOf(table.spec()))) {
        throw SqlState.SERIALIZATION_FAILURE.error(
            "table \"%s\" has changed meanwhile", table.name());
      }
    }
    return !open.isEmpty();
  }

  /**
   * Keeps an edited table empty without closing it, which is cheaper. Returns false, and the caller
   * must then close the table, unless all of this holds: the format level allows it, the
   * transaction has edited the table but has no overlay of it, other transactions can lock it, its
   * rows lie in one residency domain, and it has never had rows.
   */
  public boolean keepEmptyIfNeverWritten(Table table) {
    return store.isOn(FormatFeature.HELD_TABLES)
        && definitions().isEdited(table.spec())
        && overlayOf(table.spec()).isEmpty()
        && isLockable(table.spec())
        && !Border.divides(table.spec())
        && staged().keepEmptyIfNeverWritten(table.spec());
  }

  /** The error for work that needs all rows of a multi-master table. */
  public static SqlException notClosable(Table table) {
    return SqlState.FEATURE_NOT_SUPPORTED
        .error("cannot check or rewrite all rows of multi-master table \"%s\"", table.name())
        .withDetail(
            "Every region writes the table without asking the others, so none is sure to have all rows.")
        .withHint(
            "Add a check as NOT VALID, or a column with a constant default. Otherwise copy the rows into a new table.");
  }

  /** Closes the counters of a sequence that the transaction has edited. */
  public void close(Sequence sequence) {
    if (overlayOf(sequence.spec()).isEmpty()) {
      staged().close(List.of(sequence.spec()));
      closed.put(sequence.spec().id(), sequence.spec());
    }
  }

  /** Lets the commit replace the table of a closed sequence with an empty one. */
  public void clear(Sequence sequence) {
    overlay(List.of(sequence.spec()), /* isWhole= */ true);
  }

  /**
   * Removes all rows of a table that is closed, new, or will be uploaded ahead. Scans that have
   * begun still find them.
   *
   * <p>If the table's rows lie in several residency domains, this node can refill only those of its
   * own. So such a table may be cleared only if no other session knows it, or in a task that the
   * delegates in the other domains repeat.
   */
  public void clear(Table table) {
    Preconditions.checkState(
        !Border.divides(table.spec())
            || isPrivate(table.spec())
            || domainLog.isInTask()
            || isDelegate,
        "the other domains would lose their rows");
    overlay(table.specs(), /* isWhole= */ true);
  }

  /** Present if a table is closed, new or patched. */
  public Optional<Overlay> overlayOf(TableSpec table) {
    if (closed.containsKey(table.id()) && !overlays.containsKey(table.id())) {
      overlay(List.of(table), /* isWhole= */ false);
    }
    return Optional.ofNullable(overlays.get(table.id()));
  }

  /** Whether the overlay is the whole table, so that no stored row counts. */
  public boolean hasAllRows(TableSpec table) {
    return overlayOf(table).filter(Overlay::isWhole).isPresent();
  }

  private void overlay(List<TableSpec> tables, boolean isWhole) {
    Map<Integer, Overlay> next = new HashMap<>(overlays);
    tables.forEach(table -> next.put(table.id(), new Overlay(scratch.newRows(), isWhole)));
    overlays = next;
  }

  public Mark mark() {
    return new Mark(
        definitions(),
        overlays,
        markRows(),
        closed.size(),
        domainLog.mark(),
        channels.mark(),
        commands.mark(),
        strays);
  }

  /** Rows that share the marks of this workspace, and end with its transaction. */
  public PrivateRows newRows() {
    return scratch.newRows();
  }

  public long markRows() {
    return scratch.mark();
  }

  /** Undoes the edits and writes after a mark. The tables stay closed. */
  public void undo(Mark mark) {
    definitions = mark.definitions();
    domainLog.rollBackTo(mark.domainSteps());
    channels.restore(mark.channels());
    commands.endSince(mark.commandCount(), CommandState.ROLLED_BACK);
    strays = mark.strays();
    overlays = mark.overlays();
    scratch.rollBackTo(mark.rows());
    sequences.retain(mark.definitions().schema());
    temporary.sequences().retain(mark.definitions().schema());
  }

  /**
   * Opens the tables that were closed after a mark. The caller must have undone their writes. With
   * stored locks the tables stay closed, because closing has replaced their earlier row locks.
   */
  public void reopenSince(Mark mark) {
    List<TableSpec> later = closed.values().stream().skip(mark.closedCount()).toList();
    if (!later.isEmpty() && !storesLocks) {
      later.forEach(table -> closed.remove(table.id()));
      staged().reopen(later);
    }
  }

  /**
   * Begins a rewrite that leaves its tables open to other writers. It creates the hidden
   * replacements of the cleared tables, and the new tables of their indexes. Until {@link
   * #closeAll}, the caller must repeat the writes of other transactions in the replacements.
   *
   * @return a moment at which no failover has ended the commit
   */
  public HlcTimestamp beginUploads() {
    staged().uploadAhead(uploadsAhead()).stream()
        .map(TableSpec::visibleName)
        .distinct()
        .forEach(this::warnOfLostMoves);
    return staged().fence(List.of());
  }

  /**
   * Uploads what was written to the replacements since the last call, and returns a moment after
   * the upload.
   */
  public HlcTimestamp uploadAhead() {
    List<Upload> uploads = uploadsAhead();
    var _ = staged().uploadAhead(uploads);
    Map<Integer, Overlay> next = new HashMap<>(overlays);
    for (Upload upload : uploads) {
      // Each overlay keeps its rows, and starts to collect the writes that the next upload must
      // add.
      next.computeIfPresent(
          upload.table().id(),
          (id, sent) ->
              new Overlay(sent.rows(), /* isWhole= */ true, Optional.of(scratch.newRows())));
    }
    overlays = next;
    return staged().fence(List.of());
  }

  private List<Upload> uploadsAhead() {
    return requireRebased().schema().stored().withIds(overlays.keySet()).stream()
        .filter(table -> !Temporary.has(table))
        .map(table -> uploadOf(table, List::of))
        .toList();
  }

  /**
   * Closes the replaced tables and these others at once. Returns a moment after all their writes.
   */
  public HlcTimestamp closeAll(List<TableSpec> others) {
    List<TableSpec> all =
        Stream.concat(
                uploadsAhead().stream()
                    .filter(each -> each.role() == Role.REPLACEMENT)
                    .map(Upload::table),
                others.stream())
            .toList();
    HlcTimestamp at = staged().fence(all);
    all.forEach(table -> closed.put(table.id(), table));
    // Reads of that moment would wait for the timers of idle partitions. A fence passes it sooner.
    staged().close(List.of());
    return at;
  }

  /**
   * Whether the transaction needs a staged commit: it has stored locks, closed tables, or DDL on
   * objects that are not temporary.
   */
  public boolean needsStages() {
    return storesLocks
        || !closed.isEmpty()
        || (definitions != null && definitions.hasPermanentEdits());
  }

  /**
   * Makes the staged commit, which includes the writes of the store's transaction. That transaction
   * stays open, and the caller rolls it back. The steps are:
   *
   * <ol>
   *   <li>Upload the written rows to hidden tables, and let other residency domains add theirs.
   *   <li>Close the remaining tables that the transaction has used or dropped. With stored locks,
   *       the used tables stay open.
   *   <li>Validate the transaction's reads.
   *   <li>Commit the definitions with the uploads, again on a newer schema if others have changed
   *       it.
   * </ol>
   *
   * @param used the ids of the tables that this transaction has written, locked or validated
   */
  public void commit(StoreTransaction transaction, Set<Integer> used) {
    if (!sequences.isEmpty()) {
      edit(sequences::saveTo);
    }
    PrivateSchema last = requireRebased();
    // The dropped tables are closed as well, because the uploads may contain rows that were copied
    // from them.
    Set<Integer> dropped =
        last.toChange().dropped().stream()
            .filter(this::isLockable)
            .map(TableSpec::id)
            .collect(Collectors.toSet());
    if (storesLocks) {
      transaction.storeLocksIn(staged());
      // The dropped tables are closed before the upload here. Closing them after it would drop the
      // patches of their children.
      closeRest(dropped);
    }
    List<Upload> all =
        last.schema().stored().withIds(Sets.union(used, overlays.keySet())).stream()
            .filter(table -> !Temporary.has(table))
            .map(table -> uploadOf(table, () -> transaction.table(last.stored(table)).written()))
            .toList();
    boolean isPatching =
        all.stream()
            .anyMatch(each -> each.role() == Role.PATCH && !Iterables.isEmpty(each.writes()));
    List<DomainWork> delegated = domainLog.toWork();
    List<Upload> uploads =
        all.stream().filter(each -> isNeeded(each, isPatching || !delegated.isEmpty())).toList();
    if (!uploads.isEmpty()) {
      staged().upload(uploads).stream()
          .map(TableSpec::visibleName)
          .distinct()
          .forEach(this::warnOfLostMoves);
    }
    delegated.forEach(staged()::delegate);
    // Closing tables includes a fence. With stored locks, the used tables stay open, and the
    // dropped ones were closed above.
    boolean hasFenced = !storesLocks && !uploads.isEmpty() && closeRest(Sets.union(used, dropped));
    if (!hasFenced && (isPatching || storesLocks)) {
      staged()
          .close(
              List.of()); // A patch needs a fence after its upload. Other uploads get that of the
      // seal.
    }
    transaction.validate();
    while (!staged()
        .commit(TemporaryTables.permanentPart(requireRebased().toChange(), temporary.cluster()))) {
      checkCancelled.run();
    }
  }

  /**
   * Whether an upload must be made. A replacement always must, and anything else if it has rows.
   *
   * @param needsIndexes whether an empty new index counts, too. With a patch, the index may be
   *     empty only because of that patch, and its upload hides the moments before. With other
   *     domains, all its entries may come from there
   */
  private static boolean isNeeded(Upload upload, boolean needsIndexes) {
    boolean isIndex = upload.table().attributes().links().kind() == Links.Kind.INDEX;
    return upload.role() == Role.REPLACEMENT
        || (needsIndexes && isIndex && upload.role() == Role.NEW)
        || !Iterables.isEmpty(upload.writes());
  }

  private void warnOfLostMoves(TableName table) {
    notices.accept(
        SqlState.WARNING
            .error("%s loses moved homes, and its feeds end", table)
            .withHint(
                "A move lasts only if it has rows, and the table keeps its partition key and placement. Compare 'isochrone home list' with the moves that you need."));
  }

  private Upload uploadOf(TableSpec table, Supplier<List<Write>> buffered) {
    Role ofWhole = definitions().isNew(table) ? Role.NEW : Role.REPLACEMENT;
    return new Upload(
        table,
        hasAllRows(table) ? ofWhole : Role.PATCH,
        overlayOf(table)
            .map(overlay -> overlay.writes(table, buffered, checkCancelled))
            .orElseGet(() -> Lists.transform(buffered.get(), EncodedWrite::of)));
  }

  /**
   * Closes those of these tables that are still open, and returns whether there were any. At a
   * format level without staged commits it closes none, because a load closes only the tables that
   * it replaces.
   */
  @CanIgnoreReturnValue
  private boolean closeRest(Set<Integer> ids) {
    List<TableSpec> rest = store.tables().withIds(Sets.difference(ids, closed.keySet()));
    if (rest.isEmpty() || !store.isOn(FormatFeature.STAGED_COMMITS)) {
      return false;
    }
    staged().close(rest);
    return true;
  }

  private StagedCommit staged() {
    if (staged == null) {
      staged = store.stage(checkCancelled);
    }
    return staged;
  }

  /** Keeps what the transaction has done to temporary objects. */
  public void onCommitted() {
    commands.endSince(0, CommandState.COMMITTED);
    if (definitions != null) {
      temporary.keepObjects(definitions.schema());
    }
    temporary.keepRows(overlays);
    committedRows = scratch.mark();
  }

  /** Frees the channels and the rows of the temporary tables, when the session ends. */
  public void release() {
    channels.close();
    scratch.keepOnly(List.of());
  }

  /** Forgets the transaction, and rolls back what it has not committed. */
  public void end() {
    StagedCommit open = staged;
    staged = null;
    definitions = null;
    editedBytes = 0;
    overlays = temporary.rows();

    closed.clear();
    storesLocks = false;
    domainLog.clear();
    channels.endTransaction();
    commands.endSince(0, CommandState.ROLLED_BACK);
    nesting.endTransaction();
    strays = Strays.NONE;
    sequences.clear();
    temporary.onEnd();
    scratch.rollBackTo(committedRows);
    committedRows = scratch.mark();
    scratch.keepOnly(Collections2.transform(overlays.values(), Overlay::rows));
    if (open != null) {
      open.rollBack();
    }
  }
}
