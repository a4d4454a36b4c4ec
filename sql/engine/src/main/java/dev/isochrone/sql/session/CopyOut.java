package dev.isochrone.sql.session;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.type.Environment;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code COPY ... TO STDOUT}. Each row is one message, as clients expect. */
final class CopyOut {
  private final List<ResultColumn> columns;
  private final List<String> names;
  private final CopyFormat format;
  private final Environment environment;

  CopyOut(Control.CopyOptions options, List<ResultColumn> columns, SessionContext context) {
    this.columns = columns;
    this.names = columns.stream().map(ResultColumn::name).toList();
    this.format = CopyFormat.of(options, names, /* isIn= */ false, context.encoding());
    this.environment = context;
  }

  /** Returns the number of rows. */
  long run(Iterator<@Nullable Object[]> rows, Client client) {
    boolean isBinary = format.kind() == CopyFormat.Kind.BINARY;
    client.beginCopyOut(isBinary, columns.size());
    if (format.header() != CopyFormat.Header.NONE) {
      client.writeCopyData(line(i -> field(names.get(i), /* isQuoteForced= */ false)));
    }
    // The binary header has no flags and no extension, and travels with the first row.
    ByteWriter binary = new ByteWriter().raw(CopyFormat.SIGNATURE).u32(0).u32(0);
    long count = 0;
    for (; rows.hasNext(); count++) {
      environment.checkCancelled();
      @Nullable Object[] row = rows.next();
      if (isBinary) {
        client.writeCopyData(binary(row, binary));
        binary = new ByteWriter();
      } else {
        client.writeCopyData(line(i -> field(row[i], i)));
      }
    }
    if (isBinary) {
      client.writeCopyData(binary.u16(0xffff).toArray());
    }
    client.endCopyOut();
    return count;
  }

  private byte[] binary(@Nullable Object[] row, ByteWriter out) {
    out.u16(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      Object value = row[i];
      if (value == null) {
        out.u32(-1);
      } else {
        format.encoding().checkBinary(columns.get(i).type());
        Bytes bytes = columns.get(i).type().encode(value, environment);
        out.u32(bytes.length()).raw(bytes);
      }
    }
    return out.toArray();
  }

  private byte[] line(IntFunction<String> fields) {
    String line =
        IntStream.range(0, columns.size())
            .mapToObj(fields)
            .collect(Collectors.joining(String.valueOf(format.delimiter()), "", "\n"));
    return format.encoding().encode(line);
  }

  private String field(@Nullable Object value, int column) {
    return value == null
        ? format.nullText()
        : field(
            columns.get(column).type().format(value, environment),
            format.isForced("force_quote", column));
  }

  private String field(String text, boolean isQuoteForced) {
    if (format.kind() == CopyFormat.Kind.TEXT) {
      return escaped(text);
    }
    boolean needsQuotes =
        isQuoteForced
            || text.equals(format.nullText())
            || text.startsWith(CopyLines.BYTE_ORDER_MARK)
            || (columns.size() == 1 && text.equals("\\."))
            || text.chars()
                .anyMatch(
                    c -> c == format.delimiter() || c == format.quote() || c == '\n' || c == '\r');
    return needsQuotes ? quoted(text) : text;
  }

  private String escaped(String text) {
    StringBuilder out = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int control = CopyLines.CONTROLS.indexOf(c);
      if (control >= 0 || c == '\\' || c == format.delimiter()) {
        out.append('\\');
      }
      out.append(control >= 0 ? CopyLines.CONTROL_LETTERS.charAt(control) : c);
    }
    return out.toString();
  }

  private String quoted(String text) {
    StringBuilder out = new StringBuilder().append(format.quote());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == format.quote() || c == format.escape()) {
        out.append(format.escape());
      }
      out.append(c);
    }
    return out.append(format.quote()).toString();
  }
}
