package dev.isochrone.zone.partition;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.CursorMap;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiFunction;

/**
 * Sums up how much a partition has received from another region, the origin. The partition keeps
 * one {@link Cursor} for each partition of that region, and has the region's changes only up to the
 * least of their frontiers. This class computes such totals, and advances the cursors when a batch
 * arrives, also across splits and merges in the origin.
 */
public final class OriginFrontier {
  private OriginFrontier() {}

  /**
   * The cursor with the lowest frontier among the origin's partitions; {@link Cursor#NONE} until
   * this partition has received a batch from each of them.
   */
  public static Cursor of(PartitionMetadata metadata, Origin origin) {
    return of(metadata.parts(), origin);
  }

  public static Cursor of(PartitionMetadata.Parts parts, Origin origin) {
    return CursorMap.of(parts.cursors()).total(origin).least();
  }

  /**
   * The time up to which this partition has all versions of another region, and so its transactions
   * whole; MIN until it has received a batch from each of the region's partitions.
   */
  public static HlcTimestamp resolved(PartitionMetadata metadata, Origin origin) {
    return CursorMap.of(metadata.parts().cursors()).total(origin).resolved();
  }

  /**
   * Whether a region's writes up to its freezes of this home version are here, and so are the
   * outcomes of its transactions up to the latest of these freezes. A failover then keeps them all.
   * For the replica's own region, only its own partition counts.
   *
   * <p>A frontier alone does not show the outcomes: a transaction that is prepared at the origin
   * can still commit with an earlier time. So the region's resolved timestamp must have reached the
   * time of each freeze.
   */
  public static boolean hasResolvedFreeze(PartitionMetadata metadata, Origin origin, int version) {
    if (metadata.identity().filter(own -> own.self().origin().equals(origin)).isPresent()) {
      Freeze own = metadata.parts().freeze();
      return own.homeVersion() >= version && !own.at().isAfter(metadata.time().resolved());
    }
    HlcTimestamp resolved = resolved(metadata, origin);
    return receivedFreeze(metadata.parts(), origin) >= version
        && ofOrigin(metadata.parts().cursors(), origin).stream()
            .noneMatch(cursor -> cursor.freezes().received().at().isAfter(resolved));
  }

  /**
   * The greatest frontier of the origin's partitions. No change that has arrived is later. It
   * leaves out the partitions that have merged into another one, whose cursors have the frontier
   * MAX.
   */
  public static HlcTimestamp greatest(PartitionMetadata metadata, Origin origin) {
    return ofOrigin(metadata.parts().cursors(), origin).stream()
        .filter(cursor -> !cursor.isMerged())
        .map(Cursor::frontier)
        .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
  }

  /**
   * The greatest home version that the log knows of: from its own freeze, or from the batches of
   * other regions.
   */
  public static int heardVersion(PartitionMetadata metadata) {
    int heard = metadata.parts().freeze().homeVersion();
    for (Cursor cursor : metadata.parts().cursors().values()) {
      heard = Math.max(heard, cursor.heardFreeze());
    }
    return heard;
  }

  private static HlcTimestamp leastResolved(Collection<Cursor> cursors) {
    return cursors.stream().map(Cursor::resolved).reduce(HlcTimestamp.MAX, HlcTimestamp::min);
  }

  /**
   * The time up to which this partition has all versions that another region wrote to the rows of
   * one of its partitions. After a split or merge, other partitions have written some of them.
   */
  public static HlcTimestamp ofRows(PartitionMetadata metadata, OriginPartition sender) {
    Cursor cursor = metadata.parts().cursors().getOrDefault(sender, Cursor.NONE);
    // Layout version 1 is the region's first one, in which only the sender writes these rows. After
    // that, the least frontier of the whole region counts.
    return (cursor.layoutVersion() > 1 ? of(metadata, sender.origin()) : cursor).frontier();
  }

  /**
   * The greatest home version whose freeze has arrived, with all changes before it, from every
   * partition of the origin; 0 if there is none.
   */
  public static int receivedFreeze(PartitionMetadata.Parts parts, Origin origin) {
    return CursorMap.of(parts.cursors()).total(origin).receivedFreeze();
  }

