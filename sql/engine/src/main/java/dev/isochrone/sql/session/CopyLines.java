package dev.isochrone.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Encoding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits the data of a {@code COPY FROM} in text or CSV into lines and fields. */
final class CopyLines {
  /** The characters that the text format writes as a backslash and a letter, and those letters. */
  static final String CONTROLS = "\b\f\n\r\t\013";

  static final String CONTROL_LETTERS = "bfnrtv";

  static final String BYTE_ORDER_MARK = "\uFEFF";

  private static final byte[] END_MARKER = {'\\', '.'};

  private final CopyData data;
  private final CopyFormat format;
  private final boolean isCsv;
  private final byte[] nullText;

  /** How the first line has ended; the others must end alike. */
  private @Nullable String lineEnd;

  private boolean hasEnded;
  private byte[] line = new byte[0];
  private int position;

  CopyLines(CopyData data, CopyFormat format) {
    this.data = data;
    this.format = format;
    this.isCsv = format.kind() == CopyFormat.Kind.CSV;
    this.nullText = format.nullText().getBytes(UTF_8);
  }

  /** Reads the next line; returns false at the end of the data. */
  boolean next() {
    if (hasEnded || data.peek() == CopyData.END) {
      return false;
    }
    boolean isFirst = lineEnd == null;
    if (isFirst && data.peek() >= 0xfe) {
      throw format
          .encoding()
          .invalidBytes()
          .withHint("If the file is in UTF-16, save it as UTF-8.");
    }
    line = isCsv ? readCsvLine() : readTextLine();
    if (isFirst && (isCsv || format.header() != CopyFormat.Header.NONE)) {
      dropByteOrderMark();
    }
    if (isCsv && Arrays.equals(line, END_MARKER)) {
      hasEnded = true;
      return false;
    }
    return !hasEnded || line.length > 0;
  }

  /**
   * Removes a byte order mark, with which spreadsheets begin their files. It is not called for the
   * text format without a header, because in the rows of a dump the mark is data.
   */
  private void dropByteOrderMark() {
    byte[] mark = BYTE_ORDER_MARK.getBytes(UTF_8);
    if (Arrays.equals(mark, Arrays.copyOf(line, mark.length))) {
      line = Arrays.copyOfRange(line, mark.length, line.length);
    }
  }

  private byte[] readTextLine() {
    ByteWriter out = new ByteWriter();
    for (int c = data.read(); !endsLine(c); c = data.read()) {
      if (c == '\\' && data.peek() == '.') {
        data.read();
        if (!endsLine(data.read())) {
          throw SqlState.BAD_COPY_FILE_FORMAT.error("end-of-copy marker corrupt");
        }
        hasEnded = true;
        break;
      }
      out.u8(c);
      if (c == '\\' && data.peek() != CopyData.END) {
        out.u8(data.read());
      }
    }
    return out.toArray();
  }

  private byte[] readCsvLine() {
    ByteWriter out = new ByteWriter();
    boolean isQuoted = false;
    for (int c = data.read(); isQuoted ? c != CopyData.END : !endsLine(c); c = data.read()) {
      out.u8(c);
      if (isQuoted && c == format.escape() && isEscapable(data.peek())) {
        out.u8(data.read());
      } else if (c == format.quote()) {
        isQuoted = !isQuoted;
      }
    }
    return out.toArray();
  }

  private boolean isEscapable(int c) {
    return c == format.quote() || c == format.escape();
  }

  private boolean endsLine(int c) {
    if (c != '\n' && c != '\r') {
      return c == CopyData.END;
    }
    String end = c == '\n' ? "\n" : "\r";
    if (c == '\r' && data.peek() == '\n') {
      data.read();
      end = "\r\n";
    }
    if (lineEnd != null && !lineEnd.equals(end)) {
      throw SqlState.BAD_COPY_FILE_FORMAT
          .error("literal %s found in data", c == '\n' ? "newline" : "carriage return")
          .withHint(isCsv ? "Quote the field." : "Write it as \\n or \\r.");
    }
    lineEnd = end;
    return true;
  }

  boolean isEmpty() {
    return line.length == 0;
  }

  /** The fields of the line, but at most one more than expected. */
  List<@Nullable String> fields(int expected) {
    List<@Nullable String> fields = new ArrayList<>();
    for (position = 0; position <= line.length && fields.size() <= expected; position++) {
      int column = fields.size();
      int start = position;
      byte[] value = isCsv ? csvField() : textField();
      // A field is null if it is written exactly as the null text, unless force_not_null applies.
      // With force_null, the null text in quotes is null too.
      boolean isNull =
          Arrays.equals(line, start, position, nullText, 0, nullText.length)
              ? !format.isForced("force_not_null", column)
              : format.isForced("force_null", column) && Arrays.equals(value, nullText);
      fields.add(isNull ? null : Encoding.UTF8.decode(value, 0, value.length));
    }
    return fields;
  }

  private byte[] textField() {
    ByteWriter out = new ByteWriter();
    while (position < line.length && line[position] != format.delimiter()) {
      int c = line[position++] & 0xff;
      if (c != '\\') {
        out.u8(c);
      } else if (position < line.length) {
        out.u8(unescape());
      }
    }
    return out.toArray();
  }

  private int unescape() {
    if (digit(8) >= 0) {
      return number(8, 3);
    }
    int c = line[position++] & 0xff;
    if (c == 'x' && digit(16) >= 0) {
      return number(16, 2);
    }
    int control = CONTROL_LETTERS.indexOf(c);
    return control < 0 ? c : CONTROLS.charAt(control);
  }

  private int digit(int radix) {
    return position < line.length ? Character.digit(line[position] & 0xff, radix) : -1;
  }

  private int number(int radix, int digitsMax) {
    int value = 0;
    for (int i = 0; i < digitsMax && digit(radix) >= 0; i++, position++) {
      value = value * radix + digit(radix);
    }
    return value & 0xff;
  }

  private byte[] csvField() {
    ByteWriter out = new ByteWriter();
    boolean isQuoted = false;
    while (position < line.length && (isQuoted || line[position] != format.delimiter())) {
      int c = line[position++] & 0xff;
      if (isQuoted
          && c == format.escape()
          && position < line.length
          && isEscapable(line[position])) {
        out.u8(line[position++]);
      } else if (c == format.quote()) {
        isQuoted = !isQuoted;
      } else {
        out.u8(c);
      }
    }
    if (isQuoted) {
      throw SqlState.BAD_COPY_FILE_FORMAT.error("unterminated CSV quoted field");
    }
    return out.toArray();
  }
}
