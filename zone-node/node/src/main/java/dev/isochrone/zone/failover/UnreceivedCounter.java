package dev.isochrone.zone.failover;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Succession;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.wire.failover.UnreceivedQuery;
import dev.isochrone.wire.failover.UnreceivedWrites;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the writes that a failover would lose because the heirs have not received them. It runs in
 * the failed region, for one partition. The caller says how far each partition of each heir has
 * received this partition's outbox, and the counter reads the outbox from there. Reads the disk;
 * not thread-safe.
 */
public final class UnreceivedCounter {
  private static final int SLICE_BYTES_MAX = 1 << 20;

  private final Region region;
  private final Directory directory;
  private final Outbox outbox;
  private final TimeLimit limit;
  private final Map<Integer, UnreceivedWrites.Writes> byTable = new HashMap<>();
  private final CommitTally tally;

  private UnreceivedCounter(Region region, Directory directory, Outbox outbox, TimeLimit limit) {
    this.region = region;
    this.directory = directory;
    this.outbox = outbox;
    this.limit = limit;
    this.tally = new CommitTally(directory.region(region).orElseThrow().layout());
  }

  /**
   * Counts for all heirs.
   *
   * @param directory has the region
   * @param replica of a partition of the failed region
   * @param limit the count ends then, and is incomplete
   */
  public static UnreceivedWrites count(
      Region region,
      Directory directory,
      PartitionReplica replica,
      List<UnreceivedQuery.Heir> heirs,
      TimeLimit limit) {
    LinkedOutbox outbox = new LinkedOutbox(replica, () -> false, Optional::empty);
    // The outbox shows all that the heirs lack only if the partition itself has forgotten nothing.
    // So the count is incomplete if the partition has a recorded loss of changes that it had
    // already sent, or may have started from older disks.
    UnreceivedCounter counter =
        new UnreceivedCounter(region, directory, outbox.withoutCopies(), limit);
    boolean isComplete =
        replica.metadata().lineage().loss().isEmpty() && !replica.mayLackOwnWrites();
    for (UnreceivedQuery.Heir heir : heirs) {
      isComplete &= counter.add(heir);
      // An heir that is still getting a copy of all rows lacks more than its position says.
      isComplete &=
          directory
              .region(heir.region())
              .filter(entry -> outbox.forPeer(entry.origin()).hasPeerAllRows())
              .isPresent();
    }
    return new UnreceivedWrites(counter.byTable, isComplete, counter.tally.commits());
  }

  /** Counts the writes that one heir lacks. Returns whether all were counted. */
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
      // A slice that begins elsewhere means that the outbox has dropped changes.
      isComplete &= slice.from() == position;
      for (Change change : slice.changes()) {
        if (change.kind() == Change.Kind.ROW && isInherited(change.key(), heir)) {
          isComplete &= add(change, heir, layout.get());
        }
      }
      // Gives up if the read has made no progress, or if more remains and the time is over.
      if (slice.to() <= position || (slice.to() < last && limit.isExpired())) {
        return false;
      }
      position = slice.to();
    }
    return isComplete;
  }

  /**
   * Whether this heir gets the row. If the directory names the failed region as a former home of
   * the row, the row has already left that region, and its present home counts as its heir. Any
   * other row goes to the heir of its table.
   */
  private boolean isInherited(StoredKey key, UnreceivedQuery.Heir heir) {
    return directory
        .table(key.tableId())
        .flatMap(table -> Succession.locate(directory, table, key))
        .filter(home -> home.former().containsKey(region))
        .map(home -> home.region().equals(heir.region()))
        .orElseGet(() -> heir.tables().contains(key.tableId()));
  }

  /**
   * Counts a change if the heir lacks it. Returns false if that is unknown, or if the change could
   * not be counted.
   */
  private boolean add(Change change, UnreceivedQuery.Heir heir, Layout layout) {
    // The heir's partitions are at different positions. The one that owns the row's slot counts.
    Optional<Long> received =
        change.key().slot().map(slot -> heir.positions().get(layout.owner(slot).id()));
    if (received.isPresent() && change.sequence() > received.get()) {
      try {
        if (isTransactional(change.key()) && !tally.add(change.key(), change.record())) {
          return false;
        }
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

  private boolean isTransactional(StoredKey key) {
    return directory
        .table(key.tableId())
        .filter(table -> table.attributes().isTransactional())
        .isPresent();
  }
}
