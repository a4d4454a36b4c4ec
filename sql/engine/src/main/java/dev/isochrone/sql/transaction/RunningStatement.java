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
 * The statement that an {@link SqlTransaction} is running. It pairs a {@link StoreStatement} with
 * the same state for the rows in the {@code Workspace}: which writes the statement's reads see, and
 * what a further attempt after a conflict undoes. As in the store, statements that follow each
 * other share one object, and a nested statement has its own.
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
   * Whether a table was closed after it began, so that its snapshot may lack the newest rows. Never
   * true in a validated transaction, where closing moves the snapshot.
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

  /** See {@link StoreStatement#renew}. */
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

  /** See {@link Snapshot#announce}. */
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

  /** See {@link StoreStatement#hideWrites}. */
  public <T> T hideWrites(Supplier<T> work) {
    OptionalLong before = hiddenAfter;
    hiddenAfter = OptionalLong.of(workspace.markRows());
    try {
      return stored.hideWrites(work);
    } finally {
      hiddenAfter = before;
    }
  }

  /** See {@link StoreStatement#readKeysOnly}. */
  public <T> T readKeysOnly(Supplier<T> gets) {
    return stored.readKeysOnly(gets);
  }

  /** See {@link StoreStatement#beginAttempts}. */
  public void beginAttempts() {
    attempts = new Attempts(transaction.mark());
    stored.beginAttempts();
  }

  /** Undoes an attempt, and begins the next one. Returns false if the statement can't run again. */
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
   * it can be repeated. The next attempt then has {@link UsedTable#readsNewest}.
   */
  public void repeatIfOutdated(TableSpec table) {
    if (predatesClosing && canRepeat(table)) {
      throw repeatAfterClosing(List.of());
    }
  }

  /** Whether a further attempt would begin without this one's locks of a table's rows. */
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

  /** A read with this guard sees the workspace's writes up to this mark. */
  long markFor(Guard guard) {
    return guard == Guard.NONE && hidesWrites() ? hiddenAfter.getAsLong() : workspace.markRows();
  }

  Map<Integer, Map<Key, Optional<Document>>> prefetched() {
    return prefetched;
  }
}
