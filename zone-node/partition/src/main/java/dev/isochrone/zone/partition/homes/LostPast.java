package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.Cut;
import dev.isochrone.zone.partition.rows.RepeatedVersions;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Optional;

/**
 * What the history of a row says about one of its versions that a failover has lost. An operator
 * who decides on a replay sees from this what the version had replaced, and whether it was lost at
 * all.
 *
 * @param base the last version whose content is from before the lost one
 * @param reachesBack whether history reaches back to before the lost version. If it does, an empty
 *     base means that the row did not exist
 * @param isCompleted whether an heir has written the row for the same commit, so that the write has
 *     survived
 */
public record LostPast(Optional<RowVersion> base, boolean reachesBack, boolean isCompleted) {
  private static final int PAGE = 256;

  /** Reads the row's versions, the newest first. Blocks on the disk. */
  public static LostPast search(RowHistory history, ConflictRecord record, List<Cut> cuts)
      throws RefusedException {
    RowVersion lost = record.loser();
    boolean isCompleted = false;
    Optional<Version> before = Optional.empty();
    List<StoredRow> page;
    do {
      page = history.versions(record.key(), before, PAGE).orThrow();
      for (StoredRow stored : page) {
        RowVersion row = RepeatedVersions.decode(record.key(), stored);
        if (RepeatedVersions.precedes(row, lost, cuts)) {
          return new LostPast(Optional.of(row), /* reachesBack= */ true, isCompleted);
        }
        isCompleted |=
            row.version().compareTo(lost.version()) > 0 && RepeatedVersions.isSameCommit(row, lost);
        before = Optional.of(row.version());
      }
    } while (page.size() == PAGE);
    boolean reachesBack = lost.time().isAfter(history.floor(record.key().tableId()));
    return new LostPast(Optional.empty(), reachesBack, isCompleted);
  }
}
