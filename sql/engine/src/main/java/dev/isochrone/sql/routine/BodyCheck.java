package dev.isochrone.sql.routine;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Functions;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.syntax.Pl;
import dev.isochrone.sql.syntax.Program;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Finds the errors in the body of one function without running it. It plans each statement of
 * PL/pgSQL once, in the order of the text, so a variable of type {@code record} has the type of the
 * last assignment above it. {@code Types.RECORD} also stands for any type that is not known.
 */
final class BodyCheck {
  /**
   * Matches the errors about the fields of a record, which are ignored. These fields can depend on
   * the branch, on the trigger's table or on a computed query, and so are unknown without a run.
   */
  private static final Pattern OF_RECORD = Pattern.compile("record \"|could not identify column ");

  private final FunctionRunner runner;
  private final Host host;
  private final List<Functions.BodyError> errors = new ArrayList<>();

  /** The row type of each cursor's query, by the cursor's name. */
  private final Map<String, Type> cursors = new HashMap<>();

  /** The line that is being checked, for the errors. */
  private int line;

  BodyCheck(FunctionRunner runner, Host host) {
    this.runner = runner;
    this.host = host;
  }

  List<Functions.BodyError> errors() {
    return errors;
  }

  /**
   * Runs one step of the check, and notes its error. A missing privilege is not noted, because the
   * function's callers may have it.
   */
  void attempt(Runnable step) {
    host.tryWork(/* isVolatile= */ false, step)
        .filter(error -> error.state() != SqlState.INSUFFICIENT_PRIVILEGE)
        .filter(error -> !OF_RECORD.matcher(String.valueOf(error.getMessage())).lookingAt())
        .ifPresent(error -> errors.add(new Functions.BodyError(line, error)));
  }

  void parse(Program program) {
    program.statements().forEach(sql -> attempt(sql::parsed));
  }

  /**
   * Plans all statements of a body. The frame must have the parameters, or the variables of a
   * trigger.
   */
  void plan(Program program, Frame frame, Type result) {
    frame.declare("", "found", new Datum(Types.BOOL, false));
    frame.declare("", "$0", new Datum(result, null));
    new Walk(frame).block(program.block().orElseThrow());
  }

  /** Visits each statement once, and tracks the types of the variables, but no values. */
  private final class Walk {
    private final Frame frame;
    private final Evaluator values;

    Walk(Frame frame) {
      this.frame = frame;
      this.values = new Evaluator(runner, frame);
    }

    /**
     * Checks a block. A declaration that fails ends the check of the block, whose other errors
     * would only repeat it.
     */
    void block(Pl.Block block) {
      int outer = frame.size();
      attempt(() -> {
        block.declarations().forEach(declaration -> declare(block.label(), declaration));
        lines(block.body());
        frame.declare(block.label(), "sqlstate", Datum.NULL);
        frame.declare(block.label(), "sqlerrm", Datum.NULL);
        block.handlers().forEach(handler -> lines(handler.body()));
      });
      frame.truncate(outer);
    }

    private void declare(String label, Pl.Line declaration) {
      line = declaration.number();
      if (declaration.statement() instanceof Pl.Declare variable) {
        declare(label, variable);
      } else if (declaration.statement() instanceof Pl.Alias alias) {
        frame.alias(label, alias.name(), values.variable(alias.variable()));
      } else if (declaration.statement() instanceof Pl.DeclareCursor cursor) {
        int outer = frame.size();
        cursor.parameters().forEach(parameter -> declare(cursor.name(), parameter));
        cursor.query().ifPresent(query -> cursors.put(cursor.name(), rowOf(query)));
        frame.truncate(outer);
      }
    }

    private void declare(String label, Pl.Declare variable) {
      Type value = variable.value().map(this::valueOf).orElse(Types.RECORD);
      Type type = variable.type().map(values::type).orElse(value);
      assign(frame.declare(label, variable.name(), new Datum(type, null)), value);
    }

