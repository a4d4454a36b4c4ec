package dev.isochrone.sql.bind;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.ElementAssignment;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Binds arrays, rows and their parts. */
public record Composites(ExprBinder exprs) {
  Scalar bind(Expr expr) {
    if (expr instanceof Expr.ArrayOf array) {
      return array(exprs.bind(array.elements()));
    } else if (expr instanceof Expr.Row row) {
      return row(row);
    } else if (expr instanceof Expr.Star star) {
      Scalar row = exprs.scope().range(star.qualifier()).wholeRow();
      exprs.binding().security().onUse(row);
      exprs.binding().countParts(row);
      return row;
    } else if (expr instanceof Expr.AllFields) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("row expansion via \"*\" is not supported here");
    } else if (expr instanceof Expr.Field field) {
      return select(exprs.bind(field.operand()), field.name());
    } else if (expr instanceof Expr.Subscript subscript) {
      return subscript(exprs.bind(subscript.operand()), subscript.index());
    }
    Expr.Slice slice = (Expr.Slice) expr;
    Scalar array = exprs.bind(slice.operand());
    return Form.SLICE.of(
        elementType(array).array(),
        List.of(
            array, bound(slice.from(), Integer.MIN_VALUE), bound(slice.to(), Integer.MAX_VALUE)));
  }

  private Scalar array(List<Scalar> elements) {
    if (elements.isEmpty()) {
      throw SqlState.INDETERMINATE_DATATYPE
          .error("cannot determine type of empty array")
          .withHint("Explicitly cast to the desired type, for example ARRAY[]::integer[].");
    }
    Type type = Coercions.common("ARRAY", elements);
    return Form.ARRAY.of(type.array(), exprs.coercions().implicit(elements, type));
  }

  /** Refuses an array as an element of an array. */
  static Scalar element(Scalar value) {
    if (value.type().element().isPresent()) {
      throw SqlException.notSupported("arrays of several dimensions");
    }
    return value;
  }

  /**
   * Binds {@code ROW(...)}. In the row's type an untyped literal counts as text, but the literal
   * itself stays untyped, for a later cast to a composite type.
   */
  private Scalar row(Expr.Row row) {
    List<Scalar> values = new ArrayList<>();
    List<Type.Field> fields = new ArrayList<>();
    for (Scalar value : fields(row)) {
      Scalar typed = exprs.coercions().typed(value);
      values.add(value instanceof Scalar.Constant ? value : typed);
      fields.add(new Type.Field("f" + values.size(), typed.type()));
    }
    return Form.ROW.of(Types.record(fields), values);
  }

  /** The columns of {@code (row).*}. */
  List<NamedValue> spread(Scalar row) {
    if (!row.type().isRow() || row.type().equals(Types.RECORD)) {
      throw SqlState.WRONG_OBJECT_TYPE.error("type %s is not composite", row.type());
    }
    Context context = exprs.binding().resolver().context();
    Optional<Relation> owner =
        context
            .schema()
            .relation(row.type().oid())
            .filter(any -> exprs.scope().view().isPresent() || context.isForDefinitions());
    if (owner.isPresent()) {
      return columnsOf(owner.get(), row);
    }
    List<Type.Field> fields = row.type().fields();
    return IntStream.range(0, fields.size())
        .mapToObj(i -> new NamedValue(fields.get(i).name(), field(row, i)))
        .toList();
  }

  /**
   * Spreads a value of a table's or view's row type inside a view or another definition. The fields
   * count as that relation's columns, so a view sees only those that existed when it was made.
   */
  private List<NamedValue> columnsOf(Relation owner, Scalar row) {
    List<SqlColumn> columns = ViewText.columnsOf(owner);
    return columns.stream()
        .limit(new FromBinder(exprs.binding(), exprs.scope()).width(owner, columns.size()))
        .filter(column -> !(owner instanceof Table table && table.isHidden(column)))
        .map(column ->
            new NamedValue(column.name(), field(row, column.name()), owner.oid(), column.number()))
        .toList();
  }

  private Scalar select(Scalar row, String name) {
    // A stored definition depends on the column behind the field that it names.
    if (row.type().isComposite() && exprs.binding().resolver().context().isForDefinitions()) {
      spread(row).stream()
          .filter(column -> column.name().equals(name))
          .forEach(column -> exprs.binding().use(column, exprs.scope()));
    }
    return field(row, name);
  }

  /** The values of a row as it is written, with {@code t.*} spread. */
  public List<Scalar> fields(Expr.Row row) {
    return NamedValue.values(
        exprs.items(
            row.fields().stream().map(field -> new Query.Item(field, Optional.empty())).toList()));
  }

  static Scalar field(Scalar row, String name) {
    int position = Iterables.indexOf(row.type().fields(), field -> field.name().equals(name));
    if (position < 0) {
      throw row.type().isRow()
          ? SqlState.UNDEFINED_COLUMN.error(
              "could not identify column \"%s\" in record data type", name)
          : SqlState.WRONG_OBJECT_TYPE.error(
              "column notation .%s applied to type %s, which is not a composite type",
              name, row.type());
    }
    return field(row, position);
  }

  private static Scalar field(Scalar row, int position) {
    return Form.FIELD.of(
        row.type().fields().get(position).type(),
        List.of(row, new Scalar.Constant(Types.INT4, (long) position)));
  }

  private Scalar subscript(Scalar container, Expr index) {
    if (container.type().is(Types.NAME)) {
      return new CallBinder(exprs).resolve("isochrone_name_char", List.of(container, index(index)));
    }

    if (!container.type().is(Types.JSONB)) {
      return Form.SUBSCRIPT.of(elementType(container), List.of(container, index(index)));
    }
    Scalar path = array(List.of(exprs.coercions().explicit(jsonStep(index), Types.TEXT)));
    return exprs.coercions().operator("#>", List.of(container, path));
  }

  /** An array or {@code jsonb} in which one element has another value. */
  public Scalar withElement(Scalar container, List<Expr> subscripts, Scalar value) {
    boolean isJson = container.type().is(Types.JSONB);
    Type element = isJson ? Types.JSONB : elementType(container);
    if (!isJson && subscripts.size() > 1) {
      throw SqlException.notSupported("arrays of several dimensions");
    }
    List<Scalar> operands = new ArrayList<>(List.of(container));
    subscripts.forEach(each -> operands.add(isJson ? jsonStep(each) : index(each)));
    operands.add(exprs.coercions().argument(value, element, "an assignment to an element"));
    return new Scalar.Call(ElementAssignment.of(Coercions.types(operands)), operands);
  }

  private Scalar jsonStep(Expr index) {
    Scalar step = exprs.coercions().typed(exprs.bind(index));
    if (step.type().category() != 'S'
        && !step.type().is(Types.INT4)
        && !step.type().is(Types.INT2)) {
      throw SqlState.DATATYPE_MISMATCH.error("subscript type %s is not supported", step.type());
    }
    return step;
  }

  private static Type elementType(Scalar array) {
    if (array instanceof Scalar.Special element && element.form() == Form.SUBSCRIPT) {
      throw SqlException.notSupported("arrays of several dimensions");
    } else if (array.type().is(Types.HSTORE)) {
      throw SqlException.notSupported("subscripts of hstore").withHint("Use -> and ||.");
    }
    return array
        .type()
        .element()
        .orElseThrow(() ->
            SqlState.DATATYPE_MISMATCH.error(
                "cannot subscript type %s because it does not support subscripting", array.type()));
  }

  private Scalar bound(Optional<Expr> written, long otherwise) {
    return written.map(this::index).orElse(new Scalar.Constant(Types.INT4, otherwise));
  }

  private Scalar index(Expr index) {
    return exprs.bind(index, value -> exprs.coercions().argument(value, Types.INT4, "a subscript"));
  }
}
