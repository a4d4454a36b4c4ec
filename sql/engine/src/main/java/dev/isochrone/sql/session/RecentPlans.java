package dev.isochrone.sql.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.Styles;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The plans of the texts that a session parses again and again, as drivers do with the unnamed
 * statement. Unlike a named statement, such a text must mean what it would mean if it were new.
 */
final class RecentPlans {
  private static final int CHARACTERS_MAX = 64 << 10;
  private static final int PLAN_CHARACTERS_MIN = 512;
  private static final int HASHES_MAX = 256;

  /** A text, with the settings that decide its literals and joins. */
  private record Source(
      String text, List<Integer> parameterOids, ZoneId zone, Styles styles, boolean avoidsScans) {}

  private record Entry(Prepared prepared, TimeLimit expiry) {}

  private final SessionContext context;
  private final PreparedStatements statements;

  /**
   * A plan is kept from the second use of its text, because most texts with constants have only
   * one.
   */
  private final Set<Integer> seenHashes = new HashSet<>();

  /** The collector may take the plans, because a node has up to a thousand sessions. */
  private final Cache<Source, Entry> plans =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .softValues()
          .maximumWeight(CHARACTERS_MAX)
          .<Source, Entry>weigher(
              (source, entry) ->
                  Math.max(
                      PLAN_CHARACTERS_MIN, source.text().length() + source.parameterOids().size()))
          .build();

  RecentPlans(SessionContext context, PreparedStatements statements) {
    this.context = context;
    this.statements = statements;
  }

  /** Returns a statement with a recent plan, or else the planner's. */
  Prepared get(String text, List<Integer> parameterOids, Supplier<Prepared> planner) {
    Source source =
        new Source(
            text, parameterOids, context.timeZone(), context.styles(), Costs.avoidsScans(context));
    Entry known = plans.getIfPresent(source);
    if (known != null && !known.expiry().isExpired() && statements.isCurrent(known.prepared())) {
      return known.prepared().copy();
    }
    long clockUses = context.clockUses();
    Prepared planned = planner.get();
    // A literal such as 'now' has become a constant if planning has read the clock.
    if (isRepeated(text) && context.clockUses() == clockUses && isReusable(planned)) {
      plans.put(
          source,
          new Entry(planned.copy(), TimeLimit.in(Samples.AGE_MAX, context.engine().ticker())));
    }
    return planned;
  }

  private static boolean isReusable(Prepared planned) {
    Statement statement = planned.statement().orElse(null);
    return statement instanceof Query || statement instanceof Write;
  }

  private boolean isRepeated(String text) {
    if (seenHashes.size() == HASHES_MAX) {
      seenHashes.clear();
    }
    return !seenHashes.add(text.hashCode());
  }
}
