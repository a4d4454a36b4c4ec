package dev.isochrone.sql.routine;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.bind.PlannedCall;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Pl;
import dev.isochrone.sql.syntax.Program;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Runs one call of PL/pgSQL by walking its tree. */
final class Interpreter {
  /** Stands for {@code RETURN}. No block or loop has this label, so this exit leaves them all. */
  private static final Pl.Exit RETURN = new Pl.Exit(/* continues= */ false, "\0");

  private final FunctionRunner runner;
  private final Supplier<String> name;
  private final Frame frame;
  private final Results results;
  private final Evaluator values;
  private final LocalCursors cursors;
  private final Frame.Variable found;

  /** The errors whose handlers are running. */
  private final Deque<SqlException> handled = new ArrayDeque<>(0);

  /**
   * The pending {@code EXIT}, {@code CONTINUE} or {@code RETURN}. While it is set, blocks and loops
   * end until one of them is its target.
   */
  private Pl.@Nullable Exit exit;

  /** The last error to which this call has added its place, so that no error gets that twice. */
  private @Nullable SqlException located;

  private @Nullable Datum result;
  private long rowCount;
  private int line = 1;

  Interpreter(FunctionRunner runner, Supplier<String> name, Frame frame, Results results) {
    this.runner = runner;
    this.name = name;
    this.frame = frame;
    this.results = results;
    this.values = new Evaluator(runner, frame);
    this.cursors = new LocalCursors(values);
    this.found = frame.declare("", "found", new Datum(Types.BOOL, false));
    frame.declare("", "$0", new Datum(results.type(), null));
  }

  @CanIgnoreReturnValue
  @Nullable Object run(Program program) {
    try (cursors) {
      block(program.block().orElseThrow());
      if (!needsResult()) {
        // The empty text is the value of the type void.
        return results.outputs().isEmpty() ? "" : outputs();
      } else if (result == null) {
        throw SqlState.FUNCTION_EXECUTED_NO_RETURN_STATEMENT.error(
            "control reached end of function without RETURN");
      }
      // The type `trigger` means that the body must return a value, which the call ignores.
      return results.type().is(Types.TRIGGER)
          ? null
          : runner.conversions().result(result, results.type());
    } catch (SqlException e) {
      throw locate(e);
    }
  }

  private boolean needsResult() {
    return results.set().isEmpty() && results.outputs().isEmpty() && !results.type().is(Types.VOID);
  }

  /** The result from the output parameters: the value of the only one, or a row of all. */
  private @Nullable Object outputs() {
    List<@Nullable Object> fields = new ArrayList<>();
    results.outputs().forEach(output -> fields.add(output.content.value()));
    // With several output parameters, the result type is a row, and differs from the first one's.
    return results.outputs().get(0).declared.equals(results.type()) ? fields.get(0) : fields;
  }

  private SqlException locate(SqlException error) {
    located = error.equals(located) ? error : FunctionRunner.within(error, place());
    return located;
  }

  private String place() {
    return "PL/pgSQL function " + name.get() + " line " + line;
  }

  private void setFound(boolean isFound) {
    found.content = new Datum(Types.BOOL, isFound);
  }

  private void lines(List<Pl.Line> lines) {
    runner.context().checkCancelled();
    for (int i = 0; i < lines.size() && exit == null; i++) {
      line = lines.get(i).number();
      step(lines.get(i).statement());
    }
  }

  private void step(Pl statement) {
    switch (statement) {
      case Pl.Assign assign -> values.assign(assign.target(), values.evaluate(assign.value()));
      case Pl.If choice -> lines(choose(choice));
      case Pl.Run run -> runSql(run);
      case Pl.Return returning -> returnValue(returning);
      case Pl.ReturnQuery query -> returnRows(query.source());
      case Pl.Block block -> block(block);
      case Pl.Loop loop -> scoped(() -> loop(loop));
      case Pl.Exit leaving -> exit = leaving;
      case Pl.Raise raise -> {
        if (raise.message().isEmpty() && raise.options().isEmpty()) {
          throw handledError();
        }
        Conditions.raise(raise, values);
      }
      case Pl.Diagnose diagnose ->
          diagnose
              .items()
              .forEach(item -> values.assign(item.getKey(), diagnostic(item.getValue())));
      case Pl.Open open -> cursors.open(open.cursor(), () -> rows(open.source()));
      case Pl.Fetch fetch -> {
        rowCount = cursors.fetch(fetch) ? 1 : 0;
        setFound(rowCount > 0);
      }
      default -> cursors.close(((Pl.Close) statement).cursor());
    }
  }

  private List<Pl.Line> choose(Pl.If choice) {
    for (Pl.Branch branch : choice.branches()) {
      if (values.isTrue(branch.condition())) {
        return branch.body();
      }
    }
    return choice.otherwise();
  }

  private void scoped(Runnable work) {
    int outer = frame.size();
    try {
      work.run();
    } finally {
      frame.truncate(outer);
    }
  }

