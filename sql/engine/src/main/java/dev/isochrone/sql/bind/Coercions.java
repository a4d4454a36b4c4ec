package dev.isochrone.sql.bind;

import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.CollationUses;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.operator.SortKey;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts scalars to the types of their uses. A literal or parameter without a type takes that of
 * its first use.
 */
public final class Coercions {
  private final Resolver resolver;
  private final LiteralReader literals;
  private final List<Type> parameterTypes;
  private final Map<Type, DomainChecks> domains = new HashMap<>();

  Coercions(Resolver resolver, List<Type> parameterTypes) {
    this.resolver = resolver;
    this.literals = new LiteralReader(resolver.context());
    this.parameterTypes = new ArrayList<>(parameterTypes);
  }

  LiteralReader literals() {
    return literals;
  }

  Scalar parameter(int number) {
    if (number < 1) {
      throw SqlState.UNDEFINED_PARAMETER.error("there is no parameter $%s", number);
    }
    while (parameterTypes.size() < number) {
      parameterTypes.add(Types.UNKNOWN);
    }
    return new Scalar.Parameter(parameterTypes.get(number - 1), number - 1);
  }

  /** The types of all parameters, once the whole statement is bound. */
  public List<Type> parameterTypes() {
    int unknown = parameterTypes.indexOf(Types.UNKNOWN);
    if (unknown >= 0) {
      throw SqlState.INDETERMINATE_DATATYPE.error(
          "could not determine data type of parameter $%s", unknown + 1);
    }
    return List.copyOf(parameterTypes);
  }

  /**
   * Converts a value to a type, including the checks of domains. Empty if there is no cast for this
   * use.
   */
  private Optional<Scalar> find(Scalar value, Type type, Casts.Use use) {
    // A row of any type is accepted as a `record` unchanged.
    if (value.type().isRow() && type.equals(Types.RECORD)) {
      return Optional.of(value);
    }
    // An untyped ROW(...) becomes a composite type field by field.
    Optional<Scalar> plain =
        Form.ROW.isOf(value) && value.type().is(Types.RECORD) && type.isComposite()
            ? Optional.of(row(value.operands(), type.base(), use))
            : convertCollated(value, type.base(), use);
    if (!type.hasDomains()) {
      return plain;
    }
    // A value that has the type already has passed the checks of its domains.
    return value.type().equals(type)
        ? Optional.of(value)
        : plain.map(found -> checked(found, type, use == Casts.Use.EXPLICIT));
  }

  /**
   * Converts a value of a type's base type to the type itself, with a step that checks the type's
   * domains.
   */
  Scalar checked(Scalar value, Type type, boolean isExplicit) {
    if (!type.hasDomains()) {
      return value;
    }
    Cast checks =
        domains.computeIfAbsent(
            type, any -> new DomainChecks(resolver.library(), resolver.context(), type));
    return new Scalar.Conversion(type, checks, value, isExplicit);
  }

  /**
   * Converts the fields of {@code ROW(...)} to those of a composite type. Untyped parameters in the
   * row have become text by now, so they get an explicit cast. A field without a cast is left out,
   * so one comparison of sizes finds both that and a wrong number of fields.
   */
  private Scalar row(List<Scalar> values, Type type, Casts.Use use) {
    List<Scalar> fields = new ArrayList<>();
    Streams.forEachPair(
        values.stream(),
        type.fields().stream(),
        (value, field) -> {
          boolean isText = value instanceof Scalar.Parameter && value.type().is(Types.TEXT);
          find(isText ? explicit(value, field.type().withoutModifier()) : value, field.type(), use)
              .ifPresent(fields::add);
        });
    if (fields.size() != Math.max(values.size(), type.fields().size())) {
      throw SqlState.CANNOT_COERCE.error("cannot cast type record to %s", type);
    }
    return Form.ROW.of(type, fields);
  }

  private Optional<Scalar> convertCollated(Scalar value, Type type, Casts.Use use) {
    // A cast keeps the value's collation. A new collation is a separate step, so that the printed
    // text of this expression binds to an equal scalar.
    Optional<Scalar> cast = convert(value, type.withCollation(value.type().collation()), use);
    return type.collation().isEmpty()
        ? cast
        : cast.map(each -> relabel(each, each.type().withCollation(type.collation())));
  }

  private static Scalar relabel(Scalar value, Type type) {
    if (value.type().equals(type)) {
      return value;
    }
    return value instanceof Scalar.Constant constant
        ? new Scalar.Constant(type, constant.value())
        : new Scalar.Conversion(
            type, Casts.relabel(value.type(), type), value, /* isExplicit= */ false);
  }

  /** Prepares a value whose order matters: text without a collation gets the default one. */
  Scalar sorted(Scalar value) {
    return relabel(value, value.type().sortedBy(defaultCollation()));
  }

