package dev.isochrone.sql.routine;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Pl;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The cursors of one call of PL/pgSQL. A cursor computes all its rows when it is opened. */
final class LocalCursors implements AutoCloseable {
  private record Open(Returned returned, Iterator<Datum> rest) {}

  /**
   * A declared cursor.
   *
   * @param variables the size of the frame at the declaration. The cursor's query sees only these
   *     first variables
   */
  private record Declared(Pl.DeclareCursor cursor, int variables) {}

  private final Evaluator values;
  private final Map<String, Declared> declared = new HashMap<>();
  private final Map<String, Open> open = new HashMap<>();

  LocalCursors(Evaluator values) {
    this.values = values;
  }

  void declare(Pl.DeclareCursor cursor) {
    Declared other = declared.put(cursor.name(), new Declared(cursor, values.frame().size()));
    if (other != null && !other.cursor().equals(cursor)) {
      throw SqlException.notSupported("two cursors of one name in a function");
    }
  }

  /** Runs the query with which a cursor was declared. */
  Returned query(Pl.Bound bound) {
    Declared found = declared.get(bound.cursor());
    if (found == null
        || found.cursor().query().isEmpty()
        || found.cursor().parameters().size() != bound.arguments().size()) {
      throw SqlState.SYNTAX_ERROR.error(
          "cursor \"%s\" has no query with %s arguments", bound.cursor(), bound.arguments().size());
    }
    Evaluator own = new Evaluator(values.runner(), values.frame().prefix(found.variables()));
    try {
      Streams.forEachPair(
          found.cursor().parameters().stream(),
          bound.arguments().stream(),
          (parameter, argument) ->
              own.declare(bound.cursor(), parameter, values.evaluate(argument)));
      return own.runner()
          .run(
              found.cursor().query().orElseThrow(),
              own.frame(),
              Long.MAX_VALUE,
              /* usesRows= */ true);
    } finally {
      own.frame().truncate(found.variables());
    }
  }

  void open(String name, Supplier<Returned> query) {
    if (open.containsKey(name)) {
      throw SqlState.DUPLICATE_CURSOR.error("cursor \"%s\" already in use", name);
    }
    Returned returned = query.get();
    // A statement that returns no rows makes iterator() throw, so its memory is released first.
    if (returned.type().isEmpty()) {
      returned.close();
    }
    open.put(name, new Open(returned, returned.iterator()));
  }

  /** Returns whether there was a row. */
  boolean fetch(Pl.Fetch fetch) {
    Open cursor = get(fetch.cursor());
    boolean hasRow = cursor.rest().hasNext();
    values.assignRow(fetch.into(), cursor.returned().nextOf(cursor.rest()));
    return hasRow;
  }

  private Open get(String name) {
    return Optional.ofNullable(open.get(name))
        .orElseThrow(
            () -> SqlState.INVALID_CURSOR_NAME.error("cursor \"%s\" does not exist", name));
  }

  /**
   * The cursors that are open now. A block with {@code EXCEPTION} notes them at its start, and
   * after an error passes them to {@code closeExcept}, which closes those that the block has
   * opened.
   */
  Set<String> openNames() {
    return Set.copyOf(open.keySet());
  }

  void closeExcept(Set<String> kept) {
    Sets.difference(openNames(), kept).forEach(this::close);
  }

  void close(String name) {
    get(name).returned().close();
    open.remove(name);
  }

  @Override
  public void close() {
    open.values().forEach(cursor -> cursor.returned().close());
  }
}
