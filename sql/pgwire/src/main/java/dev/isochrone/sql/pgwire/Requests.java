package dev.isochrone.sql.pgwire;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.session.Formats;
import dev.isochrone.sql.session.Portal;
import dev.isochrone.sql.session.Prepared;
import dev.isochrone.sql.session.Session;
import dev.isochrone.sql.type.Type;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a client that has logged in. A request is a simple query, or the messages up to a {@code
 * Sync}; its answer ends with {@code ReadyForQuery}.
 *
 * <pre>
 * event                                     effect
 * Query, Sync                               commits an implicit transaction; ends the request
 * conflict, and the client has seen nothing runs the request again, if the session allows it
 * another error                             fails the transaction; skips to the request's end
 * </pre>
 */
final class Requests {
  private static final Logger LOG = LoggerFactory.getLogger(Requests.class);

  private final Socket socket;
  private final MessageReader in;
  private final MessageWriter out;
  private final Answers answers;
  private final Session session;
  private final StatementCounts counts;

  /** The statement to which the position of an error refers. */
  private String text = "";

  /** The statements of this request that have completed. */
  private int completed;

  Requests(Socket socket, Answers answers, Session session, StatementCounts counts) {
    this.socket = socket;
    this.in = answers.in();
    this.out = answers.out();
    this.answers = answers;
    this.session = session;
    this.counts = counts;
  }

  /**
   * Serves until the client says that it leaves.
   *
   * @param checkValid runs before each request, and throws if the session must end
   */
  void serve(Runnable checkValid) throws IOException {
    NotificationSender notifications = new NotificationSender(session, out, checkValid);
    session.channels().onArrival(notifications::onArrival);
    while (awaitNextRequest(notifications)) {
      checkValid.run();
      session.beginRequest();
      while (!runRequest()) {
        counts.repeated().increment();
      }
    }
  }

  /** Ends the last request, and waits. Returns false if the client leaves. */
  private boolean awaitNextRequest(NotificationSender notifications) throws IOException {
    try {
      endRequest(notifications);
      // The letters d, c and f are CopyData, CopyDone and CopyFail.
      while ("dcf".indexOf(awaitRequest()) >= 0) {
        // The rest of a failed COPY begins no request.
        var _ = in.next();
        in.endRequest();
      }
      return in.peek() != 'X';
    } finally {
      notifications.pause();
    }
  }

  /** Returns the type of the next message, unless the client is idle for too long. */
  private char awaitRequest() throws IOException {
    Duration timeout = session.idleTimeout();
    if (timeout.isZero()) {
      return in.peek();
    }
    socket.setSoTimeout((int) timeout.toMillis());
    try {
      char type = in.peek();
      socket.setSoTimeout(0);
      return type;
    } catch (UncheckedIOException e) {
      throw e.getCause() instanceof SocketTimeoutException ? session.idleError() : e;
    }
  }

  /** Handles the messages of one request. Returns false if the request must run again. */
  private boolean runRequest() {
    completed = 0;
    Message message;
    do {
      message = in.next();
      try {
        handle(message);
      } catch (SqlException e) {
        if (in.canRewind() && out.canRewind() && session.prepareRepeat(e)) {
          in.rewind();
          out.rewind();
          return false;
        }
        fail(e, message);
        return true;
      }
    } while (!isLast(message));
    return true;
  }

  /** Whether the message ends its request: Sync, Query or FunctionCall. */
  private static boolean isLast(Message message) {
    return message.type() == 'S' || message.type() == 'Q' || message.type() == 'F';
  }

  /** Reports an error, fails the transaction, and skips the rest of the request up to its Sync. */
  private void fail(SqlException error, Message failed) {
    if (error.state() == SqlState.ADMIN_SHUTDOWN) {
      throw new FatalException(error);
    }
    counts.failed().increment();
    out.report('E', "ERROR", error, text);
    session.fail();
    if (!isLast(failed)) {
      out.flush(); // The client may wait for the answer to a Flush, which is skipped.
      while (in.next().type() != 'S') {}
    }
  }

  private void endRequest(NotificationSender notifications) {
    counts.done().add(completed);
    session.reportSettings((name, value) -> out.begin('S').string(name).string(value).end());
    notifications.ready(session.endRequest());
    in.endRequest();
    text = "";
  }

  private void handle(Message message) {
    try {
      switch (message.type()) {
        case 'Q' -> query(message);
        case 'P' -> parse(message);
        case 'B' -> bind(message);
        case 'D' -> describe(message);
        case 'E' -> execute(message);
        case 'C' -> close(message);
        case 'H' -> out.flush();
        case 'S' -> session.sync();
        case 'F' -> throw SqlException.notSupported("the protocol's function calls");
        case 'X' -> throw new UncheckedIOException(new EOFException("the client has left"));
        default -> {} // The rest of a COPY that has failed.
      }
    } catch (SqlException | FatalException | UncheckedIOException e) {
      throw e;
    } catch (StackOverflowError e) {
      throw SqlState.STATEMENT_TOO_COMPLEX.error("stack depth limit exceeded");
    } catch (RuntimeException e) {
      LOG.error("a statement failed unexpectedly", withoutMessage(e));
      throw SqlState.INTERNAL_ERROR
          .error("internal error: %s", e)
          .withHint("Report this bug with the node's log.");
    }
  }

