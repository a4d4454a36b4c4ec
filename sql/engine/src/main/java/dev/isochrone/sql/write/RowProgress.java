package dev.isochrone.sql.write;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Table;

/** Tells the client how far a long statement has come with the rows of a table. */
public final class RowProgress {
  /** Marks these notices, which must not wait for the end of their statement. */
  public static final String ROUTINE = "progress";

  private static final int ROWS_PER_NOTICE = 200_000;

  private final Context context;
  private final Table table;
  private final String participle;
  private long count;

  public RowProgress(Context context, Table table, String participle) {
    this.context = context;
    this.table = table;
    this.participle = participle;
  }

  public void add(int rows) {
    count += rows;
    long beyond = count % ROWS_PER_NOTICE;
    if (beyond < rows) {
      context.notice(
          SqlState.SUCCESSFUL_COMPLETION
              .error("%s rows of \"%s\" are %s", count - beyond, table.name(), participle)
              .with(SqlException.Field.ROUTINE, ROUTINE));
    }
  }
}
