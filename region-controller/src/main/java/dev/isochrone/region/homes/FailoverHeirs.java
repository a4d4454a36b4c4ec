package dev.isochrone.region.homes;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Succession;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.wire.failover.FailoverOrder;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.Inheritance;
import dev.isochrone.wire.failover.Standbys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes where a failover takes the rows of a region. Pure functions. */
public final class FailoverHeirs {
  private FailoverHeirs() {}

  /**
   * The heir for each table that has rows in the region. It also lists the tables whose rows have
   * moved away from the region, with their present home, because their last writes may still be on
   * their way.
   *
   * @param state before the failover
   */
  public static List<FailoverPlan.TableHeir> of(
      GlobalDirectoryState state, Region region, Optional<Region> preferred) {
    HomeScopes scopes = new HomeScopes(state);
    HomeChecks checks = new HomeChecks(state, state.directory());
    List<FailoverPlan.TableHeir> heirs = new ArrayList<>();
    for (TableSpec table : state.tables().values()) {
      if (!scopes.homedIn(table, region).isEmpty()) {
        Optional<Region> heir = checks.findHeir(table, region, preferred);
        heirs.add(
            new FailoverPlan.TableHeir(
                table.name(),
                heir,
                heir.isPresent() ? "" : staysBecause(checks.directory(), table, region)));
      } else if (!state.homes().isFailedOver(region)) {
        // The table has no rows in the region now, but some may have moved away from it. former()
        // has the earlier homes of moved rows, each with the home version at which it lost them.
        // The rows that have left this region last name the heir: it is their present home.
        state.homes().of(table.name()).values().stream()
            .filter(moved -> moved.former().containsKey(region))
            .max(Comparator.comparing(moved -> moved.former().getOrDefault(region, 0)))
            .map(moved -> new FailoverPlan.TableHeir(table.name(), Optional.of(moved.home()), ""))
            .ifPresent(heirs::add);
      }
    }
    return heirs;
  }

  /** Refuses an order whose preview has counted the lost writes for other heirs. */
  public static Optional<Refusal> checkPreviewed(GlobalDirectoryState state, FailoverOrder order) {
    if (order.previewedHeirs().isEmpty()) {
      return Optional.empty();
    }
    Map<TableName, Region> previewed = order.previewedHeirs().get();
    return of(state, order.region(), order.heir()).stream()
        .filter(table -> !table.heir().equals(Optional.ofNullable(previewed.get(table.table()))))
        .findFirst()
        .map(table ->
            Refusal.of(
                RefusalCode.CONDITION_FAILED,
                "the heir of %s has changed since the preview, so other writes may be lost. %s was not failed over; preview it again"
                    .formatted(table.table(), order.region())));
  }

  /**
   * Refuses to forget a lost region that should be failed over first. There are two such cases:
   *
   * <ul>
   *   <li>The region has a standby, which means that it is the home of rows of transactional
   *       tables. Other regions may have only parts of its last transactions. A failover undoes
   *       those parts at its cut, but forgetting the region could keep them.
   *   <li>The region is itself an heir in a failover that is still open, and a standby could take
   *       the inherited rows. Late writes of the region that failed first can still arrive, and
   *       only a failover of the heir makes that standby keep them out.
   * </ul>
   */
  public static Optional<Refusal> checkFailedOverFirst(GlobalDirectoryState state, Region region) {
    Directory directory = state.directory();
    // No failover is needed if it has happened, and none can be demanded if it would be refused.
    if (state.homes().isFailedOver(region)
        || new HomeChecks(state, directory).checkFailover(region, Optional.empty()).isPresent()) {
      return Optional.empty();
    }
    String next = "; first run 'isochrone region failover " + region + "'";
    if (!new Standbys(directory).of(region).isEmpty()) {
      String why = " has rows of transactional tables, and forgetting it could tear transactions";
      return Optional.of(Refusal.of(RefusalCode.INVALID_REQUEST, region + why + next));
    } else if (new Inheritance(directory, region).canBePassedOn()) {
      String why = " is an heir in an open failover, and late writes could change its rows";
      return Optional.of(Refusal.of(RefusalCode.REGION_BUSY, region + why + next));
    }
    return Optional.empty();
  }

  private static String staysBecause(Directory directory, TableSpec table, Region region) {
    return Succession.heir(directory, table, region, Optional.empty()).isEmpty()
        ? "its residency domain has no other region that can take the rows"
        : "no other home keeps its copies in the same regions";
  }
}
