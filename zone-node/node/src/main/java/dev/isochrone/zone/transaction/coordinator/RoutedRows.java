package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowBlock;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sorts the bulk rows of one table into blocks, each for one partition of one home. All rows are
 * routed by the same directory. Not thread-safe.
 */
final class RoutedRows {

  /** A block ends with the row that reaches this size, so it fits into a log entry. */
  private static final int BLOCK_BYTES = 256 << 10;

  /**
   * Among at least {@code MANY_ROWS} rows, a gap of so many slots ends a block. Such gaps occur in
   * an index, whose entries lie in only a few slots, its <b>buckets</b>. A block with two buckets
   * would span the key ranges of other buckets' blocks, so a replica could not append it whole.
   */
  private static final int SLOT_GAP = 256;

  private static final int MANY_ROWS = 1_000;

  /** A block with its destination in a directory. */
  record Routed(Routes routes, Region home, OriginPartition partition, RowBlock block) {}

  private final Routes routes;
  private final TableSpec table;
  private final TuplePlaces places;
  private final RowVersion.WrittenBy writtenBy;
  private final Map<Home, List<RowBlock.Row>> byHome = new LinkedHashMap<>();

  RoutedRows(Routes routes, int tableId, Region writer, RowVersion.WrittenBy writtenBy)
      throws RefusedException {
    this.routes = routes;
    this.table = routes.table(tableId);
    this.places = new TuplePlaces(routes, table, writer);
    this.writtenBy = writtenBy;
  }

  /** Routes the rows of a block anew by another directory, which can give several blocks. */
  static List<Routed> again(Routes routes, RowBlock block, Region writer) throws RefusedException {
    RoutedRows rows = new RoutedRows(routes, block.firstKey().tableId(), writer, block.writtenBy());
    for (Mutation row : block) {
      rows.add(
          rows.place(KeyTuple.withoutMark(row.key().tuple())), row.document().orElse(Bytes.EMPTY));
    }
    return rows.toBlocks();
  }

  /** The table as its directory has it. */
  TableSpec table() {
    return table;
  }

  RowPlace place(Bytes tuple) throws RefusedException {
    return places.place(tuple);
  }

  void add(RowPlace place, Bytes payload) {
    byHome
        .computeIfAbsent(place.home(), any -> new ArrayList<>())
        .add(new RowBlock.Row(place.key(), payload));
  }

  List<Routed> toBlocks() {
    List<Routed> blocks = new ArrayList<>();
    byHome.forEach((home, rows) -> divide(home, rows, blocks));
    return blocks;
  }

  /**
   * Sorts the rows of one home, and ends a block at its size limits, at another partition, and at a
   * large gap of slots.
   */
  private void divide(Home home, List<RowBlock.Row> rows, List<Routed> blocks) {
    rows.sort(Comparator.comparing(RowBlock.Row::key));
    RegionEntry region = routes.region(home.region());
    var routedBy = new Mutation.RoutedBy(home.ruleVersion(), home.epoch(), routes.homeVersion());
    for (int from = 0, to = 0; from < rows.size(); from = to) {
      Slot last = slotOf(rows.get(from));
      int partition = region.layout().owner(last).id();
      int end = Math.min(rows.size(), from + RowCommand.Write.MUTATIONS_MAX);
      for (int bytes = 0; to < end && bytes < BLOCK_BYTES; bytes += rows.get(to++).bytes()) {
        Slot slot = slotOf(rows.get(to));
        boolean isFar = rows.size() >= MANY_ROWS && slot.number() - last.number() >= SLOT_GAP;
        if (!slot.equals(last) && (isFar || region.layout().owner(slot).id() != partition)) {
          break;
        }
        last = slot;
      }
      blocks.add(
          new Routed(
              routes,
              home.region(),
              new OriginPartition(region.origin(), partition),
              RowBlock.of(routedBy, writtenBy, rows.subList(from, to))));
    }
  }

  private static Slot slotOf(RowBlock.Row row) {
    return row.key().slot().orElseThrow();
  }
}
