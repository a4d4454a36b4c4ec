package dev.isochrone.sql.write;

import dev.isochrone.sql.activity.Work;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Table;
import org.jspecify.annotations.Nullable;

/**
 * Tells the client and the node how far a long statement has come with the rows of a table. The
 * client gets a notice for every 200,000 rows. The node shows the count in its list of running
 * work.
 */
public final class RowProgress implements AutoCloseable {
  /** Marks these notices, which must not wait for the end of their statement. */
  public static final String ROUTINE = "progress";

  private static final int ROWS_PER_NOTICE = 200_000;

  /**
   * A write enters the node's list only from this many rows on. A pass over all rows is listed at
   * once, and at this count estimates how many rows it has in all.
   */
  private static final int MANY_ROWS = 5_000;

  private final Context context;
  private final Table table;
  private final String participle;
  private @Nullable Work work;
  private long count;

  /**
   * Creates the progress of a write, which the node lists as running work until its statement ends.
   *
   * @param participle for the messages, for example "found"
   */
  RowProgress(Context context, Table table, String participle) {
    this.context = context;
    this.table = table;
    this.participle = participle;
  }

  /**
   * For a pass over all rows, which is listed until it is closed.
   *
   * @param what for example "verification"
   */
  public static RowProgress ofPass(Context context, Table table, String what, String participle) {
    RowProgress progress = new RowProgress(context, table, participle);
    progress.work = context.activity().beginWork(what + " of " + table.spec().label());
    return progress;
  }

  public void add(int rows) {
    boolean becomesMany = count < MANY_ROWS && count + rows >= MANY_ROWS;
    count += rows;
    if (work != null) {
      work.add(rows);
      if (becomesMany) {
        work.expect(context.sample(table).map(sample -> (long) sample.rowCount()).orElse(0L));
      }
    } else if (becomesMany) {
      work =
          context
              .activity()
              .workOfStatement("rows %s in %s".formatted(participle, table.spec().label()));
      work.add(count);
    }
    long beyond = count % ROWS_PER_NOTICE;
    // The count has just passed a multiple of ROWS_PER_NOTICE.
    if (beyond < rows) {
      context.notice(
          SqlState.SUCCESSFUL_COMPLETION
              .error("%s rows of \"%s\" are %s", count - beyond, table.name(), participle)
              .with(SqlException.Field.ROUTINE, ROUTINE));
    }
  }

  /**
   * Rests for a moment if the node has other requests. It does not rest while the session's locks
   * keep writers out, because those requests may be waiting for the session.
   */
  public void giveWay() {
    if (work != null && !context.locks().excludesWriters()) {
      work.giveWay();
    }
    context.checkCancelled();
  }

  @Override
  public void close() {
    if (work != null) {
      work.close();
    }
  }
}
