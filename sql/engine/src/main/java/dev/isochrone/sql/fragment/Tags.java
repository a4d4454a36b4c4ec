package dev.isochrone.sql.fragment;

/**
 * The tags in the encoding of a <b>fragment</b>: the part of a query plan that a gateway sends to a
 * partition to run there. A tag says which kind of plan node, scalar or type follows. Tags are
 * encoded by name, so renaming a constant changes the format.
 */
final class Tags {
  /** The first byte of a fragment whose session has the default styles. */
  static final int FORMAT = 1;

  /**
   * The first byte of a fragment that also carries the session's styles, the ways in which dates,
   * intervals and bytes are written as text. It needs format level 4.
   */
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
