package dev.isochrone.zone.partition;

import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Computes the frontier of an origin region from those of its partitions. */
public final class OriginFrontier {
  private OriginFrontier() {}

  /**
   * The cursor with the lowest frontier among the origin's partitions; {@link Cursor#NONE} until
   * this partition has received a batch from each of them.
   */
  public static Cursor of(PartitionMetadata metadata, Origin origin) {
    List<Cursor> cursors =
        metadata.tables().cursors().entrySet().stream()
            .filter(entry -> entry.getKey().origin().equals(origin))
            .map(Map.Entry<OriginPartition, Cursor>::getValue)
            .toList();
    int partitions = cursors.stream().mapToInt(Cursor::partitions).max().orElse(0);
    return partitions == 0 || cursors.size() < partitions
        ? Cursor.NONE
        : cursors.stream().min(Comparator.comparing(Cursor::frontier)).orElse(Cursor.NONE);
  }
}
