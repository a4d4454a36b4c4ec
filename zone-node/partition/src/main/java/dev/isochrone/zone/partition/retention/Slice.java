package dev.isochrone.zone.partition.retention;

import dev.isochrone.model.Origin;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.memory.BoundedRows;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredConflict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The unit in which a {@link Sweep} works: a few rows or conflict records of one table that were
 * read together. The sweep removes a partition's old tombstones and conflict records, and the rows
 * of dropped tables.
 *
 * <p>The sweep must not remove a tombstone while a region lacks it, because that region would keep
 * the row. Nor may it do so while a region can still send an older version of the row, because that
 * version would bring the row back. So a slice first waits until all regions have applied its
 * {@code point}. The point must cover all that the slice has read, so it is taken from the same
 * snapshot, or after the read.
 *
 * @param rule what the partition's log knew of the table when the slice was read, such as whether
 *     it is dropped
 * @param expired what can be removed once all regions are past {@code point}
 * @param point what the partition had written and received when the slice was read
 * @param hasCandidates whether the slice has anything that can expire, now or later
 * @param next where the next slice begins; empty if this is the table's last one
 */
record Slice(
    ActiveRule rule,
    RetentionCommand.Remove expired,
    ReplicationPoint point,
    boolean hasCandidates,
    Optional<Place> next) {
  /** Reading so many rows takes a few milliseconds. */
  static final int READ_MAX = 1_000;

  /** The most removals in one slice. With the longest keys, their command has 1 MiB. */
  static final int EXPIRED_MAX = 250;

  /**
   * A place in a table: rows come first, then conflict records.
   *
   * @param rule the table's rule when the sweep reached it
   * @param rows the rows that are not read yet; empty if only conflict records are left
   * @param conflict the last conflict record that was read
   */
  record Place(ActiveRule rule, Optional<StoredKeyRange> rows, Optional<ConflictId> conflict) {
    static Place beginOf(ActiveRule rule) {
      return new Place(rule, Optional.of(StoredKeyRange.ofTable(rule.tableId())), Optional.empty());
    }

    Place after(StoredKey row) {
      return new Place(rule, rows.map(left -> left.after(row)), conflict);
    }

    Place afterRows() {
      return new Place(rule, Optional.empty(), conflict);
    }

    Place after(ConflictId last) {
      return new Place(rule, rows, Optional.of(last));
    }
  }

  /** Reads the slice that begins at this place. May read from the disk. */
  static Slice read(Replica replica, Place from, Expiry expiry) {
    return from.rows().isPresent()
        ? readRows(replica, from, from.rows().get(), expiry)
        : readConflicts(replica, from, expiry);
  }

  private static Slice readRows(Replica replica, Place from, StoredKeyRange range, Expiry expiry) {
    List<RowKey> expired = new ArrayList<>();
    try (StoreSnapshot snapshot = replica.store().snapshot()) {
      Origin self = snapshot.metadata().identity().orElseThrow().self().origin();
      BoundedRows rows = new BoundedRows(snapshot.rows(range), READ_MAX);
      boolean hasCandidates = false;
      while (rows.hasNext() && expired.size() < EXPIRED_MAX) {
        KeyedRow row = rows.next();
        hasCandidates |= from.rule().isDropped() || RecordCodec.isTombstone(row.row().record());
        if (expiry.hasExpired(from.rule(), row.row(), self)
            && !hasConflicts(replica, from.rule(), row)) {
          expired.add(new RowKey(row.key(), row.row().version()));
        }
      }
      return new Slice(
          from.rule(),
          new RetentionCommand.Remove(expired, List.of()),
          ReplicationPoint.of(snapshot.metadata()),
          hasCandidates,
          Optional.of(rows.resumeAfter().map(from::after).orElseGet(from::afterRows)));
    }
  }

  /**
   * Whether the row must stay because it has conflict records. When another region needs a copy of
   * all the partition's rows, that copy finds these records only through their row.
   */
  private static boolean hasConflicts(Replica replica, ActiveRule rule, KeyedRow row) {
    return !rule.isDropped() && replica.store().conflicts().hasAny(row.key());
  }

  private static Slice readConflicts(Replica replica, Place from, Expiry expiry) {
    List<StoredConflict> conflicts =
        replica.store().conflicts().list(from.rule().tableId(), from.conflict(), EXPIRED_MAX);
    List<ConflictId> expired =
        conflicts.stream()
            .filter(conflict -> expiry.hasExpired(from.rule(), conflict))
            .map(StoredConflict::id)
            .toList();
    return new Slice(
        from.rule(),
        new RetentionCommand.Remove(List.of(), expired),
        ReplicationPoint.of(replica.metadata()), // Not before they were read.
        !conflicts.isEmpty(),
        conflicts.size() < EXPIRED_MAX
            ? Optional.empty()
            : Optional.of(from.after(conflicts.get(conflicts.size() - 1).id())));
  }

  /** Whether the expired part can be removed now. No region reads a dropped table. */
  boolean isRemovable(PartitionMetadata metadata) {
    return rule.isDropped() || point.isAppliedByAll(metadata);
  }
}
