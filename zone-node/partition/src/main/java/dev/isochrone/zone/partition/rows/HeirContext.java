package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The context of a version that an heir writes while it lacks writes of failed regions. For each
 * failed region, the context has the time up to which the heir has that region's versions of the
 * row. So every region that has a late version can tell that this version was lost, even if the
 * heir never gets it. Pure.
 */
final class HeirContext {
  private HeirContext() {}

  /**
   * The context of a new version of a row with a home; empty unless the row has moved and a
   * failover is open.
   */
  static CausalContext of(
      StoredKey key, Version next, Optional<StoredRow> replaced, RoutingRules rules) {
    if (next.homeEpoch() < HomeVersions.FIRST || rules.freeze().failed().isEmpty()) {
      return CausalContext.EMPTY;
    }
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>();
    for (Origin failed : rules.freeze().failed()) {
      if (!failed.equals(next.stamp().origin())
          && !rules.departures().isRemoved(failed)
          && OriginFrontier.receivedFreeze(rules.received(), failed)
              < rules.freeze().homeVersion()) {
        upTo.put(failed, OriginFrontier.of(rules.received(), failed).frontier());
      }
    }
    CausalContext context = new CausalContext(upTo);
    return replaced.isEmpty() || context.isEmpty()
        ? verified(context, rules)
        : with(context, RepeatedVersions.decode(key, replaced.get()), rules);
  }

  /**
   * The context of a writer that also has this version, which can be ahead of its region's
   * frontier.
   */
  static CausalContext with(CausalContext context, RowVersion seen, RoutingRules rules) {
    SortedMap<Origin, HlcTimestamp> upTo =
        new TreeMap<>(context.join(seen.context().with(seen.version().stamp())).upTo());
    upTo.keySet().retainAll(context.upTo().keySet());
    return verified(new CausalContext(upTo), rules);
  }

  /** A region with older disks has skipped its lost versions, so its later times cover nothing. */
  private static CausalContext verified(CausalContext context, RoutingRules rules) {
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>(context.upTo());
    upTo.replaceAll(
        (origin, at) -> at.min(OriginFrontier.unverifiedAfter(rules.received().cursors(), origin)));
    return new CausalContext(upTo);
  }

  /** The record of the older of two versions of a row, if the newer one's writer lacked it. */
  static Optional<ConflictRecord> findLoss(
      StoredKey key, StoredRow one, StoredRow other, HlcTimestamp now) {
    if (one.version().homeEpoch() == other.version().homeEpoch()) {
      return Optional.empty();
    }
    boolean isFirstNewer = one.version().compareTo(other.version()) > 0;
    RowVersion winner = RepeatedVersions.decode(key, isFirstNewer ? one : other);
    RowVersion loser = RepeatedVersions.decode(key, isFirstNewer ? other : one);
    Stamp stamp = loser.version().stamp();
    return winner.context().upTo().containsKey(stamp.origin())
            && !winner.context().covers(stamp)
            && !RepeatedVersions.isSameCommit(winner, loser)
            && RepeatedVersions.canFailoverLose(loser)
        ? Optional.of(ConflictRecord.late(key, loser, winner.version(), now))
        : Optional.empty();
  }
}
