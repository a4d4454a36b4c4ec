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

  /**
   * Whether each row whose deletion is still readable has left an entry in the index. The table's
   * own key needs no entries. It only needs {@code isOn}, the format level at which an erasure can
   * ask for ranges of keys.
   *
   * <p>Any other index must have entries, and meet three conditions:
   *
   * <ul>
   *   <li>It was filled by the start of the table's window. A row that was deleted before the fill
   *       never had an entry.
   *   <li>The history of its entries reaches back at least as far as that of the table. Otherwise
   *       the entry of a deleted row can have expired before the row.
   *   <li>No failure has disturbed it.
   * </ul>
   */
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
   * entry that can still be read has replaced a version of its row that can still be read. So the
   * table's history must reach back at least as far as that of the entries, and no failure may have
   * disturbed the index.
   */
  boolean followsFromVersions(Index index) {
    HlcTimestamp now = calls.now();
    HlcTimestamp start = FormerVersions.windowStart(index.entries().spec(), now);
    return !FormerVersions.windowStart(index.spec(), now).isAfter(start)
        && isUndisturbed(index, start);
  }

  /**
   * Whether no failure can have made the index's past differ from its table's since this start of
   * the window. It is false below the format level of {@code isOn}, and in these cases:
   *
   * <ul>
   *   <li>A failover has ended after {@code start}, or has not ended. A failover can revert an
   *       entry whose row has never arrived, so that no version of a row names that entry.
   *   <li>The table or its index may have conflict records. The heir also deletes lost entries
   *       whenever the failed region returns, which can be long after the failover. Only their
   *       conflict records tell of that.
   *   <li>A failover has ended after the index was built, and conflict records are kept for less
   *       than the window ({@code keepsRecords} is false). Usually they outlast it. If they don't,
   *       the absence of records does not rule out such a deletion within the window.
   *   <li>Transactions were torn after the index was built. They leave wrong entries, which a
   *       repair can delete at any later time.
   * </ul>
   *
   * <p>An index counts as built when it was filled or loaded, whichever is later.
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
