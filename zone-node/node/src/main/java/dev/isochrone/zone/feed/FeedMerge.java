package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.zone.feed.FeedPart.Reach;
import dev.isochrone.zone.store.history.ChangePage;
import dev.isochrone.zone.store.history.StoredChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A page of a feed, merged from <b>parts</b>: the answers of all partitions. Pure.
 *
 * <p>A <b>position</b> is a place in the changes that one region has made. For each region, a part
 * reports its <b>reach</b>, whose {@code bound} is the position up to which the partition has
 * searched. A change is <b>due</b> once every partition has reported the changes of the same region
 * up to that change's position. For example, if one partition has searched the changes of eu-west
 * up to time 20 and another up to 15, the page has them up to 15. The later changes are
 * <b>held</b>, and a later page finds them again. In the order by transaction, all regions end at
 * the same position.
 *
 * @param positions the consumer's position in each region's changes, after the page
 * @param upTo the page has passed this time in all regions
 * @param isExact whether the consumer then has all changes up to {@code upTo}, and none after it
 * @param heldUpTo the time of the last change that waits for another partition; MIN if none does
 * @param reaches how far the page covers each region's changes, joined from all parts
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
      ChangePage.Limit limit) {
    return of(order, from, parts, limit, StoredChange::origin);
  }

  /**
   * Merges a page of a multi-master table. Its feed follows one region's copy, so all changes have
   * positions of that region, whichever region wrote them.
   */
  static FeedMerge ofCopy(
      Origin origin, FeedPosition from, List<FeedPart> parts, ChangePage.Limit limit) {
    return of(
        FeedOrder.TRANSACTION, new TreeMap<>(Map.of(origin, from)), parts, limit, any -> origin);
  }

  private static FeedMerge of(
      FeedOrder order,
      SortedMap<Origin, FeedPosition> from,
      List<FeedPart> parts,
      ChangePage.Limit limit,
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
    // The limit may end the page before the last due change. The reaches then end there too.
    ChangePage run =
        ChangePage.take(
            all.stream().filter(isDue).iterator(), FeedPosition.END, limit, () -> false);
    endAt(reaches, run.upTo());

    SortedMap<Origin, FeedPosition> next = new TreeMap<>(from);
    reaches.forEach((origin, reach) -> next.merge(origin, reach.position(), FeedPosition::max));
    // The page is exact if the least bound divides no changes of one time, and no region's position
    // is beyond that bound.
    FeedPosition least = leastBound(reaches);
    boolean isExact =
        least.isEndOfTime() && next.values().stream().noneMatch(it -> it.isAfter(least));
    return new FeedMerge(run.changes(), next, least.wholeUpTo(), isExact, heldUpTo, reaches);
  }

  /** The same page with only the wanted changes. The positions still pass the other changes. */
  FeedMerge only(Predicate<StoredChange> isWanted) {
    return new FeedMerge(
        changes.stream().filter(isWanted).toList(), positions, upTo, isExact, heldUpTo, reaches);
  }

  /** The time of the last change; MIN if there is none. */
  HlcTimestamp lastChange() {
    return changes.isEmpty() ? HlcTimestamp.MIN : changes.get(changes.size() - 1).position().time();
  }

  /**
   * Keeps the changes of a moved row in order. Suppose that eu-west writes a row, the row moves,
   * and us-east overwrites it. The changes of us-east may be due earlier than those of eu-west, and
   * the consumer would then end with the older version.
   *
   * <p>So if a change replaces a version that another region wrote, and that version is neither
   * read ({@code from}) nor due ({@code bound}) yet, the reach of the change's own region is
   * lowered to just before the change. This needs both a position and a reach for the other region;
   * without them, nothing waits. The changes ascend by time, so a change that is held back also
   * holds back those that replace it.
   */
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
