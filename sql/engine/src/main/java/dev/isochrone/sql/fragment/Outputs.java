package dev.isochrone.sql.fragment;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the <b>output</b> of a fragment, a part of a query's plan that runs at the
 * partitions. An output has the rows that the fragment has computed from some scanned rows, or an
 * error. Its first byte tells which. An instance collects the rows of one output.
 */
public final class Outputs {
  private static final int ROWS = 0;
  private static final int ERROR = 1;

  /**
   * A {@link DeferredRow}, followed by the output for the rows before it. A partition defers a
   * scanned row to the gateway if the fragment needs one of its large values, and the gateway then
   * runs the fragment over that row.
   */
  private static final int DEFERRED = 2;

  private final ByteWriter rows = new ByteWriter();
  private int count;

  public void add(@Nullable Object[] row) {
    ValueCodec.writeRow(rows, row);
    count++;
  }

  public int count() {
    return count;
  }

  public int size() {
    return rows.size();
  }

  public Bytes toBytes() {
    return new ByteWriter(1 + ByteWriter.varintBytes(count) + rows.size())
        .u8(ROWS)
        .varint(count)
        .raw(rows)
        .toBytes();
  }

  /**
   * Encodes an error as an output. An error can quote values, so it travels like rows, and not as a
   * refusal.
   */
  public static Bytes of(SqlException error) {
    ByteWriter out =
        new ByteWriter()
            .u8(ERROR)
            .string(error.state().name())
            .string(String.valueOf(error.getMessage()));
    error.fields().forEach((field, text) -> out.string(field.name()).string(text));
    return out.toBytes();
  }

  static Bytes with(DeferredRow last, Bytes output) {
    return isError(output)
        ? output
        : last.write(new ByteWriter().u8(DEFERRED)).raw(output).toBytes();
  }

  static Optional<DeferredRow> deferredIn(Bytes output) {
    try {
      ByteReader in = new ByteReader(output);
      return in.u8() == DEFERRED ? Optional.of(DeferredRow.read(in)) : Optional.empty();
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }

  public static boolean isError(Bytes output) {
    return output.at(0) == ERROR;
  }

  /** The number of rows. */
  public static int count(Bytes output) {
    try {
      return isError(output) ? 0 : (int) open(output).varint();
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }

  /** Returns the rows of outputs, or throws an error. */
  public static Iterator<@Nullable Object[]> read(Iterator<Bytes> outputs, int width) {
    return Iterators.concat(Iterators.transform(outputs, output -> read(output, width)));
  }

  private static Iterator<@Nullable Object[]> read(Bytes output, int width) {
    try {
      ByteReader in = open(output);
      return Iterators.transform(
          LongStream.range(0, in.varint()).iterator(), any -> ValueCodec.readRow(in, width));
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }

  /**
   * Returns a reader at the output's number of rows. It skips a deferred row, and throws the error
   * of an output that is one.
   */
  private static ByteReader open(Bytes output) throws FormatException {
    ByteReader in = new ByteReader(output);
    int kind = in.u8();
    if (kind == DEFERRED) {
      var _ = DeferredRow.read(in);
      return open(in.rest());
    } else if (kind == ERROR) {
      SqlException error = SqlState.valueOf(in.string()).error("%s", in.string());
      while (in.remaining() > 0) {
        error.with(SqlException.Field.valueOf(in.string()), in.string());
      }
      throw error;
    }
    return in;
  }
}
