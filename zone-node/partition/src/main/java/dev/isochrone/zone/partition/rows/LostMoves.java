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
 * Finds writes that are lost because the directory was restored from before a move or failover.
 * Pure.
 *
 * <p>Suppose that a row has moved from eu-west to us-east, and the restored directory names eu-west
 * as its home again. The versions that us-east wrote have a greater home epoch, so they win even
 * over later writes of eu-west. These writes need conflict records.
 */
final class LostMoves {
  private LostMoves() {}

  /**
   * Returns a conflict record for the older of two versions of a row, if the newer one's writer
   * can't have had it. That can't happen after a move that the directory has kept, because the new
   * home has all versions of older epochs before it writes.
   *
   * <p>The <b>winner</b> is the version with the greater home epoch. Its writer can't have had the
   * <b>loser</b> if the loser has the later time, or in the two cases that the code explains.
   *
   * @param arrived the version that the change brings from another region
   * @param stored the version that this partition has
   * @param named the freeze that the change's batch names
   */
  static Optional<ConflictRecord> findLoss(
      Change change,
      StoredRow arrived,
      StoredRow stored,
      Freeze named,
      ApplyContext rules,
      HlcTimestamp now) {
    // A restore of the directory raises the home version by SKIPPED_BY_RESTORE, so a version that
    // high shows that there was a restore. Without a restore nothing is recorded. That matches
    // earlier releases, which never share a log with a restored directory.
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
    // This region wrote the loser after a freeze that covers the winner's epoch. If the directory
    // had kept that move, the log would have refused the write.
    boolean isAfterMove =
        lost.origin().equals(self)
            && lost.at().isAfter(rules.freeze().at())
            && winner.version().homeEpoch() <= rules.freeze().homeVersion();
    // This region wrote the winner, and the loser arrives only now.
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
