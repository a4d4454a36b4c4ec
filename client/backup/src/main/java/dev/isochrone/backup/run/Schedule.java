package dev.isochrone.backup.run;

import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.hlc.HlcTimestamp;
import java.time.Duration;

/**
 * How often a backup begins a new <b>chain</b> of a table: a full copy of its rows, the
 * <b>base</b>, followed by the changes from the table's feed. A multi-master table without history
 * has no feed, so its chain is only a <b>scan</b> of its present rows.
 *
 * @param baseEvery for tables with a feed. It bounds the changes that a restore replays
 * @param scanEvery for multi-master tables without history, which lose up to this much in a restore
 * @param scansAfter scans from before this time are repeated at once; MIN for no such limit
 */
public record Schedule(Duration baseEvery, Duration scanEvery, HlcTimestamp scansAfter) {
  /**
   * Whether the table needs a successor of this chain by now. A chain without a feed also needs one
   * as soon as its table can have a feed.
   */
  boolean isDue(SavedTable table, Chain chain, HlcTimestamp now) {
    long ageMillis = chain.upTo().min(now).millis() - chain.from().millis();
    return !chain.isScanOf(table.spec())
        ? ageMillis >= baseEvery.toMillis()
        : table.hasFeed() || ageMillis >= scanEvery.toMillis() || scansAfter.isAfter(chain.from());
  }
}
