package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.placement.Residency;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * A contiguous range of a partition's outbox, as a link reads it for one batch. The outbox numbers
 * its changes with <b>sequences</b>, and the slice has all changes in {@code (from, to]}. Some
 * sequences have no change if the partition lost changes and continued with a new range of
 * sequences.
 *
 * @param from the requested position; greater if the changes after it were already trimmed, in
 *     which case the slice can't be sent
 * @param to equal to {@code from} if there are no changes after it
 * @param endsInsideEntry whether a log entry was too large for the slice
 * @param closed the closed timestamp of the last log entry that ends in the slice; {@link
 *     HlcTimestamp#MIN} if none does
 * @param resolved the resolved timestamp of the same entry
 * @param changes ascending, one for each sequence that has one
 * @param freeze the partition's last freeze, as of a moment after the changes were read
 * @param isPartOfCopy whether the slice lies in a copy of all rows, such as a new region gets. The
 *     peer may then never get the earlier versions of these rows
 */
public record OutboxSlice(
    long from,
    long to,
    boolean endsInsideEntry,
    HlcTimestamp closed,
    HlcTimestamp resolved,
    List<Change> changes,
    Freeze freeze,
    boolean isPartOfCopy) {
  /** A slice without prepared transactions that names no freeze. */
  public OutboxSlice(
      long from, long to, boolean endsInsideEntry, HlcTimestamp closed, List<Change> changes) {
    this(
        from, to, endsInsideEntry, closed, closed, changes, Freeze.NONE, /* isPartOfCopy= */ false);
  }

  public OutboxSlice {
    changes = List.copyOf(changes);
    if (from < 0 || to - from < changes.size()) {
      throw new IllegalArgumentException(
          "(" + from + ", " + to + "] with " + changes.size() + " changes");
    }
  }

  /**
   * The part of a slice that a region may hold.
   *
   * @param changes changes whose rows the region may hold, ascending
   * @param heldBack sequences of all other changes, including those of dropped tables, ascending
   * @param unknownTable a table that the local directory does not know. The slice must not be sent
   *     then: holding its rows back could lose them, and sending them could violate residency
   */
  public record FilteredSlice(List<Change> changes, List<Long> heldBack, OptionalInt unknownTable) {
    public FilteredSlice {
      changes = List.copyOf(changes);
      heldBack = List.copyOf(heldBack);
    }
  }

  public OutboxSlice with(Freeze last) {
    return new OutboxSlice(
        from, to, endsInsideEntry, closed, resolved, changes, last, isPartOfCopy);
  }

  /** The same slice within a copy of all rows. */
  public OutboxSlice asPartOfCopy() {
    return new OutboxSlice(
        from, to, endsInsideEntry, closed, resolved, changes, freeze, /* isPartOfCopy= */ true);
  }

  /** The same times for changes at other positions. */
  public OutboxSlice at(long otherFrom, long otherTo, List<Change> moved) {
    return new OutboxSlice(
        otherFrom, otherTo, endsInsideEntry, closed, resolved, moved, freeze, isPartOfCopy);
  }

  /** Separates the changes that the region may hold from the others. */
  public FilteredSlice filterFor(Region region, Residency residency) {
    Map<Integer, Residency.Permission> permissions = new HashMap<>();
    List<Change> allowed = new ArrayList<>(changes.size());
    List<Long> heldBack = new ArrayList<>();
    OptionalInt unknown = OptionalInt.empty();
    for (Change change : changes) {
      int table = change.key().tableId();
      switch (permissions.computeIfAbsent(table, id -> residency.of(id, region).permission())) {
        case MAY_HOLD -> allowed.add(change);
        case SOME_ROWS -> {
          if (residency.isRecipient(change.key(), region)) {
            allowed.add(change);
          } else {
            heldBack.add(change.sequence());
          }
        }
        case MUST_NOT_HOLD, DROPPED_TABLE -> heldBack.add(change.sequence());
        case UNKNOWN_TABLE -> unknown = OptionalInt.of(table);
      }
    }
    return new FilteredSlice(allowed, heldBack, unknown);
  }
}
