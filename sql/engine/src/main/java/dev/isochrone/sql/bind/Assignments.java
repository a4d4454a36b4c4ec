package dev.isochrone.sql.bind;

import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Binds the conversions of PL/pgSQL, whose types are known only while it runs. */
public final class Assignments {
  private Assignments() {}

  /**
   * An expression that converts its one input with an assignment cast. If there is no such cast, it
   * prints the value as text, and parses that.
   */
  public static RowExpression conversion(Resolver resolver, Type from, Type to) {
    Binding binding = new Binding(resolver, List.of(), Set.of());
    ValueSlot input = binding.slot(from, "value");
    Scalar value =
        Casts.find(from, to, Casts.Use.ASSIGNMENT).isPresent()
            ? input
            : new Scalar.Conversion(
                to.withoutModifier(),
                (given, environment) -> to.parse(from.format(given, environment), environment),
                input,
                /* isExplicit= */ false);
    return new RowExpression(
        binding.coercions().assigned(value, to, "value"),
        List.of(input),
        binding.slotCount(),
        resolver.context());
  }

  /**
   * Replaces an element of an array or {@code jsonb}. The inputs are the container, the subscript
   * and the element.
   */
  public static RowExpression element(Resolver resolver, List<Type> types) {
    Binding binding = new Binding(resolver, List.of(), Set.of());
    List<ValueSlot> inputs = types.stream().map(type -> binding.slot(type, "value")).toList();
    // The binder takes a subscript only as syntax. So the subscript is given as $1, and the scope
    // resolves any name or parameter to the second input.
    ExprBinder exprs =
        new ExprBinder(binding, Scope.of(any -> Optional.of(inputs.get(1))), "assignments");
    Scalar replaced =
        new Composites(exprs)
            .withElement(inputs.get(0), List.of(new Expr.Parameter(0, 1)), inputs.get(2));
    return new RowExpression(
        binding.coercions().assigned(replaced, types.get(0), "value"),
        inputs,
        binding.slotCount(),
        resolver.context());
  }
}
