package dev.isochrone.sql.routine;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.EmbeddedSql;
import java.util.Map;
import java.util.Optional;

/**
 * Plans and runs the SQL statements in the bodies of users' functions. The code that interprets a
 * body reaches the session through this interface. A {@code Frame} holds the variables of one call
 * of a function.
 */
public interface Host {
  /** A planned statement. */
  interface Plan {
    /** Empty unless it is a query, a write or a call. */
    Optional<Command> command();

    /** The tables that it names, and whether it writes them. */
    Map<Table, Boolean> tables();

    /**
     * Runs the statement, and keeps up to {@code rowsMax} of its rows.
     *
     * @param isVolatile whether the function is {@code VOLATILE}. Then the statement sees the
     *     writes so far; otherwise it has its caller's snapshot
     */
    Returned run(Frame frame, long rowsMax, boolean isVolatile);
  }

  /** The plan of a statement over the present variables of a frame. */
  Plan plan(EmbeddedSql sql, Frame frame);

  /** Runs the body of a function with its settings and its role. */
  void runAs(UserFunction function, Runnable body);

  /**
   * Runs the body of a block that has {@code EXCEPTION} handlers. If the body fails, this undoes it
   * and returns the error; empty if it succeeds. It throws the errors that no handler may catch.
   *
   * @param isVolatile whether the function is {@code VOLATILE}, and so may write
   */
  Optional<SqlException> tryWork(boolean isVolatile, Runnable work);
}
