package dev.isochrone.sql.bind;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Candidates;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.Programs;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Binds one call of a function or procedure that a user has created. It chooses the overload, puts
 * the arguments into the order of the parameters, and fills in defaults.
 */
record UserCallBinder(ExprBinder exprs, Expr.Call call) {
  /**
   * Returns the bound call. Empty if no function of a user fits the call, or a built-in function
   * fits better.
   *
   * @param isProcedure whether the statement is {@code CALL}
   */
  Optional<UserCall> bind(boolean isProcedure) {
    Resolver resolver = exprs.binding().resolver().within(exprs.scope());
    List<UserFunction> functions = resolver.functions(call.name());
    if (functions.isEmpty()) {
      return Optional.empty();
    }
    Arguments arguments = new Arguments(call.arguments());
    List<Scalar> values = exprs.bind(arguments.values());
    Optional<UserCall> bound =
        candidates(functions, arguments, resolver.searchPath())
            .choose(Coercions.types(values))
            .map(choice -> complete(choice, arguments, values));
    bound.ifPresent(found -> admit(found.function(), isProcedure));
    return bound;
  }

  /**
   * Collects the overloads that could take the call. Of overloads with the same parameters, the
   * lowest rank wins. The rank is twice the position of the schema in the search path, plus one if
   * the call spreads its arguments over a {@code VARIADIC} parameter.
   */
  private Candidates<UserFunction> candidates(
      List<UserFunction> functions, Arguments arguments, List<String> path) {
    Candidates<UserFunction> candidates = new Candidates<>(call.name().name());
    if (call.name().schema().isEmpty() && arguments.isPlain()) {
      candidates.addBuiltIns(exprs.binding().routines(), 2 * path.indexOf("pg_catalog"));
    }
    for (UserFunction function : Sets.newLinkedHashSet(functions)) {
      List<FunctionDefinition.Parameter> parameters = function.definition().arguments();
      List<Type> types =
          parameters.stream()
              .map(each -> arguments.spreads(each) ? each.element().orElseThrow() : each.type())
              .toList();
      int rank =
          2 * path.indexOf(function.object().schema())
              + (Iterables.any(parameters, arguments::spreads) ? 1 : 0);
      arguments
          .positionsIn(function.definition())
          .filter(any -> canBeMeant(function))
          .ifPresent(
              positions -> candidates.add(function, Lists.transform(positions, types::get), rank));
    }
    return candidates;
  }

  /**
   * Whether the call can refer to this function. A function that is created later must not change
   * the meaning of a stored text. So a view calls only the functions that it recorded at its
   * creation; their OIDs are among the keys of its {@code widths}. In a stored expression of a
   * table, the unqualified name of a built-in function never means a user's function. The context
   * has an {@code owner} exactly while such an expression is bound.
   */
  private boolean canBeMeant(UserFunction function) {
    return exprs
        .scope()
        .view()
        .map(view -> view.widths().containsKey(function.oid()))
        .orElseGet(() ->
            call.name().schema().isPresent()
                || !Routines.isBuiltIn(function.name())
                || exprs.binding().resolver().context().owner().isEmpty());
  }

  /**
   * Builds the call of the chosen function: one operand for each of its arguments, and the actual
   * type of each parameter.
   */
  private UserCall complete(
      Candidates.Choice<UserFunction> choice, Arguments arguments, List<Scalar> values) {
    FunctionDefinition definition = choice.function().definition();
    List<Integer> positions = arguments.positionsIn(definition).orElseThrow();
    List<Scalar> operands = new ArrayList<>();
    Set<Integer> defaulted = new HashSet<>();
    for (FunctionDefinition.Parameter parameter : definition.arguments()) {
      Type type = choice.types().apply(parameter.type());
      int given = positions.indexOf(operands.size());
      if (given < 0) {
        defaulted.add(operands.size());
        operands.add(exprs.coercions().argument(defaultOf(parameter), type, "DEFAULT"));
      } else if (arguments.spreads(parameter)) {
        operands.add(
            Form.ARRAY.of(
                type,
                exprs
                    .coercions()
                    .implicit(values.subList(given, values.size()), type.element().orElseThrow())));
      } else {
        operands.add(exprs.coercions().implicit(values.get(given), type));
      }
    }
    Optional<Collation> common = Collation.common(Coercions.types(operands));
    UnaryOperator<Type> collated = type -> type.withCollation(common.or(type::collation));
    // The types of all parameters, also those for output, which have an operand only in a
    // procedure. A parameter that is declared as `record` takes the type of its operand, if it has
    // one.
    List<Type> types = new ArrayList<>();
    Iterator<Scalar> given = operands.iterator();
    for (FunctionDefinition.Parameter each : definition.parameters()) {
      Type declared = collated.apply(choice.types().apply(each.type())).asColumn();
      Type passed =
          (each.mode().isInput() || definition.isProcedure()) ? given.next().type() : declared;
      types.add(each.type().is(Types.RECORD) ? passed : declared);
    }
    return new UserCall(
        choice.function(),
        types,
        collated.apply(definition.result(choice.types())),
        operands,
        defaulted,
        exprs.binding().site());
  }

  /** Binds a parameter's stored default. Stored texts assume the search path {@code public}. */
  private Scalar defaultOf(FunctionDefinition.Parameter parameter) {
    Resolver resolver = exprs.binding().resolver();
    Binding stored =
        new Binding(
            new Resolver(resolver.library(), resolver.context(), List.of(Schema.PUBLIC)),
            List.of(),
            Set.of());
    Scalar value =
        new ExprBinder(stored, Scope.EMPTY, "DEFAULT expressions")
            .bind(Parser.expression(parameter.defaultText().orElseThrow()));
    exprs.binding().countParts(value);
    exprs.binding().site().onCall(stored.site().effect());
    return value;
  }

  /**
   * Refuses a call of the wrong kind. Otherwise records that the statement uses the function, and
   * whether the function reads or writes tables.
   */
  private void admit(UserFunction function, boolean isProcedure) {
    Binding binding = exprs.binding();
    if (function.definition().isProcedure() != isProcedure) {
      throw SqlState.WRONG_OBJECT_TYPE
          .error("%s is %sa procedure", function.signature(), isProcedure ? "not " : "")
          .withHint(
              isProcedure ? "To call a function, use SELECT." : "To call a procedure, use CALL.");
    } else if (function.isTrigger()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "trigger functions can only be called as triggers");
    } else if (call.over().isPresent()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("%s is not a window function", function.name());
    }
    CallBinder.requirePlain(call);
    if (exprs.scope().view().isEmpty()) {
      // A view that is being created stores this map, from OIDs to numbers of columns, as the list
      // of what it uses. A function has no columns.
      binding.widths().put(function.oid(), 0);
      binding.security().onName(function);
    }
    if (!isProcedure && Programs.usesTables(binding.resolver().context().schema(), function)) {
      binding
          .site()
          .onCall(
              function.definition().isVolatile() ? CallSite.Effect.WRITE : CallSite.Effect.READ);
    }
  }
}
