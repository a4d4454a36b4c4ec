package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.syntax.Control;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A statement with its parameters, from which a client takes rows. A cursor is a portal, too. */
public final class Portal {
  private final Prepared prepared;
  private final @Nullable Object[] parameters;
  private final Formats formats;
  private final Optional<List<ResultColumn>> columns;
  private @Nullable Output output;
  private @Nullable Memory memory;

  /** Rows that were read ahead. After them comes the failure, or the rest of the output. */
  private final Deque<@Nullable Object[]> ahead = new ArrayDeque<>(1);

  private @Nullable SqlException failure;
  private long bytesAhead;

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

  /** Runs the statement up to its first row. The portal has the memory until it is closed. */
  void start(Memory own, Supplier<Output> statement) {
    memory = own;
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
    if (!ahead.isEmpty()) {
      @Nullable Object[] row = ahead.remove();
      bytesAhead -= sizeOf(row);
      return row;
    } else if (failure != null) {
      SqlException first = failure;
      failure = failedEarlier();
      throw first;
    }
    @Nullable Object[] row = pull();
    if (row == null) {
      close();
    }
    return row;
  }

  private @Nullable Object @Nullable [] pull() {
    Iterator<@Nullable Object[]> rows = requireNonNull(output).rows();
    try {
      if (rows.hasNext()) {
        return rows.next();
      }
    } catch (RuntimeException | StackOverflowError e) {
      abandon(failedEarlier());
      throw e;
    }
    dropRows();
    return null;
  }

  private static SqlException failedEarlier() {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "the cursor has failed, and cannot be run");
  }

  long bytesAhead() {
    return bytesAhead;
  }

  /**
   * Reads rows ahead while they fit. An error in a row waits until the client arrives at that row.
   *
   * @return whether the output has ended
   */
  boolean readAhead(long bytesMax) {
    try {
      while (bytesAhead <= bytesMax) {
        @Nullable Object[] row = pull();
        if (row == null) {
          close(); // Its plan has ended, and its rows take the plan's place.
          requireNonNull(memory).open(this).add(bytesAhead);
          return true;
        }
        ahead.add(row);
        bytesAhead += sizeOf(row);
      }
      return false;
    } catch (SqlException e) {
      if (!e.isOfData()) {
        throw e;
      }
      abandon(e);
      return true;
    }
  }

  /** Stops reading the output. The client gets the reason after the rows that were read ahead. */
  void abandon(SqlException reason) {
    failure = reason;
    dropRows();
  }

  /** Frees the plan's memory, and keeps a held cursor from using a later transaction. */
  private void dropRows() {
    output = new Output(Collections.emptyIterator(), requireNonNull(output).tag());
  }

  private static long sizeOf(@Nullable Object[] row) {
    return Memory.sizeOf(Arrays.asList(row));
  }
}
