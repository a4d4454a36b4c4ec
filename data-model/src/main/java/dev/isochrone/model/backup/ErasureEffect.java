package dev.isochrone.model.backup;

/**
 * What an erasure does to one table or materialized view.
 *
 * @param relation its name in SQL
 * @param action one of the constants
 * @param rows the number of affected rows, without those that were deleted earlier; 0 for a view
 */
public record ErasureEffect(String relation, String action, long rows) {
  public static final String ERASE = "erase";

  /** The rows stay, and their foreign key becomes null or its default. */
  public static final String DETACH = "detach";

  public static final String REFRESH = "refresh";

  /** The refresh of a materialized view has failed, so it has no rows until the next one. */
  public static final String EMPTY = "empty";

  /** Only in a preview: the table has triggers that these erased or detached rows won't fire. */
  public static final String SKIP_TRIGGERS = "skip triggers";
}
