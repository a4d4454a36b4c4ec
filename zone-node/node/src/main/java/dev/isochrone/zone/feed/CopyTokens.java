package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.FollowedCopy;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Opens and advances the tokens of a multi-master table's feed. A token says how far a consumer has
 * read, and the consumer sends it with each request. Each region receives the table's versions in
 * its own order, so a token follows the copy in one region, and its position is valid only there.
 * Pure.
 *
 * <pre>
 *   the token's region                    the feed
 *   holds the table                       is served only there
 *   was removed, or gave the table up     goes on in the oldest holder, and repeats changes
 *   was lost with changes that were read  ends
 * </pre>
 *
 * <p>A consumer can use a token twice, so the choice of the next region must not depend on the
 * caller.
 */
final class CopyTokens {
  private CopyTokens() {}

  /**
   * Returns a token for this region's copy, or refuses. A token that follows no copy yet begins to
   * follow this one. A token that follows another region's copy is converted only if that region no
   * longer holds the table, and this region is the oldest holder.
   */
  static FeedToken open(FeedToken token, FeedRows rows) throws RefusedException {
    FollowedCopy copy = token.copy().orElse(FollowedCopy.startingAt(rows.origin(), token.since()));
    if (copy.origin().equals(rows.origin())) {
      return token.following(copy);
    }
    Directory directory = rows.directory();
    Region followed =
        directory.regionName(copy.origin()).orElseThrow(ReplicaFeed.UNSETTLED::asException);
    List<Region> holders =
        directory.regions().values().stream()
            .sorted(Comparator.comparing(RegionEntry::origin))
            .map(RegionEntry::region)
            .filter(region -> directory.mayHold(rows.table(), region))
            .toList();
    // The holders are sorted by origin, so the first one is the oldest.
    Region serving = holders.contains(followed) ? followed : holders.get(0);
    if (!serving.equals(rows.region())) {
      String message =
          "the token follows the table's copy in %s; ask there. If that region stays away, scan the table with consistency snapshot, and watch from that moment"
              .formatted(serving);
      throw new Refusal(
              RefusalCode.NOT_HOME,
              message,
              Optional.of(serving),
              /* homeEpoch= */ 0,
              Duration.ZERO,
              Optional.empty())
          .asException();
    }
    // A lost region's versions have reached the other regions only up to `sharedUpTo`, which is MAX
    // for a region that was not lost. The feed ends if the consumer may have seen later ones, which
    // no longer exist. That takes three things: the lost region was present when the token was
    // made, the consumer has got a change after that time, and the copy that it followed was lost
    // too.
    for (Departure departure : directory.departures()) {
      if (token.positions().containsKey(departure.origin())
          && token.lastChange().isAfter(departure.sharedUpTo())
          && directory.departure(followed).filter(Departure::wasLost).isPresent()) {
        throw FeedTokens.lost(departure, departure.sharedUpTo());
      }
    }
    // Continue in this region from the time up to which the consumer has the versions of all
    // regions. Later changes may repeat.
    HlcTimestamp since = copy.complete();
    return new FeedToken(
            token.tableId(),
            token.scope(),
            since,
            token.lastChange(),
            token.homeVersion(),
            atAll(rows, FeedPosition.endOf(since)))
        .following(FollowedCopy.startingAt(rows.origin(), since));
  }

  /**
   * The token after a page. It also notes how far this copy has the versions of all regions (the
   * frontier), from which the token derives the time at which another region could continue.
   */
  static FeedToken advance(FeedToken token, FeedRows rows, FeedMerge page) {
    FeedPosition read = Objects.requireNonNull(page.positions().get(rows.origin()));
    FeedPart.Reach reach = Objects.requireNonNull(page.reaches().get(rows.origin()));
    return token
        .at(atAll(rows, read))
        .following(
            token
                .copy()
                .orElseThrow()
                .after(read.wholeUpTo(), reach.frontier(), reach.seen().time()));
  }

  /**
   * Gives every present region the same position. The token thus names exactly these regions, so
   * the loss of a region that left earlier does not concern it.
   */
  private static SortedMap<Origin, FeedPosition> atAll(FeedRows rows, FeedPosition position) {
    SortedMap<Origin, FeedPosition> positions = new TreeMap<>();
    rows.directory().regions().values().forEach(region -> positions.put(region.origin(), position));
    return positions;
  }
}