  /**
   * Copies an exception's class name and stack for the log. It leaves out the message, which may
   * quote values that logs must not have.
   */
  private static Exception withoutMessage(RuntimeException fault) {
    Exception copy = new Exception(fault.getClass().getName());
    copy.setStackTrace(fault.getStackTrace());
    return copy;
  }

  private void query(Message message) {
    text = message.string(session.encoding());
    message.checkEnd();
    session.closeStatement("");
    List<Supplier<Portal>> statements = session.split(text);
    if (statements.isEmpty()) {
      out.begin('I').end();
    }
    for (int i = 0; i < statements.size(); i++) {
      Portal portal = statements.get(i).get();
      portal.columns().ifPresent(columns -> answers.describeRows(columns, portal.formats()));
      run(portal, 0, /* isLast= */ i == statements.size() - 1);
    }
    session.sync();
  }

  private void parse(Message message) {
    String name = message.string(session.encoding());
    text = message.string(session.encoding());
    List<Integer> oids = new ArrayList<>();
    for (int count = message.int16(); count > 0; count--) {
      oids.add(message.int32());
    }
    message.checkEnd();
    session.prepare(name, text, oids);
    out.begin('1').end();
  }

  private void bind(Message message) {
    String portal = message.string(session.encoding());
    String name = message.string(session.encoding());
    Prepared statement = session.statement(name);
    text = statement.text();
    Formats formats = formats(message);
    List<Type> types = statement.parameterTypes();
    @Nullable Object[] values = new Object[message.int16()];
    if (values.length != types.size()) {
      throw SqlState.PROTOCOL_VIOLATION.error(
          "bind message supplies %s parameters, but prepared statement \"%s\" requires %s",
          values.length, name, types.size());
    }
    formats.checkCount(values.length, "parameters");
    for (int i = 0; i < values.length; i++) {
      int length = message.int32();
      if (length != -1) {
        values[i] = decode(message.bytes(length), types.get(i), formats.isBinary(i));
      }
    }
    Formats results = formats(message);
    message.checkEnd();
    statement.columns().ifPresent(columns -> results.checkCount(columns.size(), "columns"));
    session.bind(portal, statement, values, results, message.length());
    out.begin('2').end();
  }

  private Object decode(byte[] bytes, Type type, boolean isBinary) {
    if (isBinary) {
      session.encoding().checkBinary(type);
      return type.decode(Bytes.wrap(bytes), session.environment());
    }
    return type.parse(session.encoding().decode(bytes, 0, bytes.length), session.environment());
  }

  private static Formats formats(Message message) {
    List<Boolean> areBinary = new ArrayList<>();
    for (int count = message.int16(); count > 0; count--) {
      int code = message.int16();
      if (code > 1) {
        throw SqlState.INVALID_PARAMETER_VALUE.error("unsupported format code: %s", code);
      }
      areBinary.add(code == 1);
    }
    return new Formats(areBinary);
  }

  private void describe(Message message) {
    boolean isStatement = namesStatement(message);
    String name = message.string(session.encoding());
    message.checkEnd();
    if (isStatement) {
      Prepared statement = session.statement(name);
      answers.describeParameters(statement.parameterTypes());
      describe(statement.columns(), Formats.TEXT);
    } else {
      Portal portal = session.portal(name);
      describe(portal.columns(), portal.formats());
    }
  }

  private void describe(Optional<List<ResultColumn>> columns, Formats formats) {
    columns.ifPresentOrElse(
        present -> answers.describeRows(present, formats), () -> out.begin('n').end());
  }

  private void execute(Message message) {
    Portal portal = session.portal(message.string(session.encoding()));
    int rowsMax = message.int32();
    message.checkEnd();
    text = portal.text();
    if (portal.isEmpty()) {
      out.begin('I').end();
    } else {
      // If a Sync follows, this statement is the request's last. Waiting for the next message is
      // safe, because a client can't expect an answer before it has sent one. A COPY from the
      // client is the exception.
      run(portal, rowsMax, /* isLast= */ !portal.isCopyIn() && in.peek() == 'S');
    }
  }

  private void run(Portal portal, int rowsMax, boolean isLast) {
    Optional<String> tag = session.execute(portal, rowsMax > 0 ? rowsMax : Long.MAX_VALUE, isLast);
    if (tag.isPresent()) {
      completed++;
      out.begin('C').string(tag.get()).end();
    } else {
      out.begin('s').end();
    }
  }

  private void close(Message message) {
    boolean isStatement = namesStatement(message);
    String name = message.string(session.encoding());
    message.checkEnd();
    if (isStatement) {
      session.closeStatement(name);
    } else {
      session.closePortal(name);
    }
    out.begin('3').end();
  }

  private static boolean namesStatement(Message message) {
    int kind = message.int8();
    if (kind != 'S' && kind != 'P') {
      throw SqlState.PROTOCOL_VIOLATION.error("invalid message subtype %s", kind);
    }
    return kind == 'S';
  }
}
