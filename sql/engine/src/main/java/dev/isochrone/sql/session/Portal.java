package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.Control;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A statement with its parameters, from which a client takes rows. A cursor is a portal, too.
 *
 * <p>A started portal is first <b>attached</b>: it computes rows from its plan as the client asks
 * for them, and needs its transaction's snapshot. It becomes <b>detached</b> when its rows end,
 * when it fails, or when {@code drain} reads the remaining rows ahead, for example before a commit.
 */
public final class Portal {
  private static final int PORTAL_BYTES = 4 << 10;
  private static final int PLAN_BYTES_PER_CHARACTER = 20;

  private final Prepared prepared;
  private final @Nullable Object[] parameters;
  private final Formats formats;
  private final Optional<List<ResultColumn>> columns;
  private @Nullable Output output;
  private @Nullable Memory memory;

  /** An error that is thrown once the client has taken all rows of the output. */
  private @Nullable SqlException failure;

  /** Whether the output no longer reads from a plan. */
  private boolean isDetached;

  private boolean hasEnded;

  Portal(
      Prepared prepared,
      @Nullable Object[] parameters,
      Formats formats,
      Optional<List<ResultColumn>> columns) {
    this.prepared = prepared;
    this.parameters = parameters;
    this.formats = formats;
    this.columns = columns;
  }

  public String text() {
    return prepared.text();
  }

  public Optional<List<ResultColumn>> columns() {
    return columns;
  }

  public Formats formats() {
    return formats;
  }

  /** Whether its text has no statement. */
  public boolean isEmpty() {
    return prepared.statement().isEmpty();
  }

  public boolean isCopyIn() {
    return prepared.statement().orElse(null) instanceof Control.CopyIn;
  }

  Prepared prepared() {
    return prepared;
  }

  @Nullable Object[] parameters() {
    return parameters;
  }

  boolean isStarted() {
    return output != null;
  }

  /** Whether it still reads from a plan. */
  boolean isAttached() {
    return isStarted() && !isDetached;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Estimates the memory of the portal's plan, rows and scanned pages. */
  long bytes() {
    long characters = prepared.findParsed().map(parsed -> parsed.text().length()).orElse(0);
    return PORTAL_BYTES
        + PLAN_BYTES_PER_CHARACTER * characters
        + (memory == null ? 0 : memory.allBytes());
  }

  /** Runs the statement up to its first row. The portal has the memory until it is closed. */
  void start(Memory own, Supplier<Output> statement) {
    memory = own;
    own.countPages();
    try {
      output = statement.get();
    } finally {
      if (output == null) {
        close();
      }
    }
  }

  void close() {
    if (memory != null) {
      memory.release();
    }
  }

  String tag(long returned) {
    return requireNonNull(output).tag().apply(returned);
  }

  /** Returns null after the last row. */
  @Nullable Object @Nullable [] next() {
    @Nullable Object[] row = pull();
    if (row == null) {
      hasEnded = true;
      close();
      // Throw the stored error only once. Later calls say that the cursor has failed.
      if (failure != null) {
        SqlException first = failure;
        failure = failedEarlier();
        throw first;
      }
    }
    return row;
  }

  private @Nullable Object @Nullable [] pull() {
    Iterator<@Nullable Object[]> rows = requireNonNull(output).rows();
    requireNonNull(memory).countPages();
    try {
      if (rows.hasNext()) {
        return rows.next();
      }
    } catch (RuntimeException | StackOverflowError e) {
      abandon(failedEarlier());
      throw e;
    }
    detach(Collections.emptyIterator());
    return null;
  }

  private static SqlException failedEarlier() {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "the cursor has failed, and cannot be run");
  }

  /**
   * Reads the rest of a started plan into a spool, and ends the plan. The spool has a memory of its
   * own, because the plan's memory is released.
   *
   * <p>An error that the values of a row have caused ({@code isOfData}), such as a division by
   * zero, waits until the client arrives at that row. The client first gets the rows before it. Any
   * other error, such as one of the transaction or the cluster, is thrown at once.
   */
  void drain() {
    if (!isAttached()) {
      return;
    }
    Memory kept = requireNonNull(memory).sibling();
    RowSpool rest = RowSpool.ofCursor(kept);

    try {
      for (@Nullable Object[] row = pull(); row != null; row = pull()) {
        rest.add(row);
      }
    } catch (SqlException e) {
      abandon(e);
      if (!e.isOfData()) {
        throw e;
      }
    } finally {
      close();
      memory = kept;
    }
    detach(rest.iterator());
  }

  /**
   * Makes a started portal fail from now on, and frees its memory. The transaction has failed, so
   * no statement can use the portal before a rollback closes it.
   */
  void abandon() {
    if (isStarted()) {
      abandon(failedEarlier());
      close();
    }
  }

  private void abandon(SqlException reason) {
    failure = reason;
    detach(Collections.emptyIterator());
  }

  /**
   * Replaces the running plan with these remaining rows. Without its plan, a cursor {@code WITH
   * HOLD} can't use a later transaction.
   */
  private void detach(Iterator<@Nullable Object[]> rest) {
    output = new Output(rest, requireNonNull(output).tag());
    isDetached = true;
  }
}
