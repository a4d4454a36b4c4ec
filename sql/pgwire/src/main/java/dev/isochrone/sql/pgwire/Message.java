package dev.isochrone.sql.pgwire;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Encoding;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A client's message, whose fields are read in order. A missing field is a protocol violation. */
final class Message {
  private final char type;
  private final ByteBuffer body;
  private final @Nullable SqlException refusal;

  Message(char type, byte[] body) {
    this(type, body, null);
  }

  private Message(char type, byte[] body, @Nullable SqlException refusal) {
    this.type = type;
    this.body = ByteBuffer.wrap(body);
    this.refusal = refusal;
  }

  /** A message whose body was skipped. Reading it throws the reason. */
  static Message refused(char type, SqlException reason) {
    return new Message(type, new byte[0], reason);
  }

  char type() {
    return type;
  }

  int length() {
    return body.limit();
  }

  void rewind() {
    body.rewind();
  }

  int int8() {
    return need(1).get() & 0xff;
  }

  /** Unsigned. */
  int int16() {
    return need(2).getChar();
  }

  int int32() {
    return need(4).getInt();
  }

  /** Reads a text that ends with a zero. */
  String string() {
    return string(Encoding.UTF8);
  }

  String string(Encoding encoding) {
    int start = need(1).position();
    while (need(1).get() != 0) {}
    return encoding.decode(body.array(), start, body.position() - 1 - start);
  }

  byte[] bytes(int length) {
    need(length);
    byte[] bytes = new byte[length];
    body.get(bytes);
    return bytes;
  }

  byte[] rest() {
    return bytes(body.remaining());
  }

  void checkEnd() {
    if (need(0).hasRemaining()) {
      throw SqlState.PROTOCOL_VIOLATION.error("invalid message format");
    }
  }

  private ByteBuffer need(int bytes) {
    if (refusal != null) {
      throw refusal;
    } else if (bytes < 0 || bytes > body.remaining()) {
      throw SqlState.PROTOCOL_VIOLATION.error("insufficient data left in message");
    }
    return body;
  }
}
