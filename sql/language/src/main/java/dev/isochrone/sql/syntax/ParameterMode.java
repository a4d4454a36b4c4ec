package dev.isochrone.sql.syntax;

/** How a parameter of a function passes its value. */
public enum ParameterMode {
  IN('i'),
  OUT('o'),
  INOUT('b'),
  VARIADIC('v'),
  /** A column of {@code RETURNS TABLE}. */
  TABLE('t');

  private final char letter;

  ParameterMode(char letter) {
    this.letter = letter;
  }

  /** As in {@code pg_proc.proargmodes}. */
  public char letter() {
    return letter;
  }

  public boolean isInput() {
    return this != OUT && this != TABLE;
  }

  public boolean isOutput() {
    return this != IN && this != VARIADIC;
  }
}