  List<SortKey> sorted(List<SortKey> keys) {
    return keys.stream().map(key -> key.with(sorted(key.value()))).toList();
  }

  Collation defaultCollation() {
    return resolver.context().collation().orElse(Collation.C);
  }

  /**
   * Converts a value by a cast, without the checks of domains. A value of the wanted type needs
   * none. Neither does one that differs only by a modifier which the wanted type lacks, such as a
   * {@code varchar(5)} where a {@code varchar} is wanted, unless the cast is explicit.
   */
  private Optional<Scalar> convert(Scalar value, Type type, Casts.Use use) {
    Scalar typed = value.type().equals(Types.UNKNOWN) ? adopt(value, type) : value;
    boolean isExplicit = use == Casts.Use.EXPLICIT;
    if (typed.type().equals(type)
        || (!isExplicit && typed.type().is(type) && type.modifier() < 0)) {
      return Optional.of(typed);
    }
    return Casts.find(typed.type(), type, use)
        .map(cast -> new Scalar.Conversion(type, cast, typed, isExplicit));
  }

  /** Gives an untyped literal or parameter the wanted type. */
  private Scalar adopt(Scalar value, Type wanted) {
    Type type = wanted.withoutModifier();
    if (value instanceof Scalar.Constant constant) {
      return new Scalar.Constant(
          type, constant.value() instanceof String text ? literals.read(wanted, text) : null);
    } else if (value instanceof Scalar.Parameter parameter) {
      Type before = parameterTypes.set(parameter.index(), type);
      if (!before.equals(Types.UNKNOWN) && !before.equals(type)) {
        throw SqlState.AMBIGUOUS_PARAMETER
            .error("inconsistent types deduced for parameter $%s", parameter.index() + 1)
            .withDetail(before + " versus " + type);
      }
      return new Scalar.Parameter(type, parameter.index());
    }
    return value;
  }

  Scalar explicit(Scalar value, Type type) {
    return find(value, type, Casts.Use.EXPLICIT)
        .orElseThrow(
            () -> SqlState.CANNOT_COERCE.error("cannot cast type %s to %s", value.type(), type));
  }

  Scalar implicit(Scalar value, Type type) {
    return find(value, type, Casts.Use.IMPLICIT)
        .orElseThrow(() ->
            SqlState.CANNOT_COERCE.error("could not convert type %s to %s", value.type(), type));
  }

  /** Converts the value of a column. */
  public Scalar assigned(Scalar value, Type type, String column) {
    return find(value, type, Casts.Use.ASSIGNMENT)
        .orElseThrow(() ->
            SqlState.DATATYPE_MISMATCH
                .error(
                    "column \"%s\" is of type %s but expression is of type %s",
                    column, type, value.type())
                .withHint("You will need to rewrite or cast the expression."));
  }

  /** Converts the argument of a clause, such as {@code WHERE}. */
  Scalar argument(Scalar value, Type type, String clause) {
    return find(value, type, Casts.Use.ASSIGNMENT)
        .orElseThrow(() ->
            SqlState.DATATYPE_MISMATCH.error(
                "argument of %s must be type %s, not type %s", clause, type, value.type()));
  }

  /** Converts an untyped literal or parameter to text. Other values stay as they are. */
  Scalar typed(Scalar value) {
    return value.type().equals(Types.UNKNOWN) ? implicit(value, Types.TEXT) : value;
  }

  /** Checks that a value can be sorted or grouped, and gives it a type if it has none. */
  Scalar ordered(Scalar value) {
    requireOrdered(value.type());
    return typed(value);
  }

  static void requireOrdered(Type type) {
    type.rules().checkDetermined();
    if (!type.isOrdered()) {
      throw SqlState.UNDEFINED_FUNCTION.error(
          "could not identify an equality or ordering operator for type %s", type);
    }
  }

  List<Scalar> implicit(List<Scalar> values, Type type) {
    return values.stream().map(value -> implicit(value, type)).toList();
  }

  static Type common(String construct, List<Scalar> values) {
    return Casts.common(construct, types(values));
  }

  static List<Type> types(List<Scalar> values) {
    return values.stream().map(Scalar::type).toList();
  }

  Scalar.Call call(Routine resolved, List<Scalar> arguments) {
    Routine routine = CollationUses.withDefault(resolved, this::defaultCollation);
    routine.parameters().forEach(resolver::checkFormat);
    resolver.checkFormat(routine.result());
    List<Scalar> converted = new ArrayList<>();
    for (Scalar argument : arguments) {
      converted.add(implicit(argument, routine.parameters().get(converted.size())));
    }
    return new Scalar.Call(routine, converted);
  }

  Scalar.Call operator(String symbol, List<Scalar> operands) {
    return TrigramOperators.bind(resolver, this, symbol, operands)
        .orElseGet(
            () -> call(resolver.library().routines().operator(symbol, types(operands)), operands));
  }
}
