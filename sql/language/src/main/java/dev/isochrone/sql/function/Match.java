package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An overload that can take the arguments of one call, and what its polymorphic types stand for in
 * that call. Arguments of the type {@code unknown}, such as untyped literals, fit any parameter.
 *
 * @param element the type of anyelement; unknown if no argument tells it
 * @param compatible the type of anycompatible
 */
record Match(Overload overload, Type element, Type compatible) {
  static Optional<Match> of(Overload overload, List<Type> arguments) {
    Signature signature = overload.signature();
    if (!signature.takes(arguments.size())) {
      return Optional.empty();
    }
    List<Type> elements = new ArrayList<>();
    List<Type> compatibles = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      if (!arguments.get(i).is(Types.UNKNOWN)
          && !collect(signature.parameter(i), arguments.get(i), elements, compatibles)) {
        return Optional.empty();
      }
    }
    Type element = elements.isEmpty() ? Types.UNKNOWN : elements.get(0);
    // All anyelement arguments must have one type, which anynonarray and anyenum restrict. The
    // anycompatible arguments need only share a category.
    if (!elements.stream().allMatch(element::isLike)
        || (signature.parameters().contains(Parameter.Pseudo.ANYNONARRAY)
            && element.element().isPresent())
        || (signature.parameters().contains(Parameter.Pseudo.ANYENUM) && element.category() != 'E')
        || compatibles.stream().map(Type::category).distinct().count() > 1) {
      return Optional.empty();
    }
    Type compatible = Casts.common("argument", compatibles);
    return compatibles.stream().allMatch(type -> Casts.isImplicit(type, compatible))
        ? Optional.of(new Match(overload, element, compatible))
        : Optional.empty();
  }

  /** Tells whether an argument can fit, and notes what it says about the polymorphic types. */
  private static boolean collect(
      Parameter parameter, Type argument, List<Type> elements, List<Type> compatibles) {
    if (parameter instanceof Parameter.Concrete concrete) {
      return Casts.isImplicit(argument, concrete.type());
    }
    return switch ((Parameter.Pseudo) parameter) {
      case ANY -> true;
      case ANYELEMENT, ANYNONARRAY, ANYENUM -> elements.add(argument);
      case ANYARRAY -> argument.element().map(elements::add).orElse(false);
      case ANYCOMPATIBLE -> compatibles.add(argument);
      case ANYCOMPATIBLEARRAY -> argument.element().map(compatibles::add).orElse(false);
    };
  }

  Parameter parameter(int index) {
    return overload.signature().parameter(index);
  }

  /** Makes the routine for the call, with concrete types and the arguments' common collation. */
  Routine toRoutine(List<Type> arguments) {
    Signature signature = overload.signature();
    List<Type> types =
        IntStream.range(0, arguments.size())
            .mapToObj(i -> resolve(parameter(i), arguments.get(i)))
            .toList();
    if (Comparisons.isComparison(signature.name())) {
      types = Comparisons.unify(types.get(0), types.get(1));
    }
    Optional<Collation> collation = Collation.common(arguments);
    types = types.stream().map(type -> type.withCollation(collation)).toList();
    if (collation.filter(own -> !own.isDeterministic()).isPresent()) {
      CollationUses.checkNoSearch(signature.name(), collation.get());
    }
    Type result =
        resolve(signature.result(), Types.UNKNOWN)
            .withCollation(
                collation.filter(own -> own.derivation() != Collation.Derivation.DEFAULT));
    return new Routine(
        signature.name(),
        types,
        result,
        signature.isStrict(),
        signature.isVolatile(),
        overload.body().apply(types));
  }

  /**
   * Returns the type that a declared type has in this call. An argument that already has the
   * declared type keeps its own {@code Type}, and with it details such as a record's fields.
   */
  Type resolve(Parameter parameter, Type argument) {
    if (parameter instanceof Parameter.Concrete concrete) {
      return parameter.is(argument) || (parameter.is(Types.RECORD) && argument.isRow())
          ? argument
          : concrete.type();
    }
    return switch ((Parameter.Pseudo) parameter) {
      case ANY -> argument.is(Types.UNKNOWN) ? Types.TEXT : argument;
      case ANYELEMENT, ANYNONARRAY, ANYENUM -> knownElement();
      case ANYARRAY -> knownElement().array();
      case ANYCOMPATIBLE -> compatible;
      case ANYCOMPATIBLEARRAY -> compatible.array();
    };
  }

  private Type knownElement() {
    if (element.is(Types.UNKNOWN)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "could not determine polymorphic type because input has type unknown");
    }
    return element;
  }
}
