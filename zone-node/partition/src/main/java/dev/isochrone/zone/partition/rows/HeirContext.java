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
 * Builds and reads the causal context of a version that an heir writes while it still lacks writes
 * of failed regions. A <b>causal context</b> has a time for some origins, and <b>covers</b> their
 * versions up to that time: the writer had these versions. Pure.
 *
 * <p>For each failed region, the context has the time up to which the heir has that region's
 * versions of the row. Suppose that eu-west has the writes of the failed us-east up to 10:00, and
 * writes a row. If ap-south has a version of that row which us-east wrote at 10:01, the context
 * tells it that this version was lost, even if eu-west never gets it.
 */
final class HeirContext {
  private HeirContext() {}

  /**
   * The context of a new version of a row with a home; empty unless the row has moved and a
   * failover is open.
   *
   * <p>It has an entry for each failed region whose writes this partition may lack. A failed region
   * gets none if it writes the new version itself, or is removed. Nor does it get one once its
   * freeze for the current home version has arrived from all its partitions, because a freeze
   * follows all their earlier writes.
   */
  static CausalContext of(
      StoredKey key, Version next, Optional<StoredRow> replaced, ApplyContext rules) {
    // Only a row that has moved has a home epoch of FIRST or more.
    if (next.homeEpoch() < HomeVersions.FIRST || rules.freeze().failed().isEmpty()) {
      return CausalContext.EMPTY;
    }
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>();
    for (Origin failed : rules.freeze().failed()) {
      // Once a failed region is removed, or its freeze has arrived, the heir lacks nothing of it.
      if (!failed.equals(next.stamp().origin())
          && !rules.departures().isRemoved(failed)
          && OriginFrontier.receivedFreeze(rules.received(), failed)
              < rules.freeze().homeVersion()) {
        upTo.put(failed, OriginFrontier.of(rules.received(), failed).frontier());
      }
    }
    CausalContext context = new CausalContext(upTo);
    // The row's replaced version can be newer than a frontier, which is the least one of all the
    // region's partitions. The writer has that version, so the context must cover it.
    return replaced.isEmpty() || context.isEmpty()
        ? verified(context, rules)
        : with(context, RepeatedVersions.decode(key, replaced.get()), rules);
  }

  /**
   * Raises the times of a context to those of a version that the writer has seen, which can be
   * ahead of its region's frontier. It adds no region to the context.
   */
  static CausalContext with(CausalContext context, RowVersion seen, ApplyContext rules) {
    SortedMap<Origin, HlcTimestamp> upTo =
        new TreeMap<>(context.join(seen.context().with(seen.version().stamp())).upTo());
    upTo.keySet().retainAll(context.upTo().keySet());
    return verified(new CausalContext(upTo), rules);
  }

  /**
   * Lowers each time to where its region's disks were last verified. A region that starts from
   * older disks has lost some versions, and never sends them, but its frontier goes on rising. A
   * context with that later frontier would cover the lost versions, although the writer never had
   * them.
   */
  private static CausalContext verified(CausalContext context, ApplyContext rules) {
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>(context.upTo());
    upTo.replaceAll(
        (origin, at) -> at.min(OriginFrontier.unverifiedAfter(rules.received().cursors(), origin)));
    return new CausalContext(upTo);
  }

  /**
   * Compares two versions of a row from different home epochs. Returns a conflict record for the
   * older one if the newer one's context names its region, but does not cover it. The heir then
   * wrote the newer one without having the older one.
   *
   * <p>There is no record if one commit has written both versions, as when an heir has completed a
   * transaction. Nor is there one for a version that no failover can lose: an heir's repair, which
   * no client wrote, or the write of a patch, which the heir applies again.
   */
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
