package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The controllers' answer to a {@link FailoverOrder}: which region inherits each table, and how far
 * the failover has come. A dry run gets the same answer, as a preview.
 *
 * @param tables those with rows in the region; none if it was failed over before the request
 * @param isControllerAnswering whether a controller of the region has just answered; only a dry run
 *     asks
 * @param lease the length of the region leases that fence the region; empty if none are in force
 * @param homeVersion the cluster's home version after the request
 * @param cutWaitsFor says in words what the cut waits for; empty unless the region has an open cut,
 *     that is, its heirs have yet to undo its last transactions
 */
public record FailoverPlan(
    Stage stage,
    List<TableHeir> tables,
    boolean isControllerAnswering,
    Optional<Duration> lease,
    int homeVersion,
    Optional<String> cutWaitsFor) {
  public FailoverPlan {
    tables = List.copyOf(tables);
  }

  /** The plan for a region without an open cut. */
  public FailoverPlan(
      Stage stage,
      List<TableHeir> tables,
      boolean isControllerAnswering,
      Optional<Duration> lease,
      int homeVersion) {
    this(stage, tables, isControllerAnswering, lease, homeVersion, Optional.empty());
  }

  /**
   * Binds an order to the heirs of this plan, so that the failover does what the operator has
   * previewed, or is refused. An order that already expects other heirs keeps them.
   *
   * <p>If all tables have the same heir, and the order names none, it also asks for that heir. By
   * default the nearest region inherits, so otherwise a nearer region that returns meanwhile would
   * change the heirs.
   */
  public FailoverOrder withHeirs(FailoverOrder order) {
    Map<TableName, Region> heirs = new HashMap<>();
    tables.forEach(table -> table.heir().ifPresent(heir -> heirs.put(table.table(), heir)));
    FailoverOrder expecting = order.expecting(order.previewedHeirs().orElse(heirs));
    List<Region> distinct = heirs.values().stream().distinct().toList();
    return order.heir().isEmpty() && distinct.size() == 1
        ? expecting.to(distinct.get(0))
        : expecting;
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
