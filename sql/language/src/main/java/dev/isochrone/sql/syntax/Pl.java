package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The syntax tree of PL/pgSQL: a statement or declaration of a function's body. An {@link
 * EmbeddedSql} is an expression or statement of SQL within it. A missing label is the empty string.
 */
public sealed interface Pl {
  /** A statement with the number of its line. */
  record Line(int number, Pl statement) {}

  /** Where a statement or loop gets its rows: a query, an {@code EXECUTE} or a declared cursor. */
  sealed interface Source permits EmbeddedSql, Dynamic, Bound {}

  /** {@code EXECUTE text USING arguments}. */
  record Dynamic(EmbeddedSql text, List<EmbeddedSql> arguments) implements Source {}

  /** The query with which a cursor was declared. */
  record Bound(String cursor, List<EmbeddedSql> arguments) implements Source {}

  /** A variable or one of its fields, and perhaps an element of that. */
  record Target(List<String> parts, Optional<EmbeddedSql> index) {}

  record Block(String label, List<Line> declarations, List<Line> body, List<Handler> handlers)
      implements Pl {}

  /** Each condition is a SQLSTATE, or {@code others}. */
  record Handler(List<String> conditions, List<Line> body) {}

  /** A variable. Without a type, it takes that of its value. */
  record Declare(
      String name,
      boolean isConstant,
      Optional<DeclaredType> type,
      boolean isNotNull,
      Optional<EmbeddedSql> value)
      implements Pl {}

  record Alias(String name, List<String> variable) implements Pl {}

  /** A cursor, or without a query a {@code refcursor}. */
  record DeclareCursor(String name, List<Declare> parameters, Optional<EmbeddedSql> query)
      implements Pl {}

  record Assign(Target target, EmbeddedSql value) implements Pl {}

  /**
   * {@code IF}. The parser also turns {@code CASE}, {@code ASSERT} and the {@code WHEN} of an exit
   * into this.
   */
  record If(List<Branch> branches, List<Line> otherwise) implements Pl {}

  record Branch(EmbeddedSql condition, List<Line> body) {}

  record Loop(String label, Iteration iteration, List<Line> body) implements Pl {}

  sealed interface Iteration {}

  /** {@code WHILE}, or without a condition a plain {@code LOOP}. */
  record While(Optional<EmbeddedSql> condition) implements Iteration {}

  /** {@code FOR variable IN from .. to BY step}. */
  record Count(
      String variable, boolean isReverse, EmbeddedSql from, EmbeddedSql to, EmbeddedSql step)
      implements Iteration {}

  record EachRow(List<Target> targets, Source source) implements Iteration {}

  record EachElement(List<Target> targets, EmbeddedSql array) implements Iteration {}

  /** {@code EXIT} or {@code CONTINUE}. */
  record Exit(boolean continues, String label) implements Pl {}

  /** {@code RETURN} or {@code RETURN NEXT}. */
  record Return(boolean isNext, Optional<EmbeddedSql> value) implements Pl {}

  record ReturnQuery(Source source) implements Pl {}

  /**
   * {@code RAISE}. Without a message and options, it raises the handled error again.
   *
   * @param message the texts around the arguments
   */
  record Raise(
      String level,
      List<String> message,
      List<EmbeddedSql> arguments,
      Map<String, EmbeddedSql> options)
      implements Pl {}

  /** A statement of SQL. {@code PERFORM} and {@code EXECUTE} may discard its rows. */
  record Run(Source source, List<Target> into, boolean isStrict, boolean mayDiscard)
      implements Pl {}

  /** {@code GET [STACKED] DIAGNOSTICS}. */
  record Diagnose(List<Map.Entry<Target, String>> items) implements Pl {}

  record Open(String cursor, Source source) implements Pl {}

  /** {@code FETCH}, or without targets {@code MOVE}. */
  record Fetch(String cursor, List<Target> into) implements Pl {}

  record Close(String cursor) implements Pl {}
}
