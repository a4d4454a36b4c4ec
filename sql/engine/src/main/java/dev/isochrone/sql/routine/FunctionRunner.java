package dev.isochrone.sql.routine;

import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Functions;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.TriggerCall;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.Programs;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.syntax.Program;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls users' functions, procedures and {@code DO} blocks for one context. Each call gets a {@link
 * Frame} for its variables. An {@link Interpreter} or a {@link SqlBody} runs the body, and the
 * {@link Host} plans and runs each statement in it. Not thread-safe.
 */
public final class FunctionRunner implements Functions {
  private final Library library;
  private final Context context;
  private final Host host;

  /**
   * The statements that wait for the functions which they have called. It keeps a function's DDL
   * away from their tables, and keeps functions from taking values out of a residency domain.
   */
  private final Callers callers;

  private final Conversions conversions;

  /**
   * By the OIDs of tables, how many statements of volatile functions have named them. A write that
   * sees this count rise writes its rows one by one, so that such a function sees the earlier ones.
   */
  private final Map<Integer, Long> uses = new HashMap<>();

  /** The memory of all variables. It lasts until the outermost function returns. */
  private Memory.@Nullable Account variables;

  /** False while a stable or immutable function runs, also in the functions that it calls. */
  private boolean isVolatile = true;

  public FunctionRunner(Library library, Context context, Host host) {
    this.library = library;
    this.context = context;
    this.host = host;
    this.callers = new Callers(context);
    this.conversions = new Conversions(library, context);
  }

  Context context() {
    return context;
  }

  Resolver resolver() {
    return new Resolver(library, context);
  }

  Conversions conversions() {
    return conversions;
  }

  /** Call it when a client's statement starts. */
  public void onStatement() {
    callers.onStatement();
    uses.clear();
  }

  @Override
  public @Nullable Object call(
      UserCall call, @Nullable Object[] arguments, Consumer<@Nullable Object> set) {
    UserFunction function = call.function();
    if (function.definition().isStrict() && Arrays.asList(arguments).contains(null)) {
      return null;
    }
    // The arguments may come from the caller's tables if they read a column or have a subquery.
    return invoke(
        function,
        call.site(),
        () -> !Scalars.slots(call).isEmpty() || Scalars.hasSubquery(call),
        !call.type().is(Types.VOID),
        frame -> {
          var results =
              new Results(
                  call.type(),
                  declare(frame, function, call.parameterTypes(), arguments),
                  call.returnsSet() ? Optional.of(set) : Optional.empty());
          return function.definition().isSql()
              ? new SqlBody(this, function, frame).run(results)
              : new Interpreter(this, function::signature, frame, results)
                  .run(Programs.of(function));
        });
  }

  /**
   * Declares the parameters by number and by name, and returns the variables of those for output. A
   * function in the language SQL sees only its input parameters.
   */
  private static List<Frame.Variable> declare(
      Frame frame, UserFunction function, List<Type> types, @Nullable Object[] arguments) {
    FunctionDefinition definition = function.definition();
    List<Frame.Variable> outputs = new ArrayList<>();
    for (int i = 0, given = 0, number = 0; i < types.size(); i++) {
      FunctionDefinition.Parameter parameter = definition.parameters().get(i);
      boolean isInput = parameter.mode().isInput();
      if (isInput || !definition.isSql()) {
        Frame.Variable variable =
            frame.declare(function.name(), "$" + ++number, new Datum(types.get(i), null));
        frame.set(variable, new Datum(types.get(i), isInput ? arguments[given] : null));
        frame.alias(function.name(), parameter.name(), variable);
        if (parameter.mode().isOutput()) {
          outputs.add(variable);
        }
      }
      // The call of a procedure also has arguments for its output parameters.
      given += (isInput || definition.isProcedure()) ? 1 : 0;
    }
    return outputs;
  }

  @Override
  public @Nullable Object @Nullable [] fire(UserFunction function, TriggerCall call) {
    CallSite site = new CallSite();
    site.targets().add(call.table());
    TriggerVariables trigger = new TriggerVariables(call, context.schema());
    Object row =
        invoke(
            function,
            site,
            () -> true,
            trigger.returnsRow(),
            frame -> {
              trigger.declareIn(frame, function.name());
              return new Interpreter(
                      this,
                      function::signature,
                      frame,
                      new Results(trigger.result(), List.of(), Optional.empty()))
                  .run(Programs.of(function));
            });
    return row instanceof List<?> fields ? trigger.toRow(fields) : null;
  }

  /** Runs a {@code DO}. */
  public void runBlock(String source) {
    Program program = Program.parse(source, /* isSql= */ false);
    withFrame(
        program.onConflict(),
        frame -> {
          frame.reserveFor(source);
          var block =
              new Interpreter(
                  this,
                  () -> "inline_code_block",
                  frame,
                  new Results(Types.VOID, List.of(), Optional.empty()));
          callers.call(
              new CallSite(), () -> false, /* usesResult= */ false, () -> block.run(program));
        });
  }