    private void lines(List<Pl.Line> lines) {
      for (Pl.Line each : lines) {
        runner.context().checkCancelled();
        line = each.number();
        step(each.statement());
      }
    }

    private void step(Pl statement) {
      if (statement instanceof Pl.Assign assign) {
        assign.target().index().ifPresent(this::rowOf);
        assign(List.of(assign.target()), valueOf(assign.value()));
      } else if (statement instanceof Pl.If choice) {
        choice.branches().forEach(branch -> rowOf(branch.condition()));
        choice.branches().forEach(branch -> lines(branch.body()));
        lines(choice.otherwise());
      } else if (statement instanceof Pl.Run run) {
        assign(run.into(), rowOf(run.source()));
      } else if (statement instanceof Pl.Return returning) {
        returning.value().ifPresent(this::rowOf);
      } else if (statement instanceof Pl.ReturnQuery query) {
        rowOf(query.source());
      } else if (statement instanceof Pl.Block block) {
        block(block);
      } else if (statement instanceof Pl.Loop loop) {
        loop(loop);
      } else if (statement instanceof Pl.Raise raise) {
        raise.arguments().forEach(this::rowOf);
        raise.options().values().forEach(this::rowOf);
      } else if (statement instanceof Pl.Open open) {
        cursors.put(open.cursor(), rowOf(open.source()));
      } else if (statement instanceof Pl.Fetch fetch) {
        assign(fetch.into(), cursors.getOrDefault(fetch.cursor(), Types.RECORD));
      }
    }

    private void loop(Pl.Loop loop) {
      int outer = frame.size();
      if (loop.iteration() instanceof Pl.While repeat) {
        repeat.condition().ifPresent(this::rowOf);
      } else if (loop.iteration() instanceof Pl.Count count) {
        List.of(count.from(), count.to(), count.step()).forEach(this::rowOf);
        frame.declare(loop.label(), count.variable(), new Datum(Types.INT4, null));
      } else if (loop.iteration() instanceof Pl.EachRow each) {
        Type row = rowOf(each.source());
        if (each.source() instanceof Pl.Bound) {
          frame.declare(
              loop.label(), each.targets().get(0).parts().get(0), new Datum(Types.RECORD, null));
        }
        assign(each.targets(), row);
      } else if (loop.iteration() instanceof Pl.EachElement each) {
        assign(each.targets(), valueOf(each.array()).element().orElse(Types.RECORD));
      }
      lines(loop.body());
      frame.truncate(outer);
    }

    private void assign(List<Pl.Target> targets, Type type) {
      if (targets.size() == 1) {
        frame.variable(targets.get(0).parts()).ifPresent(variable -> assign(variable, type));
      }
    }

    /** Gives a variable that is declared as {@code record} the type of an assigned row. */
    private void assign(Frame.Variable variable, Type type) {
      if (variable.declared.equals(Types.RECORD) && type.isRow()) {
        variable.content = new Datum(type, null);
      }
    }

    private Type valueOf(EmbeddedSql expression) {
      return rowOf(expression).fields().stream()
          .findFirst()
          .map(Type.Field::type)
          .orElse(Types.RECORD);
    }

    /** Plans a source. Returns a bare record if its columns are unknown. */
    @CanIgnoreReturnValue
    private Type rowOf(Pl.Source source) {
      if (source instanceof Pl.Bound bound) {
        bound.arguments().forEach(this::rowOf);
        return cursors.getOrDefault(bound.cursor(), Types.RECORD);
      } else if (source instanceof Pl.Dynamic dynamic) {
        rowOf(dynamic.text());
        dynamic.arguments().forEach(this::rowOf);
        return Types.RECORD;
      }
      List<ResultColumn> columns = new ArrayList<>();
      attempt(() ->
          runner
              .plan((EmbeddedSql) source, frame)
              .command()
              .flatMap(Command::columns)
              .ifPresent(columns::addAll));
      return columns.isEmpty() ? Types.RECORD : Returned.typeOf(columns);
    }
  }
}
