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

/** Decides whether a leader of this node may serve rows and ranges as their home. Thread-safe. */
public record Homes(LocalNode self, Gateway gateway) {
  public Routes routes() {
    return new Routes(gateway.directory());
  }

  /** Locates a row, and refuses it unless the leader has its newest version. */
  public LocatedRow admit(StoredKey key, PartitionReplica leader) throws RefusedException {
    LocatedRow row = routes().locate(key, gateway.localRegion());
    if (!row.home().region().equals(gateway.localRegion())) {
      throw Refusals.OTHER_DIRECTORY.asException();
    }
    Checks.require(OwnSlots.checkCopied(leader, key));
    Checks.require(checkHome(row, leader));
    return row;
  }

  /** The same for the rows of a command, which must have been routed to this very home. */
  public void admit(List<Mutation> mutations, PartitionReplica leader) throws RefusedException {
    for (Mutation mutation : mutations) {
      LocatedRow row = admit(mutation.key(), leader);
      // With a newer version, the mutation would pass the freeze of a load that is unknown here.
      if (row.home().epoch() != mutation.routedBy().homeEpoch()
          || row.homeVersion() < mutation.routedBy().homeVersion()) {
        throw Refusals.OTHER_DIRECTORY.asException();
      } else if (!mutation.isCheck()) {
        Checks.require(row.table().checkWritable());
      }
    }
  }

  /** The same for a range. Returns the routes by which its rows have their homes. */
  public Routes admit(Call.Range range, PartitionReplica leader) throws RefusedException {
    Routes routes = routes();
    if (!routes.homes().equals(range.homes())) {
      throw Refusals.OTHER_DIRECTORY.asException();
    }
    Checks.require(OwnSlots.checkBegun(leader));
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

  private Optional<Refusal> checkHome(LocatedRow row, PartitionReplica leader) {
    if (row.table().dropped().isPresent()) {
      return Optional.of(Refusals.TABLE_GONE); // Its successor may have other rows by now.
    } else if (row.directory().departure(gateway.localRegion()).isPresent()) {
      return Optional.of(DepartureRefusals.HOME_MOVING);
    } else if (!leader.isReadyForWrites()
        || DepartingHomes.mayLackRows(row.table(), row.directory(), leader)) {
      return Optional.of(Refusals.OTHER_DIRECTORY);
    }
    return leader
        .checkServing()
        .or(() -> DroppedTable.check(leader.metadata(), row.table().id()))
        .or(() -> gateway.writes().admission().checkAtHome(row, leader));
  }

  /** Refuses an answer if the region may have been failed over since these routes were taken. */
  public Optional<Refusal> checkFence(Routes routes) {
    return self.fence().check(routes.homeVersion());
  }
}
