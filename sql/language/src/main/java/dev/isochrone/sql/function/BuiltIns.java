package dev.isochrone.sql.function;

/** The list of all built-in routines. */
final class BuiltIns {
  private BuiltIns() {}

  static void define(Overloads overloads) {
    TextFunctions.define(overloads);
    ByteaFunctions.define(overloads);
    LikeFunctions.define(overloads);
    RegexFunctions.define(overloads);
    ArrayFunctions.define(overloads);
    JsonBuilders.define(overloads);
    JsonReaders.define(overloads);
    JsonbFunctions.define(overloads);
    GeneralAggregates.define(overloads);
  }
}
