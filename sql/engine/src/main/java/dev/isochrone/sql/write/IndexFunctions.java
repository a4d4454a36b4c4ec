package dev.isochrone.sql.write;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.FixedContext;
import dev.isochrone.sql.plan.Functions;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.plan.Variables;
import dev.isochrone.sql.routine.Frame;
import dev.isochrone.sql.routine.FunctionRunner;
import dev.isochrone.sql.routine.Host;
import dev.isochrone.sql.routine.Returned;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Collation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes an index expression that calls functions of users. They run without a session, tables or
 * a clock, so a row has the same entry on all nodes. Thread-safe.
 */
final class IndexFunctions extends RowExpression {
  /** Limits the work of one evaluation, because some callers can't be cancelled. */
  private static final int STEPS_MAX = 1_000_000;

  private static final int PLANS_MAX = 1_000;

  private final Library library;
  private final Schema schema;
  private final Table table;

  /**
   * The plans of the functions' statements, by statement and by the names and types of its
   * variables.
   */
  private final Cache<Object, Command> plans =
      CacheBuilder.newBuilder().maximumSize(PLANS_MAX).build();

  IndexFunctions(RowExpression bound, Library library, Schema schema, Table table) {
    super(bound);
    this.library = library;
    this.schema = schema;
    this.table = table;
  }

  @Override
  public @Nullable Object valueOf(@Nullable Object[] row, Runnable checkCancelled) {
    return evaluate(row, new Evaluation(checkCancelled));
  }

  /**
   * The context of one evaluation. It runs the functions' statements, which may only be queries
   * without tables.
   */
  private final class Evaluation extends StoredContext implements Host {
    private @Nullable Functions functions;

    /**
     * The variables of the function whose statement is being planned. The binder looks names up in
     * them.
     */
    private Variables variables = Variables.NONE;

    private List<String> path = List.of();

    /** Counts the checks for cancellation, which serve as the measure of work. */
    private int steps;

    Evaluation(Runnable checkCancelled) {
      super(new FixedContext(checkCancelled), schema, List.of());
    }

    @Override
    public Functions functions() {
      if (functions == null) {
        functions = new FunctionRunner(library, this, this);
      }
      return functions;
    }

    @Override
    public Variables variables() {
      return variables;
    }

    @Override
    public List<String> searchPath() {
      return path;
    }

    @Override
    public Optional<Collation> collation() {
      return Optional.of(table.object().definition().defaultCollation());
    }

    @Override
    public Optional<String> setting(String name) {
      return Optional.empty();
    }

    @Override
    public void notice(SqlException notice) {}

    @Override
    public void checkCancelled() {
      super.checkCancelled();
      if (++steps > STEPS_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "a function in an index takes at most %s steps", STEPS_MAX);
      }
    }

    @Override
    public Host.Plan plan(EmbeddedSql sql, Frame frame) {
      if (!(sql.parsed().statement() instanceof Query query)) {
        throw SqlException.notSupported("other statements than queries in a function of an index");
      }
      Object key = frame.keyOf(sql);
      Command command = plans.getIfPresent(key);
      if (command == null) {
        variables = frame;
        command = Queries.plan(library, this, query, List.of());
        plans.put(key, command);
      }
      return new Planned(command, this);
    }

    @Override
    public void runAs(UserFunction function, Runnable body) {
      if (!Set.of("search_path").containsAll(function.definition().settings().keySet())) {
        throw SqlException.notSupported("a function in an index that sets more than search_path");
      }
      List<String> outer = path;
      path = function.fixedPath();
      try {
        body.run();
      } finally {
        path = outer;
      }
    }

    /**
     * Lets an {@code EXCEPTION} block catch only errors of data, and those that PL/pgSQL raises.
     * Other errors may come from the lack of a session, and catching them would give another value
     * than the function has in a session.
     */
    @Override
    public Optional<SqlException> tryWork(boolean isVolatile, Runnable work) {
      try {
        work.run();
        return Optional.empty();
      } catch (SqlException e) {
        if (!e.isOfData() && !e.state().code().startsWith("P0")) {
          throw e;
        }
        return Optional.of(e);
      }
    }
  }

  private record Planned(Command query, Context context) implements Host.Plan {
    @Override
    public Optional<Command> command() {
      return Optional.of(query);
    }

    @Override
    public Map<Table, Boolean> tables() {
      return Map.of();
    }

    @Override
    public Returned run(Frame frame, long rowsMax, boolean isVolatile) {
      return Returned.of(
          query.columns(), query.run(context, frame.values()), rowsMax, context.memory());
    }
  }
}
