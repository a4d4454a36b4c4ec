package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Opens, checks and advances the token of a feed. The token is the consumer's whole state, and has
 * a position in the changes of each region. A feed must end if its consumer has read changes that
 * were then lost with their region. So the token also lists the <b>safe</b> regions, whose loss
 * would take away nothing that the consumer has read. Pure.
 *
 * <p>The feed of a multi-master table follows the copy in one region instead; {@link CopyTokens}
 * handles that. An ended feed is refused with {@code gone}: the consumer must scan the table, and
 * begin a new feed.
 */
final class FeedTokens {
  private FeedTokens() {}

  /**
   * The token for the start of a request: the consumer's token, or a new one for a moment or for
   * now. The result has a position for each region.
   */
  static FeedToken open(FeedRows rows, FeedStart start, HlcTimestamp now) throws RefusedException {
    for (Region left : rows.scope().withoutHomes()) {
      if (rows.directory().region(left).isEmpty()) { // Its rows have other homes now.
        throw ReplicaFeed.gone("the feed leaves out " + left + ", which is not in the cluster");
      }
    }
    int scope = rows.scope().fingerprint(rows.directory().cluster().id());
    HlcTimestamp since = Feeds.momentOf(start).orElse(now);
    FeedToken token =
        new FeedToken(
            rows.table().id(), scope, since, since, rows.homeVersions().current(), new TreeMap<>());
    if (start instanceof FeedStart.Token given) {
      token = decode(given.token());
      check(token, rows, scope);
    }
    token = withAllRegions(token, rows, start instanceof FeedStart.Moment);
    return rows.isMultiMaster() ? CopyTokens.open(token, rows) : token;
  }

  /**
   * The token after a page. A region is safe until the consumer gets one of its changes, and again
   * once its failover or loss has turned out harmless for the consumer.
   *
   * @throws RefusedException the consumer has read changes that were lost with a region
   */
  static FeedToken advance(FeedToken token, FeedRows rows, FeedMerge page) throws RefusedException {
    if (rows.isMultiMaster()) {
      return CopyTokens.advance(token, rows, page);
    }
    Directory directory = rows.directory();
    // The regions whose failover or loss is known to have taken nothing from the consumer. For a
    // failover, the heir's replicas have checked that while they read the changes for this page.
    // The loss of any other region is checked here, if the page covers that region. Its changes
    // have survived up to the later of two times: the frontier that the partitions report for it,
    // and the time up to which all other regions have its versions.
    Set<Origin> checked = new HashSet<>();
    for (Region failed : rows.homeVersions().failovers().keySet()) { // By the heir's replicas.
      directory.region(failed).map(RegionEntry::origin).ifPresent(checked::add);
    }
    for (Departure departure : directory.departures()) {
      FeedPart.Reach reach = page.reaches().get(departure.origin());
      if (departure.wasLost() && reach != null && checked.add(departure.origin())) {
        requireKept(token, departure, reach.frontier().max(departure.sharedUpTo()));
      }
    }
    Set<Origin> safe = new HashSet<>(token.safeOrigins());
    page.changes().forEach(change -> safe.remove(change.origin()));
    checked.remove(rows.origin());
    safe.addAll(checked);
    return token.at(page.positions()).withSafeOrigins(safe);
  }

  /**
   * Refuses if the consumer may have read changes of a lost region after {@code keptUpTo}, the time
   * up to which its changes have survived. It has read none if the token has no position for the
   * region, or lists the region as safe. Otherwise it has read no change after its position in that
   * region, and none after {@code lastChange}, the time of its latest change from any region. So
   * the earlier of those two times counts.
   */
  private static void requireKept(FeedToken token, Departure loss, HlcTimestamp keptUpTo)
      throws RefusedException {
    FeedPosition read = token.positions().get(loss.origin());
    if (read != null
        && !token.safeOrigins().contains(loss.origin())
        && read.time().min(token.lastChange()).isAfter(keptUpTo)) {
      throw lost(loss, keptUpTo);
    }
  }

  static RefusedException lost(Departure loss, HlcTimestamp keptUpTo) {
    return ReplicaFeed.gone(
        "%s was lost with its changes after %s, and the consumer has read further"
            .formatted(loss.region(), Instant.ofEpochMilli(keptUpTo.millis())));
  }

  static FeedToken decode(Bytes token) throws RefusedException {
    try {
      return FeedToken.decode(token);
    } catch (FormatException e) {
      throw invalid("is not the token of a feed, or is incomplete");
    }
  }

  /**
   * Refuses a token that belongs to another feed, that is newer than this node's directory, or
   * whose set of rows may have changed without a change in the feed.
   *
   * <p>A token can have another table id than the named table has now. If the token's table still
   * exists, the consumer has mixed up tokens. Otherwise that table was dropped or replaced, and its
   * feed has ended. The set of rows may have changed in two ways since the token's home version.
   * The feed is limited to a residency domain, and the table's home rule has changed by a
   * relocation. Or rows have moved in from a home that the feed leaves out.
   */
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
    } else if (rows.hasGainedRowsAfter(token.homeVersion())) {
      throw ReplicaFeed.gone("rows have come from a home that the feed leaves out");
    }
  }

  /**
   * Adds a position for each region that the token lacks. A new token starts all regions at the
   * feed's start. Otherwise the region has joined since the token's last page. The directory does
   * not say when, so its position is half of the history's window before the token's earliest
   * position, but not before the feed's start.
   *
   * @param hasSnapshot whether the consumer has read a snapshot, and so may already have rows of
   *     the added regions. Those that may have written the rows are then not safe
   */
  private static FeedToken withAllRegions(FeedToken token, FeedRows rows, boolean hasSnapshot) {
    long marginMillis = rows.table().attributes().history().toMillis() / 2;
    HlcTimestamp joined =
        token.positions().values().stream()
            .min(Comparator.naturalOrder())
            .map(least -> HlcTimestamp.endOf(Math.max(0, least.time().millis() - marginMillis)))
            .orElse(HlcTimestamp.MIN)
            .max(token.since());
    SortedMap<Origin, FeedPosition> positions = new TreeMap<>(token.positions());

    Set<Origin> safe = new HashSet<>(token.safeOrigins());
    for (RegionEntry region : rows.directory().regions().values()) {
      if (positions.putIfAbsent(region.origin(), FeedPosition.endOf(joined)) == null
          && !(hasSnapshot && rows.mayBeWrittenBy(region.region()))) {
        safe.add(region.origin());
      }
    }
    return token.at(positions).withSafeOrigins(safe);
  }

  private static RefusedException invalid(String why) {
    return Refusal.of(RefusalCode.INVALID_REQUEST, "token: " + why).asException();
  }
}
