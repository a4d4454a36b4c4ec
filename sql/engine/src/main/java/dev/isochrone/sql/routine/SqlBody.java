package dev.isochrone.sql.routine;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.schema.Programs;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs a function in the language SQL. Its last statement gives the result. */
record SqlBody(FunctionRunner runner, UserFunction function, Frame frame) {
  @Nullable Object run(Results results) {
    List<EmbeddedSql> statements = Programs.of(function).statements();
    boolean isVoid = results.type().is(Types.VOID);
    try {
      if (statements.isEmpty() && !isVoid) {
        throw mismatch();
      }
      for (EmbeddedSql sql : statements.subList(0, statements.size() - (isVoid ? 0 : 1))) {
        runner.run(sql, frame, Long.MAX_VALUE, /* usesRows= */ false).close();
      }
      return isVoid ? null : runLast(statements.get(statements.size() - 1), results);
    } catch (SqlException e) {
      throw located(e);
    }
  }

  private @Nullable Object runLast(EmbeddedSql sql, Results results) {
    try (Returned returned =
        runner.run(
            sql, frame, results.set().isPresent() ? Long.MAX_VALUE : 1, /* usesRows= */ true)) {
      boolean isOneValue =
          isOneValue(
              Lists.transform(
                  returned.type().orElseThrow(this::mismatch).fields(), Type.Field::type),
              results.type());
      for (Iterator<Datum> rows = returned.iterator(); rows.hasNext(); ) {
        Object value =
            runner
                .conversions()
                .result(isOneValue ? rows.next().field(0) : rows.next(), results.type());
        if (results.set().isEmpty()) {
          return value;
        }
        results.set().get().accept(value);
      }
      return null;
    }
  }

  /**
   * Whether the only column is the result itself, instead of a field of a resulting row. Fails
   * unless the columns fit the result's type.
   */
  private boolean isOneValue(List<Type> columns, Type result) {
    if (columns.size() == 1
        && !function.definition().isProcedure()
        && fits(columns.get(0), result)) {
      return true;
    } else if (result.equals(Types.RECORD)
        || (columns.size() == result.fields().size()
            && Streams.zip(
                    columns.stream(),
                    result.fields().stream(),
                    (column, field) -> fits(column, field.type()))
                .allMatch(fit -> fit))) {
      return false;
    }
    throw mismatch();
  }

  private static boolean fits(Type column, Type wanted) {
    return column.equals(wanted)
        || (wanted.isRow()
            ? column.isRow()
            : Casts.find(column, wanted, Casts.Use.ASSIGNMENT).isPresent());
  }

  /** Plans all statements without running them. */
  void validate() {
    Type result = function.definition().result(type -> type);
    Optional<List<ResultColumn>> columns = Optional.empty();
    try {
      for (EmbeddedSql sql : Programs.of(function).statements()) {
        columns = runner.plan(sql, frame).command().flatMap(Command::columns);
      }
      if (!result.is(Types.VOID)) {
        boolean _ =
            isOneValue(
                Lists.transform(columns.orElseThrow(this::mismatch), ResultColumn::type), result);
      }
    } catch (SqlException e) {
      if (e.state() != SqlState.INSUFFICIENT_PRIVILEGE) { // Its callers may have the right.
        throw located(e);
      }
    }
  }

  private SqlException mismatch() {
    return SqlState.INVALID_FUNCTION_DEFINITION.error(
        "return type mismatch in function declared to return %s", function.result());
  }

  private SqlException located(SqlException error) {
    return FunctionRunner.within(error, "SQL function \"" + function.name() + "\"");
  }
}
