package dev.isochrone.wire.traffic;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.ScopePath;
import java.util.List;
import java.util.Optional;

/**
 * A node's report of the regions from which it took writes since its last report. It covers tables
 * that <b>follow their users</b>: the controllers move their rows to the region that writes them
 * most. The report contains no keys of rows.
 *
 * @param until the node's monotonic clock; the next report begins there
 * @param isComplete whether the report covers all the time since the last one
 * @param isLagging whether the changes of another region reach the node late, so that a move would
 *     pause writes for long
 */
public record NodeWriters(long until, boolean isComplete, List<Writes> writes, boolean isLagging) {
  /**
   * Rows that move together, with the home and home epoch that they had when they were written.
   *
   * @param path names the rows by hashes: a partition key, a value of the home column, or all rows
   *     that the table's home rule gives to a region
   * @param isTenant whether they are a row of SQL with those that inherit its home. Only a node can
   *     move these
   */
  public record Rows(int tableId, ScopePath path, Region home, int epoch, boolean isTenant) {}

  /**
   * The writes of some rows from one region.
   *
   * @param caller empty if the callers named no region of the cluster
   * @param observed the writes in the node's sample
   * @param estimated the writes that these stand for
   */
  public record Writes(Rows rows, Optional<Region> caller, long observed, long estimated) {}

  public NodeWriters {
    writes = List.copyOf(writes);
  }

  /** The same report of a node that lags. */
  public NodeWriters lagging() {
    return new NodeWriters(until, isComplete, writes, /* isLagging= */ true);
  }
}
