package dev.isochrone.zone.sql.erasure;

import com.google.common.base.Suppliers;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.zone.transaction.participant.FormerVersions;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decides whether the past of an index matches the past of its table. An erasure must hide the
 * former versions of rows and of their index entries, as far back as the window of history reaches.
 * If the two pasts match, it can find deleted rows by their entries, and entries by their rows. In
 * doubt the answer is no, and the erasure scans.
 */
final class IndexTrust {
  private final ErasureCalls calls;
  private final boolean isOn;
  /** The ids of the erasure's tables, indexes included, that may have conflict records. */
  private final Supplier<Set<Integer>> withConflicts;

  IndexTrust(Cascade cascade) {
    this.calls = cascade.calls();
    this.isOn = cascade.store().isOn(FormatFeature.NARROW_ERASURES);
    this.withConflicts =
        Suppliers.memoize(() ->
            cascade
                .calls()
                .findConflicts(
                    cascade.reach().erased().stream()
                        .flatMap(table -> table.specs().stream())
                        .toList()));
  }

  /** Whether each row whose deletion is still readable has left an entry in the index. */
  boolean showsDeletedRows(Index index) {
    if (index.isKey()) {
      return isOn;
    } else if (!index.hasEntries()) {
      return false;
    }
    HlcTimestamp now = calls.now();
    HlcTimestamp start = FormerVersions.windowStart(index.spec(), now);
    return filledAt(index).filter(at -> !at.isAfter(start)).isPresent()
        && !FormerVersions.windowStart(index.entries().spec(), now).isAfter(start)
        && isUndisturbed(index, start);
  }

  /**
   * Whether the versions of rows name all entries that an erasure must hide: each deletion of an
   * entry that can still be read has replaced a version of its row that can still be read.
   */
  boolean followsFromVersions(Index index) {
    HlcTimestamp now = calls.now();
    HlcTimestamp start = FormerVersions.windowStart(index.entries().spec(), now);
    return !FormerVersions.windowStart(index.spec(), now).isAfter(start)
        && isUndisturbed(index, start);
  }

  /**
   * Whether no failure can have made the index's past differ from its table's since this start of
   * the window. These can:
   * <ul>
   * <li>A failover can revert an entry whose row has never arrived. It leaves conflict records,
   * which usually outlast the window; if they don't, any failover since the index was built counts.
   * <li>The heir also deletes lost entries whenever the failed region returns. Only their conflict
   * records tell of that.
   * <li>Torn transactions leave wrong entries, which a repair can delete at any later time.
   * </ul>
   */
  private boolean isUndisturbed(Index index, HlcTimestamp start) {
    TableSpec entries = index.entries().spec();
    HlcTimestamp builtAt = filledAt(index).orElse(HlcTimestamp.MIN).max(entries.load().loadedAt());
    boolean keepsRecords = calls.keepsConflictsFor(entries.attributes().history());
    return isOn
        && !calls.lastFailover().isAfter(keepsRecords ? start : start.min(builtAt))
        && !calls.lastTornTransactions().isAfter(builtAt)
        && !withConflicts.get().contains(index.spec().id())
        && !withConflicts.get().contains(entries.id());
  }

  private static Optional<HlcTimestamp> filledAt(Index index) {
    return ObjectDefinition.Entries.fillOf(index.entries().spec());
  }
}
