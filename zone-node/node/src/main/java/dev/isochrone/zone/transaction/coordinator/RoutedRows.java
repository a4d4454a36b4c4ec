package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowVersion;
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

/** Sorts rows of one table into blocks for their partitions, by one directory. Not thread-safe. */
final class RoutedRows {

  /** A block ends with the row that reaches this size, so it fits into a log entry. */
  private static final int BLOCK_BYTES = 256 << 10;

  /** A block with its destination in a directory. */
  record Routed(Routes routes, Region home, OriginPartition partition, RowBlock block) {}

  private final Routes routes;
  private final RowVersion.WrittenBy writtenBy;
  private final Map<Home, List<RowBlock.Row>> byHome = new LinkedHashMap<>();

  RoutedRows(Routes routes, RowVersion.WrittenBy writtenBy) {
    this.routes = routes;
    this.writtenBy = writtenBy;
  }

  /** Divides a block by another directory. */
  static List<Routed> again(Routes routes, RowBlock block, Region writer) throws RefusedException {
    RoutedRows rows = new RoutedRows(routes, block.writtenBy());
    for (Mutation row : block) {
      rows.add(routes.locate(row.key(), writer).place(), row.document().orElse(Bytes.EMPTY));
    }
    return rows.toBlocks();
  }

  Routes routes() {
    return routes;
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

  private void divide(Home home, List<RowBlock.Row> rows, List<Routed> blocks) {
    rows.sort(Comparator.comparing(RowBlock.Row::key));
    RegionEntry region = routes.region(home.region());
    var routedBy = new Mutation.RoutedBy(home.ruleVersion(), home.epoch(), routes.homeVersion());
    for (int from = 0, to = 0; from < rows.size(); from = to) {
      int partition = partitionOf(rows.get(from), region);
      int end = Math.min(rows.size(), from + RowCommand.Write.MUTATIONS_MAX);
      int bytes = 0;
      while (to < end && bytes < BLOCK_BYTES && partitionOf(rows.get(to), region) == partition) {
        bytes += rows.get(to++).bytes();
      }
      blocks.add(
          new Routed(
              routes,
              home.region(),
              new OriginPartition(region.origin(), partition),
              RowBlock.of(routedBy, writtenBy, rows.subList(from, to))));
    }
  }

  private static int partitionOf(RowBlock.Row row, RegionEntry region) {
    return region.layout().owner(row.key().slot().orElseThrow()).id();
  }
}
