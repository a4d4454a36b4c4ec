package dev.isochrone.sql.transaction;

import static java.util.Objects.requireNonNull;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Snapshot;
import dev.isochrone.sql.store.StoreStatement;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.workspace.Workspace;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The statement that an {@link SqlTransaction} is running.
 *
 * <p>A transaction has its rows in two places: most are in the store's transaction, and those of
 * closed, new and temporary tables are in its {@code Workspace} on this node. A {@link
 * StoreStatement} keeps a statement's state for the store. This class pairs it with the same state
 * for the workspace: which writes the statement's reads see, and what a further <b>attempt</b>
 * after a conflict undoes. A <b>mark</b> of the workspace is a point in the sequence of its writes.
 *
 * <p>A transaction <b>closes</b> a table to keep all other writers out, for example when a
 * statement turns out to be large. The snapshot of that statement is older than the closing, and
 * may lack the newest rows, so the statement runs again if it can.
 *
 * <p>As in the store, statements that follow each other share one object, and a nested statement
 * has its own.
 */
public final class RunningStatement {
  /** What the attempts of a statement share, also with the statements within it. */
  private static final class Attempts {
    final SqlTransaction.Mark start;

    /** The tables to close before the next attempt, when the statement holds no rows. */
    List<TableSpec> contended = List.of();

    Attempts(SqlTransaction.Mark start) {
      this.start = start;
    }
  }

  private final SqlTransaction transaction;
  private final Workspace workspace;
  private final StoreStatement stored;
  private final @Nullable RunningStatement outer;

  /** Stored rows of closed tables that the statement has read ahead, by the ids of their tables. */
  private final Map<Integer, Map<Key, Optional<Document>>> prefetched = new HashMap<>();

  /** The workspace's mark when the statement began. */
  private long startMark;

  /**
   * The workspace's mark after which plain reads see no writes. It is present exactly while the
   * store hides writes, too, and names the same point.
   */
  private OptionalLong hiddenAfter = OptionalLong.empty();

  /** Whether it or an outer statement writes a permanent table. Only then do reads close tables. */
  private boolean isWriting;

  /**
   * Whether a table was closed after the statement began, so that the statement's snapshot may lack
   * the newest rows. Never true in a validated transaction, one whose commit checks all its reads,
   * because closing moves the snapshot there.
   */
  private boolean predatesClosing;

  /** Null unless it or an outer statement may run again. */
  private @Nullable Attempts attempts;

  RunningStatement(
      SqlTransaction transaction, StoreStatement stored, @Nullable RunningStatement outer) {
    this.transaction = transaction;
    this.workspace = transaction.workspace();
    this.stored = stored;
    this.outer = outer;
    this.startMark = workspace.markRows();
    this.isWriting = outer != null && outer.isWriting;
    this.attempts = outer == null ? null : outer.attempts;
  }

  /** Begins the next statement or attempt. With READ COMMITTED, it gets a new snapshot. */
  public void renew() {
    prefetched.clear();
    startMark = workspace.markRows();
    isWriting = false;
    predatesClosing = false;
    stored.renew();
  }

  public void announce(Map<TableSpec, List<ScanRange>> reads) {
    boolean _ = announce(reads, () -> true);
  }

  /**
   * Names the rows that the statement will read, so that its snapshot gets a moment that suits them
   * all. Call it before the first read. Tables whose rows are all in the workspace are left out.
   *
   * @param isSuitable tests the chosen moment; its result is returned. See {@link
   *     Snapshot#announce}
   */
  public boolean announce(Map<TableSpec, List<ScanRange>> reads, BooleanSupplier isSuitable) {
    Map<TableSpec, List<ScanRange>> inStore = new LinkedHashMap<>();
    reads.forEach((table, ranges) -> {
      transaction.checkLocal(table, ranges);
      if (!workspace.hasAllRows(table)) {
        inStore.put(workspace.definitions().stored(table), ranges);
      }
    });
    return stored.snapshot().announce(inStore, isSuitable);
  }

  public void expectWrites(TableSpec table) {
    isWriting |= !Temporary.has(table);
  }

  /**
   * Runs work whose plain reads don't see what it writes, so that {@code INSERT INTO t SELECT *
   * FROM t} does not read its own rows.
   */
  public <T> T hideWrites(Supplier<T> work) {
    OptionalLong before = hiddenAfter;
    hiddenAfter = OptionalLong.of(workspace.markRows());
    try {
      return stored.hideWrites(work);
    } finally {
      hiddenAfter = before;
    }
  }

  /** Runs gets that only need the keys of their rows, so that updates of these are no conflict. */
  public <T> T readKeysOnly(Supplier<T> gets) {
    return stored.readKeysOnly(gets);
  }

  /** Lets {@code repeat} return to this point, until {@code endAttempts}. */
  public void beginAttempts() {
    attempts = new Attempts(transaction.mark());
    stored.beginAttempts();
  }

  /**
   * Undoes an attempt, and begins the next one. Returns false if the statement can't run again.
   *
   * <p>The rows of an undone attempt normally stay locked, so that they can't fail the next
   * attempt. But if the attempt has ended to close tables, the holders of those tables' locks may
   * be waiting for these rows, and closing would wait for those holders. So this method then frees
   * the rows first.
   */
  public boolean repeat() {
    if (attempts == null || !stored.undoAttempt()) {
      return false;
    }
    transaction.undo(attempts.start);
    List<TableSpec> contended = attempts.contended;
    if (!contended.isEmpty()) {
      endAttempts(); // Frees the rows of the statement.
      transaction.closeTables(contended);
      beginAttempts();
    }
    renew();
    return true;
  }

  public void endAttempts() {
    attempts = null;
    stored.endAttempts();
  }

  /**
   * Throws a conflict that runs the statement again, if a table was closed after its snapshot and
   * it can be repeated. The next attempt then sees the newest rows ({@link UsedTable#readsNewest}).
   */
  public void repeatIfOutdated(TableSpec table) {
    if (predatesClosing && canRepeat(table)) {
      throw repeatAfterClosing(List.of());
    }
  }

  /**
   * Whether the statement can run again, and a further attempt would begin without this one's locks
   * of a table's rows. That takes a transaction which can release single row locks.
   */
  boolean canRepeat(TableSpec table) {
    return attempts != null && transaction.stored().table(table).canUnlock();
  }

  /**
   * Returns the conflict that ends this attempt, and notes tables to close before the next one. It
   * needs {@link #canRepeat}.
   */
  SqlException repeatAfterClosing(List<TableSpec> tables) {
    requireNonNull(attempts).contended = tables;
    return SqlState.SERIALIZATION_FAILURE.error(
        "the statement must run again, because it is large");
  }

  void onTableClosed() {
    for (RunningStatement each = this; each != null; each = each.outer) {
      each.predatesClosing = true;
    }
  }

  /** Whether it runs within another statement, for example in a function. */
  public boolean isNested() {
    return outer != null;
  }

  boolean predatesClosing() {
    return predatesClosing;
  }

  boolean isWriting() {
    return isWriting;
  }

  boolean hidesWrites() {
    return hiddenAfter.isPresent();
  }

  long startMark() {
    return startMark;
  }

  /**
   * The mark up to which a read sees the workspace's writes. Only plain reads ({@code Guard.NONE}),
   * which neither lock nor validate, have writes hidden from them.
   */
  long markFor(Guard guard) {
    return guard == Guard.NONE && hidesWrites() ? hiddenAfter.getAsLong() : workspace.markRows();
  }

  Map<Integer, Map<Key, Optional<Document>>> prefetched() {
    return prefetched;
  }
}
