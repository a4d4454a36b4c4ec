package dev.isochrone.zone.partition.retention;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.rows.MultiMasterRows;
import dev.isochrone.zone.partition.rows.RowObserver;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the partition's {@code ForgottenDeletions} up to date: one causal context that covers all
 * tombstones which retention has removed from tables with siblings.
 *
 * <p>Other regions may still have such a tombstone. A later write that finds no row adds this
 * context to its own, and so replaces the tombstone there instead of becoming its sibling.
 */
public final class ForgottenDeletionsTracker implements RowObserver {

  private final StateView state;
  private ForgottenDeletions forgotten = ForgottenDeletions.NONE;

  public ForgottenDeletionsTracker(StateView state) {
    this.state = state;
  }

  public ForgottenDeletions get() {
    return forgotten;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(ForgottenDeletions stored) {
    forgotten = stored;
  }

  @Override
  public void onRowChange(
      StoredKey key, @Nullable StoredRow before, @Nullable StoredRow after, Cause cause) {
    if (cause != Cause.RETENTION || before == null) {
      return;
    }
    ActiveRule rule = state.rules().get(key.tableId());
    // Dropped tables are left out. Other tombstones stay until no older version of their row can
    // arrive from any region. The rows of dropped tables are removed without that wait, so their
    // stamps could cover live versions of other tables.
    if (rule != null
        && !rule.isDropped()
        && rule.policy().filter(ConflictPolicy::keepsSiblings).isPresent()) {
      forgotten = forgotten.with(MultiMasterRows.decode(key, before), regions());
    }
  }

  /**
   * The origins that the partition knows. Contexts come from clients, and only these origins are
   * taken from them, so that an invented one does not spread to other rows.
   */
  private Set<Origin> regions() {
    Set<Origin> regions = new TreeSet<>(state.peers().keySet());
    regions.addAll(state.departures().byOrigin().keySet()); // Some left before this region joined.
    state.identity().ifPresent(own -> regions.add(own.self().origin()));
    return regions;
  }
}
