package dev.isochrone.zone.expiry;

import com.google.common.collect.Iterators;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.memory.BoundedRows;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Finds the expired rows that a partition's leader has to delete: those with their home here, and
 * the multi-master rows that this region wrote last. Reads may block on the disk.
 */
record ExpiredRows(Gateway gateway, RowSealer sealer, HybridClock clock, IntSupplier formatLevel) {
  /** Bounds how long a sweep holds its thread. */
  private static final int READ_MAX = 1_000;

  /** Bounds how long their log entry delays other writes. */
  private static final int DELETIONS_MAX = 200;

  /** Beyond this, a region counts as away. It may still renew rows that have expired. */
  private static final Duration STALENESS_MAX = Duration.ofSeconds(10);

  /**
   * The result of reading a few rows.
   *
   * @param deletions each on the condition that its row is unchanged, so a renewed row survives
   * @param rest empty if nothing is left to read for now
   */
  record Slice(List<Mutation> deletions, Optional<StoredKeyRange> rest) {
    static final Slice NONE = new Slice(List.of(), Optional.empty());
  }

  /**
   * Reads the start of a range, and returns the deletions of its expired rows and left-over chunks.
   * Finds nothing if the table has changed in the directory, or if the leader can't decide on
   * expiry now.
   */
  Slice read(PartitionReplica leader, TableSpec table, StoredKeyRange range)
      throws FormatException, RefusedException {
    Directory directory = gateway.directory();
    // Do nothing if the directory has another state of the table, if residency keeps the table from
    // this region, if the leader takes no writes yet, or if it is the child of a split that has not
    // copied all its rows.
    if (!directory.table(table.id()).equals(Optional.of(table))
        || !directory.mayHold(table, gateway.localRegion())
        || !leader.isReadyForWrites()
        || leader.isAdopting()) {
      return Slice.NONE;
    }

    long now = clock.now().millis();
    try (StoreSnapshot snapshot = leader.store().snapshot()) {
      Optional<Duration> delay = delay(table, snapshot.metadata());
      if (delay.isEmpty()) {
        return Slice.NONE;
      }
      ExpiryTimes deadlines = new ExpiryTimes(view(table), sealer);
      PartitionIdentity identity = snapshot.metadata().identity().orElseThrow();
      List<Mutation> deletions = new ArrayList<>();
      BoundedRows rows = new BoundedRows(snapshot.rows(range), READ_MAX);
      while (rows.hasNext() && deletions.size() < DELETIONS_MAX) {
        KeyedRow row = rows.next();
        // Skip tombstones, and rows in slots that the partition does not own, as after a split.
        if (!RecordCodec.isTombstone(row.row().record())
            && identity.contains(row.key())
            && (row.key().isChunk()
                ? isLeftOver(table, row, snapshot)
                : deadlines.hasExpired(row, now - delay.get().toMillis()))) {
          deletion(directory, table, row, leader).ifPresent(deletions::add);
        }
      }
      return new Slice(deletions, rows.resumeAfter().map(range::after));
    }
  }

  /**
   * Whether a chunk of a large value belongs to no row any more. Chunks don't expire by their own
   * time, because a chunk may be older than its row. A chunk is left over once a later version of
   * the row, or its tombstone, does not refer to it. A chunk stays if the store has no version of
   * its row, or only an older one, because the version that refers to it may still arrive.
   */
  private boolean isLeftOver(TableSpec table, KeyedRow chunk, StoreSnapshot snapshot)
      throws FormatException, RefusedException {
    Key key = KeyTuple.decode(chunk.key().tuple());
    Key rowKey = Chunks.rowOf(table, key);
    Slot slot = chunk.key().slot().orElseThrow();
    KeyedRow row =
        Iterators.getNext(
            snapshot.rows(StoredKeyRange.ofPrefix(table.id(), slot, KeyTuple.encode(rowKey))),
            null);
    return row != null
        && row.row().version().compareTo(chunk.row().version()) > 0
        && sealer
            .document(row.key(), RecordCodec.decode(row.key(), row.row().record()))
            .filter(document -> Chunks.keys(rowKey, document).contains(key))
            .isEmpty();
  }

