package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The controllers' answer to a {@link FailoverOrder}.
 *
 * @param tables those with rows in the region; none if it was failed over before the request
 * @param isControllerAnswering whether a controller of the region has just answered; only a dry run
 *     asks
 * @param lease the length of the region leases that fence the region; empty if none are in force
 * @param homeVersion the cluster's home version after the request
 */
public record FailoverPlan(
    Stage stage,
    List<TableHeir> tables,
    boolean isControllerAnswering,
    Optional<Duration> lease,
    int homeVersion) {
  public FailoverPlan {
    tables = List.copyOf(tables);
  }

  /**
   * The order that names the heir of this plan, if all tables have the same one. Otherwise a nearer
   * region whose own failover ends meanwhile would get the rows, and no preview has counted for it.
   */
  public FailoverOrder withHeir(FailoverOrder order) {
    List<Region> heirs =
        tables.stream().flatMap(table -> table.heir().stream()).distinct().toList();
    return order.heir().isEmpty() && heirs.size() == 1 ? order.to(heirs.get(0)) : order;
  }

  /** How far a failover has come. */
  public enum Stage {
    /** Nothing has changed. */
    PLANNED,
    /** The region's lease runs out, then the failover follows. */
    FENCING,
    /** The rows have new homes. */
    DONE
  }

  /**
   * Where the region's rows of a table go.
   *
   * @param heir empty if they stay
   * @param staysBecause the reason for people; empty if there is an heir
   */
  public record TableHeir(TableName table, Optional<Region> heir, String staysBecause) {}
}