  private void block(Pl.Block block) {
    scoped(() -> {
      block.declarations().forEach(declaration -> declare(block.label(), declaration));
      if (block.handlers().isEmpty()) {
        lines(block.body());
      } else {
        guarded(block);
      }
    });
    // A block ends only an EXIT that names its label. An EXIT without a label, and every CONTINUE,
    // belong to a loop.
    if (exit != null
        && !exit.continues()
        && !exit.label().isEmpty()
        && exit.label().equals(block.label())) {
      exit = null;
    }
  }

  private void declare(String label, Pl.Line declaration) {
    line = declaration.number();
    if (declaration.statement() instanceof Pl.Declare variable) {
      values.declare(label, variable, variable.value().map(values::evaluate).orElse(Datum.NULL));
    } else if (declaration.statement() instanceof Pl.Alias alias) {
      frame.alias(label, alias.name(), values.variable(alias.variable()));
    } else {
      cursors.declare((Pl.DeclareCursor) declaration.statement());
    }
  }

  /**
   * Runs a block with {@code EXCEPTION}. After an error, the body's work is undone, the cursors
   * that it has opened are closed, and the first matching handler runs.
   */
  private void guarded(Pl.Block block) {
    Set<String> outerCursors = cursors.openNames();
    SqlException error = runner.tryWork(() -> lines(block.body())).map(this::locate).orElse(null);
    if (error == null) {
      return;
    }
    cursors.closeExcept(outerCursors);
    Pl.Handler handler =
        block.handlers().stream()
            .filter(each -> Conditions.handles(each, error))
            .findFirst()
            .orElseThrow(() -> error);
    frame.declare(block.label(), "sqlstate", Datum.text(error.code()));
    frame.set(frame.declare(block.label(), "sqlerrm", Datum.NULL), Datum.text(error.getMessage()));
    handled.push(error);
    try {
      lines(handler.body());
    } finally {
      handled.pop();
    }
  }

  private SqlException handledError() {
    if (handled.isEmpty()) {
      throw SqlState.STACKED_DIAGNOSTICS_ACCESSED_WITHOUT_ACTIVE_HANDLER.error(
          "this statement cannot be used outside an exception handler");
    }
    return handled.element();
  }

  private Datum diagnostic(String item) {
    return switch (item) {
      case "row_count" -> new Datum(Types.INT8, rowCount);
      case "pg_context" -> Datum.text(place());
      default -> Datum.text(Conditions.describe(handledError(), item));
    };
  }

  private void loop(Pl.Loop loop) {
    if (loop.iteration() instanceof Pl.While repeat) {
      for (boolean goesOn = true; goesOn && repeat.condition().map(values::isTrue).orElse(true); ) {
        goesOn = turn(loop);
      }
    } else if (loop.iteration() instanceof Pl.Count count) {
      Iterator<Long> numbers = numbers(count);
      Frame.Variable counter =
          frame.declare(loop.label(), count.variable(), new Datum(Types.INT4, null));
      forEach(loop, numbers, number -> frame.set(counter, new Datum(Types.INT4, number)));
    } else if (loop.iteration() instanceof Pl.EachRow each) {
      try (Returned returned = rows(each.source())) {
        // A loop over a declared cursor declares its own record variable.
        if (each.source() instanceof Pl.Bound) {
          frame.declare(
              loop.label(), each.targets().get(0).parts().get(0), new Datum(Types.RECORD, null));
        }
        // A loop without rows sets its variables to null.
        if (returned.count() == 0) {
          values.assignRow(each.targets(), returned.first());
        }
        forEach(loop, returned.iterator(), row -> values.assignRow(each.targets(), row));
      }
    } else if (loop.iteration() instanceof Pl.EachElement each) {
      forEach(
          loop,
          elements(values.evaluate(each.array())),
          each.targets().size() == 1
              ? element -> values.assign(each.targets().get(0), element)
              : element -> values.assignRow(each.targets(), element));
    }
  }

