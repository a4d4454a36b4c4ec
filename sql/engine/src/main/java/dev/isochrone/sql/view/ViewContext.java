package dev.isochrone.sql.view;

import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.type.Styles;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/**
 * The context in which the expressions of a continuous view are bound and computed. That is a
 * materialized view which follows the changes of its tables. A row must give the same values at any
 * time and in any session, so the time zone is that of the view's definition, the styles are the
 * defaults, and the present time is refused.
 */
final class ViewContext extends StoredContext {
  private final ZoneId timeZone;
  private final boolean hasClock;

  /**
   * Creates the context.
   *
   * @param hasClock whether it gives the transaction's start instead of refusing. A scan that runs
   *     at the partitions needs that, because its fragment takes the start along
   */
  ViewContext(Context session, Materialization view, boolean hasClock) {
    super(session, session.schema(), session.searchPath(), Optional.of(view.query().object()));
    this.timeZone = view.definition().continuousIn().orElseThrow();
    this.hasClock = hasClock;
  }

  @Override
  public Styles styles() {
    return Styles.DEFAULT;
  }

  @Override
  public ZoneId timeZone() {
    return timeZone;
  }

  /**
   * Refuses to give the time unless {@code hasClock}. Literals such as {@code 'today'} ask for it.
   */
  @Override
  public Instant transactionStart() {
    if (!hasClock) {
      throw Incremental.refusal("the present time");
    }
    return super.transactionStart();
  }
}
