package dev.isochrone.sql.fragment;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Set;

/**
 * Tells which types, functions and expressions can travel in a fragment, which is a part of a
 * query's plan that runs at the partitions. They can if another node can compute them without the
 * session and the schema.
 */
public final class Portable {
  /** The types that refer to objects. Their input and output need the catalog. */
  private static final List<Type> REFERENCES =
      List.of(
          Types.REGCLASS,
          Types.REGTYPE,
          Types.REGPROC,
          Types.REGPROCEDURE,
          Types.REGNAMESPACE,
          Types.REGROLE);

  private Portable() {}

  public static boolean is(Type type) {
    return REFERENCES.stream().noneMatch(type::is)
        && type.element().stream().allMatch(Portable::is)
        && type.fields().stream().allMatch(field -> is(field.type()));
  }

  /**
   * Whether a routine is not volatile, and another node finds it among the built-in ones by its
   * name and the types of its parameters.
   */
  public static boolean is(Routine routine) {
    try {
      Routine found = resolve(routine.name(), routine.parameters());
      return !routine.isVolatile()
          && found.result().is(routine.result())
          && found.parameters().equals(routine.parameters());
    } catch (SqlException e) {
      return false;
    }
  }

  static Routine resolve(String name, List<Type> parameters) {
    return Character.isLetter(name.charAt(0)) || name.charAt(0) == '_'
        ? Routines.BUILT_IN.function(name, parameters)
        : Routines.BUILT_IN.operator(name, parameters);
  }

  /** Whether a scalar can travel, provided that its operands and its subquery can. */
  public static boolean isByItself(Scalar scalar) {
    boolean isKnown =
        scalar instanceof Scalar.Call call
            ? is(call.routine())
            : scalar instanceof Quantified each
                ? is(each.operator())
                : scalar instanceof ValueSlot
                    || scalar instanceof Scalar.Constant
                    || (scalar instanceof Scalar.Conversion && !scalar.type().hasDomains())
                    || scalar instanceof Scalar.Special
                    || scalar instanceof Scalar.Let
                    || scalar instanceof Subquery;
    return isKnown && is(scalar.type());
  }

  /**
   * Whether the gateway computes a scalar once, instead of the fragment for each row. That is so if
   * it is not volatile, and reads none of the value slots that the fragment fills from rows.
   */
  public static boolean isFolded(Scalar scalar, Set<ValueSlot> filled) {
    return !scalar.isVolatile() && !Scalars.readsAny(scalar, filled);
  }
}
