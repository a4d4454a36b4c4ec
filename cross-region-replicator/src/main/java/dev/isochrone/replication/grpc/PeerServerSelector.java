package dev.isochrone.replication.grpc;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the server of a peer region for the next link. If a refusal has named a leader, that is
 * chosen. Otherwise links stay with the present server until a link ends there, and then go to the
 * next one in the list. Only the first link that ends moves the choice, so links that end together
 * meet at the next server. Not thread-safe.
 */
final class PeerServerSelector {
  private int index;
  private Optional<Endpoint> current = Optional.empty();
  private Optional<NodeId> namedLeader = Optional.empty();

  /** The next server to try; empty if the list is empty. */
  Optional<Endpoint> next(List<Endpoint> servers) {
    servers.stream()
        .filter(server -> namedLeader.equals(Optional.of(server.node())))
        .findAny()
        .ifPresent(leader -> index = servers.indexOf(leader));
    namedLeader = Optional.empty();
    current =
        servers.isEmpty()
            ? Optional.empty()
            : Optional.of(servers.get(Math.floorMod(index, servers.size())));
    return current;
  }

  void onLinkEnd(Endpoint server, Optional<NodeId> leader) {
    if (current.equals(Optional.of(server))) {
      current = Optional.empty();
      namedLeader = leader;
      index++;
    }
  }
}
