package dev.isochrone.region.load;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.wire.traffic.NodeWriters.Rows;
import dev.isochrone.wire.traffic.NodeWriters.Writes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of one table that are mostly written from one region other than their home, so
 * that they can move there. A region has the <b>majority</b> if it makes at least the table's
 * {@code majorityPercent} of the writes. Nodes report samples, so each count has the writes that
 * they observed, and the estimated number that these stand for. Reports name a set of rows by its
 * <b>token</b>, a keyed hash.
 *
 * <p>It counts in quarters of the table's period, the time for which a majority must last before
 * rows move. A majority lasts while every quarter has it, so a burst or a change of direction ends
 * it. Not thread-safe.
 */
final class Majorities {
  private static final int QUARTERS = 4;

  private final FollowUsers settings;
  private final Map<Rows, Tally> tallies = new LinkedHashMap<>();
  private long quarterStart;

  /**
   * A region's majority of the writes of some rows.
   *
   * @param lasted from the end of its first quarter, in which it may have begun late, to the end of
   *     its last one
   * @param observed the region's writes in the last period that nodes really saw
   * @param percent its estimated share of that period's writes
   * @param isCurrent whether it also holds in the quarter that has not ended yet
   */
  record Majority(
      Rows rows, Region region, Duration lasted, long observed, int percent, boolean isCurrent) {}

  private record Count(long observed, long estimated) {
    Count plus(Count other) {
      return new Count(observed + other.observed, estimated + other.estimated);
    }
  }

  private record Quarter(long start, Count ofRegion, long all) {}

  private static final class Tally {
    // The quarter that has not ended yet.
    final Map<Region, Count> byCaller = new HashMap<>();
    long all;

    // The majority of the quarters before it.
    @Nullable Region region;

    /** When the first quarter with this region's majority ended. */
    long since;

    final Deque<Quarter> quarters = new ArrayDeque<>();
  }

  Majorities(FollowUsers settings, long nanos) {
    this.settings = settings;
    this.quarterStart = nanos;
  }

  /** Whether the counts so far also serve these settings. */
  boolean fits(FollowUsers other) {
    return settings.unit() == other.unit()
        && settings.period().equals(other.period())
        && settings.majorityPercent() == other.majorityPercent();
  }

  /**
   * Adds all writes since the last call.
   *
   * @param talliesMax further rows are ignored until the quarter ends; busy rows come early
   */
  void add(List<Writes> all, long nanos, int talliesMax) {
    for (Writes writes : all) {
      if (tallies.size() < talliesMax || tallies.containsKey(writes.rows())) {
        Tally tally = tallies.computeIfAbsent(writes.rows(), rows -> new Tally());
        Count count = new Count(writes.observed(), writes.estimated());
        tally.all += writes.estimated();
        writes.caller().ifPresent(caller -> tally.byCaller.merge(caller, count, Count::plus));
      }
    }
    if (nanos - quarterStart >= settings.period().toNanos() / QUARTERS) {
      tallies.entrySet().removeIf(each -> !endQuarter(each.getKey(), each.getValue(), nanos));
      quarterStart = nanos;
    }
  }

  /**
   * Ends the present quarter for some rows. Returns whether a region other than their home had the
   * majority in it; the caller forgets the rows otherwise.
   */
  private boolean endQuarter(Rows rows, Tally tally, long nanos) {
    Optional<Map.Entry<Region, Count>> majority =
        findMajority(tally).filter(found -> !found.getKey().equals(rows.home()));
    if (majority.isEmpty()) {
      return false;
    }
    if (!majority.get().getKey().equals(tally.region)) {
      tally.region = majority.get().getKey();
      tally.since = nanos;
      tally.quarters.clear();
    }
    tally.quarters.add(new Quarter(quarterStart, majority.get().getValue(), tally.all));
    // Drop the oldest quarter if the others cover a whole period.
    Quarter oldest = tally.quarters.removeFirst();
    if (tally.quarters.isEmpty()
        || nanos - tally.quarters.getFirst().start() < settings.period().toNanos()) {
      tally.quarters.addFirst(oldest); // The others don't cover a period yet.
    }
    tally.byCaller.clear();
    tally.all = 0;
    return true;
  }

  /**
   * The region that has the majority in the quarter that has not ended yet. Writes from an unknown
   * region count in the total, but for no region.
   */
  private Optional<Map.Entry<Region, Count>> findMajority(Tally tally) {
    return tally.byCaller.entrySet().stream()
        .filter(by -> 100 * by.getValue().estimated() >= settings.majorityPercent() * tally.all)
        .findAny();
  }

  /**
   * Forgets the counts of rows that have moved. A moved token that is not counted here may stand
   * for a home value or a region that contains any of the rows, so all counts are forgotten then.
   */
  void onMoved(Set<Bytes> tokens) {
    Set<Bytes> counted =
        tallies.keySet().stream().map(Majorities::token).collect(Collectors.toSet());
    boolean areCounted = counted.containsAll(tokens);
    tallies.keySet().removeIf(rows -> !areCounted || tokens.contains(token(rows)));
  }

  private static Bytes token(Rows rows) {
    return rows.path().scope().token();
  }

  /** Ends the majority of these rows. They stay counted, so that {@link #onMoved} knows them. */
  void restart(Rows rows) {
    Optional.ofNullable(tallies.get(rows)).ifPresent(tally -> tally.region = null);
  }

  /** The majorities that have lasted beyond their first quarter. */
  List<Majority> list() {
    return tallies.entrySet().stream()
        .flatMap(each -> describe(each.getKey(), each.getValue()).stream())
        .toList();
  }

  /**
   * The majority of some rows; empty if they have none, or if it has had only one quarter, whose
   * end is then the start of the present one. A present quarter without writes does not speak
   * against the majority, so that still counts as current.
   */
  private Optional<Majority> describe(Rows rows, Tally tally) {
    Region region = tally.region;
    if (region == null || tally.since == quarterStart) {
      return Optional.empty();
    }
    Count count = tally.quarters.stream().map(Quarter::ofRegion).reduce(Count::plus).orElseThrow();
    long all = tally.quarters.stream().mapToLong(Quarter::all).sum();
    return Optional.of(
        new Majority(
            rows,
            region,
            Duration.ofNanos(quarterStart - tally.since),
            count.observed(),
            (int) (100 * count.estimated() / Math.max(1, all)),
            tally.all == 0
                || findMajority(tally).filter(now -> now.getKey().equals(region)).isPresent()));
  }
}
