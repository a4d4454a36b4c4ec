package dev.isochrone.zone.failover;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.Change;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.wire.failover.UnreceivedQuery;
import dev.isochrone.wire.failover.UnreceivedWrites;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the writes in an outbox that heirs have not received. Reads the disk; not thread-safe. */
public final class UnreceivedCounter {
  private static final int SLICE_BYTES_MAX = 1 << 20;

  private final Directory directory;
  private final Outbox outbox;
  private final TimeLimit limit;
  private final Map<Integer, UnreceivedWrites.Writes> byTable = new HashMap<>();

  private UnreceivedCounter(Directory directory, Outbox outbox, TimeLimit limit) {
    this.directory = directory;
    this.outbox = outbox;
    this.limit = limit;
  }

  /**
   * Counts for all heirs.
   *
   * @param outbox numbered as the heirs' positions are, and without copies of rows
   * @param limit the count ends then, and is incomplete
   */
  public static UnreceivedWrites count(
      Directory directory, Outbox outbox, List<UnreceivedQuery.Heir> heirs, TimeLimit limit) {
    UnreceivedCounter counter = new UnreceivedCounter(directory, outbox, limit);
    boolean isComplete = true;
    for (UnreceivedQuery.Heir heir : heirs) {
      isComplete &= counter.add(heir);
    }
    return new UnreceivedWrites(counter.byTable, isComplete);
  }

  /** Returns whether all were counted. */
  private boolean add(UnreceivedQuery.Heir heir) {
    Optional<Layout> layout = directory.region(heir.region()).map(RegionEntry::layout);
    if (layout.isEmpty() || heir.positions().isEmpty()) {
      return false;
    }
    long last = outbox.announced().sequence();
    long position = Collections.min(heir.positions().values());
    boolean isComplete = true;
    while (position < last) {
      OutboxSlice slice = outbox.read(position, SLICE_BYTES_MAX);
      isComplete &= slice.from() == position;
      for (Change change : slice.changes()) {
        if (change.kind() == Change.Kind.ROW && heir.tables().contains(change.key().tableId())) {
          isComplete &= add(change, heir, layout.get());
        }
      }
      if (slice.to() <= position || (slice.to() < last && limit.isExpired())) {
        return false;
      }
      position = slice.to();
    }
    return isComplete;
  }

  /** Returns whether it is known if the heir has the change. */
  private boolean add(Change change, UnreceivedQuery.Heir heir, Layout layout) {
    Optional<Long> received =
        change.key().slot().map(slot -> heir.positions().get(layout.owner(slot).id()));
    if (received.isPresent() && change.sequence() > received.get()) {
      try {
        byTable.merge(
            change.key().tableId(),
            new UnreceivedWrites.Writes(1, change.subject().latest()),
            UnreceivedWrites.Writes::plus);
      } catch (FormatException e) {
        return false;
      }
    }
    return received.isPresent();
  }
}
