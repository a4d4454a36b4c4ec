package dev.isochrone.sql.activity;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The footprints of a node's recent queries and writes, for advice on localities. Thread-safe. */
public final class ObservedStatements {
  /** A footprint costs as much as an EXPLAIN, so it stands for this many calls. */
  private static final int CALLS_PER_FOOTPRINT = 1_000;

  /** A statement, with all that decides which tables its names mean. */
  public record Source(String user, int database, List<String> searchPath, String shape) {}

  /** The successful calls of one statement. */
  public static final class Observation {
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong roundTrips = new AtomicLong();
    private volatile Footprint footprint = new Footprint(Set.of(), Set.of(), List.of());
    private volatile long schemaVersion = -1;

    void addCall(long version, Supplier<Footprint> current) {
      if (calls.getAndIncrement() % CALLS_PER_FOOTPRINT == 0 || version != schemaVersion) {
        Footprint next = current.get();
        if (version != schemaVersion && !next.equals(footprint)) {
          roundTrips.set(0);
        }
        footprint = next;
        schemaVersion = version;
      }
    }

    void addRoundTrips(long count) {
      roundTrips.addAndGet(count);
    }

    public long calls() {
      return calls.get();
    }

    /** Those since a change of the schema last changed the footprint. */
    public long roundTrips() {
      return roundTrips.get();
    }

    public Footprint footprint() {
      return footprint;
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

  void forget(String user) {
    recent.asMap().keySet().removeIf(source -> source.user().equals(user));
  }
}
