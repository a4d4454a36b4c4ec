package dev.isochrone.zone.comparison;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Rows of a home partition whose copies are in one partition of another region. A comparison of a
 * home with its copies works through these spans.
 *
 * @param partition the partition with the copies
 * @param span the rows: one table's keys in some consecutive slots
 */
record CopySpan(int partition, SlotSpan span) {
  /**
   * All rows of a home partition of which the other region stores copies, ascending by key. Each
   * region that writes a multi-master table counts as its home. Tables are left out while they are
   * relocated.
   */
  static List<CopySpan> all(
      Directory directory, Region home, PartitionEntry partition, RegionEntry copy) {
    List<CopySpan> spans = new ArrayList<>();
    for (TableSpec table : directory.tables().values()) {
      if (directory.relocation(table).isEmpty()
          && hasBeenHome(directory, table, home)
          && directory.holds(table, home, copy.region())) {
        for (PartitionEntry copies : copy.layout().partitions()) {
          for (SlotRange slots : common(partition, copies)) {
            spans.add(new CopySpan(copies.id(), SlotSpan.of(table.id(), slots)));
          }
        }
      }
    }
    spans.sort(Comparator.comparing(span -> span.span().keys().from()));
    return spans;
  }

  /**
   * Whether the region is or was a home of the table's rows. A former home still compares a row
   * until the next home has written it.
   */
  private static boolean hasBeenHome(Directory directory, TableSpec table, Region region) {
    return directory.homes(table).contains(region)
        || directory
            .overrides()
            .byTable()
            .getOrDefault(table.id(), Collections.emptySortedMap())
            .values()
            .stream()
            .anyMatch(moved -> moved.former().containsKey(region));
  }

  private static List<SlotRange> common(PartitionEntry one, PartitionEntry other) {
    List<SlotRange> common = new ArrayList<>();
    for (SlotRange slots : one.slots()) {
      for (SlotRange others : other.slots()) {
        int first = Math.max(slots.first(), others.first());
        int last = Math.min(slots.last(), others.last());
        if (first <= last) {
          common.add(new SlotRange(first, last));
        }
      }
    }
    return common;
  }
}
