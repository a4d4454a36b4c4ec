package dev.isochrone.sql.advice;

/**
 * Where the rows of one table live.
 *
 * @param column the number of the column that tells a row's home; 0 for none
 * @param parent the OID of the table that it follows; 0 for none
 */
public record Choice(Kind kind, int column, int parent) {
  public static final Choice GLOBAL = new Choice(Kind.GLOBAL, 0, 0);
  public static final Choice BY_ROW = new Choice(Kind.BY_ROW, 0, 0);
  public static final Choice ONE_HOME = new Choice(Kind.ONE_HOME, 0, 0);

  /** The options of {@code ALTER TABLE}. */
  public enum Kind {
    HOME_OF,
    GLOBAL,
    ONE_HOME,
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