  /**
   * Runs the body of a function in a new frame, with the function's settings and role. The two
   * flags serve the checks of residency.
   *
   * @param passesRows whether the arguments may come from the caller's tables
   * @param usesResult whether the caller gets values back
   */
  private @Nullable Object invoke(
      UserFunction function,
      CallSite site,
      BooleanSupplier passesRows,
      boolean usesResult,
      Function<Frame, @Nullable Object> body) {
    @Nullable Object[] result = new Object[1];
    boolean wasVolatile = isVolatile;
    isVolatile &= function.definition().isVolatile();
    try {
      withFrame(
          Programs.of(function).onConflict(),
          frame ->
              callers.call(
                  site,
                  passesRows,
                  usesResult,
                  () -> host.runAs(function, () -> result[0] = body.apply(frame))));
      return result[0];
    } finally {
      isVolatile = wasVolatile;
    }
  }

  /**
   * Runs work with a new frame. The outermost call also opens and releases the memory of all
   * variables.
   */
  private void withFrame(Program.NameConflict onConflict, Consumer<Frame> work) {
    if (variables == null) {
      Memory memory = context.memory().sibling();
      variables = memory.open(this);
      try {
        withFrame(onConflict, work);
      } finally {
        variables = null;
        memory.release();
      }
      return;
    }
    Frame frame = new Frame(onConflict, variables);
    try {
      work.accept(frame);
    } finally {
      frame.truncate(0);
    }
  }

  Host.Plan plan(EmbeddedSql sql, Frame frame) {
    Host.Plan plan = host.plan(sql, frame);
    // Variables are bound by the frame, so any remaining parameter is a $n that the function lacks.
    int parameters = plan.command().map(command -> command.parameterTypes().size()).orElse(0);
    if (parameters > 0) {
      throw SqlState.UNDEFINED_PARAMETER.error("there is no parameter $%s", parameters);
    }
    return plan;
  }

  /**
   * Runs one statement of a function.
   *
   * @param usesRows whether the function gets the values of the rows
   */
  Returned run(EmbeddedSql sql, Frame frame, long rowsMax, boolean usesRows) {
    context.checkCancelled();
    Host.Plan plan = plan(sql, frame);
    // A plan has a command only for a query, a write or a call. Any other statement, such as DDL,
    // counts as a write here.
    if (!isVolatile && plan.command().map(Command::isWrite).orElse(true)) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "only queries without locks are allowed in a non-volatile function");
    }

    Map<Table, Boolean> tables = plan.tables();
    if (isVolatile) {
      tables.keySet().forEach(table -> uses.merge(table.oid(), 1L, Long::sum));
    }
    Supplier<Returned> work =
        () -> callers.run(tables, usesRows, () -> plan.run(frame, rowsMax, isVolatile));
    return sql.parsed().statement() instanceof Definition definition
        ? callers.define(definition, sql.isComputed(), resolver(), work)
        : work.get();
  }

  /**
   * Runs work whose errors a handler may catch. If it fails so, this undoes it and returns the
   * error.
   */
  Optional<SqlException> tryWork(Runnable work) {
    return host.tryWork(isVolatile, work);
  }

  @Override
  public void validate(UserFunction function) {
    FunctionDefinition definition = function.definition();
    withFrame(
        Programs.of(function).onConflict(),
        frame -> {
          int count = definition.parameters().size();
          var _ = declare(frame, function, definition.types().subList(0, count), new Object[count]);
          boolean canPlan =
              definition.isSql() && Collections.disjoint(definition.types(), Types.POLYMORPHIC);
          host.runAs(function, canPlan ? new SqlBody(this, function, frame)::validate : () -> {});
        });
  }

  /**
   * Checks a function's body without running it. A body in the language SQL is validated. Any other
   * is planned with declared variables, unless their types are unknown; it is then only parsed.
   * That is so if the function is polymorphic, or if a trigger function comes without a trigger's
   * call, or another function with one.
   */
  @Override
  public List<BodyError> verify(UserFunction function, Optional<TriggerCall> call) {
    BodyCheck check = new BodyCheck(this, host);
    FunctionDefinition definition = function.definition();
    check.attempt(() -> {
      Program program = Programs.of(function);
      if (definition.isSql()) {
        validate(function);
      } else if (function.isTrigger() != call.isPresent()
          || !Collections.disjoint(definition.types(), Types.POLYMORPHIC)) {
        check.parse(program); // Only a call gives the variables their types.
      } else {
        withFrame(
            program.onConflict(),
            frame -> {
              int count = definition.parameters().size();
              var _ =
                  declare(frame, function, definition.types().subList(0, count), new Object[count]);
              call.ifPresent(each ->
                  new TriggerVariables(each, context.schema()).declareIn(frame, function.name()));
              host.runAs(
                  function, () -> check.plan(program, frame, definition.result(type -> type)));
            });
      }
    });
    return check.errors();
  }

  @Override
  public void checkTarget(Table table) {
    callers.checkTarget(table);
  }

  @Override
  public boolean usesTables(UserFunction function) {
    return Programs.usesTables(context.schema(), function);
  }

  @Override
  public long useCount(Table table) {
    return uses.getOrDefault(table.oid(), 0L);
  }

  /** Adds a place in a function to the context of an error. */
  static SqlException within(SqlException error, String place) {
    String inner = error.fields().get(SqlException.Field.WHERE);
    return error
        .withoutPosition()
        .with(SqlException.Field.WHERE, inner == null ? place : inner + "\n" + place);
  }
}
