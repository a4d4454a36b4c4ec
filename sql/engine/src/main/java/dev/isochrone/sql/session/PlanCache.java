package dev.isochrone.sql.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.access.Identity;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.type.Styles;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The plans that the sessions of a node share; {@code SharedPlans} uses and fills the cache. Plans
 * are found by the <b>shape</b> of their statement, which is its text without the values of its
 * literals. A shape can have several plans, because some literals change the plan, for example a
 * value that a partial index names.
 *
 * <p>The planner estimates costs from samples of the tables' rows, so a plan lasts only as long as
 * such a sample ({@code Samples.AGE_MAX}). All plans together take about a thirty-second of the
 * heap. Thread-safe.
 */
final class PlanCache {
  /**
   * A shape that has this many plans gets no more. Texts that fit none of them are then planned
   * without the cache.
   */
  static final int PLANS_PER_SHAPE_MAX = 16;

  private static final int PLAN_BYTES_MIN = 4 << 10;
  private static final int BYTES_PER_CHARACTER = 100;

  /**
   * A statement's shape, with all that its plan depends on besides the schema.
   *
   * @param caller part of the key because the groups in its token can give it rights
   * @param login the user's name, which alone decides the rights if access control is off
   * @param session 0, or the session's process id if it has temporary tables or uncommitted DDL
   */
  record Key(
      String shape,
      List<Integer> parameterOids,
      Optional<Identity> caller,
      String login,
      Authority.State roles,
      int database,
      int session,
      List<String> searchPath,
      ZoneId zone,
      Styles styles,
      boolean avoidsScans) {}

  private record Entry(List<CachedPlan> plans, TimeLimit expiry) {}

  private final Ticker ticker;

  /**
   * The values are soft, so the garbage collector may drop them. Their weights can be too low,
   * because a view can make the plan of a short text large.
   */
  private final Cache<Key, Entry> entries =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .softValues()
          .maximumWeight(Runtime.getRuntime().maxMemory() / 32)
          .weigher(PlanCache::estimateBytes)
          .build();

  PlanCache(Ticker ticker) {
    this.ticker = ticker;
  }

  private static int estimateBytes(Key key, Entry entry) {
    int characters = key.shape().length() + key.parameterOids().size();
    return PLAN_BYTES_MIN
        + 2 * characters
        + entry.plans().stream()
            .mapToInt(plan ->
                PLAN_BYTES_MIN + BYTES_PER_CHARACTER * characters + 4 * plan.text().length())
            .sum();
  }

  /**
   * Returns the plans of a shape, which may have expired. If the shape is new, it returns empty,
   * and remembers the shape with an empty list of plans. So the caller can tell a shape's first use
   * from its second, and caches plans only for shapes that recur.
   */
  Optional<List<CachedPlan>> find(Key key) {
    Entry known = entries.getIfPresent(key);
    if (known == null) {
      entries.asMap().putIfAbsent(key, entryOf(List.of()));
    }
    return Optional.ofNullable(known).map(Entry::plans);
  }

  /**
   * Replaces the plans of a shape by those that are still good ({@code kept}) and a new one. If two
   * sessions add one at once, only the later one stays.
   */
  void add(Key key, List<CachedPlan> kept, CachedPlan plan) {
    entries.put(key, entryOf(Stream.concat(kept.stream(), Stream.of(plan)).toList()));
  }

  private Entry entryOf(List<CachedPlan> plans) {
    return new Entry(plans, TimeLimit.in(Samples.AGE_MAX, ticker));
  }

  void forgetExpired() {
    entries.asMap().values().removeIf(entry -> entry.expiry().isExpired());
  }

  void forgetAll() {
    entries.invalidateAll();
  }
}
