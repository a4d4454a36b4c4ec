package dev.isochrone.sql.dml;

import dev.isochrone.sql.bind.Binding;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.type.Type;
import java.util.List;

/** Plans the statements that read or write rows. */
public final class Commands {
  private Commands() {}

  /**
   * Plans a query, a write or an {@code EXPLAIN}. It infers the types of the parameters that are
   * unknown or missing in the list.
   */
  public static Command plan(
      Library library, Context context, Statement statement, List<Type> parameterTypes) {
    return statement instanceof Statement.Explain explain
        ? new Explain(
            plan(library, context, explain.statement(), parameterTypes),
            explain.isAnalyze(),
            explain.isJson())
        : Binding.bind(
            library,
            context,
            parameterTypes,
            binding -> new StatementBinder(binding).bind(statement));
  }

  /** The main part of a planned query, without the writes of its {@code WITH} clause. */
  public static PlannedQuery queryOf(Command query) {
    return (PlannedQuery) (query instanceof WritesInWith all ? all.main() : query);
  }
}