  /**
   * The least frontier of the origin's partitions, after a function has raised each of them, for
   * example over a period in which the sender was idle. MIN until this partition has received a
   * batch from each of them.
   */
  public static HlcTimestamp extended(
      PartitionMetadata metadata,
      Origin origin,
      BiFunction<OriginPartition, HlcTimestamp, HlcTimestamp> extend) {
    HlcTimestamp least = HlcTimestamp.MAX;
    int heard = 0;
    int partitions = 0;
    for (Map.Entry<OriginPartition, Cursor> entry : metadata.parts().cursors().entrySet()) {
      if (entry.getKey().origin().equals(origin)) {
        HlcTimestamp upTo = extend.apply(entry.getKey(), entry.getValue().frontier());
        least = least.isAfter(upTo) ? upTo : least;
        partitions = Math.max(partitions, entry.getValue().partitions());
        heard++;
      }
    }
    // Each cursor says how many partitions its region had. With fewer cursors, one is missing.
    return partitions == 0 || heard < partitions ? HlcTimestamp.MIN : least;
  }

  /**
   * The earliest frontier at which a partition of the origin became <b>unverified</b>: it may have
   * started from older disks, and has not been compared with its peers yet. MAX if none is
   * unverified.
   */
  public static HlcTimestamp unverifiedAfter(
      SortedMap<OriginPartition, Cursor> cursors, Origin origin) {
    return ofOrigin(cursors, origin).stream()
        .map(Cursor::unverifiedAfter)
        .reduce(HlcTimestamp.MAX, HlcTimestamp::min);
  }

  private static Collection<Cursor> ofOrigin(
      SortedMap<OriginPartition, Cursor> cursors, Origin origin) {
    return cursors
        .subMap(new OriginPartition(origin, 0), new OriginPartition(origin, Integer.MAX_VALUE))
        .values();
  }

  /** Moves the cursors past a batch that leaves no gap, and returns that of its sender. */
  public static Cursor advance(SortedMap<OriginPartition, Cursor> cursors, ChangeBatch batch) {
    ChangeBatch.Source sender = batch.source();
    addNewPartitions(cursors, sender);
    Cursor next = cursors.getOrDefault(sender.origin(), Cursor.NONE).after(batch);
    cursors.put(sender.origin(), next);
    // Retire the cursors of partitions that have merged into the sender, once the sender's frontier
    // has reached the merge. Until then their rows are on their way, so their cursors must hold the
    // region's frontier back.
    if (!sender.merged().at().isAfter(next.frontier())) {
      for (int merged : sender.merged().ids()) {
        OriginPartition child = new OriginPartition(sender.origin().origin(), merged);
        cursors.put(child, cursors.getOrDefault(child, Cursor.NONE).merged(sender));
      }
    }
    return next;
  }

  /**
   * Adds a cursor for each partition that a split has added to the sender's region. Call it before
   * the sender's cursor advances.
   *
   * <p>The new cursor begins at the region's frontier, the least one of the known partitions. The
   * parent's batches name the new number of partitions from the split on. So this runs before the
   * parent's frontier passes the split, and the region's frontier is still before all changes of
   * the child. From now on it waits for the child too, and it never falls. For the same reason, the
   * child begins with the region's least resolved time, received freeze and unverified time.
   */
  private static void addNewPartitions(
      SortedMap<OriginPartition, Cursor> cursors, ChangeBatch.Source sender) {
    Origin origin = sender.origin().origin();
    // Partitions are numbered from 0, so there is no new one if the last has a cursor.
    if (cursors.containsKey(new OriginPartition(origin, sender.partitions() - 1))) {
      return;
    }
    Collection<Cursor> known = ofOrigin(cursors, origin);
    int partitions = known.stream().mapToInt(Cursor::partitions).max().orElse(0);
    if (partitions == 0 || known.size() < partitions) {
      return; // The region has no frontier yet.
    }
    HlcTimestamp frontier =
        known.stream().map(Cursor::frontier).min(Comparator.naturalOrder()).orElseThrow();
    Freeze freeze =
        known.stream()
            .filter(cursor -> !cursor.isMerged())
            .map(cursor -> cursor.freezes().received())
            .min(Comparator.comparingInt(Freeze::homeVersion))
            .orElseThrow();
    Cursor.Freezes freezes = new Cursor.Freezes(freeze.homeVersion(), freeze, freeze);
    Cursor first =
        new Cursor(
            0,
            frontier,
            leastResolved(known),
            sender.layoutVersion(),
            sender.partitions(),
            0,
            freezes,
            unverifiedAfter(cursors, origin));
    for (int added = partitions; added < sender.partitions(); added++) {
      cursors.put(new OriginPartition(origin, added), first);
    }
  }
}
