package dev.isochrone.sql.pgwire;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Encoding;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Collects the messages of PostgreSQL's protocol to a client, and sends them in one call when the
 * buffer is half full or is flushed. A message is written by {@code begin}, its fields, and {@code
 * end}; one that was begun and not ended is dropped. Until something of an answer was sent, {@code
 * rewind} can drop it, so that the request can run again unnoticed. Throws {@link
 * UncheckedIOException} if the connection ends.
 */
final class MessageWriter {
  private static final int BUFFER_BYTES = 32 << 10;

  private final OutputStream out;
  private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  /** Where the last complete message ends. */
  private int end;

  private boolean hasSent;
  private Supplier<Encoding> encoding = () -> Encoding.UTF8;

  MessageWriter(OutputStream out) {
    this.out = out;
  }

  void setEncoding(Supplier<Encoding> ofSession) {
    encoding = ofSession;
  }

  Encoding encoding() {
    return encoding.get();
  }

  MessageWriter begin(char type) {
    buffer.position(end);
    return int8(type).int32(0);
  }

  @CanIgnoreReturnValue
  MessageWriter int8(int value) {
    room(1).put((byte) value);
    return this;
  }

  @CanIgnoreReturnValue
  MessageWriter int16(int value) {
    room(2).putShort((short) value);
    return this;
  }

  @CanIgnoreReturnValue
  MessageWriter int32(int value) {
    room(4).putInt(value);
    return this;
  }

  @CanIgnoreReturnValue
  MessageWriter bytes(byte[] value) {
    room(value.length).put(value);
    return this;
  }

  @CanIgnoreReturnValue
  MessageWriter string(String value) {
    return bytes(value.replace('\0', '?').getBytes(encoding().charset())).int8(0);
  }

  /**
   * Completes the message: fills in its length, for which {@code begin} has left room after the
   * type.
   */
  void end() {
    buffer.putInt(end + 1, buffer.position() - end - 1);
    end = buffer.position();
    if (end >= BUFFER_BYTES / 2) {
      flush();
    }
  }

  /**
   * Writes an error or a notice.
   *
   * @param text the statement, to which the error's position refers
   */
  void report(char type, String severity, SqlException error, String text) {
    begin(type).int8('S').string(severity).int8('V').string(severity);
    int8('C').string(error.code()).int8('M').string(String.valueOf(error.getMessage()));
    error.fields().forEach((field, value) -> int8(code(field)).string(value));
    int index = error.position().orElse(Integer.MAX_VALUE);
    if (index <= text.length()) {
      int8('P').string(Integer.toString(text.codePointCount(0, index) + 1));
    }
    int8(0).end();
  }

  /** Sends a notice at once, ahead of the collected messages. Those can still be rewound. */
  void noticeAtOnce(SqlException notice) {
    MessageWriter ahead = new MessageWriter(out);
    ahead.setEncoding(encoding);
    ahead.report('N', "NOTICE", notice, "");
    ahead.flush();
  }

  private static char code(SqlException.Field field) {
    return switch (field) {
      case DETAIL -> 'D';
      case HINT -> 'H';
      case WHERE -> 'W';
      case SCHEMA -> 's';
      case TABLE -> 't';
      case COLUMN -> 'c';
      case CONSTRAINT -> 'n';
      case ROUTINE -> 'R';
    };
  }

  void flush() {
    if (end == 0) {
      return;
    }
    try {
      out.write(buffer.array(), 0, end);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    end = 0;
    hasSent = true;
    if (buffer.capacity() > BUFFER_BYTES) {
      buffer = ByteBuffer.allocate(BUFFER_BYTES);
    }
  }

  /** Sends the rest of a request's answer. */
  void endRequest() {
    flush();
    hasSent = false;
  }

  /** Whether the client has seen nothing of the answer to its request. */
  boolean canRewind() {
    return !hasSent;
  }

  /** Drops the answer so far. */
  void rewind() {
    end = 0;
  }

  private ByteBuffer room(int bytes) {
    if (buffer.remaining() < bytes) {
      int capacity = Math.max(buffer.position() + bytes, 2 * buffer.capacity());
      buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
    }
    return buffer;
  }
}
