package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.zone.feed.FeedPart.Reach;
import dev.isochrone.zone.store.history.ChangeRun;
import dev.isochrone.zone.store.history.StoredChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A page of a feed, merged from the parts of all partitions. Pure.
 *
 * @param positions after the page
 * @param upTo the page has passed this time in all regions
 * @param isExact whether the consumer then has no change after {@code upTo}
 * @param heldUpTo the time of the last change that waits for another partition; MIN if none does
 * @param reaches those of all parts together
 */
record FeedMerge(
    List<StoredChange> changes,
    SortedMap<Origin, FeedPosition> positions,
    HlcTimestamp upTo,
    boolean isExact,
    HlcTimestamp heldUpTo,
    Map<Origin, Reach> reaches) {

  static FeedMerge of(
      FeedOrder order,
      SortedMap<Origin, FeedPosition> from,
      List<FeedPart> parts,
      ChangeRun.Limit limit) {
    return of(order, from, parts, limit, StoredChange::origin);
  }

  /** In the copy of a multi-master table, all changes have positions of the copy's region. */
  static FeedMerge ofCopy(
      Origin origin, FeedPosition from, List<FeedPart> parts, ChangeRun.Limit limit) {
    return of(
        FeedOrder.TRANSACTION, new TreeMap<>(Map.of(origin, from)), parts, limit, any -> origin);
  }

  private static FeedMerge of(
      FeedOrder order,
      SortedMap<Origin, FeedPosition> from,
      List<FeedPart> parts,
      ChangeRun.Limit limit,
      Function<StoredChange, Origin> originOf) {
    Map<Origin, Reach> reaches = new TreeMap<>();
    parts.forEach(
        part -> part.reaches().forEach((origin, it) -> reaches.merge(origin, it, Reach::join)));
    List<StoredChange> all =
        parts.stream()
            .flatMap(part -> part.changes().stream())
            .sorted(StoredChange.IN_ORDER)
            .toList();
    if (order == FeedOrder.TRANSACTION) {
      endAt(reaches, leastBound(reaches));
    } else {
      waitForOldHomes(all, from, reaches);
    }
    Predicate<StoredChange> isDue =
        change -> !change.position().isAfter(reachOf(reaches, originOf.apply(change)).bound());
    HlcTimestamp heldUpTo =
        all.stream()
            .filter(isDue.negate())
            .map(change -> change.position().time())
            .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
    ChangeRun run =
        ChangeRun.take(all.stream().filter(isDue).iterator(), FeedPosition.END, limit, () -> false);
    endAt(reaches, run.upTo());

    SortedMap<Origin, FeedPosition> next = new TreeMap<>(from);
    reaches.forEach((origin, reach) -> next.merge(origin, reach.position(), FeedPosition::max));
    FeedPosition least = leastBound(reaches);
    boolean isExact =
        least.isEndOfTime() && next.values().stream().noneMatch(it -> it.isAfter(least));
    return new FeedMerge(run.changes(), next, least.wholeUpTo(), isExact, heldUpTo, reaches);
  }

  /** The same page without the other changes. */
  FeedMerge only(Predicate<StoredChange> isWanted) {
    return new FeedMerge(
        changes.stream().filter(isWanted).toList(), positions, upTo, isExact, heldUpTo, reaches);
  }

  /** The time of the last change; MIN if there is none. */
  HlcTimestamp lastChange() {
    return changes.isEmpty() ? HlcTimestamp.MIN : changes.get(changes.size() - 1).position().time();
  }

  /** Stops a region before a change whose old row comes from another region, and is not due yet. */
  private static void waitForOldHomes(
      List<StoredChange> all, Map<Origin, FeedPosition> from, Map<Origin, Reach> reaches) {
    for (StoredChange change : all) {
      Stamp before = change.before().orElse(change.after()).version().stamp();
      FeedPosition read = from.get(before.origin());
      if (read != null
          && reaches.containsKey(before.origin())
          && !before.origin().equals(change.origin())
          && StoredChange.positionOf(before.at(), change.key())
              .isAfter(read.max(reachOf(reaches, before.origin()).bound()))) {
        reaches.computeIfPresent(
            change.origin(), (any, reach) -> reach.upTo(change.position().beforeTime()));
      }
    }
  }

  private static void endAt(Map<Origin, Reach> reaches, FeedPosition end) {
    reaches.replaceAll((any, reach) -> reach.upTo(end));
  }

  private static FeedPosition leastBound(Map<Origin, Reach> reaches) {
    return reaches.values().stream().map(Reach::bound).reduce(FeedPosition.END, FeedPosition::min);
  }

  private static Reach reachOf(Map<Origin, Reach> reaches, Origin origin) {
    return Objects.requireNonNull(reaches.get(origin));
  }
}