  private Iterator<Long> numbers(Pl.Count count) {
    long from = values.bound(count.from());
    long to = values.bound(count.to());
    long step = values.bound(count.step());
    if (step <= 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "BY value of FOR loop must be greater than zero");
    }
    long sign = count.isReverse() ? -1 : 1;
    return LongStream.iterate(from, i -> sign * i <= sign * to, i -> i + sign * step).iterator();
  }

  private Iterator<Datum> elements(Datum array) {
    if (array.value() instanceof SqlArray all) {
      frame.set(frame.declare("", "", Datum.NULL), array); // Counts its memory.
      return all.elements().stream()
          .map(each -> new Datum(array.type().element().orElseThrow(), each))
          .iterator();
    }
    throw array.value() == null
        ? Evaluator.isNull("the array of FOREACH")
        : SqlState.DATATYPE_MISMATCH.error(
            "FOREACH expression must yield an array, not type %s", array.type());
  }

  private <T> void forEach(Pl.Loop loop, Iterator<T> items, Consumer<T> assign) {
    boolean hasItems = items.hasNext();
    for (boolean goesOn = true; goesOn && items.hasNext(); goesOn = turn(loop)) {
      assign.accept(items.next());
    }
    setFound(hasItems);
  }

  /**
   * Runs the body once, and returns whether the loop goes on. An {@code EXIT} or {@code CONTINUE}
   * without a label, or with this loop's, is used up here. Any other stays pending, and ends the
   * loop.
   */
  private boolean turn(Pl.Loop loop) {
    lines(loop.body());
    Pl.Exit leaving = exit;
    if (leaving != null && (leaving.label().isEmpty() || leaving.label().equals(loop.label()))) {
      exit = null;
      return leaving.continues();
    }
    return leaving == null;
  }

  private Returned rows(Pl.Source source) {
    return source instanceof Pl.Bound bound
        ? cursors.query(bound)
        : query(source, Long.MAX_VALUE, /* usesRows= */ true);
  }

  private Returned query(Pl.Source source, long rowsMax, boolean usesRows) {
    return source instanceof Pl.Dynamic dynamic
        ? values.execute(dynamic, rowsMax, usesRows)
        : runner.run((EmbeddedSql) source, frame, rowsMax, usesRows);
  }

  /**
   * Runs an SQL statement or an {@code EXECUTE}, and assigns its first row to the targets of {@code
   * INTO}. For a statement with {@code INTO} it takes only one row, or two with {@code STRICT}, to
   * notice a second one.
   *
   * <p>{@code fixed} is the statement as the function's text has it, and null for an {@code
   * EXECUTE}. An {@code EXECUTE} runs to its end, and leaves {@code FOUND} as it is. Several rows
   * for {@code INTO} are an error with {@code STRICT}, and for a fixed statement that writes.
   */
  private void runSql(Pl.Run run) {
    Statement fixed = run.source() instanceof EmbeddedSql sql ? sql.parsed().statement() : null;
    if (fixed instanceof Control.Call) {
      call((EmbeddedSql) run.source());
      return;
    }
    boolean hasInto = !run.into().isEmpty();
    try (Returned returned =
        query(
            run.source(),
            (!hasInto || fixed == null) ? Long.MAX_VALUE : run.isStrict() ? 2 : 1,
            hasInto)) {
      rowCount = returned.count();
      if (fixed instanceof Query || fixed instanceof Write) {
        setFound(rowCount > 0);
      }
      if (run.isStrict() && rowCount == 0) {
        throw SqlState.NO_DATA_FOUND.error("query returned no rows");
      } else if (hasInto && rowCount > 1 && (run.isStrict() || fixed instanceof Write)) {
        throw SqlState.TOO_MANY_ROWS.error("query returned more than one row");
      } else if (hasInto) {
        values.assignRow(run.into(), returned.first());
      } else if (returned.type().isPresent() && !run.mayDiscard()) {
        throw SqlState.SYNTAX_ERROR
            .error("query has no destination for result data")
            .withHint("If you want to discard the results of a SELECT, use PERFORM instead.");
      }
    }
  }

  /** The variables that a {@code CALL} passes to output parameters get their values. */
  private void call(EmbeddedSql sql) {
    List<Pl.Target> targets = new ArrayList<>();
    for (Expr output : ((PlannedCall) runner.plan(sql, frame).command().orElseThrow()).outputs()) {
      if (!(output instanceof Expr.Name variable)) {
        throw SqlState.SYNTAX_ERROR.error("the argument of an output parameter is not writable");
      }
      targets.add(new Pl.Target(variable.parts(), Optional.empty()));
    }
    try (Returned returned = rows(sql)) {
      for (int i = 0; i < targets.size(); i++) {
        values.assign(targets.get(i), returned.first().field(i));
      }
    }
  }

  private void returnValue(Pl.Return statement) {
    // RETURN NEXT needs a value unless the function has output parameters. RETURN needs one unless
    // it has those, or returns a set or void.
    boolean needsValue = statement.isNext() ? results.outputs().isEmpty() : needsResult();
    if (statement.value().isPresent() != needsValue) {
      throw needsValue
          ? SqlState.SYNTAX_ERROR.error("RETURN needs an expression")
          : SqlState.DATATYPE_MISMATCH.error("RETURN cannot have a parameter in this function");
    }
    Datum value = statement.value().map(values::evaluate).orElse(null);
    if (statement.isNext()) {
      set().accept(value == null ? outputs() : runner.conversions().result(value, results.type()));
    } else {
      result = value;
      exit = RETURN;
    }
  }

  private void returnRows(Pl.Source source) {
    Consumer<@Nullable Object> set = set();
    boolean isRow = results.type().isRow();
    try (Returned returned = rows(source)) {
      if (returned.rowType().fields().size() != (isRow ? results.type().fields().size() : 1)) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "structure of query does not match function result type");
      }
      returned
          .iterator()
          .forEachRemaining(row ->
              set.accept(runner.conversions().result(isRow ? row : row.field(0), results.type())));
      rowCount = returned.count();
      setFound(rowCount > 0);
    }
  }

  private Consumer<@Nullable Object> set() {
    return results
        .set()
        .orElseThrow(() ->
            SqlState.DATATYPE_MISMATCH.error(
                "cannot use RETURN NEXT or RETURN QUERY in a non-SETOF function"));
  }
}
