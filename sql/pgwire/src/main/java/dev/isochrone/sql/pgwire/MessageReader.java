package dev.isochrone.sql.pgwire;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Parser;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;

/**
 * Reads the messages of a client that has logged in. It keeps the messages of the current request,
 * which ends with {@code ReadyForQuery}, so that the request can run again after a conflict. If a
 * request grows too large to keep, it can no longer be repeated.
 *
 * <p>All connections share a budget of bytes. A large message takes its size from the budget until
 * it is forgotten, and is refused if the budget is exhausted. Many kept small messages take an
 * <b>allowance</b> from the same budget.
 *
 * <p>Throws {@link UncheckedIOException} if the connection ends.
 */
final class MessageReader {
  static final int MESSAGE_BYTES_MAX = Parser.CHARACTERS_MAX;

  /** Larger messages take their bytes from the server's budget. */
  private static final int SMALL_BYTES_MAX = 64 << 10;

  /**
   * A request that exceeds one of these two limits can't be repeated. The last message that was
   * read does not count, so a request of a single message always can.
   */
  private static final int KEPT_BYTES_MAX = 1 << 20;

  private static final int KEPT_MESSAGES_MAX = 4_096;

  /** The memory that a kept message takes besides its bytes. */
  private static final int MESSAGE_BYTES_MIN = 64;

  private final DataInputStream in;
  private final ByteBuffer header = ByteBuffer.allocate(1 + Integer.BYTES);
  private final Semaphore budget;

  /** The messages that {@code next} returns before it reads more: peeked or rewound ones. */
  private final Deque<Message> ahead = new ArrayDeque<>();

  /** The messages of this request that {@code next} has returned. */
  private final Deque<Message> kept = new ArrayDeque<>();

  private int keptBytes;
  private boolean isRequestKept = true;

  /** The bytes that this reader has taken from the budget to keep many small messages. */
  private int allowance;

  /**
   * Creates a reader.
   *
   * @param budget the bytes of large messages that all connections may hold
   */
  MessageReader(InputStream in, Semaphore budget) {
    this.in = new DataInputStream(new BufferedInputStream(in));
    this.budget = budget;
  }

  Message next() {
    if (!canKeep()) {
      forget();
      isRequestKept = false;
    }
    Message message = ahead.isEmpty() ? read() : ahead.remove();
    kept.add(message);
    keptBytes += message.length();
    return message;
  }

  /** Whether the request's messages so far can stay in memory. Takes more allowance if needed. */
  private boolean canKeep() {
    if (!isRequestKept || keptBytes > KEPT_BYTES_MAX || kept.size() > KEPT_MESSAGES_MAX) {
      return false;
    }
    while (keptBytes + MESSAGE_BYTES_MIN * kept.size() > SMALL_BYTES_MAX + allowance) {
      // A repeat only saves the client an error, so keeping messages for it must leave room in the
      // budget for the largest message.
      if (budget.availablePermits() < MESSAGE_BYTES_MAX + SMALL_BYTES_MAX
          || !budget.tryAcquire(SMALL_BYTES_MAX)) {
        return false;
      }
      allowance += SMALL_BYTES_MAX;
    }
    return true;
  }

  private void releaseAllowance() {
    if (allowance > 0) {
      budget.release(allowance);
      allowance = 0;
    }
  }

  /** Waits for the next message, and returns its type. */
  char peek() {
    if (ahead.isEmpty()) {
      ahead.add(read());
    }
    return ahead.element().type();
  }

  void endRequest() {
    forget();
    isRequestKept = true;
  }

  boolean canRewind() {
    return isRequestKept;
  }

  /** Goes back to the first message of the request. */
  void rewind() {
    while (!kept.isEmpty()) {
      ahead.addFirst(kept.removeLast());
      ahead.element().rewind();
    }
    keptBytes = 0;
  }

  /** Gives all bytes back to the budget. Call it when the connection ends. */
  void release() {
    rewind();
    ahead.forEach(message -> budget.release(cost(message.length())));
    ahead.clear();
    releaseAllowance();
  }

  private void forget() {
    releaseAllowance();
    while (!kept.isEmpty()) {
      int cost = cost(kept.remove().length());
      if (cost > 0) {
        budget.release(cost);
      }
    }
    keptBytes = 0;
  }

  private Message read() {
    try {
      in.readFully(header.array());
      char type = (char) Byte.toUnsignedInt(header.get(0));
      int length = header.getInt(1) - Integer.BYTES;
      if ("QPBEDCHSXFdcf".indexOf(type) < 0) {
        throw new FatalException(
            SqlState.PROTOCOL_VIOLATION.error("invalid frontend message type %s", (int) type));
      } else if (length < 0 || length >= 1 << 30) {
        throw new FatalException(SqlState.PROTOCOL_VIOLATION.error("invalid message length"));
      } else if (length > MESSAGE_BYTES_MAX) {
        return skip(
            type,
            length,
            SqlState.PROGRAM_LIMIT_EXCEEDED
                .error("a message has %s bytes; the limit is %s", length, MESSAGE_BYTES_MAX)
                .withHint("Send fewer rows in one statement, or use COPY."));
      } else if (cost(length) > 0 && !budget.tryAcquire(cost(length))) {
        return skip(
            type,
            length,
            SqlState.OUT_OF_MEMORY
                .error("too many large messages are in progress at this node")
                .withHint("Try again, or use fewer connections."));
      }
      return readBody(type, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Message readBody(char type, int length) throws IOException {
    byte[] body = new byte[length];
    try {
      in.readFully(body);
    } catch (IOException e) {
      budget.release(cost(length));
      throw e;
    }
    return new Message(type, body);
  }

  private Message skip(char type, int length, SqlException reason) throws IOException {
    in.skipNBytes(length);
    return Message.refused(type, reason);
  }

  private static int cost(int length) {
    return length > SMALL_BYTES_MAX ? length : 0;
  }
}
