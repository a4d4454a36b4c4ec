package dev.isochrone.sql.activity;

import com.google.common.base.Ascii;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.Maps;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A node's recent queries and writes, for the advice on the localities of tables. For each
 * statement it counts the calls, and keeps a <b>footprint</b>: how the statement finds and writes
 * rows, without any values. Statements count as the same if they have the same <b>shape</b>, which
 * is their text without its constants. Thread-safe.
 */
public final class ObservedStatements {
  /**
   * Computing a footprint costs as much as an EXPLAIN, so it is done only once in this many calls,
   * or after a change of the schema.
   */
  private static final int CALLS_PER_FOOTPRINT = 1_000;

  /** This limit and {@code SHAPE_CHARACTERS_MAX} keep a node's list within one message. */
  private static final int LISTED_MAX = 1_000;

  private static final int SHAPE_CHARACTERS_MAX = 500;

  /** A statement, with all that decides which tables its names mean. */
  public record Source(String user, int database, List<String> searchPath, String shape) {}

  /**
   * What one call has shown.
   *
   * @param reasons texts for people that say why the statement needs other regions even if the rows
   *     that it names are in this region
   */
  public record Sample(Footprint footprint, List<String> reasons) {}

  /** The successful calls of one statement. */
  public static final class Observation {
    private final AtomicLong calls = new AtomicLong();

    /** The calls that have returned or changed no row. */
    private final AtomicLong emptyCalls = new AtomicLong();

    private final AtomicLong roundTrips = new AtomicLong();
    private volatile Sample sample = new Sample(Footprint.NONE, List.of());
    private volatile long schemaVersion = -1;

    void addCall(long version, Supplier<Sample> current) {
      if (calls.getAndIncrement() % CALLS_PER_FOOTPRINT == 0 || version != schemaVersion) {
        Sample next = current.get();
        if (version != schemaVersion && !next.reasons().equals(sample.reasons())) {
          roundTrips.set(0);
        }
        sample = next;
        schemaVersion = version;
      }
    }

    void addResult(NodeActivity.Totals run) {
      roundTrips.addAndGet(run.roundTrips());
      if (run.rows() == 0) {
        emptyCalls.incrementAndGet();
      }
    }

    public long calls() {
      return calls.get();
    }

    /**
     * The round trips between regions, counted since a change of the schema last changed the {@code
     * reasons}.
     */
    public long roundTrips() {
      return roundTrips.get();
    }

    public List<String> reasons() {
      return sample.reasons();
    }
  }

  private final LoadingCache<Source, Observation> recent =
      CacheBuilder.newBuilder()
          .maximumSize(NodeActivity.STATEMENTS_MAX)
          .build(CacheLoader.from(Observation::new));

  Observation of(Source source) {
    return recent.getUnchecked(source);
  }

  public Map<Source, Observation> in(int database, Predicate<String> users) {
    return new HashMap<>(
        Maps.filterKeys(
            recent.asMap(), source -> source.database() == database && users.test(source.user())));
  }

  /** The most frequent statements of all users that use tables of a database. */
  public List<ObservedStatement> list(int database) {
    return in(database, any -> true).entrySet().stream()
        .map(each -> describe(each.getKey(), each.getValue()))
        .filter(each -> !each.footprint().equals(Footprint.NONE))
        .sorted(
            Comparator.comparingLong(ObservedStatement::calls)
                .reversed()
                .thenComparing(ObservedStatement::shape))
        .limit(LISTED_MAX)
        .toList();
  }

  private static ObservedStatement describe(Source source, Observation seen) {
    long emptyCalls = seen.emptyCalls.get();
    long calls = seen.calls();
    return new ObservedStatement(
        source.user(),
        Ascii.truncate(source.shape(), SHAPE_CHARACTERS_MAX, "..."),
        calls,
        Math.min(calls, emptyCalls),
        seen.sample.footprint());
  }

  void forget(String user) {
    recent.asMap().keySet().removeIf(source -> source.user().equals(user));
  }
}
