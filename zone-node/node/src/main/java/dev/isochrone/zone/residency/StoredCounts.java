package dev.isochrone.zone.residency;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.Succession;
import dev.isochrone.wire.cluster.ResidencyCount;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredConflict;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Counts a replica's rows, tombstones and conflict records of a table by the residency domain to
 * which their keys belong, for a check of residency. It reads what the store really has, and does
 * not rely on the rules that should keep foreign rows out. Not thread-safe; blocks on the disk.
 */
public final class StoredCounts {
  private static final int CONFLICTS_AT_ONCE = 64;

  private final Directory directory;
  private final TableSpec table;
  private final Region region;
  private final Map<Optional<DomainName>, ResidencyCount> counts = new HashMap<>();
  private long records;

  /**
   * Begins with no records.
   *
   * @param region that of the node
   */
  public StoredCounts(Directory directory, TableSpec table, Region region) {
    this.directory = directory;
    this.table = table;
    this.region = region;
  }

  /**
   * Counts whole slots, until it has about this many records. Returns the slot at which to
   * continue; empty after the last slot, when it has also counted all conflict records.
   */
  public Optional<Slot> add(PartitionStore store, Slot first, long recordsMax) {
    Optional<Slot> next = Optional.empty();
    try (StoreSnapshot snapshot = store.snapshot()) {
      Iterator<KeyedRow> rows = snapshot.rows(StoredKeyRange.ofSlots(table.id(), first, Slot.LAST));
      Optional<Slot> last = Optional.empty();
      while (next.isEmpty() && rows.hasNext()) {
        KeyedRow row = rows.next();
        if (records >= recordsMax && last.isPresent() && !row.key().slot().equals(last)) {
          next = row.key().slot();
        } else {
          boolean isDeleted = RecordCodec.isTombstone(row.row().record());
          add(row.key(), isDeleted ? 0 : 1, isDeleted ? 1 : 0, 0);
          last = row.key().slot();
        }
      }
    }
    if (next.isEmpty()) {
      addConflicts(store);
    }
    return next;
  }

  /**
   * Whether a store still has rows of a purged table that may be an earlier form of this one. Each
   * load or restore replaces a table by one with a new id, so the earlier forms have ids from
   * {@code firstId} up to the present id. {@code add} would not count their rows.
   */
  public boolean hasPurgedPast(PartitionStore store) {
    try (StoreSnapshot snapshot = store.snapshot()) {
      return IntStream.range(table.firstId(), table.id())
          .filter(directory::wasDropped)
          .anyMatch(
              id -> snapshot.rows(StoredKeyRange.ofSlots(id, Slot.FIRST, Slot.LAST)).hasNext());
    }
  }

  private void addConflicts(PartitionStore store) {
    Optional<ConflictId> after = Optional.empty();
    List<StoredConflict> page;
    do {
      page = store.conflicts().list(table.id(), after, CONFLICTS_AT_ONCE);
      for (StoredConflict conflict : page) {
        add(conflict.id().key(), 0, 0, 1);
        after = Optional.of(conflict.id());
      }
    } while (page.size() == CONFLICTS_AT_ONCE);
  }

  /**
   * Counts a record under the domain of its table, or else under the domain of the row's home. The
   * count is marked as foreign unless this node's region is in that domain.
   */
  private void add(StoredKey key, int rows, int deletedRows, int conflicts) {
    Optional<DomainName> domain =
        table
            .placement()
            .residency()
            .or(() ->
                Succession.home(directory, table, key)
                    .flatMap(home -> directory.domain(table, home))
                    .map(ResidencyDomain::name));
    boolean isInside =
        domain.isPresent()
            && domain.equals(directory.domain(table, region).map(ResidencyDomain::name));
    counts.merge(
        domain,
        new ResidencyCount(domain, !isInside, rows, deletedRows, conflicts),
        ResidencyCount::plus);
    records++;
  }

  public List<ResidencyCount> counts() {
    return List.copyOf(counts.values());
  }
}
