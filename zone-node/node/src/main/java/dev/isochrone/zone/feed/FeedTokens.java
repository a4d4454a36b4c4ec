package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Turns the start of a feed into a token with a position for each region. Pure. */
final class FeedTokens {
  private FeedTokens() {}

  static FeedToken open(FeedRows rows, FeedStart start, HlcTimestamp now) throws RefusedException {
    int scope = rows.scope().fingerprint(rows.directory().cluster().id());
    if (start instanceof FeedStart.Token given) {
      FeedToken token = decode(given.token());
      check(token, rows, scope);
      return withAllRegions(token, rows);
    }
    HlcTimestamp since = start instanceof FeedStart.Moment at ? at.moment() : now;
    int homeVersion = rows.homeVersions().current();
    return withAllRegions(
        new FeedToken(rows.table().id(), scope, since, since, homeVersion, new TreeMap<>()), rows);
  }

  static FeedToken decode(Bytes token) throws RefusedException {
    try {
      return FeedToken.decode(token);
    } catch (FormatException e) {
      throw invalid("is not the token of a feed, or is incomplete");
    }
  }

  private static void check(FeedToken token, FeedRows rows, int scope) throws RefusedException {
    if (token.scope() != scope) {
      throw invalid("belongs to another cluster, prefix, domain, shard or order");
    } else if (token.homeVersion() > rows.homeVersions().current()
        || token.tableId() > rows.directory().lastTableId()) {
      throw ReplicaFeed.UNSETTLED.asException();
    } else if (token.tableId() != rows.table().id()) {
      throw rows.directory()
              .table(token.tableId())
              .filter(table -> table.dropped().isEmpty())
              .isPresent()
          ? invalid("belongs to another table")
          : ReplacedTable.ENDED.asException();
    } else if (rows.scope().domain().isPresent()
        && token.homeVersion() < rows.table().versions().rule()
        && rows.table().isRelocated()) {
      throw ReplicaFeed.gone("a relocation may have brought rows into the domain, or out of it");
    }
    Optional<String> removal = findRemoval(token, rows.directory());
    if (removal.isPresent()) {
      throw ReplicaFeed.gone(removal.get());
    }
  }

  /** Names a region of the token that was removed, and whose history is therefore gone. */
  static Optional<String> findRemoval(FeedToken token, Directory directory) {
    return directory.departures().stream()
        .filter(each -> !each.isPending() && token.positions().containsKey(each.origin()))
        .findFirst()
        .map(departure -> "region " + departure.region() + " was removed");
  }

  /**
   * A region that the token lacks has joined since its last page. The directory does not say when,
   * so the feed goes back for it as far as history safely reaches.
   */
  private static FeedToken withAllRegions(FeedToken token, FeedRows rows) {
    long marginMillis = rows.table().attributes().history().toMillis() / 2;
    HlcTimestamp joined =
        token.positions().values().stream()
            .min(Comparator.naturalOrder())
            .map(least -> HlcTimestamp.endOf(Math.max(0, least.time().millis() - marginMillis)))
            .orElse(HlcTimestamp.MIN)
            .max(token.since());
    SortedMap<Origin, FeedPosition> positions = new TreeMap<>(token.positions());

    for (RegionEntry region : rows.directory().regions().values()) {
      positions.putIfAbsent(region.origin(), FeedPosition.endOf(joined));
    }
    return token.at(positions);
  }

  private static RefusedException invalid(String why) {
    return Refusal.of(RefusalCode.INVALID_REQUEST, "token: " + why).asException();
  }
}
