package dev.isochrone.zone.transaction.participant;

import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.routing.DepartingHomes;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a leader of this node may serve rows and ranges as their home. The {@code admit}
 * methods refuse a transaction's call if this region is not the home, or if the leader may lack the
 * newest versions, for example during a move or split. The refusal {@code OTHER_DIRECTORY} says
 * that two servers don't agree yet on a table, a home or a partition, so the caller tries again
 * shortly. Thread-safe.
 */
public record Homes(LocalNode self, Gateway gateway) {
  public Routes routes() {
    return new Routes(gateway.directory());
  }

  /** Locates a row, and refuses it unless the leader has its newest version. */
  public LocatedRow admit(StoredKey key, PartitionReplica leader) throws RefusedException {
    LocatedRow row = routes().locate(key, gateway.localRegion());
    Checks.require(checkLeading(leader).or(() -> check(row, leader)));
    return row;
  }

  /**
   * Refuses a row unless the replica has all its versions up to the time that it has closed. For
   * that, this region must be the row's home, the replica must not be copying the row in a split or
   * merge, and {@code checkHome} must pass.
   */
  Optional<Refusal> check(LocatedRow row, PartitionReplica replica) {
    return row.home().region().equals(gateway.localRegion())
        ? OwnSlots.checkCopied(replica, row.place().key()).or(() -> checkHome(row, replica))
        : Optional.of(Refusals.OTHER_DIRECTORY);
  }

  private static Optional<Refusal> checkLeading(PartitionReplica leader) {
    return leader.isReadyForWrites() ? Optional.empty() : Optional.of(Refusals.OTHER_DIRECTORY);
  }

  /**
   * Refuses the rows of a command unless the leader has their newest versions, and the command was
   * routed to their present home epoch. Written tables must also be open to transactions. A
   * mutation that {@code isCheck} writes nothing, and only tests its row.
   */
  public void admit(List<Mutation> mutations, PartitionReplica leader) throws RefusedException {
    for (Mutation mutation : mutations) {
      // A commit checks that no stored lock excludes it. Such a lock is a row of a hidden table,
      // with a key like that of a chunk. If that table is gone, the caller must route its commit
      // again.
      if (mutation.isCheck()
          && mutation.key().isChunk()
          && gateway.directory().table(mutation.key().tableId()).isEmpty()) {
        throw Refusals.OTHER_DIRECTORY.asException(); // Stored locks have ended with their table.
      }
      LocatedRow row = admit(mutation.key(), leader);
      // Refuse a mutation that was routed to another home epoch than the row has here. Also refuse
      // one that a newer directory has routed. That directory may have a load which has closed the
      // table. This node would not see that the table is closed, and the load's freeze would not
      // stop the write either, because a freeze refuses only writes of older directories.
      if (row.home().epoch() != mutation.routedBy().homeEpoch()
          || row.homeVersion() < mutation.routedBy().homeVersion()) {
        throw Refusals.OTHER_DIRECTORY.asException();
      } else if (!mutation.isCheck()) {
        Checks.require(row.table().checkWritableByTransaction());
      }
    }
  }

  /**
   * Refuses a range unless the caller knows the same homes, and the leader may serve all the
   * table's rows that are at home here. Returns the routes that it has checked.
   */
  public Routes admit(Call.Range range, PartitionReplica leader) throws RefusedException {
    Routes routes = routes();
    if (!routes.homes().equals(range.homes())) {
      throw Refusals.OTHER_DIRECTORY.asException();
    }
    Checks.require(OwnSlots.checkBegun(leader).or(() -> checkLeading(leader)));
    TableSpec table = routes.table(range.keys().tableId());
    for (Home home : TableHomes.of(routes.directory(), table)) {
      if (home.region().equals(gateway.localRegion())) {
        // The checks look only at the table and the home of a row, so any key will do.
        RowPlace any = new RowPlace(home, Slot.FIRST, new StoredKey(range.keys().from()));
        PartitionEntry partition =
            self.region()
                .layout()
                .partition(
                    leader.metadata().identity().map(own -> own.self().partition()).orElse(0));
        Checks.require(
            checkHome(new LocatedRow(routes.directory(), table, any, partition), leader));
      }
    }
    return routes;
  }

  /**
   * Refuses a row of this home in these cases:
   *
   * <ul>
   *   <li>The table is dropped, according to the directory or to the partition's log.
   *   <li>This region is leaving the cluster.
   *   <li>A removal of a region or a relocation has brought rows here, and the log has not reached
   *       the same stage as the directory ({@code mayLackRows}).
   *   <li>The log may have lost writes, as after a start on older disks ({@code checkServing}).
   *   <li>The leader may lack earlier versions of the row, or a failover may have taken the row
   *       from this region ({@code checkAtHome}).
   * </ul>
   */
  private Optional<Refusal> checkHome(LocatedRow row, PartitionReplica leader) {
    if (row.table().dropped().isPresent()) {
      return Optional.of(Refusals.TABLE_GONE); // Its successor may have other rows by now.
    } else if (row.directory().departure(gateway.localRegion()).isPresent()) {
      return Optional.of(DepartureRefusals.HOME_MOVING);
    } else if (DepartingHomes.mayLackRows(row.table(), row.directory(), leader)) {
      return Optional.of(Refusals.OTHER_DIRECTORY);
    }
    return leader
        .checkServing()
        .or(() -> DroppedTable.check(leader.metadata(), row.table().id()))
        .or(() -> gateway.writes().admission().checkAtHome(row, leader));
  }

  /**
   * Refuses an answer if the region may have been failed over since these routes were taken. Call
   * it after the read or write, because the process can pause at any point.
   */
  public Optional<Refusal> checkFence(Routes routes) {
    return self.fence().check(routes.homeVersion());
  }
}
