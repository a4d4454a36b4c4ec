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
 * Builds and reads the causal context of a version that a home writes while its start is
 * <b>unverified</b>: it has not yet heard from all peers that its disks are its newest. A <b>causal
 * context</b> is the part of a version that says what its writer had seen of the row. A <b>gap</b>
 * is the span of time that the log has skipped at such a start, in which older disks would have
 * lost writes. Pure.
 *
 * <p>The context has the time of the row as the disks had it at the start. Suppose that the disks
 * have the version of 10:00, but lack that of 11:00, and the home writes the row at 12:00. A region
 * that has the version of 11:00 sees 10:00 in the new context, and so knows that the writer had not
 * seen 11:00.
 */
final class StartContext {
  private StartContext() {}

  /**
   * The context of a new version of a row with a home; empty without unverified gaps. If the
   * replaced version has such a context, its time is passed on. If there is no row, the time is the
   * start of the earliest gap.
   */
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

  /**
   * Compares two versions of a row that one home wrote. Returns a conflict record for the older one
   * if the newer one was written on disks that may lack it.
   */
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
    // If both contexts have the same time, one version descends from the other, unless the disks
    // went back between them. The home records such a loss itself before it sends a copy. A copy
    // from another region doesn't tell, so the older version is then recorded.
    return onDisks(winner, home)
        .filter(time -> loser.version().stamp().at().isAfter(time))
        .filter(time -> !sender.equals(home) || !onDisks(loser, home).equals(Optional.of(time)))
        .filter(time -> !RepeatedVersions.isRewrite(loser)) // No client wrote it.
        .map(time -> ConflictRecord.late(key, loser, winner.version(), now));
  }

  /** The time that {@code of} has put into the context of a version of this home, if any. */
  private static Optional<HlcTimestamp> onDisks(RowVersion row, Origin home) {
    return row.version().stamp().origin().equals(home)
        ? Optional.ofNullable(row.context().upTo().get(home))
        : Optional.empty();
  }
}
