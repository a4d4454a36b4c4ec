package dev.isochrone.sql.syntax;

/**
 * A property of a function that {@code CREATE FUNCTION} can set. The value of a trait is the text
 * of the clause that sets it, such as {@code STABLE}. Each constant names its default.
 */
public enum FunctionTrait {
  VOLATILITY("VOLATILE"),
  PARALLEL("PARALLEL UNSAFE"),
  NULLS("CALLED ON NULL INPUT"),
  SECURITY("SECURITY INVOKER"),
  LEAKPROOF("NOT LEAKPROOF"),
  COST("COST 100"),
  ROWS("ROWS 1000");

  private final String initial;

  FunctionTrait(String initial) {
    this.initial = initial;
  }

  /** The value if the statement has no such clause. */
  public String initial() {
    return initial;
  }
}
