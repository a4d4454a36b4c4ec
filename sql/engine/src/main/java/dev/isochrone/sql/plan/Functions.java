package dev.isochrone.sql.plan;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the functions that users have created with {@code CREATE FUNCTION}, for one {@link Context}.
 */
public interface Functions {
  /** An error in the body of a function. The line is 0 unless it is one of PL/pgSQL. */
  record BodyError(int line, SqlException error) {}

  /**
   * Calls a function, and returns its result. A function that returns a set passes each of its
   * values to {@code set} instead.
   */
  @Nullable Object call(
      UserCall call, @Nullable Object[] arguments, Consumer<@Nullable Object> set);

  /** Fails if a new function's body is invalid. */
  void validate(UserFunction function);

  /** Plans all statements of a function, and runs none. A trigger function needs its call. */
  List<BodyError> verify(UserFunction function, Optional<TriggerCall> call);

  /**
   * Throws if the running functions must not write to a table, because their variables may have
   * values from another residency domain.
   */
  void checkTarget(Table table);

  /**
   * Runs a trigger function. For a {@code BEFORE ROW} trigger, it returns the function's row as a
   * new array, or null if the function has returned none. For other triggers it returns null.
   */
  @Nullable Object @Nullable [] fire(UserFunction function, TriggerCall call);

  /** False if a call certainly reads and writes no table. */
  boolean usesTables(UserFunction function);

  /**
   * How many statements of volatile functions have named a table so far. A write compares the count
   * before and after it calls functions, to learn whether one of them has used the written table,
   * and so may have missed rows that are not written yet.
   */
  long useCount(Table table);
}
