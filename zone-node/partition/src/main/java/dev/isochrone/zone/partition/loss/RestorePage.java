package dev.isochrone.zone.partition.loss;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.placement.Succession;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A page of rows as another region has them. A partition that has started from older disks, the
 * <b>asker</b>, reads such pages from that region to get its rows back. An heir reads them to find
 * late writes.
 *
 * @param changes copies of rows, each followed by its conflict records; their sequences mean
 *     nothing
 * @param next the key at which the next page begins; empty after the last page
 * @param homeVersion the last one that the answering log has frozen
 * @param last the page covers the query's slots up to this one; other partitions have the rest
 */
public record RestorePage(List<Change> changes, Bytes next, int homeVersion, Slot last) {
  /** A page ends before the next row once it has this size. */
  private static final int BYTES = 256 << 10;

  /** The hard limit of a page. Conflict records of the last row that exceed it are left out. */
  private static final int BYTES_MAX = 1_900 << 10;

  /** Limits how long a page keeps a snapshot if few rows are chosen. */
  private static final int ROWS_MAX = 20_000;

  private static final Refusal UNKNOWN_TABLE =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this node's directory lacks a table of its log",
          Duration.ofMillis(100));

  /**
   * Asks for the rows in some slots.
   *
   * @param from the first stored key; empty for the first page
   * @param since the asker still has the versions of all regions up to this time
   * @param filter empty for all rows
   */
  public record Query(
      Region asker, SlotRange slots, Bytes from, HlcTimestamp since, Optional<Filter> filter) {
    boolean includes(int tableId) {
      return filter.isEmpty() || filter.get().tableIds().contains(tableId);
    }
  }

  /** Limits a query to the rows of these tables whose newest version is from this region. */
  public record Filter(Origin writer, Set<Integer> tableIds) {}

  public RestorePage {
    changes = List.copyOf(changes);
  }

  /**
   * Reads a page from a leader's store, after a command without effect has passed its log. That
   * confirms the leader, and applies the batches that the asker sent before its disks went back. A
   * leader answers even if it serves no strong reads, because it may itself be waiting for pages
   * from the asker.
   *
   * @param disk runs a task that blocks on the disk
   */
  public static CompletableFuture<Outcome<RestorePage>> read(
      Replica leader,
      Directory directory,
      Query query,
      Function<Supplier<Outcome<RestorePage>>, CompletableFuture<Outcome<RestorePage>>> disk) {
    return leader
        .propose(new RetentionCommand.Remove(List.of(), List.of()))
        .thenCompose(outcome ->
            outcome.fold(
                applied -> disk.apply(() -> read(leader.store(), directory, query)),
                refusal -> CompletableFuture.completedFuture(Outcome.refused(refusal))));
  }

  /**
   * Reads a page. It walks the tables in the order of their ids, and in each the query's slots from
   * the query's key on. The page has the rows that the asker may lack and stores. It ends before
   * the first row at which a limit is reached and {@code endAt} allows an end.
   */
  private static Outcome<RestorePage> read(PartitionStore store, Directory directory, Query query) {
    try (StoreSnapshot snapshot = store.snapshot()) {
      PartitionMetadata metadata = snapshot.metadata();
      Slot last = lastCovered(metadata, query.slots());
      int frozen = metadata.parts().freeze().homeVersion();
      Region own =
          directory
              .regionName(metadata.identity().orElseThrow().self().origin())
              .orElseThrow(UNKNOWN_TABLE::asException);
      PartitionRows records = new PartitionRows(store, metadata);
      List<Change> changes = new ArrayList<>();
      long bytes = 0;
      int scanned = 0;
      for (ActiveRule rule : metadata.parts().rules().values()) {
        if (rule.isDropped()
            || directory.wasDropped(rule.tableId())
            || !query.includes(rule.tableId())) {
          continue;
        }
        TableSpec table = directory.table(rule.tableId()).orElseThrow(UNKNOWN_TABLE::asException);
        // The asker is "abroad" if it is outside the residency domain of this region's rows of the
        // table. It then gets rows only while a relocation sends changes of the table to its other
        // holders.
        boolean isAbroad = !directory.mayHold(table, own, query.asker());
        if (isAbroad && directory.relocation(table).filter(Relocation::isSending).isEmpty()) {
          continue;
        }
        Optional<Slot> slot = Optional.empty();
        for (Iterator<KeyedRow> rows = rows(snapshot, table, query, last);
            rows.hasNext();
            scanned++) {
          KeyedRow row = rows.next();
          Optional<Bytes> end =
              bytes >= BYTES || scanned >= ROWS_MAX
                  ? endAt(
                      row.key(),
                      slot,
                      isAbroad && !isHeld(row.key(), table, directory, query.asker()))
                  : Optional.empty();
          if (end.isPresent()) {
            return Outcome.done(new RestorePage(changes, end.get(), frozen, last));
          }
          slot = row.key().slot();
          if (mayBeLacked(row, table, query, store)
              && isHeld(row.key(), table, directory, query.asker())) {
            for (Change change : copies(row, records)) {
              bytes += change.bytesMax();
              if (bytes <= BYTES_MAX) {
                changes.add(change);
              }
            }
          }
        }
      }
      return Outcome.done(new RestorePage(changes, Bytes.EMPTY, frozen, last));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (StoreException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.NOT_READY, "the store can't be read now: " + e.getMessage()));
    }
  }

  /**
   * Where the next page begins if this one ends before a row. The asker gets that position, so a
   * key that residency keeps from it ({@code isSecret}) is replaced by the beginning of its slot.
   *
   * @param previous the slot of the row before
   * @return empty if the page can't end here, because the key is secret and its slot has begun
   */
  private static Optional<Bytes> endAt(StoredKey key, Optional<Slot> previous, boolean isSecret) {
    return isSecret
        ? key.slot()
            .filter(slot -> !previous.equals(Optional.of(slot)))
            .map(slot -> StoredKeyRange.ofSlots(key.tableId(), slot, slot).from())
        : Optional.of(key.bytes());
  }

  /**
   * The last slot of the unbroken range that begins at the first wanted slot, is wanted, and
   * belongs to this partition. It asks the log and not the directory, because a split or merge may
   * be waiting.
   */
  private static Slot lastCovered(PartitionMetadata metadata, SlotRange wanted)
      throws RefusedException {
    return metadata.identity().stream()
        .flatMap(own -> own.slots().stream())
        .filter(range -> range.contains(new Slot(wanted.first())))
        .map(range -> new Slot(Math.min(range.last(), wanted.last())))
        .findAny()
        .orElseThrow(OwnSlots.SPLITTING::asException);
  }

  private static Iterator<KeyedRow> rows(
      StoreSnapshot snapshot, TableSpec table, Query query, Slot last) {
    StoredKeyRange keys =
        StoredKeyRange.ofSlots(table.id(), new Slot(query.slots().first()), last)
            .atOrAbove(query.from());
    return keys.isEmpty() ? Collections.emptyIterator() : snapshot.rows(keys);
  }

  /**
   * Whether the asker may lack a row. A query with a filter wants only the versions of one writer
   * after {@code since}. Otherwise older rows count too if they have conflict records, or if their
   * table is not stored in all regions or was relocated, because the asker may have been handed
   * such rows since.
   */
  private static boolean mayBeLacked(
      KeyedRow row, TableSpec table, Query query, PartitionStore store) {
    Stamp stamp = row.row().version().stamp();
    boolean isNew = stamp.at().isAfter(query.since());
    if (query.filter().isPresent()) {
      return isNew && stamp.origin().equals(query.filter().get().writer());
    }
    return isNew
        || !table.placement().copies().isAll()
        || table.isRelocated()
        || store.conflicts().hasAny(row.key());
  }

  /**
   * Whether the asker stores this row, or will by a relocation. In a table that was never
   * relocated, it does if all regions have copies, or if it is a holder for the row's home.
   * Otherwise it does unless the row is "foreign" there, that is, the asker is no holder of it; and
   * then still if a relocation is sending it the row.
   */
  private static boolean isHeld(StoredKey key, TableSpec table, Directory directory, Region asker) {
    if (table.isRelocated()) {
      return !directory.isForeign(table, key, asker) || directory.relocatesTo(table, key, asker);
    }
    return table.placement().copies().isAll()
        || Succession.home(directory, table, key)
            .filter(home -> directory.holds(table, home, asker))
            .isPresent();
  }

  private static List<Change> copies(KeyedRow row, PartitionRows records) {
    List<Change> copies = new ArrayList<>(List.of(Change.copy(1, row.key(), row.row().record())));

    records.conflicts(row.key()).stream()
        .filter(ConflictRecord::isDecided)
        .forEach(conflict -> copies.add(Change.conflictCopy(1, conflict)));
    return copies;
  }
}
