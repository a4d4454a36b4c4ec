package dev.isochrone.sql.syntax;

import com.google.common.collect.ImmutableSet;
import java.util.List;
import java.util.Optional;

/**
 * An expression. As in PostgreSQL, special syntax becomes calls and operators: {@code EXTRACT} is a
 * {@link Call}, {@code LIKE} the {@link Operator} {@code ~~}, and {@code BETWEEN} two comparisons.
 */
public sealed interface Expr {
  /**
   * The index of a character of the statement's text, at which errors about this expression point.
   */
  int at();

  /**
   * A constant. The text of a number includes its minus sign; that of a boolean is true or false.
   */
  record Literal(int at, Literal.Kind kind, String text) implements Expr {
    public enum Kind {
      INTEGER,
      DECIMAL,
      STRING,
      BOOLEAN,
      NULL
    }
  }

  /** {@code $1}. */
  record Parameter(int at, int number) implements Expr {}

  /** A column with its qualifiers, or a whole row. */
  record Name(int at, List<String> parts) implements Expr {}

  /** {@code *} or {@code t.*}. */
  record Star(int at, List<String> qualifier) implements Expr {}

  /** The word {@code DEFAULT} in an insert or update. */
  record Default(int at) implements Expr {}

  /** An operator with one operand after it, or two around it. */
  record Operator(int at, String symbol, List<Expr> operands) implements Expr {}

  /** A chain of {@code AND} or of {@code OR}. */
  record Junction(int at, boolean isAnd, List<Expr> operands) implements Expr {}

  record Not(int at, Expr operand) implements Expr {}

  /** {@code IS [NOT] NULL} and its like. */
  record Is(int at, Expr operand, Test test, boolean isNegated) implements Expr {
    public enum Test {
      NULL,
      TRUE,
      FALSE,
      UNKNOWN
    }
  }

  /** {@code IS DISTINCT FROM}. */
  record Distinct(int at, Expr left, Expr right) implements Expr {}

  /** {@code IN} with a list. */
  record In(int at, Expr operand, List<Expr> list) implements Expr {}

  /** A comparison with {@code ANY} or {@code ALL} elements of an array. */
  record EachElement(int at, Expr left, String symbol, boolean isAll, Expr array) implements Expr {}

  /** A comparison with {@code ANY} or {@code ALL} rows of a query. {@code IN} is {@code = ANY}. */
  record EachRow(int at, Expr left, String symbol, boolean isAll, Query query) implements Expr {}

  record Subquery(int at, Subquery.Kind kind, Query query) implements Expr {
    public enum Kind {
      SCALAR,
      EXISTS,
      ARRAY
    }
  }

  record Case(int at, Optional<Expr> operand, List<When> whens, Optional<Expr> otherwise)
      implements Expr {
    public record When(Expr condition, Expr result) {}
  }

  record Cast(int at, Expr operand, TypeName type) implements Expr {}

  record Collate(int at, Expr operand, QualifiedName collation) implements Expr {}

  /**
   * A call of a function or aggregate; also {@code COALESCE}, {@code CURRENT_DATE} and their like.
   */
  record Call(
      int at,
      QualifiedName name,
      List<Expr> arguments,
      boolean isStar,
      boolean isDistinct,
      List<Query.SortKey> orderBy,
      Optional<Expr> filter,
      Optional<Window> over)
      implements Expr {
    public Call named(QualifiedName other) {
      return new Call(at, other, arguments, isStar, isDistinct, orderBy, filter, over);
    }

    /**
     * The aggregates with {@code WITHIN GROUP}. The key of that clause is both in the call's {@code
     * orderBy} and at the end of its arguments.
     */
    public static final ImmutableSet<String> ORDERED_SETS =
        ImmutableSet.of("mode", "percentile_cont", "percentile_disc");
  }

  /** An argument of a call, after {@code name =>} or {@code VARIADIC}. */
  record Argument(int at, Optional<String> name, boolean isVariadic, Expr value) implements Expr {}

  /** {@code ARRAY[1, 2]}. */
  record ArrayOf(int at, List<Expr> elements) implements Expr {}

  /** {@code ROW(a, b)} or {@code (a, b)}. */
  record Row(int at, List<Expr> fields) implements Expr {}

  record Subscript(int at, Expr operand, Expr index) implements Expr {}

  record Slice(int at, Expr operand, Optional<Expr> from, Optional<Expr> to) implements Expr {}

  /** {@code (row).*}. */
  record AllFields(int at, Expr operand) implements Expr {}

  /** {@code (row).name}. */
  record Field(int at, Expr operand, String name) implements Expr {}
}
