package dev.isochrone.sql.advice;

/**
 * Where the rows of one table should live. The advice on localities makes one such choice for each
 * table.
 *
 * @param column for {@code HOME_OF}, the number of the column that refers to the parent row; 0 for
 *     none
 * @param parent for {@code HOME_OF}, the OID of the parent table; 0 for none
 */
public record Choice(Kind kind, int column, int parent) {
  public static final Choice GLOBAL = new Choice(Kind.GLOBAL, 0, 0);
  public static final Choice BY_ROW = new Choice(Kind.BY_ROW, 0, 0);
  public static final Choice ONE_HOME = new Choice(Kind.ONE_HOME, 0, 0);

  /** The options of {@code ALTER TABLE}. */
  public enum Kind {
    /** Each row lives in the home of its parent row: the table <b>follows</b> its parent. */
    HOME_OF,
    /** Every region reads all rows locally, and a write needs all regions. */
    GLOBAL,
    /** All rows have the same home. */
    ONE_HOME,
    /** Each row has a home of its own. */
    BY_ROW
  }

  public static Choice homeOf(int column, int parent) {
    return new Choice(Kind.HOME_OF, column, parent);
  }

  public boolean follows() {
    return kind == Kind.HOME_OF;
  }

  public boolean hasHomesByRow() {
    return kind == Kind.HOME_OF || kind == Kind.BY_ROW;
  }
}
