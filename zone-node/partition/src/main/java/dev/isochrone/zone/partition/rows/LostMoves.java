package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;

/**
 * Finds writes that are lost because a restore of the directory has missed a move or failover. The
 * new home of that move wrote versions with a greater home epoch, which win even over later writes
 * of the restored home. Pure.
 */
final class LostMoves {
  private LostMoves() {}

  /**
   * The record of the older of two versions of a row, if the newer one's writer can't have had it.
   * After a move that was kept, the new home has all versions of older epochs before it writes.
   *
   * @param named the freeze that the change's batch names
   */
  static Optional<ConflictRecord> findLoss(
      Change change,
      StoredRow arrived,
      StoredRow stored,
      Freeze named,
      RoutingRules rules,
      HlcTimestamp now) {
    // Earlier releases record nothing, and never share a log with a restored directory.
    boolean isRestored =
        rules.freeze().later(named).homeVersion() >= HomeVersions.SKIPPED_BY_RESTORE;
    if (!isRestored || arrived.version().homeEpoch() == stored.version().homeEpoch()) {
      return Optional.empty();
    }
    boolean hasArrivedLost = arrived.version().compareTo(stored.version()) < 0;
    RowVersion winner = RepeatedVersions.decode(change.key(), hasArrivedLost ? stored : arrived);
    RowVersion loser = RepeatedVersions.decode(change.key(), hasArrivedLost ? arrived : stored);
    Stamp won = winner.version().stamp();
    Stamp lost = loser.version().stamp();
    Origin self = rules.identity().self().origin();
    // After a freeze, the log takes no write with an epoch that a kept move has ended.
    boolean isAfterMove =
        lost.origin().equals(self)
            && lost.at().isAfter(rules.freeze().at())
            && winner.version().homeEpoch() <= rules.freeze().homeVersion();
    boolean isNewToWriter =
        hasArrivedLost
            && change.kind() == Change.Kind.ROW
            && won.origin().equals(self)
            && lost.at().isAfter(OriginFrontier.of(rules.received(), lost.origin()).frontier());
    return (lost.at().isAfter(won.at()) || isAfterMove || isNewToWriter)
            && !winner.context().covers(lost)
            && !RepeatedVersions.isRewrite(loser) // No client wrote it.
        ? Optional.of(ConflictRecord.late(change.key(), loser, winner.version(), now))
        : Optional.empty();
  }
}
