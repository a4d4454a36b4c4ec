package dev.isochrone.model.request;

import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.List;

/**
 * An atomic write of one or more rows: all get the same version, or none is written.
 *
 * @param rows 1 to {@value #ROWS_MAX} different rows, all with the same partition key unless the
 *     write is a block
 * @param concern how many regions must have applied the write before it is acknowledged
 * @param isBlock whether the rows need only share their home and partition
 */
public record WriteRequest(
    RequestHeader header,
    TableName table,
    List<RowWrite> rows,
    WriteConcern concern,
    boolean isBlock) {
  public static final int ROWS_MAX = 4_096;

  public WriteRequest {
    rows = List.copyOf(rows);
    if (rows.isEmpty() || rows.size() > ROWS_MAX) {
      throw new IllegalArgumentException(
          "a write has 1 to " + ROWS_MAX + " rows, not " + rows.size());
    }
  }

  /** A write of rows with one partition key. */
  public WriteRequest(
      RequestHeader header, TableName table, List<RowWrite> rows, WriteConcern concern) {
    this(header, table, rows, concern, /* isBlock= */ false);
  }

  /** A write that is acknowledged once its home region has it. */
  public WriteRequest(RequestHeader header, TableName table, List<RowWrite> rows) {
    this(header, table, rows, WriteConcern.HOME);
  }

  /** A copy with the rows' keys in another form, in the same order. */
  public WriteRequest of(List<KeyForm> keys) {
    List<RowWrite> named = new ArrayList<>(rows.size());
    for (RowWrite row : rows) {
      named.add(row.withKey(keys.get(named.size())));
    }
    return withRows(named);
  }

  /** A copy with another header. */
  public WriteRequest withHeader(RequestHeader other) {
    return new WriteRequest(other, table, rows, concern, isBlock);
  }

  /** A copy with other rows. */
  public WriteRequest withRows(List<RowWrite> others) {
    return new WriteRequest(header, table, others, concern, isBlock);
  }

  /** A copy with another write concern. */
  public WriteRequest withConcern(WriteConcern other) {
    return new WriteRequest(header, table, rows, other, isBlock);
  }
}
