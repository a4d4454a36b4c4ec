package dev.isochrone.sql.routine;

import dev.isochrone.sql.bind.Assignments;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values that users' functions assign to variables and return, to their declared
 * types. A {@code Datum} is a value with its type.
 */
final class Conversions {
  private static final int BOUND_MAX = 1_000;

  private final Library library;
  private final Context context;

  /**
   * The compiled conversions, by the types of their inputs and results. They are valid for the
   * schema {@code boundFor}.
   */
  private final Map<List<Type>, RowExpression> bound = new HashMap<>();

  private @Nullable Schema boundFor;

  Conversions(Library library, Context context) {
    this.library = library;
    this.context = context;
  }

  /**
   * Converts a value to a type. The fields of a row are converted by position, and a bare {@code
   * record} takes any row as it is.
   */
  Datum convert(Datum datum, Type to) {
    Type from = datum.type();
    if (from.equals(to) || (to.equals(Types.RECORD) && from.isRow())) {
      return datum;
    } else if (datum.value() == null && to.domain().isEmpty()) {
      return new Datum(to, null);
    } else if (to.isRow() && from.isRow() && !from.equals(to.base())) {
      List<@Nullable Object> fields = new ArrayList<>();
      to.fields()
          .forEach(field -> fields.add(convert(datum.field(fields.size()), field.type()).value()));
      return convert(new Datum(to.base(), fields), to);
    }
    RowExpression conversion =
        bind(List.of(from, to), resolver -> Assignments.conversion(resolver, from, to));
    return new Datum(to, conversion.evaluate(new Object[] {datum.value()}, context));
  }

  /**
   * Converts a returned value. Unlike an assigned row, a returned one must have the right width.
   */
  @Nullable Object result(Datum datum, Type to) {
    if (datum.value() != null && to.isRow() && datum.type().fields().size() != to.fields().size()) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "returned row structure does not match the result type of the function");
    }
    return convert(datum, to).value();
  }

  /** The new value of a container after {@code container[index] := element}. */
  Datum withElement(Datum container, Datum index, Datum element) {
    Datum converted = convert(element, container.type().element().orElse(container.type()));
    List<Type> types = List.of(container.type(), index.type(), converted.type());
    return new Datum(
        container.type(),
        bind(types, resolver -> Assignments.element(resolver, types))
            .evaluate(new Object[] {container.value(), index.value(), converted.value()}, context));
  }

  /** The cached expression for these types. A change of the schema empties the cache. */
  private RowExpression bind(List<Type> types, Function<Resolver, RowExpression> binder) {
    if (!context.schema().equals(boundFor) || bound.size() >= BOUND_MAX) {
      boundFor = context.schema();
      bound.clear();
    }
    RowExpression known = bound.get(types);
    if (known == null) {
      known = binder.apply(new Resolver(library, context));
      bound.put(types, known);
    }
    return known;
  }
}
