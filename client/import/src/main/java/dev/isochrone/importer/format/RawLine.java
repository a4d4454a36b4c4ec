package dev.isochrone.importer.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;

/**
 * One line of a file, or several that form one record, as bytes that may not be valid UTF-8.
 *
 * @param number number of the first line, from 1
 * @param content the bytes without the line ending; only the beginning of a line that is too long
 * @param whole false if the line is longer than {@link ByteLines#LINE_BYTES_MAX}
 */
record RawLine(long number, Bytes content, boolean whole) {

  /** Decodes the line. */
  String text() throws InvalidLineException {
    if (!whole) {
      throw new InvalidLineException("longer than " + (ByteLines.LINE_BYTES_MAX >> 20) + " MiB");
    }
    try {
      return Utf8.decode(content.shared(), 0, content.length());
    } catch (FormatException e) {
      throw new InvalidLineException(
          "not UTF-8, and damaged or in an unknown encoding; set it with --encoding, such as windows-1252, windows-1250 or Shift_JIS");
    }
  }

  /** Returns the text for a message, even if it is not valid. */
  String shown() {
    return new String(content.shared(), UTF_8).strip();
  }

  /** Returns the number of the line after it. */
  long nextLine() {
    long next = number + 1;
    for (byte b : content.shared()) {
      next += b == '\n' ? 1 : 0;
    }
    return next;
  }

  boolean isBlank() {
    for (int i = 0; i < content.length(); i++) {
      if (content.at(i) != ' ' && content.at(i) != '\r') {
        return false;
      }
    }
    return true;
  }

  /** Whether this is the line with which PostgreSQL's {@code COPY} ends. */
  boolean isEndMarker() {
    int end = content.length() > 0 && content.at(content.length() - 1) == '\r' ? 1 : 0;
    return content.length() - end == 2 && content.at(0) == '\\' && content.at(1) == '.';
  }

  ParsedLine.BadLine toBadLine(InvalidLineException exception) {
    return new ParsedLine.BadLine(number, exception.column(), exception.reason(), content);
  }
}
