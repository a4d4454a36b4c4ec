package dev.isochrone.sql.type;

/** Converts values of one type to another. */
public interface Cast {
  /** The cast that leaves every value the same object, as from int4 to int8. */
  Cast RELABEL = (value, environment) -> value;

  /** Converts a value that is not NULL. */
  Object apply(Object value, Environment environment);

  /** Throws if the target type is a domain that refuses NULL. */
  default void checkNull(Environment environment) {}

  /** Whether this is {@code RELABEL}, so that a plan may treat the result as the operand itself. */
  default boolean isRelabel() {
    return equals(RELABEL);
  }

  default Cast andThen(Cast next) {
    if (isRelabel() || next.isRelabel()) {
      return isRelabel() ? next : this;
    }
    return (value, environment) -> next.apply(apply(value, environment), environment);
  }
}
