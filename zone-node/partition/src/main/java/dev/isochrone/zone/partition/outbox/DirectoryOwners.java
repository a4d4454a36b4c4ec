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

/**
 * Decides by a node's current directory which regions send a row to a peer that gets a copy of all
 * rows. Thread-safe.
 *
 * <p>Normally the region that wrote a version sends it. If that region was removed, or a relocation
 * has taken the row from it, the row's home does ({@code of}). A row that has moved is also sent by
 * its other present and former homes, because the present home may be a new region that still lacks
 * the row ({@code sendsMoved}).
 */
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
    // The sender is or was the row's home, or may have been by a move that this directory lacks.
    boolean mayHaveBeenHome =
        version.homeEpoch() > home.get().epoch() || region.filter(home.get()::wasIn).isPresent();
    return mayHaveBeenHome
        && (current.holds(table.get(), home.get().region(), peer.region())
            || current.relocatesTo(table.get(), key, peer.region()));
  }
}
