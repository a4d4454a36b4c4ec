package dev.isochrone.sql.function;

/** The list of all built-in routines. */
final class BuiltIns {
  private BuiltIns() {}

  static void define(Overloads overloads) {}
}
