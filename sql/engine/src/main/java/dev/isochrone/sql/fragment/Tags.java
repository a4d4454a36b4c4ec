package dev.isochrone.sql.fragment;

/** The kinds of the parts of a fragment, which travel by name. */
final class Tags {
  static final int FORMAT = 1;

  /** For a session whose styles are not the default. It needs format level 4. */
  static final int FORMAT_WITH_STYLES = 2;

  enum OfNode {
    SCAN,
    LOOKUP,
    BROADCAST,
    VALUES,
    FILTER,
    PROJECT,
    JOIN,
    AGGREGATE,
    SORT,
    DISTINCT,
    LIMIT
  }

  enum OfScalar {
    CONSTANT,
    SLOT,
    CALL,
    CONVERSION,
    SPECIAL,
    LET,
    QUANTIFIED,
    SUBQUERY
  }

  enum OfType {
    COMPOSITE,
    COLLATED,
    BUILT_IN,
    ENUM,
    ARRAY,
    RECORD
  }

  private Tags() {}
}
