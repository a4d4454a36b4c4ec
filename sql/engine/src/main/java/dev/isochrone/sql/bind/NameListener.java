package dev.isochrone.sql.bind;

import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.From;
import java.util.List;

/**
 * Is told what the names in the text of one view mean, while that text is bound. It serves to print
 * or amend the view.
 */
interface NameListener {
  View view();

  void onRelation(From.Named named, Relation relation);

  void onColumn(Expr.Name name, NamedValue column, Scope scope);

  void onStar(Expr.Star star, List<NamedValue> columns, Scope scope);

  void onNaturalJoin(Scope left, Scope right, List<String> compared);

  /** A name in {@code GROUP BY} that no column of the input has. */
  default void onGroupedResult(Expr.Name name) {}
}
