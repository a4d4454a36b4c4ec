package dev.isochrone.sql.schema;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What an index contains. Its expressions and its predicate are SQL text, as {@code pg_get_expr}
 * prints it with the search path {@code public}.
 *
 * @param included the numbers of the columns of {@code INCLUDE}
 * @param predicate the {@code WHERE} condition of a partial index
 * @param areNullsEqual whether the index was declared with {@code NULLS NOT DISTINCT}
 */
public record IndexShape(
    List<Term> keys,
    List<Integer> included,
    Optional<String> predicate,
    IndexMethod method,
    boolean areNullsEqual) {
  /**
   * A key of an index.
   *
   * @param column its number; 0 for an expression
   * @param operatorClass empty for the default of its type
   */
  public record Term(int column, Optional<String> expression, Optional<String> operatorClass) {}

  /** The shape of an index on the columns with these numbers. */
  public static IndexShape of(List<Integer> columns) {
    return new IndexShape(
        columns.stream()
            .map(column -> new Term(column, Optional.empty(), Optional.empty()))
            .toList(),
        List.of(),
        Optional.empty(),
        IndexMethod.BTREE,
        /* areNullsEqual= */ false);
  }

  /** The numbers of the columns that are keys by themselves. */
  public List<Integer> plainKeys() {
    return keys.stream().map(Term::column).filter(column -> column != 0).toList();
  }

  public List<String> expressions() {
    return keys.stream().flatMap(key -> key.expression().stream()).toList();
  }

  /** The expressions and the predicate. */
  public List<String> texts() {
    return Stream.concat(expressions().stream(), predicate.stream()).toList();
  }

  public IndexShape withTexts(UnaryOperator<String> change) {
    return new IndexShape(
        keys.stream()
            .map(key -> new Term(key.column(), key.expression().map(change), key.operatorClass()))
            .toList(),
        included,
        predicate.map(change),
        method,
        areNullsEqual);
  }

  public IndexShape withEqualNulls() {
    return new IndexShape(keys, included, predicate, method, /* areNullsEqual= */ true);
  }
}
