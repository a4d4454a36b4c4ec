package dev.isochrone.sql.bind;

import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.From;
import java.util.List;

/**
 * Is told what the names in the stored text of one view mean, while that text is <b>bound</b>, that
 * is, while its names are resolved to tables and columns. A listener uses this to print the view,
 * or to amend its text after a rename.
 *
 * <p>A {@code Scope} has the columns that are visible at one place of the query.
 */
interface NameListener {
  /** The view whose text is of interest. */
  View view();

  /** A name in {@code FROM} means this relation. */
  void onRelation(From.Named named, Relation relation);

  /** A name in an expression means this column. */
  void onColumn(Expr.Name name, NamedValue column, Scope scope);

  /** A {@code *} stands for these columns. */
  void onStar(Expr.Star star, List<NamedValue> columns, Scope scope);

  /** A {@code NATURAL JOIN} compares the columns with these names. */
  void onNaturalJoin(Scope left, Scope right, List<String> compared);

  /**
   * A name in {@code GROUP BY} that no column of the input has, such as the alias of a result
   * column.
   */
  default void onGroupedResult(Expr.Name name) {}
}
