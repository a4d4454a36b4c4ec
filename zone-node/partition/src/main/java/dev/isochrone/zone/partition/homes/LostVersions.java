package dev.isochrone.zone.partition.homes;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Cut;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the versions that a cut takes back from one table of a replica: by ascending key, and those
 * of a row newest first. Blocks on the disk; not thread-safe.
 *
 * <p>A version is <b>lost</b> if the failed region wrote it after the cut's time. For each row, the
 * list begins with the newest version from before the failover, and ends before the first version
 * that is not lost. That version is the <b>kept</b> one.
 */
public final class LostVersions {
  /**
   * The number of keys that are fetched at once. It is large, because each page of keys reads all
   * of the table's history since the cut.
   */
  private static final int KEYS_MAX = 65_536;

  private static final int VERSIONS_MAX = 64;

  private final RowHistory history;
  private final int tableId;
  private final Origin failed;
  private final Cut cut;
  private final Predicate<StoredKey> isInherited;

  private final Deque<StoredKey> keys = new ArrayDeque<>();
  private Optional<StoredKey> lastKey = Optional.empty();
  private boolean hasAllKeys;

  /**
   * The remaining versions of the row that is being listed; null before the first row and at the
   * end.
   */
  private @Nullable Versions row;

  /**
   * Begins the list. The cut must have a time.
   *
   * @param failed the region that was failed over. Its versions after the cut's time are the lost
   *     ones
   * @param isInherited selects the rows to list: those that the failover has given to an heir
   */
  public LostVersions(
      RowHistory history, int tableId, Origin failed, Cut cut, Predicate<StoredKey> isInherited) {
    this.history = history;
    this.tableId = tableId;
    this.failed = failed;
    this.cut = cut;
    this.isInherited = isInherited;
  }

  /**
   * The next version; empty at the end. Refuses with {@code HISTORY_GONE} if history begins after
   * the cut.
   */
  public Optional<KeyedRow> next() throws RefusedException {
    while (true) {
      if (row != null) {
        Optional<StoredRow> lost = row.next().filter(this::isLost);
        if (lost.isPresent()) {
          return Optional.of(new KeyedRow(row.key, lost.get()));
        }
      }
      row = nextKey().map(Versions::new).orElse(null);
      if (row == null) {
        return Optional.empty();
      }
    }
  }

  /**
   * The version that the row returns to: its newest one from before the failover that is not lost;
   * empty if it had none. It can be later than the cut's time. That happens if another region wrote
   * it after that time, and the row then moved to the failed region.
   *
   * <p>History has all versions only from its floor on. If the floor has passed the cut's time, the
   * kept version may have been dropped during the search, and the row would wrongly seem to have
   * had none. So the method checks the floor afterwards, and refuses in that case.
   */
  public Optional<StoredRow> kept(StoredKey key) throws RefusedException {
    Versions versions = new Versions(key);
    Optional<StoredRow> version = versions.next();
    while (version.filter(this::isLost).isPresent()) {
      version = versions.next();
    }
    if (history.floor(tableId).isAfter(at())) { // Entries were dropped meanwhile.
      throw RowHistory.COPYING.asException();
    }
    return version;
  }

  private boolean isLost(StoredRow version) {
    return version.version().stamp().origin().equals(failed) && version.time().isAfter(at());
  }

  private HlcTimestamp at() {
    return cut.at().orElseThrow();
  }

  private Optional<StoredKey> nextKey() throws RefusedException {
    while (keys.isEmpty() && !hasAllKeys) {
      List<StoredKey> page = history.keysChangedAfter(tableId, at(), lastKey, KEYS_MAX).orThrow();
      hasAllKeys = page.size() < KEYS_MAX;
      lastKey = Optional.ofNullable(Iterables.getLast(page, null));
      page.stream().filter(isInherited).forEach(keys::add);
    }
    return Optional.ofNullable(keys.poll());
  }

  /** The versions of a row from before the failover, newest first. */
  private final class Versions {
    private final StoredKey key;
    private final Deque<StoredRow> page = new ArrayDeque<>();

    /**
     * The next page is below this version. Versions are ordered by home epoch first, and {@code
     * cut.since()} is the home version of the failover. So the first bound leaves out all that the
     * row's heir has written, including its undoing of lost versions.
     */
    private Version before = new Version(cut.since(), new Stamp(HlcTimestamp.MIN, failed));

    Versions(StoredKey key) {
      this.key = key;
    }

    Optional<StoredRow> next() throws RefusedException {
      if (page.isEmpty()) {
        page.addAll(history.versions(key, Optional.of(before), VERSIONS_MAX).orThrow());
      }
      Optional<StoredRow> next = Optional.ofNullable(page.poll());
      next.ifPresent(version -> before = version.version());
      return next;
    }
  }
}
