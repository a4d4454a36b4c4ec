package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/**
 * An item of a {@code FROM} clause, as the parser has read it. A component {@code at} is an index
 * in the statement's text, for error messages.
 */
public sealed interface From {
  record Alias(int at, String name, List<String> columns) {}

  record Named(QualifiedName name, Optional<Alias> alias) implements From {}

  /** A subquery. */
  record Derived(Query query, boolean isLateral, Alias alias) implements From {}

  /** A call with the column definitions of its records, if it has any. */
  record Call(Expr.Call call, List<Definition.Attribute> columns) {}

  /** Only {@code ROWS FROM} has several calls. */
  record Function(List<Call> calls, boolean hasOrdinality, Optional<Alias> alias) implements From {}

  /** A cross join is an inner join without any condition. */
  record Join(
      int at,
      Kind kind,
      From left,
      From right,
      Optional<Expr> on,
      List<String> using,
      boolean isNatural,
      Optional<Alias> alias)
      implements From {
    public enum Kind {
      INNER,
      LEFT,
      RIGHT,
      FULL
    }
  }
}