  /**
   * How to find the ttl's column in a stored row. While an upgrade can be taken back, the view
   * ignores the SQL definition, so rows expire by their stored fields, as in 0.3.0.
   */
  private ColumnView view(TableSpec table) {
    return ColumnView.of(
        FormatFeature.SQL_COLUMNS.isOn(formatLevel.getAsInt())
            ? table
            : table.with(table.attributes().withDefinition(Bytes.EMPTY)));
  }

  /**
   * Whether the table has a ttl and takes ordinary writes. A table that is being loaded takes only
   * the writes of the load.
   */
  static boolean canExpire(TableSpec table) {
    return !table.attributes().ttl().isNone() && table.checkChangeable().isEmpty();
  }

  /**
   * How long ago a row must have expired before it may be deleted. A <b>renewal</b> is a write that
   * extends a row's life, and the replica must have all renewals from before the expiry. At a row's
   * home, that needs no delay. A multi-master table needs the replica's staleness, because other
   * regions renew rows too.
   *
   * <p>Empty if nothing may be deleted now, because renewals may be missing for longer: the disks
   * may be older ones, or another writing region is away.
   */
  private Optional<Duration> delay(TableSpec table, PartitionMetadata metadata) {
    if (metadata.lineage().mayHaveOlderDisks()) {
      return Optional.empty();
    }
    ReplicaStaleness replicas = gateway.replicaStaleness();
    return table.placement().locality().isHomed()
        ? Optional.of(Duration.ZERO)
        : replicas
            .staleness(replicas.writersOf(table), metadata, /* confirmed= */ true)
            .filter(staleness -> staleness.compareTo(STALENESS_MAX) <= 0);
  }

  /**
   * The deletion of an expired row. Empty if another region deletes the row, or if no client could
   * write it here now. A multi-master row is deleted by the region that wrote its newest version,
   * or by any holder if that region is no holder any more.
   */
  private Optional<Mutation> deletion(
      Directory directory, TableSpec table, KeyedRow row, PartitionReplica leader)
      throws FormatException {
    Region region = gateway.localRegion();
    Optional<RowPlace> place =
        Placement.place(directory, table, KeyTuple.decode(row.key().tuple()), region).toOptional();
    Optional<RegionEntry> local = directory.region(region);
    // A multi-master row is placed with this region as its home, so it passes this check.
    if (place.isEmpty() || local.isEmpty() || !place.get().home().region().equals(region)) {
      return Optional.empty();
    }
    LocatedRow located =
        new LocatedRow(
            directory, table, place.get(), local.get().layout().owner(place.get().slot()));
    // The region that wrote the newest version; empty if it is gone, or may not hold the table.
    Optional<RegionEntry> writer =
        directory
            .origin(row.row().version().stamp().origin())
            .filter(entry -> directory.mayHold(table, entry.region()));
    if ((!located.isHomed() && writer.isPresent() && !writer.get().region().equals(region))
        || gateway.writes().admission().checkAtHome(located, leader).isPresent()) {
      return Optional.empty();
    }
    Home home = located.home();
    return Optional.of(
        new Mutation(
            row.key(),
            Optional.empty(),
            new Condition.IsVersion(row.row().version()),
            new Mutation.RoutedBy(home.ruleVersion(), home.epoch(), located.homeVersion()),
            new RowVersion.WrittenBy(table.versions().schema(), table.versions().policy()),
            // The version condition does not notice a sibling that arrives meanwhile with an older
            // stamp. Such a sibling is not in this context, so it survives the deletion.
            located.isHomed()
                ? Optional.empty()
                : Optional.of(SiblingCodec.decode(row.key(), row.row().record()).context())));
  }
}
