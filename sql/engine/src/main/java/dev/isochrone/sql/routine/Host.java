package dev.isochrone.sql.routine;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.EmbeddedSql;
import java.util.Map;
import java.util.Optional;

/** Plans and runs the statements of functions. */
public interface Host {
  /** A planned statement. */
  interface Plan {
    /** Empty unless it is a query, a write or a call. */
    Optional<Command> command();

    /** The tables that it names, and whether it writes them. */
    Map<Table, Boolean> tables();

    /**
     * Runs it, and keeps its first rows.
     *
     * @param isVolatile whether it sees the writes so far; otherwise it has its caller's snapshot
     */
    Returned run(Frame frame, long rowsMax, boolean isVolatile);
  }

  /** The plan of a statement over the present variables of a frame. */
  Plan plan(EmbeddedSql sql, Frame frame);

  /** Runs the body of a function with its settings and its role. */
  void runAs(UserFunction function, Runnable body);

  /** Returns the error of the work, after undoing it. Throws those that no handler may catch. */
  Optional<SqlException> tryWork(boolean isVolatile, Runnable work);
}
