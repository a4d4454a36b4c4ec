package dev.isochrone.sql.pgwire;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.session.Client;
import dev.isochrone.sql.session.Formats;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.RowProgress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Translates what a session produces into messages, and reads the data of a COPY. The letters are
 * the protocol's message types, such as {@code T} for RowDescription, {@code D} for DataRow and
 * {@code d} for CopyData.
 */
record Answers(MessageReader in, MessageWriter out) implements Client {
  void describeParameters(List<Type> types) {
    out.begin('t').int16(types.size());
    types.forEach(type -> out.int32(type.oid()));
    out.end();
  }

  void describeRows(List<ResultColumn> columns, Formats formats) {
    out.begin('T').int16(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      ResultColumn column = columns.get(i);
      Type type = column.type();
      out.string(column.name()).int32(column.tableOid()).int16(column.columnNumber());
      out.int32(type.oid()).int16(type.length()).int32(type.modifier());
      out.int16(formats.isBinary(i) ? 1 : 0);
    }
    out.end();
  }

  @Override
  public void row(
      @Nullable Object[] row,
      List<ResultColumn> columns,
      Formats formats,
      Environment environment) {
    out.begin('D').int16(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      Object value = row[i];
      if (value == null) {
        out.int32(-1);
      } else {
        Type type = columns.get(i).type();
        if (formats.isBinary(i)) {
          out.encoding().checkBinary(type);
        }
        byte[] bytes =
            formats.isBinary(i)
                ? type.encode(value, environment).shared()
                : out.encoding().encode(type.format(value, environment));
        out.int32(bytes.length).bytes(bytes);
      }
    }
    out.end();
  }

  @Override
  public void notice(SqlException notice, boolean isWarning) {
    if (RowProgress.ROUTINE.equals(notice.fields().get(SqlException.Field.ROUTINE))) {
      // A report of progress is sent while the statement still runs, not with the buffered answer.
      out.noticeAtOnce(notice);
    } else {
      out.report('N', isWarning ? "WARNING" : "NOTICE", notice, "");
    }
  }

  @Override
  public void beginCopyIn(boolean isBinary, int columns) {
    beginCopy('G', isBinary, columns);
    out.flush();
  }

  @Override
  public Optional<byte[]> readCopyData() {
    Message message = in.next();
    // Skip Flush and Sync. Clients send these before they know that their statement is a COPY.
    while (message.type() == 'H' || message.type() == 'S') {
      message = in.next();
    }
    return switch (message.type()) {
      case 'd' -> Optional.of(message.rest());
      case 'c' -> Optional.empty();
      case 'f' ->
          throw SqlState.QUERY_CANCELED.error("COPY from stdin failed: %s", message.string());
      default ->
          throw new FatalException(
              SqlState.PROTOCOL_VIOLATION.error(
                  "unexpected message type %s during COPY from stdin", message.type()));
    };
  }

  @Override
  public void beginCopyOut(boolean isBinary, int columns) {
    beginCopy('H', isBinary, columns);
  }

  @Override
  public void writeCopyData(byte[] data) {
    out.begin('d').bytes(data).end();
  }

  @Override
  public void endCopyOut() {
    out.begin('c').end();
  }

  private void beginCopy(char type, boolean isBinary, int columns) {
    int format = isBinary ? 1 : 0;
    out.begin(type).int8(format).int16(columns);
    for (int i = 0; i < columns; i++) {
      out.int16(format);
    }
    out.end();
  }
}
