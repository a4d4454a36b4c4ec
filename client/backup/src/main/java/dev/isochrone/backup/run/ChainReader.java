package dev.isochrone.backup.run;

import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedHistory;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the next rows of one chain from the cluster, and holds them until the backup's present
 * round ends and saves them. Not thread-safe.
 *
 * <p>A <b>chain</b> is the backup of one table: its <b>base</b>, the rows as of one moment,
 * followed by their changes. The reader first scans the base, and then follows the table's feed. A
 * multi-master table without history has no feed, so its chain is only the scan.
 */
final class ChainReader {

  private static final int FULL_PAGE_CHANGES = 1_000;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(200);

  private final BackupSource.Rows source;
  private final TableSpec table;

  private final List<SavedRows.Row> rows = new ArrayList<>();
  private final HlcTimestamp savedUpTo;

  /** For each home, the time of its last change that this reader has seen. */
  private final Map<Region, HlcTimestamp> lastChanges = new HashMap<>();

  private Chain chain;
  private long bytes;

  /**
   * Continues a chain.
   *
   * @param table as the directory has it, so under another name if it is dropped
   */
  ChainReader(BackupSource.Rows source, TableSpec table, Chain chain) {
    this.source = source;
    this.table = table;
    this.chain = chain;
    this.savedUpTo = chain.upTo();
  }

  TableSpec table() {
    return table;
  }

  /** How far the chain was before this round. */
  HlcTimestamp savedUpTo() {
    return savedUpTo;
  }

  /** The chain with all that was read. */
  Chain chain() {
    return chain;
  }

  List<SavedRows.Row> rows() {
    return rows;
  }

  /**
   * The moments of this round at which the feed may lack versions of a lost region; empty if there
   * are none. The remaining regions relay only the newest version of each row to each other, so
   * earlier ones can be missing. The doubt begins after the time up to which all regions have the
   * lost one's versions, and ends with its last change that this reader has seen.
   */
  Optional<SavedHistory.Doubt> findDoubt(Departure departure) {
    HlcTimestamp certain = departure.sharedUpTo().max(savedUpTo);
    return Optional.ofNullable(lastChanges.get(departure.region()))
        .filter(last -> last.isAfter(certain))
        .map(last -> new SavedHistory.Doubt(table.id(), certain.next(), last));
  }

  long bytes() {
    return bytes;
  }

  /**
   * Reads one page of the base, or of the feed. A refusal leaves the reader as it was.
   *
   * @param known a recent time; a feed that has not reached it is behind
   * @return how long to wait before the next step; empty if the table seems idle, or has no feed
   */
  Optional<Duration> step(HlcTimestamp known)
      throws RefusedException, InterruptedException, FormatException {
    if (!chain.hasBase()) {
      add(source.copy(chain));
      return Optional.of(Duration.ZERO);
    } else if (chain.isScanOf(table)) {
      return Optional.empty();
    }
    HlcTimestamp before = chain.upTo();
    BackupSource.Page page = source.follow(chain);
    add(page);
    // Read on at once if the feed is still behind and this page has advanced it, or if the page was
    // full. Otherwise pause briefly if this round has read any rows, and report an idle table if it
    // has not.
    boolean isCatchingUp = known.isAfter(chain.upTo()) && chain.upTo().isAfter(before);
    if (isCatchingUp || page.rows().size() >= FULL_PAGE_CHANGES) {
      return Optional.of(Duration.ZERO);
    }
    return rows.isEmpty() ? Optional.empty() : Optional.of(BUSY_PAUSE);
  }

  private void add(BackupSource.Page page) {
    rows.addAll(page.rows());
    bytes += page.rows().stream().mapToLong(SavedRows.Row::bytes).sum();
    chain = page.chain();
    lastChanges.putAll(page.lastChanges());
  }
}
