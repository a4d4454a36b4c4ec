package dev.isochrone.sql.syntax;

/** A property of a function. Its value is the clause that sets it, such as {@code STABLE}. */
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

  /** The value without a clause. */
  public String initial() {
    return initial;
  }
}
