package dev.isochrone.sql.schema;

import dev.isochrone.sql.syntax.FunctionTrait;
import dev.isochrone.sql.syntax.ParameterMode;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A function or procedure.
 *
 * @param result a bare {@code record} if its output parameters form a row
 * @param isSql whether the source is SQL; otherwise it is PL/pgSQL
 * @param traits the attributes that were given, such as {@code STABLE}. Any other has PostgreSQL's
 *     default, its <b>initial</b> value: {@code VOLATILE}, {@code CALLED ON NULL INPUT}, {@code
 *     SECURITY INVOKER} and so on
 * @param settings the values of its {@code SET} clauses
 */
public record FunctionDefinition(
    boolean isProcedure,
    List<Parameter> parameters,
    Type result,
    boolean returnsSet,
    boolean isSql,
    String source,
    Map<FunctionTrait, String> traits,
    Map<String, String> settings)
    implements ObjectDefinition.Body {

  /** A parameter. Its name may be empty. Its default is stored like that of a column. */
  public record Parameter(
      ParameterMode mode, String name, Type type, Optional<String> defaultText) {
    /** The type of its elements, also if it is polymorphic. */
    public Optional<Type> element() {
      return switch (type.category() == 'P' ? type.name() : "") {
        case "anyarray" -> Types.named("anyelement");
        case "anycompatiblearray" -> Types.named("anycompatible");
        default -> type.element();
      };
    }
  }

  /** The parameters whose types distinguish overloads. */
  public List<Parameter> inputs() {
    return parameters.stream().filter(each -> each.mode().isInput()).toList();
  }

  public List<Parameter> outputs() {
    return parameters.stream().filter(each -> each.mode().isOutput()).toList();
  }

  public boolean takesRecord() {
    return parameters.stream().anyMatch(each -> each.type().is(Types.RECORD));
  }

  /** The parameters that take the arguments of a call. */
  public List<Parameter> arguments() {
    return isProcedure ? parameters : inputs();
  }

  /** Whether the result is the row of its output parameters. */
  public boolean hasOutputRow() {
    return outputs().size() > (isProcedure ? 0 : 1);
  }

  /**
   * The result type of a call.
   *
   * @param types maps each declared type to its type in that call, for example {@code anyelement}
   *     to {@code text}
   */
  public Type result(UnaryOperator<Type> types) {
    List<Type.Field> fields = new ArrayList<>();
    for (Parameter each : outputs()) {
      fields.add(
          new Type.Field(
              each.name().isEmpty() ? "column" + (fields.size() + 1) : each.name(),
              types.apply(each.type())));
    }
    return hasOutputRow() ? Types.record(fields) : types.apply(result);
  }

  public String trait(FunctionTrait trait) {
    return traits.getOrDefault(trait, trait.initial());
  }

  /** Whether a trait differs from its initial value. */
  public boolean has(FunctionTrait trait) {
    return !trait(trait).equals(trait.initial());
  }

  public boolean isVolatile() {
    return !has(FunctionTrait.VOLATILITY);
  }

  public boolean isImmutable() {
    return trait(FunctionTrait.VOLATILITY).equals("IMMUTABLE");
  }

  public boolean isStrict() {
    return has(FunctionTrait.NULLS);
  }

  public boolean isSecurityDefiner() {
    return has(FunctionTrait.SECURITY);
  }

  /** The types of its parameters and of its result. */
  public List<Type> types() {
    return Stream.concat(parameters.stream().map(Parameter::type), Stream.of(result)).toList();
  }

  public FunctionDefinition with(
      Map<FunctionTrait, String> otherTraits, Map<String, String> otherSettings) {
    return new FunctionDefinition(
        isProcedure, parameters, result, returnsSet, isSql, source, otherTraits, otherSettings);
  }

  public FunctionDefinition withTypes(UnaryOperator<Type> change) {
    List<Parameter> next =
        parameters.stream()
            .map(each ->
                new Parameter(
                    each.mode(), each.name(), change.apply(each.type()), each.defaultText()))
            .toList();
    return new FunctionDefinition(
        isProcedure, next, change.apply(result), returnsSet, isSql, source, traits, settings);
  }

  public FunctionDefinition withTexts(UnaryOperator<String> change) {
    List<Parameter> next =
        parameters.stream()
            .map(each ->
                new Parameter(
                    each.mode(), each.name(), each.type(), each.defaultText().map(change)))
            .toList();
    return new FunctionDefinition(
        isProcedure, next, result, returnsSet, isSql, source, traits, settings);
  }
}
