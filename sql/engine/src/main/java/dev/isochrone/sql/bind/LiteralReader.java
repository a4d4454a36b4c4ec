package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Type;
import java.util.function.Supplier;

/**
 * Reads the quoted literals of one statement. A view is stored as text, and must mean the same to
 * all readers. So dates in views are always read with the month first, whatever the session's
 * {@code DateStyle} is.
 */
final class LiteralReader {
  private final Environment session;

  /** Above 0 while the text of a stored view is being bound. */
  private int viewDepth;

  private boolean isDefiningView;

  LiteralReader(Environment session) {
    this.session = session;
  }

  /**
   * Notes that the statement creates a view. From now on, literals are refused if the stored view
   * would read them differently than this session does.
   */
  void onNewView() {
    isDefiningView = true;
  }

  /** Runs work that binds the text of a stored view, so that its dates are read month first. */
  <T> T inView(Supplier<T> binder) {
    viewDepth++;
    try {
      return binder.get();
    } finally {
      viewDepth--;
    }
  }

  Object read(Type type, String text) {
    if (session.styles().order() == Styles.Order.MDY) {
      return type.parse(text, session);
    }
    Object value = type.parse(text, viewDepth > 0 ? Styles.withMonthFirst(session) : session);
    if (isDefiningView && !isSameInView(type, text, value)) {
      throw SqlException.notSupported("a date in a view that depends on DateStyle")
          .withHint("Write it as YYYY-MM-DD.");
    }
    return value;
  }

  private boolean isSameInView(Type type, String text, Object value) {
    try {
      return type.format(type.parse(text, Styles.withMonthFirst(session)), session)
          .equals(type.format(value, session));
    } catch (SqlException e) {
      return false;
    }
  }
}
