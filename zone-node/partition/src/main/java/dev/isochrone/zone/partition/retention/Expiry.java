package dev.isochrone.zone.partition.retention;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredConflict;
import dev.isochrone.zone.store.record.StoredRow;
import java.time.Duration;
import java.util.Map;

/**
 * The times up to which tombstones and conflict records are old enough to be removed. Each time is
 * inclusive.
 *
 * <p>A tombstone must stay as long as an older version of its row can still arrive, because that
 * version would bring the row back.
 *
 * @param rows the limit for tombstones of rows that have never left their first home
 * @param conflicts the limit for conflict records, compared with the later of their two writes
 * @param multiMaster the limit for tombstones of multi-master rows and moved rows. Several regions
 *     send versions of these rows, so it is {@code rows}, but at most the {@link DeletionHorizon}:
 *     the time up to which no region can still deliver a version that a deletion has replaced
 * @param otherLww replaces {@code multiMaster} for deletions that other regions wrote in {@code
 *     lww} tables. These stay twice as long, so that the deleting region forgets them first.
 *     Otherwise this region could write the row without a trace of the deletion, and the deleting
 *     region would report a conflict
 */
record Expiry(
    HlcTimestamp rows, HlcTimestamp conflicts, HlcTimestamp multiMaster, HlcTimestamp otherLww) {
  static Expiry at(HlcTimestamp now, RetentionConfig config, HlcTimestamp horizon) {
    HlcTimestamp rows = before(now, config.deletedRows());
    return new Expiry(
        rows,
        before(now, config.conflicts()),
        Comparators.min(horizon, rows),
        Comparators.min(horizon, before(rows, config.deletedRows())));
  }

  /**
   * Returns a copy whose limit {@code rows} is at most the frontier of each other region that has
   * split a partition. A cursor shows that by a layout version above 1, which is a region's first
   * layout. Removed regions don't count, because nothing more is taken from them.
   *
   * <p>After a split, the versions of one row can come over two links. The deletion can come by the
   * link of the child partition, while the parent's link still has an older version of the row to
   * bring. Without the tombstone, that version would bring the row back. Once the whole region's
   * frontier has reached the deletion, all older versions have arrived.
   */
  Expiry afterSplits(PartitionMetadata metadata) {
    HlcTimestamp newest = rows;
    for (Map.Entry<OriginPartition, Cursor> from : metadata.parts().cursors().entrySet()) {
      Origin origin = from.getKey().origin();
      if (from.getValue().layoutVersion() > 1 && !metadata.parts().departures().isRemoved(origin)) {
        newest = Comparators.min(newest, OriginFrontier.of(metadata, origin).frontier());
      }
    }
    return new Expiry(newest, conflicts, multiMaster, otherLww);
  }

  /**
   * The time that lies {@code age} before now. An age of zero means "keep for ever", and gives
   * {@link HlcTimestamp#MIN}, because nothing is that old.
   */
  private static HlcTimestamp before(HlcTimestamp now, Duration age) {
    return age.isZero()
        ? HlcTimestamp.MIN
        : HlcTimestamp.of(Math.max(0, now.millis() - age.toMillis()), 0);
  }

  /**
   * Whether the row can be removed. Everything in a dropped table has expired. A row with siblings
   * is deleted only if all of them are deletions.
   */
  boolean hasExpired(ActiveRule rule, StoredRow row, Origin self) {
    Stamp stamp = row.version().stamp();
    return rule.isDropped()
        || (RecordCodec.isTombstone(row.record())
            && !stamp.at().isAfter(newestExpired(rule, row.version(), self)));
  }

  /**
   * The limit that applies to a tombstone. Only multi-master tables have a policy. In other tables,
   * a home epoch below {@code HomeVersions.FIRST} means that the row has never moved.
   */
  private HlcTimestamp newestExpired(ActiveRule rule, Version version, Origin self) {
    boolean isOwn = version.stamp().origin().equals(self);
    return rule.policy()
        .map(policy -> policy == ConflictPolicy.LWW && !isOwn ? otherLww : multiMaster)
        .orElse(version.homeEpoch() < HomeVersions.FIRST ? rows : multiMaster);
  }

  /**
   * Whether the conflict record can be removed. Its age counts from the later of its two writes, or
   * from the arrival of a late version.
   *
   * @throws StoreException if the record is damaged
   */
  boolean hasExpired(ActiveRule rule, StoredConflict conflict) {
    return rule.isDropped() || !lastWrite(conflict).isAfter(conflicts);
  }

  private static HlcTimestamp lastWrite(StoredConflict conflict) {
    try {
      return ConflictCodec.decode(conflict.id().key(), conflict.record()).latest();
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.CONFLICTS, e);
    }
  }
}
