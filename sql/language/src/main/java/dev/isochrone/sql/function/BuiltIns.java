package dev.isochrone.sql.function;

/** The list of all built-in routines. */
final class BuiltIns {
  private BuiltIns() {}

  static void define(Overloads overloads) {
    Comparisons.define(overloads);
    IntegerFunctions.define(overloads);
    FloatFunctions.define(overloads);
    NumericFunctions.define(overloads);
    Statistics.define(overloads);
    Regression.define(overloads);
    Series.define(overloads);
    NumberPrinter.define(overloads);
    TimeFunctions.define(overloads);
    TimeArithmetic.define(overloads);
    IntervalFunctions.define(overloads);
    Extraction.define(overloads);
    Truncation.define(overloads);
    DatePrinter.define(overloads);
    DateScanner.define(overloads);
    TextFunctions.define(overloads);
    ByteaFunctions.define(overloads);
    LikeFunctions.define(overloads);
    ExtensionFunctions.define(overloads);
    UuidFunctions.define(overloads);
    PasswordFunctions.define(overloads);
    SpellingFunctions.define(overloads);
    TrigramFunctions.define(overloads);
    RegexFunctions.define(overloads);
    SearchFunctions.define(overloads);
    ArrayFunctions.define(overloads);
    JsonBuilders.define(overloads);
    JsonReaders.define(overloads);
    JsonRecords.define(overloads);
    NetworkFunctions.define(overloads);
    BitFunctions.define(overloads);
    JsonbFunctions.define(overloads);
    JsonPathFunctions.define(overloads);
    LtreeFunctions.define(overloads);
    HstoreFunctions.define(overloads);
    GeneralAggregates.define(overloads);
  }
}
