package dev.isochrone.wire.cluster;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.util.List;
import java.util.Optional;

/**
 * What the removal of a region does.
 *
 * @param tables those that the region may write
 * @param voters the regions that vote in the global directory afterwards
 */
public record RemovalPreview(
    boolean isAlreadyRemoved, List<TableChange> tables, List<Region> voters) {
  public RemovalPreview {
    tables = List.copyOf(tables);
    voters = List.copyOf(voters);
  }

  /**
   * What the removal means for a table.
   *
   * @param newHomes the regions that take over rows; none in a multi-master table
   * @param rows live rows whose newest version the region wrote; empty if no region could count
   *     them
   * @param inheritedRowsMax live rows whose newest version is of a region that was removed earlier.
   *     The region may have inherited any of these, and then they move too
   * @param lostAfter the region's writes after this time may be in no other region, and their
   *     number can't be known; empty unless the region is lost
   */
  public record TableChange(
      TableName table,
      List<Region> newHomes,
      Optional<Long> rows,
      long inheritedRowsMax,
      Optional<HlcTimestamp> lostAfter) {
    public TableChange {
      newHomes = List.copyOf(newHomes);
    }
  }
}
