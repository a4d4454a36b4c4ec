package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.store.record.Lineage.Gap;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Optional;

/**
 * The context of a version that a home writes while its start is unverified, and its disks may
 * therefore be older ones. The context has the time of the row as the disks had it. If such a
 * version meets a lost one in another region, the context shows that its writer had not seen the
 * lost one. Pure.
 */
final class StartContext {
  private StartContext() {}

  /** The context of a new version of a row with a home; empty without unverified gaps. */
  static CausalContext of(
      StoredKey key, Origin self, Optional<StoredRow> replaced, List<Gap> unverified) {
    if (unverified.isEmpty()) {
      return CausalContext.EMPTY;
    }
    HlcTimestamp onDisks =
        replaced
            .map(row -> RepeatedVersions.decode(key, row))
            .map(row -> onDisks(row, self).orElse(row.version().stamp().at()))
            .orElseGet(() ->
                unverified.stream()
                    .map(gap -> gap.skipped().after())
                    .reduce(HlcTimestamp.MAX, HlcTimestamp::min));
    return CausalContext.EMPTY.with(new Stamp(onDisks, self));
  }

  /** The record of the older of two versions of one home, if the newer one's disks may lack it. */
  static Optional<ConflictRecord> findLoss(
      Change change, Origin sender, StoredRow one, StoredRow other, HlcTimestamp now) {
    Origin home = one.version().stamp().origin();
    if (change.kind() != Change.Kind.COPY // The writer's link waits for its restore.
        || !home.equals(other.version().stamp().origin())
        || one.version().equals(other.version())) {
      return Optional.empty();
    }
    StoredKey key = change.key();
    boolean isFirstNewer = one.version().compareTo(other.version()) > 0;
    RowVersion winner = RepeatedVersions.decode(key, isFirstNewer ? one : other);
    RowVersion loser = RepeatedVersions.decode(key, isFirstNewer ? other : one);
    // Versions with the same time descend from each other, unless the disks went back between
    // them. The home records such a loss before it sends a copy; other regions can't tell.
    return onDisks(winner, home)
        .filter(time -> loser.version().stamp().at().isAfter(time))
        .filter(time -> !sender.equals(home) || !onDisks(loser, home).equals(Optional.of(time)))
        .filter(time -> !RepeatedVersions.isRewrite(loser)) // No client wrote it.
        .map(time -> ConflictRecord.late(key, loser, winner.version(), now));
  }

  private static Optional<HlcTimestamp> onDisks(RowVersion row, Origin home) {
    return row.version().stamp().origin().equals(home)
        ? Optional.ofNullable(row.context().upTo().get(home))
        : Optional.empty();
  }
}
