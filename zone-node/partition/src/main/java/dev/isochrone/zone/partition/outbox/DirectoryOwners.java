package dev.isochrone.zone.partition.outbox;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Succession;
import dev.isochrone.replication.Peer;
import java.util.Optional;
import java.util.function.Supplier;

/** The regions that copy a row, by a node's current directory. Thread-safe. */
public record DirectoryOwners(Supplier<Directory> directory) implements PeerCopier.Owners {
  @Override
  public Optional<Origin> of(StoredKey key, Origin writer) {
    return Succession.owner(directory.get(), key, writer);
  }

  @Override
  public boolean sendsMoved(Origin sender, Peer peer, StoredKey key, Version version) {
    Directory current = directory.get();
    Optional<TableSpec> table = current.table(key.tableId());
    Optional<Home> home = table.flatMap(known -> Succession.locate(current, known, key));
    if (home.isEmpty()) {
      return true; // The link holds back rows of unknown tables.
    }
    Optional<Region> region = current.regionName(sender);
    boolean mayHaveBeenHome =
        version.homeEpoch() > home.get().epoch() || region.filter(home.get()::wasIn).isPresent();
    return mayHaveBeenHome
        && (current.holds(table.get(), home.get().region(), peer.region())
            || current.relocatesTo(table.get(), key, peer.region()));
  }
}
